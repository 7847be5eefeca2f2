// From a verified request to its SQS messages. What cannot be an event becomes a dead letter.
import { isUtf8 } from "node:buffer";
import { gzipSync } from "node:zlib";
import { escapeForQueue, isJsonObject, parseJson, stringifyJson } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { printable, textFault, utf8Bytes } from "../base/text.ts";
import { toEventId } from "../definition/event-id.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import {
  ENCODING_ATTRIBUTE,
  GZIP_BASE64,
  messageBytes,
  type QueueMessage,
} from "../messages/attributes.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import { UNREADABLE_WEBHOOK } from "../messages/unreadable-webhook.ts";
import type { OutgoingEvent } from "../sending/outgoing-event.ts";
import type { Endpoint } from "./endpoint.ts";
import type { Header, WebhookEvent } from "./providers.ts";

export interface VerifiedRequest {
  readonly body: Buffer;
  readonly header: Header;
}

export interface RequestContent {
  readonly events: readonly OutgoingEvent[];
  /** The text that answers a handshake. */
  readonly answer?: string;
}

/** Finds the events of a request. It never throws, because some providers do not retry. */
export function parseWebhookRequest(endpoint: Endpoint, request: VerifiedRequest): RequestContent {
  const toUnreadable = (fault: string) => toDeadLetter(endpoint, request, fault);
  const { formField, formatAdvice = SEND_JSON } = endpoint.known ?? {};
  if (!isUtf8(request.body)) {
    return { events: [toUnreadable(`Its body is not UTF-8. ${formatAdvice}`)] };
  }
  const text = request.body.toString();
  const body = parseJson(parseFormField(text, formField) ?? text);
  if (!isJsonObject(body)) {
    return { events: [toUnreadable(`Its body is not a JSON object. ${formatAdvice}`)] };
  }
  try {
    const content = endpoint.provider.read(body, request.header);
    if (typeof content === "string") return { events: [], answer: content };
    const results = content.map((event) => toEvent(endpoint, request, event));
    const events = results.filter((result) => typeof result !== "string");
    const faults = results.filter((result) => typeof result === "string");
    if (faults.length === 0) return { events };
    const others = events.length > 0 ? [`Its other events (${events.length}) were sent`] : [];
    return { events: [...events, toUnreadable([...new Set(faults), ...others].join(". "))] };
  } catch (error) {
    return { events: [toUnreadable(`Reading it failed: ${definitionErrorText(error, body)}`)] };
  }
}

const SEND_JSON =
  "At the provider, set the webhook's content type to application/json, with one object in each request";

/**
 * A form is not recognised by its content type, because that header is not signed.
 * `URLSearchParams` is not used, because it would replace invalid UTF-8.
 */
function parseFormField(text: string, field: string | undefined): string | undefined {
  if (field === undefined || !text.startsWith(`${field}=`)) return undefined;
  try {
    return decodeURIComponent(text.slice(field.length + 1).replaceAll("+", " "));
  } catch {
    return undefined;
  }
}

/** @returns the event, or why it cannot be one */
function toEvent(
  endpoint: Endpoint,
  request: VerifiedRequest,
  { id, type, source, data }: WebhookEvent,
): OutgoingEvent | string {
  const { name, known } = endpoint;
  const advice = known?.eventHeaders
    ? `. Let proxies pass on these headers: ${known.eventHeaders.join(", ")}`
    : "";
  const ownId = toEventId(id);
  const idAdvice = known?.idAdvice ? `. ${known.idAdvice}` : "";
  if (ownId === "") return `An event has no id${idAdvice}${advice}`;
  const eventId = `${name}/${ownId}`;
  const eventLabel = `The event ${printable(eventId, 100)}`;
  const hasType = typeof type === "string" && type !== "";
  if (!hasType && known?.hasTypeHeader) return `${eventLabel} has no type${advice}`;
  if (!isJsonObject(data)) return `${eventLabel} has no object as its data`;
  // The provider's JSON stays inside `data`, where it cannot pose as another envelope, type or id.
  const envelope = {
    id: eventId,
    // Without a dot, so that no wildcard in `ignore` drops it.
    type: hasType ? `${name}.${type}` : `${name}/untyped`,
    source: source || undefined,
    data,
  };
  return (
    toOutgoing(envelope, buildAttributes(endpoint, request)) ?? `${eventLabel} is too large for SQS`
  );
}

type Attributes = QueueMessage["messageAttributes"];

/** Far more than an id or a time needs. It leaves room for the body. */
const MAX_ATTRIBUTE_LENGTH = 1_000;

function buildAttributes({ known }: Endpoint, { header }: VerifiedRequest): Attributes {
  return Object.fromEntries(
    Object.entries(known?.attributes?.(header) ?? {})
      // SQS would refuse the whole message for an invalid attribute.
      .filter(
        ([, value]) => value !== "" && value.length <= MAX_ATTRIBUTE_LENGTH && !textFault(value),
      )
      .map(([name, stringValue]) => [name, { dataType: "String", stringValue }]),
  );
}

/** Holds the request, or as much of its start as fits into a message. */
function toDeadLetter(endpoint: Endpoint, request: VerifiedRequest, fault: string): OutgoingEvent {
  const { name, provider } = endpoint;
  const { body, header } = request;
  const id = `${name}/${sha256Hex(body.toString("base64"))}`;
  // Never all headers: they can hold credentials.
  const headers = Object.fromEntries(
    (provider.eventHeaders ?? [])
      .filter(header)
      .map((headerName) => [headerName, printable(header(headerName), 500)]),
  );
  // As text if possible, so that a search for a person's data finds it.
  const field = isUtf8(body) ? "body" : "body_base64";
  const text = body.toString(field === "body" ? "utf8" : "base64");
  const requestText = endpoint.kind === "token" ? "a request" : "a signed request";
  for (let length = text.length; ; length = Math.floor(length * 0.8)) {
    const keptText = length === text.length ? "the whole body" : "only the start of the body";
    const why = `The webhook ${name} got ${requestText} of ${body.length} bytes. ${printable(fault, 500)}. This dead letter has ${keptText}`;
    const data = { why, headers, [field]: text.slice(0, length) };
    // A corrected body is redriven with these attributes.
    const event = toOutgoing(
      { id, type: UNREADABLE_WEBHOOK, data },
      buildAttributes(endpoint, request),
    );
    if (event) return event;
  }
}

interface Envelope {
  readonly id: string;
  readonly type: string;
  readonly source?: unknown;
  readonly data: object;
}

/** @returns undefined if it is too large for SQS */
function toOutgoing(envelope: Envelope, attributes: Attributes): OutgoingEvent | undefined {
  const message = fitForQueue(escapeForQueue(stringifyJson(envelope)), attributes);
  if (message === undefined) return undefined;
  return {
    ...message,
    eventId: envelope.id,
    eventType: envelope.type,
    // Providers keep no order, so no event waits for another. SQS accepts the hash of any id.
    group: sha256Hex(envelope.id),
    hasOwnGroup: false,
    delaySeconds: undefined,
  };
}

/**
 * The dashboard gets a dead letter's body from Lambda: escaped twice, in a response of at most
 * 6 MB.
 */
const MAX_SHOWN_BYTES = 5.5 * 1_024 * 1_024;

function fitForQueue(body: string, attributes: Attributes): QueueMessage | undefined {
  const plain = { body, messageAttributes: attributes };
  if (messageBytes(plain) <= limits.queueMessageBytes) return plain;
  // The consumer does not decompress a larger body.
  if (utf8Bytes(body) > limits.decodedBytes) return undefined;
  if (utf8Bytes(JSON.stringify(JSON.stringify(body))) > MAX_SHOWN_BYTES) return undefined;
  const compressed = {
    body: gzipSync(body).toString("base64"),
    messageAttributes: {
      ...attributes,
      [ENCODING_ATTRIBUTE]: { dataType: "String", stringValue: GZIP_BASE64 },
    },
  };
  return messageBytes(compressed) <= limits.queueMessageBytes ? compressed : undefined;
}
