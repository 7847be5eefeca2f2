// From a signed request to its SQS messages. What cannot be an event becomes a dead letter.
import { isUtf8 } from "node:buffer";
import { gzipSync } from "node:zlib";
import { escapeForQueue, isJsonObject, parseJson, stringifyJson } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { printable, utf8Bytes } from "../base/text.ts";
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

export interface SignedRequest {
  readonly body: Buffer;
  readonly header: Header;
}

export interface RequestContent {
  readonly events: readonly OutgoingEvent[];
  /** The text that answers a handshake. */
  readonly answer?: string;
}

/** It never throws, because some providers do not retry. */
export function readRequest(endpoint: Endpoint, request: SignedRequest): RequestContent {
  const unreadable = (fault: string) => toDeadLetter(endpoint, request, fault);
  if (!isUtf8(request.body)) return { events: [unreadable("Its body is not UTF-8")] };
  const body = parseJson(request.body.toString());
  if (!isJsonObject(body)) return { events: [unreadable("Its body is not a JSON object")] };
  try {
    const found = endpoint.provider.read(body, request.header);
    if (typeof found === "string") return { events: [], answer: found };
    const results = found.map((event) => toEvent(endpoint.name, event));
    const events = results.filter((result) => typeof result !== "string");
    const faults = results.filter((result) => typeof result === "string");
    if (faults.length === 0) return { events };
    const others = events.length > 0 ? [`Its other events (${events.length}) were sent`] : [];
    return { events: [...events, unreadable([...new Set(faults), ...others].join(". "))] };
  } catch (error) {
    return { events: [unreadable(`Reading it failed: ${definitionErrorText(error, body)}`)] };
  }
}

/** @returns the event, or why it is none */
function toEvent(name: string, { id, type, source, data }: WebhookEvent): OutgoingEvent | string {
  const ownId = toEventId(id);
  if (ownId === "") return "An event has no id";
  const eventId = `${name}/${ownId}`;
  const named = `The event ${printable(eventId, 100)}`;
  if (typeof type !== "string" || type === "") return `${named} has no type`;
  if (!isJsonObject(data)) return `${named} has no object as its data`;
  // The provider's JSON stays inside `data`, where it cannot pose as another envelope, type or id.
  const event = toOutgoing({
    id: eventId,
    type: `${name}.${type}`,
    source: source || undefined,
    data,
  });
  return event ?? `${named} is too large for SQS`;
}

/** Holds the request, or as much of its start as fits into a message. */
function toDeadLetter(
  { name, provider }: Endpoint,
  { body, header }: SignedRequest,
  fault: string,
): OutgoingEvent {
  const id = `${name}/${sha256Hex(body.toString("base64"))}`;
  // Never all headers: they can hold credentials.
  const headers = Object.fromEntries(
    (provider.eventHeaders ?? []).filter(header).map((one) => [one, printable(header(one), 500)]),
  );
  // As text if possible, so that a search for a person's data finds it.
  const field = isUtf8(body) ? "body" : "body_base64";
  const text = body.toString(field === "body" ? "utf8" : "base64");
  for (let length = text.length; ; length = Math.floor(length * 0.8)) {
    const kept = length === text.length ? "the whole body" : "only the start of the body";
    const why = `The webhook ${name} got a signed request of ${body.length} bytes. ${printable(fault, 500)}. This dead letter has ${kept}`;
    const data = { why, headers, [field]: text.slice(0, length) };
    const event = toOutgoing({ id, type: UNREADABLE_WEBHOOK, data });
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
function toOutgoing(envelope: Envelope): OutgoingEvent | undefined {
  const message = fitForQueue(escapeForQueue(stringifyJson(envelope)));
  if (message === undefined) return undefined;
  return {
    ...message,
    eventId: envelope.id,
    eventType: envelope.type,
    payload: envelope.data,
    // Providers keep no order, so no event waits for another. SQS accepts the hash of any id.
    group: sha256Hex(envelope.id),
    hasOwnGroup: false,
    delaySeconds: undefined,
  };
}

/** The dashboard gets a dead letter's body from Lambda: escaped twice, in an answer of 6 MB. */
const MAX_SHOWN_BYTES = 5.5 * 1_024 * 1_024;

function fitForQueue(body: string): QueueMessage | undefined {
  const bytes = utf8Bytes(body);
  if (bytes <= limits.queueMessageBytes) return { body, messageAttributes: {} };
  // The consumer decompresses no more.
  if (bytes > limits.decodedBytes) return undefined;
  if (utf8Bytes(JSON.stringify(JSON.stringify(body))) > MAX_SHOWN_BYTES) return undefined;
  const compressed = {
    body: gzipSync(body).toString("base64"),
    messageAttributes: { [ENCODING_ATTRIBUTE]: { dataType: "String", stringValue: GZIP_BASE64 } },
  };
  return messageBytes(compressed) <= limits.queueMessageBytes ? compressed : undefined;
}
