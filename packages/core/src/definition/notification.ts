// Builds the notification from what an app's `notify()` returns, and checks that SNS will accept
// it.
import { isDeepStrictEqual } from "node:util";
import { DefinitionFault, type Refusal } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { asObject } from "../base/object.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { codePoint, lineFault, textFault, utf8Bytes } from "../base/text.ts";
import { findUnknownNames, type KnownNames, withNearestNames } from "../base/unknown-names.ts";
import type { Quoting } from "../diagnostics/redact.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { MAX_ATTRIBUTES } from "../messages/attributes.ts";
import { DEPTH_ATTRIBUTE, type Depth, FIRST } from "../messages/depth.ts";
import { buildTraceAttributes, type Trace } from "../messages/trace.ts";
import { toJsonText, warnOfLargeNumbers } from "../values/json-text.ts";
import { assertNotOpaque, checkOwnFields } from "../values/plain-data.ts";

/** What `notify()` returns. */
export interface NotificationContent {
  /** One line. If it is longer than 100 characters, it is shortened at a word boundary. */
  readonly subject?: string;
  /**
   * An object is sent as JSON after `event_id` and `event_type`; a string is sent as it is. Keep it
   * small: it is stored in the inbox row, which costs three write units per KB.
   */
  readonly body?: object | string;
  /**
   * Message attributes beside `event_id` and `event_type`, for subscribers' filters. Unlike the
   * body, they cannot hold emoji, 𠮷 or line breaks.
   */
  readonly attributes?: Readonly<Record<string, string>>;
}

const CONTENT_KEYS = {
  subject: true,
  body: true,
  attributes: true,
} satisfies KnownNames<NotificationContent>;

/**
 * What is published, as stored in the inbox row. Every publish of an event is made from this and
 * nothing else, so that all of them are the same bytes.
 */
export interface Notification {
  readonly subject?: string;
  readonly body: string;
  /** Without `event_id` and `event_type`, which the row has already. */
  readonly attributes?: Readonly<Record<string, string>>;
}

export interface EventName {
  readonly eventId: string;
  readonly eventType: string;
}

/** @throws DefinitionFault if content would be lost */
export function buildNotification(
  event: EventName,
  content: NotificationContent,
  warn?: Warn,
): Notification {
  if (Array.isArray(content)) {
    throw new DefinitionFault(
      "It returned a list, but an event has one notification. Put the list into a field of body",
    );
  }
  assertIsObject(content, "its result", ". Return null to publish nothing");
  const { subject, body, attributes } = content;
  if (subject !== undefined && typeof subject !== "string") {
    throw new DefinitionFault("subject is not a text. Convert it, or leave it out");
  }
  if (attributes) {
    assertIsObject(attributes, "attributes");
    checkOwnFields(attributes, "attributes");
  }
  const published = typeof body === "string" ? body : toBodyFields(event, body);
  assertNoKeyIsLost(content, published);
  return {
    ...(subject === undefined ? {} : { subject: shorten(subject) }),
    body:
      typeof published === "string"
        ? published
        : toJsonText(published, "body", warnOfLargeNumbers(warn)),
    ...(attributes === undefined ? {} : { attributes: { ...attributes } }),
  };
}

function assertIsObject(value: unknown, place: string, advice = ""): asserts value is object {
  assertNotOpaque(value, place);
  if (typeof value === "object" && value !== null) return;
  const kind = value === undefined || value === null ? value : `a ${typeof value}`;
  throw new DefinitionFault(`${place} is ${kind}, not an object${advice}`);
}

/** A key beside `body` loses nothing if it has no value, or if the body has the same field. */
function assertNoKeyIsLost(content: object, body: unknown): void {
  const lost = findUnknownNames(content, CONTENT_KEYS).filter((name) => {
    const value = Reflect.get(content, name);
    return value !== undefined && value !== null && !isDeepStrictEqual(value, asObject(body)[name]);
  });
  if (lost.length === 0) return;
  const names = withNearestNames(lost, CONTENT_KEYS);
  const text = `It returned keys that would not be published: ${names}. Put the content into body`;
  throw markAsOwnError(new DefinitionFault(text), names);
}

/** @returns the fields of the app's body, after the event's id and type */
function toBodyFields(event: EventName, body: unknown): object {
  const names = { event_id: event.eventId, event_type: event.eventType };
  // `condition && { … }` gives no body.
  if (body === undefined || body === null || body === false) return names;
  assertIsObject(body, "body", ". Put it into a field of body");
  const fields: Record<string, unknown> = { ...body };
  if (!Array.isArray(body)) checkOwnFields(body, "body");
  else if (body.length > 0)
    throw new DefinitionFault("body is an array. Put it into a field of body");
  for (const [name, value] of Object.entries(names)) {
    const appValue = fields[name] ?? value;
    if (typeof appValue === "object" || String(appValue) !== value) {
      throw new DefinitionFault(
        `body has its own ${name}, which Todoke would overwrite. Rename that field`,
      );
    }
  }
  return { ...names, ...fields, ...names };
}

const MAX_SUBJECT_LENGTH = 100;

/**
 * Cuts between words if it can, because half of an id looks like another id. For the same reason
 * a subject that is one single token is left as it is, and refused.
 */
function shorten(subject: string): string {
  if (subject.length <= MAX_SUBJECT_LENGTH) return subject;
  if (/^\w+$/.test(subject)) return subject;
  const findCut = (granularity: "word" | "grapheme") =>
    new Intl.Segmenter("en", { granularity }).segment(subject).containing(MAX_SUBJECT_LENGTH - 2)
      ?.index;
  return `${subject.slice(0, findCut("word") || findCut("grapheme")).trimEnd()}…`;
}

/** All message attributes as SNS gets them. `event_id` is what subscribers deduplicate by. */
export const messageAttributes = (
  { eventId, eventType }: EventName,
  notification: Notification,
): Readonly<Record<string, string>> => ({
  ...notification.attributes,
  event_id: asAttribute(eventId),
  event_type: asAttribute(eventType),
});

/** What a notification takes from the message of its event. */
export interface PassedOn {
  readonly trace: Trace | undefined;
  readonly depth: Depth;
}

/**
 * Adds the trace, and then the depth in the chain of events, as far as the app's attributes leave
 * room. So they never make a notification invalid. They are stored with it, and each copy has those
 * of the delivery which recorded the event. The first event of a chain gets no depth.
 *
 * @param topicBytes the topic's size limit, if it has been read
 * @returns the same object if it has added nothing
 */
export function withPassedOn(
  event: EventName,
  notification: Notification,
  { trace, depth }: PassedOn,
  topicBytes: number | undefined,
  warn: Warn,
): Notification {
  if (trace === undefined && depth === FIRST) return notification;
  const countFreeAttributes = (current: Notification) =>
    MAX_ATTRIBUTES - Object.keys(messageAttributes(event, current)).length;
  const add = (
    current: Notification,
    added: Readonly<Record<string, string>>,
    maxBytes: number,
  ) => {
    const larger = { ...current, attributes: { ...current.attributes, ...added } };
    const fits = notificationBytes(event, larger) <= Math.min(maxBytes, topicBytes ?? maxBytes);
    return Object.keys(added).length > 0 && fits ? larger : current;
  };
  const { attributes = {} } = notification;
  const traceFields = buildTraceAttributes(trace, attributes, countFreeAttributes(notification));
  const withTrace = add(notification, traceFields, limits.notificationBytes);
  // If all attributes are taken, there is no warning here. The subscriber can see that case, and
  // warns if it sends a follow-up.
  if (depth === FIRST || countFreeAttributes(withTrace) === 0 || DEPTH_ATTRIBUTE in attributes)
    return withTrace;
  const withDepth = add(
    withTrace,
    { [DEPTH_ATTRIBUTE]: String(depth) },
    limits.storedNotificationBytes,
  );
  if (withDepth === withTrace) warn({ code: "notification_without_depth" });
  return withDepth;
}

/**
 * Encodes an id for a message attribute. SNS refuses the whole request if an attribute has a
 * surrogate pair (emoji, 𠮷), so these are percent-encoded. `%` is encoded too, to keep different
 * ids different. `decodeURIComponent` restores the id.
 */
export const asAttribute = (id: string): string =>
  id.replace(/[%\u{10000}-\u{10ffff}]/gu, encodeURIComponent);

/** Bytes as SNS counts them: body, and each attribute's name, type and value; and the subject. */
export function notificationBytes(event: EventName, notification: Notification): number {
  let bytes = utf8Bytes(notification.body) + utf8Bytes(notification.subject ?? "");
  for (const [name, value] of Object.entries(messageAttributes(event, notification))) {
    bytes += utf8Bytes(name) + utf8Bytes("String") + utf8Bytes(value);
  }
  return bytes;
}

/**
 * Says why SNS would refuse a notification, before anything is written. The event can then become a
 * dead letter. After the commit it would be applied, with a notification that can never be
 * published. {@link sizeRefusal} checks the topic's limit.
 *
 * @returns undefined if SNS accepts it
 * @see https://docs.aws.amazon.com/sns/latest/api/API_Publish.html
 * @see https://docs.aws.amazon.com/sns/latest/dg/sns-message-attributes.html
 */
export function preflight(event: EventName, notification: Notification): Quoting | undefined {
  // An attribute that is not a text has no size. `findFault` names it.
  const hasSize = Object.values(notification.attributes ?? {}).every(
    (value) => typeof value === "string",
  );
  const bytes = hasSize ? notificationBytes(event, notification) : 0;
  if (bytes > limits.storedNotificationBytes) {
    const detail = `The notification is ${bytes} bytes, over the ${limits.storedNotificationBytes} that an inbox row can store. Send less in notify()`;
    return { reason: "notification_too_large", detail };
  }
  const fault = findFault(event, notification);
  if (fault === undefined) return undefined;
  const quoted = Object.keys(notification.attributes ?? {}).map((name) => JSON.stringify(name));
  return { reason: "notification_refused", detail: fault, quoted };
}

/** Refuses a notification that is larger than the topic's `MaximumMessageSize`. */
export function sizeRefusal(sizeBytes: number, maxBytes: number): Refusal | undefined {
  if (sizeBytes <= maxBytes) return undefined;
  const detail = `The notification is ${sizeBytes} bytes, over the topic's limit of ${maxBytes}. Send less in notify(), or raise the topic's MaximumMessageSize`;
  return { reason: "notification_too_large", detail };
}

function findFault(event: EventName, notification: Notification): string | undefined {
  const { subject, body, attributes = {} } = notification;
  if (body === "") return "The notification's body is empty";
  const bodyFault = textFault(body);
  if (bodyFault !== undefined) return `The notification's body ${bodyFault}`;
  if (subject !== undefined) {
    if (subject === "") return "The subject is empty. Leave it out, or give it a text";
    if (subject.length > MAX_SUBJECT_LENGTH) {
      return "The subject is a single word of more than 100 characters. Shorten it in notify()";
    }
    const fault = lineFault(subject);
    if (fault !== undefined) return `The subject ${fault}`;
  }
  if (Object.hasOwn(attributes, "event_id") || Object.hasOwn(attributes, "event_type")) {
    return "The attributes event_id and event_type are set by Todoke; leave them out of notify()";
  }
  const entries = Object.entries(messageAttributes(event, notification));
  // SNS accepts more, and then drops them for subscribers with raw delivery to SQS:
  // https://docs.aws.amazon.com/sns/latest/dg/sns-large-payload-raw-message-delivery.html
  if (entries.length > MAX_ATTRIBUTES)
    return "There are more than 10 message attributes, event_id and event_type included";
  for (const [name, value] of entries) {
    const fault = findAttributeFault(name, value);
    if (fault !== undefined) return `The message attribute ${JSON.stringify(name)} ${fault}`;
  }
  return undefined;
}

function findAttributeFault(name: string, value: unknown): string | undefined {
  const legal = /^(?!\.)(?!.*\.\.)[A-Za-z0-9_.-]{1,256}(?<!\.)$/.test(name);
  if (!legal || /^(aws|amazon)\./i.test(name)) return "has a name that SNS refuses";
  if (value === undefined || value === null) return `is ${value}. Leave it out, or give it a text`;
  if (typeof value !== "string") return "is not a string; use String()";
  if (value === "") return "is empty";
  const outside = /[\u{10000}-\u{10ffff}]/u.exec(value)?.[0];
  if (outside !== undefined)
    return `holds ${codePoint(outside)}, which SNS refuses in an attribute`;
  // SNS accepts a tab or a line break here, and then delivers to no subscriber with a filter.
  return lineFault(value);
}
