// The interface between the recorder and Postgres. The recorder gives its `Work` to
// `Database.transact`, which runs it in one transaction with the event's receipt.
import type { Warn } from "@todoke/core/diagnostics/warnings";
import type { TransactionFailure } from "./failure.ts";
import type { Notifications } from "./notifications.ts";
import type { SqlReceipt } from "./receipts.ts";

/**
 * The app's SQL function, which writes its business rows. `tx` has the type `never` here, because
 * only the {@link Database} that calls the function knows its real type.
 */
export type WriteRows = (tx: never) => unknown;

export const ISOLATION_LEVELS = ["read committed", "repeatable read", "serializable"] as const;
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/** Sends a statement of Todoke. @returns the rows */
export type Query = (text: string) => PromiseLike<readonly unknown[]>;

/** One transaction, usually that of an event. */
export interface TransactionRequest {
  /** Names the Todoke component. With the event id, it is the key of a receipt. */
  readonly component: string;
  /**
   * Undefined if the transaction records no event: it tests the database, checks whether producers
   * have committed, or deletes old notifications. The last two write, so it is not read-only.
   */
  readonly receipt: SqlReceipt | undefined;
  /** The time limit of the whole transaction. */
  readonly milliseconds: number;
  /** The level that the app has chosen. */
  readonly isolationLevel?: IsolationLevel | undefined;
  /** The level that Todoke has chosen, if the app has chosen none. See isolation.ts. */
  readonly ownLevel?: "repeatable read" | undefined;
  /** The number of queries in the function's last run, if that was rolled back only for its level. */
  readonly leastQueries?: number;
  /** Other code of the app can run meanwhile, as the handlers of a subscriber's batch do. */
  readonly runsBesideApp?: boolean | undefined;
  readonly warn?: Warn | undefined;
}

/**
 * Todoke's code that runs inside the transaction.
 *
 * @param existing the event's receipt, if it was already there
 * @param run calls the app's function with `tx`, and returns its result
 * @param notifications reads and writes the table `todoke_notifications` in this transaction
 * @returns a new digest for the receipt, if the app's function has read more fields of the event's
 * message than the receipt's digest covers
 */
export type Work = (
  existing: SqlReceipt | undefined,
  run: (writeRows: WriteRows) => Promise<unknown>,
  notifications: Notifications,
  query: Query,
) => Promise<string | undefined>;

/** Postgres as the recorder sees it. connect.ts implements it, and the lab simulates it. */
export interface Database {
  /**
   * Begins a transaction, inserts the receipt, calls `work` and commits. It rolls back if `work`
   * throws. It never throws itself, and returns within the request's `milliseconds`.
   *
   * @returns undefined if the server has confirmed the commit
   */
  transact(request: TransactionRequest, work: Work): Promise<TransactionFailure | undefined>;
}
