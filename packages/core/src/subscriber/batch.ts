// A subscriber's batch from its receive to its response to SQS. Lambda and the lab's explorer both
// run `createBatchHandler`. So add new work at the end of a batch here: the explorer then
// interrupts it too.
//
// For each batch, the handler:
// 1. stores the subscriber's name, and retries the whole batch if a deploy has changed it,
// 2. dispatches each notification, in order within a FIFO group,
// 3. sets the pauses of the retries, writes their rows, and reports errors and progress.
import pMap from "p-map";
import { limits } from "../base/limits.ts";
import type { InvocationTime, TimeLeft } from "../base/time.ts";
import { type OnError, reportErrors } from "../diagnostics/on-error.ts";
import { readLabel } from "../messages/attributes.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { isResent } from "../messages/resent.ts";
import { kinds } from "../ops/kinds.ts";
import type { LazySqs } from "../retrying/client.ts";
import { createDelayCheck } from "../retrying/delays.ts";
import type { RetryPolicy } from "../retrying/policy.ts";
import { type EndOfBatch, type RetryingEvent, retryLater } from "../retrying/retry-later.ts";
import { createRetryRows, isWantedBy, toRetryRow } from "../retrying/rows.ts";
import { createLostWorkReporter, type SentTimes } from "../telemetry/lost-work.ts";
import { createProgressReporter } from "../telemetry/progress.ts";
import { createNameCheck, type SubscriberName } from "../telemetry/subscriber-names.ts";
import type { Delaying } from "./delay.ts";
import { toDeliverySettings } from "./delivery.ts";
import {
  type Dispatcher,
  dispatch,
  findHandler,
  type Handled,
  listHandledTypes,
  toAppErrors,
} from "./dispatch.ts";
import { moveToUndelivered } from "./give-up.ts";
import { type Carrier, readWithDepth } from "./subscriber.ts";
import { createTimeBudget } from "./time-budget.ts";
import { noteUnstarted } from "./unstarted.ts";

export interface BatchContext extends Dispatcher {
  readonly sqs: LazySqs;
  /** The name of Ops. Undefined for a subscriber that has no link to it. */
  readonly opsTable: string | undefined;
  /** The name that the app has passed to `subscribe`. @default `name` */
  readonly functionName?: string | undefined;
  /**
   * Lists the subscribers that this Lambda function has created at its start. It returns undefined
   * if one was created during an invocation, because the list may then be incomplete.
   */
  readonly created?: () => readonly SubscriberName[] | undefined;
  /** Undefined for a queue that the app has made. */
  readonly retryPolicy: RetryPolicy | undefined;
  readonly onError?: OnError | undefined;
}

interface Delivery extends Pick<Handled, "notification">, Pick<Carrier, "depth"> {
  readonly record: QueueRecord;
  /**
   * The subscriber's name, if it has a handler for the type. All subscribers of a function share a
   * message's retry row.
   */
  readonly wantedBy?: string | undefined;
}

const CRASHED = {
  kind: "given-back",
  why: "handler_failed",
  error: "The function crashed or timed out during the last attempt. Read its last log lines",
} as const;

/** Under the new name, the subscriber would find no receipt, and handle each copy again. */
const toRenamedOutcome = (before: string, after: string): Handled["outcome"] => ({
  kind: "given-back",
  why: "handler_failed",
  error: `The subscriber's name has changed from ${before} to ${after}, so it would handle earlier events again. Its notifications wait until you change the name back. If you want the new name, see "Rename a subscriber" in docs/procedures.md`,
  facts: { mistake: true },
});

/**
 * Call this once in a process, because the reporters remember when they last wrote.
 *
 * @returns the function for each batch. Its `failed` has the messages that SQS must deliver again.
 */
export function createBatchHandler(options: BatchContext) {
  const { opsTable, clock, onError } = options;
  const ops = opsTable === undefined ? undefined : { ...options, tables: { Ops: opsTable } };
  const subscriberName = { name: options.name, inbox: options.tableName };
  const reportProgress = ops && createProgressReporter(ops);
  const checkName = ops && createNameCheck(subscriberName, ops);
  const retryRows = ops && createRetryRows(ops);
  const lostWork = ops && createLostWorkReporter(ops, options.functionName ?? options.name);
  const context = { ...options, ...(lostWork && { warn: lostWork.beside(options.warn) }) };
  const { warn } = context;
  return async (records: readonly QueueRecord[], time: InvocationTime): Promise<EndOfBatch> => {
    const { timeLeft } = time;
    const receivedAt = clock();
    // The function is not told its timeout, but nearly all of it is left here.
    const { visibilitySeconds } = toDeliverySettings({
      timeoutSeconds: Math.ceil(timeLeft() / 1_000),
    });
    // A queue that the app has made may allow few receives, which quick retries would use up.
    const retryPolicy: RetryPolicy = context.retryPolicy ?? {
      isQuick: false,
      pauseSeconds: visibilitySeconds,
      maxAttempts: limits.maxReceives,
      isAssumed: true,
    };
    const retryContext = { ...context, retryPolicy, retryRows };
    const checkDelay = createDelayCheck(retryContext, timeLeft);
    const deliveries = records.map((record) => toDelivery(record, context));
    lostWork?.beginBatch(collectSentTimes(deliveries));
    const progressRow = records[0] && kinds.subscriberProgress.row(records[0].eventSourceARN);
    const checkOwnName = () =>
      progressRow && checkName?.(progressRow, context.created?.(), timeLeft);
    const nameCheck = await checkOwnName();
    if (nameCheck?.kind === "renamed") {
      const outcome = toRenamedOutcome(nameCheck.before, options.name);
      const refused = deliveries.map((delivery) => ({ ...delivery, outcome }));
      for (const delivery of refused) context.log(delivery);
      const end = createEndOfBatch(refused, receivedAt);
      await retryLater(end, timeLeft, retryContext);
      return end;
    }

    async function deliver(delivery: Delivery): Promise<Handled["outcome"]> {
      const { record, notification, depth } = delivery;
      let hasCrashRow = false;
      const carrier: Carrier = {
        messageId: record.messageId,
        attempt: receiveCount(record) || 1,
        depth,
        // A message of `notificationEvent` has no receipt handle, and no queue that could hide it.
        delaying: record.receiptHandle
          ? { mode: chooseDelayMode(record, retryPolicy), check: (at) => checkDelay(record, at) }
          : undefined,
        isRepeated: receiveCount(record) > 1 || isResent(record),
        hadHandler:
          ops && receiveCount(record) > 1
            ? () => isWantedBy(options.name, toRecordRetryRow(record), timeLeft, ops)
            : undefined,
        moveToUndelivered: (error, reason, facts) =>
          moveToUndelivered(record, error, timeLeft, context.sqs, reason, facts),
        async reportCrash() {
          hasCrashRow = true;
          const crashed = createEndOfBatch([{ ...delivery, outcome: CRASHED }], receivedAt);
          await Promise.all([
            // The message keeps its pause, because its handler is about to run.
            retryLater({ ...crashed, failed: [] }, timeLeft, retryContext),
            // The rest of its FIFO group gets no turn if the process crashes again. See the other
            // call of `noteUnstarted` below.
            noteUnstarted(
              pickWantedNotifications(findLaterInGroup(delivery, deliveries)),
              timeLeft,
              context,
            ),
          ]);
        },
      };
      const outcome = await dispatch(notification, carrier, time, context);
      // Remove the row now, and not at the end of the batch. If another message causes the crashes,
      // the batch never reaches its end.
      if (hasCrashRow && outcome.kind !== "given-back")
        await retryRows?.remove([toRecordRetryRow(record)], timeLeft);
      if (outcome.kind === "done" && outcome.warning && notification) {
        const { eventId, eventType: type } = notification;
        lostWork?.note(outcome.warning, { type, eventId });
      }
      return outcome;
    }
    const handled = await handleInGroups(deliveries, timeLeft, deliver);
    for (const delivery of handled) if (delivery.outcome === POSTPONED) context.log(delivery);

    // The result is final. No task below may throw or use up the time: SQS would deliver the whole
    // batch again.
    const end = createEndOfBatch(handled, receivedAt);
    const appErrors = handled.flatMap((delivery) => {
      const willRetry =
        delivery.outcome.kind === "given-back" &&
        receiveCount(delivery.record) < retryPolicy.maxAttempts;
      return toAppErrors(delivery, willRetry);
    });
    const progress = {
      finished: handled.flatMap((delivery) =>
        delivery.outcome.kind === "given-back" ? [] : delivery.record,
      ),
      givenUp: handled.filter(({ outcome }) => outcome.kind === "given-up").length,
      retrySeconds: visibilitySeconds,
      handlers: listHandledTypes(context.on) ?? null,
    };
    async function report(): Promise<void> {
      if (!progressRow || progress.finished.length === 0) return;
      // A name that has not been checked may be a new one, and storing it would hide that. But a
      // report without the name stops the check for missed notifications until the next batch. So a
      // check that has failed, for example at a slow cold start, gets a second try.
      const isStored = (await checkOwnName())?.kind === "stored";
      const name = isStored ? { name: subscriberName } : {};
      await reportProgress?.(progressRow, { ...progress, ...name }, timeLeft);
    }
    await Promise.all([
      retryLater(end, timeLeft, retryContext),
      // Notifications that did not get their turn get a released claim. If a deploy then removes
      // their handler, that claim shows that they are unfinished.
      noteUnstarted(pickWantedNotifications(handled.filter(isUnstarted)), timeLeft, context),
      reportErrors(appErrors, onError, timeLeft, warn),
      report(),
      lostWork?.save(timeLeft),
    ]);
    return end;
  };
}

/** A message with a label has been in the undelivered queue, and was moved back with SQS's own redrive. */
function chooseDelayMode(record: QueueRecord, { skipsDelays }: RetryPolicy): Delaying["mode"] {
  if (skipsDelays) return "skips";
  return isResent(record) || readLabel(record.messageAttributes) ? "resent" : "waits";
}

/** A notification that an operator has sent again has a new time in SQS, but can be of any age. */
const collectSentTimes = (deliveries: readonly Delivery[]): SentTimes =>
  new Map(
    deliveries.map(({ record, notification }) => [
      notification?.eventId,
      isResent(record) ? 0 : Number(record.attributes.SentTimestamp) || 0,
    ]),
  );

function toDelivery(record: QueueRecord, { on, name }: Dispatcher): Delivery {
  const texts = Object.entries(record.messageAttributes).map(([key, attribute]) => [
    key,
    attribute.stringValue,
  ]);
  const { notification, depth } = readWithDepth(record.body, Object.fromEntries(texts)) ?? {};
  const hasHandler = notification && findHandler(on, notification.eventType);
  return { record, notification, depth, wantedBy: hasHandler ? name : undefined };
}

const groupOf = ({ record }: Delivery) => messageGroupOf(record) ?? record;

const findLaterInGroup = (delivery: Delivery, deliveries: readonly Delivery[]): Delivery[] =>
  deliveries
    .slice(deliveries.indexOf(delivery) + 1)
    .filter((other) => groupOf(other) === groupOf(delivery));

const isUnstarted = ({ outcome }: Handled): boolean =>
  outcome.kind === "given-back" && ["behind_a_failure", "out_of_time"].includes(outcome.why);

const pickWantedNotifications = (deliveries: readonly Delivery[]) =>
  deliveries.flatMap(({ notification, wantedBy }) =>
    notification && wantedBy !== undefined ? [notification] : [],
  );

/** The batch had no time left to call the handler. */
const POSTPONED = { kind: "given-back", why: "out_of_time" } as const;

/** @returns an outcome for each delivery, group by group */
export async function handleInGroups(
  deliveries: readonly Delivery[],
  timeLeft: TimeLeft,
  handle: (delivery: Delivery) => Promise<Handled["outcome"]>,
): Promise<(Delivery & Handled)[]> {
  const budget = createTimeBudget(timeLeft);
  const tryToHandle = async (
    delivery: Delivery,
    previous?: Handled,
  ): Promise<Handled["outcome"]> => {
    // The rest of a FIFO group must not overtake a message that is retried.
    if (previous?.outcome.kind === "given-back")
      return { kind: "given-back", why: "behind_a_failure" };
    if (!budget.hasTimeForNext()) return POSTPONED;
    return budget.spend(() => handle(delivery));
  };
  const handleInOrder = async (group: readonly Delivery[]) => {
    const handled: (Delivery & Handled)[] = [];
    for (const delivery of group)
      handled.push({ ...delivery, outcome: await tryToHandle(delivery, handled.at(-1)) });
    return handled;
  };
  const groups = Map.groupBy(deliveries, groupOf);
  // All groups of a batch start at once. Otherwise slow failures could use up the time in each
  // delivery, and a notification behind them would become undelivered without one try.
  return (await pMap(groups.values(), handleInOrder, { concurrency: limits.batchSize })).flat();
}

const toRecordRetryRow = ({ eventSourceARN, messageId }: QueueRecord) =>
  toRetryRow({ queueArn: eventSourceARN }, messageId);

/** @param receivedAt epoch milliseconds */
export function createEndOfBatch(
  handled: readonly (Delivery & Handled)[],
  receivedAt: number,
): EndOfBatch {
  const retrying = handled.flatMap((delivery): RetryingEvent | [] => {
    const { record, notification, outcome, wantedBy } = delivery;
    if (outcome.kind !== "given-back") return [];
    const { why, error, thrown } = outcome;
    // After an early delivery, the row keeps the reason and the error of the last attempt.
    const isEarly = why === "delayed";
    const reason = isEarly ? "handler_failed" : why;
    const facts = "facts" in outcome ? outcome.facts : undefined;
    return {
      row: toRecordRetryRow(record),
      record,
      eventId: notification?.eventId,
      eventType: notification?.eventType,
      wantedBy,
      reason,
      // `claimed` means only that another delivery has the claim. The row then keeps the last real
      // error, for the case that the notification becomes undelivered.
      error: reason === "claimed" ? undefined : error,
      facts: outcome === CRASHED ? { case: "crashed" } : facts,
      thrown,
      notBefore: "not_before" in outcome ? outcome.not_before : undefined,
      isEarly,
    };
  });
  const finished = handled.filter(
    ({ record, outcome }) => outcome.kind !== "given-back" && receiveCount(record) > 1,
  );
  return {
    receivedAt,
    failed: retrying.map(({ record }) => record),
    retrying,
    finishedRows: finished.map(({ record }) => toRecordRetryRow(record)),
  };
}
