// The options of createConsumer and createSubscriber, and their checks. `todoke/test` imports this
// file before it has set up its stand-ins for SST's links, so this file must not import a file that
// reads `Resource`.

import { asObject } from "@todoke/core/base/object";
import { describeUnknownOptions, type KnownNames } from "@todoke/core/base/unknown-names";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import type { EventType, RegistryOptions } from "@todoke/core/definition/event";
import type { OnError } from "@todoke/core/diagnostics/on-error";
import { captureCallSite } from "@todoke/core/diagnostics/source-location";
import type { Warning } from "@todoke/core/diagnostics/warnings";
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
  /** Part of the key of each receipt. If you change it, earlier events are no longer recognised. */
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

/** @throws TypeError if an option is unknown, or `events` is not a list of definitions */
export function checkConsumerOptions(call: string, options: unknown): void {
  assertSetupOptions(call, options, CONSUMER);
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

/** A public function that takes options. */
export interface Call {
  /** As the app writes it. A minified function has another name. */
  readonly name: string;
  /** A warning gets the file and line from which the app has called this. */
  readonly callee: (...args: never[]) => unknown;
}

/**
 * A subscriber without `name` works. One without `inbox` works in `trySubscriber`, and its file may
 * also export the handler of another function. So these two are only warnings. A subscriber with
 * neither gets no warning here, because `subscribe` or `trySubscriber` may name it.
 *
 * @throws TypeError if an option is unknown, or `on` is missing
 */
export function checkSubscriberOptions(
  call: Call,
  options: unknown,
  { needsInbox }: { readonly needsInbox: boolean },
): Warning[] {
  assertSetupOptions(call.name, options, SUBSCRIBER);
  const { name, inbox, on } = asObject(options);
  if (on === undefined || on === null)
    throw new TypeError(`${call.name}() needs the option on, a handler or handlers by event type`);
  const warnings: Warning[] = [];
  if (isUnnamed(options)) return warnings;
  if (name === undefined)
    warnings.push({ code: "subscriber_without_name", calledAt: captureCallSite(call.callee) });
  if (needsInbox && (typeof inbox !== "string" || inbox === ""))
    warnings.push({ code: "subscriber_without_inbox", calledAt: captureCallSite(call.callee) });
  return warnings;
}
