// The explorer's simulated Postgres.
import { type Clock, isoTime } from "@todoke/core/base/time";
import type { TransactionState } from "@todoke/core/consumer/result";
import type { StampOrigin } from "@todoke/core/messages/stamp";
import { classifyStamp } from "@todoke/postgres/commits";
import type { Database } from "@todoke/postgres/database";
import {
  classifyDefinitionError,
  classifySqlError,
  findSqlError,
  toConnectionFailure,
} from "@todoke/postgres/failure";
import type { Notifications } from "@todoke/postgres/notifications";
import type { SqlReceipt } from "@todoke/postgres/receipts";
import type { Payment, Tx } from "../domain.ts";
import type { AppDatabase, StampTable } from "../wiring.ts";

/** A payment to this account violates a check constraint. */
export const CLOSED_ACCOUNT = "closed";

/** The uncommitted rows of one transaction. */
export interface Transaction {
  /** When the server ends the transaction if its client has disappeared, in epoch milliseconds. */
  readonly until: number;
  readonly receipts: SqlReceipt[];
  readonly payments: (Payment & { readonly number: number })[];
  /** Its changes to `todoke_notifications`, by event id. Undefined deletes the row. */
  readonly notifications: Map<string, string | undefined>;
  readonly stamps: string[];
}

const createTransaction = (until: number): Transaction => ({
  until,
  receipts: [],
  payments: [],
  notifications: new Map(),
  stamps: [],
});

type Sql =
  | { readonly verb: "insert receipt"; readonly receipt: SqlReceipt }
  | { readonly verb: "insert payment"; readonly payment: Payment }
  | { readonly verb: "insert notification"; readonly eventId: string; readonly text: string }
  | { readonly verb: "select notification" | "select payment"; readonly eventId: string }
  | { readonly verb: "delete notifications"; readonly eventIds: readonly string[] }
  | {
      readonly verb: "insert stamp" | "select stamps" | "probe stamps";
      readonly stamps: readonly string[];
    }
  | { readonly verb: "select old notifications" | "commit" | "rollback" };

export class Statement {
  readonly transaction: Transaction;
  readonly sql: Sql;

  constructor(transaction: Transaction, sql: Sql) {
    this.transaction = transaction;
    this.sql = sql;
  }
}

export const createSqlError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code, severity: "ERROR" });

const OLD_MILLISECONDS = 3_600_000;

/** A Postgres server with transactions and row locks. Every wait for a lock times out. */
export class Postgres {
  readonly #receipts = new Map<string, SqlReceipt>();
  readonly #notifications = new Map<string, { readonly text: string; readonly at: number }>();
  readonly #paid = new Set<string>();
  readonly #stamps = new Set<string>();
  readonly #locks = new Map<string, Transaction>();
  /** As in Postgres, a rollback does not give its numbers back. */
  #sequence = 0;

  /** @returns what the statement selects. For a receipt, that is the one that already exists. */
  execute({ transaction, sql }: Statement, now: number): unknown {
    const isLocked = (row: string) => {
      const holder = this.#locks.get(row) ?? transaction;
      return holder !== transaction && holder.until > now;
    };
    const lock = (row: string) => {
      if (isLocked(row)) throw createSqlError("55P03", "lock timeout");
      this.#locks.set(row, transaction);
    };
    switch (sql.verb) {
      case "insert receipt":
        if (this.#receipts.has(sql.receipt.eventId)) return this.#receipts.get(sql.receipt.eventId);
        lock(`receipt ${sql.receipt.eventId}`);
        return void transaction.receipts.push(sql.receipt);
      case "insert payment":
        if (sql.payment.account === CLOSED_ACCOUNT)
          throw createSqlError("23514", "the account is closed");
        lock(`account ${sql.payment.account}`);
        this.#sequence += 1;
        transaction.payments.push({ number: this.#sequence, ...sql.payment });
        return sql.payment.number ?? this.#sequence;
      case "select payment":
        return this.#paid.has(sql.eventId);
      case "insert notification":
        return void transaction.notifications.set(sql.eventId, sql.text);
      case "select notification":
        return this.#notifications.get(sql.eventId)?.text;
      case "select old notifications":
        return [...this.#notifications].flatMap(([id, { at }]) =>
          at < now - OLD_MILLISECONDS ? id : [],
        );
      case "delete notifications":
        for (const eventId of sql.eventIds) transaction.notifications.set(eventId, undefined);
        return undefined;
      case "insert stamp":
        for (const stamp of sql.stamps) lock(`stamp ${stamp}`);
        return void transaction.stamps.push(...sql.stamps);
      case "select stamps":
        return sql.stamps.filter((stamp) => this.#stamps.has(stamp));
      // An insert of each key, which is undone at once.
      case "probe stamps":
        return sql.stamps.map((stamp): [string, TransactionState] => {
          if (this.#stamps.has(stamp)) return [stamp, "committed"];
          return [stamp, isLocked(`stamp ${stamp}`) ? "open" : "rolled_back"];
        });
      case "commit":
        this.#commit(transaction, now);
        return this.#unlock(transaction);
      case "rollback":
        return this.#unlock(transaction);
    }
  }

  #commit({ receipts, payments, notifications, stamps }: Transaction, now: number): void {
    for (const stamp of stamps) this.#stamps.add(stamp);
    for (const { eventId } of payments) this.#paid.add(eventId);
    for (const receipt of receipts) this.#receipts.set(receipt.eventId, receipt);
    for (const [eventId, text] of notifications) {
      if (text === undefined) this.#notifications.delete(eventId);
      else this.#notifications.set(eventId, { text, at: now });
    }
  }

  #unlock(transaction: Transaction): void {
    for (const [row, holder] of this.#locks) if (holder === transaction) this.#locks.delete(row);
  }
}

type CallPostgres = (statement: Statement, timeoutMilliseconds?: number) => Promise<unknown>;

/** The client's side. Each statement is one call, so the scheduler can act between any two. */
export const createSimulatedDatabase = (call: CallPostgres, clock: Clock): Database => ({
  async transact({ receipt, milliseconds }, work) {
    const deadline = clock() + milliseconds;
    const transaction = createTransaction(deadline + 1_000);
    // The cast is true because each caller passes the type that `Postgres.execute` returns for its
    // statement.
    const send = <Answer = void>(sql: Sql) =>
      call(new Statement(transaction, sql), deadline - clock()) as Promise<Answer>;
    const tx: Tx = {
      insert: (payment) => send({ verb: "insert payment", payment }),
      hasPayment: (eventId) => send({ verb: "select payment", eventId }),
    };
    const notifications: Notifications = {
      read: (eventId) => send({ verb: "select notification", eventId }),
      save: (eventId, text) => send({ verb: "insert notification", eventId, text }),
      takeOld: () => send({ verb: "select old notifications" }),
      delete: (eventIds) => send({ verb: "delete notifications", eventIds }),
    };
    try {
      const existing =
        receipt && (await send<SqlReceipt | undefined>({ verb: "insert receipt", receipt }));
      // The lab pairs this database only with functions that take a `Tx`.
      await work(
        existing,
        async (writeRows) => writeRows(tx as never),
        notifications,
        () => Promise.reject(new Error("The lab runs no SQL text")),
      );
      await send({ verb: "commit" });
      return undefined;
    } catch (error) {
      if (error instanceof Error && error.name === "TimeoutError")
        return toConnectionFailure(error);
      await send({ verb: "rollback" }).catch(() => undefined);
      const fromServer = findSqlError(error);
      return fromServer ? classifySqlError(fromServer) : classifyDefinitionError(error);
    }
  },
});

/** A producer's calls take less time. If it dies, the server ends its transaction after this time. */
export const PRODUCER_SECONDS = 60;

/**
 * The lab deletes no stamp, so no stamp may count as too old. That is why all stamps have the same
 * time.
 */
const STAMP_TIME = 0;

export const createStampOrigin = (table: StampTable): StampOrigin => ({
  table,
  transaction: "",
  at: isoTime(STAMP_TIME),
});

/** The statements of `send` with `tx`, and of the consumer's check. */
export const createSimulatedAppDatabase = (call: CallPostgres, clock: Clock): AppDatabase => ({
  begin(table) {
    const transaction = createTransaction(clock() + PRODUCER_SECONDS * 1_000);
    let isAborted = false;
    // An error aborts the transaction, and a statement without an answer closes the connection. So
    // the flag is set before the call, and stays set if the call throws.
    async function send(sql: Sql): Promise<void> {
      if (isAborted) return;
      isAborted = true;
      await call(new Statement(transaction, sql));
      isAborted = sql.verb === "rollback";
    }
    return {
      async insertStamp(key) {
        await send({ verb: "insert stamp", stamps: [table === "shared" ? key : `other.${key}`] });
        return createStampOrigin(table);
      },
      abort: () => send({ verb: "rollback" }).catch(() => undefined),
      end: (verb) => send({ verb }).catch(() => undefined),
    };
  },
  /**
   * The consumer's check: for each stamp, whether its transaction is committed, open or rolled
   * back.
   */
  async readStates(requested, milliseconds) {
    const stamps = requested.map(({ key }) => key);
    const transaction = createTransaction(clock() + milliseconds);
    // The cast is true because each caller passes the type that `Postgres.execute` returns for its
    // statement.
    const send = <Answer>(sql: Sql) =>
      call(new Statement(transaction, sql), transaction.until - clock()) as Promise<Answer[]>;
    try {
      const keys = new Set(await send<string>({ verb: "select stamps", stamps }));
      const knownStates = new Map<string, TransactionState>();
      for (const stamp of requested) {
        const state = classifyStamp(stamp, { keys, table: "shared", now: STAMP_TIME });
        if (state !== undefined) knownStates.set(stamp.key, state);
      }
      const missing = stamps.filter((key) => !knownStates.has(key));
      const probed =
        missing.length > 0
          ? await send<[string, TransactionState]>({ verb: "probe stamps", stamps: missing })
          : [];
      return new Map([...knownStates, ...probed]);
    } catch (error) {
      return { error: String(error) };
    }
  },
});
