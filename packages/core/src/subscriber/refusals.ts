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
  /** The transaction of a `once` starts in Postgres. These refusals were stored for it. */
  | { readonly kind: "sql"; readonly added: readonly StoredRefusal[] }
  /** Postgres could not be reached. An earlier attempt may still have committed it. */
  | { readonly kind: "sql-not-begun" }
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

const includes = (some: Refusals, { call }: StoredRefusal): boolean =>
  some.some((one) => one.call === call);

const without = (all: Refusals, others: Refusals): Refusals =>
  all.filter((one) => !includes(others, one));

const isAction = ({ kind }: HistoryEntry): boolean => kind === "send" || kind === "remember";

export const isActedOn = (one: StoredRefusal): boolean =>
  !one.isForFallback || one.isActedOn === true;

/** @returns the list that must be stored before a `send` or `remember` */
export function refusalsBeforeAction(stored: Refusals, history: History): Refusals {
  const thrown = refusalsIn(history);
  const marked = stored.map(
    (one): StoredRefusal =>
      one.isForFallback && includes(thrown, one) ? { ...one, isActedOn: true } : one,
  );
  return [...afterFallback(marked, history), ...without(thrown, stored)];
}

/**
 * A fallback in Postgres commits before its receipt reaches DynamoDB. After a crash in between, the retry
 * would try the refused rows again, and could write them too. Only rows in the same database are safe,
 * because their transaction finds the fallback's receipt.
 *
 * @returns the refusals that must be added before a transaction in this database
 */
export function refusalsForSql(stored: Refusals, history: History, database: object): Refusals {
  const elsewhere = refusedCalls(history).filter((one) => one.database !== database);
  const added = without(refusalsIn(elsewhere), stored);
  return added.map((one) => ({ ...one, isForFallback: true }));
}

/** If the fallback has certainly not committed, only the refusals that the handler has acted on are needed. */
function afterFallback(stored: Refusals, history: History): Refusals {
  const last = history.findLast(({ kind }) => kind.startsWith("sql"));
  if (last === undefined || last.kind === "sql") return stored;
  const { added = [] } = history.findLast((one) => one.kind === "sql") ?? {};
  return stored.flatMap((one) => {
    if (last.kind === "sql-not-begun" && !includes(added, one)) return one;
    const { isForFallback: _, isActedOn: __, ...plain } = one;
    return isActedOn(one) ? plain : [];
  });
}

/** @returns the refusals that stay after the attempt has failed with this error */
export function refusalsAfter(error: unknown, stored: Refusals, history: History): Refusals {
  const removed = [
    ...waitedFor(error, stored, history),
    ...thrownAgain(error, history),
    ...createdMeanwhile(error, history),
  ];
  // A handler may look at the stock in Postgres and wait, because its own fallback has taken the last piece.
  return afterFallback(stored, history).filter(
    (one) => one.isForFallback || !includes(removed, one),
  );
}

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
  if (nextAction >= 0)
    return refusalsIn([
      ...before.slice(before.findLastIndex(isAction) + 1),
      ...after.slice(0, nextAction),
    ]);
  // Only an earlier attempt has acted, and it may have declined. A handler may do that if
  // `cause instanceof NoFunds`. After a top-up, it throws the error only because that class is lost.
  return thrown.isCauseRebuilt ? [] : [thrown.refusal];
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

/** @param depth ends a chain of causes that is a circle */
const isCausedBy = (error: unknown, cause: Error, depth = 5): boolean =>
  error === cause ||
  (depth > 0 && error instanceof Error && isCausedBy(error.cause, cause, depth - 1));
