// A probe invokes the consumer without any real message. It tells the overview whether Lambda can
// run the consumer, whether the consumer can reach its databases, and whether its result reaches Lambda.
import { setTimeout as wait } from "node:timers/promises";
import { errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { type DatabaseProbe, needsRecord, type ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { ConsumerFunction, OperationsContext } from "../../base/context.ts";
import { isDevStubResponse, STUB_WAIT_SECONDS } from "../../base/dev-stub.ts";
import {
  hasBatchResponse,
  isCannotRunError,
  reachesHandler,
  sendProbe,
} from "../../base/invoke.ts";
import { NOT_PROBED, type Probed } from "../facts.ts";

/** The pauses between probes. Together with the page's polling, they stay below 30 seconds. */
const HEALTHY_MILLISECONDS = 10_000;
const FAILING_MILLISECONDS = 3_000;
/**
 * The sweeper probes a stalled consumer once a minute. After a longer gap without an answer, a
 * failure may be that of a new outage, so the earlier failures are forgotten.
 */
const GAP_MILLISECONDS = 150_000;
/** Longer than the 10 seconds that Lambda allows for a start. */
const TIMEOUT_MILLISECONDS = 12_000;

/** For a consumer under `sst dev`, which can stop at any time. */
const LIVE = {
  idleMilliseconds: 30_000,
  timeoutMilliseconds: (STUB_WAIT_SECONDS + 6) * 1_000,
  /** When `sst dev` is known to be stopped, a request does not wait for the stub again. */
  patienceMilliseconds: 2_000,
} as const;

const SOURCES = ["lambda", "consumer", "dynamodb", "postgres"] as const;
/**
 * What one probe has shown of each source: an object, with `error` if the source has failed. A
 * source that was not reached is missing. `isRejected`: the app's wrapper around the consumer has
 * refused the probe.
 */
type Results = { readonly [Source in (typeof SOURCES)[number]]?: DatabaseProbe | undefined } & {
  readonly isRejected?: boolean;
  readonly isDevStopped?: boolean;
  readonly dropsResult?: boolean;
};

export type Prober = (state: {
  readonly hasMessages: boolean;
  readonly deployedAt: string | undefined;
  /**
   * The consumer is stalled, or has retrying events. `createProber` does not read this. The sweeper
   * wraps its prober, and probes only if this is true.
   */
  readonly isHeldUp?: boolean;
}) => Promise<Probed>;

/**
 * Invokes the consumer with a probe: once after each deploy, and regularly while messages wait or
 * the last probe failed. An idle consumer is left alone, unless it runs under `sst dev`.
 */
export function createProber(context: OperationsContext): Prober {
  const { consumer, clock } = context;
  let probed = NOT_PROBED;
  let lastProbe: { at: number; deployedAt: string | undefined; isRejected: boolean } | undefined;
  let probeInFlight: Promise<void> | undefined;

  async function probe(target: ConsumerFunction, deployedAt: string | undefined): Promise<void> {
    const recentFailures = probed.failing.filter(
      ({ failed_at }) => clock() - Date.parse(failed_at) <= GAP_MILLISECONDS,
    );
    probed = { ...probed, failing: recentFailures };
    const isKnownToDrop = probed.dropsResult && deployedAt === lastProbe?.deployedAt;
    const attempt = async () => invokeConsumer(target, await needsRecord(context), isKnownToDrop);
    let results = await attempt();
    // A single failure can be one throttled call, so a new failure is probed twice. `sendProbe` has
    // already repeated a failure of the consumer itself.
    const hasNewFailure = SOURCES.some(
      (candidate) =>
        candidate !== "consumer" &&
        results?.[candidate]?.error &&
        !probed.failing.some(({ source }) => source === candidate),
    );
    if (hasNewFailure) results = await attempt();
    lastProbe = { at: clock(), deployedAt, isRejected: results?.isRejected === true };
    probed = applyProbeResults(probed, results, isoTime(lastProbe.at));
  }

  return async ({ hasMessages, deployedAt }) => {
    const isHealthy =
      probed.isKnown && !probed.isDevStopped && !probed.dropsResult && probed.failing.length === 0;
    // A reset of the sandbox moves the clock back.
    const sinceLastProbe = Math.abs(clock() - (lastProbe?.at ?? 0));
    const isDue = isHealthy
      ? (hasMessages && sinceLastProbe > HEALTHY_MILLISECONDS) ||
        (consumer?.live && sinceLastProbe > LIVE.idleMilliseconds)
      : sinceLastProbe > FAILING_MILLISECONDS;
    // The app may wrap the consumer's handler. A wrapper that rejects probes does so until the next
    // deploy, and each rejected probe counts as an error.
    const isRejected = lastProbe?.isRejected && !consumer?.live;
    if (consumer && ((isDue && !isRejected) || deployedAt !== lastProbe?.deployedAt)) {
      const patience = probeInFlight ? 0 : LIVE.patienceMilliseconds;
      probeInFlight ??= probe(consumer, deployedAt).finally(() => {
        probeInFlight = undefined;
      });
      // While `sst dev` is stopped, the request that starts a probe waits only briefly, and one
      // that finds it running does not wait. A later request gets the result.
      await (probed.isDevStopped ? Promise.race([probeInFlight, wait(patience)]) : probeInFlight);
    }
    // A recovery explains why messages still wait for their retry. Without messages, it is dropped.
    if (!hasMessages) probed = { ...probed, recovered: {} };
    return probed;
  };
}

/**
 * Updates the list of failing sources. A source without an error in `results` is removed from it,
 * also if the probe has not reached it. It counts as recovered only if it was in the list, and the
 * probe has reached it.
 *
 * @param results undefined if Lambda did not answer
 */
function applyProbeResults(before: Probed, results: Results | undefined, now: string): Probed {
  // Lambda can freeze the API during a probe, which then ends without an answer. That does not show
  // that an outage has ended, or that `sst dev` runs again.
  if (results === undefined) return { ...before, isKnown: before.isDevStopped };
  const failing = new Map(before.failing.map((failure) => [failure.source, failure]));
  const recovered = { ...before.recovered };
  for (const source of SOURCES) {
    const result = results[source];
    if (result?.error !== undefined) {
      const since = failing.get(source)?.since ?? now;
      failing.set(source, { source, since, failed_at: now, error: printable(result.error, 500) });
      delete recovered[source];
    } else if (failing.delete(source) && result) recovered[source] = now;
  }
  return {
    failing: [...failing.values()],
    recovered,
    isKnown: true,
    isDevStopped: results.isDevStopped === true,
    dropsResult: results.dropsResult === true,
  };
}

/**
 * @param isKnownToDrop this deploy's wrapper drops the result. Proving that again would count as
 * another error of the consumer.
 * @returns undefined if Lambda did not answer
 */
async function invokeConsumer(
  target: ConsumerFunction,
  withRecord: boolean,
  isKnownToDrop: boolean,
): Promise<Results | undefined> {
  try {
    const abortSignal = AbortSignal.timeout(
      target.live ? LIVE.timeoutMilliseconds : TIMEOUT_MILLISECONDS,
    );
    const invocation = await sendProbe(target, { withRecord, abortSignal });
    if (invocation.kind === "failed") return { lambda: {}, consumer: { error: invocation.error } };
    if (invocation.kind === "rejected") return { lambda: {}, consumer: {}, isRejected: true };
    if (isDevStubResponse(invocation.answer)) return { lambda: {}, isDevStopped: true };
    const { dynamodb, postgres }: ProbeAnswer = asObject(invocation.answer);
    const dropsResult =
      !hasBatchResponse(invocation.answer) &&
      (isKnownToDrop || (await reachesHandler(target, { withRecord, abortSignal })));
    return { lambda: {}, consumer: {}, dynamodb, postgres, dropsResult };
  } catch (error) {
    return isCannotRunError(error) ? { lambda: { error: errorText(error) } } : undefined;
  }
}
