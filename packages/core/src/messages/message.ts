import { isUtf8 } from "node:buffer";
import { factsOfThrown } from "../base/error-facts.ts";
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
import { kindOf } from "../values/plain-data.ts";
import { GZIP_BASE64, plainBody, producersAttributes, type QueueAttribute } from "./attributes.ts";
import { CAUSED_BY_ATTRIBUTE, placeOfFollowUp } from "./caused-by.ts";
import { type Decode, decodeBody } from "./decode.ts";
import { DEPTH_ATTRIBUTE, type PlaceInChain, placeAfterNotification } from "./depth.ts";
import {
  isSnsEnvelope,
  type SnsEnvelope,
  type SnsFields,
  snsFieldsOf,
  withUnlistedSns,
} from "./sns.ts";
import { readStamp, type Stamp } from "./stamp.ts";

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

/** What an event takes from the layers around it. */
type Inherited = Pick<Message, "attributes" | "sns">;

/** One way to read an event: its payload and its envelope. An encoded payload has two. */
export interface Reading {
  readonly message: Message;
  readonly payload: Json;
  /** The field of `message.body` that holds the payload, if the event has fields outside it. */
  readonly payloadField?: string;
}

/** One element of a message, for its dead letter. */
interface OwnBody {
  /** A message body that holds only this element. Its dead letter stores it for a redrive. */
  readonly text: string;
  /**
   * Set if SNS's envelope was rebuilt around the element: `text` without SNS's subject, id and time.
   * The ids of its dead letter and of its wait have a hash of this, as in version 0.5. With another id, a
   * redelivery after an upgrade would miss the dead letter, and could apply its event.
   */
  readonly idText?: string | undefined;
}

/** One event, taken out of its envelopes. */
export interface UnwrappedEvent extends Reading, OwnBody {
  /** The event's own JSON, without SNS's envelope, which differs on each send. */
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

/** The app's functions that see a whole message. They never get an element of an array. */
interface Readers {
  readonly split?: Split | undefined;
  readonly decode?: Decode | undefined;
  /** Gets the values that change when their results are written as JSON. */
  readonly warn?: Warn | undefined;
}

/** Twice the 1,000 events of the largest common webhook batches. */
export const MAX_EVENTS_PER_MESSAGE = 2_000;

/** The attribute by which a producer may state the event's type outside the body. */
export const EVENT_TYPE_ATTRIBUTE = "event_type";

/** Takes the events out of one SQS message. docs/messages.md lists the envelopes. */
export function unwrap(
  record: QueueRecord,
  readers: Readers = {},
): Unwrapped & { readonly stamp?: Stamp } {
  const body = plainBody(record);
  if (body === undefined) {
    return refuse(
      "unreadable_envelope",
      `The body is marked as ${GZIP_BASE64}, but cannot be decoded`,
    );
  }
  const texts = Object.entries(producersAttributes(record.messageAttributes)).flatMap(
    ([name, { stringValue }]) => (stringValue === undefined ? [] : [[name, stringValue] as const]),
  );
  const all = Object.fromEntries(texts);
  // These two are not for the app's code. They must change neither the digest of the attributes, nor
  // an id that the app hashes from them.
  const { [CAUSED_BY_ATTRIBUTE]: causedBy, [DEPTH_ATTRIBUTE]: _, ...attributes } = all;
  try {
    const stamped = readStamp(body);
    const unwrapped = withPlace(
      unwrapText(stamped?.body ?? body, { attributes }, readers),
      placeOfFollowUp(causedBy) ?? placeAfterNotification(body, all),
    );
    // A dead letter keeps the stamp, so that a redrive checks the commit again.
    return stamped ? { ...merge([{ unwrapped, text: body }]), stamp: stamped.stamp } : unwrapped;
  } catch {
    // JSON.stringify overflows the stack on deep nesting. Throwing would fail the whole batch.
    return refuse("unreadable_envelope", "The body is nested too deeply");
  }
}

/** Of several envelopes, the outermost counts, because it is the latest step of the chain. */
function withPlace(unwrapped: Unwrapped, place: PlaceInChain | undefined): Unwrapped {
  if (place === undefined || unwrapped.kind !== "events") return unwrapped;
  return { ...unwrapped, events: unwrapped.events.map((event) => ({ ...event, place })) };
}

function unwrapText(text: string, inherited: Inherited, readers: Readers = {}): Unwrapped {
  const { split, decode, warn } = readers;
  const body = parseJson(text);
  if (typeof body !== "object" || body === null) {
    if (text.trim() === SES_GREETING) return SES_TEST;
    const decoded = isEncodedTwice(body)
      ? body
      : decode && decodeBody(text, inherited, decode, warn);
    if (typeof decoded === "object") return { kind: "refused", ...decoded };
    if (decoded !== undefined) {
      return merge([{ unwrapped: unwrapText(decoded, inherited, { split, warn }), text }]);
    }
  }
  if (body === undefined) {
    const advice = decode ? "decode() returned nothing for it" : "Other formats need decode()";
    return refuse("not_json", `The body (${text.length} characters) is not JSON. ${advice}`);
  }
  if (isPointer(body)) return refuse("not_an_object", POINTER);
  if (Array.isArray(body) && (body.length === 0 || body.some(isElement))) {
    const elements = parseForCopy(text);
    if (Array.isArray(elements)) return unwrapArray(elements, inherited, text);
  }
  if (!isJsonObject(body)) {
    return refuse("not_an_object", "The body is JSON, but not an object or an array of objects");
  }
  if (body.Event === "s3:TestEvent" && body.Service === "Amazon S3") {
    return { kind: "ignored", why: "s3:TestEvent" };
  }
  if (isSnsEnvelope(body)) return unwrapSns(body, inherited, text, readers);
  if (Array.isArray(body.Records))
    return unwrapRecords(body, body.Records, inherited, text, readers);
  return splitEvent({ ...readEnvelope(body, inherited), text, json: text }, readers);
}

const isEncodedTwice = (value: Json | undefined): value is string =>
  parseStructure(value) !== undefined;

const isElement = (value: Json): boolean => isJsonObject(parseStructure(value) ?? value);

const SES_GREETING = "Successfully validated SNS topic for Amazon SES event publishing.";
const SES_TEST: NoEvent = { kind: "ignored", why: "SES test message" };

/**
 * Recognises JSON that AWS sends when a subscription is set up. An app may have a definition for
 * it, so this is asked only after an event was refused.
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

function readEnvelope(
  body: JsonObject,
  inherited: Inherited,
): Omit<UnwrappedEvent, "text" | "json"> {
  const messageOf = (envelope: Message["envelope"], type: string | undefined): Message => ({
    envelope,
    id: textOf(body.id),
    source: textOf(body.source),
    time: textOf(body.time),
    type: inherited.attributes[EVENT_TYPE_ATTRIBUTE] ?? type,
    ...inherited,
    body,
  });
  const { data, data_base64, detail, "detail-type": detailType } = body;
  const type = typeof body.type === "string" ? body.type : undefined;
  const plain: Reading =
    type !== undefined && isJsonObject(data)
      ? { message: messageOf("plain", type), payload: data, payloadField: "data" }
      : { message: messageOf("plain", type), payload: body };

  if (typeof detailType === "string") {
    const envelope = { message: messageOf("eventbridge", detailType), payloadField: "detail" };
    if (isJsonObject(detail)) return { ...envelope, payload: detail };
    // EventBridge Scheduler sends `detail` as a JSON text.
    if (typeof detail === "string" && type === undefined) {
      return { ...envelope, payload: parseJson(detail) ?? detail, undecoded: plain };
    }
  }
  if (type === undefined) return plain;
  const withParsed = (reading: Reading) => {
    const payload = parseStructure(data);
    return payload
      ? { ...reading, parsed: { ...reading, payload, payloadField: "data" } }
      : reading;
  };
  if (typeof body.specversion !== "string") return withParsed(plain);
  const message = messageOf("cloudevents", type);
  if (data !== undefined && data !== null) {
    return withParsed({ message, payload: data, payloadField: "data" });
  }
  const undecoded = { message, payload: data_base64 ?? null, payloadField: "data_base64" };
  const payload = typeof data_base64 === "string" ? parseBase64(data_base64) : undefined;
  return payload === undefined ? undecoded : { ...undecoded, payload, undecoded };
}

/** Strict, because `Buffer` skips invalid base64 and replaces invalid UTF-8 without an error. */
function parseBase64(text: string): Json | undefined {
  if (!/^[\w+/\s-]*={0,2}$/.test(text.trimEnd())) return undefined;
  const bytes = Buffer.from(text, "base64");
  return isUtf8(bytes) ? parseJson(bytes.toString("utf8")) : undefined;
}

function splitEvent(event: UnwrappedEvent, { split, warn }: Readers): Unwrapped {
  const { payload, message, text } = event;
  const { attributes, sns } = message;
  try {
    const elements = split?.(payload, message);
    if (kindOf(elements) === "promise") {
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
    const facts = factsOfThrown(cause, "split()");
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
  if (elements.length > MAX_EVENTS_PER_MESSAGE) return tooMany(elements.length);
  const all = merge(
    elements.map((element) => {
      const json = toJsonText(element ?? null, "an element from split()", warn);
      const unwrapped = isElement(element)
        ? unwrapText(json, { ...inherited, attributes: { ...inherited.attributes } })
        : refuse("not_an_object", "This element of the array is not an object");
      return { unwrapped, text: elements.length === 1 ? text : `[${json}]` };
    }),
  );
  return countOf(all) > MAX_EVENTS_PER_MESSAGE ? tooMany(countOf(all)) : all;
}

const tooMany = (count: number): NoEvent =>
  refuse(
    "unreadable_envelope",
    `The message holds ${count} events, over the limit of ${MAX_EVENTS_PER_MESSAGE}. None was recorded. Send them in several messages`,
  );

const countOf = (unwrapped: Unwrapped): number =>
  unwrapped.kind === "events" ? unwrapped.events.length + unwrapped.others.length : 1;

/** Joins the elements of one message. `text` is a body that holds only that element. */
function merge(elements: readonly { unwrapped: Unwrapped; text: string }[]): Unwrapped {
  const events: UnwrappedEvent[] = [];
  const others: (NoEvent & OwnBody)[] = [];
  for (const { unwrapped, text } of elements) {
    if (unwrapped.kind !== "events") {
      others.push({ ...unwrapped, text });
      continue;
    }
    const own = countOf(unwrapped) === 1 ? { text, idText: undefined } : {};
    for (const event of unwrapped.events) events.push({ ...event, ...own });
    for (const other of unwrapped.others) others.push({ ...other, ...own });
  }
  return { kind: "events", events, others };
}

const textOf = (value: Json | undefined): string | undefined =>
  typeof value === "string" || typeof value === "number" || typeof value === "bigint"
    ? String(value)
    : undefined;

const isPointer = (body: Json): boolean =>
  Array.isArray(body) && typeof body[0] === "string" && body[0].endsWith("S3Pointer");
const POINTER =
  "The body is only a pointer to S3, from the SQS extended client. " +
  "Send the event itself (up to 1 MiB), or send the object's location as an event";

function unwrapSns(
  sns: SnsEnvelope,
  { attributes }: Inherited,
  text: string,
  { split, decode, warn }: Readers,
): Unwrapped {
  const named = isJsonObject(sns.MessageAttributes) ? Object.entries(sns.MessageAttributes) : [];
  const texts = named.flatMap(([name, attribute]) =>
    isJsonObject(attribute) && typeof attribute.Value === "string"
      ? [[name, attribute.Value] as const]
      : [],
  );
  const all = Object.fromEntries(texts);
  const { [DEPTH_ATTRIBUTE]: _, ...ofPublisher } = all;
  const inSns = (message: Message): Message =>
    message.envelope === "plain" ? { ...message, envelope: "sns" } : message;
  const fields = snsFieldsOf(sns);
  const inner = unwrapText(
    sns.Message,
    { attributes: { ...ofPublisher, ...attributes }, sns: fields },
    {
      decode,
      warn,
      split: split && ((payload, message) => split(payload, withUnlistedSns(inSns(message)))),
    },
  );
  if (inner.kind !== "events") return inner;
  // Dead letters keep the envelope, because its fields and attributes may hold the type or the id.
  const { Type, TopicArn, MessageAttributes } = sns;
  const { subject: Subject, messageId: MessageId, time: Timestamp } = fields;
  const head = stringifyJson({ Type, MessageId, TopicArn, Subject, Timestamp, MessageAttributes });
  const idHead = stringifyJson({ Type, TopicArn, MessageAttributes });
  const wrap = (own: OwnBody): OwnBody =>
    countOf(inner) === 1
      ? { text, idText: undefined }
      : { text: withMessage(head, own.text), idText: withMessage(idHead, own.idText ?? own.text) };
  const unwrapped: Unwrapped = {
    kind: "events",
    events: inner.events.map(({ undecoded, parsed, ...event }) => ({
      ...event,
      message: inSns(event.message),
      ...wrap(event),
      ...(undecoded && { undecoded: { ...undecoded, message: inSns(undecoded.message) } }),
      ...(parsed && { parsed: { ...parsed, message: inSns(parsed.message) } }),
    })),
    others: inner.others.map((other) => ({ ...other, ...wrap(other) })),
  };
  return withPlace(unwrapped, placeAfterNotification(sns.Message, all));
}

/** @param head the JSON of an SNS envelope without `Message` */
const withMessage = (head: string, message: string): string =>
  `${head.slice(0, -1)},"Message":${JSON.stringify(message)}}`;

function unwrapRecords(
  body: JsonObject,
  records: readonly Json[],
  inherited: Inherited,
  text: string,
  readers: Readers,
): Unwrapped {
  if (records.length === 0) return refuse("unreadable_envelope", "Records is empty");
  const objects = records.filter(isJsonObject);
  if (objects.length < records.length) {
    return refuse("unreadable_envelope", "Records holds something that is not an object");
  }
  const [first] = objects;
  if (objects.length === 1 && isJsonObject(first?.Sns) && isSnsEnvelope(first.Sns)) {
    return unwrapSns(first.Sns, inherited, text, readers);
  }
  // Each record's code can read all records, in `message.body`.
  if (objects.length > 1) shareValues(records);
  const textAt = objects.length === 1 ? () => text : textsOfRecords(text);
  const events = objects.map((record, index): UnwrappedEvent => {
    const { s3 } = record;
    const json = textAt(index);
    const source = textOf(record.eventSource ?? record.EventSource);
    const stated = { id: textOf(record.eventID), source, time: textOf(record.eventTime) };
    const common = { ...stated, ...inherited, body };
    if (isJsonObject(s3)) {
      const message = { ...common, envelope: "s3", type: s3Type(record) } as const;
      return { message, payload: withDecodedKey(record, s3), text: json, json };
    }
    const type = inherited.attributes[EVENT_TYPE_ATTRIBUTE] ?? source;
    return { message: { ...common, envelope: "aws", type }, payload: record, text: json, json };
  });
  return merge(
    events.map((event) => ({ unwrapped: splitEvent(event, readers), text: event.text })),
  );
}

/** Each record as a message of its own, with its numbers as they were sent. */
function textsOfRecords(text: string): (index: number) => string {
  const copy = parseForCopy(text);
  const records = isJsonObject(copy) && Array.isArray(copy.Records) ? copy.Records : [];
  return (index) => JSON.stringify({ Records: [records[index]] });
}

/**
 * `ObjectCreated:Put` and `ObjectCreated:CompleteMultipartUpload` are one type of event; which of
 * them it was stays in `eventName`. Lifecycle and replication events carry the prefix `s3:`.
 */
function s3Type({ eventName }: JsonObject): string {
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
  const named = decoded === undefined ? others : { ...others, key: decoded };
  return { ...record, s3: { ...s3, object: named } };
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
