// Decides whether a subscriber has missed a notification, such as after a purge of its queue. All of
// these must hold, and each has a section below:
//
// 1. The event is sent, has a notification, and is not erased.
// 2. The subscriber was meant to get it.
// 3. It cannot still be in the subscriber's queue.
// 4. It has no receipt, and no undelivered row.
//
// A `Check` is what the sweeper remembers about one subscriber between its runs: how far it has compared
// events with receipts (`checked_to`), and since when each event type has a handler (`types`).
// check.ts reads and stores it. Nothing here makes a call, reads a clock or changes an argument.
// Times are epoch milliseconds.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { MissedCheck as Check, CheckedType } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import type * as c from "../contract.ts";
import { findReplayObstacle } from "../jobs/replay-selection.ts";
import type { QueueFacts } from "../retrying/queue-facts.ts";

const MINUTE = 60_000;
/** A notification can count as missed this long after it was sent: 20 minutes. */
export const MISSED_AFTER_MILLISECONDS = limits.missedAfterSeconds * 1_000;
/** A guess: a new type's first event was meant for a handler that follows it within this hour. */
const LATE_HANDLER_MILLISECONDS = limits.lateHandlerSeconds * 1_000;
/** A guess: a handler that returns within these seven days was removed by mistake. */
const RETURNING_HANDLER_MILLISECONDS = daysToSeconds(limits.returningHandlerDays) * 1_000;
/** After a deploy, Lambda can run the old code for this long. */
const OLD_CODE_MILLISECONDS = MINUTE;
/** After a deploy, SNS can apply the old filter for this long. */
const OLD_FILTER_MILLISECONDS = 15 * MINUTE;
/** The least time between two looks at a queue. SQS's counts can be a minute late. */
const SECOND_LOOK_MILLISECONDS = 90_000;
/** Without new events, the inbox is still read this often. A crash can lose the counters that show them. */
export const IDLE_READ_MILLISECONDS = 30 * MINUTE;

/**
 * @param lastSweepAt the check begins there, because a new subscriber may have got notifications
 * since then
 */
export const createMissedCheck = (inbox: string, now: number, lastSweepAt = now): Check => ({
  inbox,
  started_at: now,
  checked_to: Math.max(lastSweepAt, now - RETURNING_HANDLER_MILLISECONDS),
  types: [],
  // resent.ts checks from this time what operators have sent again.
  resent_to: now,
});

/** Whether this run must read events. */
export function isCheckDue({ checked_to, hold }: Check, lastEventAt: number, now: number): boolean {
  const uncheckedMilliseconds = now - MISSED_AFTER_MILLISECONDS - checked_to;
  // A check has a `hold` if its last run had to stop early.
  const mayHaveEvents = hold !== undefined || checked_to <= lastEventAt + MINUTE;
  return uncheckedMilliseconds >= (mayHaveEvents ? 0 : IDLE_READ_MILLISECONDS);
}

/**
 * Whether the check has passed every event that a fault could lose, if that fault was fixed by
 * `fixedAt`.
 */
export const hasCheckPassed = ({ checked_to, has_filter }: Check, fixedAt: number): boolean =>
  checked_to > fixedAt + (has_filter ? OLD_FILTER_MILLISECONDS : OLD_CODE_MILLISECONDS);

// 1. Which events count

export interface CheckedEvent extends EventName {
  readonly recordedAt: number;
  /** Undefined while it is pending. */
  readonly sentAt: number | undefined;
}

/**
 * @returns `[]`, for `flatMap`, if the event does not count. A stopped event does not: it has its own
 * alarm, and could block the check permanently.
 */
export function toCheckedEvent(row: InboxRow): CheckedEvent | [] {
  const obstacle = findReplayObstacle(row);
  // The obstacle is `erased`, `no_notification` or `pending`. A row with `parked_at` is stopped.
  if (obstacle && (obstacle !== "pending" || row.parked_at !== undefined)) return [];
  const recordedAt = Date.parse(row.recorded_at ?? "");
  const sentAt = obstacle ? undefined : Date.parse(row.sent_at ?? "") || recordedAt;
  return { eventId: row.event_id, eventType: row.event_type ?? "", recordedAt, sentAt };
}

// 2. What the subscriber was meant to get
//
// A subscriber skips the types for which it has no handler, and that is normally no loss. But in
// two cases the rule guesses that the skipped notifications were wanted:
//
// - The handler is "late": it was deployed soon after the first event of a new type.
// - The handler is "back": it was removed, and soon put back.
//
// `trackHandlers` notes when handlers come and go. In these two cases it moves the check back to
// the first skipped event. `judgeEvents` then compares each event with the state of its type.

/** The event types that a subscriber wants now. */
export interface Wanted {
  /**
   * The types for which it has a handler. A subscriber reports them only when it processes a batch.
   * Null if one function handles all types.
   */
  readonly handlers: readonly string[] | null;
  /** When the subscriber reported `handlers`. */
  readonly reportedAt: number;
  /**
   * Its filter: the `types` that the app gives to `subscribe`. The filter is always current, whereas
   * an idle subscriber still reports a handler that was removed.
   */
  readonly types: readonly string[] | undefined;
}

/** The item of a notification in the subscriber's inbox: a claim, or with `doneAt` a receipt. */
export interface Attempted {
  readonly doneAt: number | undefined;
  /** A job has removed its receipt, to run it again. reopened.ts checks it from this time. */
  readonly reopenedAt?: number | undefined;
}

export const wasHandled = (item: Attempted | undefined): boolean =>
  item?.doneAt !== undefined || item?.reopenedAt !== undefined;

/** Set if the rule only guesses that a skipped notification was wanted. */
export type Guess = "handler_late" | "handler_back";

export interface Unhandled extends CheckedEvent {
  readonly guess: Guess | undefined;
}

/**
 * What the check knows about the handler of an event type:
 *
 * - `since`: the earliest time at which the handler is known to have been deployed
 * - `first_at`: the first event that came before the handler
 * - `listed_at`: when the filter got the type, if no handler was reported yet. The handler probably
 *   came with that deploy. It is 0 if a later batch has shown that it did not.
 * - `is_behind_filter`: the subscriber had a filter when the handler came, or just before. SNS may
 *   then have dropped the type for 15 more minutes.
 * - `is_wanted`: the handlers and the filter both have the type now
 * - `skipped_from`: the first event that the subscriber skipped, and to which the check may go back
 * - `back_at`: when the type became wanted again
 *
 * The check has `all_since` while one function handles all types, without a filter.
 */
const findType = ({ types, all_since: since }: Check, type: string): CheckedType =>
  types.find((known) => known.type === type) ??
  (since === undefined ? { type } : { type, since, is_wanted: true });

/**
 * Whether the handler was deployed soon after the first event of a new type. A type that had events in
 * the check's first hour is not new.
 */
function isHandlerLate(
  { started_at }: Check,
  { first_at = 0, since, listed_at }: CheckedType,
): boolean {
  const isNewType = first_at > started_at + LATE_HANDLER_MILLISECONDS;
  if (!isNewType || since === undefined) return false;
  const deployedAt = listed_at || since;
  return deployedAt - first_at <= LATE_HANDLER_MILLISECONDS;
}

/**
 * Notes which handlers were added and removed. If a handler is late or has returned, `checked_to` goes
 * back to the first event that the subscriber has skipped.
 */
export function trackHandlers(check: Check, wanted: Wanted, now: number): Check {
  const { handlers, types: filter } = wanted;
  const names = [...check.types.map(({ type }) => type), ...(handlers ?? []), ...(filter ?? [])];
  const tracked = [...new Set(names)].map((name) => trackType(check, name, wanted, now));
  const handlesAllTypes = !handlers && !filter;
  return {
    ...check,
    checked_to: Math.min(check.checked_to, ...tracked.flatMap(({ backTo }) => backTo ?? [])),
    types: tracked.map(({ state }) => state),
    all_since: handlesAllTypes ? (check.all_since ?? now) : undefined,
    has_filter: filter !== undefined,
  };
}

/** @returns the type's next state, and the time from which its events must be checked again */
function trackType(
  check: Check,
  type: string,
  wanted: Wanted,
  now: number,
): { readonly state: CheckedType; readonly backTo?: number | undefined } {
  const { handlers, reportedAt, types: filter } = wanted;
  // If one function handles all types, only the filter can leave a type out.
  const hasHandler = (handlers ?? filter)?.includes(type) ?? true;
  // SNS can also be late in removing a filter.
  const is_behind_filter = filter !== undefined || check.has_filter === true;
  let state = findType(check, type);

  if (state.since === undefined) {
    if (!hasHandler) return { state: withFilterTime(state, wanted, now) };
    // The type has got its first handler.
    const since = handlers ? Math.max(reportedAt, check.started_at) : now;
    state = { ...state, since, is_behind_filter };
    if (isHandlerLate(check, state)) state = { ...state, skipped_from: state.first_at };
  }

  const isWanted = hasHandler && (filter?.includes(type) ?? true);
  if (!isWanted) return { state: state.is_wanted ? { ...state, is_wanted: false } : state };

  const { skipped_from, ...withoutSkipped } = state;
  const isLateOrBack = skipped_from !== undefined || state.is_wanted === false;
  if (!isLateOrBack) return { state: { ...state, is_wanted: true } };
  // After so long, the removal was no mistake. The handler counts as a new one.
  if (now - (skipped_from ?? now) > RETURNING_HANDLER_MILLISECONDS) {
    return {
      state: { type, first_at: skipped_from, since: now, is_behind_filter, is_wanted: true },
    };
  }
  // The handler is late or back, so the skipped events are checked again.
  return { state: { ...withoutSkipped, is_wanted: true, back_at: now }, backTo: skipped_from };
}

/**
 * For a type that has never had a handler. A subscriber reports its handlers only with a batch, so
 * an idle one reports no new handler. If the filter has the type, the handler probably came in the
 * same deploy, and `listed_at` is that time. It becomes 0 if a later batch still has no handler.
 */
function withFilterTime(state: CheckedType, wanted: Wanted, now: number): CheckedType {
  const listedAt = wanted.types?.includes(state.type) ? (state.listed_at ?? now) : undefined;
  const isDisproved = listedAt && wanted.reportedAt > listedAt + OLD_CODE_MILLISECONDS;
  return { ...state, listed_at: isDisproved ? 0 : listedAt };
}

/**
 * The app had put an SNS filter of its own on the subscription, and has removed it. That filter may
 * have been a mistake, so each handler counts as back.
 */
export function noteOwnFilterRemoved(check: Check, now: number): Check {
  if (now - check.checked_to > RETURNING_HANDLER_MILLISECONDS)
    return createMissedCheck(check.inbox, now);
  const types = check.types.map((state) => (state.is_wanted ? { ...state, back_at: now } : state));
  return { ...check, hold: undefined, types };
}

/** Whether the subscriber's inbox must be read for events of this type. */
export function needsReceipts(check: Check, type: string): boolean {
  const { since, skipped_from } = findType(check, type);
  return since !== undefined && skipped_from === undefined;
}

/**
 * @param events in the order of recording
 * @returns the events that the subscriber was meant to get and has not handled. The check has what the
 * events show about each type.
 */
export function judgeEvents(
  check: Check,
  events: readonly CheckedEvent[],
  attempted: ReadonlyMap<EventName, Attempted>,
): { readonly check: Check; readonly unhandled: Unhandled[] } {
  const states = new Map(check.types.map((state) => [state.type, state]));
  const unhandled: Unhandled[] = [];
  for (const event of events) {
    const { eventType: type, recordedAt } = event;
    const item = attempted.get(event);
    let state = states.get(type) ?? findType(check, type);
    const { since = Infinity } = state;
    if (item?.doneAt !== undefined) {
      // A receipt shows that the handler ran before the sweeper knew of it. A much older receipt is
      // from before the handler's last removal.
      const provesEarlierStart =
        item.doneAt < since && since - item.doneAt < RETURNING_HANDLER_MILLISECONDS;
      if (provesEarlierStart) state = { ...state, since: item.doneAt };
    } else if (!wasHandled(item)) {
      // Only a handler makes a claim. So an event with a claim was meant for the subscriber.
      const hasClaim = item !== undefined;
      if (!hasClaim && recordedAt < since) {
        state = { ...state, first_at: state.first_at ?? recordedAt };
      }
      const wasMeantForIt = hasClaim || recordedAt >= findFirstMeantTime(check, state);
      if (wasMeantForIt && state.is_wanted) {
        const guess = hasClaim ? undefined : findGuess(check, state, recordedAt);
        unhandled.push({ ...event, guess });
      } else if (wasMeantForIt) {
        // The handler is removed now. If it returns, the check goes back to this event.
        state = { ...state, skipped_from: state.skipped_from ?? recordedAt };
      }
    }
    states.set(type, state);
  }
  return { check: { ...check, types: [...states.values()] }, unhandled };
}

/** @returns the time from which the subscriber was meant to get the events of this type */
function findFirstMeantTime(check: Check, state: CheckedType): number {
  const { first_at, since = Infinity, is_wanted, back_at } = state;
  if (first_at === undefined) return since;
  if (isHandlerLate(check, state)) return first_at;
  // A new handler for an old type begins when its deploy has taken effect everywhere: after one
  // minute in Lambda, and after 15 in an SNS filter. If the handler was removed again, the check
  // allows only the minute. So it also counts the events that a quick rollback has skipped.
  const wasRolledBack = is_wanted === false || back_at !== undefined;
  const waitsForFilter = state.is_behind_filter && !wasRolledBack;
  return since + (waitsForFilter ? OLD_FILTER_MILLISECONDS : OLD_CODE_MILLISECONDS);
}

/** @returns undefined if the handler was certainly running when the event was recorded */
function findGuess(check: Check, state: CheckedType, recordedAt: number): Guess | undefined {
  const { since = 0, back_at = 0 } = state;
  if (isHandlerLate(check, state) && recordedAt < since + OLD_CODE_MILLISECONDS) {
    return "handler_late";
  }
  return recordedAt < back_at + OLD_CODE_MILLISECONDS ? "handler_back" : undefined;
}

// 3. What has left the queue

/**
 * Sets `clear_to`: each notification that was sent until then has left the queue. Two looks at the
 * queue must agree on that time, because one look can miss a message. SQS's counts are approximate,
 * and a message that failed during an outage has no retry row until its next attempt.
 *
 * `look` holds the result of the first look, until the second is due.
 */
export function lookAtQueue(
  check: Check,
  queue: QueueFacts,
  progress: c.Progress | undefined,
  now: number,
): Check {
  const oldest = findOldestSentTime(queue, progress, now);
  if (oldest === undefined) return { ...check, look: undefined, clear_to: undefined };
  // The margin covers a queue's delay, SNS's delivery and SQS's late counts.
  const to = oldest - MISSED_AFTER_MILLISECONDS;
  const { look, clear_to = 0 } = check;
  // A look between the two can only move both times back.
  if (look && now < look.due_at) {
    return {
      ...check,
      look: { ...look, to: Math.min(look.to, to) },
      clear_to: Math.min(clear_to, to),
    };
  }
  // This look confirms the earlier one, and is the first of the next two.
  const due_at =
    now + SECOND_LOOK_MILLISECONDS + (isEmpty(queue) ? 0 : queue.visibilitySeconds * 1_000);
  return { ...check, look: { to, due_at }, clear_to: Math.min(look?.to ?? 0, to) };
}

const isEmpty = ({ content }: QueueFacts): boolean =>
  content?.waiting === 0 && content.in_flight === 0;

/** @returns when the oldest message was sent at the earliest, or undefined if that is unknown */
function findOldestSentTime(queue: QueueFacts, progress: c.Progress | undefined, now: number) {
  if (isEmpty(queue)) return now;
  // The queue has no message from before `noneBefore`, by CloudWatch's age of the oldest message.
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
  // So a few such messages can be in neither the age nor the rows. That is possible if more
  // messages wait than the subscriber finishes in a minute, or if it finishes none, and some in
  // flight have no row.
  const rate = progress.finished_per_minute ?? 0;
  if (waiting - delayed > rate || (rate === 0 && in_flight > retries.rows.length)) return undefined;
  return oldest;
}

/** @returns why a notification without a receipt can still get one, or undefined if it cannot */
export function findWaitReason({ clear_to = 0 }: Check, { sentAt }: Pick<CheckedEvent, "sentAt">) {
  if (sentAt === undefined) return "pending";
  return sentAt > clear_to ? "queue" : undefined;
}

// 4. What an operator already knows

/**
 * Whether this is the subscriber's undelivered row of the event. A closed row counts too: an
 * operator has decided about it.
 */
export const isUndeliveredRow = (
  row: DeadLetterRow,
  subscriber: string,
  { eventType }: EventName,
): boolean =>
  row.kind === "undelivered" &&
  row.subscriber === subscriber &&
  (row.event_type ?? eventType) === eventType;

/** Whether an undelivered row is about the repeated run of a handler, and not about an earlier run. */
export function isRowOfRerun({ closed_at, history }: DeadLetterRow, reopenedAt: number): boolean {
  if (closed_at === undefined) return true;
  const wasClosedAfterReopening = Date.parse(closed_at) >= reopenedAt;
  const wasClosedByEarlierReceipt = history.at(-1)?.action === "handled";
  return wasClosedAfterReopening && !wasClosedByEarlierReceipt;
}

/**
 * Whether a notification that an operator has sent again was missed too. Call this only when that
 * message has left the queue.
 *
 * @param rowsOfEvent the subscriber's undelivered rows of this event. A message that fails again
 * gets a new one.
 */
export function isMissedAgain(
  check: Check,
  { reason, event_type = "", closed_at = "" }: DeadLetterRow,
  item: Attempted | undefined,
  rowsOfEvent: readonly DeadLetterRow[],
): boolean {
  // If the function could not start, it has undelivered rows even of types without a handler. Those
  // never get a receipt, and are not missed.
  const { is_wanted = false, since = 0, back_at = since } = findType(check, event_type);
  const hadHandler = is_wanted && back_at + OLD_CODE_MILLISECONDS < Date.parse(closed_at);
  const wasMeantForIt = reason === "missed" || item !== undefined || hadHandler;
  const hasLaterRow = rowsOfEvent.some(
    (row) => row.closed_at === undefined || row.closed_at > closed_at,
  );
  const isReopenedSince = (item?.reopenedAt ?? 0) > Date.parse(closed_at);
  return wasMeantForIt && item?.doneAt === undefined && !hasLaterRow && !isReopenedSince;
}
