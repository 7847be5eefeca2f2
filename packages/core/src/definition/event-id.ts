// Checks the id that an app's `eventId()` has returned.
import { type Json, parseStructure } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { lineFault, utf8Bytes } from "../base/text.ts";

/** An integer becomes its digits. Other numbers are refused, because they may have been rounded. */
export function toEventId(id: Json | undefined): string {
  if (typeof id === "bigint" || Number.isSafeInteger(id)) return String(id);
  return typeof id === "string" ? id : "";
}

/** What JavaScript writes into a text for a value that is missing or is an object. */
const PLACEHOLDER =
  /undefined|\[object \w+\]|Invalid Date|(?<![a-zA-Z\d])(?:null|NaN)(?![a-zA-Z\d])/g;

/** SHA-256 in base64 or base64url. About one in a million has `NaN` or `null` between two signs. */
const HASH = /[A-Za-z\d+/]{43}=|(?<![\w-])(?=[\w-]*[A-Z][\w-]*[A-Z][\w-]*[A-Z])[\w-]{43}(?![\w-])/g;

/** Why the id is refused, if it is. */
export function findEventIdFault(eventId: string): string | undefined {
  if (eventId === "")
    return "eventId() returned no text or integer. Return the producer's id of the event, without async";
  if (["null", "undefined", "NaN", "[object Object]"].includes(eventId)) {
    return `The event id is the text "${eventId}", so the producer's id is missing or is not a text. Require it in the schema`;
  }
  const bytes = utf8Bytes(eventId);
  if (bytes > limits.eventIdBytes) {
    return `The event id is ${bytes} bytes, over ${limits.eventIdBytes}`;
  }
  const fault = lineFault(eventId);
  return fault === undefined ? undefined : `The event id ${fault}`;
}

/**
 * If a part of an id is missing, different events get one id. But a producer can also send such a
 * word, as in `undefined.png`.
 *
 * @param sent all that the message holds
 * @param source the text of `eventId()`, which can have the word in a constant, as in `null-route/` or `?? "null"`
 * @returns a word that stands for a missing part, if the id has one
 */
export function findPlaceholder(eventId: string, sent: unknown, source = ""): string | undefined {
  function hasWord(value: unknown, word: string): boolean {
    // An id such as `["order-1",null]` has a place for each part, and shows a null that was sent.
    if (value === null) return word === "null" && parseStructure(eventId) !== undefined;
    if (typeof value === "object" && value !== null)
      return Object.entries(value).some(([key, part]) => key === word || hasWord(part, word));
    if (typeof value !== "string") return false;
    // In JSON that was sent as a text, `null` is a missing value too.
    const parsed = eventId.includes(value) ? undefined : parseStructure(value);
    if (parsed) return hasWord(parsed, word);
    // The app may have decoded the text, or lowercased it.
    const text = value.replace(/%[\dA-F]{2}/gi, "/");
    return `${text} ${text.toLowerCase()}`.match(PLACEHOLDER)?.includes(word) ?? false;
  }
  const isConstant = (word: string) =>
    (word === "null" && /["'`]null["'`]/.test(source)) ||
    [..."-_/#"].some((mark) => source.includes(word + mark) || source.includes(mark + word));
  const words = eventId.replace(HASH, "").match(PLACEHOLDER);
  return words?.find((word) => !hasWord(sent, word) && !isConstant(word));
}
