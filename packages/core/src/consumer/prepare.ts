import { parseJson } from "../base/json.ts";
import type { TimeLeft } from "../base/time.ts";
import type { EventInMessage } from "../dead-letters/send.ts";
import { notificationBytes, sizeRefusal } from "../definition/notification.ts";
import { catchBackgroundErrors } from "../diagnostics/background.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import { type QueueRecord, type Split, setupMessage, unwrap } from "../messages/message.ts";
import type { Topic } from "../publishing/topic.ts";
import { type EventContent, type Preparing, prepareEvent } from "./prepare-event.ts";

export type { EventContent, Preparing };

/** One event of a message, or a message that holds no event. */
export interface ReceivedEvent extends EventInMessage {
  readonly content: EventContent;
}

/**
 * Runs the definition on each event of a message, and refuses the events that can never succeed.
 * It makes no call to AWS.
 *
 * @param now epoch milliseconds
 */
export function prepare(record: QueueRecord, now: number, preparing: Preparing): ReceivedEvent[] {
  return catchBackgroundErrors(
    () => prepareEvents(record, now, preparing),
    (error) => {
      const cause = definitionErrorText(error, parseJson(record.body) ?? record.body);
      preparing.warn?.(`Asynchronous work of a schema or definition failed: ${cause}`);
    },
  );
}

function prepareEvents(record: QueueRecord, now: number, preparing: Preparing): ReceivedEvent[] {
  const read = () => unwrap(record, { ...preparing.registry, split: checkedSplit(preparing) });
  const unwrapped = read();
  if (unwrapped.kind !== "events") return [{ record, body: record.body, content: unwrapped }];
  const events = unwrapped.events.map((event, position) => {
    const reread = () => {
      const again = read();
      return (again.kind === "events" && again.events[position]) || event;
    };
    const content = prepareEvent(event, { record, position, now, reread }, preparing);
    const isUnidentified = content.kind === "refused" && content.eventId === undefined;
    const setup = isUnidentified ? setupMessage(event.message) : undefined;
    return { record, body: event.text, content: setup ?? content };
  });
  const others = unwrapped.others.map(({ text, ...content }) => ({ record, body: text, content }));
  const all = [...events, ...others];
  if (all.length === 1) return all;
  const counts = new Map<string, number>();
  return all.map((event) => {
    const occurrence = counts.get(event.body) ?? 0;
    counts.set(event.body, occurrence + 1);
    return { ...event, body: escapeForQueue(event.body), occurrence };
  });
}

/** `JSON.stringify` does not escape these two characters, and SQS refuses them. */
const escapeForQueue = (json: string): string =>
  json.replaceAll("\ufffe", "\\ufffe").replaceAll("\uffff", "\\uffff");

const checkedSplit =
  ({ registry, warn }: Preparing): Split =>
  (payload, message) => {
    const elements = registry.split?.(payload, message);
    const type = registry.find(message.type ?? "");
    if (type && Array.isArray(elements) && elements.length === 0) {
      warn?.(
        "split() returned an empty array for a message of this type, so it is deleted. Return undefined for messages that are not batches",
        type,
      );
    }
    return elements;
  };

/** The lowest `MaximumMessageSize` that a topic can have. */
const FITS_ANY_TOPIC_BYTES = 1_024;

/** Refuses notifications that are too large for the topic. Small ones need no call to SNS. */
export async function checkTopicLimit(
  received: readonly ReceivedEvent[],
  topic: Pick<Topic, "sizeLimit">,
  timeLeft: TimeLeft,
): Promise<readonly ReceivedEvent[]> {
  const bytesOf = ({ content }: ReceivedEvent) =>
    content.kind === "prepared" ? notificationBytes(content.event, content.event.notification) : 0;
  if (received.every((one) => bytesOf(one) <= FITS_ANY_TOPIC_BYTES)) return received;
  const { maxBytes, error } = await topic.sizeLimit(timeLeft);
  return received.map((one): ReceivedEvent => {
    const refusal = sizeRefusal(bytesOf(one), maxBytes);
    if (refusal === undefined || one.content.kind !== "prepared") return one;
    const { event } = one.content;
    const { eventId, eventType } = event;
    return error === undefined
      ? { ...one, content: { kind: "refused", eventId, eventType, ...refusal, identified: event } }
      : { ...one, content: { kind: "retry", eventId, eventType, error } };
  });
}
