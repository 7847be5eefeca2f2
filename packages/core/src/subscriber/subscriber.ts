import { inspect } from "node:util";
import {
  ConditionalCheckFailedException,
  type DynamoDBClient,
  PutItemCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { errorText, WriteRefused } from "../base/errors.ts";
import { isJsonObject, type Json, parseStructure } from "../base/json.ts";
import { abortBefore, type Clock, type Random, type TimeLeft } from "../base/time.ts";
import { toBusinessWrites, type WriteInput } from "../definition/business-write.ts";
import type { EventType } from "../definition/event.ts";
import { fromBusinessWrite, toWrite, type Write } from "../definition/write.ts";
import type { Warn, Warnings } from "../diagnostics/warnings.ts";
import { type PlanOptions, repeatedRowFault } from "../recording/plan.ts";
import type { Recorder } from "../recording/record.ts";
import {
  type SqlEvent,
  type SqlWrite,
  splitWrites,
  UNUSED_TRANSACTION,
  unusedTransactions,
} from "../recording/sql.ts";
import { describeError, type Once, runHandler } from "./handler.ts";

/** The notification of one event, as a subscriber receives it. */
export interface ReceivedNotification<Body = unknown> {
  /** The same in every copy, including one that is republished much later. */
  readonly eventId: string;
  readonly eventType: string;
  readonly subject: string | undefined;
  /** The body that `notify()` returned: a text, or an object with `event_id` and `event_type` added. */
  readonly body: Body;
}

export interface NotificationContext {
  /** `NAME/EVENT_ID`. Pass it to services that accept an idempotency key, such as Stripe. */
  readonly idempotencyKey: string;
  /**
   * Writes rows exactly once, in one transaction with the subscriber's receipt. Call it last: after it
   * succeeds, the handler is never called again for this event.
   *
   * @throws WriteRefused if a row's condition fails, or the database refuses a row. After an
   *   outage it throws too, and the notification is delivered again even if you catch the error.
   */
  once(writes: readonly WriteInput[]): Promise<void>;
}

export type NotificationHandler<Body = unknown> = (
  notification: ReceivedNotification<Body>,
  context: NotificationContext,
) => Promise<unknown>;

/** Handlers by event type. Each `body` has the type that the event's `notify()` returns. */
export type NotificationHandlers<Events extends readonly EventType[]> = {
  readonly [Event in Events[number] as Event["type"]]?: NotificationHandler<
    NonNullable<Event["body"]>
  >;
};

// The names of version 0.1.
export type {
  NotificationContext as NoticeContext,
  NotificationHandler as NoticeHandler,
  NotificationHandlers as NoticeHandlers,
  ReceivedNotification as Notice,
};

export { WriteRefused };

export type SubscriberOutcome =
  /** `warning`: the handler failed after `once` had committed. */
  | { readonly kind: "done"; readonly warning?: string }
  /** An earlier delivery handled it. */
  | { readonly kind: "skipped" }
  /** It must be redelivered: the handler threw, another process has claimed it, or AWS failed. */
  | { readonly kind: "given-back"; readonly error: string };

/** The `error` of a copy that has to wait. It is not a failure of the subscriber. */
export const CLAIMED_ELSEWHERE = "Another copy of this notification is being handled";

/** `tableName` is the subscriber's own inbox, with the partition key `event_id`. */
export interface Subscriber extends PlanOptions {
  /** Part of each key, so that two subscribers can share a table. */
  readonly name: string;
  readonly dynamodb: DynamoDBClient;
  readonly recorder: Pick<Recorder, "record">;
  readonly clock: Clock;
  readonly random: Random;
  readonly warn?: Warnings;
}

/**
 * Claims a notification, calls the handler, and turns the claim into a permanent receipt.
 *
 * A copy that arrives during the claim is retried, and a later one is skipped. Writes made with `once`
 * happen exactly once. Other side effects (email, HTTP) are repeated if the handler or the process
 * fails between the side effect and the receipt.
 *
 * @returns the outcome; it never throws
 */
export async function handleNotification(
  notification: ReceivedNotification,
  handler: NotificationHandler,
  timeLeft: TimeLeft,
  subscriber: Subscriber,
): Promise<SubscriberOutcome> {
  const key = `${subscriber.name}/${notification.eventId}`;
  const { claim, receipt, release } = inboxWrites(key, timeLeft, subscriber);
  const send = async ({ item }: Write) => {
    const options = { abortSignal: abortBefore(timeLeft, 500) };
    if (item.Put) await subscriber.dynamodb.send(new PutItemCommand(item.Put), options);
    if (item.Update) await subscriber.dynamodb.send(new UpdateItemCommand(item.Update), options);
  };

  try {
    await send(claim);
  } catch (error) {
    const exists = error instanceof ConditionalCheckFailedException;
    if (exists && error.Item?.done_at) return { kind: "skipped" };
    return { kind: "given-back", error: exists ? CLAIMED_ELSEWHERE : errorText(error) };
  }

  const warn: Warn = (text) => subscriber.warn?.(text, { type: notification.eventType });
  let hasReceipt = false;
  let outage: Error | undefined;
  const once: Once = async (writes) => {
    const { business, sql } = splitWrites(toBusinessWrites(writes), errorText);
    const event: SqlEvent = {
      ...(sql && { sql: { ...sql, warn, hasChangedInput: watchChanges(notification.body) } }),
      eventId: key,
      eventType: notification.eventType,
      // All notifications of an event are identical, so there is nothing to compare.
      fingerprint: "",
      mismatch: () => undefined,
      writes: [
        receipt,
        ...business.map((write) => fromBusinessWrite(write, subscriber.tableKeys, warn)),
      ],
      redelivered: false,
    };
    const repeated = repeatedRowFault(event.writes);
    if (repeated !== undefined) throw new WriteRefused(repeated);
    const outcome = (await subscriber.recorder.record([[event]], timeLeft)).get(event);
    if (outcome?.kind === "refused") throw new WriteRefused(outcome.detail);
    if (outcome?.kind === "given-back") {
      outage = new Error(outcome.error ?? outcome.why);
      throw outage;
    }
    if (outcome?.kind === "duplicate") {
      const text =
        "once() wrote nothing: it was called before, or another delivery took over. Pass all writes to one call";
      warn(text);
      throw new Error(text);
    }
    hasReceipt ||= outcome?.kind === "recorded";
  };
  try {
    const unused = new Set<SqlWrite>();
    await unusedTransactions.run(unused, () =>
      runHandler((once) => handler(notification, { idempotencyKey: key, once }), once, warn),
    );
    if (unused.size > 0) warn(UNUSED_TRANSACTION);
    // The handler has caught the error. A receipt would now lose the rows.
    if (!hasReceipt && outage) throw outage;
    if (!hasReceipt) await send(receipt);
    return { kind: "done" };
  } catch (error) {
    if (hasReceipt) {
      const warning = `The handler failed after once() had committed, and is not called again. Await all other work, then call once(). ${describeError(error)}`;
      return { kind: "done", warning };
    }
    // If this fails too, the claim expires by itself.
    await send(release).catch(() => undefined);
    return { kind: "given-back", error: describeError(error) };
  }
}

/** @returns a function that says whether the value has changed. A handler can put anything into it. */
function watchChanges(value: unknown): () => boolean {
  const asText = () => inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  const before = asText();
  return () => asText() !== before;
}

/** The item has no TTL, because a kept event can be republished at any time. */
function inboxWrites(key: string, timeLeft: TimeLeft, { tableName, clock, random }: Subscriber) {
  const claim = random().toString(36).slice(2);
  const now = clock();
  const whileClaimed = (UpdateExpression: string, values: object) =>
    toWrite({
      TableName: tableName,
      Key: { event_id: key },
      UpdateExpression,
      ConditionExpression: "claim = :claim",
      ExpressionAttributeValues: { ":claim": claim, ...values },
    });
  return {
    // The claim lasts until Lambda would end this invocation.
    claim: toWrite({
      TableName: tableName,
      Item: { event_id: key, claim, claimed_until: now + timeLeft() },
      ConditionExpression: "attribute_not_exists(event_id) OR claimed_until < :now",
      ExpressionAttributeValues: { ":now": now },
    }),
    // Without `claimed_until`, the condition of every later claim fails.
    receipt: whileClaimed("SET done_at = :now REMOVE claim, claimed_until", { ":now": now }),
    release: whileClaimed("SET claimed_until = :none", { ":none": 0 }),
  };
}

/** The text values of SNS's message attributes. */
export type NotificationAttributes = Readonly<Record<string, string | undefined>>;

/**
 * Reads a notification that comes directly from SNS or through a queue, with SNS's envelope or raw.
 *
 * @returns undefined if it lacks `event_id` or `event_type`, so Todoke did not publish it
 */
export function readNotification(
  text: string,
  attributes: NotificationAttributes,
  subject?: string,
): ReceivedNotification | undefined {
  const { event_id, event_type } = attributes;
  const json = parseStructure(text);
  if (isJsonObject(json) && json.Type === "Notification" && typeof json.Message === "string") {
    const wrapped = isJsonObject(json.MessageAttributes) ? json.MessageAttributes : {};
    const textIn = (one: Json) =>
      isJsonObject(one) && typeof one.Value === "string" ? one.Value : undefined;
    const values = Object.entries(wrapped).map(([name, one]) => [name, textIn(one)]);
    const title = typeof json.Subject === "string" ? json.Subject : undefined;
    const inner = readNotification(json.Message, Object.fromEntries(values), title);
    // A notification's own body may be an envelope that the definition passes on.
    if (event_id === undefined || inner?.eventId === decode(event_id)) return inner;
  }
  if (event_id === undefined || event_type === undefined) return undefined;
  return { eventId: decode(event_id), eventType: decode(event_type), subject, body: json ?? text };
}

/** notification.ts percent-encodes these values. Another publisher may not. */
function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}
