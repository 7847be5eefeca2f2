import { randomUUID } from "node:crypto";
import type { InCall, OrInCall } from "@todoke/core/base/in-call";
import { isJsonObject, parseStructure, stringifyJson } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import type { KnownNames } from "@todoke/core/base/unknown-names";
import type { EventType } from "@todoke/core/definition/event";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { getCurrentHandlerRun } from "@todoke/core/sending/follow-up";
import { parseOutgoingPayload } from "@todoke/core/sending/outgoing-event";
import { SendFailed } from "@todoke/core/sending/send";
import { findHandler } from "@todoke/core/subscriber/dispatch";
import {
  type DeliveredContext,
  handleNotification,
  type ReceivedNotification,
  type Subscriber,
} from "@todoke/core/subscriber/subscriber";
import type { createSubscriber, SubscriberOptions } from "@todoke/lambda/create-subscriber";
import { assertSetupOptions } from "@todoke/lambda/options";
import type { AppClient } from "./app-clients.ts";
import type { Row, RowInput } from "./test-rows.ts";
import { openSubscriberInbox, readSubscriber } from "./test-subscriber.ts";
import { INBOX, type TestInput, withTestTables } from "./test-tables.ts";
import { collectWarnings } from "./test-warnings.ts";

export interface TestNotification {
  readonly eventId: string;
  readonly eventType: string;
  readonly subject?: string | undefined;
  /** What `notify()` returned. An object gets `event_id` and `event_type`, as on the topic. */
  readonly body: unknown;
}

export interface TrySubscriberOptions {
  /** Rows that exist beforehand, as writes, such as `[Balance.put({ … })]`, or an earlier result's `rows`. */
  readonly rows?: readonly RowInput[];
  /** Table declarations by name. @default each table gets the key of the first write to it */
  readonly tables?: Tables;
  /**
   * Your own DynamoDB clients. During this call they use its in-memory tables, also behind ElectroDB or a
   * document client. Any other client reaches the AWS account of your shell.
   */
  readonly clients?: readonly AppClient[];
  /** How often the notification is delivered, one after another. Each retry raises `attempt`. @default 1 */
  readonly deliveries?: number;
  /** SQS refuses every `send` during this many deliveries, from the first on. @default 0 */
  readonly sendFailures?: number;
}

const OPTIONS = {
  rows: true,
  tables: true,
  clients: true,
  deliveries: true,
  sendFailures: true,
} satisfies KnownNames<TrySubscriberOptions>;

export interface SentEvent {
  readonly eventId: string;
  readonly eventType: string;
  /** After JSON, as the consumer's schema gets it. */
  readonly payload: unknown;
  /** Only if `send` got this option. */
  readonly delaySeconds?: number;
}

export interface SubscriberTrial {
  /**
   * The outcome of the last delivery. After `failed`, SQS would deliver again, unless `givenUp` is
   * set.
   */
  readonly outcome: "done" | "skipped" | "failed";
  /** The last delivery threw `GiveUp` or met a mistake, so the notification would be undelivered. */
  readonly givenUp?: true;
  /** One for each delivery that failed. */
  readonly errors: readonly string[];
  /** All DynamoDB rows afterwards, in the order of `once()`. Untouched given rows come last. */
  readonly rows: readonly Row[];
  /** The events of `send`, in order. An event that a retry sent again is there twice. */
  readonly sent: readonly SentEvent[];
  /** Warnings about code that is suspicious but may be intended. They are also printed. */
  readonly warnings: readonly string[];
}

/**
 * Delivers a notification to a subscriber, with its real claim, `remember` and transaction. Each call
 * has its own in-memory DynamoDB, and `send` only collects events. The handler's own calls, such as
 * `fetch`, are not replaced. The calls of its AWS clients are refused, except for those in `clients`.
 *
 * @param subscriber the result of `createSubscriber`, or its options
 * @throws TypeError if the subscriber has no handler for the notification's type
 */
export async function trySubscriber<
  Events extends readonly EventType[],
  Use extends string = "call",
>(
  subscriber:
    | ReturnType<typeof createSubscriber>
    | (Pick<SubscriberOptions<Events, DeliveredContext, InCall<NoInfer<Use>, undefined>>, "on"> & {
        readonly name?: string;
        readonly inbox?: string;
      }),
  notification: TestNotification,
  options: OrInCall<Use, TrySubscriberOptions, TestInput<TrySubscriberOptions>> = {},
): Promise<SubscriberTrial> {
  const { deliveries = 1, sendFailures = 0 } = options;
  checkCount("deliveries", deliveries, 1);
  checkCount("sendFailures", sendFailures, 0);
  const subscriberOptions = readSubscriber("trySubscriber", subscriber);
  assertSetupOptions("trySubscriber", options, OPTIONS);
  const { warn, warnings } = collectWarnings();
  const handler = findHandler(subscriberOptions.on, notification.eventType);
  if (handler === undefined) {
    throw new TypeError(`The subscriber has no handler for "${notification.eventType}" in on.`);
  }
  const errors: string[] = [];
  const sent: SentEvent[] = [];
  return withTestTables(options, async (tables) => {
    const inbox = await openSubscriberInbox(tables, INBOX, Date.now);
    let outcome: SubscriberTrial["outcome"] = "failed";
    let givenUp = false;
    let attempt = 1;
    for (let delivery = 1; delivery <= deliveries; delivery += 1) {
      const sendEvents: Subscriber["sendEvents"] = async (events) => {
        if (delivery <= sendFailures && events.length > 0) {
          const error = "The option sendFailures made SQS refuse";
          const unsent = events.map(({ eventId }, index) => ({ index, eventId, error }));
          throw new SendFailed(unsent, events.length);
        }
        for (const event of events) {
          const { eventId, eventType, delaySeconds } = event;
          sent.push({
            eventId,
            eventType,
            payload: parseOutgoingPayload(event),
            ...(delaySeconds !== undefined && { delaySeconds }),
          });
          // A retry is compared with these follow-ups.
          const followUp = { event_id: eventId, event_type: eventType, message_id: randomUUID() };
          getCurrentHandlerRun()?.onSent(followUp, false);
        }
      };
      // A test has its own timeout, so this time never runs out.
      const timeLeft = () => limits.consumerTimeoutSeconds * 1_000;
      const testSubscriber = { ...inbox, name: subscriberOptions.name ?? "test", warn, sendEvents };
      const result = await handleNotification(
        asReceived(notification),
        handler,
        timeLeft,
        testSubscriber,
        {
          messageId: `message-${delivery}`,
          attempt,
          moveToUndelivered: async () => undefined,
        },
      );
      // After any other result, the next delivery is a new message.
      attempt = result.kind === "given-back" ? attempt + 1 : 1;
      const hasFailed = result.kind === "given-back" || result.kind === "given-up";
      outcome = hasFailed ? "failed" : result.kind;
      givenUp = result.kind === "given-up";
      if (hasFailed && result.error !== undefined) errors.push(result.error);
      if (result.kind === "done" && result.warning) warn(result.warning);
    }
    return {
      outcome,
      ...(givenUp && { givenUp }),
      errors,
      rows: await tables.rows(),
      sent,
      warnings,
    };
  });
}

function checkCount(name: string, count: number, min: number): void {
  if (Number.isInteger(count) && count >= min) return;
  throw new RangeError(`${name} is ${count}. Pass an integer of ${min} or more.`);
}

/** Each delivery gets its own copy, because a handler can change the body. */
function asReceived({ eventId, eventType, subject, body }: TestNotification): ReceivedNotification {
  const names = { event_id: eventId, event_type: eventType };
  const text =
    typeof body === "string"
      ? body
      : stringifyJson(isJsonObject(body) ? { ...body, ...names } : body);
  return { eventId, eventType, subject, body: parseStructure(text) ?? text };
}
