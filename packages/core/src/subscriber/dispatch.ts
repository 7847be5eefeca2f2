// Passes a received notification to the app's handler for its type. batch.ts calls this for each
// message.
import type { InvocationTime } from "../base/time.ts";
import type { AppError } from "../diagnostics/on-error.ts";
import { keepIfWanted } from "./removed-handler.ts";
import {
  type Carrier,
  type DeliveredContext,
  handleNotification,
  type NotificationHandler,
  type ReceivedNotification,
  type Subscriber,
  type SubscriberOutcome,
} from "./subscriber.ts";

export type Handler = NotificationHandler<unknown, DeliveredContext>;

/** The handler was not called. That is no failure of the subscriber, so there is no error. */
interface NotStarted {
  readonly kind: "given-back";
  readonly why: "out_of_time" | "behind_a_failure";
  readonly error?: undefined;
  readonly thrown?: undefined;
}

interface NoHandler {
  readonly kind: "no-handler";
  readonly thrown?: undefined;
}

export interface Handled {
  /** Undefined if Todoke has not published the message. */
  readonly notification: ReceivedNotification | undefined;
  readonly outcome: SubscriberOutcome | NotStarted | NoHandler;
}

export interface Dispatcher extends Subscriber {
  /** The option of `createSubscriber`. */
  readonly on: Handler | object;
  /** Whether another subscriber of this function has the same receipts, and handles this type. */
  isHandledBeside?(eventType: string): boolean;
  /** Gets each outcome at once, because a later handler of the batch may end the process. */
  log(handled: Handled): void;
}

const NO_HANDLER: NoHandler = { kind: "no-handler" };

const NOT_FROM_TODOKE: SubscriberOutcome = {
  kind: "given-back",
  why: "handler_failed",
  error: "The message has no event_id or event_type attribute, so Todoke did not publish it",
};

/** Handles one notification, and logs its outcome. It never throws. */
export async function dispatch(
  notification: Handled["notification"],
  carrier: Carrier,
  { timeLeft, clockError }: InvocationTime,
  dispatcher: Dispatcher,
): Promise<Handled["outcome"]> {
  async function handle(): Promise<Handled["outcome"]> {
    if (notification === undefined) return NOT_FROM_TODOKE;
    const handler = findHandler(dispatcher.on, notification.eventType);
    if (handler === undefined) {
      if (dispatcher.isHandledBeside?.(notification.eventType)) return NO_HANDLER;
      // A type without a handler is skipped. But if a deploy has removed the handler while this
      // notification was retrying, it is kept as undelivered.
      return (await keepIfWanted(notification, carrier, timeLeft, dispatcher)) ?? NO_HANDLER;
    }
    if (clockError !== undefined)
      return { kind: "given-back", why: "out_of_time", error: clockError };
    return handleNotification(notification, handler, timeLeft, dispatcher, carrier);
  }
  const outcome = await handle();
  dispatcher.log({ notification, outcome });
  return outcome;
}

export function findHandler(on: Dispatcher["on"], eventType: string): Handler | undefined {
  // The casts are safe: a notification of this type has the body that its notify() returned.
  if (typeof on === "function") return on as Handler;
  const handlers = on as Readonly<Record<string, Handler | undefined>>;
  return Object.hasOwn(handlers, eventType) ? handlers[eventType] : undefined;
}

/** @returns undefined if one function handles all types */
export const listHandledTypes = (on: Dispatcher["on"]): string[] | undefined =>
  typeof on === "function"
    ? undefined
    : Object.getOwnPropertyNames(on).filter((type) => findHandler(on, type));

export const toAppErrors = (
  { notification, outcome: { thrown } }: Handled,
  willRetry: boolean,
): AppError[] =>
  thrown && notification
    ? [{ thrown, eventId: notification.eventId, eventType: notification.eventType, willRetry }]
    : [];
