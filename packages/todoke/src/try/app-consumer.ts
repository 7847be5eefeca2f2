// The consumer of `tryApp`: it delivers each message of the queue, publishes the notifications, and
// puts the timers on the agenda.
import { randomUUID } from "node:crypto";
import { type Refusal, requestedPauseOf } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { checkCommits, type SenderDatabase } from "@todoke/core/consumer/commits";
import type { ReceivedEvent } from "@todoke/core/consumer/content";
import { applyFindings, toEntry } from "@todoke/core/consumer/entry";
import { toTimerMessage, type WaitingTimer } from "@todoke/core/inbox/timer";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import { createRetry, type Retry } from "@todoke/core/recording/outcome";
import { computeNotBefore } from "@todoke/core/retrying/delays";
import type { QueueSender } from "@todoke/core/sending/send";
import { trialQueue } from "@todoke/core/sending/trial-queue";
import type { Agenda } from "./agenda.ts";
import {
  type Delivery,
  findDelayFault,
  planDelay,
  planRetry,
  planWait,
  toNextDelivery,
  toRecord,
} from "./app-retries.ts";
import { type ConsumerSettings, openTestConsumer, startInvocation } from "./test-consumer.ts";
import type { TestTables } from "./test-tables.ts";
import {
  type AnyTried,
  EventRefused,
  type TriedNotification,
  toRefusedEvent,
} from "./tried-event.ts";

/** `rolled_back`: it was sent with `tx`, and that transaction has not committed. */
export type AppEvent = { readonly at: Date } & (AnyTried | { readonly outcome: "rolled_back" });

interface Settings extends Omit<ConsumerSettings, "clock"> {
  readonly database: SenderDatabase | undefined;
  readonly agenda: Agenda;
  readonly queue: QueueSender;
  readonly publish: (notification: TriedNotification) => void;
  readonly onEvent: (event: AppEvent) => void;
}

/** @returns a function that puts a message into the queue, and returns its id */
export async function openAppConsumer(
  tables: TestTables,
  settings: Settings,
): Promise<(message: QueueMessage, delaySeconds?: number) => string> {
  const { database, agenda, queue, publish, onEvent } = settings;
  const prepareBatch = await openTestConsumer(tables, { ...settings, clock: agenda.now });

  function enqueue(message: QueueMessage, at: number, timer?: WaitingTimer): string {
    const sentAt = timer ? Math.max(at, agenda.now()) : agenda.now();
    const delivery = { messageId: randomUUID(), sentAt, at, attempt: 1 };
    agenda.add({ at, ...(timer && { timer }), run: () => deliver(message, delivery) });
    return delivery.messageId;
  }

  // On AWS, a definition can send only to another component, which it must name.
  const deliver = (message: QueueMessage, delivery: Delivery): Promise<boolean> =>
    trialQueue.run(
      (to) => (to === undefined ? undefined : queue),
      () => recordMessage(message, delivery),
    );

  async function recordMessage(message: QueueMessage, delivery: Delivery): Promise<boolean> {
    const now = agenda.now();
    const report = (event: AnyTried | { readonly outcome: "rolled_back" }) =>
      onEvent({ ...event, at: new Date(now) });
    const arrival = { record: toRecord(message, delivery), time: now };
    let hasRecorded = false;
    let next: NextDelivery | undefined;
    let error: Error | undefined;

    for (const { received, record } of await prepareBatch([arrival])) {
      const uncommitted = await findUncommitted(received, database);
      if (uncommitted === "rolled_back") {
        report({ outcome: uncommitted });
        continue;
      }
      const result = uncommitted ? { retry: uncommitted } : await record();
      const tried = "retry" in result ? result.retry : result.event;
      if ("why" in tried || tried.outcome === "refused") {
        const { eventId = "without an id", eventType = "unknown type" } = toEntry(received);
        const where = `The event ${eventId} (${eventType}) at ${isoTime(now)}`;
        const decision = decideAfterFailure(tried, delivery, now, where);
        if ("reason" in decision) {
          report(toRefusedEvent(decision));
          error ??= new EventRefused(decision, await tables.rows(), `${where} is refused as `);
        } else {
          next ??= decision;
          error ??= decision.error;
        }
        continue;
      }
      report(tried);
      if (tried.outcome !== "recorded") continue;
      hasRecorded = true;
      if (tried.notification) publish(tried.notification);
      for (const timer of ("timers" in result && result.timers) || [])
        enqueue(toTimerMessage(timer), Date.parse(timer.dueAt), timer);
    }
    if (next) {
      const again = toNextDelivery(delivery, next.at, next.waitError !== undefined, now);
      agenda.add({ at: next.at, waitError: next.waitError, run: () => deliver(message, again) });
    }
    // Only now, so that a test which catches the error can go on as the app would.
    if (error) throw error;
    return hasRecorded;
  }

  return (message, delaySeconds = 0) => enqueue(message, agenda.now() + delaySeconds * 1_000);
}

/** @returns undefined unless the event was sent with `tx`, and its commit is not confirmed */
async function findUncommitted(
  received: ReceivedEvent,
  database: SenderDatabase | undefined,
): Promise<Retry | "rolled_back" | undefined> {
  const entry = toEntry(received);
  const deadLetters = { findCommits: async () => new Set<string>() };
  applyFindings(
    await checkCommits([entry], { database, deadLetters, timeLeft: startInvocation() }),
  );
  const { stamp, committedStamp, outcome } = entry;
  if (stamp === undefined || committedStamp !== undefined) return undefined;
  if (outcome?.kind === "given-back") return outcome;
  if (outcome?.kind !== "refused") return undefined;
  return outcome.reason === "rolled_back"
    ? "rolled_back"
    : createRetry("commit_unknown", outcome.detail);
}

interface NextDelivery {
  readonly at: number;
  readonly waitError?: Error;
  /** Set for a failure that the app has not asked for. */
  readonly error?: Error;
}

/**
 * @param where names the event and the time
 * @returns the next delivery, or why the event becomes a dead letter
 */
function decideAfterFailure(
  failure: Retry | Refusal,
  delivery: Delivery,
  now: number,
  where: string,
): NextDelivery | Refusal {
  const { thrown } = failure;
  const cause = thrown && { cause: thrown.error };
  const detail = "why" in failure ? (failure.error ?? failure.why) : failure.detail;
  function wait(refusal: Refusal, seconds = 0): NextDelivery | Refusal {
    const at = planWait(delivery, seconds, now);
    const waitError = new Error(`${where} still waits (${refusal.reason}): ${detail}`, cause);
    return at === undefined ? refusal : { at, waitError };
  }
  if (!("why" in failure)) return failure.reason === "row_missing" ? wait(failure) : failure;
  if (failure.why === "not_yet")
    return wait({ reason: "not_yet", detail, thrown }, failure.waitSeconds);
  if (failure.why === "not_committed")
    return wait({ reason: "commit_unknown", detail }, limits.defaultWaitSeconds);
  const pause = requestedPauseOf(thrown?.error);
  if (pause === undefined)
    return { at: planRetry(delivery, now), error: new Error(`${where} fails: ${detail}`, cause) };
  const notBefore = computeNotBefore(pause, now);
  const fault = findDelayFault(delivery, notBefore, now, limits.maxReceives);
  if (fault === undefined) return { at: planDelay(delivery, notBefore, now) };
  return { reason: "delay_too_long", detail: `${fault}. ${detail}`, thrown };
}
