import type { Clock } from "@todoke/core/base/time";
import type { Database } from "@todoke/postgres/database";
import {
  connectionFailure,
  definitionFailure,
  findSqlError,
  sqlFailure,
} from "@todoke/postgres/failure";
import type { Receipt } from "@todoke/postgres/receipts";
import type { Payment } from "../domain.ts";

/** A payment to this account violates a check constraint. */
export const CLOSED_ACCOUNT = "closed";

/** The uncommitted rows of one transaction. */
export interface Transaction {
  /** When the server ends the transaction if its client has disappeared, in epoch milliseconds. */
  readonly until: number;
  readonly receipts: Receipt[];
  readonly payments: Payment[];
}

type Sql =
  | { readonly verb: "insert receipt"; readonly receipt: Receipt }
  | { readonly verb: "insert payment"; readonly payment: Payment }
  | { readonly verb: "commit" | "rollback" };

export class Statement {
  readonly transaction: Transaction;
  readonly sql: Sql;

  constructor(transaction: Transaction, sql: Sql) {
    this.transaction = transaction;
    this.sql = sql;
  }
}

export const sqlError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code, severity: "ERROR" });

/** A Postgres server with transactions and row locks. Every wait for a lock times out. */
export class Postgres {
  readonly #receipts = new Map<string, Receipt>();
  readonly #locks = new Map<string, Transaction>();

  /** @returns the statement's receipt, if it already exists */
  execute({ transaction, sql }: Statement, now: number): Receipt | undefined {
    const lock = (row: string) => {
      const holder = this.#locks.get(row) ?? transaction;
      if (holder !== transaction && holder.until > now) throw sqlError("55P03", "lock timeout");
      this.#locks.set(row, transaction);
    };
    if (sql.verb === "insert receipt") {
      const stored = this.#receipts.get(sql.receipt.eventId);
      if (stored) return stored;
      lock(`receipt ${sql.receipt.eventId}`);
      transaction.receipts.push(sql.receipt);
    } else if (sql.verb === "insert payment") {
      if (sql.payment.account === CLOSED_ACCOUNT) throw sqlError("23514", "the account is closed");
      lock(`account ${sql.payment.account}`);
      transaction.payments.push(sql.payment);
    } else this.#end(transaction, sql.verb === "commit");
    return undefined;
  }

  #end(transaction: Transaction, isCommit: boolean): void {
    for (const [row, holder] of this.#locks) if (holder === transaction) this.#locks.delete(row);
    if (isCommit)
      for (const receipt of transaction.receipts) this.#receipts.set(receipt.eventId, receipt);
  }
}

/** The `tx` of the simulated database: it inserts one payment. */
export type Tx = (payment: Payment) => Promise<unknown>;

/** The client's side. Each statement is one call, so the scheduler can act between any two. */
export const simulatedDatabase = (
  call: (statement: Statement, timeoutMilliseconds: number) => Promise<unknown>,
  clock: Clock,
): Database => ({
  async transact({ receipt, milliseconds }, work) {
    const deadline = clock() + milliseconds;
    const transaction = { until: deadline + 1_000, receipts: [], payments: [] };
    const send = (sql: Sql) => call(new Statement(transaction, sql), deadline - clock());
    const tx: Tx = (payment) => send({ verb: "insert payment", payment });
    try {
      // The answer comes from `Postgres.execute`.
      const existing =
        receipt && ((await send({ verb: "insert receipt", receipt })) as Receipt | undefined);
      await work(existing, async (writeRows) => {
        // The lab pairs this database only with functions that take a `Tx`.
        await writeRows(tx as never);
      });
      await send({ verb: "commit" });
      return undefined;
    } catch (error) {
      if (error instanceof Error && error.name === "TimeoutError") return connectionFailure(error);
      await send({ verb: "rollback" }).catch(() => undefined);
      const fromServer = findSqlError(error);
      return fromServer ? sqlFailure(fromServer) : definitionFailure(error);
    }
  },
});
