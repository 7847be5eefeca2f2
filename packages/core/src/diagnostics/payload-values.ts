// Finds a payload's values in an error text, also after the app or a library has changed their
// form. `withoutPayload` takes these steps:
//
// 1. `collectValues` lists the payload's values, and `listForms` adds what apps often make of them.
// 2. Each form is "folded": reduced to a text without case, width, accents and extra spaces.
//    `toIndex` makes the folded forms searchable.
// 3. `toView` folds the error text too, and `findRanges` finds the forms in it.
// 4. A quoted text that is a piece of a form counts too.
// 5. Each run of found characters becomes one `…`.
import { OWN_CLASS } from "../base/error-facts.ts";
import { type Json, parseJson } from "../base/json.ts";

/**
 * Replaces the payload's values by `…`. Case, character width, accents, spacing, JSON escapes and
 * percent-encoding make no difference.
 *
 * It does not find a value that the app has converted in another way, such as base64 or kana. A piece
 * from the middle of a value, and one Latin letter or digit, are found only in quotes. A word of the
 * error is replaced too if the payload happens to hold it. docs/personal-data.md has the other limits.
 *
 * @param shown values that stay, because the log has them anyway
 */
export function withoutPayload(text: string, payload: Json, shown: readonly string[] = []): string {
  const { values, shared } = collectValues(payload);
  const indexes = [toIndex(values.filter((value) => !shown.includes(value))), ...shared];
  // An error of JSON.parse quotes any piece of its input, so that quote is removed first.
  const source = text
    .replace(/^(.{0,500}?, (?:\.\.\.)?)".*"(?=(\.\.\.)? is not valid JSON)/s, '$1"…"')
    .slice(0, MAX_LENGTH);
  // One flag for each character of `source`: 1 if it is replaced.
  const hidden = new Uint8Array(source.length);
  // The text is searched both as it is and with its escapes decoded, because a JSON escape or `%41`
  // may also be part of a value.
  for (const pattern of /[\\%&]/.test(source) ? [CHARACTER, ESCAPE_OR_CHARACTER] : [CHARACTER]) {
    const view = toView(source, pattern);
    for (const index of indexes) {
      for (const [start, end] of findRanges(index, view)) hidden.fill(1, start, end);
    }
  }
  // Step 4. The dots before a closing quote show that the error has cut the text.
  for (const { 1: piece = "", index } of source.matchAll(/"([^"]+?)(\.\.\.)?"/g)) {
    const folded = fold(piece);
    const isDistinctive = folded.length >= SHORT_LENGTH || !isAscii(folded);
    if (isDistinctive && indexes.some((valueIndex) => valueIndex.hasPiece(folded))) {
      hidden.fill(1, index + 1, index + 1 + piece.length);
    }
  }
  // If the text was cut at `MAX_LENGTH`, its end may be a piece of a value that is too short to be
  // found.
  if (source.length === MAX_LENGTH) hidden.fill(1, -200);
  // The error's class at the start always stays.
  const [errorName = ""] =
    /^[A-Za-z]*(Error|Exception): /.exec(source) ?? OWN_CLASS.exec(source) ?? [];
  hidden.fill(0, 0, errorName.length);
  return source.replace(/[\s\S]/g, (unit, index: number) => {
    if (!hidden[index]) return unit;
    return hidden[index - 1] ? "" : "…";
  });
}

const sharedIndexes = new WeakMap<object, () => Index>();

/**
 * Marks a part of a message that each of its events can read, such as `Records`. Its index is built
 * at the first error, and used again for the later ones. Otherwise 2,000 failed events would each
 * read all 2,000.
 *
 * @returns the same part
 */
export function shareValues(part: readonly Json[]): readonly Json[] {
  let index: Index | undefined;
  sharedIndexes.set(part, () => {
    index ??= toIndex(collectValues([...part], false).values);
    return index;
  });
  return part;
}

/** Bounds the time: an error can quote a whole message of 1 MiB. */
const MAX_LENGTH = 5_000;
/** A shorter value in Latin letters or digits is often part of an ordinary word or number. */
const SHORT_LENGTH = 4;
/** From this length on, a match inside a word is no accident. */
const DISTINCT_LENGTH = 8;
/** A longer value is found by its beginning, because errors often cut it. */
const PREFIX_LENGTH = 16;

/** Country codes such as `IN` and `NO` must not remove these words from a sentence. */
const COMMON_WORDS: ReadonlySet<string> = new Set(
  "all an and any are as at be but by can do for get has id if in is it key new no not of on one or set the to up use was".split(
    " ",
  ),
);

/** The key of a field does not count as a value, unless it is an email address. */
const isPersonalKey = (key: string): boolean => /.@./.test(key);

/** A field's name, as an error or a warning may show it. */
export const redactKey = (key: string): string => (isPersonalKey(key) ? "…" : key);

/**
 * All strings and numbers. Not recursive, because JSON can be nested deeper than the stack.
 *
 * @param usesShared a part that {@link shareValues} has marked gives its index, and is not read
 */
function collectValues(payload: Json, usesShared = true): { values: string[]; shared: Index[] } {
  const values: string[] = [];
  const shared: Index[] = [];
  // A set visits each value once. A definition may have added a circular reference to its payload.
  const queue = new Set<Json | undefined>([payload]);
  for (const value of queue) {
    if (typeof value === "object" && value !== null) {
      const sharedIndex = usesShared ? sharedIndexes.get(value)?.() : undefined;
      if (sharedIndex) shared.push(sharedIndex);
      for (const [key, part] of sharedIndex ? [] : Object.entries(value)) {
        queue.add(part);
        if (isPersonalKey(key)) queue.add(key);
      }
    } else if (["string", "number", "bigint"].includes(typeof value)) {
      values.push(String(value));
      if (typeof value !== "string") continue;
      // A text can hold JSON or a form, which the app parses.
      if (/^\s*[[{]/.test(value)) queue.add(parseJson(value));
      else if (/^[^\s=]+=\S/.test(value)) queue.add([...new URLSearchParams(value).values()]);
    }
  }
  return { values, shared };
}

interface Form {
  readonly exact: string;
  readonly folded: string;
}

/** The value, and what apps often make of it. */
function listForms(value: string): Form[] {
  const exact = value.trim();
  const forms = new Set([exact]);
  if (/[\\%&]/.test(exact)) forms.add(exact.replace(ESCAPE, decodeEscape));
  if (exact.length <= 100) {
    const plain = exact.normalize("NFKC");
    // The family name of a full name. The words of a sentence would match too much.
    const words = plain.split(/\s+/);
    if (words.length > 1 && words.length <= 4) {
      // The "of" in "Refund of order 7" is no name. A first or last word can be one, as in "do van an".
      const names = words.filter(
        (word, index) => index === 0 || index === words.length - 1 || !COMMON_WORDS.has(word),
      );
      for (const word of [...names, words.join("")]) forms.add(word);
    }
    if (isPersonalKey(plain)) forms.add(plain.replace(/@.*/, ""));
    // A phone number without its hyphens, and an amount with commas.
    if (/^\+?[\d ()-]{7,}$/.test(plain)) forms.add(plain.replace(/\D/g, ""));
    if (/^-?\d{4,}(\.\d+)?$/.test(plain))
      forms.add(plain.replace(/(?<!\.\d*)\B(?=(\d{3})+\b)/g, ","));
  }
  return Array.from(forms, (form) => ({ exact: form, folded: fold(form).trim() })).filter(
    ({ folded }) => folded !== "",
  );
}

/** The forms of some values. A search takes about the same time, however many there are. */
interface Index {
  /** The forms up to {@link PREFIX_LENGTH}: the exact texts of each folded one. */
  readonly short: ReadonlyMap<string, ReadonlySet<string>>;
  /** The longer folded forms by their beginning, sorted. */
  readonly long: ReadonlyMap<string, readonly string[]>;
  /** Whether a form contains this folded text. */
  hasPiece(folded: string): boolean;
}

function toIndex(values: readonly string[]): Index {
  const forms = [...new Set(values)].flatMap(listForms);
  const foldedForms = new Set(forms.map(({ folded }) => folded));
  const short = new Map<string, Set<string>>();
  const long = new Map<string, string[]>();
  for (const { exact, folded } of forms) {
    if (folded.length <= PREFIX_LENGTH)
      short.set(folded, (short.get(folded) ?? new Set<string>()).add(exact));
  }
  for (const folded of [...foldedForms].filter(({ length }) => length > PREFIX_LENGTH).sort()) {
    const prefix = folded.slice(0, PREFIX_LENGTH);
    const sorted = long.get(prefix) ?? [];
    sorted.push(folded);
    long.set(prefix, sorted);
  }
  // No folded text has a line break, so no piece is found across two forms.
  const joined = [...foldedForms].join("\n");
  const pieces = new Map<string, boolean>();
  const hasPiece = (folded: string) => {
    const isFound = pieces.get(folded) ?? (foldedForms.has(folded) || joined.includes(folded));
    pieces.set(folded, isFound);
    return isFound;
  };
  return { short, long, hasPiece };
}

const isAscii = (text: string): boolean => /^[ -~]*$/.test(text);

/**
 * The form in which texts are compared: without differences of case, width, accents and spacing.
 * Upper case comes first, so that `ß` equals `SS`. An HTML form encodes a space as `+`.
 */
const fold = (text: string): string =>
  text
    .normalize("NFKD")
    .toUpperCase()
    .toLowerCase()
    .replaceAll("ς", "σ")
    .replace(/[\u0300-\u036f]|\u3099|\u309a/g, "")
    .replace(/[\s+]+/g, " ");

const CHARACTER = /[\s\S]/gu;
const ESCAPE =
  /%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f])+|\\+u[\da-f]{4}|\\+["'/nrt]|\\{2,}|&(?:amp|quot|lt|gt|#39|#x27);/gi;
const ESCAPE_OR_CHARACTER = new RegExp(`${ESCAPE.source}|[\\s\\S]`, "giu");
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", quot: '"', lt: "<", gt: ">" };

/** @param unit one match of `ESCAPE`, or one character, which stays as it is */
function decodeEscape(unit: string): string {
  if (unit.length === 1) return unit;
  if (unit.startsWith("%")) return Buffer.from(unit.replaceAll("%", ""), "hex").toString();
  if (unit.startsWith("&")) return ENTITIES[unit.slice(1, -1)] ?? "'";
  if (!unit.startsWith("\\")) return unit;
  const rest = unit.replace(/^\\+/, "");
  // A `u` and four hexadecimal digits.
  if (rest.length === 5) return String.fromCharCode(Number.parseInt(rest.slice(1), 16));
  return /[nrt]/i.test(rest) ? " " : rest || "\\";
}

/**
 * A text in its folded form. For each character of `folded`, `starts` has its index in `source`.
 * The last element is the length of `source`.
 */
interface View {
  readonly source: string;
  readonly folded: string;
  readonly starts: readonly number[];
}

/** @param unitPattern splits the text into characters, or into characters and escapes */
function toView(source: string, unitPattern: RegExp): View {
  let folded = "";
  const starts: number[] = [];
  for (const { 0: unit, index } of source.matchAll(unitPattern)) {
    const next = fold(decodeEscape(unit));
    if (next === " " && folded.endsWith(" ")) continue;
    folded += next;
    while (starts.length < folded.length) starts.push(index);
  }
  return { source, folded, starts: [...starts, source.length] };
}

/**
 * Where the forms stand in the source of a view. At each position of the folded text, it looks up
 * the long forms by their beginning, and then each possible length in the short forms.
 */
function* findRanges(
  { short, long }: Index,
  { source, folded, starts }: View,
): Generator<readonly [start: number, end: number]> {
  for (let at = 0; at < folded.length; at++) {
    const rangeTo = (end: number) => [starts[at] ?? 0, starts[end] ?? 0] as const;
    const longCandidates = long.get(folded.slice(at, at + PREFIX_LENGTH));
    if (longCandidates) yield rangeTo(at + measureLongestMatch(folded.slice(at), longCandidates));
    for (let end = at + 1; end <= Math.min(at + PREFIX_LENGTH, folded.length); end++) {
      const match = folded.slice(at, end);
      // Undefined if no form matches. False if one matches only when it is folded.
      const isExact = short.get(match)?.has(source.slice(...rangeTo(end)));
      if (isExact !== undefined && isValue(match, folded[at - 1] ?? "", folded[end] ?? "", isExact))
        yield rangeTo(end);
    }
  }
}

/**
 * The length of the longest beginning that a text shares with an element of `sorted`. That element
 * is next to the text in the sort order.
 */
function measureLongestMatch(text: string, sorted: readonly string[]): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? "") < text) low = middle + 1;
    else high = middle;
  }
  const lengths = sorted.slice(Math.max(0, low - 1), low + 1).map((form) => {
    let length = 0;
    while (length < form.length && form[length] === text[length]) length += 1;
    return length;
  });
  return Math.max(...lengths);
}

/**
 * Whether a match of a short form is the value, and not an ordinary word.
 *
 * @param before the character before the match
 * @param after the character after it
 * @param isExact the text also matches without folding
 */
function isValue(match: string, before: string, after: string, isExact: boolean): boolean {
  // Japanese has no spaces between words, and a name can be one character.
  if (!isAscii(match) || match.length >= DISTINCT_LENGTH) return true;
  if (isExact && match.length >= SHORT_LENGTH) return true;
  // Japanese quotes are escaped, because the bundler leaves regular expressions as they are.
  if (/["'\u300c]/.test(before) && /["'\u300d]/.test(after)) return true;
  if (match.length === 1 || !/[a-z\d]/.test(match)) return false;
  if (COMMON_WORDS.has(match) && !isExact) return false;
  // A match that continues a word or a number on either side is only a part of that.
  const sameWord = /^([a-z]{2}|\d{2})$/;
  return !sameWord.test(before + match.at(0)) && !sameWord.test(match.at(-1) + after);
}
