// When a subscriber has missed a notification. All of these must hold:
//
// 1. The event is sent, has a notification, and is not erased.
// 2. The subscriber was meant to get it.
// 3. It cannot still be in the subscriber's queue.
// 4. It has no receipt, and no undelivered row.
//
// Nothing here makes a call, reads a clock or changes an argument. Times are epoch milliseconds.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { MissedCheck as Check, CheckedType } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import type * as c from "../contract.ts";
import { obstacleOf } from "../jobs/replay-selection.ts";
import type { QueueFacts } from "../retrying/queue-facts.ts";

const MINUTE = 60_000;
export const SETTLE = limits.missedAfterSeconds * 1_000;
const LATE = limits.lateHandlerSeconds * 1_000;
const RETURN = daysToSeconds(limits.returningHandlerDays) * 1_000;
/** After a deploy, Lambda can run the old code for this long. */
const OLD_CODE = MINUTE;
/** The same for SNS and the old filter. */
const OLD_FILTER = 15 * MINUTE;
/** SQS's counts can be a minute late. */
const SECOND_LOOK = 90_000;
/** Without new events, the inbox is still read this often. A crash can lose the counters that show them. */
export const IDLE_READ = 30 * MINUTE;

/** @param lastSweepAt the subscriber may have got notifications since then */
export const newCheck = (inbox: string, now: number, lastSweepAt = now): Check => ({
  inbox,
  started_at: now,
  checked_to: Math.max(lastSweepAt, now - RETURN),
  types: [],
  resent_to: now,
});

/** Whether this run must read events. */
export function isDue({ checked_to, hold }: Check, lastEventAt: number, now: number): boolean {
  const unchecked = now - SETTLE - checked_to;
  const mayHaveEvents = hold !== undefined || checked_to <= lastEventAt + MINUTE;
  return unchecked >= (mayHaveEvents ? 0 : IDLE_READ);
}

/** Whether the check has passed all events of a loss whose cause was fixed by this time. */
export const hasPassed = ({ checked_to, has_filter }: Check, fixedAt: number): boolean =>
  checked_to > fixedAt + (has_filter ? OLD_FILTER : OLD_CODE);

// 1. Which events count

export interface CheckedEvent extends EventName {
  readonly recordedAt: number;
  /** Undefined while it is pending. */
  readonly sentAt: number | undefined;
}

/** A stopped event is left out. It has its own alarm, and could block the check permanently. */
export function toCheckedEvent(row: InboxRow): CheckedEvent | [] {
  const obstacle = obstacleOf(row);
  if (obstacle && (obstacle !== "pending" || row.parked_at !== undefined)) return [];
  const recordedAt = Date.parse(row.recorded_at ?? "");
  const sentAt = obstacle ? undefined : Date.parse(row.sent_at ?? "") || recordedAt;
  return { eventId: row.event_id, eventType: row.event_type ?? "", recordedAt, sentAt };
}

// 2. What the subscriber was meant to get

export interface Wanted {
  /** The types in its `on`, as of its last batch. Null if one function handles all types. */
  readonly handlers: readonly string[] | null;
  readonly reportedAt: number;
  /** Its filter, which is current. An idle subscriber still reports a handler that was removed. */
  readonly types: readonly string[] | undefined;
}

/** A claim, or with `doneAt` a receipt. */
export interface Attempted {
  readonly doneAt: number | undefined;
  /** A job has removed its receipt, to run it again. reopened.ts checks it from this time. */
  readonly reopenedAt?: number | undefined;
}

export const wasHandled = (item: Attempted | undefined): boolean =>
  item?.doneAt !== undefined || item?.reopenedAt !== undefined;

/** Why the rule only guesses that a notification was wanted. */
export type Guess = "handler_late" | "handler_back";

export interface Unhandled extends CheckedEvent {
  readonly guess: Guess | undefined;
}

const typeOf = ({ types, all_since: since }: Check, type: string): CheckedType =>
  types.find((one) => one.type === type) ??
  (since === undefined ? { type } : { type, since, is_wanted: true });

/** A type that had events in the check's first hour is not new. */
function isLate({ started_at }: Check, { first_at = 0, since, listed_at }: CheckedType): boolean {
  const isNew = first_at > started_at + LATE;
  return isNew && since !== undefined && (listed_at || since) - first_at <= LATE;
}

/** Notes which handlers have come and gone. The check goes back for one that is late, or has returned. */
export function trackHandlers(check: Check, wanted: Wanted, now: number): Check {
  const { handlers, reportedAt, types } = wanted;
  const listed = handlers ?? types;
  // SNS can also be late in removing a filter.
  const is_behind_filter = types !== undefined || check.has_filter === true;
  let { checked_to } = check;
  function track(type: string): CheckedType {
    let one = typeOf(check, type);
    const hasHandler = listed?.includes(type) ?? true;
    if (!hasHandler && one.since === undefined) {
      // An idle subscriber reports no new handler. Until a batch says otherwise, it came with the filter.
      const listed_at = types?.includes(type) ? (one.listed_at ?? now) : undefined;
      return { ...one, listed_at: listed_at && reportedAt > listed_at + OLD_CODE ? 0 : listed_at };
    }
    if (one.since === undefined) {
      one = {
        ...one,
        since: handlers ? Math.max(reportedAt, check.started_at) : now,
        is_behind_filter,
      };
      if (isLate(check, one)) one = { ...one, skipped_from: one.first_at };
    }
    if (!hasHandler || types?.includes(type) === false)
      return one.is_wanted ? { ...one, is_wanted: false } : one;
    const { skipped_from, ...rest } = one;
    if (skipped_from === undefined && one.is_wanted !== false) return { ...one, is_wanted: true };
    if (now - (skipped_from ?? now) > RETURN)
      return { type, first_at: skipped_from, since: now, is_behind_filter, is_wanted: true };
    checked_to = Math.min(checked_to, skipped_from ?? checked_to);
    return { ...rest, is_wanted: true, back_at: now };
  }
  const known = [...check.types.map(({ type }) => type), ...(handlers ?? []), ...(types ?? [])];
  const tracked = [...new Set(known)].map(track);
  const all_since = listed ? undefined : (check.all_since ?? now);
  return { ...check, checked_to, types: tracked, all_since, has_filter: types !== undefined };
}

/** An app's own filter is gone. It may have been a mistake, so it counts like a handler that was off. */
export function afterOwnFilter(check: Check, now: number): Check {
  if (now - check.checked_to > RETURN) return newCheck(check.inbox, now);
  const types = check.types.map((one) => (one.is_wanted ? { ...one, back_at: now } : one));
  return { ...check, hold: undefined, types };
}

/** Whether the subscriber's inbox must be read for events of this type. */
export function needsReceipts(check: Check, type: string): boolean {
  const { since, skipped_from } = typeOf(check, type);
  return since !== undefined && skipped_from === undefined;
}

/**
 * @param events in the order of recording
 * @returns those that the subscriber was meant to get and has not handled, and what they show of each type
 */
export function judgeEvents(
  check: Check,
  events: readonly CheckedEvent[],
  attempted: ReadonlyMap<EventName, Attempted>,
): { readonly check: Check; readonly unhandled: Unhandled[] } {
  const types = new Map(check.types.map((one) => [one.type, one]));
  const unhandled: Unhandled[] = [];
  for (const event of events) {
    const { eventType: type, recordedAt: at } = event;
    const item = attempted.get(event);
    let one = types.get(type) ?? typeOf(check, type);
    const { since = Infinity } = one;
    if (item?.doneAt !== undefined) {
      // The handler ran before a sweep saw it. A much older receipt is from before its last removal.
      if (item.doneAt < since && since - item.doneAt < RETURN) one = { ...one, since: item.doneAt };
    } else if (!wasHandled(item)) {
      if (!item && at < since) one = { ...one, first_at: one.first_at ?? at };
      // Only a handler makes a claim, so that needs no guess.
      const isMeant = item !== undefined || at >= meantFrom(check, one);
      if (isMeant && one.is_wanted)
        unhandled.push({ ...event, guess: item ? undefined : guessOf(check, one, at) });
      else if (isMeant) one = { ...one, skipped_from: one.skipped_from ?? at };
    }
    types.set(type, one);
  }
  return { check: { ...check, types: [...types.values()] }, unhandled };
}

function meantFrom(check: Check, one: CheckedType): number {
  const { first_at, since = Infinity, is_wanted, back_at } = one;
  if (first_at === undefined) return since;
  if (isLate(check, one)) return first_at;
  // A new handler for an old type begins when its deploy has taken effect everywhere.
  const wasRolledBack = is_wanted === false || back_at !== undefined;
  return since + (one.is_behind_filter && !wasRolledBack ? OLD_FILTER : OLD_CODE);
}

function guessOf(check: Check, one: CheckedType, at: number): Guess | undefined {
  const { since = 0, back_at = 0 } = one;
  if (isLate(check, one) && at < since + OLD_CODE) return "handler_late";
  return at < back_at + OLD_CODE ? "handler_back" : undefined;
}

// 3. What has left the queue

/**
 * Sets `clear_to`, on which two looks at the queue must agree. One look can miss a message: SQS's counts
 * are approximate, and one that failed during an outage has no retry row until its next attempt.
 */
export function lookAtQueue(
  check: Check,
  queue: QueueFacts,
  progress: c.Progress | undefined,
  now: number,
): Check {
  const oldest = oldestIn(queue, progress, now);
  if (oldest === undefined) return { ...check, look: undefined, clear_to: undefined };
  const to = oldest - SETTLE;
  const { look, clear_to = 0 } = check;
  if (look && now < look.due_at)
    return {
      ...check,
      look: { ...look, to: Math.min(look.to, to) },
      clear_to: Math.min(clear_to, to),
    };
  const due_at = now + SECOND_LOOK + (isEmpty(queue) ? 0 : queue.visibilitySeconds * 1_000);
  return { ...check, look: { to, due_at }, clear_to: Math.min(look?.to ?? 0, to) };
}

const isEmpty = ({ content }: QueueFacts): boolean =>
  content?.waiting === 0 && content.in_flight === 0;

/** @returns when the oldest message was sent at the earliest, or undefined if that is unknown */
function oldestIn(queue: QueueFacts, progress: c.Progress | undefined, now: number) {
  if (isEmpty(queue)) return now;
  const { retries, noneBefore, waiting = 0, delayed = 0, in_flight = 0 } = queue.content ?? {};
  if (noneBefore === undefined || !retries || retries.isUnread) return undefined;
  // A function that cannot start writes no retry rows.
  if (!progress || ["stalled", "unknown"].includes(progress.state)) return undefined;
  const oldest = retries.rows.reduce(
    (time, { first_at, sent_at = first_at }) => Math.min(time, Date.parse(sent_at)),
    Math.min(now, noneBefore),
  );
  // Only a standard queue moves a failing message to its back, which takes it out of the age. On FIFO,
  // messages wait behind a retry in normal work, so the conditions below might never hold.
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-available-cloudwatch-metrics.html
  if (queue.isFifo) return oldest;
  // CloudWatch leaves a message out of the age from its third receive. Its retry row shows it, but
  // expires if the next attempt is late, as in a backlog.
  if (!progress.caught_up || retries.isCapped) return undefined;
  // A few such messages count as neither. They wait for their turn, or the function cannot start.
  const rate = progress.finished_per_minute ?? 0;
  if (waiting - delayed > rate || (rate === 0 && in_flight > retries.rows.length)) return undefined;
  return oldest;
}

/** @returns undefined if a notification without a receipt can no longer get one */
export function waitOf({ clear_to = 0 }: Check, { sentAt }: Pick<CheckedEvent, "sentAt">) {
  if (sentAt === undefined) return "pending";
  return sentAt > clear_to ? "queue" : undefined;
}

// 4. What an operator already knows

/** A closed row counts too, because an operator has decided about it. */
export const isRowOf = (
  row: DeadLetterRow,
  subscriber: string,
  { eventType }: EventName,
): boolean =>
  row.kind === "undelivered" &&
  row.subscriber === subscriber &&
  (row.event_type ?? eventType) === eventType;

/** A row that was closed before the reopening, or by the earlier receipt, is about an earlier run. */
export const isRowOfRerun = ({ closed_at, history }: DeadLetterRow, reopenedAt: number): boolean =>
  closed_at === undefined ||
  (Date.parse(closed_at) >= reopenedAt && history.at(-1)?.action !== "handled");

/**
 * For a row that was sent again, once that message has left the queue.
 *
 * @param all the subscriber's rows of this event. A message that fails again gets a new one.
 */
export function isMissedAgain(
  check: Check,
  { reason, event_type = "", closed_at = "" }: DeadLetterRow,
  item: Attempted | undefined,
  all: readonly DeadLetterRow[],
): boolean {
  // A function that cannot start also fails for the types that it does not want.
  const { is_wanted = false, since = 0, back_at = since } = typeOf(check, event_type);
  const hadHandler = is_wanted && back_at + OLD_CODE < Date.parse(closed_at);
  const isMeant = reason === "missed" || item !== undefined || hadHandler;
  const hasLaterRow = all.some((one) => one.closed_at === undefined || one.closed_at > closed_at);
  const isReopenedSince = (item?.reopenedAt ?? 0) > Date.parse(closed_at);
  return isMeant && item?.doneAt === undefined && !hasLaterRow && !isReopenedSince;
}
