import { setTimeout as wait } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import type { App, Message } from "../base/app.ts";
import { UsageError } from "../base/usage-error.ts";
import type { Queue } from "../engines/messaging.ts";
import { isConsumer } from "../lambda/functions.ts";
import {
  keepLedger,
  type Ledger,
  readDeadLetters,
  waitingEvents,
  writesDeadLetters,
} from "../system/ledger.ts";
import { sendMessages, toMessage, withCopies } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import type { Flags } from "./flags.ts";
import { readInput } from "./input.ts";
import type { Summary } from "./summary.ts";
import { type Progress, print } from "./terminal.ts";

const DEMO_MESSAGES = 100;

/**
 * What `--once` sends: the user's file, or the app's demo.
 *
 * @throws UsageError if there is neither
 */
export function messagesOf({ input, encoding }: Flags, { demo }: App): readonly Message[] {
  if (input !== undefined) return readInput(input, encoding, print).map(toMessage);
  if (demo === undefined) {
    throw new UsageError(
      "There is nothing to send. Add --input FILE, with one JSON object per line.",
    );
  }
  const now = Date.now();
  return Array.from({ length: DEMO_MESSAGES }, (_, number) =>
    demo.message(number, now, Math.random),
  );
}

/** Messages make no progress, although no fault is injected. */
export class Stuck extends Error {
  override readonly name = "Stuck";
}

/**
 * Sends every message and its copies, waits until all are processed, and counts the results.
 *
 * Crashes are injected until the queue is empty for the first time. Dead letters with the reason
 * `ended_process` are then redriven, as an operator would do.
 *
 * @throws Stuck
 */
export async function runOnce(
  system: System,
  messages: readonly Message[],
  { deliveries, snsDownSeconds, crash }: Flags,
  progress: Progress,
): Promise<Summary> {
  const { messaging } = system;
  const started = performance.now();
  const ledger = keepLedger(system);

  const outage = system.faults.add({
    service: "sns",
    times: snsDownSeconds > 0 ? Infinity : 0,
    fault: { kind: "refuse" },
  });
  addCrashes(system, crash);
  let sent = 0;
  const all = withCopies(messages, deliveries);
  await sendMessages(system.clients.sqs, messaging.events.url, all, (count) => {
    sent += count;
    progress(`${sent} of ${all.length} messages sent`);
  });
  const recoversAt = started + snsDownSeconds * 1_000;
  while (performance.now() < recoversAt) {
    progress(`SNS refuses for another ${Math.ceil((recoversAt - performance.now()) / 1_000)} s`);
    await wait(50);
  }
  outage.remove();
  await waitForConsumer(system, ledger, progress);
  system.faults.clear();
  if (await redriveEnded(system, progress)) await waitForConsumer(system, ledger, progress);

  await waitForSweeper(system, progress);
  await waitForSubscribers(system, ledger, progress);
  const seconds = Math.round((performance.now() - started) / 10) / 100;
  return {
    sent: all.length,
    ...(await ledger.close()),
    crashes: system.killed,
    awsCalls: system.gateway.counts(isConsumer),
    seconds,
  };
}

async function waitForConsumer(system: System, ledger: Ledger, progress: Progress): Promise<void> {
  const isStalled = stallDetector(20_000);
  for (;;) {
    const left = messagesIn(system, system.messaging.events);
    if (left === 0 && system.consumer.underWay === 0) return;
    // A message with many events makes progress long before it leaves the queue.
    if (isStalled(`${left} ${system.killed} ${ledger.recorded}`)) {
      throw new Stuck(`The consumer keeps retrying ${left} messages. ${lastError(system, ledger)}`);
    }
    const killed = system.killed > 0 ? `, ${system.killed} processes killed` : "";
    progress(`${left} messages in the queue${killed}`);
    await wait(50);
  }
}

/** Gives up after three leases without progress. The summary then reports the pending events. */
async function waitForSweeper(system: System, progress: Progress): Promise<void> {
  const isStalled = stallDetector(3 * limits.sweepLeaseSeconds * 1_000);
  for (;;) {
    const pending = [...(await waitingEvents(system)).values()].filter((one) => one === "pending");
    if (pending.length === 0 || isStalled(String(pending.length))) return;
    progress(
      `${pending.length} events wait for the sweeper, due ${limits.sweepGraceSeconds} s after they were recorded`,
    );
    await wait(500);
  }
}

async function waitForSubscribers(
  system: System,
  ledger: Ledger,
  progress: Progress,
): Promise<void> {
  const { notifications, subscriberQueues } = system.messaging;
  for (const [name, queue] of Object.entries({
    "of the local system": notifications,
    ...subscriberQueues,
  })) {
    const isStalled = stallDetector(30_000);
    for (let left = messagesIn(system, queue); left > 0; left = messagesIn(system, queue)) {
      if (isStalled(String(left))) {
        throw new Stuck(
          `The subscriber ${name} keeps retrying ${left} notifications. ${lastError(system, ledger)}`,
        );
      }
      progress(`${left} notifications wait for the subscriber ${name}`);
      await wait(50);
    }
  }
}

export function messagesIn({ messaging }: System, queue: Queue): number {
  const { ready, delayed, inflight } = messaging.inspect(queue);
  return ready + delayed + inflight;
}

const lastError = ({ state }: System, { lastFailure }: Ledger): string =>
  lastFailure ? `Last error: ${lastFailure}` : `See ${state.path("functions.log")}`;

/** @returns a function that says whether its argument has been the same for that long */
function stallDetector(milliseconds: number): (state: string) => boolean {
  let last = { state: "", since: 0 };
  return (state) => {
    if (state !== last.state) last = { state, since: performance.now() };
    return performance.now() - last.since > milliseconds;
  };
}

/** Kills the consumer before or after one of its three calls. */
function addCrashes({ faults, kill }: System, share: number): void {
  for (const operation of ["TransactWriteItems", "PublishBatch", "BatchExecuteStatement"]) {
    for (const kind of ["refuse", "drop-response"] as const) {
      faults.add({
        operation,
        caller: isConsumer,
        // With --crash 1, a message could otherwise never leave the queue.
        match: (call) => !writesDeadLetters(call),
        // The six crash points together hit `share` of the batches.
        probability: 1 - (1 - share) ** (1 / 6),
        fault: { kind },
        onHit: ({ caller }) => kill(caller),
      });
    }
  }
}

/** Uses the same job as the dashboard. @returns whether there was anything to redrive */
async function redriveEnded(system: System, progress: Progress): Promise<boolean> {
  const reason = "ended_process";
  const deadLetters = await readDeadLetters(system);
  if (!deadLetters.some((one) => one.isOpen && one.reason === reason)) return false;
  const { createJob } = await import("@todoke/api/jobs/jobs");
  const { getJob } = await import("@todoke/api/jobs/view");
  const { createOperationsContext } = await import("../web/web.ts");
  const redrive = {
    action: "dead_letters.redrive",
    letters: { reason },
    reason: "The crashes are over",
    rate_per_second: 50,
  } as const;
  const caller = { name: "npm start", role: "admin" } as const;
  const started = Date.now();
  const context = createOperationsContext(system);
  // Short, because an interrupted run keeps the job's lease this long. The sweeper finishes the
  // job.
  const timeLeft = () => started + 15_000 - Date.now();
  let job = await createJob(redrive, caller, undefined, timeLeft, context);
  while (job.state === "running" && Date.now() < started + 600_000) {
    progress("Redriving the messages that became dead letters because of the crashes");
    await wait(100);
    job = await getJob(job.id, caller, context);
  }
  return true;
}
