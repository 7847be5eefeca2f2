// A handler writes its rows with `once`. A refusal is a final error of `once`, such as a failed
// condition. If the claim stores a refusal, later attempts get the same error from that call.
//
// This file has the rules for which refusals are stored, and which are removed again. They have no
// state, and attempt.ts and outcome.ts apply them. An action is a `send` or a `remember`. A
// fallback is a further `once` that the handler calls after a refusal.
//
// A handler may send "declined" after a failed charge, and then fail. If the customer tops up
// before the retry, the same charge would succeed. So a refusal is stored before `send` or
// `remember` acts. It can also be stored before a fallback in Postgres: see
// `computeRefusalsForSql`. Other refusals are not stored, because a missing row may still arrive.
//
// But a handler may also send "out of stock", and want another try. So a refusal is removed on the
// evidence in `computeRefusalsAfter`, and on nothing weaker: a wrong removal charges a declined
// order.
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
  /**
   * The transaction of a `once` starts in Postgres. `added` has the refusals of earlier calls that
   * were stored just before it.
   */
  | { readonly kind: "sql"; readonly added: readonly StoredRefusal[] }
  /** Postgres could not be reached. An earlier attempt may still have committed the transaction. */
  | { readonly kind: "sql-not-begun" }
  /**
   * The transaction is rolled back after its function has run. So no earlier attempt has committed
   * it either.
   */
  | { readonly kind: "sql-rolled-back" }
  | RefusedCall;

/** A call of `once` has thrown a final refusal: a new one, or a stored one. */
export interface RefusedCall {
  readonly kind: "refused";
  readonly refusal: StoredRefusal;
  /** The error that the handler has received. */
  readonly error: FinalRefusal;
  /** The Postgres database of the refused transaction. Undefined for DynamoDB. */
  readonly database: object | undefined;
  /** Only for a new refusal of DynamoDB. */
  readonly failedConditions?: readonly FailedCondition[] | undefined;
  /** The error's `cause` was built from the stored fields, so it has lost its class. */
  readonly isCauseRebuilt?: boolean;
}

type Refusals = readonly StoredRefusal[];

export const listRefusedCalls = (history: History): RefusedCall[] =>
  history.filter((entry) => entry.kind === "refused");

const listRefusals = (history: History): Refusals =>
  listRefusedCalls(history).map((refused) => refused.refusal);

/** A refusal is identified by `call`: the number of its call of `once` in the handler, from 1. */
const includes = (refusals: Refusals, { call }: StoredRefusal): boolean =>
  refusals.some((other) => other.call === call);

const excludeRefusals = (refusals: Refusals, others: Refusals): Refusals =>
  refusals.filter((refusal) => !includes(others, refusal));

const isAction = ({ kind }: HistoryEntry): boolean => kind === "send" || kind === "remember";

/**
 * Whether an action has followed the stored refusal. An ordinary refusal is stored because an
 * action follows. One with `isForFallback` was stored because a fallback in Postgres follows. If an
 * action comes later, that refusal gets the flag `isActedOn`.
 */
export const isActedOn = (refusal: StoredRefusal): boolean =>
  !refusal.isForFallback || refusal.isActedOn === true;

/** @returns the list that must be stored before a `send` or `remember` */
export function computeRefusalsBeforeAction(stored: Refusals, history: History): Refusals {
  const thrown = listRefusals(history);
  const marked = stored.map(
    (refusal): StoredRefusal =>
      refusal.isForFallback && includes(thrown, refusal)
        ? { ...refusal, isActedOn: true }
        : refusal,
  );
  return [...settleFallback(marked, history), ...excludeRefusals(thrown, stored)];
}

/**
 * A fallback in Postgres commits before its receipt reaches DynamoDB. After a crash in between, the retry
 * would try the refused rows again, and could write them too. Only rows in the same database are safe,
 * because their transaction finds the fallback's receipt.
 *
 * @returns the refusals that must be added before a transaction in this database
 */
export function computeRefusalsForSql(
  stored: Refusals,
  history: History,
  database: object,
): Refusals {
  const elsewhere = listRefusedCalls(history).filter((refused) => refused.database !== database);
  const added = excludeRefusals(listRefusals(elsewhere), stored);
  return added.map((refusal) => ({ ...refusal, isForFallback: true }));
}

/**
 * Refusals with `isForFallback` are stored because a fallback in Postgres may have committed. If
 * the last transaction there has certainly not committed, that reason is gone. Such a refusal then
 * becomes an ordinary one if the handler has acted on it, and is dropped otherwise.
 */
function settleFallback(stored: Refusals, history: History): Refusals {
  const lastSqlEntry = history.findLast(({ kind }) => kind.startsWith("sql"));
  // No transaction has started, or the last one may have committed.
  if (lastSqlEntry === undefined || lastSqlEntry.kind === "sql") return stored;
  const { added = [] } = history.findLast((entry) => entry.kind === "sql") ?? {};
  return stored.flatMap((refusal) => {
    // Without a connection, the transaction of an earlier attempt may still have committed. So only
    // the refusals that were added for this transaction are settled.
    if (lastSqlEntry.kind === "sql-not-begun" && !includes(added, refusal)) return refusal;
    const { isForFallback: _, isActedOn: __, ...plain } = refusal;
    return isActedOn(refusal) ? plain : [];
  });
}

/** @returns the refusals that stay after the attempt has failed with this error */
export function computeRefusalsAfter(error: unknown, stored: Refusals, history: History): Refusals {
  const removed = [
    ...findWaitedFor(error, stored, history),
    ...findThrownAgain(error, history),
    ...findOutdatedByRace(error, history),
  ];
  // While a fallback may have committed, no error removes a refusal that was stored for it. A
  // handler may look at the stock in Postgres and wait, only because its own fallback has taken the
  // last piece.
  return settleFallback(stored, history).filter(
    (refusal) => refusal.isForFallback || !includes(removed, refusal),
  );
}

/**
 * The refusals that the handler has answered with `NotYet`. If the last refused call was not the
 * first `once`, it was a fallback, and the wait is about all stored refusals.
 */
function findWaitedFor(error: unknown, stored: Refusals, history: History): Refusals {
  // If the last entry other than an action is not a refusal, the handler waits for something else,
  // such as a mail service that is down.
  const last = history.findLast((entry) => !isAction(entry));
  if (!(error instanceof NotYet) || last?.kind !== "refused") return [];
  return last.refusal.call === 1 ? [last.refusal] : stored;
}

/**
 * The refusal that the handler has thrown again, and the refusals around it with no action in
 * between, as in "this stock, or else that one". If the handler has sent a decline and then throws
 * the refusal of its fallback, the first refusal is not included.
 */
function findThrownAgain(error: unknown, history: History): Refusals {
  const thrown = listRefusedCalls(history).find((refused) => refused.error === error);
  if (thrown === undefined) return [];
  const index = history.indexOf(thrown);
  const [before, after] = [history.slice(0, index), history.slice(index)];
  // A `remember` has failed since. Todoke assumes that the handler wants to retry that call, so the
  // refusals stay.
  if (after.some(({ kind }) => kind === "remember-failed")) return [];
  const nextAction = after.findIndex(isAction);
  if (nextAction >= 0)
    return listRefusals([
      ...before.slice(before.findLastIndex(isAction) + 1),
      ...after.slice(0, nextAction),
    ]);
  // No action follows in this attempt, but an earlier attempt may have declined the order. Suppose
  // that the handler declines if `cause instanceof NoFunds`, and else throws the error. After a
  // top-up, the SQL function no longer throws `NoFunds`, so the cause is rebuilt from the stored
  // fields, without its class. The handler then throws only for that reason. So a refusal with a
  // rebuilt cause stays.
  return thrown.isCauseRebuilt ? [] : [thrown.refusal];
}

/**
 * "Update, or else create" has lost a race: a refusal says that a row is missing, and the handler fails
 * because its fallback has found that row. Postgres does not say which row a refusal is about.
 */
function findOutdatedByRace(error: unknown, history: History): Refusals {
  const fallback = listRefusedCalls(history).find((refused) => isCausedBy(error, refused.error));
  if (fallback === undefined) return [];
  const outdated = listRefusals(history.slice(0, history.indexOf(fallback))).filter((refusal) =>
    isRowFound(refusal, fallback.failedConditions ?? []),
  );
  return outdated.length > 0 ? [...outdated, fallback.refusal] : [];
}

/** @param depth ends a chain of causes that is a circle */
const isCausedBy = (error: unknown, cause: Error, depth = 5): boolean =>
  error === cause ||
  (depth > 0 && error instanceof Error && isCausedBy(error.cause, cause, depth - 1));
