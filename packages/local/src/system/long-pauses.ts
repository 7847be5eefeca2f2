// On AWS, the sweeper runs all through a long pause, and moves the events to dead letters before SQS
// deletes them. A jump of the local clock would skip those runs, and lose the events.
import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import type { System } from "./system.ts";

/**
 * Moves the clock like `system.moveClock`. If the messages of a paused consumer would expire on the
 * way, it stops an hour before that, and runs their sweeper.
 */
export async function moveClockThroughPauses(system: System, seconds: number): Promise<void> {
  const stops = system.components
    .map((component) => ({ component, at: findExpiry(component) - HOUR_MILLISECONDS }))
    .filter(({ at }) => at < system.clock.now() + seconds * 1_000)
    .toSorted((a, b) => a.at - b.at);
  let secondsLeft = seconds;
  for (const { component, at } of stops) {
    const untilStop = Math.floor((at - system.clock.now()) / 1_000);
    const step = Math.min(secondsLeft, Math.max(0, untilStop));
    system.moveClock(step);
    secondsLeft -= step;
    await sweepWhileMoving(component);
  }
  system.moveClock(secondsLeft);
}

/** @returns when SQS deletes the oldest message of a paused consumer, or Infinity */
function findExpiry({ lambdaApi, messaging, clock }: System): number {
  const sentAt = lambdaApi.isPaused ? messaging.oldestIn(messaging.events) : undefined;
  if (sentAt === undefined) return Infinity;
  return clock.timeOf(sentAt) + messaging.retentionOf(messaging.events);
}

/** A large backlog takes several runs. */
async function sweepWhileMoving({ messaging, sweeper }: System): Promise<void> {
  const countReady = () => messaging.inspect(messaging.events).ready;
  let before: number;
  do {
    before = countReady();
    await sweeper.run();
  } while (countReady() > 0 && countReady() < before);
}
