// Follows the recorded types that a wildcard ignores through the rows of minutes. The same row may
// be given any number of times.
import { limits } from "@todoke/core/base/limits";
import type { IgnoredColumns, LastOfType, TrackedType } from "@todoke/core/ops/columns";
import { addTo, type Sums } from "@todoke/core/telemetry/counters";
import { type IgnoredCount, shortHash } from "@todoke/core/telemetry/ignored-columns";
import { NO_TYPE } from "@todoke/core/telemetry/type-columns";
import type { CounterRow } from "./counter-rows.ts";

/** Both keep the flag below DynamoDB's 400 KB. */
const MOST_RECORDED = 4_000;
const MOST_TRACKED = 200;
/** `handled_at` of a fixed type advances with each event, so it alone would keep the entry forever. */
const ENDED_MILLISECONDS = 3_600_000;
/** During a deploy, an instance with the old code can record an event this much later. */
const OLD_CODE_MILLISECONDS = (10 + limits.consumerTimeoutSeconds) * 1_000;

type InMinute = IgnoredCount & { readonly start: number };

const ignoredIn = (rows: readonly CounterRow[]): InMinute[] =>
  rows
    .flatMap(({ start, ignored, samples }) =>
      [...ignored, ...samples].map((one) => ({ ...one, start })),
    )
    .filter(({ eventType }) => eventType !== NO_TYPE);

export const wildcardTypesIn = (rows: readonly CounterRow[]): string[] => [
  ...new Set(ignoredIn(rows).flatMap((one) => (one.byWildcard ? one.eventType : []))),
];

/** @param history recorded events that the rows may lack */
export function trackIgnored(
  state: IgnoredColumns,
  rows: readonly CounterRow[],
  history: readonly LastOfType[] = [],
): IgnoredColumns {
  const lasts = Map.groupBy(
    [...history, ...rows.flatMap((row) => row.lasts)],
    (one) => one.event_type,
  );
  const known = new Set(state.recorded);
  const recorded_by = [...lasts]
    .flatMap(([name, ofType]) => (known.has(shortHash(name)) ? [] : ofType))
    .reduce((latest, { at }) => Math.max(latest, at), state.recorded_by);
  const recorded = new Set([...known, ...[...lasts.keys()].map(shortHash)]);
  const ignored = Map.groupBy(ignoredIn(rows), (one) => one.eventType);
  const tracked = new Map(state.types.map((one) => [one.event_type, one]));
  const found = wildcardTypesIn(rows).filter((name) => recorded.has(shortHash(name)));
  const types = [...new Set([...tracked.keys(), ...found])]
    .slice(0, MOST_TRACKED)
    .map((name) =>
      advance(
        tracked.get(name) ?? untracked(name),
        ignored.get(name) ?? [],
        lasts.get(name) ?? [],
        known.has(shortHash(name)) ? state.recorded_by : Infinity,
      ),
    );
  return { ...state, recorded: [...recorded].slice(-MOST_RECORDED), recorded_by, types };
}

const untracked = (event_type: string): TrackedType => ({
  event_type,
  count: 0,
  since: 0,
  last_at: 0,
  handled_at: 0,
  sweeps_left: 0,
  minutes: {},
});

/** @param recordedBy an event that was ignored earlier may be from before the type's first definition */
function advance(
  before: TrackedType,
  ignored: readonly InMinute[],
  lasts: readonly LastOfType[],
  recordedBy: number,
): TrackedType {
  const byWildcard = ignored.filter((one) => one.byWildcard);
  const last_at = Math.max(before.last_at, ...byWildcard.map((one) => one.lastAt));
  const wasOpen = before.last_at > 0 && before.last_at >= before.handled_at;
  const firstRecorded = Math.min(
    recordedBy,
    ...lasts.flatMap((one) => (one.is_rough ? [] : one.at)),
  );
  // One more sweep must see a further loss, or the final count would lack it.
  const sweepsLeft = Math.max(before.sweeps_left, wasOpen && last_at > before.last_at ? 1 : 0);
  const isUnreported = wasOpen
    ? sweepsLeft > 0
    : last_at >= Math.max(firstRecorded, before.handled_at);
  const signs = [
    // A rough time can be that of an old event, which the sweeper has sent after an outage.
    ...lasts
      .filter(({ is_rough, at }) => !is_rough && (!wasOpen || at > last_at + OLD_CODE_MILLISECONDS))
      .map(({ at }) => at),
    ...ignored.filter((one) => !one.byWildcard).map((one) => one.lastAt),
  ];
  const start = !wasOpen && recordedBy === Infinity ? [firstRecorded] : [];
  const handled_at = Math.max(before.handled_at, ...(isUnreported ? start : signs));
  const lost = byWildcard.filter((one) => one.lastAt >= handled_at);
  // A problem that has ended and comes back is counted from zero.
  const kept = wasOpen ? before : untracked(before.event_type);
  const sums: Sums = addTo(
    new Map(),
    lost.map((one) => [String(one.start), one.count]),
  );
  const minutes = { ...kept.minutes };
  let { count } = kept;
  for (const [start, sum] of sums) {
    const counted = minutes[start] ?? 0;
    count += Math.max(0, sum - counted);
    minutes[start] = Math.max(counted, sum);
  }
  const since = Math.min(
    kept.since || last_at,
    ...lost.map((one) => Math.max(one.firstAt, handled_at)),
  );
  const sweeps_left = !wasOpen && last_at >= handled_at ? limits.sweepsPerAlert : sweepsLeft;
  return { event_type: before.event_type, count, since, last_at, handled_at, sweeps_left, minutes };
}

/**
 * Drops what only matters for rows that are not read again. An ended problem stays until then: a
 * count that is saved late must not open it again.
 */
export function forgetBefore(state: IgnoredColumns, read_from: number): IgnoredColumns {
  const types = state.types
    .filter(
      ({ last_at, handled_at }) =>
        last_at >= handled_at || Math.min(handled_at, last_at + ENDED_MILLISECONDS) >= read_from,
    )
    .map((one) => ({
      ...one,
      minutes: Object.fromEntries(
        Object.entries(one.minutes).filter(([start]) => Number(start) >= read_from),
      ),
    }));
  return { ...state, types, read_from };
}
