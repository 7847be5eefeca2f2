// The options of createConsumer and createSubscriber, and their checks. `todoke/test` imports this
// file before it has set up its stand-ins for SST's links, so this file must not import a file that
// reads `Resource`.

import { asObject } from "@todoke/core/base/object";
import { describeUnknownOptions, type KnownNames } from "@todoke/core/base/unknown-names";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import type { EventType, RegistryOptions } from "@todoke/core/definition/event";
import type { OnError } from "@todoke/core/diagnostics/on-error";
import type {
  HandlerContext,
  NotificationHandler,
  NotificationHandlers,
} from "@todoke/core/subscriber/subscriber";

export interface ConsumerOptions extends RegistryOptions {
  readonly events: readonly EventType[];
  /** Gets the errors of `load`, `write` and the app's other functions, for Sentry and the like. */
  readonly onError?: OnError | undefined;
  /**
   * `database(db)`: the Postgres in whose transactions producers call `send` with `tx`. It must be the
   * primary, and the consumer needs `SELECT` and `INSERT` on `todoke_receipts`.
   *
   * With another database or schema, such events wait and alert, and then become dead letters. But on a
   * physical copy of the server, such as a branch, they are dropped as rolled back.
   */
  readonly database?: SenderDatabase | undefined;
}

const CONSUMER = {
  events: true,
  onError: true,
  database: true,
  typeOf: true,
  overrideType: true,
  split: true,
  decode: true,
  ignore: true,
} satisfies KnownNames<ConsumerOptions>;

export interface SubscriberOptions<
  Events extends readonly EventType[],
  Context = HandlerContext,
  Missing = never,
> {
  /** Part of the key of each receipt. If you change it, the subscriber handles nothing until it is back. */
  readonly name: string;
  /** The deployed name of the table for its receipts. The partition key is `event_id`. */
  readonly inbox: string;
  /** One handler for all events, or one per event type. Types without a handler are skipped. */
  readonly on:
    | NotificationHandler<unknown, Context>
    | NotificationHandlers<Events, Context, Missing>;
  /** Gets the errors of the handlers, for Sentry and the like. */
  readonly onError?: OnError | undefined;
}

/** For a function that `subscribe` has created. `subscribe` supplies its name and its inbox. */
export interface SubscribedOptions<
  Events extends readonly EventType[],
  Context = HandlerContext,
  Missing = never,
> extends Omit<SubscriberOptions<Events, Context, Missing>, "name" | "inbox"> {
  readonly name?: never;
  readonly inbox?: never;
}

/** `name: undefined` counts as given: a variable that is missing must not change the name. */
export const isUnnamed = (options: unknown): boolean =>
  !("name" in asObject(options) || "inbox" in asObject(options));

const SUBSCRIBER = {
  name: true,
  inbox: true,
  on: true,
  onError: true,
} satisfies KnownNames<SubscriberOptions<[]>>;

/**
 * A wrong setup must handle nothing, so that its messages wait for the fix.
 *
 * @param call the name of the function that has got the options
 * @throws TypeError if an option would have no effect
 */
export function assertSetupOptions(call: string, options: unknown, known: object): void {
  const fault = describeUnknownOptions(call, options, known);
  if (fault !== undefined) throw new TypeError(fault);
}

/**
 * @param more the names of the options that this call has besides
 * @throws TypeError if an option is unknown, or `events` is not a list of definitions
 */
export function checkConsumerOptions(call: string, options: unknown, more = {}): void {
  assertSetupOptions(call, options, { ...CONSUMER, ...more });
  const { events } = asObject(options);
  if (!Array.isArray(events))
    throw new TypeError(`${call}() needs the option events, a list of definitions`);
  const index = events.findIndex((event) => event === undefined || event === null);
  if (index >= 0) {
    throw new TypeError(
      `events[${index}] of ${call}() is ${events[index]}. Check its import, and that no two files import each other`,
    );
  }
}

/** @throws TypeError if an option is unknown, or `on` is missing */
export function checkSubscriberOptions(call: string, options: unknown): void {
  assertSetupOptions(call, options, SUBSCRIBER);
  const { on } = asObject(options);
  if (on === undefined || on === null)
    throw new TypeError(`${call}() needs the option on, a handler or handlers by event type`);
}

/** Without a name, receipts have been stored under "undefined". Another name would not find them. */
export const NO_NAME =
  'createSubscriber() needs the option name. If this subscriber has already run without one, keep its receipts with name: "undefined"';

/**
 * Only an invocation may fail for this. A test with `trySubscriber` needs no name and no inbox, and
 * neither does another function whose handler is in the same file.
 *
 * @param names those of the options, or those from `subscribe`
 * @returns why the subscriber cannot store receipts, or undefined if it can
 */
export function describeMissingNames(names: unknown): string | undefined {
  if (isUnnamed(names))
    return "createSubscriber() needs the options name and inbox, because subscribe() has not created this function";
  const { name, inbox } = asObject(names);
  if (typeof inbox !== "string" || inbox === "")
    return "The option inbox of createSubscriber() is not a table's name. Pass Resource.YourInbox.name";
  return name === undefined ? NO_NAME : undefined;
}
