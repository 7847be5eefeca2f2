// Compares a subscriber's handlers with what is published. `todoke start`, `todoke check` and the
// overview all use this rule.
import leven from "leven";
import type { EventType } from "../definition/event.ts";
import type { DefinedType } from "../ops/columns.ts";

export interface Wanted {
  /** The keys of `on`. */
  readonly handlers: readonly string[];
  /** The option `types` of `subscribe`. Undefined without a filter. */
  readonly types?: readonly string[] | undefined;
}

/** The subscriber does not get `type`, and wants it under another name. */
export interface MissedType {
  readonly kind: "alias" | "misspelled";
  readonly type: string;
  readonly wanted: string;
  /** SNS drops the notification. If false, the subscriber gets it and skips it. */
  readonly isFilteredOut: boolean;
}

/** A difference that is only a hint. Correct code has these too, for example between two deploys. */
export interface HandlerNote {
  readonly kind: "never_published" | "no_handler";
  readonly type: string;
}

export const toDefinedTypes = (events: readonly EventType[]): DefinedType[] =>
  events.map(({ type, aliases = [], hasNotification = true }) => ({
    type,
    aliases,
    has_notification: hasNotification,
  }));

/**
 * @param definitions of all components that publish to the topic
 * @returns in `missed`, the published types that the subscriber wants under an old or misspelled
 * name. In `notes`, the other handlers whose type is never published, and the published types in
 * its filter that have no handler.
 */
export function compareHandlers(
  { handlers, types }: Wanted,
  definitions: readonly DefinedType[],
): { readonly missed: MissedType[]; readonly notes: HandlerNote[] } {
  const published = definitions.filter(({ has_notification }) => has_notification);
  const definedNames = new Set(definitions.flatMap(({ type, aliases }) => [type, ...aliases]));
  const missed = published.flatMap(({ type, aliases }): MissedType | [] => {
    const isFilteredOut = types?.includes(type) === false;
    if (handlers.includes(type) && !isFilteredOut) return [];
    // With the right handler, the wrong name can be in `types` alone.
    const subscriberNames = handlers.includes(type) ? [...handlers, ...(types ?? [])] : handlers;
    const alias = subscriberNames.find((name) => name !== type && aliases.includes(name));
    const wanted =
      alias ?? subscriberNames.find((name) => !definedNames.has(name) && isMisspelling(name, type));
    if (wanted === undefined) return [];
    return { kind: alias === undefined ? "misspelled" : "alias", type, wanted, isFilteredOut };
  });
  const explained = new Set(missed.flatMap(({ type, wanted }) => [type, wanted]));
  // A stored notification keeps its old name, so a handler for an alias is still needed.
  const publishedNames = new Set(published.flatMap(({ type, aliases }) => [type, ...aliases]));
  const notes = [
    ...handlers
      .filter((type) => !publishedNames.has(type))
      .map((type): HandlerNote => ({ kind: "never_published", type })),
    ...(types ?? [])
      .filter(
        (type) =>
          !handlers.includes(type) && published.some((definition) => definition.type === type),
      )
      .map((type): HandlerNote => ({ kind: "no_handler", type })),
  ];
  return { missed, notes: notes.filter(({ type }) => !explained.has(type)) };
}

/**
 * Whether `typed` is a typo of `type`. The test is strict, because a correct handler is deployed
 * before its type is published. `user.unlocked` must not alert while only `user.locked` is
 * published, nor `order.packed` beside `order.placed`.
 */
export function isMisspelling(typed: string, type: string): boolean {
  const simplify = (name: string) => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
  const [a, b] = [simplify(typed), simplify(type)];
  if (a === b) return true;
  const isEqualBy = (part: (name: string) => string) => part(a) === part(b);
  // Only letters from a to z may differ. Two versions of a type differ in a digit, and in Japanese
  // one character can make the opposite word.
  if (!isEqualBy((name) => name.replace(/[a-z]/g, ""))) return false;
  const distance = leven(a, b);
  if (distance === 1) return Math.min(a.length, b.length) > 4 && !hasOtherWord(typed, type);
  // `payed` for `paid`.
  const removeVowels = (name: string) => name.replace(/[aeiouy]/g, "");
  return distance === 2 && (isEqualBy(removeVowels) || hasSwappedLetters(a, b));
}

function hasSwappedLetters(a: string, b: string): boolean {
  const at = a.split("").findIndex((letter, index) => letter !== b[index]);
  return a.slice(0, at) + a.charAt(at + 1) + a.charAt(at) + a.slice(at + 2) === b;
}

/**
 * Whether the names differ by a word and not by a typo: in a short part, as in `region.us` and
 * `region.uk`, or in a first letter, as in `locked` and `blocked`.
 */
function hasOtherWord(typed: string, type: string): boolean {
  const splitIntoParts = (name: string) => name.toLowerCase().split(/[^\p{L}\p{N}]/u);
  const typedParts = splitIntoParts(typed);
  return splitIntoParts(type).some((part) =>
    part.length < 4
      ? !typedParts.includes(part)
      : !typedParts.some((other) => other[0] === part[0]),
  );
}

/** For the terminal. The dashboard has its own words. */
export function describeMissed({ kind, type, wanted, isFilteredOut }: MissedType) {
  const wantedText =
    kind === "alias" ? `its alias ${wanted}` : `${wanted}, which no definition has`;
  const places = isFilteredOut ? "types and on" : "on";
  return {
    message: `It ${isFilteredOut ? "filters out" : "skips"} ${type}, and wants ${wantedText}.`,
    remedy: `${kind === "alias" ? `Add ${type} to` : "Correct the spelling in"} ${places}. Then send it the missed events: press Send again on the dashboard's Subscribers page.`,
  };
}

export const describeNote = ({ kind, type }: HandlerNote): string =>
  kind === "never_published"
    ? `It has a handler for ${type}, which is never published.`
    : `It has ${type} in types, and no handler for it.`;
