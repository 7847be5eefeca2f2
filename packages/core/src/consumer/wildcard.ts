// Handles event types that a wildcard in `ignore` matches, such as `line.*`. A wildcard also hides
// mistakes: the events of a misspelled definition are deleted. So this file also looks for similar
// names.
import { printable } from "../base/text.ts";
import type { Registry } from "../definition/event.ts";
import type { EventContent } from "./content.ts";

/** `line.*` stands for every type that starts with `line.`, has no definition, and is not named. */
export const isIgnoredOnlyByWildcard = (type: string, { ignore, find }: Registry): boolean =>
  Array.isArray(ignore) &&
  !ignore.includes(type) &&
  !find(type) &&
  ignore.some(
    (pattern) =>
      typeof pattern === "string" &&
      pattern.endsWith(".*") &&
      type.startsWith(pattern.slice(0, -1)),
  );

const listNames = ({ types, find }: Registry): string[] =>
  types.flatMap((type) => [type, ...(find(type)?.aliases ?? [])]);

/**
 * @returns a defined type or alias that has one part more or less than the event's type, such as a
 * webhook's name or GitHub's action
 */
export function findSimilarType(eventType: string, registry: Registry): string | undefined {
  const shorter = withoutOnePart(eventType);
  return listNames(registry).find(
    (name) => shorter.includes(name) || withoutOnePart(name).includes(eventType),
  );
}

export function ignoreByWildcard(eventType: string, registry: Registry): EventContent {
  const isSuspect = listNames(registry).some((name) => mayBeTypo(name, eventType));
  const counted = { eventType, byWildcard: true, isSuspect };
  return { kind: "ignored", why: printable(eventType, 100), counted };
}

/** Without the first part, and without the last. Shopify's types have a slash: `orders/create`. */
function withoutOnePart(type: string): string[] {
  const last = Math.max(type.lastIndexOf("."), type.lastIndexOf("/"));
  return last < 0 ? [] : [type.slice(type.search(/[./]/) + 1), type.slice(0, last)];
}

/** True if two names differ in one place of up to three characters, as `paid` and `payed` do. */
function mayBeTypo(a: string, b: string): boolean {
  const shortest = Math.min(a.length, b.length);
  let [start, end] = [0, 0];
  while (start < shortest && a[start] === b[start]) start++;
  while (start + end < shortest && a.at(-1 - end) === b.at(-1 - end)) end++;
  return Math.max(a.length, b.length) - start - end <= 3;
}
