// The figures of each event type. Dead letters and retrying events are counted from what their lists
// read, so the figures agree with those lists.
import { isoTime } from "@todoke/core/base/time";
import { readCounters } from "@todoke/core/dead-letters/queries";
import { STEPS, toCounterPeriod } from "@todoke/core/telemetry/periods";
import { addTo } from "@todoke/core/telemetry/tally";
import {
  addToType,
  type ByType,
  NO_TYPE,
  type TypeCounts,
} from "@todoke/core/telemetry/type-columns";
import pMap from "p-map";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { findOldestReadTime } from "../retrying/counted-at.ts";
import { listSubscriberReaders, type Reader } from "../retrying/readers.ts";
import { readRecentRetries } from "../retrying/recent.ts";
import { readCounterRows } from "./counter-rows.ts";
import { sumIgnored } from "./ignored-counts.ts";
import { pickLatestPerType, readKnownTypes } from "./known-types.ts";
import { sumByEventType, sumDeadLetters } from "./open-by-type.ts";
import { countStoredRows } from "./stored-rows.ts";

const RANGES = {
  hour: { step: "minute", periods: 60 },
  day: { step: "hour", periods: 24 },
  week: { step: "hour", periods: 7 * 24 },
} as const;

/**
 * The most pages of counters that are read for the range, and again for the hours that the sweeper
 * has not summed up.
 */
const MOST_PAGES = 4;
/** A subscriber can retry any type that another program has published on the topic. */
const MOST_TYPES = 2_000;

/**
 * Reads the figures for the page Types. `gaps` in the result names what is incomplete.
 *
 * A type's name is cut to 200 characters, so the page's link for a longer one finds no events.
 *
 * @param cache see {@link readRecentRetries}
 */
export async function readTypeFigures(
  { range }: c.TypeFiguresQuery,
  caller: Caller,
  cache: Cache,
  context: OperationsContext,
): Promise<c.TypeFigures> {
  const [counted, deadLetterCounters, undeliveredCounters, retrying] = await Promise.all([
    readCounted(range, cache, context),
    readCounters("dead_letter", context),
    readCounters("undelivered", context),
    countRetrying(cache, context),
  ]);
  const ignored = sumIgnored(counted.inRange, (name) => counted.lasts.has(name));
  const undelivered = sumByEventType(undeliveredCounters);
  const otherFigures = [counted.types, counted.lasts, ignored.all, undelivered, retrying.types];
  const deadLetters = sumDeadLetters(
    deadLetterCounters,
    (name) => otherFigures.some((byType) => byType.has(name)),
    hasRole(caller, "operator"),
  );
  const names = new Set(
    [...otherFigures, deadLetters.types].flatMap((byType) => [...byType.keys()]),
  );
  const items = [...names].map((name): c.FiguresOfType => {
    const last = counted.lasts.get(name);
    return {
      event_type: name === NO_TYPE ? undefined : name,
      is_unknown: deadLetters.added.has(name) || undefined,
      recorded: counted.types.get(name)?.recorded ?? 0,
      duplicates: counted.types.get(name)?.duplicates ?? 0,
      ignored: ignored.all.get(name) ?? 0,
      ignored_by_wildcard: ignored.byWildcard.get(name) ?? 0,
      dead_letters: deadLetters.types.get(name) ?? 0,
      retrying: retrying.types.get(name) ?? 0,
      undelivered: undelivered.get(name) ?? 0,
      last_recorded_at: last && isoTime(last.at),
      last_is_rough: last?.is_rough || undefined,
    };
  });
  const gaps: c.TypeFiguresGap[] = [];
  if (counted.isShortened) gaps.push("range");
  if (counted.lacksHours) gaps.push("last_recorded");
  if (retrying.isLowerBound) gaps.push("retrying");
  if (items.length > MOST_TYPES) gaps.push("types");
  return {
    from: isoTime(counted.from),
    items: items.toSorted(byImportance).slice(0, MOST_TYPES).toSorted(byName),
    gaps,
    is_estimate: counted.isEstimate || undefined,
    ignored_over_limit: ignored.overLimit,
    other_unknown_types: deadLetters.others,
    scanned: counted.scanned + deadLetterCounters.length + undeliveredCounters.length,
    scanned_retrying: retrying.scanned,
    counted_at: retrying.countedAt,
  };
}

const sumFigures = (type: c.FiguresOfType): number =>
  type.dead_letters + type.undelivered + type.retrying + type.recorded;

const byImportance = (a: c.FiguresOfType, b: c.FiguresOfType): number =>
  sumFigures(b) - sumFigures(a);

function byName({ event_type: a }: c.FiguresOfType, { event_type: b }: c.FiguresOfType): number {
  if (a === undefined || b === undefined) return a === undefined ? 1 : -1;
  return a.localeCompare(b);
}

/**
 * What the consumer's counters say: the counts of the range, and the last event of each type.
 *
 * The last event can be older than the range. So three sources are read:
 * 1. The counter rows of the range.
 * 2. `knownTypes`: the sweeper's summary of the hourly counters, which ends at `read_to`.
 * 3. The hourly counters between `read_to` and the range.
 *
 * If the counters are an estimate and the range has few events, its inbox rows are counted too.
 *
 * @returns `lasts`: when each type was last recorded. `isShortened` and `lacksHours`: source 1 or
 * source 3 had too many rows to read.
 */
async function readCounted(
  range: c.TypeFiguresQuery["range"],
  cache: Cache,
  context: OperationsContext,
) {
  const now = context.clock();
  const { step, periods } = RANGES[range];
  const { milliseconds } = STEPS[step];
  const wantedFrom = now - (now % milliseconds) - periods * milliseconds;
  const newestFirst = { isNewestFirst: true, mostPages: MOST_PAGES };
  const [knownTypes, rangeCounters] = await Promise.all([
    readKnownTypes(context),
    readCounterRows(
      {
        ...newestFirst,
        step,
        from: toCounterPeriod(step, wantedFrom),
        to: toCounterPeriod(step, now),
      },
      context,
    ),
  ]);
  // Of the oldest period that was read, some rows can be missing.
  const from = rangeCounters.isCapped
    ? (rangeCounters.rows.at(-1)?.start ?? now) + milliseconds
    : wantedFrom;
  const inRange = rangeCounters.rows.filter(({ start }) => start >= from);
  const isEstimate = inRange.some((row) => row.isEstimate);
  const [hoursBeforeRange, inboxCounts] = await Promise.all([
    readCounterRows(
      {
        ...newestFirst,
        step: "hour",
        from: knownTypes.read_to,
        to: toCounterPeriod("hour", from - 1),
      },
      context,
    ),
    isEstimate ? countStoredRows(from, cache, context) : new Map<string, TypeCounts>(),
  ]);

  const types = new Map<string, TypeCounts>();
  for (const row of inRange) {
    for (const [name, counts] of row.types) {
      if (counts.recorded + counts.duplicates > 0) addToType(types, name, counts);
    }
  }
  const rows = [...rangeCounters.rows, ...hoursBeforeRange.rows];
  const lastsFromInbox = [...inboxCounts]
    .filter(([event_type]) => event_type !== NO_TYPE)
    .map(([event_type, { recordedAt }]) => ({ event_type, at: recordedAt, is_rough: false }));
  const lasts = pickLatestPerType(
    [...knownTypes.types, ...rows.flatMap((row) => row.lasts), ...lastsFromInbox],
    now,
  );
  return {
    from,
    inRange,
    isEstimate,
    types: withUncounted(types, inboxCounts),
    lasts: new Map(lasts.map((last) => [last.event_type, last])),
    isShortened: rangeCounters.isCapped,
    lacksHours: hoursBeforeRange.isCapped,
    scanned: rows.length + rangeCounters.tallyCount + hoursBeforeRange.tallyCount,
  };
}

/**
 * The counters can lack events, and the inbox lacks the expired ones. So the greater figure counts.
 *
 * @param stored the counts of the inbox rows
 */
function withUncounted(counted: ByType, stored: ByType): ByType {
  const types = new Map(counted);
  for (const [name, { recorded }] of stored) {
    const missing = recorded - (counted.get(name)?.recorded ?? 0);
    if (name === NO_TYPE || missing <= 0) continue;
    addToType(types, name, { recorded: missing });
    // The missing events may have been counted without their type, as before an upgrade.
    const untyped = types.get(NO_TYPE);
    if (untyped === undefined) continue;
    const rest = { ...untyped, recorded: Math.max(0, untyped.recorded - missing) };
    if (rest.recorded + rest.duplicates > 0) types.set(NO_TYPE, rest);
    else types.delete(NO_TYPE);
  }
  return types;
}

async function countRetrying(cache: Cache, context: OperationsContext) {
  const readSubscribers = async () => {
    const subscribers = await listSubscriberReaders(context);
    const read = ({ key }: Reader) => readRecentRetries(key, cache, context);
    return subscribers && pMap(subscribers, read, { concurrency: 8 });
  };
  const [consumer, subscribers] = await Promise.all([
    readRecentRetries("consumer", cache, context),
    readSubscribers(),
  ]);
  const lists = [consumer, ...(subscribers ?? [])];
  const rows = lists.flatMap((list) => list.rows);
  return {
    types: addTo(
      new Map(),
      rows.map(({ event_type = NO_TYPE }) => [event_type, 1]),
    ),
    countedAt: findOldestReadTime(lists),
    isLowerBound: subscribers === undefined || lists.some(({ isCapped }) => isCapped),
    scanned: lists.reduce((sum, { scanned }) => sum + scanned, 0),
  };
}
