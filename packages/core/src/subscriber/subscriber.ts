import { GiveUp, NotYet, type Thrown, WriteRefused } from "../base/errors.ts";
import { isJsonObject, type Json, parseStructure } from "../base/json.ts";
import type { Sleep, TimeLeft } from "../base/time.ts";
import type { WriteInput } from "../definition/business-write.ts";
import type { EventType } from "../definition/event.ts";
import { withoutPayload } from "../diagnostics/payload-values.ts";
import type { Warn, Warning, Warnings } from "../diagnostics/warnings.ts";
import { wasAwaited, watchTransactions } from "../hooks/unused-transactions.ts";
import { type Depth, depthOfNotification, FIRST } from "../messages/depth.ts";
import { readTrace, type Trace } from "../messages/trace.ts";
import type { RetryColumns } from "../ops/columns.ts";
import type { SqlWrite } from "../recording/sql.ts";
import { type FollowUp, type HandlerRun, runInHandler } from "../sending/follow-up.ts";
import { type OutgoingEvent, SendRefused, toOutgoingEvents } from "../sending/outgoing-event.ts";
import { type Send, SendFailed } from "../sending/send.ts";
import {
  claimErrorText,
  claimNotification,
  type Inbox,
  type NotificationClaim,
  ReceiptNotWritten,
} from "./claim.ts";
import { typesWithChangedIds } from "./follow-ups.ts";
import type { GiveUpReason, NotMoved } from "./give-up.ts";
import { describeError, runHandler } from "./handler.ts";
import { idempotencyUuidOf } from "./idempotency-uuid.ts";
import { createOnce, OnceInterrupted, type OnceOptions } from "./once.ts";
import { createRefusals, RefusalNotStored } from "./refusals.ts";
import { createMemory, type Remember, ResultNotStored } from "./remember.ts";

/** The notification of one event, as a subscriber receives it. */
export interface ReceivedNotification<Body = unknown> {
  /** The same in every copy, including one that is republished much later. */
  readonly eventId: string;
  readonly eventType: string;
  readonly subject: string | undefined;
  /**
   * The body that `notify()` returned: a text, or an object with `event_id` and `event_type` added. A
   * text that is a JSON object or array is parsed.
   */
  readonly body: Body;
  /** The trace of the producer's message, if it had a valid `traceparent`. */
  readonly trace?: Trace;
}

export interface NotificationContext {
  /**
   * `NAME/EVENT_ID`, the same in every attempt. If another component has published that id with
   * another type before, `#type=TYPE` follows. It can be long and hold any character, so send
   * `idempotencyUuid` to other services.
   */
  readonly idempotencyKey: string;
  /**
   * Writes rows exactly once, in one transaction with the subscriber's receipt. Call it last: after it
   * succeeds, the handler is never called again for this event.
   *
   * @throws WriteRefused with `isFinal`, if a condition or a constraint has failed. Catch it to finish
   *   without these rows. You can then still call `send`, or `once` with other rows. After a `send` or
   *   `remember` the refusal stays: the same call of `once` throws it in each later attempt. To wait
   *   for the rows instead, throw `NotYet`.
   * @throws WriteRefused without `isFinal`, or another error, if a write is invalid, a SQL function
   *   has a bug, or a database is unavailable. The notification is delivered again even if you catch
   *   the error or throw `GiveUp`. Each later `once`, `send` or `remember` throws the same error.
   */
  once(writes: readonly WriteInput[]): Promise<void>;
}

/** A handler's context without `idempotencyUuid`. */
export interface SubscriberContext extends NotificationContext {
  /**
   * Makes a slow or paid call and stores its result, so that a retry gets the result without the
   * call. A call that throws stores nothing. A crash during the call, or before its result is
   * stored, repeats it. Call `remember` at most once in a handler, before `once`.
   *
   * Return only what you need, because each attempt pays write units for it. The result is kept until
   * the notification is done, also while it is undelivered. So after a deploy, a retry can get a result
   * that the previous code has stored.
   *
   * @returns the JSON copy of the result, also in the first run
   * @throws ResultRefused if the result is not JSON or is over 390 KiB. The call is not repeated.
   */
  readonly remember: Remember;
  /**
   * Sends events to the component, before the receipt is written. A retry sends them again, and the
   * consumer skips the copies. Call it before `once`. Use neither the clock nor a random value: a copy
   * would become a dead letter or a second event.
   *
   * @throws SendRefused or SendFailed. The notification is delivered again even if you catch it.
   */
  readonly send: Send;
}

/**
 * The second argument of a handler. Apps' tests build it and the two smaller types by hand, so they must
 * not get new required members.
 */
export interface HandlerContext extends SubscriberContext {
  /**
   * A UUID that is derived from `idempotencyKey`, so it is the same in every attempt. Pass it to
   * services that accept an idempotency key, such as Stripe. It is valid in an HTTP header.
   *
   * Change the key that a handler sends only while none of its notifications is retrying or undelivered.
   * The service would take such a retry for a new request.
   */
  readonly idempotencyUuid: string;
  /** SQS's receive count. Todoke always sets it, and a test may leave it out. */
  readonly attempt?: number;
}

/** What a handler really gets, and the type of its context if it is written inline. */
export interface DeliveredContext extends HandlerContext {
  /**
   * How often SQS has delivered the message, from 1. Without a queue, it is always 1. It can skip numbers,
   * and restarts when the notification is sent again. So it must not decide ids or rows.
   */
  readonly attempt: number;
}

/** To use `remember`, `send`, `idempotencyUuid` or `attempt`, pass `HandlerContext` as `Context`. */
export type NotificationHandler<Body = unknown, Context = NotificationContext> = (
  notification: ReceivedNotification<Body>,
  context: Context,
) => Promise<unknown>;

/** Handlers by event type. Each `body` has the type that the event's `notify()` returns. */
export type NotificationHandlers<
  Events extends readonly EventType[],
  Context = NotificationContext,
> = {
  readonly [Event in Events[number] as Event["type"]]?: NotificationHandler<
    NonNullable<Event["body"]>,
    Context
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

/** All but `thrown` is logged. */
export type SubscriberOutcome =
  /** `warning`: the handler failed after `once` had committed. */
  (
    | { readonly kind: "done"; readonly warning?: Warning }
    /** An earlier delivery handled it. */
    | { readonly kind: "skipped" }
    /** The message is now in the undelivered queue: the handler threw `GiveUp`, or was removed. */
    | { readonly kind: "given-up"; readonly error: string }
    /** It must be redelivered: the handler threw, another process has claimed it, or AWS failed. */
    | {
        readonly kind: "given-back";
        readonly why: RetryColumns["reason"];
        readonly error: string;
        /** Another transaction wrote one of its rows at the same time. That is part of normal work. */
        readonly conflict?: true;
        /** Another process has claimed it, so this copy waits. That is no failure of the subscriber. */
        readonly claimed?: true;
      }
  ) & { readonly thrown?: Thrown | undefined };

export const CLAIMED_ELSEWHERE = "Another copy of this notification is being handled";

/** `tableName` is the subscriber's own inbox, with the partition key `event_id`. */
export interface Subscriber extends OnceOptions, Inbox {
  readonly sleep: Sleep;
  /** Delivers the events of `send`. @param to the option of that name */
  readonly sendEvents?: (
    events: readonly OutgoingEvent[],
    timeLeft: TimeLeft,
    to: string | undefined,
  ) => Promise<void>;
  readonly warn?: Warnings;
}

/** The message that has brought a notification. */
export interface Carrier {
  readonly messageId: string;
  /** SQS's receive count. A function without a queue has none. @default 1 */
  readonly attempt?: number;
  /** Not a field of the notification, which a handler may hash or copy into a follow-up. @default 1 */
  readonly depth?: Depth | undefined;
  /** @returns why it could not be moved to the undelivered queue, if it could not */
  moveToUndelivered(error: string, reason: GiveUpReason): Promise<NotMoved | undefined>;
  /** SQS has delivered it before, or an operator has sent it again. */
  readonly isRepeated?: boolean;
  /** The last attempt has crashed. This one may too, and could then report nothing. It never throws. */
  reportCrash?(): Promise<void>;
}

/**
 * Claims a notification, calls the handler, and turns the claim into a permanent receipt.
 *
 * A copy that arrives during the claim is retried, and a later one is skipped. Writes made with `once`
 * happen exactly once. Other side effects (email, HTTP) are repeated if the handler or the process
 * fails between the side effect and the receipt. With `remember`, only until its result is stored.
 *
 * @param carrier without it, `GiveUp` moves nothing
 * @returns the outcome; it never throws
 */
export async function handleNotification(
  notification: ReceivedNotification,
  handler: NotificationHandler<unknown, DeliveredContext>,
  timeLeft: TimeLeft,
  subscriber: Subscriber,
  carrier?: Carrier,
): Promise<SubscriberOutcome> {
  const claim = await claimOrOutcome(notification, timeLeft, subscriber, carrier);
  if (claim.kind !== "claimed") return claim.kind === "untried" ? { kind: "skipped" } : claim;
  if (claim.followsCrash) await carrier?.reportCrash?.();

  const warn = warnerOf(notification, subscriber);
  const refusals = createRefusals(claim);
  const { once, hasReceipt, wasCalled } = createOnce(
    notification,
    claim,
    refusals,
    timeLeft,
    subscriber,
    warn,
  );
  const { remember, unstored, result } = createMemory(claim, refusals, timeLeft, subscriber, warn);
  const describe = (error: unknown) =>
    describeError(error, (text) => {
      const { eventId, eventType, subject = null, body } = notification;
      // The body was parsed from JSON, or is a text.
      return withoutPayload(text, [subject, body as Json, result() ?? null], [eventId, eventType]);
    });
  let isOver = false;
  /** Without those that were sent with `tx`. After a rollback, their ids may be new. */
  const sent: FollowUp[] = [];
  const handlerRun: HandlerRun = {
    causedBy: { event_id: notification.eventId, event_type: notification.eventType },
    depth: carrier?.depth ?? FIRST,
    trace: notification.trace && { ...notification.trace },
    warn,
    beforeSend(isStamped) {
      if (!isStamped) refusals.assertMaySend();
      return refusals.store();
    },
    onSent(followUp, isStamped) {
      claim.addFollowUp(followUp);
      if (!isStamped) sent.push(followUp);
    },
    isOver: () => isOver,
  };
  const send: Send = async (definition, payloads, options) => {
    if (options && "tx" in options) {
      throw new SendRefused(
        "A subscriber's send takes no tx. Call it before once(), or import send from todoke/send",
      );
    }
    const events = toOutgoingEvents(definition, payloads, options, warn);
    const { sendEvents } = subscriber;
    if (!sendEvents) throw new SendRefused("This subscriber has no queue to send to");
    if (events.length > 0) await refusals.store();
    // A queue of tasks that several handlers share can call this from the context of another one.
    await runInHandler(handlerRun, () => sendEvents(events, timeLeft, options?.to));
  };
  const warnOfChangedIds = () => {
    if (refusals.hasWaited) return;
    for (const type of typesWithChangedIds(claim.sentBefore, sent))
      warn({ code: "follow_up_id_changed", type });
  };
  const idempotencyKey = claim.key;
  const idempotencyUuid = idempotencyUuidOf(idempotencyKey);
  const attempt = carrier?.attempt ?? 1;
  try {
    const unused = new Set<SqlWrite>();
    await watchTransactions(unused, () =>
      runHandler(
        (steps) =>
          runInHandler(handlerRun, () =>
            handler(notification, { idempotencyKey, idempotencyUuid, attempt, ...steps }),
          ),
        { once, remember, send },
        warn,
        describe,
      ),
    );
    if (unused.size > 0) warn({ code: "unused_transaction" });
    // A fallback that an async function has built counts as awaited too.
    if (!wasCalled() && [...unused].some(wasAwaited)) warn({ code: "transaction_awaited" });
    if (!hasReceipt()) await claim.writeReceipt();
    warnOfChangedIds();
    return { kind: "done" };
  } catch (error) {
    const thrown = { error };
    if (hasReceipt()) {
      warnOfChangedIds();
      const warning: Warning = { code: "failed_after_once", cause: describe(error) };
      return { kind: "done", warning, thrown };
    }
    const isGivenUp =
      error instanceof GiveUp && (await giveUp(describe(error), claim, carrier, warn));
    // If this fails too, the claim expires by itself.
    await claim.release(unstored(), refusals.afterFailure(error)).catch(() => undefined);
    if (isGivenUp) return { kind: "given-up", error: describe(error), thrown };
    const why = reasonOf(error);
    return {
      kind: "given-back",
      why,
      error: describe(error),
      // A failed step can be a mistake of the app, such as a misspelled table. The receipt cannot.
      ...(!(error instanceof ReceiptNotWritten) && { thrown }),
      ...(why === "transaction_conflict" && { conflict: true }),
    };
  } finally {
    isOver = true;
    // They are only for the dashboard, so a failure changes no result.
    if (hasReceipt()) await claim.storeLateFollowUps().catch(() => undefined);
  }
}

export const warnerOf =
  ({ eventId, eventType }: ReceivedNotification, { warn }: Subscriber): Warn =>
  (warning) =>
    warn?.(warning, { type: eventType, eventId });

/** @returns the claim, or why this delivery has nothing to do. It never throws. */
export async function claimOrOutcome(
  notification: ReceivedNotification,
  timeLeft: TimeLeft,
  subscriber: Subscriber,
  carrier: Carrier | undefined,
  options?: { readonly onlyIfTried: boolean },
): Promise<NotificationClaim | SubscriberOutcome | { readonly kind: "untried" }> {
  const { name } = subscriber;
  const claim = await claimNotification(name, notification, timeLeft, subscriber, options).catch(
    (error: unknown) => claimErrorText(error, subscriber),
  );
  if (typeof claim === "string") return { kind: "given-back", why: "unavailable", error: claim };
  if (claim.kind === "done") return { kind: "skipped" };
  if (claim.kind === "claimed-elsewhere")
    return { kind: "given-back", why: "claimed", error: CLAIMED_ELSEWHERE, claimed: true };
  // The message was given up, a later one of its FIFO group was handled, and the process died. Tried
  // again, it could now succeed: out of order, and while it is listed as undelivered.
  if (claim.kind === "claimed" && carrier && claim.givenUp.includes(carrier.messageId)) {
    await claim.release().catch(() => undefined);
    return { kind: "skipped" };
  }
  return claim;
}

/** A call that Todoke makes has failed. */
const isOwnFailure = (error: unknown): boolean =>
  error instanceof ReceiptNotWritten ||
  error instanceof ResultNotStored ||
  error instanceof RefusalNotStored ||
  error instanceof SendFailed;

function reasonOf(error: unknown): RetryColumns["reason"] {
  if (error instanceof OnceInterrupted) return error.why;
  if (isOwnFailure(error)) return "unavailable";
  return error instanceof NotYet ? "not_yet" : "handler_failed";
}

/** @returns false if the notification must be retried instead */
async function giveUp(
  error: string,
  claim: NotificationClaim,
  carrier: Carrier | undefined,
  warn: Warn,
): Promise<boolean> {
  if (carrier === undefined) return true;
  const notMoved = await carrier.moveToUndelivered(error, "subscriber_gave_up");
  if (notMoved === undefined) return claim.addGivenUp(carrier.messageId).then(Boolean, () => false);
  warn({ code: "give_up_failed", cause: notMoved.cause });
  return false;
}

/** The text values of SNS's message attributes. */
export type NotificationAttributes = Readonly<Record<string, string | undefined>>;

/**
 * Reads a notification that comes directly from SNS or through a queue, with SNS's envelope or raw.
 *
 * @returns undefined if it lacks `event_id` or `event_type`, so Todoke did not publish it
 */
export const readNotification = (
  text: string,
  attributes: NotificationAttributes,
  subject?: string,
): ReceivedNotification | undefined => readWithDepth(text, attributes, subject)?.notification;

/** As {@link readNotification}, with the depth of its event. */
export function readWithDepth(
  text: string,
  attributes: NotificationAttributes,
  subject?: string,
): { readonly notification: ReceivedNotification; readonly depth: Depth } | undefined {
  const { event_id, event_type } = attributes;
  const json = parseStructure(text);
  if (isJsonObject(json) && json.Type === "Notification" && typeof json.Message === "string") {
    const wrapped = isJsonObject(json.MessageAttributes) ? json.MessageAttributes : {};
    const textIn = (one: Json) =>
      isJsonObject(one) && typeof one.Value === "string" ? one.Value : undefined;
    const values = Object.entries(wrapped).map(([name, one]) => [name, textIn(one)]);
    const title = typeof json.Subject === "string" ? json.Subject : undefined;
    const inner = readWithDepth(json.Message, Object.fromEntries(values), title);
    // A notification's own body may be an envelope that the definition passes on.
    if (event_id === undefined || inner?.notification.eventId === decode(event_id)) return inner;
  }
  if (event_id === undefined || event_type === undefined) return undefined;
  const trace = readTrace(attributes);
  const notification = {
    eventId: decode(event_id),
    eventType: decode(event_type),
    subject,
    body: json ?? text,
    ...(trace && { trace }),
  };
  return { notification, depth: depthOfNotification(text, attributes) };
}

/** notification.ts percent-encodes these values. Another publisher may not. */
function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}
