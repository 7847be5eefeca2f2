import { type App, type AppFunction, changeComponents } from "@todoke/local/base/app";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import type { Web } from "@todoke/local/web/web";
import { app, appFile } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { startFixedClock } from "@todoke/testing/clock";
import { buildOrder as orderOf } from "@todoke/testing/domain";
import { beforeAll, expect, inject, vi } from "vitest";

export const appWithMailer = {
  ...app,
  subscribers: {
    Mailer: { module: appFile("order-mailer.ts") },
  },
};

/** The running system of this test file. */
export let system: System;
export let web: Web;
/** How far its clock is from the machine's, in milliseconds. */
export let clockOffset = 0;

type Options = Parameters<typeof startWhole>[0];

/**
 * Its clock, and that of the test, starts at 12:10 in Tokyo on 20 May 2026. By default, tests run the
 * sweeper themselves.
 *
 * @returns the function that stops the system
 */
export async function startSystem(options: Options): Promise<() => Promise<void>> {
  const page = Promise.resolve(inject("page"));
  const clock = startFixedClock();
  clockOffset = clock.offset;
  const given: App = options?.app ?? app;
  const withClock = (one: AppFunction): AppFunction => ({
    ...one,
    environment: { ...one.environment, ...clock.environment },
  });
  const whole = await startWhole({
    page,
    sweepIntervalSeconds: 600,
    ...options,
    app: changeComponents(given, ({ consumer, sweeper, subscribers }) => ({
      consumer: withClock(consumer),
      sweeper: withClock(sweeper),
      subscribers: Object.fromEntries(
        Object.entries(subscribers).map(([name, one]) => [name, withClock(one)]),
      ),
    })),
  });
  ({ system, web } = whole);
  return () => whole.stop().finally(clock.restore);
}

/** Starts a local system for this test file. */
export function useSystem(options: Options = {}): void {
  beforeAll(() => startSystem(options));
}

/** Calls the API directly. */
// biome-ignore lint/suspicious/noExplicitAny: tests assert the shape of each answer.
export async function act(method: string, path: string, body?: object): Promise<any> {
  const response = await fetch(`${web.url}/api/v1${path}`, {
    method,
    ...(body && { body: JSON.stringify(body), headers: { "content-type": "application/json" } }),
  });
  const answer = await response.json();
  if (!response.ok) throw new Error(JSON.stringify(answer));
  return answer;
}

export const order = (orderId: string, change: object = {}): string =>
  JSON.stringify(orderOf(orderId, change));

/** Sends messages to the event queue. */
export async function send(bodies: readonly string[]): Promise<void> {
  await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
}

/** Waits until exactly this many events are recorded, optionally in one state. */
export async function recorded(count: number, state = ""): Promise<void> {
  const path = `/event-count${state && `?state=${state}`}`;
  const check = async () => expect((await act("GET", path)).count).toBe(count);
  // A count queries every shard. Polling it often would slow the consumer down.
  await vi.waitFor(check, { timeout: 60_000, interval: 400 });
}
