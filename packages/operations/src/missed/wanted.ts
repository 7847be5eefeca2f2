// Decides which events a subscriber was meant to get.
//
// A subscriber skips the types for which it has no handler, and that is normally no loss. But in
// two cases the rule guesses that the skipped notifications were wanted:
//
// - The handler is "late": it was deployed soon after the first event of a new type.
// - The handler is "back": it was removed, and soon put back.
//
// `trackHandlers` notes when handlers come and go. In these two cases it moves the check back to
// the first skipped event. `judgeEvents` then compares each event with the state of its type.
import { limits } from "@todoke/core/base/limits";
import type { MissedCheck as Check, CheckedType } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import {
  type CheckedEvent,
  createMissedCheck,
  OLD_CODE_MILLISECONDS,
  OLD_FILTER_MILLISECONDS,
  RETURNING_HANDLER_MILLISECONDS,
} from "./rule.ts";

/** A guess: a new type's first event was meant for a handler that follows it within this hour. */
const LATE_HANDLER_MILLISECONDS = limits.lateHandlerSeconds * 1_000;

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

export const findType = ({ types, all_since: since }: Check, type: string): CheckedType =>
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

/** Updates `listed_at` of a type that has never had a handler. */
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
