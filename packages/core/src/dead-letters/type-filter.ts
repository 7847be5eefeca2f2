// Selects dead letters by their type.
//
// A dead letter whose type is not registered has no `event_type`, because that column is public and
// a producer can send any text as a type. The name is only in the facts of its error. All rows of a
// group have the same name, so a filter by type selects whole groups.
import type { ErrorFacts } from "../base/error-facts.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

/** At most one of the two is set. */
export interface DeadLetterType {
  readonly event_type?: string | undefined;
  /** The type that the message states, and that is not registered. It can be personal data. */
  readonly unknown_type?: string | undefined;
}

export interface TypeFilter {
  /** Matches a registered or an unknown type. An empty text is no condition. */
  readonly event_type?: string | undefined;
  /** For viewers: `event_type` matches no unknown type, because a match would confirm a guess. */
  readonly hidesUnknownTypes?: boolean | undefined;
  readonly type_is?: "unknown" | "missing" | undefined;
  /** Selects the unknown types except these, as {@link encodeExceptedTypes} lists them. */
  readonly except_types?: string | undefined;
}

interface StoredCause {
  readonly event_type?: string | undefined;
  readonly error?: string | undefined;
  readonly error_facts?: ErrorFacts | undefined;
}

/**
 * The type of a row, or of the counter of its group. The name counts only if `error` has it,
 * because a group shares only that text. A stored `error` can be cut inside the name.
 */
export function readDeadLetterType({
  event_type,
  error,
  error_facts,
}: StoredCause): DeadLetterType {
  if (event_type) return { event_type };
  const name = error_facts?.unknown_type;
  return name?.trim() && error?.includes(name) ? { unknown_type: name } : {};
}

/** Twenty names of 100 characters may not fit into a URL. Their hashes do. */
const hashType = (name: string): string => sha256Hex(name).slice(0, 12);

export const encodeExceptedTypes = (names: readonly string[]): string | undefined =>
  names.map(hashType).join(".") || undefined;

/** Whether the filter cannot be decided without the names of unknown types. */
export const needsUnknownTypes = (filter: TypeFilter): boolean =>
  Boolean(
    filter.type_is ?? filter.except_types ?? (filter.event_type && !filter.hidesUnknownTypes),
  );

export function matchesType(
  { event_type, unknown_type }: DeadLetterType,
  filter: TypeFilter,
): boolean {
  const visibleName = event_type ?? (filter.hidesUnknownTypes ? undefined : unknown_type);
  if (filter.event_type && filter.event_type !== visibleName) return false;
  if (filter.type_is === "missing" && (event_type ?? unknown_type) !== undefined) return false;
  if (filter.type_is !== "unknown" && filter.except_types === undefined) return true;
  return unknown_type !== undefined && !filter.except_types?.includes(hashType(unknown_type));
}
