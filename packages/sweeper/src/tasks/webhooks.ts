// A refused webhook leaves only a metric. The sweeper copies it into one row of Ops, where every
// overview finds it without a call of its own. Times are epoch milliseconds.

import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import type { WebhookRefusals, WebhooksColumns } from "@todoke/core/ops/columns";
import { readWebhookRefusals, saveWebhookRefusals } from "@todoke/core/ops/webhook-refusals";
import { WEBHOOK_ACCEPTED } from "@todoke/core/telemetry/metrics";
import type { OperationsContext } from "@todoke/operations/base/context";
import { isOpen } from "@todoke/operations/health/rules/webhooks";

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

/** Both throw if CloudWatch does not answer. */
export interface WebhookCounts {
  /** The alarm's metric, which has no names. */
  refused(from: number, to: number): Promise<readonly Point[]>;
  /** It costs more. */
  requests(from: number, to: number): Promise<readonly RequestPoint[]>;
}

const MINUTE = 60_000;
/** A minute's sum can still grow for this long, so it is read again. */
const LATE_MILLISECONDS = 15 * MINUTE;
/** One answer has 1,440 points at most. */
const LONGEST_MILLISECONDS = 1_438 * MINUTE;
/** The two metrics do not arrive together. After this time, a refusal is shown without its name. */
const NAME_MILLISECONDS = 5 * MINUTE;
/** Without refusals, the row is written this often. */
const IDLE_MILLISECONDS = 60 * MINUTE;
const TIMEOUT_MILLISECONDS = 2_000;

/**
 * Two runs at once are harmless: the next one reads again what the last write lacks.
 *
 * @returns the error of CloudWatch, if there is one
 * @throws the error of DynamoDB
 */
export async function watchWebhooks(
  counts: WebhookCounts,
  context: OperationsContext,
): Promise<string | undefined> {
  const abort = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
  const stored = await readWebhookRefusals(context, abort());
  const now = context.clock();
  const next = await readRefusals(stored, counts, now);
  const isIdle =
    stored !== undefined &&
    [stored, next].every(({ refusals, failure }) => refusals.length === 0 && !failure) &&
    now - stored.read_at < IDLE_MILLISECONDS;
  if (!isIdle) await saveWebhookRefusals(next, context, abort());
  return next.failure?.error;
}

/** Adds what CloudWatch has counted since the last read. It never throws. */
export async function readRefusals(
  stored: WebhooksColumns | undefined,
  counts: WebhookCounts,
  now: number,
): Promise<WebhooksColumns> {
  const { read_at = now, refusals = [], failure: failed } = stored ?? {};
  const before = afterSweep(refusals, read_at);
  const failureOf = (error: unknown) => ({ since: failed?.since ?? now, error: errorText(error) });
  const from = Math.max(
    firstOpenMinute(Math.min(read_at, now)),
    minuteOf(now - LONGEST_MILLISECONDS),
  );
  const to = minuteOf(now) + MINUTE;

  const [totals] = await Promise.allSettled([counts.refused(from, to)]);
  if (totals.status === "rejected")
    return { read_at, refusals: before, failure: failureOf(totals.reason) };
  if (totals.value.length === 0 && before.every(({ is_over }) => is_over))
    return { read_at: now, refusals: before };

  const [requests] = await Promise.allSettled([counts.requests(from, to)]);
  const named = requests.status === "fulfilled" ? withRequests(before, requests.value) : before;
  const all = withUnnamed(named, totals.value, now);
  // Without the names, these minutes are read again.
  const isRead = requests.status === "fulfilled";
  return {
    read_at: isRead ? now : read_at,
    refusals: all.map((one) => ({
      ...one,
      minutes: one.minutes.filter(({ at }) => at >= (isRead ? firstOpenMinute(now) : from)),
    })),
    ...(!isRead && { failure: failureOf(requests.reason) }),
  };
}

const minuteOf = (time: number): number => time - (time % MINUTE);

const firstOpenMinute = (readAt: number): number => minuteOf(readAt - LATE_MILLISECONDS);

const sumOf = (points: readonly Point[]): number =>
  points.reduce((sum, { count }) => sum + count, 0);

type All = readonly WebhookRefusals[];

/** One that is over is kept for a day, to see whether it comes back. */
const afterSweep = (all: All, readAt: number): All =>
  all
    .map((one) => ({
      ...one,
      is_over: !isOpen(one, all, readAt),
      sweeps_left: Math.max(0, one.sweeps_left - 1),
    }))
    .filter(({ is_over, last_at }) => !is_over || readAt - last_at < 24 * 60 * MINUTE);

function withRequests(before: All, requests: readonly RequestPoint[]): All {
  const accepted = requests.filter(({ result }) => result === WEBHOOK_ACCEPTED);
  return requests
    .filter(({ result }) => result !== WEBHOOK_ACCEPTED)
    .reduce((all, one) => withPoint(all, { webhook: one.webhook, reason: one.result }, one), before)
    .map((one) => {
      const times = accepted.filter(({ webhook }) => webhook === one.webhook).map(({ at }) => at);
      const known = [one.accepted_at, ...times];
      const is_mixed = one.is_mixed || known.some((at) => one.since < at && at < one.last_at);
      const accepted_at = known.reduce((a, b) => Math.max(a, b));
      if (accepted_at === one.accepted_at) return { ...one, is_mixed };
      return {
        ...one,
        is_mixed,
        accepted_at,
        since_accepted: sumOf(one.minutes.filter(({ at }) => at > accepted_at)),
      };
    });
}

/** A route with version 0.4 writes only the alarm's metric. The query for names can also fail. */
function withUnnamed(before: All, totals: readonly Point[], now: number): All {
  const named = before.flatMap(({ webhook, minutes }) => (webhook === undefined ? [] : minutes));
  const byMinute = Map.groupBy(named, ({ at }) => at);
  const namedAt = (at: number) => sumOf(byMinute.get(at) ?? []);
  return totals
    .filter(({ at }) => now - at >= NAME_MILLISECONDS)
    .reduce((all, { at, count }) => withPoint(all, {}, { at, count: count - namedAt(at) }), before);
}

/** Adds only the part of a minute's sum that no earlier read has seen. */
function withPoint(
  all: All,
  key: Pick<WebhookRefusals, "webhook" | "reason">,
  { at, count }: Point,
): All {
  const found = all.find(({ webhook, reason }) => webhook === key.webhook && reason === key.reason);
  const old = found ?? { ...key, ...NONE, since: at, last_at: at };
  const added = count - (old.minutes.find((one) => one.at === at)?.count ?? 0);
  if (added <= 0) return all;
  const next = {
    ...old,
    count: old.count + added,
    since_accepted: old.since_accepted + (at > old.accepted_at ? added : 0),
    since: Math.min(old.since, at),
    ...(old.is_over && { count: added, since: at, is_mixed: false, returns: old.returns + 1 }),
    is_over: false,
    sweeps_left: limits.sweepsPerAlert,
    last_at: Math.max(old.last_at, at),
    minutes: [...old.minutes.filter((one) => one.at !== at), { at, count }],
  };
  return found ? all.map((one) => (one === found ? next : one)) : [...all, next];
}

const NONE: Omit<WebhookRefusals, "since" | "last_at"> = {
  count: 0,
  accepted_at: 0,
  since_accepted: 0,
  is_mixed: false,
  is_over: false,
  returns: 0,
  sweeps_left: 0,
  minutes: [],
};
