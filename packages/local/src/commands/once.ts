// `start --once`: sends messages to the local system, waits until they are processed, and counts
// the results for the summary.
import { setTimeout as wait } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import { printable } from "@todoke/core/base/text";
import { toDeliverySettings } from "@todoke/core/subscriber/delivery";
import { type App, componentNameOf, type Message } from "../base/app.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import type { Queue } from "../engines/queues.ts";
import { isConsumer } from "../lambda/functions.ts";
import {
  type Ledger,
  listUndelivered,
  readDeadLetters,
  readMistakes,
  scanWaitingEvents,
  startLedger,
  writesDeadLetters,
} from "../system/ledger.ts";
import { sendMessages, withCopies } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import { secondsToNextDelayed, skipDelay } from "./delays.ts";
import type { Flags } from "./flags.ts";
import { readInput } from "./input.ts";
import { addAccounts, formatCount, type Summary, sum } from "./summary.ts";
import { type Progress, print } from "./terminal.ts";
import { createTimerControl, type TimerControl } from "./timers.ts";

const DEMO_MESSAGES = 100;

/**
 * What `--once` sends: the user's file, or the app's demo.
 *
 * @throws UsageError if there is neither
 */
export function loadMessagesToSend(flags: Flags, { demo }: App): readonly Message[] {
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
 * Sends every message and its copies to the component, waits until all are processed, and counts the
 * results. The faults and the counts include the other components that run.
 *
 * Consumers are killed until the event queues are empty for the first time. Dead letters with the
 * reason `ended_process` are then redriven, as an operator would do. Subscribers are killed until the
 * end, but only in the first attempts of a notification.
 *
 * @throws Stuck
 */
export async function runOnce(
  target: System,
  messages: readonly Message[],
  { deliveries, snsDownSeconds, crash }: Flags,
  progress: Progress,
): Promise<Summary> {
  const systems = target.components;
  const parts = systems.map((system) => ({ system, ledger: startLedger(system) }));
  const undeliveredBefore = new Set((await Promise.all(systems.map(listUndelivered))).flat());
  const mistakesBefore = await readMistakes(systems);
  const timers = createTimerControl(
    target,
    parts.map(({ ledger }) => ledger),
  );
  timers.updateSchedule();
  const started = performance.now();

  const refusedCalls = snsDownSeconds > 0 ? Infinity : 0;
  const outages = systems.map(({ faults }) =>
    faults.add({ service: "sns", times: refusedCalls, fault: { kind: "refuse" } }),
  );
  for (const system of systems) addCrashes(system, crash);
  let sent = 0;
  const messagesWithCopies = withCopies(messages, deliveries);
  await sendMessages(
    target.clients.sqs,
    target.messaging.events.url,
    messagesWithCopies,
    (count) => {
      sent += count;
      progress(`${sent} of ${messagesWithCopies.length} messages sent`);
    },
  );
  const recoversAt = started + snsDownSeconds * 1_000;
  while (performance.now() < recoversAt) {
    progress(`SNS refuses for another ${Math.ceil((recoversAt - performance.now()) / 1_000)} s`);
    await wait(50);
  }
  for (const outage of outages) outage.remove();
  const watch = { parts, progress, timers, stalled: createStallTimer() };
  // A component that gets its events from a subscriber has an empty queue until that subscriber has
  // run. So for the other components, the wait includes all that can send.
  for (const { system } of parts) {
    await waitForConsumer(system, watch, system === target ? [] : parts);
    system.faults.clear();
    timers.updateSchedule({ isNeeded: true });
    await redriveCrashed(system, progress);
  }
  await finishWithTimers(target, watch);
  const seconds = Math.round((performance.now() - started) / 10) / 100;
  const countsOfParts = await Promise.all(parts.map(({ ledger }) => ledger.close()));
  const timerTimes = await timers.listTimes();
  const [nextTimerAt] = timerTimes;
  const { configurationError } = target.settings.app;
  const undelivered = await Promise.all(
    systems.map((system) => countUndelivered(system, undeliveredBefore)),
  );
  const undeliveredWithRows = sum(undelivered.map(({ withRows }) => withRows));
  const mistakes = new Set([
    ...[...(await readMistakes(systems))].flatMap(([id, text]) =>
      mistakesBefore.has(id) ? [] : text,
    ),
    ...systems.flatMap((system) => system.listWrapperMistakes()),
  ]);
  return {
    sent: messagesWithCopies.length,
    ...addAccounts(countsOfParts),
    undelivered: sum(undelivered.map(({ count }) => count)),
    ...(undeliveredWithRows > 0 && { undeliveredWithRows }),
    ...(mistakes.size > 0 && { mistakes: [...mistakes].toSorted() }),
    timersWaiting: timerTimes.length,
    ...(nextTimerAt !== undefined && { nextTimerAt }),
    crashes: sum(systems.map(({ killed }) => killed)),
    awsCalls: target.gateway.counts(isConsumer),
    seconds,
    ...(configurationError !== undefined && { configurationError }),
  };
}

/** Counts the undelivered notifications of this run, and those of them that have stored rows. */
async function countUndelivered(system: System, earlierIds: ReadonlySet<string>) {
  const ids = (await listUndelivered(system)).filter((id) => !earlierIds.has(id));
  if (ids.length === 0) return { count: 0, withRows: 0 };
  // Most runs need none of the API's code, which is slow to load.
  const [{ createOperationsContext }, { findDeadLetters }, { loadDeadLetterViews }] =
    await Promise.all([
      import("../web/web.ts"),
      import("@todoke/core/dead-letters/copy-ids"),
      import("@todoke/operations/dead-letters/view"),
    ]);
  const context = createOperationsContext(system);
  const rows = await findDeadLetters(ids, context);
  const views = await loadDeadLetterViews([...rows.values()], context);
  return { count: ids.length, withRows: views.filter(({ stored_rows }) => stored_rows).length };
}

interface Part {
  readonly system: System;
  readonly ledger: Ledger;
}

interface Watch {
  readonly parts: readonly Part[];
  readonly progress: Progress;
  readonly timers: TimerControl;
  readonly stalled: ReturnType<typeof createStallTimer>;
}

const CONSUMER_STALL_SECONDS = 20;
const SUBSCRIBER_STALL_SECONDS = 30;
/** One failed start may be the timeout of a busy machine. */
const MAX_FAILED_STARTS = 3;
/** Longer than a redelivery takes locally. */
const CLAIM_RETRY_MILLISECONDS = 5_000;

/** A subscriber whose queue has messages. */
interface Backlog {
  readonly name: string;
  readonly left: number;
  readonly part: Part;
}

const isConsuming = (system: System): boolean =>
  countMessagesInQueue(system, system.messaging.events) + system.consumer.underWay > 0;

/** Counts the messages in every queue at one instant. `state` changes with any progress. */
function readQueues({ parts }: Pick<Watch, "parts">) {
  const subscribers = parts
    .flatMap((part) => {
      const { notifications, subscriberQueues } = part.system.messaging;
      return Object.entries({ "of the local system": notifications, ...subscriberQueues }).map(
        ([name, queue]): Backlog => ({
          name,
          part,
          left: countMessagesInQueue(part.system, queue),
        }),
      );
    })
    .filter(({ left }) => left > 0);
  // A message with many events makes progress long before it leaves the queue. So does one whose
  // delay is running.
  const state = JSON.stringify([
    subscribers.map(({ name, left }) => [name, left]),
    parts.map(({ system, ledger }) => [
      countMessagesInQueue(system, system.messaging.events),
      system.killed,
      ledger.finished,
      secondsToNextDelayed([system]),
    ]),
  ]);
  return { subscribers, state, consuming: parts.filter(({ system }) => isConsuming(system)) };
}

/**
 * Waits until the consumer has no messages left. It also returns if nothing makes progress, because
 * the queued events may wait for a dead letter that needs a redrive.
 *
 * @param senders components whose consumers and subscribers must be idle too
 */
async function waitForConsumer(
  system: System,
  watch: Watch,
  senders: readonly Part[],
): Promise<void> {
  for (;;) {
    const { subscribers, consuming } = readQueues({ parts: senders });
    if (!isConsuming(system) && subscribers.length + consuming.length === 0) return;
    // `true` is `isBusy`. It affects only `idleSeconds`, which is not used here.
    if (watch.stalled(readQueues(watch).state, true).seconds > CONSUMER_STALL_SECONDS) return;
    watch.timers.updateSchedule();
    await skipDelay(system, watch.timers);
    watch.progress(describeQueues(watch));
    await wait(50);
  }
}

/**
 * Waits until the system is quiet, sends the due timers, and repeats that until none is left. It
 * returns with the sweepers' schedules turned off: an event that one sent while the results are
 * counted would look lost.
 *
 * @throws Stuck
 */
async function finishWithTimers(target: System, watch: Watch): Promise<void> {
  const { components, clock } = target;
  const { timers } = watch;
  let stalls = 0;
  for (;;) {
    const problems = await waitUntilQuiet(target, watch);
    const sentBefore = timers.countSent();
    await timers.stopSchedule();
    timers.setCutoff();
    // A stalled event may wait for a due one, so the first stall is not the end.
    if (problems.length > 0 && ++stalls > 1) throw new Stuck(problems.join("\n"));
    // When Lambda stops a chain of events as a loop, SQS only moves the message to the dead-letter
    // queue. The sweeper stores it as a dead letter.
    const hasStoppedChain = components.some((component) => component.hasStoppedChain());
    if (hasStoppedChain || (await timers.findNextTime()) <= clock.now()) await timers.sweep();
    if (timers.countSent() > sentBefore) continue;
    if (problems.length > 0) throw new Stuck(problems.join("\n"));
    return;
  }
}

/**
 * Waits for the consumers, the sweepers and the subscribers together, because each makes work for the
 * next: a subscriber sends events, and a queued event may wait for one of those.
 *
 * It gives up only when none of them can be expected to make progress. If only pending events are
 * left then, the summary reports them.
 *
 * @returns why messages are left, if there are any
 */
async function waitUntilQuiet(target: System, watch: Watch): Promise<readonly string[]> {
  const { parts, progress, timers } = watch;
  for (;;) {
    await skipDelay(target, timers);
    const before = readQueues(watch);
    const unsent = await Promise.all(parts.map(({ system }) => scanWaitingEvents(system)));
    const pending = unsent
      .flatMap((events) => [...events.values()])
      .filter((status) => status === "pending").length;
    timers.updateSchedule({ isNeeded: pending > 0 });
    const { subscribers, state, consuming } = readQueues(watch);
    const [firstBacklog] = subscribers;
    // An event that was recorded during the scan may be pending although the scan missed it.
    const areEventsDone = consuming.length === 0 && pending === 0 && state === before.state;
    if (areEventsDone && !firstBacklog) return [];
    if (areEventsDone && subscribers.every(cannotStart)) return subscribers.map(explainSubscriber);

    // A subscriber is busy while it runs, and shortly after it has found a notification claimed by
    // another delivery, because that notification will be delivered again.
    const isBusy =
      subscribers.some(({ name, part }) => part.system.subscribers[name]?.underWay) ||
      parts.some(({ ledger }) => performance.now() - ledger.claimSeenAt < CLAIM_RETRY_MILLISECONDS);
    // A change in the number of pending events counts as progress too.
    const { seconds, idleSeconds } = watch.stalled(state + (pending || ""), isBusy);
    // The claim of a killed subscriber lasts for its timeout, and the next attempt as long again.
    const mayStillFinish = (backlog: Backlog) =>
      !cannotStart(backlog) &&
      idleSeconds < SUBSCRIBER_STALL_SECONDS &&
      seconds < SUBSCRIBER_STALL_SECONDS + 2 * timeoutSecondsOf(backlog);
    const isSweepExpected = pending > 0 && seconds < 3 * limits.sweepLeaseSeconds;
    if (seconds > CONSUMER_STALL_SECONDS && !isSweepExpected && !subscribers.some(mayStillFinish)) {
      return [...consuming.flatMap(explainRetries), ...subscribers.map(explainSubscriber)];
    }

    if (firstBacklog)
      progress(
        `${formatCount(firstBacklog.left, "notification")} left for the subscriber ${displayNameOf(firstBacklog)}`,
      );
    else if (pending > 0) {
      progress(
        `${pending} events wait for the sweeper, due ${limits.sweepGraceSeconds} s after they were recorded`,
      );
    } else progress(describeQueues(watch));
    await wait(pending > 0 ? 500 : 50);
  }
}

const cannotStart = ({ name, part }: Backlog): boolean =>
  part.system.failedStartsOf(name).length >= MAX_FAILED_STARTS;

const displayNameOf = ({ name, part }: Backlog): string =>
  part.system.component.subscribers[name]?.shownAs ?? name;

function explainSubscriber(backlog: Backlog): string {
  const { left, part } = backlog;
  const name = displayNameOf(backlog);
  const failure = part.system.failedStartsOf(backlog.name).at(-1);
  return failure === undefined
    ? `The subscriber ${name} keeps retrying ${formatCount(left, "notification")}. ${describeLastError("subscriber", part)}`
    : `The subscriber ${name} cannot start, so its queue keeps ${formatCount(left, "notification")}. ${messageOf(failure)}`;
}

const timeoutSecondsOf = ({ name, part }: Backlog): number =>
  toDeliverySettings(part.system.component.subscribers[name] ?? {}).timeoutSeconds;

function describeQueues({ parts }: Watch): string {
  const systems = parts.map(({ system }) => system);
  const queued = sum(
    systems.map((system) => countMessagesInQueue(system, system.messaging.events)),
  );
  const retries = parts.flatMap(({ ledger }) => ledger.retries);
  const waiting = retries.filter(({ why }) => why === "not_yet").length;
  const notYet = waiting > 0 ? `, ${waiting} waiting with NotYet` : "";
  const crashes = sum(systems.map((system) => system.killed));
  const killed = crashes > 0 ? `, ${crashes} processes killed` : "";
  const seconds = secondsToNextDelayed(systems);
  const delayed = seconds > 0 ? `, the next delay ends in ${seconds} s` : "";
  return `${queued} messages in the queue${notYet}${delayed}${killed}`;
}

const MAX_EXAMPLES = 5;

/** Says why messages are left in the event queue, with the texts of the app's own code. */
function explainRetries(part: Part): readonly string[] {
  const { system, ledger } = part;
  const { retries } = ledger;
  const queued = countMessagesInQueue(system, system.messaging.events);
  const ofComponent =
    system.components.length > 1 ? ` of ${componentNameOf(system.component)}` : "";
  const explain = (why: string, heading: string, advice: string) => {
    const lines = new Set(
      retries
        .filter((retry) => retry.why === why)
        .map(
          (retry) => `  ${printable(`${retry.event_type} ${retry.event_id}: ${retry.error}`, 500)}`,
        ),
    );
    if (lines.size === 0) return [];
    const more = lines.size > MAX_EXAMPLES ? [`  and ${lines.size - MAX_EXAMPLES} more`] : [];
    const examples = [...lines].slice(0, MAX_EXAMPLES);
    return [`${heading} ${formatCount(lines.size, "event")}:`, ...examples, ...more, advice];
  };
  const adviceForWaits = system.component.fifo
    ? "Send what they wait for. On FIFO it must come first, because the input is one message group."
    : "Send what they wait for.";
  const explained = [
    ...explain("not_yet", "NotYet still holds back", adviceForWaits),
    // `RetryAfter` in a SQL function has this reason too. Each line says which function it is.
    ...explain("load_failed", "The definition keeps failing for", "Fix it, or what it calls."),
  ];
  if (explained.length === 0) {
    return [
      `The consumer${ofComponent} keeps retrying ${formatCount(queued, "message")}. ${describeLastError("consumer", part)}`,
    ];
  }
  const queueNote = `The queue${ofComponent} keeps ${formatCount(queued, "message")} for the next run; --fresh starts empty.`;
  return [...explained, queueNote];
}

export function countMessagesInQueue({ messaging }: System, queue: Queue): number {
  const { ready, delayed, inflight } = messaging.inspect(queue);
  return ready + delayed + inflight;
}

const describeLastError = (
  functionKind: "consumer" | "subscriber",
  { system, ledger }: Part,
): string =>
  ledger.lastFailure[functionKind]
    ? `Last error: ${ledger.lastFailure[functionKind]}`
    : `See ${system.state.path("functions.log")}`;

/**
 * @returns a function that says for how long `state` has been the same, and for how much of that
 *   time no subscriber was busy. A subscriber that fails at once is idle between its retries.
 */
function createStallTimer() {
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

/**
 * Kills the consumer before or after one of its three calls: record, publish and mark. It also
 * kills the subscribers.
 *
 * @param share the share of batches that crash, from 0 to 1
 */
function addCrashes({ faults, subscriberFaults, kill }: System, share: number): void {
  subscriberFaults.set({ crashShare: share });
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

/** Redrives the dead letters with the reason `ended_process`, with the same job as the dashboard. */
async function redriveCrashed(system: System, progress: Progress): Promise<void> {
  const reason = "ended_process";
  const deadLetters = await readDeadLetters(system);
  if (!deadLetters.some((deadLetter) => deadLetter.isOpen && deadLetter.reason === reason)) return;
  const { createJob } = await import("@todoke/operations/jobs/jobs");
  const { loadJob } = await import("@todoke/operations/jobs/view");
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
    job = await loadJob(job.id, context);
  }
}
