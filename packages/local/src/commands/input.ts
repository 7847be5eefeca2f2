import { isJsonObject, parseJson } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import { printable, textFault } from "@todoke/core/base/text";
import { messageBytes } from "@todoke/core/messages/attributes";
import { toAttributes } from "@todoke/core/sending/outgoing-event";
import type { Message } from "../base/app.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import { toMessage } from "../system/producer.ts";
import { type JsonFile, parseJsonFile, readBytes } from "./json-file.ts";
import type { Span } from "./json-values.ts";

interface InputOptions {
  /** For a file without a byte order mark. By default UTF-8. */
  readonly encoding?: string | undefined;
  /** Each entry is `{ body, attributes }`. It is never guessed, because a body can have any fields. */
  readonly withAttributes?: boolean;
}

/**
 * Reads the messages of an `--input` file. Each body is the file's own text, so no number or escape
 * changes.
 *
 * @param onNote gets advice that does not stop the run
 * @throws UsageError with the line and the cause. Nothing has been sent by then.
 */
export function readInput(
  file: string,
  { encoding, withAttributes }: InputOptions,
  onNote: (note: string) => void,
): readonly Message[] {
  const json = parseJsonFile(file, readBytes("--input", file), { encoding });
  const { entries, invalid } = json;
  if (entries.length === 0) {
    throw new UsageError(`${file} has no messages. Write one JSON object per line.`);
  }
  if (!withAttributes && entries.some(looksWrapped)) {
    onNote(
      `Each entry of ${file} is sent whole, as a body. To send its attributes, add --with-attributes.`,
    );
  }
  return entries.map((entry) => {
    const message = withAttributes ? unwrap(entry, json) : toMessage(parseJsonBody(entry, json));
    if (messageBytes({ messageAttributes: {}, ...message }) <= limits.queueMessageBytes)
      return message;
    throw invalid(
      entry.start,
      "the message is larger than SQS's limit of 1 MiB. Shorten or split it.",
    );
  });
}

const looksWrapped = ({ fields = [] }: Span): boolean =>
  fields.length === 2 &&
  fields
    .map(({ name }) => name)
    .toSorted()
    .join() === "attributes,body";

function parseJsonBody({ start, end }: Span, { text, invalid }: JsonFile): string {
  const body = text.slice(start, end);
  if (!/^[{[]/.test(body)) throw invalid(start, "not a JSON object. Fix or remove it.");
  const refused = body.search(/[\u{fffe}\u{ffff}]/u);
  if (refused >= 0) throw invalid(start + refused, "SQS refuses U+FFFE and U+FFFF. Remove it.");
  return body;
}

const SHAPE =
  'With --with-attributes, write each message as { "body": …, "attributes": { "NAME": "TEXT" } }.';

function unwrap({ start, fields = [] }: Span, json: JsonFile): Message {
  const spansByField = new Map<string, Span>();
  for (const { name, value } of fields) {
    // Skipping a field such as "headers" would test the message without its attributes.
    if ((name !== "body" && name !== "attributes") || spansByField.has(name)) {
      throw json.invalid(
        value.start,
        `the field "${printable(name, 50)}" is not expected. ${SHAPE}`,
      );
    }
    spansByField.set(name, value);
  }
  const body = spansByField.get("body");
  if (body === undefined) throw json.invalid(start, `there is no body. ${SHAPE}`);
  const attributes = spansByField.get("attributes");
  return {
    ...toMessage(
      json.text[body.start] === '"' ? parseTextBody(body, json) : parseJsonBody(body, json),
    ),
    ...(attributes && { messageAttributes: parseAttributes(attributes, json) }),
  };
}

/** A body that is given as a string need not be JSON: `decode` may read it. */
function parseTextBody({ start, end }: Span, { text, invalid }: JsonFile): string {
  const body: string = JSON.parse(text.slice(start, end));
  if (body !== "" && !textFault(body)) return body;
  throw invalid(start, "the body is empty, or has a character that SQS refuses. Fix or remove it.");
}

function parseAttributes({ start, end }: Span, { text, invalid }: JsonFile) {
  const attributes = parseJson(text.slice(start, end)) ?? {};
  if (!isJsonObject(attributes)) throw invalid(start, `the attributes are not an object. ${SHAPE}`);
  try {
    return toAttributes(attributes);
  } catch (error) {
    throw invalid(start, `${messageOf(error)}.`);
  }
}
