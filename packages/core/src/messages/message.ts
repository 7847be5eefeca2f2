// Takes the events out of an SQS message. Begin at `unwrap`; `unwrapText` chooses by the body's shape:
//
// - SNS's envelope, an array, and a body that `decode` has translated hold further bodies. Each of
//   those goes through `unwrapText` again.
// - `Records`, from S3 and other services, has one event in each record. A lone record from SNS
//   is read as SNS's envelope.
// - Any other object is one event: from EventBridge, a CloudEvent, or plain JSON. The test messages
//   of S3 and SES are ignored.
//
// The app's `split` can then turn one event into several. An invalid body gives a refusal, and no
// exception.
import { isUtf8 } from "node:buffer";
import { parseThrownFacts } from "../base/error-facts.ts";
import type { Refusal } from "../base/errors.ts";
import {
  isJsonObject,
  type Json,
  type JsonObject,
  parseForCopy,
  parseJson,
  parseStructure,
  stringifyJson,
} from "../base/json.ts";
import { shareValues } from "../diagnostics/payload-values.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { toJsonText } from "../values/json-text.ts";
import { classifyValue } from "../values/plain-data.ts";
import { GZIP_BASE64, plainBody, producersAttributes, type QueueAttribute } from "./attributes.ts";
import { CAUSED_BY_ATTRIBUTE, findFollowUpPlace } from "./caused-by.ts";
import { type Decode, decodeBody } from "./decode.ts";
import { DEPTH_ATTRIBUTE, findPlaceAfterNotification, type PlaceInChain } from "./depth.ts";
import {
  isSnsEnvelope,
  parseSnsFields,
  type SnsEnvelope,
  type SnsFields,
  withUnlistedSns,
} from "./sns.ts";
import { parseStamp, type Stamp } from "./stamp.ts";

/** The fields that Todoke uses of an SQS message, as Lambda delivers it. */
export interface QueueRecord {
  readonly messageId: string;
  /** Only a message that SQS has delivered has one. */
  readonly receiptHandle?: string | undefined;
  readonly body: string;
  readonly eventSourceARN: string;
  readonly attributes: {
    readonly ApproximateReceiveCount: string;
    readonly MessageGroupId?: string | undefined;
    /** Of a FIFO queue: increases within the group, up to 128 digits. */
    readonly SequenceNumber?: string | undefined;
    /** Epoch milliseconds. */
    readonly SentTimestamp?: string | undefined;
    readonly AWSTraceHeader?: string | undefined;
  };
  readonly messageAttributes: Readonly<Record<string, QueueAttribute>>;
}

export const receiveCount = (record: QueueRecord): number =>
  Number(record.attributes.ApproximateReceiveCount);

/** @throws TypeError if middleware has replaced a body. SQS then keeps the messages. */
export function assertTextBodies(bodies: readonly unknown[]): void {
  if (bodies.every((body) => typeof body === "string")) return;
  throw new TypeError(
    "A message's body is not a text. Middleware such as middy's event normalizer has parsed it, " +
      "which can round numbers. Remove it, and pass Lambda's event to the handler unchanged.",
  );
}

/** The envelope of a payload. Fields that the envelope lacks are undefined. */
export interface Message {
  readonly envelope: "plain" | "cloudevents" | "eventbridge" | "s3" | "sns" | "aws";
  /**
   * The envelope's `id`. Never the message id of SQS or SNS, which changes on each send. EventBridge
   * gives a retried `PutEvents` another id, so take the id of such an event from its payload.
   */
  readonly id: string | undefined;
  readonly source: string | undefined;
  /** As the producer wrote it, mostly ISO 8601. */
  readonly time: string | undefined;
  readonly type: string | undefined;
  /**
   * The string attributes of the SQS and SNS message, e.g. a webhook's headers. Their names are
   * case-sensitive. Duplicates may differ in them. So if one names the tenant, put it into the id.
   */
  readonly attributes: Readonly<Record<string, string>>;
  /**
   * The whole JSON that the payload was taken from. Without `identity`, each field outside the payload
   * that the definition reads must be equal in a duplicate, except `id`, `time` and tracing fields.
   * Copying or logging it reads every field.
   */
  readonly body: JsonObject;
  /**
   * Set if the message came in SNS's envelope, so not with raw message delivery. Of several envelopes,
   * the innermost counts. Duplicates may differ in it. So if it tells events apart, put it into the id.
   */
  readonly sns?: SnsFields | undefined;
}

/** What an event takes from the SQS message and the SNS envelope around it. */
type Inherited = Pick<Message, "attributes" | "sns">;

/** An event's payload and envelope. An encoded payload has two readings: decoded, and as sent. */
export interface Reading {
  readonly message: Message;
  readonly payload: Json;
  /** The field of `message.body` that holds the payload, if the event has fields outside it. */
  readonly payloadField?: string;
}

/** A message can hold several events. If one of them fails, its dead letter stores only that one. */
interface OwnBody {
  /** A message body that holds only this element. Its dead letter stores it for a redrive. */
  readonly text: string;
  /**
   * The ids of the element's dead letter and retry row have a hash of `idText`, or else of `text`.
   * It is set if one SNS message has several elements. Each `text` then has a copy of SNS's envelope,
   * and `idText` is the same without SNS's subject, id and time.
   *
   * Version 0.5 has stored dead letters under those ids. With another id, a redelivery after an
   * upgrade would miss its dead letter, and could apply the event.
   */
  readonly idText?: string | undefined;
}

/** One event, taken out of its envelopes. */
export interface UnwrappedEvent extends Reading, OwnBody {
  /**
   * The event's own JSON, for comparing it with a duplicate. Unlike `text`, it lacks SNS's
   * envelope, which differs on each send.
   */
  readonly json: string;
  /**
   * Set if the payload was decoded, as from `data_base64`: the event before that. A definition
   * whose schema accepts this form gets it.
   */
  readonly undecoded?: Reading;
  /**
   * Set if `data` is a JSON text: the event with that text parsed. A definition gets it only after
   * its schema has refused the text.
   */
  readonly parsed?: Reading;
  /** Set if another event has caused it. */
  readonly place?: PlaceInChain;
}

export type NoEvent =
  { readonly kind: "ignored"; readonly why: string } | ({ readonly kind: "refused" } & Refusal);

export type Unwrapped =
  | {
      readonly kind: "events";
      readonly events: readonly UnwrappedEvent[];
      /** Elements of the same message that are not events. */
      readonly others: readonly (NoEvent & OwnBody)[];
    }
  | NoEvent;

export type Split = (payload: Json, message: Message) => Json | undefined;

/**
 * The app's functions that help to read a body. They never get an element of a top-level array, or
 * of `split`'s result.
 */
interface AppFunctions {
  readonly split?: Split | undefined;
  readonly decode?: Decode | undefined;
  /** Is called if a result of `split` or `decode` has a value that JSON would change. */
  readonly warn?: Warn | undefined;
}

/** Twice the 1,000 events of the largest common webhook batches. */
export const MAX_EVENTS_PER_MESSAGE = 2_000;

/** The attribute by which a producer may state the event's type outside the body. */
export const EVENT_TYPE_ATTRIBUTE = "event_type";

/** Takes the events out of one SQS message. docs/messages.md lists the envelopes. */
export function unwrap(
  record: QueueRecord,
  appFunctions: AppFunctions = {},
): Unwrapped & { readonly stamp?: Stamp } {
  const body = plainBody(record);
  if (body === undefined) {
    return refuse(
      "unreadable_envelope",
      `The body is marked as ${GZIP_BASE64}, but cannot be decoded`,
    );
  }
  const entries = Object.entries(producersAttributes(record.messageAttributes)).flatMap(
    ([name, { stringValue }]) => (stringValue === undefined ? [] : [[name, stringValue] as const]),
  );
  const textAttributes = Object.fromEntries(entries);
  // Todoke sets two attributes to find loops, and the app's code does not get those. Otherwise they
  // would change the digest of the attributes, and an id that the app hashes from them.
  const { [CAUSED_BY_ATTRIBUTE]: causedBy, [DEPTH_ATTRIBUTE]: _, ...attributes } = textAttributes;
  try {
    const stamped = parseStamp(body);
    const unwrapped = withPlace(
      unwrapText(stamped?.body ?? body, { attributes }, appFunctions),
      findFollowUpPlace(causedBy) ?? findPlaceAfterNotification(body, textAttributes),
    );
    if (!stamped) return unwrapped;
    // The stamp names the producer's transaction. The dead letter keeps the stamp, so that a redrive
    // checks again whether that transaction was committed.
    return { ...withBody(unwrapped, body), stamp: stamped.stamp };
  } catch {
    // JSON.stringify overflows the stack on deep nesting. Throwing would fail the whole batch.
    return refuse("unreadable_envelope", "The body is nested too deeply");
  }
}

/** If a message holds only one element, `text` becomes the body of that element's dead letter. */
const withBody = (unwrapped: Unwrapped, text: string): Unwrapped => merge([{ unwrapped, text }]);

/**
 * Gives each event its place in a chain of events that cause each other. If several envelopes state a
 * place, the outermost counts, because it is the latest step of the chain.
 */
function withPlace(unwrapped: Unwrapped, place: PlaceInChain | undefined): Unwrapped {
  if (place === undefined || unwrapped.kind !== "events") return unwrapped;
  return { ...unwrapped, events: unwrapped.events.map((event) => ({ ...event, place })) };
}

function unwrapText(
  text: string,
  inherited: Inherited,
  appFunctions: AppFunctions = {},
): Unwrapped {
  const body = parseJson(text);
  if (typeof body !== "object" || body === null) {
    return unwrapEncoded(text, body, inherited, appFunctions);
  }
  if (isS3Pointer(body)) return refuse("not_an_object", S3_POINTER);
  if (Array.isArray(body) && (body.length === 0 || body.some(isElement))) {
    // This second parse keeps each number as it was sent, for the elements' own bodies.
    const elements = parseForCopy(text);
    if (Array.isArray(elements)) return unwrapArray(elements, inherited, text);
  }
  if (!isJsonObject(body)) return refuse("not_an_object", NOT_AN_OBJECT);
  if (body.Event === "s3:TestEvent" && body.Service === "Amazon S3") {
    return { kind: "ignored", why: "s3:TestEvent" };
  }
  if (isSnsEnvelope(body)) return unwrapSns(body, inherited, text, appFunctions);
  if (Array.isArray(body.Records)) {
    return unwrapRecords(body, body.Records, inherited, text, appFunctions);
  }
  return splitEvent({ ...readEnvelope(body, inherited), text, json: text }, appFunctions);
}

/**
 * For a body that is no JSON object or array. It can be JSON that was encoded twice, or a format that
 * the app's `decode` reads.
 *
 * @param body undefined if `text` is not JSON
 */
function unwrapEncoded(
  text: string,
  body: Json | undefined,
  inherited: Inherited,
  { split, decode, warn }: AppFunctions,
): Unwrapped {
  if (text.trim() === SES_GREETING) return SES_TEST;
  // `decoded` is a JSON text, a refusal (an object), or undefined if the format is unknown.
  const decoded = isEncodedTwice(body) ? body : decode && decodeBody(text, inherited, decode, warn);
  if (typeof decoded === "object") return { kind: "refused", ...decoded };
  if (decoded !== undefined) {
    // The dead letter keeps the body as it was sent.
    return withBody(unwrapText(decoded, inherited, { split, warn }), text);
  }
  if (body !== undefined) return refuse("not_an_object", NOT_AN_OBJECT);
  const advice = decode ? "decode() returned nothing for it" : "Other formats need decode()";
  return refuse("not_json", `The body (${text.length} characters) is not JSON. ${advice}`);
}

const NOT_AN_OBJECT = "The body is JSON, but not an object or an array of objects";

const isEncodedTwice = (value: Json | undefined): value is string =>
  parseStructure(value) !== undefined;

/** An element of an array is an event if it is an object, or the JSON text of one. */
const isElement = (value: Json): boolean => isJsonObject(parseStructure(value) ?? value);

const SES_GREETING = "Successfully validated SNS topic for Amazon SES event publishing.";
const SES_TEST: NoEvent = { kind: "ignored", why: "SES test message" };

/**
 * Recognises JSON that AWS sends when a subscription is set up. An app may have a definition for
 * such a message, so the consumer calls this only after it has refused the event.
 */
export function setupMessage({ body }: Pick<Message, "body">): NoEvent | undefined {
  if (body.notificationType === "AmazonSnsSubscriptionSucceeded") return SES_TEST;
  if (body.Type !== "SubscriptionConfirmation" || typeof body.SubscribeURL !== "string") {
    return undefined;
  }
  const detail =
    "SNS subscription is not confirmed. The topic delivers nothing until its link is opened. " +
    `If you expect this topic, open the link, then discard this dead letter: ${body.SubscribeURL.slice(0, 800)}`;
  const facts = { case: "unconfirmed_subscription" } as const;
  return { kind: "refused", reason: "unknown_type", detail, facts };
}

/** An event with all its readings, and without its texts. */
type EventReadings = Omit<UnwrappedEvent, "text" | "json">;

function readEnvelope(body: JsonObject, inherited: Inherited): EventReadings {
  const { detail, "detail-type": detailType } = body;
  const type = typeof body.type === "string" ? body.type : undefined;
  if (typeof detailType === "string") {
    const message = createMessage("eventbridge", detailType, body, inherited);
    if (isJsonObject(detail)) return { message, payloadField: "detail", payload: detail };
    // EventBridge Scheduler sends `detail` as a JSON text.
    if (typeof detail === "string" && type === undefined) {
      const undecoded = readPlain(type, body, inherited);
      return { message, payloadField: "detail", payload: parseJson(detail) ?? detail, undecoded };
    }
  }
  if (type === undefined) return readPlain(type, body, inherited);
  if (typeof body.specversion === "string") return readCloudEvent(type, body, inherited);
  return withParsedData(readPlain(type, body, inherited), body.data);
}

/** The payload of `{ type, data }` is its `data`. Any other object is the payload itself. */
function readPlain(type: string | undefined, body: JsonObject, inherited: Inherited): Reading {
  const message = createMessage("plain", type, body, inherited);
  return type !== undefined && isJsonObject(body.data)
    ? { message, payload: body.data, payloadField: "data" }
    : { message, payload: body };
}

function readCloudEvent(type: string, body: JsonObject, inherited: Inherited): EventReadings {
  const { data, data_base64 } = body;
  const message = createMessage("cloudevents", type, body, inherited);
  if (data !== undefined && data !== null) {
    return withParsedData({ message, payload: data, payloadField: "data" }, data);
  }
  const undecoded = { message, payload: data_base64 ?? null, payloadField: "data_base64" };
  const payload = typeof data_base64 === "string" ? parseBase64(data_base64) : undefined;
  return payload === undefined ? undecoded : { ...undecoded, payload, undecoded };
}

/** Adds the reading `parsed`, if `data` is the JSON text of an object or an array. */
function withParsedData(reading: Reading, data: Json | undefined): EventReadings {
  const payload = parseStructure(data);
  return payload ? { ...reading, parsed: { ...reading, payload, payloadField: "data" } } : reading;
}

const createMessage = (
  envelope: Message["envelope"],
  type: string | undefined,
  body: JsonObject,
  inherited: Inherited,
): Message => ({
  envelope,
  id: toText(body.id),
  source: toText(body.source),
  time: toText(body.time),
  type: inherited.attributes[EVENT_TYPE_ATTRIBUTE] ?? type,
  ...inherited,
  body,
});

/** Strict, because `Buffer` skips invalid base64 and replaces invalid UTF-8 without an error. */
function parseBase64(text: string): Json | undefined {
  if (!/^[\w+/\s-]*={0,2}$/.test(text.trimEnd())) return undefined;
  const bytes = Buffer.from(text, "base64");
  return isUtf8(bytes) ? parseJson(bytes.toString("utf8")) : undefined;
}

/** Calls the app's `split`. If that returns an array, its elements replace the event. */
function splitEvent(event: UnwrappedEvent, { split, warn }: AppFunctions): Unwrapped {
  const { payload, message, text } = event;
  const { attributes, sns } = message;
  try {
    const elements = split?.(payload, message);
    if (classifyValue(elements) === "promise") {
      return refuse("definition_failed", "split() is asynchronous. Make it synchronous");
    }
    if (!Array.isArray(elements)) return { kind: "events", events: [event], others: [] };
    // The dead letters of such elements would hold nothing of the message.
    if (elements.length > 0 && elements.every((element) => element === undefined)) {
      return refuse(
        "definition_failed",
        "split() returned only undefined elements. Return each event",
      );
    }
    return unwrapArray(elements, { attributes, ...(sns && { sns }) }, text, warn);
  } catch (error) {
    const values = [payload, message.body, attributes, sns?.subject ?? null];
    const cause = definitionErrorText(error, values);
    const detail = `split() failed: ${cause}`;
    const facts = parseThrownFacts(cause, "split()");
    return { kind: "refused", reason: "definition_failed", detail, facts, thrown: { error } };
  }
}

/**
 * An element's dead letter is an array with only that element. Elements are never given to
 * `split`, so a redrive finds the same single event.
 */
function unwrapArray(
  elements: readonly Json[],
  inherited: Inherited,
  text: string,
  warn?: Warn,
): Unwrapped {
  if (elements.length === 0) return { kind: "ignored", why: "empty array" };
  if (elements.length > MAX_EVENTS_PER_MESSAGE) return refuseTooMany(elements.length);
  const merged = merge(
    elements.map((element) => {
      const json = toJsonText(element ?? null, "an element from split()", warn);
      const unwrapped = isElement(element)
        ? unwrapText(json, { ...inherited, attributes: { ...inherited.attributes } })
        : refuse("not_an_object", "This element of the array is not an object");
      return { unwrapped, text: elements.length === 1 ? text : `[${json}]` };
    }),
  );
  // An element can hold several events itself.
  const count = countElements(merged);
  return count > MAX_EVENTS_PER_MESSAGE ? refuseTooMany(count) : merged;
}

const refuseTooMany = (count: number): NoEvent =>
  refuse(
    "unreadable_envelope",
    `The message holds ${count} events, over the limit of ${MAX_EVENTS_PER_MESSAGE}. None was recorded. Send them in several messages`,
  );

const countElements = (unwrapped: Unwrapped): number =>
  unwrapped.kind === "events" ? unwrapped.events.length + unwrapped.others.length : 1;

/**
 * Joins the elements of one message. Each comes with `text`, a body that holds only that element.
 * If the element is a single event, or no event, this becomes the body for its dead letter.
 */
function merge(elements: readonly { unwrapped: Unwrapped; text: string }[]): Unwrapped {
  const events: UnwrappedEvent[] = [];
  const others: (NoEvent & OwnBody)[] = [];
  for (const { unwrapped, text } of elements) {
    if (unwrapped.kind !== "events") {
      others.push({ ...unwrapped, text });
      continue;
    }
    // If the element holds several events, each of them already has its own body.
    const ownBody = countElements(unwrapped) === 1 ? { text, idText: undefined } : {};
    for (const event of unwrapped.events) events.push({ ...event, ...ownBody });
    for (const other of unwrapped.others) others.push({ ...other, ...ownBody });
  }
  return { kind: "events", events, others };
}

const toText = (value: Json | undefined): string | undefined =>
  typeof value === "string" || typeof value === "number" || typeof value === "bigint"
    ? String(value)
    : undefined;

const isS3Pointer = (body: Json): boolean =>
  Array.isArray(body) && typeof body[0] === "string" && body[0].endsWith("S3Pointer");
const S3_POINTER =
  "The body is only a pointer to S3, from the SQS extended client. " +
  "Send the event itself (up to 1 MiB), or send the object's location as an event";

function unwrapSns(
  sns: SnsEnvelope,
  { attributes }: Inherited,
  text: string,
  { split, decode, warn }: AppFunctions,
): Unwrapped {
  const snsAttributes = readSnsAttributes(sns);
  const { [DEPTH_ATTRIBUTE]: _, ...publisherAttributes } = snsAttributes;
  const fields = parseSnsFields(sns);
  const inner = unwrapText(
    sns.Message,
    { attributes: { ...publisherAttributes, ...attributes }, sns: fields },
    {
      decode,
      warn,
      // `withUnlistedSns` keeps `message.sns` readable, but out of copies and JSON of the message.
      split: split && ((payload, message) => split(payload, withUnlistedSns(markAsSns(message)))),
    },
  );
  if (inner.kind !== "events") return inner;

  // A dead letter keeps SNS's envelope, because its fields and attributes may hold the type or the id.
  // If the message has several events, each gets a copy of the envelope around its own body. The
  // two heads below are that envelope without `Message`, for `text` and for `idText`.
  const { Type, TopicArn, MessageAttributes } = sns;
  const { subject: Subject, messageId: MessageId, time: Timestamp } = fields;
  const envelopeHead = stringifyJson({
    Type,
    MessageId,
    TopicArn,
    Subject,
    Timestamp,
    MessageAttributes,
  });
  const envelopeHeadForId = stringifyJson({ Type, TopicArn, MessageAttributes });
  const wrapInEnvelope = (body: OwnBody): OwnBody =>
    countElements(inner) === 1
      ? { text, idText: undefined }
      : {
          text: withMessage(envelopeHead, body.text),
          idText: withMessage(envelopeHeadForId, body.idText ?? body.text),
        };
  const unwrapped: Unwrapped = {
    kind: "events",
    events: inner.events.map(({ undecoded, parsed, ...event }) => ({
      ...event,
      message: markAsSns(event.message),
      ...wrapInEnvelope(event),
      ...(undecoded && { undecoded: { ...undecoded, message: markAsSns(undecoded.message) } }),
      ...(parsed && { parsed: { ...parsed, message: markAsSns(parsed.message) } }),
    })),
    others: inner.others.map((other) => ({ ...other, ...wrapInEnvelope(other) })),
  };
  return withPlace(unwrapped, findPlaceAfterNotification(sns.Message, snsAttributes));
}

function readSnsAttributes({ MessageAttributes }: SnsEnvelope): Record<string, string> {
  const entries = isJsonObject(MessageAttributes) ? Object.entries(MessageAttributes) : [];
  return Object.fromEntries(
    entries.flatMap(([name, attribute]) =>
      isJsonObject(attribute) && typeof attribute.Value === "string"
        ? [[name, attribute.Value] as const]
        : [],
    ),
  );
}

/** An event with an envelope of its own, such as a CloudEvent, keeps the name of that envelope. */
const markAsSns = (message: Message): Message =>
  message.envelope === "plain" ? { ...message, envelope: "sns" } : message;

/** @param head the JSON of an SNS envelope without `Message` */
const withMessage = (head: string, message: string): string =>
  `${head.slice(0, -1)},"Message":${JSON.stringify(message)}}`;

function unwrapRecords(
  body: JsonObject,
  records: readonly Json[],
  inherited: Inherited,
  text: string,
  appFunctions: AppFunctions,
): Unwrapped {
  if (records.length === 0) return refuse("unreadable_envelope", "Records is empty");
  const objects = records.filter(isJsonObject);
  if (objects.length < records.length) {
    return refuse("unreadable_envelope", "Records holds something that is not an object");
  }
  const [first] = objects;
  // This is the form in which Lambda gets a message from SNS.
  if (objects.length === 1 && isJsonObject(first?.Sns) && isSnsEnvelope(first.Sns)) {
    return unwrapSns(first.Sns, inherited, text, appFunctions);
  }
  // Todoke removes payload values from the text of the app's errors. The app's code for one record
  // can read all records, in `message.body`, so the values of all must be removed. With
  // `shareValues`, they are collected once, however many records fail.
  if (objects.length > 1) shareValues(records);
  const textAt = objects.length === 1 ? () => text : splitRecordTexts(text);
  const events = objects.map((record, index): UnwrappedEvent => {
    const { s3 } = record;
    const json = textAt(index);
    const source = toText(record.eventSource ?? record.EventSource);
    const id = toText(record.eventID);
    const common = { id, source, time: toText(record.eventTime), ...inherited, body };
    if (isJsonObject(s3)) {
      const message = { ...common, envelope: "s3", type: readS3Type(record) } as const;
      return { message, payload: withDecodedKey(record, s3), text: json, json };
    }
    const type = inherited.attributes[EVENT_TYPE_ATTRIBUTE] ?? source;
    return { message: { ...common, envelope: "aws", type }, payload: record, text: json, json };
  });
  return merge(
    events.map((event) => ({ unwrapped: splitEvent(event, appFunctions), text: event.text })),
  );
}

/** @returns a function that gives the body with only one record, and its numbers as they were sent */
function splitRecordTexts(text: string): (index: number) => string {
  const copy = parseForCopy(text);
  const records = isJsonObject(copy) && Array.isArray(copy.Records) ? copy.Records : [];
  return (index) => JSON.stringify({ Records: [records[index]] });
}

/**
 * `ObjectCreated:Put` and `ObjectCreated:CompleteMultipartUpload` are one type of event; which of
 * them it was stays in `eventName`. Lifecycle and replication events carry the prefix `s3:`.
 */
function readS3Type({ eventName }: JsonObject): string {
  const name = typeof eventName === "string" ? eventName.replace(/^s3:/, "") : "unnamed";
  return `s3.${name.split(":")[0]}`;
}

/**
 * S3 URL-encodes keys: `Happy+Face.jpg` and `Happy%20Face.jpg` both mean
 * `Happy Face.jpg`. A key that cannot be decoded is left out: the event's schema then refuses this
 * record, and no other of its message.
 *
 * @see https://docs.aws.amazon.com/AmazonS3/latest/userguide/notification-content-structure.html
 */
function withDecodedKey(record: JsonObject, s3: JsonObject): JsonObject {
  const { object } = s3;
  if (!isJsonObject(object)) return record;
  const { key, ...others } = object;
  const decoded = typeof key === "string" ? decodeKey(key) : undefined;
  const decodedObject = decoded === undefined ? others : { ...others, key: decoded };
  return { ...record, s3: { ...s3, object: decodedObject } };
}

function decodeKey(key: string): string | undefined {
  try {
    return decodeURIComponent(key.replaceAll("+", " "));
  } catch {
    return undefined;
  }
}

const refuse = (reason: Refusal["reason"], detail: string): NoEvent => ({
  kind: "refused",
  reason,
  detail,
});
