// Lambda's recursive loop detection. An invocation gets a trace header, which counts how often its
// chain has invoked each function. The AWS SDK sends it with every call, and SNS and SQS pass it on
// with each message.
// https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
import { randomBytes } from "node:crypto";

/** Of one function in one chain. AWS says "approximately". */
export const MAX_INVOCATIONS = 16;

interface Traced {
  readonly attributes: { readonly AWSTraceHeader?: string | undefined };
}

/** Such as `consumer:2|subscriber-Mail:1`. Empty for a message that no invocation has sent. */
const lineageOf = ({ attributes }: Traced): string =>
  /Lineage=([^;]*)/.exec(attributes.AWSTraceHeader ?? "")?.[1] ?? "";

/** How often the chain that led to a message has invoked each function, by the function's name. */
export type Chain = ReadonlyMap<string, number>;

export function chainOf(record: Traced): Chain {
  const counts = lineageOf(record).matchAll(/([^|:]+):(\d+)/g);
  return new Map(counts.map(([, name = "", count]) => [name, Number(count)]));
}

export const isTooLong = (chain: Chain, functionName: string): boolean =>
  (chain.get(functionName) ?? 0) >= MAX_INVOCATIONS;

/** For the next invocation of a chain. */
export function traceHeaderOf(chain: Chain, functionName: string): string {
  const next = new Map(chain).set(functionName, (chain.get(functionName) ?? 0) + 1);
  const lineage = [...next].map(([name, count]) => `${name}:${count}`).join("|");
  const hex = (bytes: number) => randomBytes(bytes).toString("hex");
  return `Root=1-${hex(4)}-${hex(12)};Parent=${hex(8)};Sampled=0;Lineage=${lineage}`;
}

/**
 * The first message, and those whose chains are as long as its own.
 *
 * An invocation has one header. If it had the messages of a new chain and of an old one, either the
 * new one would be stopped too early, or the old one never.
 */
export function withSameChain<Message extends Traced>(
  records: readonly Message[],
  isFifo: boolean,
): readonly Message[] {
  const [lineage] = records.map(lineageOf);
  const isSame = (record: Message) => lineageOf(record) === lineage;
  const firstOther = records.findIndex((record) => !isSame(record));
  // No message may overtake an earlier one of its group.
  return isFifo && firstOther !== -1 ? records.slice(0, firstOther) : records.filter(isSame);
}
