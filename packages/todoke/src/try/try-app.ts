// `tryApp` of `todoke/test`. It connects a consumer and its subscribers through an agenda, which
// stands in for the queues, the topic, the sweeper and the clock.
import { types } from "node:util";
import type { OrInCall } from "@todoke/core/base/in-call";
import { asObject } from "@todoke/core/base/object";
import { isoTime } from "@todoke/core/base/time";
import { createRegistry } from "@todoke/core/definition/event";
import { trackTrials } from "@todoke/core/hooks/current-trial";
import { SendRefused, toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import type { Send } from "@todoke/core/sending/send";
import { trialQueue } from "@todoke/core/sending/trial-queue";
import type { SubscriberHandler } from "@todoke/lambda/create-subscriber";
import {
  assertSetupOptions,
  type ConsumerOptions,
  checkConsumerOptions,
} from "@todoke/lambda/options";
import { type Agenda, createAgenda } from "./agenda.ts";
import { type AppEvent, openAppConsumer } from "./app-consumer.ts";
import { createAppQueue } from "./app-queue.ts";
import { openAppSubscriber } from "./app-subscriber.ts";
import type { Row } from "./test-rows.ts";
import { readSubscriber } from "./test-subscriber.ts";
import { type TestInput, withTestTables } from "./test-tables.ts";
import { type TriedTimer, toTriedTimers } from "./test-timers.ts";
import { collectWarnings } from "./test-warnings.ts";
import { TRY_OPTIONS, type TryOptions } from "./try-event.ts";

/** The options of `createConsumer`, and the subscribers of its topic. */
export interface AppOptions extends ConsumerOptions {
  /** Results of `createSubscriber`. Each gets every notification for which it has a handler. */
  readonly subscribers?: readonly SubscriberHandler[] | undefined;
}

export interface RunningApp {
  /**
   * Sends events as a producer does, and runs all that follows from them without time passing:
   * notifications, follow-ups, and timers that are already due.
   *
   * @throws SendRefused for an invalid payload, and as {@link advanceTo} does
   */
  readonly send: Send;
  /**
   * Moves the clock to this time. On the way, it runs each timer, delayed event and retry at its own time.
   *
   * @throws EventRefused if an event would become a dead letter, and an Error if `load` or a
   * subscriber fails. The clock then stays at that time, and what has failed is retried by a later call.
   */
  advanceTo(time: Date): Promise<void>;
  /** All DynamoDB rows, as in the result of `tryEvent`. */
  rows(): Promise<readonly Row[]>;
  /** The outcome of each event so far, in order. */
  readonly events: readonly AppEvent[];
  /** The timers that wait, earliest first. */
  readonly timers: readonly TriedTimer[];
  /** The time of the app's clock, which becomes `recordedAt`. `Date.now()` does not follow it. */
  readonly now: Date;
  /** Warnings about code that is suspicious but may be intended. They are also printed. */
  readonly warnings: readonly string[];
}

/** Set in the code of the app while its agenda runs. */
const runningAgendas = trackTrials<Agenda>();

/**
 * Runs a whole app in a test: its events, subscribers, follow-ups and timers, with a clock that the
 * test moves. Each call has its own in-memory DynamoDB, which is stopped when `test` has ended.
 *
 * @param options as for `tryConsumer`. The clock starts at `now`.
 * @returns what `test` returns
 * @throws what `test` throws, or if an event still waits for another one at the end
 * @example
 * await tryApp({ events }, { now: new Date("2030-04-01") }, async (app) => {
 *   await app.send(trialStarted, { id: "b" });
 *   await app.advanceTo(new Date("2030-04-22"));
 *   expect(await app.rows()).toMatchObject([{ status: "expired" }]);
 * });
 */
export async function tryApp<Result, Use extends string = "call">(
  app: AppOptions,
  options: OrInCall<Use, TryOptions, TestInput<TryOptions>>,
  test: (app: RunningApp) => Result,
): Promise<Awaited<Result>> {
  if (typeof test !== "function")
    throw new TypeError("Call tryApp(app, options, test). If you need no options, pass {}.");
  const { subscribers = [], ...consumer } = app;
  checkConsumerOptions("tryApp", consumer, { subscribers: true });
  if ("subscribers" in asObject(options))
    throw new TypeError("Pass subscribers in the first argument of tryApp, beside events.");
  assertSetupOptions("tryApp", options, TRY_OPTIONS);
  if (!Array.isArray(subscribers))
    throw new TypeError("The option subscribers must be a list of results of createSubscriber.");
  const subscriberOptions = subscribers.map((subscriber) => readSubscriber("tryApp", subscriber));
  const registry = createRegistry(consumer.events, consumer);
  const { now = new Date(), maximumMessageSize } = options;
  const agenda = createAgenda(toTime("The option now", now));
  const { warn, warnings } = collectWarnings();
  const events: AppEvent[] = [];

  return withTestTables(options, async (tables): Promise<Awaited<Result>> => {
    const queue = createAppQueue((message, delaySeconds) => enqueue(message, delaySeconds));
    const deliveries = await Promise.all(
      subscriberOptions.map((subscriber, index) =>
        openAppSubscriber(subscriber, index, tables, { agenda, queue, warn }),
      ),
    );
    const enqueue = await openAppConsumer(tables, {
      registry,
      warn,
      maximumMessageSize,
      agenda,
      queue,
      database: consumer.database,
      publish(notification) {
        for (const deliver of deliveries) deliver(notification);
      },
      onEvent: (event) => events.push(event),
    });
    const calls = createCalls(agenda);
    const runningApp: RunningApp = {
      async send(definition, payloads, sendOptions) {
        if (sendOptions && "tx" in sendOptions)
          throw new SendRefused("app.send takes no tx. Import send from todoke/send for that");
        const outgoing = toOutgoingEvents(definition, payloads, sendOptions, warn);
        function enqueueAll(): number {
          for (const event of outgoing) enqueue(event, event.delaySeconds);
          return agenda.now();
        }
        // A mock inside a handler can send an event, as a provider's webhook would. It runs afterwards.
        if (calls.isInside()) enqueueAll();
        else await calls.run(enqueueAll);
      },
      advanceTo: (time) => calls.run(() => checkLater(toTime("The time", time), agenda.now())),
      async rows() {
        if (!calls.isInside()) await calls.run(agenda.now);
        return tables.rows();
      },
      events,
      get timers() {
        return toTriedTimers(agenda.listSteps().flatMap(({ timer }) => timer ?? []));
      },
      get now() {
        return new Date(agenda.now());
      },
      warnings,
    };
    const findWaitError = () => agenda.listSteps().find(({ waitError }) => waitError)?.waitError;
    try {
      const result = await trialQueue.run(
        () => queue,
        () => test(runningApp),
      );
      if (calls.hasUnfinished())
        throw new Error(
          "The test has ended before a call of the app. Await app.send and app.advanceTo.",
        );
      await calls.run(agenda.now);
      const waitError = findWaitError();
      if (waitError) throw waitError;
      return result;
    } catch (error) {
      // An assertion that fails because an event waits would not show that cause.
      const waitError = findWaitError();
      if (waitError && waitError !== error) process.stderr.write(`Todoke: ${waitError.message}\n`);
      throw error;
    } finally {
      await calls.end();
    }
  });
}

/** Lets the test's calls run the agenda one after another. */
function createCalls(agenda: Agenda) {
  let last: Promise<unknown> = Promise.resolve();
  let hasEnded = false;
  let unfinished = 0;
  const isInside = () => unfinished > 0 && runningAgendas.getStore() === agenda;
  return {
    /** The caller is code of the app, or a mock that it has called. */
    isInside,
    hasUnfinished: () => unfinished > 0,
    /** @param start is called when it is this call's turn, and returns the time to run until */
    async run(start: () => number): Promise<void> {
      if (hasEnded)
        throw new Error("tryApp has ended. Await each call of the app inside your test.");
      if (isInside()) throw new Error("The clock cannot move while a handler runs.");
      const earlier = last;
      const { promise, resolve } = Promise.withResolvers<void>();
      last = promise;
      unfinished += 1;
      try {
        await earlier;
        await runningAgendas.run(agenda, () => agenda.runUntil(start()));
      } finally {
        unfinished -= 1;
        resolve();
      }
    },
    async end(): Promise<void> {
      hasEnded = true;
      await last;
    },
  };
}

function toTime(name: string, date: unknown): number {
  if (types.isDate(date) && !Number.isNaN(date.getTime())) return date.getTime();
  throw new TypeError(`${name} must be a valid Date.`);
}

function checkLater(time: number, now: number): number {
  if (time >= now) return time;
  throw new RangeError(`The clock is at ${isoTime(now)}, and cannot go back to ${isoTime(time)}.`);
}
