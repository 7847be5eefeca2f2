// `--once` moves the clock instead of waiting for an event's `delaySeconds`. It does not drop the
// delays, because the events would change their order: a delayed timeout event would overtake the
// payment that it waits for.
import { scanWaitingEvents } from "../system/ledger.ts";
import type { System } from "../system/system.ts";
import { print } from "./terminal.ts";
import type { TimerControl } from "./timers.ts";

/** A shorter delay ends before moving the clock would have an effect. */
const MIN_SKIP_SECONDS = 2;

/** In whole seconds, rounded down. 0 without a delayed event. */
export function secondsToNextDelayed(systems: readonly System[]): number {
  const end = Math.min(
    ...systems.map(({ messaging }) => messaging.firstDelayEnd(messaging.events)),
  );
  return end === Infinity ? 0 : Math.max(0, Math.floor((end - Date.now()) / 1_000));
}

/**
 * Moves the clock to the earliest delayed event, if no component has any other work. It stops at a
 * timer that is due before that, so that the two keep their order too.
 */
export async function skipDelay(
  { components, clock, moveClock }: System,
  timers: TimerControl,
): Promise<void> {
  const canSkip = () =>
    components.every(isIdle) && secondsToNextDelayed(components) >= MIN_SKIP_SECONDS;
  if (!canSkip()) return;
  // The subscriber of a pending event may still send the event that must come first.
  const waiting = await Promise.all(components.map(scanWaitingEvents));
  if (waiting.some((events) => [...events.values()].includes("pending"))) return;
  const nextTimerAt = await timers.findNextTime();
  // The sweeper may have published a pending event or sent a timer during those reads.
  if (!canSkip()) return;
  const secondsToTimer = Math.ceil((nextTimerAt - clock.now()) / 1_000);
  if (secondsToTimer <= 0) return timers.sweep();
  const seconds = Math.min(secondsToNextDelayed(components), secondsToTimer);
  print(`Only delayed events remain, so the local clock moves ahead by ${seconds} s.`);
  moveClock(seconds);
}

function isIdle({ messaging, consumer, subscribers }: System): boolean {
  const queues = [messaging.events, ...Object.values(messaging.subscriberQueues)];
  return (
    [consumer, ...Object.values(subscribers)].every(({ underWay }) => underWay === 0) &&
    queues.map(messaging.inspect).every(({ ready, inflight }) => ready + inflight === 0)
  );
}
