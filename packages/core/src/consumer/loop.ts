// The loop that records a batch. It asks recording/order.ts which events may go on. In a large
// batch, each turn sees only a window: the events that can go next, and those that can hold them
// back.
import { limits } from "../base/limits.ts";
import { backoffMilliseconds, type TimeLeft } from "../base/time.ts";
import { type Guard, hasRowChanged } from "../definition/guard.ts";
import { createBatchedRowReader, type RowReading } from "../dynamodb/read-row.ts";
import {
  createBatchOrder,
  type Groups,
  isOpen,
  isPrepared,
  keepBatchOrder,
  needsSql,
  type Order,
  selectIndependent,
  selectNext,
  selectNextToPrepare,
  settle,
  takeUntil,
} from "../recording/order.ts";
import { createRetry } from "../recording/outcome.ts";
import type { Recorder } from "../recording/record.ts";
import type { SqlRecorder } from "../recording/sql.ts";
import { ROW_CHANGED } from "../recording/verdict.ts";
import { createTurnWindow } from "../recording/window.ts";
import type { Entry } from "./entry.ts";

export interface LoopContext extends RowReading {
  readonly recorder: Omit<Recorder, "plan"> & Pick<SqlRecorder, "commitSql">;
  readonly timeLeft: TimeLeft;
}

/** With less time left, nothing new starts, so that the recorded events can still be published. */
const RESERVE_MILLISECONDS = limits.stopStartingMilliseconds + limits.publishReserveMilliseconds;

/**
 * Gives each entry an outcome. It never throws.
 *
 * An event takes up to three steps: it is prepared, committed in Postgres, and recorded in DynamoDB.
 * Each turn runs the last of these steps for which events are ready. So what has started is finished
 * first, and a `load()` sees what the events before it have written.
 *
 * @param storeDeadLetters stores the refused events that hold back one of these message groups, so
 * that the group can continue
 */
export async function recordAll(
  groups: Groups<Entry>,
  context: LoopContext,
  storeDeadLetters: (groups: Groups<Entry>) => Promise<void>,
): Promise<void> {
  const { recorder, timeLeft } = context;
  const entries = groups.flat();
  await storeDeadLetters(groups);
  // Without load(), no decision depends on an earlier event. So all are prepared at once.
  const valid = entries.filter(isOpen);
  const usesLoad = valid.some(hasLoad);
  if (!usesLoad) applyDecisions(valid);
  const order = createBatchOrder(groups);
  let hasRefusal = false;

  /** @returns false if no event of the window can go on */
  async function takeTurn(window: Groups<Entry>): Promise<boolean> {
    const unsettled = window.flat().filter(isOpen);
    const eligible = order.next(window);
    const prepared = selectNext(eligible, isPrepared);
    const readyForDynamoDb = selectNext(prepared, (entry) => !needsSql(entry));
    // A message with many events may need several deliveries, and each needs time to store the dead
    // letters that it found. So after a refusal, no event starts in the reserved time. Events that
    // Postgres has already finished still go on.
    const mustStop = hasRefusal && timeLeft() <= RESERVE_MILLISECONDS;
    const outOfTime = mustStop ? selectNext(eligible, ({ isSqlDone }) => !isSqlDone) : [];

    if (outOfTime.length > 0) stopForTime(outOfTime);
    else if (readyForDynamoDb.length > 0) await recorder.record(readyForDynamoDb, timeLeft);
    else if (prepared.length > 0) await recorder.commitSql(prepared, timeLeft);
    else if (eligible.length > 0) await loadNext(eligible, context);
    else {
      // Each group has ended, has failed, or waits behind a refusal.
      await storeDeadLetters(window);
      if (order.next(window).length === 0) return false;
    }

    if (usesLoad) dropStaleDecisions(unsettled, order);
    hasRefusal ||= unsettled.some(({ outcome }) => outcome?.kind === "refused");
    return true;
  }
  const takeTurns = async (nextWindow: () => Groups<Entry>) => {
    for (let goesOn = true; goesOn; ) goesOn = await takeTurn(nextWindow());
  };

  // The first turn sees the whole batch, so that a few calls find all duplicates of a redelivery.
  if (!usesLoad) await takeTurn(groups);
  else if (timeLeft() > RESERVE_MILLISECONDS) await lookUpFirst(order.next(), context);
  await takeTurns(createTurnWindow(groups, { rowIdsOf, hasLoad }));
  // An event waits for an earlier one that has its id and writes to another database. Such copies
  // can fill a window, but the events behind them need not wait. So the last turns see the whole
  // batch.
  await takeTurns(() => groups);

  settle(entries.filter(isOpen), createRetry("behind_a_failure"));
  // If a busy row has used up the time, the operator needs to know that cause.
  settle(entries.filter(ranOutOfTimeAfterReloads), ROW_CHANGED);
}

const ranOutOfTimeAfterReloads = ({ outcome, reloads }: Entry): boolean =>
  reloads > 0 && outcome?.kind === "given-back" && outcome.why === "out_of_time";

/** Retries the first event of each group. The rest of the group is then behind a failure. */
function stopForTime(groups: Groups<Entry>): void {
  const firsts = groups.flatMap((group) => group.slice(0, 1));
  settle(firsts, createRetry("out_of_time"));
}

// The step "prepare", in a batch with load()

/** Limits the calls of `load()` that run at once. */
const GROUPS_AT_ONCE = 50;
const RELOAD_BACKOFF = { baseMilliseconds: 10, capMilliseconds: 400 };

const hasLoad = ({ content }: Entry): boolean => content.kind === "unloaded";

/** Lets the next events go on to the databases, or settles them. */
async function loadNext(eligible: Groups<Entry>, context: LoopContext): Promise<void> {
  await pauseAfterConflict(eligible.flat().filter(hasLoad), context);
  if (context.timeLeft() <= RESERVE_MILLISECONDS) return stopForTime(eligible);

  // 1. A duplicate is not loaded: it would see its own rows, and could throw or fetch again.
  await lookUpUnknown(eligible, context);

  // 2. Load the events that share no known row with an earlier one.
  const candidates = selectNextToPrepare(eligible, hasLoad).slice(0, GROUPS_AT_ONCE);
  await runLoads(selectIndependent(candidates, rowIdsOf, listMergeableRowIds).flat(), context);

  // 3. Only now are their rows known. Of two events with the same row, the second waits.
  // If both writes are mergeable, both go on, and the recorder keeps their order.
  const decided = selectIndependent(candidates, rowIdsOf, listMergeableRowIds).map((group) =>
    takeUntil(group, ({ decision }) => !decision),
  );
  // A group whose event waits holds back the later groups, unless another process changes the rows.
  const isContended = candidates.some((group) => group.some(({ reloads }) => reloads > 0));
  const goingOn = keepBatchOrder(decided, isContended).flat();

  // 4. A load() may have failed because another consumer recorded a copy meanwhile. So look again.
  await lookUp(
    goingOn.filter(({ decision }) => decision?.result.kind !== "prepared"),
    context,
  );
  applyDecisions(goingOn.filter(isOpen));
}

function applyDecisions(entries: readonly Entry[]): void {
  for (const entry of entries) {
    const result = entry.decision?.result;
    if (result?.kind === "prepared") entry.prepared ??= result.event;
    else entry.outcome = result;
  }
}

/** Two consumers have changed one row. If both loaded it again at once, they would collide again. */
async function pauseAfterConflict(
  entries: readonly Entry[],
  { sleep, random }: LoopContext,
): Promise<void> {
  const reloads = Math.max(0, ...entries.map((entry) => (entry.decision ? 0 : entry.reloads)));
  if (reloads > 0) await sleep(backoffMilliseconds(RELOAD_BACKOFF, reloads, random));
}

/**
 * Finds the duplicates among the events with `load()`, before the first turn.
 *
 * A large redelivery also needs a lookup of its events without `load()`. The recorder gets only a
 * few of them at a time. If they write one row, each duplicate would take a transaction, and each
 * delivery could run out of time before it reaches the unrecorded events.
 */
function lookUpFirst(eligible: Groups<Entry>, context: LoopContext): Promise<void> {
  const entries = eligible.flat();
  const isLarge = entries.length > limits.transactionItems;
  const isInLargeRedelivery = ({ content }: Entry) =>
    content.kind === "prepared" && isLarge && content.event.redelivered;
  return lookUp(
    entries.filter((entry) => hasLoad(entry) || isInLargeRedelivery(entry)),
    context,
  );
}

function lookUpUnknown(eligible: Groups<Entry>, context: LoopContext): Promise<void> {
  const unchecked = eligible.flat().filter((entry) => hasLoad(entry) && !entry.isNew);
  return lookUp(unchecked, context);
}

/** Settles the entries whose ids are recorded. */
async function lookUp(
  entries: readonly Entry[],
  { recorder, timeLeft }: LoopContext,
): Promise<void> {
  if (entries.length === 0) return;
  // Only valid events are passed in, so `events` has one element for each entry.
  const events = entries.flatMap(({ content }) => ("event" in content ? content.event : []));
  const outcomes = await recorder.findDuplicates(events, timeLeft);
  for (const [index, entry] of entries.entries()) {
    const outcome = outcomes[index];
    // Another program's pending row has no notification. The event is loaded to build one.
    const needsNotification =
      outcome?.kind === "duplicate" &&
      outcome.stored.status === "pending" &&
      !outcome.stored.notification;
    if (outcome && !needsNotification) entry.outcome = outcome;
    else entry.isNew = true;
  }
}

/** The calls of `get()` of all these events share one BatchGetItem. */
async function runLoads(entries: readonly Entry[], context: LoopContext): Promise<void> {
  const { timeLeft } = context;
  const readRow = createBatchedRowReader(context, timeLeft);
  const timeoutMilliseconds = Math.min(
    limits.loadTimeoutMilliseconds,
    timeLeft() - RESERVE_MILLISECONDS,
  );
  await Promise.all(
    entries.map(async (entry) => {
      if (entry.content.kind === "unloaded")
        entry.decision ??= await entry.content.load(readRow, Math.max(1, timeoutMilliseconds));
    }),
  );
}

/** The rows that an event reads or writes, as far as they are known. */
function rowIdsOf({ decision, earlierRowIds }: Entry): readonly string[] {
  if (decision === undefined) return earlierRowIds;
  const writes = decision.result.kind === "prepared" ? decision.result.event.writes : [];
  return [...decision.guards, ...writes].map(({ rowId }) => rowId);
}

/** Those rows of an event for which its write can be merged with the writes of other events. */
function listMergeableRowIds({ decision }: Entry): readonly string[] {
  const writes = decision?.result.kind === "prepared" ? decision.result.event.writes : [];
  return writes.flatMap(({ rowId, mergeable }) => (mergeable ? rowId : []));
}

// After each turn: which events must be loaded again

/**
 * Sends an event back to `load()` if its transaction has found a row changed, if its refusal may
 * come from an inconsistent read, or if this turn has written a row that it read.
 *
 * @param entries all entries of the window that had no outcome before the turn, also those that
 * took no part in it
 */
function dropStaleDecisions(entries: readonly Entry[], order: Order<Entry>): void {
  const merging = entries.filter((entry) => listMergeableRowIds(entry).length > 0);
  for (const entry of entries) {
    const { outcome, decision, refusedWith } = entry;
    const guards = decision?.guards ?? [];
    if (outcome?.kind === "given-back" && outcome.why === "row_changed") {
      entry.reloads += 1;
      loadAgain(entry);
    } else if (outcome?.kind === "refused" && mayBeMisread(guards, refusedWith)) {
      entry.refusedWith = [...refusedWith, guards];
      loadAgain(entry);
    }
  }
  // Events with mergeable writes of one row got their turn together. If one is loaded again, the
  // others wait for a new turn, or they would overtake it.
  if (merging.some(({ decision }) => decision === undefined))
    for (const entry of merging.filter(isOpen)) entry.prepared = undefined;

  // The events that still wait were looked up and loaded before this turn. So a copy of an event
  // that is now settled needs a new lookup, and an event that has read a row which is now written
  // needs a new load.
  const settled = entries.filter((entry) => !isOpen(entry));
  const settledIds = new Set(settled.map(({ eventId }) => eventId));
  const writtenRowIds = new Set(settled.flatMap(listWrittenRowIds));
  for (const copy of [...settledIds].flatMap(order.copiesOf)) copy.isNew = false;
  for (const entry of entries.filter(isOpen)) {
    if (entry.decision?.guards.some(({ rowId }) => writtenRowIds.has(rowId))) loadAgain(entry);
  }
}

/**
 * Resets an event, so that it is loaded again. This is called only for an event whose `load()` has
 * read rows with `get()`. Such an event may not use a SQL transaction, so none can have run.
 */
function loadAgain(entry: Entry): void {
  entry.earlierRowIds = rowIdsOf(entry);
  entry.decision = undefined;
  entry.prepared = undefined;
  entry.outcome = undefined;
}

function listWrittenRowIds({ outcome, prepared }: Entry): string[] {
  if (outcome?.kind !== "recorded" || prepared === undefined) return [];
  return prepared.writes.flatMap(({ item, rowId }) => (item.ConditionCheck ? [] : rowId));
}

/**
 * Several rows are not read at one moment. A load that reads two accounts during a transfer can miss
 * the money in both, and refuse a valid event. So a refusal counts only if the load before it has
 * seen the same in the rows that both have read. A busy row never looks the same twice, so the number
 * of loads is limited too.
 *
 * @param guards what the refused load has read
 * @param earlier what each earlier refused load of this event has read
 */
function mayBeMisread(guards: readonly Guard[], earlier: Entry["refusedWith"]): boolean {
  if (guards.length < 2 || earlier.length + 1 >= limits.maxRefusedLoads) return false;
  const last = earlier.at(-1);
  return (
    last === undefined ||
    guards.some((guard) =>
      last.some(({ rowId, stored }) => rowId === guard.rowId && hasRowChanged(guard, stored)),
    )
  );
}
