import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { sleep, type TimeLeft } from "@todoke/core/base/time";
import type { EventType } from "@todoke/core/definition/event";
import { endProcess, mayBeBroken } from "@todoke/core/hooks/background-errors";
import { assertTextBodies } from "@todoke/core/messages/message";
import { messageGroupOf } from "@todoke/core/messages/message-group";
import { kinds } from "@todoke/core/ops/kinds";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { deliveryOf } from "@todoke/core/subscriber/delivery";
import {
  type HandlerContext,
  handleNotification,
  type NotificationHandler,
  type NotificationHandlers,
  type ReceivedNotification,
  readNotification,
  type Subscriber,
  type SubscriberOutcome,
} from "@todoke/core/subscriber/subscriber";
import { createTimeBudget } from "@todoke/core/subscriber/time-budget";
import { PROBE_REACHED, type Probe, type Reach, readProbe } from "@todoke/core/telemetry/probe";
import { createProgressReporter } from "@todoke/core/telemetry/progress";
import { type SubscriberFailure, saveSubscriberFailures } from "@todoke/core/telemetry/signals";
import type {
  Context,
  SNSEvent,
  SNSEventRecord,
  SQSBatchResponse,
  SQSEvent,
  SQSRecord,
} from "aws-lambda";
import pMap from "p-map";
import { detailFields, log, logWarnings } from "./log.ts";
import { optional, reachBusinessTables, reachQueue, reachTable } from "./reach.ts";
import { sendToComponent } from "./send.ts";
import { component, ownQueueUrl, subscriberOpsTable, tableKeys } from "./settings.ts";

export interface SubscriberOptions<Events extends readonly EventType[]> {
  /** Part of the key of each receipt. If you change it, earlier events are no longer recognised. */
  readonly name: string;
  /** The deployed name of the table for its receipts. The partition key is `event_id`. */
  readonly inbox: string;
  /** One handler for all events, or one per event type. Types without a handler are skipped. */
  readonly on: Handler | NotificationHandlers<Events, HandlerContext>;
}

type Handler = NotificationHandler<unknown, HandlerContext>;

/** The options of each handler that `createSubscriber` has made, for `trySubscriber`. */
export const optionsOfHandlers = new WeakMap<object, Pick<SubscriberOptions<[]>, "name" | "on">>();

/**
 * Creates the Lambda handler of a subscriber that skips duplicates. It works behind an SQS queue (with
 * SNS's envelope or raw), or subscribed directly to the topic.
 *
 * @example
 * export const handler = createSubscriber<typeof events>({
 *   name: "points",
 *   inbox: Resource.PointsInbox.name,
 *   on: { "invoice.paid": (_, { once }) => once([Balance.update({ customerId: "points" }).add({ yen: 10 })]) },
 * });
 */
export function createSubscriber<Events extends readonly EventType[]>({
  name,
  inbox: tableName,
  on,
}: SubscriberOptions<Events>): (
  event: SQSEvent | SNSEvent,
  context: Context,
  /** Never called. A wrapper may pass it on. */
  callback?: unknown,
) => Promise<SQSBatchResponse> {
  const dynamodb = new DynamoDBClient();
  const inbox = { dynamodb, tableName, tableKeys, sleep, random: Math.random, clock: Date.now };
  const sql = { ...inbox, component: `${component}/subscribers`, claimed: true };
  const subscriber: Subscriber = {
    ...inbox,
    name,
    recorder: withSql(createRecorder(inbox), sql),
    warn: logWarnings(name),
    sendEvents: (events, timeLeft, to) => sendToComponent(events, timeLeft, to, ownQueueUrl),
  };

  const ops = subscriberOpsTable && { ...inbox, tableName: subscriberOpsTable };
  const reportProgress = ops && createProgressReporter(ops);

  const handle = async (
    record: NotificationRecord,
    timeLeft: TimeLeft,
  ): Promise<SubscriberOutcome> => {
    const notification = notificationOf(record);
    let outcome = NOT_FROM_TODOKE;
    if (notification) {
      const handler = handlerOf(on, notification.eventType);
      if (handler === undefined) return { kind: "skipped" };
      outcome = await handleNotification(notification, handler, timeLeft, subscriber);
    }
    const { kind, ...details } = outcome;
    const names = { event_id: notification?.eventId, event_type: notification?.eventType };
    log(name, kind === "given-back" || "warning" in outcome ? "WARN" : "INFO", kind, {
      outcome: kind,
      ...names,
      ...detailFields(details),
    });
    return outcome;
  };

  const lambdaHandler = async (event: SQSEvent | SNSEvent, context: Context) => {
    const probe = readProbe(event);
    if (probe?.identify) throw new Error(PROBE_REACHED);
    if (probe) return { batchItemFailures: [], reach: await reachAll(probe, dynamodb, tableName) };
    const timeLeft = () => context.getRemainingTimeInMillis();
    const wasSuspect = mayBeBroken();
    const records: readonly NotificationRecord[] = event.Records;
    assertTextBodies(records.map((one) => ("Sns" in one ? one.Sns.Message : one.body)));
    for (const record of records.filter((one) => "Sns" in one)) {
      const outcome = await handle(record, timeLeft);
      if (outcome.kind !== "given-back") continue;
      if (wasSuspect) await endProcess();
      // SNS invokes asynchronously. Lambda retries twice, but only after an exception.
      throw new Error(outcome.error);
    }

    // The function is not told its timeout, but nearly all of it is left here.
    const { visibilitySeconds } = deliveryOf({ timeoutSeconds: Math.ceil(timeLeft() / 1_000) });
    const budget = createTimeBudget(timeLeft);
    const retried: SQSRecord[] = [];
    const failed: SQSRecord[] = [];
    const postponed: SQSRecord[] = [];
    const failures: SubscriberFailure[] = [];
    const handleInOrder = async (group: readonly SQSRecord[]) => {
      for (const [index, record] of group.entries()) {
        if (!budget.hasTimeForNext()) {
          logPostponed(name, record);
          postponed.push(record);
          retried.push(...group.slice(index));
          return;
        }
        const outcome = await budget.spend(() => handle(record, timeLeft));
        if (outcome.kind !== "given-back") continue;
        const { messageId, eventSourceARN: queueArn } = record;
        if (!outcome.claimed) failures.push({ ...outcome, messageId, queueArn });
        failed.push(record);
        // The rest of a FIFO group must not overtake it.
        retried.push(...group.slice(index));
        return;
      }
    };
    const messages = records.filter((one) => "messageId" in one);
    const groups = Map.groupBy(messages, (record) => messageGroupOf(record) ?? record);
    // All groups of a batch start at once. Otherwise slow failures could use up the time in each
    // delivery, and a notification behind them would become undelivered without one try.
    await pMap(groups.values(), handleInOrder, { concurrency: limits.batchSize });
    if (ops && reportProgress && messages[0]) {
      const row = kinds.subscriberProgress.row(messages[0].eventSourceARN);
      const finished = messages.filter((record) => !retried.includes(record));
      const progress = { finished, failed, postponed, retrySeconds: visibilitySeconds };
      await Promise.all([
        saveSubscriberFailures(failures, timeLeft, ops, visibilitySeconds),
        reportProgress(row, progress, timeLeft),
      ]);
    }
    if (wasSuspect && failures.length > 0) await endProcess();
    return { batchItemFailures: retried.map(({ messageId }) => ({ itemIdentifier: messageId })) };
  };
  optionsOfHandlers.set(lambdaHandler, { name, on });
  return lambdaHandler;
}

/** It is no failure of the subscriber, so the line has no `error`. */
function logPostponed(service: string, record: SQSRecord): void {
  const notification = notificationOf(record);
  log(service, "INFO", "given-back", {
    outcome: "given-back",
    event_id: notification?.eventId,
    event_type: notification?.eventType,
    why: "out_of_time",
  });
}

/** Answers `todoke check`. */
function reachAll({ queueUrl }: Probe, dynamodb: DynamoDBClient, inbox: string): Promise<Reach[]> {
  // Lambda reads the queue with the function's role, but not through the function's network.
  const own = async (url: string) => {
    const found = await reachQueue(url, "take");
    return found.error?.includes("AccessDenied") ? found : { resource: found.resource };
  };
  const all = [
    reachTable(dynamodb, inbox, ["event_id"]),
    ...reachBusinessTables(dynamodb, [inbox]),
    queueUrl && own(queueUrl),
    // These are only for reporting progress to the dashboard, and for `send`.
    subscriberOpsTable &&
      optional(reachTable(dynamodb, subscriberOpsTable, ["kind", "id"], "subscriber probe")),
    ownQueueUrl && optional(reachQueue(ownQueueUrl, "send")),
  ];
  return Promise.all(all.filter((one) => typeof one === "object"));
}

/** @param on the option of `createSubscriber` */
export function handlerOf(on: Handler | object, eventType: string): Handler | undefined {
  // The casts are safe: a notification of this type has the body that its notify() returned.
  if (typeof on === "function") return on as Handler;
  const handlers = on as Readonly<Record<string, Handler | undefined>>;
  return Object.hasOwn(handlers, eventType) ? handlers[eventType] : undefined;
}

type NotificationRecord = SQSRecord | SNSEventRecord;

const NOT_FROM_TODOKE: SubscriberOutcome = {
  kind: "given-back",
  error: "The message has no event_id or event_type attribute, so Todoke did not publish it",
};

function notificationOf(record: NotificationRecord): ReceivedNotification | undefined {
  if ("Sns" in record) {
    const { Message, MessageAttributes, Subject } = record.Sns;
    const values = Object.entries(MessageAttributes).map(([key, { Value }]) => [key, Value]);
    return readNotification(Message, Object.fromEntries(values), Subject ?? undefined);
  }
  const values = Object.entries(record.messageAttributes).map(([key, one]) => [
    key,
    one.stringValue,
  ]);
  return readNotification(record.body, Object.fromEntries(values));
}

/**
 * For tests: the Lambda event with which SQS would deliver a notification.
 *
 * @param copies how many messages of the batch hold this notification
 */
export const notificationEvent = (
  notification: Omit<ReceivedNotification, "subject">,
  copies = 1,
): SQSEvent => ({
  Records: Array.from({ length: copies }, (_, index) => ({
    messageId: `${notification.eventId}-${index + 1}`,
    receiptHandle: "",
    body:
      typeof notification.body === "string" ? notification.body : JSON.stringify(notification.body),
    attributes: {
      ApproximateReceiveCount: "1",
      ApproximateFirstReceiveTimestamp: "0",
      SentTimestamp: "0",
      SenderId: "",
    },
    messageAttributes: {
      event_id: { dataType: "String", stringValue: encodeURIComponent(notification.eventId) },
      event_type: { dataType: "String", stringValue: encodeURIComponent(notification.eventType) },
    },
    md5OfBody: "",
    eventSource: "aws:sqs",
    eventSourceARN: "arn:aws:sqs:us-east-1:000000000000:notifications",
    awsRegion: "us-east-1",
  })),
});

// The name of version 0.1.
export { notificationEvent as noticeEvent };
