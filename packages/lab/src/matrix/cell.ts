// Runs one cell of the crash matrix: one system on one kind of queue, interrupted at one point by
// one fault.
//
// Each test event raises a counter row of its own by 1, so a total above 1 shows a second write. In
// some systems the row also gets a number, which the event's notification repeats. Some subscribers
// also make an "outside call" to a test shop, which notes each as a sale.
import { setTimeout as sleep } from "node:timers/promises";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { describeViolation, toViolations } from "../guarantees.ts";
import type { Deployment, ProcessName } from "./deployment.ts";
import type { Exchange } from "./exchange.ts";
import { type Cell, type Task, tasks } from "./points.ts";
import { ANSWER, CellRun, type TimelineEntry } from "./run.ts";
import { isSqlRow } from "./systems.ts";

/** Numbers of events. An event with three notifications counts once in `publishedTwice`. */
export interface Counts {
  readonly accepted: number;
  /** Never written or never published, or its dead letter is missing or has the wrong status. */
  readonly lost: number;
  /** Written twice, or stored as two dead letters. */
  readonly effectsTwice: number;
  /** Published before they were committed. */
  readonly ghosts: number;
  readonly publishedTwice: number;
  /** Events whose row has the same number as the row of another event. */
  readonly sameNumber: number;
  /** A notification or a sent event has another number than its row. */
  readonly wrongNumber: number;
  /** Events whose outside call was made more than once. */
  readonly calledTwice: number;
  /** Events whose outside call was made again after DynamoDB had stored the result. */
  readonly calledAfterStore: number;
}

export interface CellResult {
  readonly name: string;
  readonly counts: Counts;
  /** One sentence for each result that the system's own guarantees forbid. */
  readonly broken: readonly string[];
  readonly steps: readonly TimelineEntry[];
}

export const NOT_REACHED = "The process did not reach this point";

/** Work that is not finished after this many rounds counts as lost. */
const MAX_ROUNDS = 6;

/** The status that each event's dead letter must have in the end. */
const FINAL_STATUS: Readonly<Partial<Record<Task, "open" | "resolved" | "discarded">>> = {
  "dead-letter": "open",
  import: "resolved",
  redrive: "resolved",
  resolve: "resolved",
  discard: "discarded",
};

const hasValidEvents = ({ point: { task } }: Cell): boolean =>
  task !== "dead-letter" && task !== "discard";

/** Interrupts a process at the cell's point, lets the system recover, and counts the events. */
export async function runCell(cell: Cell, deployment: Deployment): Promise<CellResult> {
  using run = new CellRun(cell, deployment);
  await prepare(run);
  const isReached = await interrupt(run);
  await runUntilRecovered(run);
  // Counted before the events are sent again, which could hide a loss.
  const { lost } = await countEvents(run);
  await sendAgain(run);
  await run.purgeCopies();
  const counts = { ...(await countEvents(run)), lost };
  const broken = [...listBrokenGuarantees(cell, counts), ...(isReached ? [] : [NOT_REACHED])];
  return { name: cell.name, counts, broken, steps: run.timeline };
}

/** Creates the work that the cell interrupts. */
async function prepare(run: CellRun): Promise<void> {
  const { task, step } = run.cell.point;
  // Tasks that end with a redrive start with valid events in the dead-letter queue, as if SQS had
  // moved them there.
  const isMovedBySqs = FINAL_STATUS[task] === "resolved";
  await run.send(isMovedBySqs ? "deadLetters" : "events", hasValidEvents(run.cell) ? 1 : "invalid");
  // A sweep needs pending rows, so publishing fails during the preparation. For the other tasks,
  // deletions from a queue fail, so the copies of redriven dead letters stay in their queue.
  const failingOperation = task === "sweep" ? "PublishBatch" : "DeleteMessageBatch";
  run.fault = async ({ operation }) => (operation === failingOperation ? "drop" : "pass");
  // Each task needs the work before it. The consumer makes pending rows, dead letters or inbox
  // rows. The sweeper imports the dead-letter queue as rows. A redrive makes the messages that
  // `resolve` consumes, and leaves the copies that the step `delete` of the import removes.
  if (task === "sweep" || task === "discard" || task === "migration") await run.deliver();
  if (task === "redrive" || task === "resolve" || step === "delete") await run.invoke("sweeper-1");
  if (task === "resolve" || step === "delete") await run.startJob("redrive");
  if (task === "migration") {
    await run.deleteFromInbox(run.ids.map(receiptKey), {
      en: "rows without receipts",
      ja: "レシートのない行",
    });
  }
  // The migration's passes are an hour apart, and 15 minutes are longer than a sweep's lease and grace
  // period.
  if (tasks[task].actor === "sweeper") run.letTimePass(task === "migration" ? 60 : 15);
}

/**
 * Recognises the exchange at the cell's point, which is at the `nth` call of its step. The SDK's
 * retries have the same request, so they do not count as further calls.
 */
function createPointMatcher({
  system,
  point: { step, phase, nth },
}: Cell): (exchange: Exchange) => boolean {
  const distinctRequests: string[] = [];
  let lastWrite = "";
  return (exchange) => {
    // The handler's answer to Lambda can be interrupted like a call.
    if (step === "answer") return exchange.operation === ANSWER;
    if (isSqlRow(exchange)) lastWrite = exchange.request;
    if (!system.steps[step]?.(exchange)) return false;
    // Every COMMIT has the same text. The write before it tells which event it belongs to.
    const request = step === "sql-commit" ? lastWrite : exchange.request;
    if (!distinctRequests.includes(request)) distinctRequests.push(request);
    return exchange.phase === phase && request === distinctRequests[nth - 1];
  };
}

/** @returns whether the process reached the point */
async function interrupt(run: CellRun): Promise<boolean> {
  const { fault, point } = run.cell;
  const { task, step } = point;
  const { actor } = tasks[task];
  const victim: ProcessName = `${actor}-1`;
  const work = (name: ProcessName) => {
    if (task === "redrive" || task === "discard") return run.startJob(task, name);
    return actor === "consumer" ? run.deliver(name) : run.invoke(name);
  };
  const worker = await run.deployment.process(victim);
  const isAtPoint = createPointMatcher(run.cell);
  const mayHoldLocks = step.startsWith("sql");
  const secondIsWaiting = Promise.withResolvers<void>();
  let secondProcessRun: Promise<unknown> | undefined;
  let isReached = false;

  /** The fault `overtaken`: the victim's call is held, while a second process does the same work. */
  async function overtake(): Promise<void> {
    run.note(victim, { en: "is paused", ja: "一時停止" });
    await run.endVisibilityTimeouts();
    if (actor === "sweeper") run.letTimePass();
    await work(`${actor}-2`);
  }
  run.fault = async (exchange) => {
    // The second process cannot finish while the first holds locks. Let it wait for them briefly.
    if (exchange.caller !== victim && mayHoldLocks && exchange.operation.startsWith("SQL"))
      secondIsWaiting.resolve(sleep(200));
    if (exchange.caller !== victim || !isAtPoint(exchange)) return "pass";
    isReached = true;
    if (fault === "killed") {
      worker.kill();
      run.note(victim, { en: "SIGKILL", ja: "SIGKILL" });
    }
    if (fault !== "overtaken") return "drop";
    secondProcessRun ??= overtake();
    await Promise.race([secondProcessRun, secondIsWaiting.promise]);
    return "pass";
  };
  await work(victim);
  await secondProcessRun;
  run.fault = undefined;
  return isReached;
}

/** Without further faults, the consumer, the sweeper and an operator work until nothing is left. */
async function runUntilRecovered(run: CellRun): Promise<void> {
  const { cell, deployment, ids } = run;
  const { messaging } = deployment;
  const finalStatus = FINAL_STATUS[cell.point.task];
  const isEmpty = (queue: "events" | "deadLetters") => {
    const { ready, inflight } = messaging.inspect(messaging[queue]);
    return ready + inflight === 0;
  };
  const isPending = async () =>
    cell.system.isTodoke &&
    (await deployment.inboxRows(ids)).some(({ status }) => status?.S === "pending");
  for (let round = 0; round < MAX_ROUNDS; round++) {
    run.letTimePass();
    await run.endVisibilityTimeouts();
    await deliverAll(run);
    if (cell.point.task !== "batch" || (await isPending())) await sweepAndDeliver(run);
    // An operator starts a job only if a dead letter has none yet. A job that has taken a dead
    // letter must finish it without a second request.
    const needsOperator =
      finalStatus !== undefined &&
      finalStatus !== "open" &&
      (await run.deadLetters()).some(({ job }) => !job);
    if (needsOperator) await run.startJob(finalStatus === "resolved" ? "redrive" : "discard");
    else if (isEmpty("events") && !(await isPending())) {
      if (finalStatus === "open" || isEmpty("deadLetters")) break;
    }
  }
}

async function deliverAll(run: CellRun): Promise<void> {
  if (await run.deliver()) await deliverAll(run);
}

/** A redrive in the sweeper function waits for the consumer's results, so both run at once. */
async function sweepAndDeliver(run: CellRun): Promise<void> {
  const swept = run.invoke("sweeper-1").then(() => true);
  while (!(await Promise.race([swept, sleep(200, false)]))) await deliverAll(run);
}

/** Subscribers get each notification again. Todoke gets each event again after its inbox row has expired. */
async function sendAgain(run: CellRun): Promise<void> {
  const { cell, deployment, ids } = run;
  if (!cell.system.isSubscriber) {
    if (!cell.system.isTodoke || !hasValidEvents(cell)) return;
    const expiring = (await deployment.inboxRows(ids)).flatMap(
      ({ event_id, ttl }) => (ttl && event_id?.S) ?? [],
    );
    await run.deleteFromInbox(expiring, {
      en: "inbox rows expire",
      ja: "インボックスの行が期限切れ",
    });
  }
  await run.send("events");
  await deliverAll(run);
}

async function countEvents(run: CellRun): Promise<Counts> {
  const { cell, deployment, ids } = run;
  const counters = await deployment.counters(ids);
  const deadLetters = Map.groupBy(await run.deadLetters(), ({ event_id }) => event_id?.S);
  const countNotifications = (id: string) =>
    deployment.published.filter((publishedId) => publishedId === id).length;
  const isUnfinished = (id: string) =>
    !counters.has(id) ||
    (!cell.system.isSubscriber && countNotifications(id) === 0) ||
    // In a system that sends a follow-up, AWS must have accepted that event too.
    (cell.system.steps["send-event"] !== undefined && !deployment.passedOn.has(id));
  // Without a row or a number it is NaN, which equals no other number.
  const getRowNumber = (id: string) => counters.get(id)?.number ?? Number.NaN;
  const listSales = (id: string) => deployment.sales.filter(({ eventId }) => eventId === id);
  const hasWrongStatus = (id: string) =>
    deadLetters.get(id)?.[0]?.status?.S !== FINAL_STATUS[cell.point.task];
  const countWhere = (matches: (id: string) => boolean) => ids.filter(matches).length;
  return {
    accepted: ids.length,
    lost: countWhere((id) => hasWrongStatus(id) || (hasValidEvents(cell) && isUnfinished(id))),
    effectsTwice: countWhere(
      (id) => (counters.get(id)?.total ?? 0) > 1 || (deadLetters.get(id)?.length ?? 0) > 1,
    ),
    ghosts: countWhere((id) => deployment.ghosts.has(id)),
    publishedTwice: countWhere((id) => countNotifications(id) > 1),
    sameNumber: countWhere(
      (id) => countWhere((other) => getRowNumber(other) === getRowNumber(id)) > 1,
    ),
    wrongNumber: countWhere((id) =>
      (deployment.passedOn.get(id) ?? []).some((passedNumber) => passedNumber !== getRowNumber(id)),
    ),
    calledTwice: countWhere((id) => listSales(id).length > 1),
    calledAfterStore: countWhere((id) => listSales(id).some(({ isAfterStore }) => isAfterStore)),
  };
}

/** At these points SNS has a notification whose row is not marked yet. */
const BETWEEN_PUBLISH_AND_MARK = /(after-publish|-next|before-mark)$/;

/**
 * Every system must avoid losses and ghosts. Only Todoke and the hand-written pattern guarantee one
 * effect.
 */
function listBrokenGuarantees({ system, point, fault }: Cell, counts: Counts): readonly string[] {
  const guaranteesOneEffect = system.isTodoke || system.key === "published";
  const mayRepeat =
    !system.isTodoke || fault === "overtaken" || BETWEEN_PUBLISH_AND_MARK.test(point.key);
  // With `overtaken`, a second delivery arrives during the outside call, and must not repeat it.
  // After the other faults, the call may be repeated unless its result was stored.
  const calledAgain = fault === "overtaken" ? counts.calledTwice : counts.calledAfterStore;
  const events = `of ${counts.accepted} events`;
  return toViolations([
    ["no loss", counts.lost, `${events} lost`],
    ["no ghosts", counts.ghosts, `${events} published before their commit`],
    ["one effect", guaranteesOneEffect ? counts.effectsTwice : 0, `${events} written twice`],
    ["few duplicates", mayRepeat ? 0 : counts.publishedTwice, `${events} published twice`],
    ["no stale decision", counts.sameNumber, `${events} share a number`],
    [
      "identical notifications",
      counts.wrongNumber,
      `${events} passed on another number than their row has`,
    ],
    ["one effect", calledAgain, `${events} repeated their outside call without need`],
  ]).map(describeViolation);
}
