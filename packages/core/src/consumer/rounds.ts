// Records a batch in which events have `load()`. Each round loads the events that share no row with
// an earlier one, and records them up to the first that must wait. So each event sees what the events
// before it have written.
import { limits } from "../base/limits.ts";
import { backoffMilliseconds, type TimeLeft } from "../base/time.ts";
import { type Guard, hasChanged } from "../definition/guard.ts";
import { type RowReading, shareReads } from "../dynamodb/read-row.ts";
import { before } from "../messages/message-group.ts";
import {
  type NotRecorded,
  type PreparedEvent,
  type Recorder,
  type RecordOutcome,
  stopsGroup,
} from "../recording/record.ts";
import { ROW_CHANGED } from "../recording/verdict.ts";
import type { Decision, Prepared, Unloaded } from "./run.ts";

export interface Recording extends RowReading {
  readonly recorder: Omit<Recorder, "plan">;
  readonly timeLeft: TimeLeft;
}

type ValidEvent = Prepared | Unloaded;

export type Result =
  | { readonly kind: "recorded"; readonly event: PreparedEvent }
  /** `event` is missing if it was not built. */
  | {
      readonly kind: "not-recorded";
      readonly outcome: NotRecorded;
      readonly event?: PreparedEvent | undefined;
    };

/** The progress of one event. */
interface Slot {
  readonly given: ValidEvent;
  /** Missing before `load()`, and after a row of the last decision has changed. */
  decision: Decision | undefined;
  /** The rows of its last decision. The next one will probably use the same. */
  rowIds: readonly string[];
  /** A lookup has shown that its id is not recorded. */
  isNew: boolean;
  /** What each of its refused decisions had read. */
  refusedWith: readonly (readonly Guard[])[];
  /** How often another process has changed its rows. */
  reloads: number;
  result?: Result;
}

type Groups = readonly (readonly Slot[])[];

/** Limits the calls of `load()` that run at once. */
const GROUPS_PER_ROUND = 50;
/** With less time left, no round starts, so that the recorded events can still be published. */
export const RESERVE_MILLISECONDS =
  limits.stopStartingMilliseconds + limits.publishReserveMilliseconds;
const RELOAD_BACKOFF = { baseMilliseconds: 10, capMilliseconds: 400 };

/**
 * Without `load()`, this is one call of the recorder.
 *
 * @param groups message groups, each in its order
 * @returns a result for each event that does not wait behind a failure or a refusal; it never throws
 */
export async function recordInRounds(
  groups: readonly (readonly ValidEvent[])[],
  recording: Recording,
): Promise<ReadonlyMap<ValidEvent, Result>> {
  const slots = groups.map((group) => group.map(toSlot));
  const all = slots.flat();
  if (!all.some(hasLoad)) await record(slots, recording);
  else {
    let open = unsettled(slots);
    for (; open.length > 0 && recording.timeLeft() > RESERVE_MILLISECONDS; open = unsettled(open)) {
      await runRound(open, recording);
      await pauseAfterConflict(open, recording);
    }
    for (const slot of open.flatMap((group) => group.slice(0, 1)))
      settle(slot, { kind: "given-back", why: "out_of_time" });
  }
  return new Map(all.flatMap(({ given, result }) => (result ? [[given, result]] : [])));
}

async function runRound(open: Groups, recording: Recording): Promise<void> {
  // 1. A duplicate is not loaded: it would see its own rows, and could throw or fetch again.
  await lookUp(
    open.flat().filter((slot) => hasLoad(slot) && !slot.isNew),
    recording,
  );
  const next = unsettled(open).slice(0, GROUPS_PER_ROUND);

  // 2. Load. Only then is it known which events share a row.
  await load(independent(next).flat(), recording);
  const round = inBatchOrder(next);

  // 3. Record. A load() may have failed because a copy was recorded meanwhile, so look again.
  const failed = round.flat().filter((slot) => !eventOf(slot));
  await lookUp(failed, recording);
  for (const slot of failed) {
    const result = slot.decision?.result;
    if (result && result.kind !== "prepared" && !slot.result) settle(slot, result);
  }
  await record(round, recording);

  // 4. Forget the decisions that are out of date.
  for (const slot of round.flat()) reopenIfStale(slot);
  afterRound(round.flat(), open.flat());
}

/** Two consumers that load again at once would collide again. */
async function pauseAfterConflict(groups: Groups, { sleep, random }: Recording): Promise<void> {
  const reloads = Math.max(
    0,
    ...groups.flat().map((slot) => (slot.decision || slot.result ? 0 : slot.reloads)),
  );
  if (reloads > 0) await sleep(backoffMilliseconds(RELOAD_BACKOFF, reloads, random));
}

function toSlot(given: ValidEvent): Slot {
  const slot: Slot = {
    given,
    decision: undefined,
    rowIds: [],
    isNew: false,
    refusedWith: [],
    reloads: 0,
  };
  if (given.kind === "prepared") setDecision(slot, { guards: [], result: given });
  return slot;
}

function setDecision(slot: Slot, decision: Decision): void {
  slot.decision = decision;
  slot.rowIds = [...decision.guards, ...(eventOf(slot)?.writes ?? [])].map(({ rowId }) => rowId);
}

const hasLoad = ({ given }: Slot): boolean => given.kind === "unloaded";
const idOf = ({ given }: Slot): string => given.event.eventId;

const eventOf = ({ decision }: Slot): PreparedEvent | undefined =>
  decision?.result.kind === "prepared" ? decision.result.event : undefined;

const outcomeOf = ({ result }: Slot): NotRecorded | undefined =>
  result?.kind === "not-recorded" ? result.outcome : undefined;

function settle(slot: Slot, given: RecordOutcome): void {
  // If reloads have used up the time, the operator needs to know that cause.
  const isLate = given.kind === "given-back" && given.why === "out_of_time";
  const outcome = isLate && slot.reloads > 0 ? ROW_CHANGED : given;
  const event = eventOf(slot);
  if (outcome.kind !== "recorded") slot.result = { kind: "not-recorded", outcome, event };
  else if (event) slot.result = { kind: "recorded", event };
}

/** The events that have no result yet and do not follow a failure or a refusal in their group. */
const unsettled = (groups: Groups): Groups =>
  groups
    .map((group) => before(group, (slot) => stopsGroup(outcomeOf(slot))))
    .map((group) => group.filter(({ result }) => !result))
    .filter((group) => group.length > 0);

/**
 * The first events of each group that share no id and no known row with an earlier event. An event
 * with `load()` is the only one of its group: it must see the events before it, and may be loaded again.
 */
function independent(groups: Groups): Groups {
  const reserved = new Set<string>();
  return groups.map((group) => {
    const taken: Slot[] = [];
    for (const slot of group) {
      const used = [idOf(slot), ...slot.rowIds];
      const mustWait = used.some((one) => reserved.has(one)) || (hasLoad(slot) && taken.length > 0);
      for (const one of used) reserved.add(one);
      if (!mustWait) taken.push(slot);
      if (mustWait || hasLoad(slot)) break;
    }
    return taken;
  });
}

/**
 * The loaded, independent events, up to the first group that must wait. Its event is loaded again,
 * and may then write any row: a second order takes the next number, and creates the row that a third
 * event looks for.
 *
 * While another process changes an event's rows, later groups do not wait for it. It could use up all
 * the time, and two processes have no common order anyway.
 */
function inBatchOrder(groups: Groups): Groups {
  const loaded = independent(groups).map((group) => before(group, (slot) => !slot.decision));
  const isContended = groups.flat().some(({ reloads }) => reloads > 0);
  return isContended ? loaded : before(loaded, (group) => group.length === 0);
}

async function lookUp(slots: readonly Slot[], { recorder, timeLeft }: Recording): Promise<void> {
  if (slots.length === 0) return;
  const found = await recorder.findDuplicates(
    slots.map(({ given }) => given.event),
    timeLeft,
  );
  for (const slot of slots) {
    const outcome = found.get(slot.given.event);
    // Another program's pending row has no notification. Only a built event can supply one.
    const needsEvent =
      outcome?.kind === "duplicate" &&
      outcome.stored.status === "pending" &&
      !outcome.stored.notification;
    if (outcome && !needsEvent) settle(slot, outcome);
    else slot.isNew = true;
  }
}

async function load(slots: readonly Slot[], recording: Recording): Promise<void> {
  const { timeLeft } = recording;
  const unloaded = slots.filter(({ decision }) => !decision);
  const readRow = shareReads(recording, timeLeft);
  const time = Math.min(limits.loadTimeoutMilliseconds, timeLeft() - RESERVE_MILLISECONDS);
  await Promise.all(
    unloaded.map(async (slot) => {
      if (slot.given.kind === "unloaded")
        setDecision(slot, await slot.given.load(readRow, Math.max(1, time)));
    }),
  );
}

async function record(groups: Groups, { recorder, timeLeft }: Recording): Promise<void> {
  const events = groups.map((group) => group.flatMap((slot) => eventOf(slot) ?? []));
  const outcomes = await recorder.record(events, timeLeft);
  for (const slot of groups.flat()) {
    const event = eventOf(slot);
    const outcome = event && outcomes.get(event);
    if (outcome) settle(slot, outcome);
  }
}

function reopenIfStale(slot: Slot): void {
  const outcome = outcomeOf(slot);
  const guards = slot.decision?.guards ?? [];
  const isChanged = outcome?.kind === "given-back" && outcome.why === "row_changed";
  const isDoubtful = outcome?.kind === "refused" && mayBeMisread(guards, slot.refusedWith);
  if (!isChanged && !isDoubtful) return;
  if (isChanged) slot.reloads += 1;
  else slot.refusedWith = [...slot.refusedWith, guards];
  slot.decision = undefined;
  delete slot.result;
}

/**
 * Several rows are not read at one moment. A load that reads two accounts during a transfer can miss
 * the money in both, and refuse a valid event. So a refusal counts only if the load before it has
 * seen the same in the rows that both have read. A busy row never looks the same twice, so the number
 * of loads is limited too.
 */
function mayBeMisread(guards: readonly Guard[], earlier: Slot["refusedWith"]): boolean {
  if (guards.length < 2 || earlier.length + 1 >= limits.maxRefusedLoads) return false;
  const last = earlier.at(-1);
  return (
    last === undefined ||
    guards.some((guard) =>
      last.some(({ rowId, stored }) => rowId === guard.rowId && hasChanged(guard, stored)),
    )
  );
}

/** Applies what a round has done to the events that still wait. */
function afterRound(round: readonly Slot[], open: readonly Slot[]): void {
  const written = new Set(
    round
      .flatMap(({ result }) => (result?.kind === "recorded" ? result.event.writes : []))
      .flatMap(({ item, rowId }) => (item.ConditionCheck ? [] : rowId)),
  );
  const settled = new Map(round.filter(({ result }) => result).map((slot) => [idOf(slot), slot]));
  for (const slot of open.filter(({ result }) => !result)) {
    if (slot.decision?.guards.some(({ rowId }) => written.has(rowId))) slot.decision = undefined;
    const copy = settled.get(idOf(slot));
    if (copy === undefined) continue;
    slot.isNew = false;
    const outcome = outcomeOf(copy);
    // The copy may have committed in Postgres. This event could write to another database.
    if (eventOf(copy) && outcome?.kind === "given-back" && outcome.why !== "not_yet")
      settle(slot, { kind: "given-back", why: "behind_a_failure" });
  }
}
