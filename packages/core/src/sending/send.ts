import { randomUUID } from "node:crypto";
import type { SQSClient } from "@aws-sdk/client-sqs";
import { limits } from "../base/limits.ts";
import { backoffMilliseconds, type Random, type Sleep, type TimeLeft } from "../base/time.ts";
import type { EventType } from "../definition/event.ts";
import { sendToQueue } from "../messages/queue.ts";
import { currentHandlerRun, followUpAttributes } from "./follow-up.ts";
import {
  type OutgoingEvent,
  type SendOptions,
  SendRefused,
  type ShapeOf,
} from "./outgoing-event.ts";

/** An array is always several payloads, so a payload that is an array must be in another. */
type Payloads<Payload> = Exclude<Payload, readonly unknown[]> | readonly Payload[];

/**
 * Sends one event, or several of one type, to the component's queue. It first checks every payload
 * as the consumer will: as JSON, with the definition's schema and `eventId`.
 *
 * @throws SendRefused if a payload or an option is invalid. Nothing was sent.
 * @throws SendFailed if SQS did not accept some events. Sending all of them again is safe.
 */
export type Send = <Payload, Output = unknown>(
  definition: EventType<string, unknown, Payload> | ShapeOf<Payload, Output>,
  payloads: NoInfer<Payloads<Payload>>,
  options?: NoInfer<SendOptions<Payload>>,
) => Promise<void>;

export interface UnsentEvent {
  /** Of its payload in the call, from 0. */
  readonly index: number;
  readonly eventId: string;
  readonly error: string;
}

/** SQS did not acknowledge some events, also after retries. It has accepted the others. */
export class SendFailed extends Error {
  override readonly name = "SendFailed";
  readonly unsent: readonly UnsentEvent[];

  constructor(unsent: readonly UnsentEvent[], total: number) {
    const ids = unsent.slice(0, 5).map(({ eventId }) => eventId);
    const more = unsent.length > ids.length ? ` and ${unsent.length - ids.length} more` : "";
    super(
      `${unsent.length} of ${total} events were not sent: ${ids.join(", ")}${more}. ${unsent[0]?.error}`,
    );
    this.unsent = unsent;
  }
}

export interface QueueSender {
  readonly sqs: SQSClient;
  readonly queueUrl: string;
  readonly sleep: Sleep;
  readonly random: Random;
}

/** The SDK also retries a failed request, but never a failed entry. */
const ATTEMPTS = 3;
const RETRY = { baseMilliseconds: 200, capMilliseconds: 1_000 };

/** SQS's codes for an entry and for a request. */
const TOO_LONG = /^[^:]*(InvalidParameterValue|TooLong)/;

/**
 * Sends the events in batches, and retries those that SQS did not acknowledge. On a FIFO queue, no
 * event is sent before the earlier ones of its group were accepted.
 *
 * @throws SendRefused for a delay on a FIFO queue
 * @throws SendFailed
 */
export async function sendEvents(
  events: readonly OutgoingEvent[],
  timeLeft: TimeLeft,
  { sqs, queueUrl, sleep, random }: QueueSender,
): Promise<void> {
  const fifo = queueUrl.endsWith(".fifo");
  if (fifo && events.some(({ delaySeconds }) => delaySeconds !== undefined)) {
    throw new SendRefused(
      "SQS cannot delay single events on a FIFO queue, so nothing was sent. Remove the option delaySeconds",
    );
  }
  const handlerRun = currentHandlerRun();
  if (handlerRun && events[0]) await handlerRun.beforeSend(events[0].isStamped === true);
  const messages = events.map((event, index) => ({
    ...event,
    index,
    ownAttributes: event.messageAttributes,
    messageAttributes: handlerRun ? followUpAttributes(event, handlerRun) : event.messageAttributes,
    // On a standard queue a group is a tenant of fair queues. An event id is no tenant.
    groupId: fifo || event.hasOwnGroup ? event.group : undefined,
    // Not the event id: SQS would drop other content under that id, which must become a dead
    // letter. This id drops only the retries below. The consumer skips all other copies.
    deduplicationId: randomUUID(),
    failures: 0,
    error: "An earlier event of its group was not sent",
  }));
  const groups = fifo ? byGroup(messages) : messages.map((message) => [message]);
  // One event per group: in one request, SQS can refuse an entry and accept the next.
  const nextOfEachGroup = () =>
    groups.flatMap((group) =>
      group[0] && group[0].failures < ATTEMPTS ? { group, message: group[0] } : [],
    );
  for (let round = nextOfEachGroup(); round.length > 0; round = nextOfEachGroup()) {
    const failures = round.reduce((most, { message }) => Math.max(most, message.failures), 0);
    if (failures > 0) {
      await sleep(backoffMilliseconds(RETRY, failures, random));
      // Another attempt would only replace the error of SQS by "No time was left".
      if (timeLeft() < limits.stopStartingMilliseconds) break;
    }
    const outcomes = await sendToQueue(
      sqs,
      queueUrl,
      round.map(({ message }) => message),
      timeLeft,
    );
    for (const [index, { group, message }] of round.entries()) {
      const outcome = outcomes[index];
      if (outcome?.kind === "sent") {
        group.shift();
        const { eventId: event_id, eventType: event_type, isStamped = false } = message;
        handlerRun?.onSent({ event_id, event_type, message_id: outcome.messageId }, isStamped);
        continue;
      }
      Object.assign(message, { failures: message.failures + 1, error: outcome?.error });
      // A queue can have a lower size limit. What Todoke has added must not be why it refuses.
      if (TOO_LONG.test(message.error)) message.messageAttributes = message.ownAttributes;
    }
  }
  const unsent = groups.flat().map(({ index, eventId, error }) => ({ index, eventId, error }));
  if (unsent.length === 0) return;
  throw new SendFailed(
    unsent.toSorted((a, b) => a.index - b.index),
    events.length,
  );
}

/** Not `Map.groupBy`: `send` also runs on Node 20. */
function byGroup<Event extends OutgoingEvent>(events: readonly Event[]): Event[][] {
  const groups = new Map<string, Event[]>();
  for (const event of events) {
    const group = groups.get(event.group);
    if (group) group.push(event);
    else groups.set(event.group, [event]);
  }
  return [...groups.values()];
}
