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
 * @returns a word that stands for a missing part, if the id has one
 */
export function findPlaceholder(eventId: string, sent: unknown): string | undefined {
  function hasWord(value: unknown, word: string): boolean {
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
  return eventId.match(PLACEHOLDER)?.find((word) => !hasWord(sent, word));
}
