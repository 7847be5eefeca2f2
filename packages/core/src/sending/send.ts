import { randomUUID } from "node:crypto";
import type { SQSClient } from "@aws-sdk/client-sqs";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import type { InCall } from "../base/in-call.ts";
import { limits } from "../base/limits.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { backoffMilliseconds, type Random, type Sleep, type TimeLeft } from "../base/time.ts";
import type { EventType } from "../definition/event.ts";
import { messageBytes } from "../messages/attributes.ts";
import {
  isFaultOfMessage,
  isTooLong,
  type OutgoingMessage,
  sendToQueue,
} from "../messages/queue.ts";
import { buildFollowUpAttributes, getCurrentHandlerRun, type HandlerRun } from "./follow-up.ts";
import {
  type OutgoingEvent,
  SEE_TIMERS,
  type SendInput,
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
export type Send = <Payload, Output = unknown, Use extends string = "call">(
  definition:
    | EventType<string, unknown, Payload>
    | ShapeOf<Payload, Output, InCall<NoInfer<Use>, undefined>>,
  payloads: NoInfer<Payloads<Payload>>,
  options?: NoInfer<SendInput<Payload, InCall<NoInfer<Use>, undefined>>>,
) => Promise<void>;

export interface UnsentEvent {
  /** The index of its payload in the call, from 0. */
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
    const moreText = unsent.length > ids.length ? ` and ${unsent.length - ids.length} more` : "";
    super(
      `${unsent.length} of ${total} events were not sent: ${ids.join(", ")}${moreText}. ${unsent[0]?.error}`,
    );
    this.unsent = unsent;
  }
}

export interface QueueSender {
  readonly sqs: SQSClient;
  readonly queueUrl: string;
  /** The name of the queue's component, if a subscriber of another component sends. */
  readonly component?: string | undefined;
  readonly sleep: Sleep;
  readonly random: Random;
}

/** The SDK also retries a failed request, but never a failed entry. */
const ATTEMPTS = 3;
const RETRY = { baseMilliseconds: 200, capMilliseconds: 1_000 };

/**
 * If SQS accepts nothing in this many requests in a row, the queue is assumed to be at fault, and
 * not the events.
 */
const FAILED_REQUESTS_OF_AN_OUTAGE = 8;

/** An event and its position in the call. */
type Entry = readonly [index: number, event: OutgoingEvent];

interface Failure {
  readonly count: number;
  readonly error: string;
  /**
   * A queue can have a lower size limit. The retry then leaves out the attributes that Todoke has
   * added, so that they are not why SQS refuses it again.
   */
  readonly wasTooLong: boolean;
}

/** One call of `send`. It can have 200,000 events, so a message is built only for its request. */
interface Sending extends QueueSender {
  readonly id: string;
  readonly events: readonly OutgoingEvent[];
  readonly fifo: boolean;
  readonly timeLeft: TimeLeft;
  /** Set if a subscriber's handler is sending. The events are then follow-ups. */
  readonly handlerRun: HandlerRun | undefined;
  /** By index. */
  readonly isSent: boolean[];
  /** By index. */
  readonly failures: Map<number, Failure>;
}

/**
 * Sends the events in batches, and retries those that SQS did not acknowledge. On a FIFO queue, no
 * event is sent before the earlier ones of its group were accepted. If the whole queue keeps
 * failing, the remaining events are not tried.
 *
 * @throws SendRefused for a delay on a FIFO queue
 * @throws SendFailed
 */
export async function sendEvents(
  events: readonly OutgoingEvent[],
  timeLeft: TimeLeft,
  sender: QueueSender,
): Promise<void> {
  if (isFifo(sender) && events.some(({ delaySeconds }) => delaySeconds !== undefined)) {
    throw markAsOwnError(
      new SendRefused(
        `SQS cannot delay single events on a FIFO queue, so nothing was sent. Remove the option delaySeconds. ${SEE_TIMERS}`,
      ),
    );
  }
  const handlerRun = getCurrentHandlerRun();
  const deliver = () => sendInRounds(events, timeLeft, sender, handlerRun);
  await (handlerRun ? handlerRun.send(events, deliver) : deliver());
}

async function sendInRounds(
  events: readonly OutgoingEvent[],
  timeLeft: TimeLeft,
  sender: QueueSender,
  handlerRun: HandlerRun | undefined,
): Promise<void> {
  const fifo = isFifo(sender);
  const isSent = events.map(() => false);
  const failures = new Map<number, Failure>();
  const id = randomUUID();
  const sending = { ...sender, id, events, fifo, timeLeft, handlerRun, isSent, failures };
  const countFailures = (index: number) => failures.get(index)?.count ?? 0;

  // The events are sent in rounds. On FIFO, a round has one event per group, because in one request
  // SQS can refuse an entry and accept the next. The next round has the follower of each sent
  // event, and each failed event that has attempts left.
  const { firsts, followers } = chainByGroup(events, fifo);
  let round = firsts;
  /** The errors that have ended a round early, since SQS last accepted an event. */
  let outages: readonly string[] = [];
  while (round.length > 0 && outages.length < ATTEMPTS) {
    const mostFailures = round.reduce((max, index) => Math.max(max, countFailures(index)), 0);
    const retryNumber = Math.max(mostFailures, outages.length);
    if (retryNumber > 0) {
      await sender.sleep(backoffMilliseconds(RETRY, retryNumber, sender.random));
      // Another attempt would only replace the error of SQS by "No time was left".
      if (timeLeft() < limits.stopStartingMilliseconds) break;
    }
    const { hasSent, outage } = await sendRound(round, sending);
    if (hasSent) outages = [];
    if (outage !== undefined) outages = [...outages, outage];
    round = round.flatMap((index) => {
      if (isSent[index]) return followers.get(index) ?? [];
      return countFailures(index) < ATTEMPTS ? index : [];
    });
  }

  const untried = new Set(round);
  const whyUntried = `${outages.at(-1) ?? "No time was left"} (this event was not tried)`;
  const unsent = events.flatMap(({ eventId }, index) => {
    if (isSent[index]) return [];
    const error = failures.get(index)?.error ?? (untried.has(index) ? whyUntried : BEHIND_ANOTHER);
    return { index, eventId, error };
  });
  if (unsent.length > 0) throw new SendFailed(unsent, events.length);
}

const isFifo = ({ queueUrl }: QueueSender): boolean => queueUrl.endsWith(".fifo");

const BEHIND_ANOTHER = "An earlier event of its group was not sent";

/** @returns the indexes of the events that wait for no other, and the next index in each one's group */
function chainByGroup(events: readonly OutgoingEvent[], fifo: boolean) {
  const firsts: number[] = [];
  const followers = new Map<number, number>();
  const lastOfGroup = new Map<string, number>();
  for (const [index, { group }] of events.entries()) {
    const last = lastOfGroup.get(group);
    if (last === undefined) firsts.push(index);
    else followers.set(last, index);
    if (fifo) lastOfGroup.set(group, index);
  }
  return { firsts, followers };
}

/**
 * Tries each event once, and writes the results into `sending`. It starts no more requests when the
 * whole queue fails. No error code tells that: a missing permission, a deleted queue, a disabled key
 * and a lost connection all look different, and some come as failed entries.
 *
 * @returns `outage` is the last error, if the round has ended for that reason
 */
async function sendRound(
  round: readonly number[],
  sending: Sending,
): Promise<{ readonly hasSent: boolean; readonly outage: string | undefined }> {
  const { events, sqs, queueUrl, component, fifo, timeLeft, handlerRun, isSent, failures } =
    sending;
  const toEntries = (indexes: readonly number[]) =>
    indexes.flatMap((index): Entry[] => (events[index] ? [[index, events[index]]] : []));
  let hasSent = false;
  let failedRequests = 0;
  let outage: string | undefined;

  /** @returns the accepted events, if a subscriber's handler must be told of them */
  async function sendBatch(indexes: readonly number[]) {
    if (outage !== undefined) return [];
    const entries = toEntries(indexes);
    const messages = entries.map((entry) => toMessage(entry, sending));
    const outcomes = await sendToQueue(sqs, queueUrl, messages, timeLeft);
    const accepted: { readonly event: OutgoingEvent; readonly messageId: string }[] = [];
    let errorOfQueue: string | undefined;
    for (const [position, [index, event]] of entries.entries()) {
      const outcome = outcomes[position];
      if (outcome?.kind === "sent") {
        isSent[index] = true;
        accepted.push({ event, messageId: outcome.messageId });
        continue;
      }
      const error = outcome?.error ?? "SQS gave no result";
      const { count = 0, wasTooLong = false } = failures.get(index) ?? {};
      failures.set(index, { count: count + 1, error, wasTooLong: wasTooLong || isTooLong(error) });
      // Many messages that SQS refuses for their content must not keep the valid ones from being sent.
      if (!isFaultOfMessage(error)) errorOfQueue = error;
    }
    hasSent ||= accepted.length > 0;
    failedRequests = accepted.length === 0 && errorOfQueue ? failedRequests + 1 : 0;
    if (failedRequests >= FAILED_REQUESTS_OF_AN_OUTAGE) outage = errorOfQueue;
    return handlerRun ? accepted : [];
  }

  const batches = inBatches(round, {
    maxEntries: limits.queueBatchEntries,
    maxBytes: limits.queueMessageBytes,
    bytesOf: (index) => (events[index] ? messageBytes(events[index]) : 0),
  });
  // A FIFO queue keeps the order in which the batches arrive.
  const accepted = await pMap(batches, sendBatch, { concurrency: fifo ? 1 : limits.concurrency });
  // Report in the order of the call, not of SQS's responses. The subscriber's claim lists only the
  // first follow-ups, and those of a retry are compared with that list.
  for (const { event, messageId: message_id } of accepted.flat()) {
    const { eventId: event_id, eventType: event_type, isStamped = false } = event;
    handlerRun?.onSent(
      { event_id, event_type, message_id, ...(component && { component }) },
      isStamped,
    );
  }
  return { hasSent, outage };
}

function toMessage(
  [index, event]: Entry,
  { id, fifo, handlerRun, failures }: Sending,
): OutgoingMessage {
  const mayAddCause = handlerRun && !failures.get(index)?.wasTooLong;
  const attributesWithCause = mayAddCause ? buildFollowUpAttributes(event, handlerRun) : undefined;
  if (!attributesWithCause)
    handlerRun?.warn({ code: "follow_up_without_depth", type: event.eventType });
  if (handlerRun?.depth === "unknown") handlerRun.warn({ code: "depth_unknown" });
  return {
    body: event.body,
    messageAttributes: attributesWithCause ?? event.messageAttributes,
    hasDepth: attributesWithCause !== undefined && handlerRun?.depth !== "unknown",
    // On a standard queue, a group is a tenant of SQS's fair queues. The default group is the event
    // id, which is not a tenant.
    groupId: fifo || event.hasOwnGroup ? event.group : undefined,
    // This is not the event id: SQS would then drop a message with that id and other content, which
    // must become a dead letter. This id drops only the retries of this call. The consumer skips
    // all other copies.
    deduplicationId: `${id}-${index}`,
    delaySeconds: event.delaySeconds,
  };
}
