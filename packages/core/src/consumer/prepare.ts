import { escapeForQueue, parseJson } from "../base/json.ts";
import type { EventInMessage } from "../dead-letters/send.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import { catchBackgroundErrors } from "../hooks/background-errors.ts";
import { type QueueRecord, type Split, setupMessage, unwrap } from "../messages/message.ts";
import { prepareEvent } from "./prepare-event.ts";
import type { EventContent, Preparing } from "./run.ts";
import { type SizeLimit, topicOutcome } from "./topic-limit.ts";

export type { EventContent, Preparing };

/** One event of a message, or a message that holds no event. */
export interface ReceivedEvent extends EventInMessage {
  readonly content: EventContent;
}

/**
 * Runs the definition on each event of a message, and refuses the events that can never succeed.
 * It makes no call to AWS, and does not run `load()`.
 *
 * @param now epoch milliseconds
 */
export function prepare(record: QueueRecord, now: number, preparing: Preparing): ReceivedEvent[] {
  return catchBackgroundErrors(
    () => prepareEvents(record, now, preparing),
    (error) => {
      const cause = definitionErrorText(error, parseJson(record.body) ?? record.body);
      preparing.warn?.({ code: "background_work_failed", cause });
    },
  );
}

function prepareEvents(record: QueueRecord, now: number, preparing: Preparing): ReceivedEvent[] {
  const read = () =>
    unwrap(record, { ...preparing.registry, split: checkedSplit(preparing), warn: preparing.warn });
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

const checkedSplit =
  ({ registry, warn }: Preparing): Split =>
  (payload, message) => {
    const elements = registry.split?.(payload, message);
    const type = registry.find(message.type ?? "");
    if (type && Array.isArray(elements) && elements.length === 0) {
      warn?.({ code: "empty_split" }, type);
    }
    return elements;
  };

/** Refuses the prepared events whose notifications are too large for the topic. */
export const checkTopicLimit = (
  received: readonly ReceivedEvent[],
  sizeLimit: SizeLimit,
): Promise<readonly ReceivedEvent[]> =>
  Promise.all(
    received.map(async (one): Promise<ReceivedEvent> => {
      if (one.content.kind !== "prepared") return one;
      const { event } = one.content;
      const { eventId, eventType } = event;
      const outcome = await topicOutcome(event, sizeLimit);
      if (outcome === undefined) return one;
      return outcome.kind === "refused"
        ? { ...one, content: { ...outcome, eventId, eventType, identified: event } }
        : { ...one, content: { kind: "retry", eventId, eventType, error: outcome.error } };
    }),
  );
