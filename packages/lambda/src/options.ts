// The options of createConsumer and createSubscriber, and their checks. `todoke/test` imports this
// file before it has set up its stand-ins for SST's links, so this file must not import a file that
// reads `Resource`.

import { asObject } from "@todoke/core/base/object";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import type { EventType, RegistryOptions } from "@todoke/core/definition/event";
import type { OnError } from "@todoke/core/diagnostics/on-error";
import {
  findNearestName,
  findUnknownNames,
  type KnownNames,
  withNearestNames,
} from "@todoke/core/diagnostics/unknown-names";
import {
  type Call,
  captureCallSite,
  findUnknownOptions,
} from "@todoke/core/diagnostics/unknown-options";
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

/** @throws TypeError if `events` is not a list of definitions */
export function checkConsumerOptions(call: Call, options: unknown): Warning[] {
  const { events } = asObject(options);
  if (!Array.isArray(events))
    throw createMissingOptionError(call, "events, a list of definitions", options, CONSUMER);
  const index = events.findIndex((event) => event === undefined || event === null);
  if (index >= 0) {
    throw new TypeError(
      `events[${index}] of ${call.name}() is ${events[index]}. Check its import, and that no two files import each other`,
    );
  }
  return findUnknownOptions(call, options, CONSUMER, findSuspiciousNames(options, CONSUMER));
}

/**
 * A subscriber without `name` works. One without `inbox` works in `trySubscriber`, and its file may
 * also export the handler of another function. So these two are only warnings. A subscriber with
 * neither gets no warning here, because `subscribe` or `trySubscriber` may name it.
 *
 * @throws TypeError if `on` is missing
 */
export function checkSubscriberOptions(
  call: Call,
  options: unknown,
  { needsInbox }: { readonly needsInbox: boolean },
): Warning[] {
  const { name, inbox, on } = asObject(options);
  if (on === undefined || on === null)
    throw createMissingOptionError(
      call,
      "on, a handler or handlers by event type",
      options,
      SUBSCRIBER,
    );
  const warnings = findUnknownOptions(
    call,
    options,
    SUBSCRIBER,
    findSuspiciousNames(options, SUBSCRIBER),
  );
  if (isUnnamed(options)) return warnings;
  if (name === undefined)
    warnings.push({ code: "subscriber_without_name", calledAt: captureCallSite(call.callee) });
  if (needsInbox && (typeof inbox !== "string" || inbox === ""))
    warnings.push({ code: "subscriber_without_inbox", calledAt: captureCallSite(call.callee) });
  return warnings;
}

function createMissingOptionError(
  { name }: Call,
  option: string,
  options: unknown,
  knownNames: object,
): TypeError {
  const names = findSuspiciousNames(options, knownNames);
  const unknown =
    names.length > 0 ? `. It does not use: ${withNearestNames(names, knownNames)}` : "";
  return new TypeError(`${name}() needs the option ${option}${unknown}`);
}

/**
 * An app can pass a whole module, which has other exports too. Of those, only a name that is
 * similar to an absent option counts as a typo: `onerror` does, but not `orderEvents` beside
 * `events`.
 */
function findSuspiciousNames(appOptions: unknown, knownNames: object): string[] {
  const names = findUnknownNames(appOptions, knownNames);
  const options = asObject(appOptions);
  if (!isModule(options)) return names;
  const absent = Object.keys(knownNames).filter((name) => !(name in options));
  return names.filter((name) => findNearestName(name, absent) !== undefined);
}

/** In a bundle of esbuild, a module is a plain object whose exports are getters. */
const isModule = (options: object): boolean =>
  Reflect.get(options, Symbol.toStringTag) === "Module" ||
  Object.keys(options).every((name) => Object.getOwnPropertyDescriptor(options, name)?.get);
