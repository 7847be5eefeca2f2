// Finds misspelled arguments and options. They get a warning and no error, because released
// versions accept them.
import leven from "leven";
import { printable } from "../base/text.ts";

/**
 * Every name of a type. Write a list as `{ fifo: true } satisfies KnownNames<Args>`: it then does not
 * compile if it lacks a name of the type, or has another.
 */
export type KnownNames<Type> = { readonly [Name in keyof Required<Type>]: true };

/** @returns the known name that a typing error could have turned into `name`, if there is one */
export function findNearestName(name: string, known: readonly string[]): string | undefined {
  const typed = name.toLowerCase();
  const near = known.flatMap((knownName) => {
    const other = knownName.toLowerCase();
    const distance = leven(typed, other);
    const shorter = Math.min(typed.length, other.length);
    // Two swapped letters count as two. `delay` is also near `delaySeconds`.
    const isTypo = distance <= Math.max(shorter > 3 ? 2 : 1, shorter / 3);
    const isPart = shorter > 3 && (other.includes(typed) || typed.includes(other));
    return isTypo || isPart ? { knownName, distance } : [];
  });
  return near.toSorted((a, b) => a.distance - b.distance)[0]?.knownName;
}

/** The names in `options` that `known` lacks. A value that is not an object has none. */
export const findUnknownNames = (options: unknown, known: object): string[] =>
  typeof options === "object" && options !== null && !Array.isArray(options)
    ? Object.keys(options).filter((name) => !Object.hasOwn(known, name))
    : [];

/** For a warning: `fifi (did you mean fifo?), colour`. */
export function withNearestNames(names: readonly string[], known: object): string {
  const described = names.map((name) => {
    const nearest = findNearestName(name, Object.keys(known));
    return `${printable(name, 60)}${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`;
  });
  return printable(described.join(", "), 300);
}
