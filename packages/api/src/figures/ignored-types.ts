// Follows the recorded types that a wildcard ignores through the rows of minutes. The same row may
// be given any number of times.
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
  const recorded = new Set([...state.recorded, ...[...lasts.keys()].map(shortHash)]);
  const ignored = Map.groupBy(ignoredIn(rows), (one) => one.eventType);
  const tracked = new Map(state.types.map((one) => [one.event_type, one]));
  const found = wildcardTypesIn(rows).filter((name) => recorded.has(shortHash(name)));
  const types = [...new Set([...tracked.keys(), ...found])]
    .slice(0, MOST_TRACKED)
    .map((name) =>
      advance(tracked.get(name) ?? untracked(name), ignored.get(name) ?? [], lasts.get(name) ?? []),
    );
  return { ...state, recorded: [...recorded].slice(-MOST_RECORDED), types };
}

const untracked = (event_type: string): TrackedType => ({
  event_type,
  count: 0,
  since: 0,
  last_at: 0,
  handled_at: 0,
  minutes: {},
});

function advance(
  before: TrackedType,
  ignored: readonly InMinute[],
  lasts: readonly LastOfType[],
): TrackedType {
  const handled_at = Math.max(
    before.handled_at,
    // A rough time can be that of an old event, which the sweeper has sent after an outage.
    ...lasts.filter((one) => !one.is_rough).map((one) => one.at),
    ...ignored.filter((one) => !one.byWildcard).map((one) => one.lastAt),
  );
  const byWildcard = ignored.filter((one) => one.byWildcard);
  const last_at = Math.max(before.last_at, ...byWildcard.map((one) => one.lastAt));
  const lost = byWildcard.filter((one) => one.lastAt >= handled_at);
  // A problem that has ended and comes back is counted from zero.
  const kept = before.last_at >= handled_at ? before : untracked(before.event_type);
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
  return { event_type: before.event_type, count, since, last_at, handled_at, minutes };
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
