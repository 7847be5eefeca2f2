// Moves the clock in steps, and lets the functions finish after each. A due event then gets its own
// time as `recordedAt`, so a timer that it sets for "three days later" is visited in the same move.
import { setTimeout as wait } from "node:timers/promises";
import { scanTimerTimes } from "./ledger.ts";
import { moveClockThroughPauses } from "./long-pauses.ts";
import type { System } from "./system.ts";

/** A request has 25 seconds in all. */
const REQUEST_MILLISECONDS = 20_000;
/** A poller takes a visible message within this time, unless an earlier one of its FIFO group waits. */
const POLL_MILLISECONDS = 1_500;
/** Locally, the usual backoff is shorter than this. A longer wait is one that the app has asked for. */
const SHORT_SECONDS = 60;

/** @returns the seconds that are left when the time of one request is over, or 0 */
export async function passThroughTime(system: System, seconds: number): Promise<number> {
  const deadline = AbortSignal.timeout(REQUEST_MILLISECONDS);
  using cleanup = new DisposableStack();
  for (const { source } of listReaders(system)) cleanup.defer(source.skipBatchWindow());
  let secondsLeft = seconds;
  let leastStep = 0;
  let firstTimerBefore: number | undefined;

  await waitUntilIdle(system, deadline);
  while (secondsLeft > 0 && !deadline.aborted) {
    const timerTimes = await listTimerTimes(system);
    const now = system.clock.now();
    const timers = timerTimes.map((time) => Math.ceil((time - now) / 1_000));
    const messages = listSecondsToMessages(system);
    const nextStop = findLeast([
      secondsLeft,
      ...timers.filter((until) => until > 0),
      ...messages.filter((until) => until >= SHORT_SECONDS),
    ]);
    // A due timer that is held back, or an event that keeps failing, would stop the clock every few
    // seconds. So those steps double, for as long as no timer is sent.
    const nextWork = findLeast([...timers, ...messages]);
    if (nextWork >= nextStop || timerTimes[0] !== firstTimerBefore) leastStep = 0;
    const step = Math.min(nextStop, Math.max(nextWork, leastStep, 1));
    leastStep = step < nextStop ? Math.max(SHORT_SECONDS, 2 * leastStep) : leastStep;
    firstTimerBefore = timerTimes[0];

    await moveClockThroughPauses(system, step);
    secondsLeft -= step;
    // Messages whose delay has ended come first, because timers wait for earlier events.
    await waitUntilIdle(system, deadline);
    await Promise.allSettled(system.components.map(({ sweeper }) => sweeper.run()));
    await waitUntilIdle(system, deadline);
  }
  return secondsLeft;
}

/** @returns epoch milliseconds, earliest first */
async function listTimerTimes({ components }: System): Promise<number[]> {
  const times = await Promise.all(components.map(scanTimerTimes));
  return times.flat().toSorted().map(Date.parse);
}

/** Each queue that a function reads. The messages of a paused consumer need no step and no wait. */
const listReaders = ({ components }: System) =>
  components.flatMap(({ messaging, consumer, subscribers, lambdaApi }) => [
    ...(lambdaApi.isPaused ? [] : [{ messaging, source: consumer, queue: messaging.events }]),
    ...Object.entries(subscribers).flatMap(([name, source]) => {
      const queue = messaging.subscriberQueues[name];
      return queue ? { messaging, source, queue } : [];
    }),
  ]);

/** How long it is until the backoffs end, and the first delay of each queue. */
const listSecondsToMessages = (system: System): number[] =>
  listReaders(system)
    .flatMap(({ messaging, queue }) => [
      messaging.firstDelayEnd(queue),
      ...messaging.hiddenIn(queue).map(({ visibleAt }) => visibleAt()),
    ])
    .map((end) => Math.ceil((end - Date.now()) / 1_000));

const findLeast = (values: readonly number[]): number =>
  values.reduce((least, value) => Math.min(least, value), Infinity);

/** Resolves when no function has work, apart from the messages that wait for a later time. */
async function waitUntilIdle(system: System, deadline: AbortSignal): Promise<void> {
  let busyAt = performance.now();
  while (!deadline.aborted) {
    const readers = listReaders(system);
    // A message that has failed gets its backoff. One without it is still on its way to a function.
    const isBusy = readers.some(
      ({ messaging, source, queue }) =>
        source.underWay > 0 ||
        messaging.hiddenIn(queue).some(({ changedSeconds }) => changedSeconds() === undefined),
    );
    if (isBusy) busyAt = performance.now();
    const hasVisible = readers.some(({ messaging, queue }) => messaging.inspect(queue).ready > 0);
    if (!isBusy && (!hasVisible || performance.now() - busyAt > POLL_MILLISECONDS)) return;
    await wait(20);
  }
}
