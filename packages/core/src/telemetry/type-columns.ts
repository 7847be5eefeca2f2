// The counts of each event type, as columns of the counter rows. A row for each type would cost two
// more calls for a type that publishes nothing. So the columns name their type, and go into a row
// that is written anyway.
//
// Only the types that the app defines are counted here. ignored-columns.ts has the others.
import { printable } from "../base/text.ts";

export interface TypeCounts {
  readonly recorded: number;
  readonly duplicates: number;
  /** The last recorded event, in epoch milliseconds. 0 if there is none. */
  readonly recordedAt: number;
}

export type ByType = ReadonlyMap<string, TypeCounts>;

/** A type as dead letters and retrying events store it. */
export const toTypeLabel = (eventType: string): string => printable(eventType, 200);

/** Stands for the types that had no room in an update. */
export const NO_TYPE = "";

/** These columns say how many of `recorded` and `duplicates` were also counted by type. */
export const TYPED = { recorded: "typed_recorded", duplicates: "typed_duplicates" } as const;

/**
 * A column's name is its prefix and the type. The prefixes are short, because each write pays for
 * the whole row.
 */
const PREFIXES = { recorded: "r#", duplicates: "d#", recordedAt: "t#" } as const;
export const COLUMNS_PER_TYPE = Object.keys(PREFIXES).length;

const NO_COUNTS: TypeCounts = { recorded: 0, duplicates: 0, recordedAt: 0 };

export function addToType(
  types: Map<string, TypeCounts>,
  eventType: string,
  { recorded = 0, duplicates = 0, recordedAt = 0 }: Partial<TypeCounts>,
): void {
  const previous = types.get(eventType) ?? NO_COUNTS;
  types.set(eventType, {
    recorded: previous.recorded + recorded,
    duplicates: previous.duplicates + duplicates,
    recordedAt: Math.max(previous.recordedAt, recordedAt),
  });
}

/** @returns at most `room` entries: the first types, and the sum of the others under `NO_TYPE` */
export function fitTypes(types: ByType, room: number): ByType {
  if (types.size <= room) return types;
  const fitting = new Map<string, TypeCounts>();
  for (const [index, [eventType, counts]] of [...types].entries()) {
    addToType(fitting, index < room - 1 ? eventType : NO_TYPE, counts);
  }
  return fitting;
}

/** @returns the columns that hold one field of each type, without zeros */
export const toTypeColumns = (types: ByType, field: keyof TypeCounts) =>
  [...types]
    .map(([eventType, counts]) => [PREFIXES[field] + eventType, counts[field]] as const)
    .filter(([, value]) => value > 0);

/** Adds one column of a counter row to `types`, if it belongs to a type. */
export function addTypeColumn(types: Map<string, TypeCounts>, name: string, value: number): void {
  if (name[1] !== "#") return;
  const [prefix, eventType] = [name.slice(0, 2), name.slice(2)];
  if (prefix === PREFIXES.recorded) addToType(types, eventType, { recorded: value });
  if (prefix === PREFIXES.duplicates) addToType(types, eventType, { duplicates: value });
  if (prefix === PREFIXES.recordedAt) addToType(types, eventType, { recordedAt: value });
}
