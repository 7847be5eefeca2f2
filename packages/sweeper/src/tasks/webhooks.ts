// A refused webhook leaves only a metric. The sweeper copies it into one row of Ops, where every
// overview finds it without a call of its own. Times are epoch milliseconds.
//
// The row has one entry, a "refusal", for each webhook and reason. Each run does this:
// 1. It marks the entries whose problem has ended as `is_over`.
// 2. It reads the total of refused requests. With none, and no open entry, it stops here.
// 3. It reads the requests by webhook and result, and adds them to the entries.
// 4. What is left of the total goes into an entry without a name.
//
// The latest minutes are read more than once. So an entry keeps their counts in `minutes`, and adds
// only what is new.

import {
  DAY_MILLISECONDS,
  HOUR_MILLISECONDS,
  MINUTE_MILLISECONDS,
} from "@todoke/core/base/durations";
import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import type { WebhookRefusals, WebhooksColumns } from "@todoke/core/ops/columns";
import { readWebhookRefusals, saveWebhookRefusals } from "@todoke/core/ops/webhook-refusals";
import { WEBHOOK_ACCEPTED } from "@todoke/core/telemetry/metrics";
import type { OperationsContext } from "@todoke/operations/base/context";
import { isRefusalOpen } from "@todoke/operations/health/rules/webhooks";

/** The sum of the minute that begins at `at`. */
interface Point {
  readonly at: number;
  readonly count: number;
}

export interface RequestPoint extends Point {
  readonly webhook: string;
  /** `WEBHOOK_ACCEPTED`, or why the requests were refused. */
  readonly result: string;
}

/** Reads the webhooks' metrics. Both methods throw if CloudWatch does not answer. */
export interface WebhookCounts {
  /** The alarm's metric, which names neither the webhook nor the reason. */
  refused(from: number, to: number): Promise<readonly Point[]>;
  /** The requests by webhook and result. This query costs more. */
  requests(from: number, to: number): Promise<readonly RequestPoint[]>;
}

/** A minute's sum can still grow for this long, so it is read again. */
const LATE_MILLISECONDS = 15 * MINUTE_MILLISECONDS;
/** One response of CloudWatch has 1,440 points at most. */
const LONGEST_MILLISECONDS = 1_438 * MINUTE_MILLISECONDS;
/** The two metrics do not arrive together. After this time, a refusal is shown without its name. */
const NAME_MILLISECONDS = 5 * MINUTE_MILLISECONDS;
/** Without refusals, the row is written this often. */
const IDLE_MILLISECONDS = HOUR_MILLISECONDS;
const TIMEOUT_MILLISECONDS = 2_000;

/**
 * Updates the row from the metrics. Two runs at once are harmless: the next one reads again what
 * the last write lacks.
 *
 * @returns the error of CloudWatch, if there is one
 * @throws the error of DynamoDB
 */
export async function watchWebhooks(
  counts: WebhookCounts,
  context: OperationsContext,
): Promise<string | undefined> {
  const withTimeout = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
  const stored = await readWebhookRefusals(context, withTimeout());
  const now = context.clock();
  const next = await readRefusals(stored, counts, now);
  const isIdle =
    stored !== undefined &&
    [stored, next].every(({ refusals, failure }) => refusals.length === 0 && !failure) &&
    now - stored.read_at < IDLE_MILLISECONDS;
  if (!isIdle) await saveWebhookRefusals(next, context, withTimeout());
  return next.failure?.error;
}

/** Adds what CloudWatch has counted since the last read. It never throws. */
export async function readRefusals(
  stored: WebhooksColumns | undefined,
  counts: WebhookCounts,
  now: number,
): Promise<WebhooksColumns> {
  const { read_at = now, refusals = [], failure: earlierFailure } = stored ?? {};
  const agedRefusals = ageRefusals(refusals, read_at);
  const toFailure = (error: unknown) => ({
    since: earlierFailure?.since ?? now,
    error: errorText(error),
  });
  const from = Math.max(
    findFirstGrowingMinute(Math.min(read_at, now)),
    floorToMinute(now - LONGEST_MILLISECONDS),
  );
  const to = floorToMinute(now) + MINUTE_MILLISECONDS;

  const [totals] = await Promise.allSettled([counts.refused(from, to)]);
  if (totals.status === "rejected")
    return { read_at, refusals: agedRefusals, failure: toFailure(totals.reason) };
  if (totals.value.length === 0 && agedRefusals.every(({ is_over }) => is_over))
    return { read_at: now, refusals: agedRefusals };

  const [requests] = await Promise.allSettled([counts.requests(from, to)]);
  const named =
    requests.status === "fulfilled" ? withRequests(agedRefusals, requests.value) : agedRefusals;
  const updated = withUnnamed(named, totals.value, now);
  // If the query for the names has failed, `read_at` stays, so that the next run reads these
  // minutes again.
  const hasNames = requests.status === "fulfilled";
  return {
    read_at: hasNames ? now : read_at,
    refusals: updated.map((refusal) => ({
      ...refusal,
      minutes: refusal.minutes.filter(
        ({ at }) => at >= (hasNames ? findFirstGrowingMinute(now) : from),
      ),
    })),
    ...(!hasNames && { failure: toFailure(requests.reason) }),
  };
}

const floorToMinute = (time: number): number => time - (time % MINUTE_MILLISECONDS);

/** The start of the earliest minute whose sum can still grow. */
const findFirstGrowingMinute = (readAt: number): number =>
  floorToMinute(readAt - LATE_MILLISECONDS);

const sumCounts = (points: readonly Point[]): number =>
  points.reduce((sum, { count }) => sum + count, 0);

type Refusals = readonly WebhookRefusals[];

/**
 * Updates the refusals for one more sweep. A refusal that is over is kept for a day, to see whether
 * it comes back.
 */
const ageRefusals = (refusals: Refusals, readAt: number): Refusals =>
  refusals
    .map((refusal) => ({
      ...refusal,
      is_over: !isRefusalOpen(refusal, refusals, readAt),
      sweeps_left: Math.max(0, refusal.sweeps_left - 1),
    }))
    .filter(({ is_over, last_at }) => !is_over || readAt - last_at < DAY_MILLISECONDS);

/** Adds the refused requests, and notes how each webhook's accepted requests relate to them. */
function withRequests(before: Refusals, requests: readonly RequestPoint[]): Refusals {
  const accepted = requests.filter(({ result }) => result === WEBHOOK_ACCEPTED);
  return requests
    .filter(({ result }) => result !== WEBHOOK_ACCEPTED)
    .reduce(
      (refusals, point) =>
        withPoint(refusals, { webhook: point.webhook, reason: point.result }, point),
      before,
    )
    .map((refusal) => {
      const times = accepted
        .filter(({ webhook }) => webhook === refusal.webhook)
        .map(({ at }) => at);
      const acceptedTimes = [refusal.accepted_at, ...times];
      const is_mixed =
        refusal.is_mixed || acceptedTimes.some((at) => refusal.since < at && at < refusal.last_at);
      const accepted_at = acceptedTimes.reduce((a, b) => Math.max(a, b));
      if (accepted_at === refusal.accepted_at) return { ...refusal, is_mixed };
      return {
        ...refusal,
        is_mixed,
        accepted_at,
        since_accepted: sumCounts(refusal.minutes.filter(({ at }) => at > accepted_at)),
      };
    });
}

/**
 * Adds the refusals that have no webhook's name. CloudWatch can have only the alarm's metric for a
 * minute, and the query for names can also fail.
 */
function withUnnamed(before: Refusals, totals: readonly Point[], now: number): Refusals {
  const named = before.flatMap(({ webhook, minutes }) => (webhook === undefined ? [] : minutes));
  const byMinute = Map.groupBy(named, ({ at }) => at);
  const countNamed = (at: number) => sumCounts(byMinute.get(at) ?? []);
  return totals
    .filter(({ at }) => now - at >= NAME_MILLISECONDS)
    .reduce(
      (refusals, { at, count }) => withPoint(refusals, {}, { at, count: count - countNamed(at) }),
      before,
    );
}

/** Adds only the part of a minute's sum that no earlier read has seen. */
function withPoint(
  refusals: Refusals,
  key: Pick<WebhookRefusals, "webhook" | "reason">,
  { at, count }: Point,
): Refusals {
  const existing = refusals.find(
    ({ webhook, reason }) => webhook === key.webhook && reason === key.reason,
  );
  const old = existing ?? { ...key, ...EMPTY_REFUSAL, since: at, last_at: at };
  const added = count - (old.minutes.find((minute) => minute.at === at)?.count ?? 0);
  if (added <= 0) return refusals;
  const next = {
    ...old,
    count: old.count + added,
    since_accepted: old.since_accepted + (at > old.accepted_at ? added : 0),
    since: Math.min(old.since, at),
    ...(old.is_over && { count: added, since: at, is_mixed: false, returns: old.returns + 1 }),
    is_over: false,
    sweeps_left: limits.sweepsPerAlert,
    last_at: Math.max(old.last_at, at),
    minutes: [...old.minutes.filter((minute) => minute.at !== at), { at, count }],
  };
  return existing
    ? refusals.map((refusal) => (refusal === existing ? next : refusal))
    : [...refusals, next];
}

const EMPTY_REFUSAL: Omit<WebhookRefusals, "since" | "last_at"> = {
  count: 0,
  accepted_at: 0,
  since_accepted: 0,
  is_mixed: false,
  is_over: false,
  returns: 0,
  sweeps_left: 0,
  minutes: [],
};
