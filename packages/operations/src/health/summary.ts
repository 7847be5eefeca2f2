// The dashboard's summary of the notifications that were sent. Counting a day's rows would cost
// more with every event, so the recent figures come from the counters and from the sweeper's runs.
import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import { countResentRecoveries } from "@todoke/core/ops/resends";
import { listRunsIn } from "@todoke/core/ops/sweeper-runs";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { countInbox } from "../events/inbox-counts.ts";
import { readFigures } from "./metrics.ts";

const NAMED_EVENTS = 3;
/** An hour has a row for each event type. A day of many types is too large to read at each poll. */
const FEW_ROWS = 100;
const CACHE_MILLISECONDS = 300_000;

export async function readEventSummary(
  cache: Cache,
  context: OperationsContext,
): Promise<c.EventSummary> {
  const now = context.clock();
  const lastHour = { from: isoTime(now - HOUR_MILLISECONDS), to: isoTime(now) };
  const [{ latency }, runs, inbox] = await Promise.all([
    cache(
      "last day",
      () => readFigures("hour", now - 24 * HOUR_MILLISECONDS, now, context),
      ({ items }) => (items.length > FEW_ROWS ? CACHE_MILLISECONDS : 0),
    ),
    listRunsIn(lastHour, context),
    countInbox(cache, context),
  ]);
  const ids = new Set(runs.flatMap(({ sent_ids = [] }) => sent_ids).toReversed());
  const recovered = runs.reduce((sum, { sent }) => sum + sent, 0);
  // A run that began before the hour is not counted, although it may have sent events within it.
  const from = runs[0]?.started_at ?? lastHour.from;
  const resent = recovered && (await countResentRecoveries({ ...lastHour, from }, context));
  return {
    // The latency is measured once for each event's first send. The counters of sends would also
    // include those that an operator repeated.
    sent_last_day: latency.count,
    recovered_last_hour: recovered,
    recovered: { count: Math.max(0, recovered - resent), from },
    recovered_ids: [...ids].slice(0, NAMED_EVENTS),
    inbox,
  };
}
