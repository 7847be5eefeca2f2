// An event that a subscriber sends names the event whose notification the subscriber was handling.
// The same text is in the message's attribute, in the inbox row and in the row of a retrying event.
import { escapeForQueue, isJsonObject, parseJson } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { lineFault, utf8Bytes } from "../base/text.ts";
import { producersAttributes, type QueueMessage } from "./attributes.ts";

export const CAUSED_BY_ATTRIBUTE = "todoke_caused_by";

/** It has the type, because another component can have another event with the same id. */
export interface CausedBy {
  readonly event_id: string;
  readonly event_type: string;
}

export const writeCausedBy = ({ event_id, event_type }: CausedBy): string =>
  escapeForQueue(JSON.stringify({ event_id, event_type }));

const isName = (value: unknown): value is string =>
  typeof value === "string" &&
  value !== "" &&
  utf8Bytes(value) <= limits.eventIdBytes &&
  lineFault(value) === undefined;

/** Any producer can set the attribute, so each field is checked. */
export function readCausedBy(text: string | undefined): CausedBy | undefined {
  const json = text === undefined ? undefined : parseJson(text);
  if (!isJsonObject(json)) return undefined;
  const { event_id, event_type } = json;
  return isName(event_id) && isName(event_type) ? { event_id, event_type } : undefined;
}

/** @returns the text for a row, if the message names a valid cause */
export function causedByOf({
  messageAttributes,
}: Pick<QueueMessage, "messageAttributes">): string | undefined {
  const attribute = producersAttributes(messageAttributes)[CAUSED_BY_ATTRIBUTE];
  const causedBy = readCausedBy(attribute?.stringValue);
  return causedBy && writeCausedBy(causedBy);
}
