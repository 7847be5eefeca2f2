import { InvokeCommand } from "@aws-sdk/client-lambda";
import { errorName, errorText } from "@todoke/core/base/errors";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { type DatabaseProbe, PROBE_EVENT, type ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { ConsumerFunction, OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

/** Together with the page's polling, these stay below 30 seconds. */
const HEALTHY_MILLISECONDS = 10_000;
const FAILING_MILLISECONDS = 3_000;
/** Longer than the 10 seconds that Lambda allows for a start. */
const TIMEOUT_MILLISECONDS = 12_000;

const SOURCES = ["lambda", "consumer", "dynamodb", "postgres"] as const;
type Results = { readonly [Source in (typeof SOURCES)[number]]?: DatabaseProbe | undefined };

/** What the probes of this process have found. Times are ISO 8601. */
export interface Probed {
  readonly failing: ReadonlyMap<c.Source, { since: string; failed_at: string; error: string }>;
  /** When a source that had failed a probe passed one again. */
  readonly recovered: ReadonlyMap<c.Source, string>;
  /** False if the last probe got no answer. */
  readonly isKnown: boolean;
}

export type Prober = (now: {
  readonly hasMessages: boolean;
  readonly deployedAt: string | undefined;
}) => Promise<Probed>;

/**
 * Invokes the consumer with a probe: once after each deploy, and regularly while messages wait or
 * the last probe failed. An idle consumer is left alone.
 */
export function createProber({ consumer, clock }: OperationsContext): Prober {
  let probed: Probed = { failing: new Map(), recovered: new Map(), isKnown: true };
  let last: { at: number; deployedAt: string | undefined } | undefined;
  let running: Promise<void> | undefined;

  async function probe(target: ConsumerFunction, deployedAt: string | undefined): Promise<void> {
    let results = await invoke(target);
    // A single failure can be an instance that was being replaced, or one throttled call.
    const isNew = SOURCES.some((one) => results?.[one]?.error && !probed.failing.has(one));
    if (isNew) results = await invoke(target);
    last = { at: clock(), deployedAt };
    probed = advance(probed, results, isoTime(last.at));
  }

  return async ({ hasMessages, deployedAt }) => {
    const isHealthy = probed.isKnown && probed.failing.size === 0;
    // A reset of the sandbox moves the clock back.
    const age = Math.abs(clock() - (last?.at ?? 0));
    const isDue = isHealthy
      ? hasMessages && age > HEALTHY_MILLISECONDS
      : age > FAILING_MILLISECONDS;
    if (consumer && (isDue || deployedAt !== last?.deployedAt)) {
      running ??= probe(consumer, deployedAt).finally(() => {
        running = undefined;
      });
      await running;
    }
    if (!hasMessages) probed = { ...probed, recovered: new Map() };
    return probed;
  };
}

function advance(before: Probed, results: Results | undefined, now: string): Probed {
  const failing = new Map(before.failing);
  const recovered = new Map(before.recovered);
  for (const source of SOURCES) {
    const result = results?.[source];
    if (result?.error !== undefined) {
      const since = failing.get(source)?.since ?? now;
      failing.set(source, { since, failed_at: now, error: printable(result.error, 500) });
      recovered.delete(source);
    } else if (failing.delete(source) && result) recovered.set(source, now);
  }
  return { failing, recovered, isKnown: results !== undefined };
}

/** @returns undefined if Lambda did not answer */
async function invoke({ lambda, name }: ConsumerFunction): Promise<Results | undefined> {
  try {
    const { FunctionError, Payload } = await lambda.send(
      new InvokeCommand({ FunctionName: name, Payload: JSON.stringify(PROBE_EVENT) }),
      { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) },
    );
    const answer: ProbeAnswer & { errorType?: string; errorMessage?: string } =
      JSON.parse(Payload?.transformToString() || "null") ?? {};
    const { errorType = "Error", errorMessage = "", dynamodb, postgres } = answer;
    const error = FunctionError && `${errorType}: ${errorMessage}`;
    return { lambda: {}, consumer: { error }, dynamodb, postgres };
  } catch (error) {
    // With these errors Lambda cannot run the function for SQS either.
    const cannotRun = /^(TooManyRequests|KMS|EC2|ENI|Subnet|Invalid(Subnet|Security|Runtime|Zip))/;
    return cannotRun.test(errorName(error)) ? { lambda: { error: errorText(error) } } : undefined;
  }
}
