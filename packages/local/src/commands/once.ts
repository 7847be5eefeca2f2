import { setTimeout as wait } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import { printable } from "@todoke/core/base/text";
import { deliveryOf } from "@todoke/core/subscriber/delivery";
import type { App, Message } from "../base/app.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import type { Queue } from "../engines/messaging.ts";
import { isConsumer } from "../lambda/functions.ts";
import {
  countUndelivered,
  keepLedger,
  type Ledger,
  readDeadLetters,
  waitingEvents,
  writesDeadLetters,
} from "../system/ledger.ts";
import { sendMessages, withCopies } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import type { Flags } from "./flags.ts";
import { readInput } from "./input.ts";
import { counted, type Summary } from "./summary.ts";
import { type Progress, print } from "./terminal.ts";

const DEMO_MESSAGES = 100;

/**
 * What `--once` sends: the user's file, or the app's demo.
 *
 * @throws UsageError if there is neither
 */
export function messagesOf(flags: Flags, { demo }: App): readonly Message[] {
  if (flags.input !== undefined) return readInput(flags.input, flags, print);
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
  const undeliveredBefore = await countUndelivered(system);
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
  const watch = { system, ledger, progress, stalled: stallTimer() };
  await waitForConsumer(watch);
  system.faults.clear();
  await redriveEnded(system, progress);
  await waitUntilQuiet(watch);
  // SQS has only moved its message to a queue. The sweeper stores it as a dead letter.
  if (system.hasStoppedChain) await system.sweeper.run();
  const seconds = Math.round((performance.now() - started) / 10) / 100;
  return {
    sent: all.length,
    ...(await ledger.close()),
    undelivered: (await countUndelivered(system)) - undeliveredBefore,
    crashes: system.killed,
    awsCalls: system.gateway.counts(isConsumer),
    seconds,
  };
}

interface Watch {
  readonly system: System;
  readonly ledger: Ledger;
  readonly progress: Progress;
  readonly stalled: ReturnType<typeof stallTimer>;
}

const CONSUMER_STALL_SECONDS = 20;
const SUBSCRIBER_STALL_SECONDS = 30;
/** One failed start may be the timeout of a busy machine. */
const MAX_FAILED_STARTS = 3;
/** Longer than a redelivery takes locally. */
const CLAIM_RETRY_MILLISECONDS = 5_000;

/** Counts the messages in every queue at one instant. `state` changes with any progress. */
function readQueues({ system, ledger }: Watch) {
  const { events, notifications, subscriberQueues } = system.messaging;
  const queued = messagesIn(system, events);
  const subscribers = Object.entries({ "of the local system": notifications, ...subscriberQueues })
    .map(([name, queue]) => ({ name, left: messagesIn(system, queue) }))
    .filter(({ left }) => left > 0);
  // A message with many events makes progress long before it leaves the queue. So does one whose
  // delay is running.
  const state = JSON.stringify([
    queued,
    subscribers,
    system.killed,
    ledger.finished,
    delaySecondsLeft(system),
  ]);
  return { queued, subscribers, state, isConsuming: queued + system.consumer.underWay > 0 };
}

const delaySecondsLeft = ({ messaging }: System): number =>
  Math.max(0, Math.ceil((messaging.delayedUntil(messaging.events) - Date.now()) / 1_000));

/** Also ends without progress: what the events wait for may be a dead letter that needs a redrive. */
async function waitForConsumer(watch: Watch): Promise<void> {
  for (;;) {
    const { queued, state, isConsuming } = readQueues(watch);
    if (!isConsuming || watch.stalled(state, true).seconds > CONSUMER_STALL_SECONDS) return;
    watch.progress(describeQueue(queued, watch));
    await wait(50);
  }
}

/**
 * Waits for the consumer, the sweeper and the subscribers together, because each makes work for the
 * next: a subscriber sends events, and a queued event may wait for one of those.
 *
 * It gives up only when none of them can be expected to make progress. If only pending events are
 * left then, the summary reports them.
 */
async function waitUntilQuiet(watch: Watch): Promise<void> {
  const { system, ledger, progress } = watch;
  for (;;) {
    const before = readQueues(watch);
    const waiting = [...(await waitingEvents(system)).values()];
    const pending = waiting.filter((one) => one === "pending").length;
    const { queued, subscribers, state, isConsuming } = readQueues(watch);
    const [first] = subscribers;
    // An event that was recorded during the scan may be pending although the scan missed it.
    if (!isConsuming && pending === 0 && !first && state === before.state) return;

    const cannotStart = ({ name }: { name: string }) =>
      system.failedStartsOf(name).length >= MAX_FAILED_STARTS;
    const isOver = !isConsuming && pending === 0 && state === before.state;
    if (isOver && subscribers.every(cannotStart))
      throw new Stuck(subscribers.map((one) => explainSubscriber(one, watch)).join("\n"));

    const isBusy =
      subscribers.some(({ name }) => system.subscribers[name]?.underWay) ||
      performance.now() - ledger.claimSeenAt < CLAIM_RETRY_MILLISECONDS;
    const { seconds, idleSeconds } = watch.stalled(state + (pending || ""), isBusy);
    // The claim of a killed subscriber lasts for its timeout, and the next attempt as long again.
    const isSlow = ({ name }: { name: string }) =>
      !cannotStart({ name }) &&
      idleSeconds < SUBSCRIBER_STALL_SECONDS &&
      seconds < SUBSCRIBER_STALL_SECONDS + 2 * timeoutOf(name, system);
    const sweeps = pending > 0 && seconds < 3 * limits.sweepLeaseSeconds;
    if (seconds > CONSUMER_STALL_SECONDS && !sweeps && !subscribers.some(isSlow)) {
      const problems = [
        ...(isConsuming ? explainRetries(queued, watch) : []),
        ...subscribers.map((one) => explainSubscriber(one, watch)),
      ];
      if (problems.length > 0) throw new Stuck(problems.join("\n"));
      return;
    }

    if (first)
      progress(`${counted(first.left, "notification")} left for the subscriber ${first.name}`);
    else if (pending > 0) {
      progress(
        `${pending} events wait for the sweeper, due ${limits.sweepGraceSeconds} s after they were recorded`,
      );
    } else progress(describeQueue(queued, watch));
    await wait(pending > 0 ? 500 : 50);
  }
}

function explainSubscriber({ name, left }: { name: string; left: number }, watch: Watch): string {
  const failure = watch.system.failedStartsOf(name).at(-1);
  return failure === undefined
    ? `The subscriber ${name} keeps retrying ${counted(left, "notification")}. ${lastError("subscriber", watch)}`
    : `The subscriber ${name} cannot start, so its queue keeps ${counted(left, "notification")}. ${messageOf(failure)}`;
}

const timeoutOf = (subscriber: string, { settings }: System): number =>
  deliveryOf(settings.app.subscribers[subscriber] ?? {}).timeoutSeconds;

function describeQueue(queued: number, { system, ledger }: Watch): string {
  const waiting = ledger.retries.filter(({ why }) => why === "not_yet").length;
  const notYet = waiting > 0 ? `, ${waiting} waiting with NotYet` : "";
  const killed = system.killed > 0 ? `, ${system.killed} processes killed` : "";
  const seconds = delaySecondsLeft(system);
  const delayed = seconds > 0 ? `, the last delay ends in ${seconds} s` : "";
  return `${queued} messages in the queue${notYet}${delayed}${killed}`;
}

const MAX_EXAMPLES = 5;

/** Says why messages are left in the event queue, with the texts of the app's own code. */
function explainRetries(queued: number, watch: Watch): readonly string[] {
  const { retries } = watch.ledger;
  const explain = (why: string, heading: string, advice: string) => {
    const lines = new Set(
      retries
        .filter((one) => one.why === why)
        .map((one) => `  ${printable(`${one.event_type} ${one.event_id}: ${one.error}`, 500)}`),
    );
    if (lines.size === 0) return [];
    const more = lines.size > MAX_EXAMPLES ? [`  and ${lines.size - MAX_EXAMPLES} more`] : [];
    const examples = [...lines].slice(0, MAX_EXAMPLES);
    return [`${heading} ${counted(lines.size, "event")}:`, ...examples, ...more, advice];
  };
  const adviceForWaits = watch.system.settings.fifo
    ? "Send what they wait for. On FIFO it must come first, because the input is one message group."
    : "Send what they wait for.";
  const explained = [
    ...explain("not_yet", "NotYet still holds back", adviceForWaits),
    ...explain("load_failed", "load() keeps failing for", "Fix load(), or what it calls."),
  ];
  if (explained.length === 0) {
    return [
      `The consumer keeps retrying ${counted(queued, "message")}. ${lastError("consumer", watch)}`,
    ];
  }
  const kept = `The queue keeps ${counted(queued, "message")} for the next run; --fresh starts empty.`;
  return [...explained, kept];
}

export function messagesIn({ messaging }: System, queue: Queue): number {
  const { ready, delayed, inflight } = messaging.inspect(queue);
  return ready + delayed + inflight;
}

const lastError = (who: "consumer" | "subscriber", { system, ledger }: Watch): string =>
  ledger.lastFailure[who]
    ? `Last error: ${ledger.lastFailure[who]}`
    : `See ${system.state.path("functions.log")}`;

/**
 * @returns a function that says for how long `state` has been the same, and for how much of that
 *   time no subscriber was busy. A subscriber that fails at once is idle between its retries.
 */
function stallTimer() {
  let last = { state: "", at: 0, seconds: 0, idleSeconds: 0 };
  return (state: string, isBusy: boolean) => {
    const at = performance.now();
    const passed = (at - last.at) / 1_000;
    last =
      state === last.state
        ? {
            state,
            at,
            seconds: last.seconds + passed,
            idleSeconds: last.idleSeconds + (isBusy ? 0 : passed),
          }
        : { state, at, seconds: 0, idleSeconds: 0 };
    return last;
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

/** Uses the same job as the dashboard. */
async function redriveEnded(system: System, progress: Progress): Promise<void> {
  const reason = "ended_process";
  const deadLetters = await readDeadLetters(system);
  if (!deadLetters.some((one) => one.isOpen && one.reason === reason)) return;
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
    job = await getJob(job.id, context);
  }
}
