// Moves the clock in steps, and lets the functions finish after each. A due event then gets its own
// time as `recordedAt`, so a timer that it sets for "three days later" is visited in the same move.
import { setTimeout as wait } from "node:timers/promises";
import { scanTimers } from "./ledger.ts";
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
  let retryStep = 0;
  let firstTimerBefore: string | undefined;

  await waitUntilIdle(system, deadline);
  while (secondsLeft > 0 && !deadline.aborted) {
    const { untilPlanned, untilRetry, firstTimer } = await findNextWork(system);
    // A due timer that is held back, or an event that keeps failing, would stop the clock every
    // second. So the steps for those double, until a timer is sent or nothing is retried.
    if (untilRetry === Infinity || firstTimer !== firstTimerBefore) retryStep = 0;
    firstTimerBefore = firstTimer;
    const step = Math.min(
      secondsLeft,
      Math.max(1, untilPlanned),
      Math.max(1, untilRetry, retryStep),
    );
    if (step < untilPlanned) retryStep = Math.max(SHORT_SECONDS, 2 * retryStep);

    await moveClockThroughPauses(system, step);
    secondsLeft -= step;
    // Messages whose delay has ended come first, because timers wait for earlier events.
    await waitUntilIdle(system, deadline);
    await Promise.allSettled(system.components.map(({ sweeper }) => sweeper.run()));
    await waitUntilIdle(system, deadline);
  }
  return secondsLeft;
}

/**
 * @returns in seconds, or Infinity. `untilPlanned` is for what the app has asked for: a future timer,
 * a delay, or a long `RetryAfter`. `untilRetry` is for a due timer or a short backoff.
 */
async function findNextWork(system: System) {
  const timers = await scanTimers(system);
  const secondsUntil = (time: number, now = Date.now()) => Math.ceil((time - now) / 1_000);
  const untilTimers = timers.map(({ dueAt }) =>
    secondsUntil(Date.parse(dueAt), system.clock.now()),
  );
  const readers = listReaders(system);
  const untilBackoffs = readers.flatMap(({ messaging, queue }) =>
    messaging.hiddenIn(queue).map(({ visibleAt }) => secondsUntil(visibleAt())),
  );
  return {
    firstTimer: timers[0]?.key,
    untilPlanned: findLeast([
      ...untilTimers.filter((seconds) => seconds > 0),
      ...untilBackoffs.filter((seconds) => seconds >= SHORT_SECONDS),
      ...readers.map(({ messaging, queue }) => secondsUntil(messaging.firstDelayEnd(queue))),
    ]),
    untilRetry: findLeast([
      ...untilTimers.filter((seconds) => seconds <= 0),
      ...untilBackoffs.filter((seconds) => seconds < SHORT_SECONDS),
    ]),
  };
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
