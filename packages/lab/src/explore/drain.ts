// The last phase of each history of the explorer. Without further faults, each step runs one part
// of the system or an operator until its work is done. Work that is left then breaks a guarantee.
import { limits } from "@todoke/core/base/limits";
import {
  startConsumer,
  startImport,
  startJobs,
  startOperator,
  startSubscriber,
  startSweeper,
  startTimers,
} from "./actors.ts";
import {
  checkDrained,
  checkQuarantine,
  checkRedrives,
  listMessagesWithoutOpenRow,
} from "./judge/messages.ts";
import { checkTimersFired, listExpectedTimers } from "./judge/timers.ts";
import type { SentEvent } from "./queue.ts";
import type { World } from "./world.ts";

/** The longest backoff with its jitter and the clock skew. */
const LONGEST_LEASE_SECONDS = limits.sweepBackoffCapSeconds * 1.25 + 15;
/** Work that needs more runs of the sweeper function than this counts as lost. */
const MAX_RUNS = 5;
/**
 * The number of deliveries after which an event has used up its wait for a commit that the consumer
 * cannot see, because its producer uses another table.
 */
const ROUNDS_FOR_COMMIT = Math.ceil(limits.defaultWaitSeconds / limits.visibilitySeconds) + 1;

/** Ends all faults, lets the system and an operator finish all work, and checks that none is left. */
export async function drain(world: World): Promise<void> {
  world.log("world", () => "recovers: no more faults, crashes or delays");
  world.down.clear();
  for (const [eventId, refusal] of world.refused) {
    // A permanent refusal stays until the row is stopped, and `sweepAll` then removes it. On FIFO
    // it is removed now, because it would block its group, by design.
    if (refusal === "transient" || refusal === "throttled" || world.queue.fifo)
      world.refused.delete(eventId);
  }
  await world.finish();
  for (const step of [
    resumeSweeper,
    deliverAll,
    finishJobs,
    redriveValid,
    fireTimers,
    sweepAll,
    notifySubscriber,
    importAll,
  ]) {
    if (!world.judge.violation) await step(world);
  }
  checkDrained(world.judge);
}

async function resumeSweeper(world: World): Promise<void> {
  if (world.store.rows("Ops").get("flag|sweeper")?.paused?.BOOL !== true) return;
  await startOperator(world, { kind: "resume" });
  await world.finish();
}

/**
 * Runs the consumer in rounds until the queue is empty. The events that crash the consumer get more
 * rounds than the valid ones.
 */
async function deliverAll(world: World): Promise<void> {
  const events = world.queue.messages.flatMap((message) => message.events);
  const crashingCount = events.filter(({ kind }) => kind === "crashing").length;
  // On FIFO, an event that waits holds back its group until it becomes a dead letter. It can wait
  // for the row that it `needs`, or for a commit that the consumer cannot see.
  const roundsForWaits =
    events.filter(({ payload }) => "needs" in payload).length * (limits.missingRowMaxReceives + 1) +
    events.filter((event) => world.judge.isInOtherTable(event)).length * ROUNDS_FOR_COMMIT;
  const roundsForValid =
    limits.trackCrashesFromReceive + crashingCount + roundsForWaits + Math.max(3, events.length);
  for (let round = 0; round < roundsForValid + crashingCount * limits.maxCrashes; round++) {
    if (world.queue.queued().length === 0 || world.judge.violation) break;
    // By now, only crashing messages and their FIFO groups may be left.
    if (round === roundsForValid) checkQuarantine(world.judge);
    await world.pass(limits.visibilitySeconds + 1, "visibility timeouts end");
    await startConsumer(world, world.queue.visible(world.now).slice(0, limits.batchSize));
    await world.finish();
  }
}

/** Runs the import, which gives each message in the dead-letter queue a dead letter's row. */
async function importAll(world: World): Promise<void> {
  for (let run = 0; run < MAX_RUNS && listMessagesWithoutOpenRow(world.judge).length > 0; run++) {
    await world.pass(3_600, "the dead-letter queue is read again");
    await startImport(world);
    await world.finish();
  }
}

async function finishJobs(world: World): Promise<void> {
  const isAnyOpen = () => world.store.rows("Ops").get("flag|jobs")?.open !== undefined;
  for (let run = 0; run < MAX_RUNS && isAnyOpen() && !world.judge.violation; run++) {
    await world.pass(121, "jobs stop waiting for results");
    await startJobs(world);
    await world.finish();
    await deliverAll(world);
  }
  checkRedrives(world.judge);
}

/** An operator redrives the open dead letters that can succeed now. Each must then be resolved. */
async function redriveValid(world: World): Promise<void> {
  const { judge } = world;
  const canSucceed = (event: SentEvent) =>
    !judge.mayBeRefused(event) && !judge.isForgotten(event.eventId);
  const listOpenAndValid = () =>
    [...judge.deadLetters]
      .filter(([id]) => world.deadLetterRows().get(id)?.status?.S === "open")
      .filter(([, { events }]) => events.some(canSucceed))
      .map(([id]) => id);
  await importAll(world);
  const ids = listOpenAndValid();
  if (ids.length === 0) return;
  await startOperator(world, { kind: "redrive", ids });
  await world.finish();
  await deliverAll(world);
  await finishJobs(world);
  for (const id of listOpenAndValid())
    judge.violate("no loss", `${id} is valid, but its redrive did not resolve it`);
}

async function fireTimers(world: World): Promise<void> {
  const times = listExpectedTimers(world.judge).map(({ dueAt }) => dueAt);
  if (times.length === 0) return;
  const secondsToLast = Math.max(0, Math.ceil((Math.max(...times) - world.now) / 1_000));
  await world.pass(secondsToLast + limits.sweepIntervalSeconds, "all timers become due");
  await startTimers(world);
  await world.finish();
  await deliverAll(world);
  await redriveValid(world);
  checkTimersFired(world.judge);
}

async function sweepAll(world: World): Promise<void> {
  for (let run = 0; run < MAX_RUNS && !world.judge.violation; run++) {
    const pending = [...world.inboxRows()].filter(([, { status }]) => status?.S !== "sent");
    if (pending.length === 0) return;
    const stopped = pending.filter(([, { parked_at }]) => parked_at).map(([eventId]) => eventId);
    await world.pass(LONGEST_LEASE_SECONDS, "all leases end");
    await startSweeper(world, {}, ({ stoppedNow }) => {
      if (stoppedNow >= stopped.length) return;
      world.judge.violate(
        "always findable",
        `${stopped.length} rows are stopped, but the alarm's metric is ${stoppedNow}`,
      );
    });
    await world.finish();
    if (stopped.length === 0 || world.judge.violation) continue;
    // An operator fixes the cause, and restarts the retries.
    world.refused.clear();
    for (const eventId of stopped) await startOperator(world, { kind: "unpark", eventId });
    await world.finish();
  }
}

/** If the history has a subscriber, it gets each notification once more. */
async function notifySubscriber(world: World): Promise<void> {
  if (!world.processes.some(({ kind }) => kind === "subscriber")) return;
  await world.pass(limits.visibilitySeconds, "the subscriber's claims end");
  for (const { eventId } of world.notifications) {
    await startSubscriber(world, eventId);
    await world.finish();
    if (!world.store.rows("Handled").has(eventId))
      world.judge.violate("no loss", `the subscriber never handles ${eventId}`);
    if (world.judge.isReturned(eventId) && !world.judge.emailed.has(eventId))
      world.judge.violate("steps of a subscriber", `the email of ${eventId} is never sent`);
  }
  // The subscriber may have sent events.
  await deliverAll(world);
  await sweepAll(world);
}
