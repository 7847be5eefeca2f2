// A resend sends undelivered notifications to the queues of their subscribers. They do not pass the
// topic, so neither its filters nor its deduplication apply.
import { closed, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { sendToQueue } from "@todoke/core/messages/queue";
import { markResent } from "@todoke/core/messages/resent";
import { saveResendTime } from "@todoke/core/ops/subscribers";
import type { OperationsContext } from "../base/context.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { readReceipts } from "../events/events.ts";
import { type Action, changeRows, type Rows, sendRows } from "./dead-letters.ts";
import {
  type Forecast,
  type Former,
  MAY_RUN,
  type PageForecast,
  readSubscriberReactions,
  toEventName,
  toEventNameKey,
} from "./forecast.ts";
import { findFormerSubscribers } from "./former-subscribers.ts";
import type { Worker } from "./worker.ts";

/**
 * A row has only the name of its subscriber. If the notification went to another subscriber with
 * that name, the row would be closed, and its own subscriber would never get it.
 *
 * @returns undefined if no queue has this name, or two subscribers share it
 */
function findRecipient(subscriber: string, subscriptions: readonly Subscription[]) {
  const [first, second] = subscriptions.filter(
    ({ name, isOfOtherComponent }) => name === subscriber && !isOfOtherComponent,
  );
  return first?.queueUrl && !second ? { ...first, queueUrl: first.queueUrl } : undefined;
}

/** The row's event had already expired when the sweeper found that the subscriber had missed it. */
const lacksNotification = ({ error_facts }: DeadLetterRow): boolean =>
  error_facts?.case === "rerun_expired";

/** The job sends before it resolves: after a crash in between, the subscriber gets a copy and skips it. */
export async function startResend(worker: Worker): Promise<Action> {
  const { context } = worker;
  const subscriptions = await listSubscriptions(context);
  return async (rows) => {
    const expired = rows.filter(lacksNotification);
    if (expired.length > 0)
      await changeRows(expired, worker, (row) => ["not_sent", row, "event_expired"]);
    const sendable = rows.filter((row) => !lacksNotification(row));
    for (const [subscriber, subscriberRows] of Map.groupBy(
      sendable,
      (row) => row.subscriber ?? "",
    )) {
      const target = findRecipient(subscriber, subscriptions);
      // The rows are closed before the subscriber has handled anything. This time tells the overview
      // that the work is still open. It is written first, so that the subscriber's next report is later.
      if (target?.own) await saveResendTime(target.endpoint, context.clock(), context);
      const whyNotSent = target ? await send(subscriberRows, target.queueUrl, worker) : "no_queue";
      await changeRows(subscriberRows, worker, (row, entry) =>
        whyNotSent
          ? ["not_sent", row, whyNotSent]
          : ["sent", closed(row, { ...entry, action: "sent" })],
      );
    }
  };
}

/** @returns why the queue refuses them, if it does. A transient error is thrown, for the next worker. */
async function send(rows: Rows, queueUrl: string, worker: Worker): Promise<string | undefined> {
  try {
    await sendRows(rows, queueUrl, worker, (batch) => {
      const copies = batch.map(({ row: _, message, ...ids }) => ({
        ...markResent(message),
        ...ids,
      }));
      return sendToQueue(worker.context.sqs, queueUrl, copies, worker.timeLeft);
    });
    return undefined;
  } catch (error) {
    if (/QueueDoesNotExist|NonExistentQueue/.test(String(error))) return "no_queue";
    if (/AccessDenied/.test(String(error))) return "access_denied";
    throw error;
  }
}

export async function forecastResend(
  rows: readonly DeadLetterRow[],
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<PageForecast> {
  const sendable = rows.filter((row) => !lacksNotification(row));
  const forecasts = rows
    .filter(lacksNotification)
    .map((): Forecast => ({ event_type: "", job: "not_found", deliveries: [] }));
  const former: Former[] = [];
  for (const [subscriber, subscriberRows] of Map.groupBy(sendable, (row) => row.subscriber ?? "")) {
    const target = findRecipient(subscriber, subscriptions);
    const events = subscriberRows.flatMap((row) => findEventName(row) ?? []);
    const reactionTo = target && (await readSubscriberReactions(target, events, context));
    const seenKeys = new Set<string>();
    const forecastDelivery = (row: DeadLetterRow): c.SubscriberForecast => {
      const event = findEventName(row);
      if (reactionTo === undefined) return "no_queue";
      if (event === undefined) return "unchecked";
      // Each failed copy of a notification has a row. The first that is handled leaves the receipt.
      const isCopy = seenKeys.has(toEventNameKey(event));
      seenKeys.add(toEventNameKey(event));
      return isCopy && reactionTo(event) === "gets" ? "handled" : reactionTo(event);
    };
    for (const row of subscriberRows) {
      const deliveries = [{ subscriber, forecast: forecastDelivery(row) }];
      forecasts.push({
        event_type: row.event_type ?? "",
        job: target ? "sent" : "left_out",
        deliveries,
      });
    }
    const atRisk = subscriberRows.filter((row) => {
      const event = findEventName(row);
      return event && reactionTo && MAY_RUN.includes(reactionTo(event));
    });
    const recorded = await readRecordedEvents(atRisk, context);
    former.push(...(await findFormerSubscribers(recorded, subscriber, subscriptions, context)));
  }
  return { forecasts, former };
}

function findEventName({
  event_id: eventId,
  event_type: eventType,
  event_id_guessed,
}: DeadLetterRow) {
  return eventId && eventType && !event_id_guessed ? { eventId, eventType } : undefined;
}

/**
 * Lists each event of these rows once. The time is from the event's receipt. An event of another
 * component has no receipt, and gets the row's `sent_at`.
 */
async function readRecordedEvents(rows: readonly DeadLetterRow[], context: OperationsContext) {
  const receipts = await readReceipts(
    rows.flatMap((row) => row.event_id ?? []),
    context,
  );
  const times = new Map(
    receipts.map((receipt) => [toEventNameKey(toEventName(receipt)), receipt.recorded_at]),
  );
  const events = rows.map(({ event_id = "", event_type, sent_at }) => {
    const key = toEventNameKey(toEventName({ event_id, event_type }));
    return [key, { event_id, event_type, recorded_at: times.get(key) ?? sent_at }] as const;
  });
  return [...new Map(events).values()];
}
