// Which refusals of `once` are stored, and which are removed again. These are rules without state.
//
// A handler may send "declined" after a failed charge, and then fail. If the customer tops up before
// the retry, the same charge would succeed. So a refusal is stored before `send` or `remember` acts.
// Other refusals are not stored, because a missing row may still arrive.
//
// But a handler may also send "out of stock", and want another try. So a refusal is removed on the
// evidence in `refusalsAfter`, and on nothing weaker: a wrong removal charges a declined order.
import { NotYet } from "../base/errors.ts";
import type { FailedCondition } from "../recording/outcome.ts";
import type { FinalRefusal } from "./step-errors.ts";
import { isRowFound, type StoredRefusal } from "./stored-refusal.ts";

/** What a handler has done in one attempt, in order. */
export type History = readonly HistoryEntry[];

export type HistoryEntry =
  /** The step has started. */
  | { readonly kind: "once" | "send" | "remember" }
  /** The call inside `remember` has thrown. */
  | { readonly kind: "remember-failed" }
  /** The transaction of a `once` has started in Postgres. */
  | { readonly kind: "sql" }
  /** It is rolled back after its function has run. So no earlier attempt has committed it either. */
  | { readonly kind: "sql-rolled-back" }
  | RefusedCall;

/** A call of `once` has thrown a final refusal: a new one, or a stored one. */
export interface RefusedCall {
  readonly kind: "refused";
  readonly refusal: StoredRefusal;
  /** What the handler has got. */
  readonly error: FinalRefusal;
  /** Undefined for DynamoDB. */
  readonly database: object | undefined;
  /** Only for a new refusal of DynamoDB. */
  readonly failedConditions?: readonly FailedCondition[] | undefined;
  /** The error's `cause` was built from the stored fields, so it has lost its class. */
  readonly isCauseRebuilt?: boolean;
}

type Refusals = readonly StoredRefusal[];

export const refusedCalls = (history: History): RefusedCall[] =>
  history.filter((one) => one.kind === "refused");

const refusalsIn = (history: History): Refusals => refusedCalls(history).map((one) => one.refusal);

const without = (all: Refusals, others: Refusals): Refusals =>
  all.filter(({ call }) => !others.some((other) => other.call === call));

const isAction = ({ kind }: HistoryEntry): boolean => kind === "send" || kind === "remember";

/** @returns the list that must be stored before a `send` or `remember`, if it changes */
export function refusalsBeforeAction(stored: Refusals, history: History): Refusals | undefined {
  const actedOn = stored.filter(({ isForFallback }) => !isForFallback);
  const added = without(refusalsIn(history), actedOn).map(({ isForFallback: _, ...one }) => one);
  return added.length > 0 ? [...without(stored, added), ...added] : undefined;
}

/**
 * A fallback in Postgres commits before its receipt reaches DynamoDB. After a crash in between, the retry
 * would try the refused rows again, and could write them too. Only rows in the same database are safe,
 * because their transaction finds the fallback's receipt.
 *
 * @returns the list that must be stored before a transaction in this database, if it changes
 */
export function refusalsBeforeSql(
  stored: Refusals,
  history: History,
  database: object,
): Refusals | undefined {
  const elsewhere = refusedCalls(history).filter((one) => one.database !== database);
  const added = without(refusalsIn(elsewhere), stored);
  if (added.length === 0) return undefined;
  return [...stored, ...added.map((one): StoredRefusal => ({ ...one, isForFallback: true }))];
}

/** @returns the refusals that stay after the attempt has failed with this error */
export const refusalsAfter = (error: unknown, stored: Refusals, history: History): Refusals =>
  without(stored, [
    ...waitedFor(error, stored, history),
    ...thrownAgain(error, history),
    ...createdMeanwhile(error, history),
    ...withoutFallback(stored, history),
  ]);

/** The handler has answered a refusal with `NotYet`. After a refused fallback, that is about all of them. */
function waitedFor(error: unknown, stored: Refusals, history: History): Refusals {
  // After any other entry, it waits for something else, such as a mail service that is down.
  const last = history.findLast((one) => !isAction(one));
  if (!(error instanceof NotYet) || last?.kind !== "refused") return [];
  return last.refusal.call === 1 ? [last.refusal] : stored;
}

/**
 * The handler has thrown a refusal again. That includes the refusals with no action in between, as in
 * "this stock, or else that one". It does not include a decline before a refused fallback.
 */
function thrownAgain(error: unknown, history: History): Refusals {
  const thrown = refusedCalls(history).find((one) => one.error === error);
  if (thrown === undefined) return [];
  const index = history.indexOf(thrown);
  const [before, after] = [history.slice(0, index), history.slice(index)];
  if (after.some(({ kind }) => kind === "remember-failed")) return [];
  const nextAction = after.findIndex(isAction);
  // A handler may decline if `cause instanceof NoFunds`, and throw all other errors. After a top-up, it
  // throws this one only because the class is lost.
  if (thrown.isCauseRebuilt && nextAction < 0) return [];
  return refusalsIn([
    ...before.slice(before.findLastIndex(isAction) + 1),
    ...(nextAction < 0 ? after : after.slice(0, nextAction)),
  ]);
}

/**
 * "Update, or else create" has lost a race: a refusal says that a row is missing, and the handler fails
 * because its fallback has found that row. Postgres does not say which row a refusal is about.
 */
function createdMeanwhile(error: unknown, history: History): Refusals {
  const fallback = refusedCalls(history).find((one) => isCausedBy(error, one.error));
  if (fallback === undefined) return [];
  const outdated = refusalsIn(history.slice(0, history.indexOf(fallback))).filter((one) =>
    isRowFound(one, fallback.failedConditions ?? []),
  );
  return outdated.length > 0 ? [...outdated, fallback.refusal] : [];
}

/** The fallback that these were stored for has not committed, and the handler has not acted on them. */
function withoutFallback(stored: Refusals, history: History): Refusals {
  const last = history.findLast(({ kind }) => kind === "sql" || kind === "sql-rolled-back");
  return last?.kind === "sql-rolled-back" ? stored.filter((one) => one.isForFallback) : [];
}

/** @param depth ends a chain of causes that is a circle */
const isCausedBy = (error: unknown, cause: Error, depth = 5): boolean =>
  error === cause ||
  (depth > 0 && error instanceof Error && isCausedBy(error.cause, cause, depth - 1));
