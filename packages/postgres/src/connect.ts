// Gives each Postgres client of the app one `Database`. It queues the client's transactions, and
// ends each at its deadline. transaction.ts runs the statements.

import type { Socket } from "node:net";
import { runWithTimeout } from "@todoke/core/base/timeout";
import { type Attempt, runAs } from "./attempt.ts";
import type { Database, TransactionRequest, Work } from "./database.ts";
import type { TransactionFailure } from "./failure.ts";
import { Gate } from "./gate.ts";
import { KNOWN_SETTINGS } from "./session.ts";
import { closeSockets, watchSockets } from "./sockets.ts";
import { type Driver, runTransaction, type Transaction } from "./transaction.ts";

const databases = new WeakMap<object, Database>();

/**
 * Returns the `Database` for a client of the app, and creates it on first use. It does not open a
 * connection.
 */
export function getOrCreateDatabase<Tx>(client: object, driver: Driver<Tx>): Database {
  const database = databases.get(client) ?? createDatabase(driver);
  databases.set(client, database);
  return database;
}

/** Runs one transaction at a time, so a function instance needs only one connection. */
function createDatabase<Tx>(driver: Driver<Tx>): Database {
  const sockets = new Set<Socket>();
  const settingNames = new Set(KNOWN_SETTINGS);
  // The end of the queue of transactions. It starts as undefined, not as Promise.resolve(). The
  // app's first call of transaction() runs this code inside its write(). Todoke treats a promise
  // that is created there as work that the app did not await, and would warn.
  let lastTransaction: Promise<TransactionFailure | undefined> | undefined;

  async function start(
    original: TransactionRequest,
    work: Work,
    deadline: number,
  ): Promise<TransactionFailure | undefined> {
    const request = { ...original, milliseconds: deadline - performance.now() };
    // This transaction has waited more than half of its time for earlier ones. If it started now,
    // it could time out, and look like an outage or a slow function.
    if (request.milliseconds < original.milliseconds / 2) return BUSY;
    const warn = request.warn ?? (() => undefined);
    const attempt: Attempt = { sockets, phase: "begin", gate: new Gate(warn), warn };
    const listSockets = watchSockets(sockets, driver.port);
    return runOrAbandon({ driver, attempt, request, work, settingNames, listSockets });
  }
  return {
    transact(request, work) {
      const deadline = performance.now() + request.milliseconds;
      lastTransaction = Promise.resolve(lastTransaction).then(() => start(request, work, deadline));
      return lastTransaction;
    },
  };
}

const BUSY: TransactionFailure = {
  kind: "conflict",
  error: "Postgres is busy with earlier transactions",
};

/**
 * Runs a transaction, and closes its sockets if it times out. Returns undefined if it has
 * committed.
 *
 * A COMMIT that is already on its way may still succeed after the timeout. That is safe: the retry
 * waits for the lock on the receipt, and then finds it.
 */
async function runOrAbandon<Tx>(
  transaction: Transaction<Tx>,
): Promise<TransactionFailure | undefined> {
  const { attempt, listSockets } = transaction;
  const { milliseconds } = transaction.request;
  const abandoned = Promise.withResolvers<void>();
  const run = () =>
    runAs({ attempt, inApp: false }, () => runTransaction(transaction, abandoned.promise));
  const result = await runWithTimeout(milliseconds, run, () => "timeout" as const);
  const wasInAppFunction = attempt.phase === "write";
  attempt.phase = "ended";
  attempt.gate.close();
  if (result === "timeout") await closeSockets(listSockets(), "The transaction has timed out");
  else if (result?.kind === "unavailable" && result.reconnect)
    await closeSockets(listSockets(), result.error);
  // After a timeout the app's function may never end, and the client would keep its connection out
  // of the pool. This lets the client's transaction end without it.
  abandoned.resolve();
  attempt.connection?.release();
  if (result !== "timeout") return result;
  const time = `${Math.round(milliseconds / 1_000)} s`;
  return wasInAppFunction
    ? { kind: "waiting", error: `Postgres transaction did not finish within ${time}` }
    : { kind: "unavailable", error: `Postgres did not answer within ${time}` };
}
