// Classifies the errors of Postgres and its clients: should the event be retried, wait, or be
// refused?
import {
  type DeadLetterReason,
  DefinitionFault,
  errorText,
  type Thrown,
  WriteRefused,
} from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { mistakes } from "./messages.ts";

/** Why a transaction did not commit, or may not have committed. */
export type TransactionFailure = TransactionFailureKind & {
  /** Set if the app's function has thrown. */
  readonly thrown?: Thrown;
};

type TransactionFailureKind =
  /** Another transaction is in the way. A retry after a short pause can succeed. */
  | { readonly kind: "conflict"; readonly error: string }
  /** Todoke has rolled back for its own reasons. The next transaction can start at once. */
  | { readonly kind: "repeat"; readonly error: string }
  /** The same, but the next transaction needs this level. Undefined stands for the database's. */
  | {
      readonly kind: "other-level";
      readonly error: string;
      readonly level: "repeatable read" | undefined;
      /** How many queries the function has sent. */
      readonly queryCount: number;
    }
  /** The database accepts no event now. */
  | { readonly kind: "unavailable"; readonly error: string; readonly reconnect?: true }
  /** This event must wait, for example for a migration. Other events may succeed. */
  | { readonly kind: "waiting"; readonly error: string }
  /** The event can never succeed. `error` may quote the payload. */
  | {
      readonly kind: "refused";
      readonly reason: DeadLetterReason;
      readonly error: unknown;
      /** A rule of the app has refused the rows. Otherwise the statement or the function may be wrong. */
      readonly isRule?: boolean;
    };

/** An error that the server sent. */
export interface SqlError {
  /** The SQLSTATE. */
  readonly code: string;
  readonly message: string;
  /** The server's function that has raised it. Prisma and the Data API do not pass it on. */
  readonly routine?: unknown;
}

/** The SQLSTATE of every statement after a failed one. */
export const ABORTED = "25P02";

/** An error and its causes, outermost first. Drizzle and Prisma wrap the driver's error. */
function listCauses(error: unknown): Record<string, unknown>[] {
  const causes: Record<string, unknown>[] = [];
  for (let next = error; next && causes.length < 10; ) {
    const current = asObject(next);
    causes.push(current);
    next =
      current.cause ?? asObject(current.meta).driverAdapterError ?? asObject(current.errors)[0];
  }
  return causes;
}

export function findSqlError(error: unknown): SqlError | undefined {
  for (const cause of listCauses(error)) {
    const { name, code, message, severity, routine, originalCode, originalMessage } = cause;
    if (typeof originalCode === "string") {
      return { code: originalCode, message: String(originalMessage) };
    }
    // The RDS Data API has the code only in its text.
    const inText =
      name === "DatabaseErrorException" && /SQLState: (\w{5})\s*$/.exec(String(message));
    if (inText)
      return { code: String(inText[1]), message: inText.input.replace(/(\n|;|Detail:).*/s, "") };
    // Node's "EPIPE" and Prisma's "P2002" look like a SQLSTATE, but have no severity.
    // Prisma 8's own errors have a severity, and codes like "RUNTIME.NO_ROWS".
    if (typeof code === "string" && code.length === 5 && severity)
      return { code, message: String(message), routine };
  }
  return undefined;
}

/**
 * Whether the error comes from a rule of the app: a constraint, a view's check, or a plain RAISE,
 * which is how a trigger states a rule. Two errors of the class 23 are not rules, because a deploy
 * or a migration fixes them, and they hit every row:
 *
 * - NOT NULL (23502), which follows from a misspelled field or a new column.
 * - A row for which no partition exists yet. It has the code of a failed CHECK.
 */
const isRuleOfApp = ({ code, routine }: SqlError): boolean =>
  /^(23|44|P0001)/.test(code) && code !== "23502" && routine !== "ExecFindPartition";

/** @see https://www.postgresql.org/docs/current/errcodes-appendix.html */
export function classifySqlError(sqlError: SqlError): TransactionFailure {
  const { code, message } = sqlError;
  // Data exceptions quote the value, which the definition may have derived from the payload.
  const text = code.startsWith("22") ? message.replace(/".*"|(?<=: ).*/s, "…") : message;
  const error = `Postgres ${code}: ${text}`;
  // A serialization failure, a deadlock, or a lock that is not available.
  if (/^(40001|40P01|55P03)/.test(code)) return { kind: "conflict", error };
  if (code === "25001" && /isolation/i.test(message)) return toMistakeFailure(mistakes.isolation);
  // A prepared statement is missing, or already exists.
  if (code === "26000" || code === "42P05")
    return { kind: "waiting", error: `${error}. ${PREPARED_STATEMENT_ADVICE}` };
  if (code === "42P01" && message.includes("todoke_notifications"))
    return { kind: "waiting", error: NOTIFICATIONS_MISSING };
  const refused = { kind: "refused", error, isRule: isRuleOfApp(sqlError) } as const;
  // A unique violation, and then a foreign key violation.
  if (code === "23505") return { ...refused, reason: "business_conflict" };
  if (code === "23503") return { ...refused, reason: "row_missing" };
  // 22 is invalid data, and 23 a constraint. Also: several rows where one is allowed, a view's
  // check, a size limit, a trigger's RAISE, and the abort after a `send` with `tx` that was
  // refused.
  if (/^(21|22|23|44|54|P0|TD001)/.test(code)) return { ...refused, reason: "write_refused" };
  // The connection has failed, or the server has ended it. 25006: after a failover, the connection
  // leads to a replica. A new one finds the new primary.
  if (/^(08|57P|25006|25P03)/.test(code)) return { kind: "unavailable", error, reconnect: true };
  // The server lacks resources, or has a system error.
  if (/^(53|58)/.test(code)) return { kind: "unavailable", error };
  return { kind: "waiting", error };
}

/**
 * Whether the function could not expect this error, so that a savepoint has hidden a write that a
 * retry would make. It expects the error of NOWAIT, and of a timeout that it has set itself.
 */
export function isUnexpected(
  { code, message, routine }: SqlError,
  hasOwnTimeout: boolean,
): boolean {
  if (/^(40001|40P01)$/.test(code)) return true;
  // The server can translate the message, but not every client passes the routine on.
  const isNowait = /lock|RangeVar/i.test(String(routine)) || /^could not obtain lock/.test(message);
  return /^(55P03|57014)$/.test(code) && !hasOwnTimeout && !isNowait;
}

const PREPARED_STATEMENT_ADVICE =
  "A pooler in transaction mode may not keep prepared statements. " +
  "With postgres.js, set `prepare: false`. With other clients, give queries no name";

export const toMistakeFailure = (text: string): TransactionFailure => ({
  kind: "refused",
  reason: "definition_failed",
  error: new DefinitionFault(text),
});

/** Drivers over HTTP refuse a transaction with an error that has no code. */
const NO_TRANSACTIONS =
  /no transactions support|transactions are not supported|support (interactive )?transactions/i;

/** For an error before the app's function has started. */
export function classifyBeginError(error: unknown): TransactionFailure {
  const sqlError = findSqlError(error);
  if (sqlError === undefined) {
    if (errorText(error).includes("getSQL is not a function"))
      return toMistakeFailure(mistakes.oldDrizzle);
    const isRefused = listCauses(error).some(({ message }) =>
      NO_TRANSACTIONS.test(String(message)),
    );
    return isRefused ? toMistakeFailure(mistakes.noTransactions) : toConnectionFailure(error);
  }
  if (sqlError.code === "42P01") return { kind: "unavailable", error: TABLE_MISSING };
  const failure = classifySqlError(sqlError);
  return failure.kind === "conflict" || failure.kind === "unavailable"
    ? failure
    : { kind: "unavailable", error: String(failure.error) };
}

export const TABLE_MISSING =
  "Postgres 42P01: the table todoke_receipts does not exist, so events wait in the queue. " +
  "Add the output of `npx todoke sql` to your migrations and run them.";

const NOTIFICATIONS_MISSING =
  "Postgres 42P01: the table todoke_notifications does not exist, so events of this type wait in the queue. " +
  "Add the output of `npx todoke sql notifications` to your migrations and run them.";

export const toConnectionFailure = (error: unknown): TransactionFailure => ({
  kind: "unavailable",
  reconnect: true,
  error: `Postgres connection failed: ${lastLine(errorText(listCauses(error).findLast((candidate) => candidate instanceof Error)))}`,
});

/** `query_timeout` of `pg`. It has no code, and it leaves the connection open. */
export const isClientTimeout = (error: unknown): boolean =>
  listCauses(error).some(({ message }) => message === "Query read timeout");

/** A failed connection, by the codes of Node, postgres.js and Prisma. */
export const isConnectionError = (error: unknown): boolean =>
  isClientTimeout(error) ||
  listCauses(error).some(({ code }) =>
    /^(ECONN|EPIPE|ETIMEDOUT|ENOTFOUND|EAI_AGAIN|E\w+UNREACH|CONNECT|P10\d\d|P202[48])/.test(
      String(code),
    ),
  );

/** For an error of the app's function that did not come from the server or the connection. */
export function classifyDefinitionError(error: unknown): TransactionFailure {
  const { name, code, cause, message } = asObject(error);
  const fault = listCauses(error).find((candidate) => candidate instanceof DefinitionFault);
  // Prisma's messages show the query's arguments before the last line. Drizzle's have the
  // query instead of the reason, and 0.x also lists the arguments. So for Drizzle's error, which
  // has `params`, its cause is used.
  const prismaText =
    String(name).startsWith("PrismaClient") && `${name}: ${lastLine(String(message))}`;
  return {
    kind: "refused",
    reason: isMissingInPrisma(code) ? "row_missing" : "definition_failed",
    error: fault ?? (prismaText || ("params" in asObject(error) && cause) || error),
    isRule: isRefusalOfApp(error),
  };
}

/** A query needs a row and has found none. The first code is that of Prisma 7, the others of Prisma 8. */
const isMissingInPrisma = (code: unknown): boolean =>
  code === "P2025" || code === "RUNTIME.NO_ROWS" || code === "ORM.RELATION_ROW_MISSING";

/**
 * Whether the app's function has said with this error that its condition has failed. The errors of
 * Drizzle and Kysely have no code, and this file imports no client.
 */
export function isRefusalOfApp(error: unknown): boolean {
  if (error instanceof WriteRefused) return error.isFinal;
  const { name, code, message, node } = asObject(error);
  // The names of 0.x and of 1.0. Drizzle sets them as texts, so a minifier keeps them.
  const isDrizzleRollback =
    (name === "DrizzleError" || name === "TransactionRollbackError") && message === "Rollback";
  const isKyselyNoResult = message === "no result" && node !== undefined;
  return isMissingInPrisma(code) || isDrizzleRollback || isKyselyNoResult;
}

/**
 * Whether a rule of the app has ended the transaction. Not if the function has caught that error and
 * sent another statement, as in "insert, or else update": it wanted that statement's rows.
 */
export const isEndedByRule = (failure: TransactionFailure): boolean =>
  failure.kind === "refused" &&
  failure.isRule === true &&
  findSqlError(failure.thrown?.error)?.code !== ABORTED;

const lastLine = (text: string): string => text.trim().split("\n").at(-1) ?? "";
