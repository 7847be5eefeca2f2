// The open dead letters or undelivered notifications of each type, for the page Types.
import { sumCounts } from "@todoke/core/base/sum";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { encodeExceptedTypes, readDeadLetterType } from "@todoke/core/dead-letters/type-filter";
import { addTo, type Sums } from "@todoke/core/telemetry/tally";
import { NO_TYPE } from "@todoke/core/telemetry/type-columns";
import type * as c from "../contract.ts";

/** A producer can send endless distinct types. They must not hide the app's own. */
const MOST_UNKNOWN_TYPES = 20;

/** Unknown types are counted under `NO_TYPE`. */
export const sumByEventType = (counters: readonly GroupCounter[]): Sums =>
  addTo(
    new Map(),
    counters.map(({ event_type, count }) => [event_type || NO_TYPE, count]),
  );

/**
 * Sums the dead letters by type. The largest unknown types count under their names, and the others
 * under `NO_TYPE`.
 *
 * @param hasRow whether the page lists a type anyway, as it does one that a deploy has removed.
 * The filter of such a row finds its dead letters, so they always count under their name.
 * @param showsNames false for a viewer, who gets no unknown type by name
 * @returns `added`: the unknown types that get a row only for their dead letters. `others`: the
 * part of `NO_TYPE` that has an unknown type.
 */
export function sumDeadLetters(
  counters: readonly GroupCounter[],
  hasRow: (type: string) => boolean,
  showsNames: boolean,
) {
  const types = sumByEventType(counters);
  const unknown: Sums = new Map();
  for (const counter of counters) {
    const { unknown_type } = readDeadLetterType(counter);
    if (unknown_type !== undefined) addTo(unknown, [[unknown_type, counter.count]]);
  }
  const largestFirst = Array.from(unknown, ([name, count]) => ({ name, count })).toSorted(
    (a, b) => b.count - a.count || (a.name < b.name ? -1 : 1),
  );
  const candidates = showsNames ? largestFirst : [];
  const isListedAnyway = (name: string) => hasRow(name) || types.has(name);
  const added = new Set(
    candidates
      .map(({ name }) => name)
      .filter((name) => !isListedAnyway(name))
      .slice(0, MOST_UNKNOWN_TYPES),
  );
  const named = candidates.filter(({ name }) => added.has(name) || isListedAnyway(name));
  addTo(
    types,
    named.map(({ name, count }) => [name, count]),
  );
  const unnamed = (types.get(NO_TYPE) ?? 0) - sumCounts(named);
  if (unnamed > 0) types.set(NO_TYPE, unnamed);
  else types.delete(NO_TYPE);
  const others: c.TypeFigures["other_unknown_types"] =
    named.length < unknown.size
      ? {
          dead_letters: sumCounts(largestFirst) - sumCounts(named),
          except_types: encodeExceptedTypes(named.map(({ name }) => name)),
        }
      : undefined;
  return { types, added, others };
}
