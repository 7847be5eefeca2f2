// A subscriber of `tryApp`: it handles each notification of the topic, with its own inbox.
import { randomUUID } from "node:crypto";
import { WriteRefused } from "@todoke/core/base/errors";
import { isoTime } from "@todoke/core/base/time";
import type { Warnings } from "@todoke/core/diagnostics/warnings";
import { type QueueSender, sendEvents } from "@todoke/core/sending/send";
import { trialQueue } from "@todoke/core/sending/trial-queue";
import { toDeliverySettings } from "@todoke/core/subscriber/delivery";
import { findHandler } from "@todoke/core/subscriber/dispatch";
import {
  type Carrier,
  handleNotification,
  readWithDepth,
  type Subscriber,
} from "@todoke/core/subscriber/subscriber";
import type { Agenda } from "./agenda.ts";
import {
  type Delivery,
  findDelayFault,
  planDelay,
  planRetry,
  planWait,
  toNextDelivery,
} from "./app-retries.ts";
import { startInvocation } from "./test-consumer.ts";
import { openSubscriberInbox, type TestSubscriber } from "./test-subscriber.ts";
import { INBOX, type TestTables } from "./test-tables.ts";
import type { TriedNotification } from "./tried-event.ts";

const { maxAttempts, visibilitySeconds } = toDeliverySettings({});

const isMissingRow = (error: unknown): boolean =>
  error instanceof WriteRefused && error.reason === "row_missing";

interface Settings {
  readonly agenda: Agenda;
  readonly queue: QueueSender;
  readonly warn: Warnings;
}

/**
 * @param index its place in the option `subscribers`
 * @returns a function that puts a notification into the subscriber's queue
 */
export async function openAppSubscriber(
  { on, name: ownName }: TestSubscriber,
  index: number,
  tables: TestTables,
  { agenda, queue, warn }: Settings,
): Promise<(published: TriedNotification) => void> {
  // The name is part of `idempotencyKey`, so two subscribers must not share the default.
  const name = ownName ?? `subscribers[${index}]`;
  const subscriber: Subscriber = {
    ...(await openSubscriberInbox(tables, `${INBOX}${index}`, agenda.now)),
    name,
    warn,
    sendEvents: (events, timeLeft) => sendEvents(events, timeLeft, queue),
  };

  async function deliver(published: TriedNotification, delivery: Delivery): Promise<boolean> {
    const read = readWithDepth(published.body, published.attributes, published.subject);
    const handler = read && findHandler(on, read.notification.eventType);
    if (!handler) return false;
    const { notification, depth } = read;
    const now = agenda.now();
    const check = async (notBefore: string) =>
      findDelayFault(delivery, notBefore, now, maxAttempts);
    const carrier: Carrier = {
      ...delivery,
      depth,
      delaying: { mode: "waits", check },
      moveToUndelivered: async () => undefined,
    };
    const outcome = await trialQueue.run(
      () => queue,
      () => handleNotification(notification, handler, startInvocation(), subscriber, carrier),
    );
    if (outcome.kind === "done" && outcome.warning) warn(outcome.warning);
    if (outcome.kind === "done" || outcome.kind === "skipped") return true;

    const { eventId, eventType } = notification;
    const toError = (verb: string) =>
      new Error(
        `The subscriber ${name} ${verb} ${eventId} (${eventType}) at ${isoTime(now)}: ${outcome.error}`,
        outcome.thrown && { cause: outcome.thrown.error },
      );
    if (outcome.kind === "given-up") throw toError("gives up on");
    function retryAt(at: number, waitError?: Error): void {
      const again = toNextDelivery(delivery, at, waitError !== undefined, now);
      agenda.add({ at, waitError, run: () => deliver(published, again) });
    }
    if (outcome.why === "not_yet" || isMissingRow(outcome.thrown?.error)) {
      const at = planWait(delivery, maxAttempts * visibilitySeconds, now);
      if (at === undefined) throw toError("has waited too long with");
      retryAt(at, toError("still waits with"));
    } else if (outcome.not_before) {
      retryAt(planDelay(delivery, outcome.not_before, now));
    } else {
      // A test that catches the error can go on as the app would.
      retryAt(planRetry(delivery, now));
      throw toError("fails on");
    }
    return false;
  }

  return (published) => {
    const at = agenda.now();
    const delivery = { messageId: randomUUID(), sentAt: at, at, attempt: 1 };
    agenda.add({ at, run: () => deliver(published, delivery) });
  };
}
