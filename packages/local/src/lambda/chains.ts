// Lambda's recursive loop detection. An invocation gets a trace header, which counts how often its
// chain has invoked each function. The AWS SDK sends it with every call, and SNS and SQS pass it on
// with each message.
// https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
import { randomBytes } from "node:crypto";

/** How often one chain may invoke one function. AWS says "approximately". */
export const MAX_INVOCATIONS = 16;

interface Traced {
  readonly attributes: { readonly AWSTraceHeader?: string | undefined };
}

/** Such as `consumer:2|subscriber-Mail:1`. Empty for a message that no invocation has sent. */
const parseLineage = ({ attributes }: Traced): string =>
  /Lineage=([^;]*)/.exec(attributes.AWSTraceHeader ?? "")?.[1] ?? "";

/** How often the chain that led to a batch has invoked each function, by the function's name. */
export type Chain = ReadonlyMap<string, number>;

/**
 * An invocation has one header, so the messages of a batch share their counts. AWS does not say
 * which message's counts a batch gets, so this takes the highest, which is the worst case.
 */
export function parseChain(batch: readonly Traced[]): Chain {
  const chain = new Map<string, number>();
  for (const record of batch) {
    for (const [, name = "", count] of parseLineage(record).matchAll(/([^|:]+):(\d+)/g))
      chain.set(name, Math.max(Number(count), chain.get(name) ?? 0));
  }
  return chain;
}

export const isChainTooLong = (chain: Chain, functionName: string): boolean =>
  (chain.get(functionName) ?? 0) >= MAX_INVOCATIONS;

/** For the next invocation of a chain. */
export function createTraceHeader(chain: Chain, functionName: string): string {
  const next = new Map(chain).set(functionName, (chain.get(functionName) ?? 0) + 1);
  const lineage = [...next].map(([name, count]) => `${name}:${count}`).join("|");
  const randomHex = (bytes: number) => randomBytes(bytes).toString("hex");
  return `Root=1-${randomHex(4)}-${randomHex(12)};Parent=${randomHex(8)};Sampled=0;Lineage=${lineage}`;
}
