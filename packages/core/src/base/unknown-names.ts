// Finds misspelled arguments, options and keys.
import leven from "leven";
import { asObject } from "./object.ts";
import { printable } from "./text.ts";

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

/**
 * Whether `name` is a known name with a slip of the fingers: another case, two swapped letters, or
 * one letter that is wrong, missing or extra. Unlike `findNearestName`, it is strict enough for names
 * that another library may add later: `roleArn` is near `role`, but it is no typing error.
 */
export function isTypingError(name: string, known: readonly string[]): boolean {
  const typed = name.toLowerCase();
  const withSwap = (index: number) =>
    typed.slice(0, index) + typed.charAt(index + 1) + typed.charAt(index) + typed.slice(index + 2);
  const swaps = Array.from(typed, (_, index) => withSwap(index));
  return known
    .map((knownName) => knownName.toLowerCase())
    .some((other) => leven(typed, other) <= 1 || swaps.includes(other));
}

/** The names in `options` that `known` lacks. A value that is not an object has none. */
export const findUnknownNames = (options: unknown, known: object): string[] =>
  typeof options === "object" && options !== null && !Array.isArray(options)
    ? Object.keys(options).filter((name) => !Object.hasOwn(known, name))
    : [];

/** For a message: `fifi (did you mean fifo?), colour`. */
export function withNearestNames(names: readonly string[], known: object): string {
  const described = names.map((name) => {
    const nearest = findNearestName(name, Object.keys(known));
    return `${printable(name, 60)}${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`;
  });
  return printable(described.join(", "), 300);
}

/**
 * The unknown names that were probably meant to have an effect. One without a value was not.
 *
 * An app can pass a whole module, which has other exports too. Of those, only a name that is
 * similar to an absent option counts: `onerror` does, but not `orderEvents` beside `events`.
 */
export function findMisspelledNames(options: unknown, known: object): string[] {
  const given = asObject(options);
  const names = findUnknownNames(options, known).filter((name) => given[name] !== undefined);
  if (names.length === 0 || !isModule(given)) return names;
  const absent = Object.keys(known).filter((name) => !(name in given));
  return names.filter((name) => findNearestName(name, absent) !== undefined);
}

/** In a bundle of esbuild, a module is a plain object whose exports are getters. */
const isModule = (options: object): boolean =>
  Reflect.get(options, Symbol.toStringTag) === "Module" ||
  Object.keys(options).every((name) => Object.getOwnPropertyDescriptor(options, name)?.get);

/**
 * @param call the name of the function that has got the options
 * @returns why they would not have their effect, or undefined if they are right or missing
 */
export function describeUnknownOptions(
  call: string,
  options: unknown,
  known: object,
): string | undefined {
  if (options === undefined || options === null) return undefined;
  const advice = () => `Its options are: ${Object.keys(known).join(", ")}`;
  if (typeof options !== "object" || Array.isArray(options))
    return `The options of ${call}() are not an object. ${advice()}`;
  const names = findMisspelledNames(options, known);
  if (names.length === 0) return undefined;
  return `${call}() has options that Todoke does not use: ${withNearestNames(names, known)}. ${advice()}`;
}
