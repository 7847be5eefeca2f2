import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { DefinitionFault } from "@todoke/core/errors";
import { type Attempt, scope } from "./attempt.ts";
import type { Database, Work, WriteRows } from "./database.ts";
import {
  ABORTED,
  beginFailure,
  connectionFailure,
  definitionFailure,
  type Failure,
  findSqlError,
  isConnectionError,
  mistakes,
  sqlFailure,
} from "./failure.ts";
import {
  IS_STILL_OPEN,
  insertReceipts,
  type Receipt,
  readReceipts,
  updateDigests,
} from "./receipts.ts";
import { closeSockets, watchSockets } from "./sockets.ts";

/** How one client library runs a transaction. */
export interface Driver<Tx> {
  /** Commits when `body` resolves, and rolls back when it rejects. */
  transaction(body: (tx: Tx) => Promise<void>): Promise<unknown>;
  /** @returns the rows */
  query(tx: Tx, text: string): PromiseLike<readonly unknown[]>;
  /** The server's port, if the client tells it. */
  readonly port?: number | undefined;
}

const databases = new WeakMap<object, Database>();

/** The database behind a client of the app. Events with the same client can share a transaction. */
export function connect<Tx>(client: object, driver: Driver<Tx>): Database {
  const database = databases.get(client) ?? createDatabase(driver);
  databases.set(client, database);
  return database;
}

/** Runs one transaction at a time, so a function instance needs only one connection. */
function createDatabase<Tx>(driver: Driver<Tx>): Database {
  const sockets = new Set<Socket>();
  let last = Promise.resolve<Failure | undefined>(undefined);
  return {
    transact({ component, receipt, milliseconds }, work) {
      const deadline = performance.now() + milliseconds;
      last = last.then(() => {
        const left = deadline - performance.now();
        if (left < milliseconds / 2) return BUSY;
        const attempt: Attempt = { sockets, phase: "begin" };
        const first = insertReceipts(component, receipt ? [receipt] : [], left);
        const listSockets = watchSockets(sockets, driver.port);
        return runInTime({ driver, attempt, component, receipt, first, work, listSockets }, left);
      });
      return last;
    },
  };
}

const BUSY: Failure = { kind: "conflict", error: "Postgres is busy with earlier transactions" };
const OVERLAP: Failure = { kind: "conflict", error: "Postgres is applying a copy of this event" };

interface Transaction<Tx> {
  readonly driver: Driver<Tx>;
  readonly attempt: Attempt;
  readonly component: string;
  readonly receipt: Receipt | undefined;
  /** The statement that inserts the receipts. */
  readonly first: string;
  readonly work: Work;
  readonly listSockets: () => readonly Socket[];
}

/**
 * A COMMIT that is already on its way may still succeed after the timeout. That is safe: the retry
 * waits for the lock on the receipt, and then finds it.
 */
async function runInTime<Tx>(
  transaction: Transaction<Tx>,
  milliseconds: number,
): Promise<Failure | undefined> {
  const { attempt, listSockets } = transaction;
  const timeout = Promise.withResolvers<"timeout">();
  const timer = setTimeout(timeout.resolve, milliseconds, "timeout");
  const abandoned = Promise.withResolvers<void>();
  const running = scope.run({ attempt, inApp: false }, () => run(transaction, abandoned.promise));
  const result = await Promise.race([running, timeout.promise]);
  clearTimeout(timer);
  const wasWriting = attempt.phase === "write";
  attempt.phase = "ended";
  if (result === "timeout") await closeSockets(listSockets(), "The transaction has timed out");
  else if (result?.kind === "unavailable" && result.reconnect)
    await closeSockets(listSockets(), result.error);
  // A function that never ends would keep its place in the client's pool.
  abandoned.resolve();
  attempt.connection?.release();
  if (result !== "timeout") return result;
  const time = `${Math.round(milliseconds / 1_000)} s`;
  return wasWriting
    ? { kind: "waiting", error: `Postgres transaction did not finish within ${time}` }
    : { kind: "unavailable", error: `Postgres did not answer within ${time}` };
}

async function run<Tx>(
  transaction: Transaction<Tx>,
  abandoned: Promise<void>,
): Promise<Failure | undefined> {
  const { driver, attempt, first, work } = transaction;
  // Kept here, because a client throws the error of its ROLLBACK instead if that fails too.
  let failure: Failure | undefined;
  const enter = (phase: Attempt["phase"]) => {
    if (attempt.phase === "ended") throw new Error("The transaction has timed out");
    attempt.phase = phase;
  };

  const writeIn = async (tx: Tx, writeRows: WriteRows) => {
    enter("write");
    const writing = scope.run({ attempt, inApp: true }, async () => {
      // transaction() pairs each function with the database of the client that it is typed for.
      const result = writeRows(tx as never);
      // postgres.js lets the function return a list of queries that have not started yet.
      await (Array.isArray(result) ? Promise.all(result) : result);
    });
    if (attempt.connection === undefined && (await isBlocked(writing, tx, transaction))) {
      // Its query runs as soon as the connection is free, so every retry would repeat that write.
      const error = new DefinitionFault(mistakes.blocked);
      failure = { kind: "refused", reason: "definition_failed", error };
      await closeSockets(transaction.listSockets(), mistakes.blocked);
      throw error;
    }
    await writing;
    if (attempt.connection?.inTransaction === false) throw new DefinitionFault(mistakes.ended);
  };

  const body = async (tx: Tx) => {
    try {
      enter("begin");
      const existing = readReceipts(await driver.query(tx, first));
      if (existing === undefined) {
        failure = OVERLAP;
        throw new Error("Roll back");
      }
      const changed = await Promise.race([
        work([...existing.values()][0], (writeRows) => writeIn(tx, writeRows)),
        abandoned,
      ]);
      if (changed && transaction.receipt)
        await driver.query(
          tx,
          updateDigests(transaction.component, [{ ...transaction.receipt, digest: changed }]),
        );
      // COMMIT of an aborted transaction rolls back without an error, and clients hide that.
      const { phase, connection } = attempt;
      const mustCheck = phase === "write" && (connection === undefined || connection.lastError);
      if (mustCheck && (await driver.query(tx, IS_STILL_OPEN)).length === 0) {
        throw new DefinitionFault(mistakes.ended);
      }
      enter("commit");
    } catch (error) {
      failure ??=
        attempt.phase === "write"
          ? await writeFailure(error, tx, transaction)
          : beginFailure(error);
      throw error;
    }
  };

  try {
    await driver.transaction(body);
    return attempt.connection?.lastCommand === "ROLLBACK" ? caughtFailure(attempt) : undefined;
  } catch (error) {
    // Deferred constraints fail at COMMIT.
    const atCommit = attempt.phase === "commit" && findSqlError(error);
    // postgres.js throws the error that the function caught, which may have been transient.
    if (failure === CAUGHT) return caughtFailure(attempt, error);
    return failure ?? (atCommit ? sqlFailure(atCommit) : beginFailure(error));
  }
}

/** An error without a code comes from the app's code or from a lost connection. A query tells which. */
async function writeFailure<Tx>(
  error: unknown,
  tx: Tx,
  { driver }: Transaction<Tx>,
): Promise<Failure> {
  const sqlError = findSqlError(error);
  if (sqlError) return sqlError.code === ABORTED ? CAUGHT : sqlFailure(sqlError);
  if (isConnectionError(error)) return connectionFailure(error);
  // The function has called rollback() of postgres.js.
  if (Object(error).code === "TRANSACTION_ROLLED_BACK") {
    return definitionFailure(new DefinitionFault(mistakes.ended));
  }
  try {
    await driver.query(tx, IS_STILL_OPEN);
    return definitionFailure(error);
  } catch (second) {
    return findSqlError(second)?.code === ABORTED ? CAUGHT : connectionFailure(second);
  }
}

const CAUGHT = definitionFailure(new DefinitionFault(mistakes.caught));

/** The function has hidden an SQL error. If that error was transient, the event is still retried. */
function caughtFailure({ connection }: Attempt, thrown?: unknown): Failure {
  const hidden = connection?.lastError ?? findSqlError(thrown);
  const failure = hidden && hidden.code !== ABORTED ? sqlFailure(hidden) : CAUGHT;
  return failure.kind === "refused" ? CAUGHT : failure;
}

const SILENCES_MILLISECONDS = [3_000, 2_000];
const ANSWER_MILLISECONDS = 300;

/**
 * Whether the function sends nothing for five seconds although its connection is free. Behind a
 * slow statement or during an outage, the test query gets no quick answer.
 */
async function isBlocked<Tx>(
  writing: Promise<void>,
  tx: Tx,
  { driver, attempt, listSockets }: Transaction<Tx>,
): Promise<boolean> {
  const sentBytes = () => listSockets().reduce((sum, socket) => sum + socket.bytesWritten, 0);
  const finished = writing.then(() => true);
  const finishesIn = (milliseconds: number) =>
    Promise.race([finished, delay(milliseconds, false, { ref: false })]);
  if (await finishesIn(1_000)) return false;
  for (const silence of SILENCES_MILLISECONDS) {
    const before = sentBytes();
    if (await finishesIn(silence)) return false;
    if (before === 0 || sentBytes() !== before || attempt.phase === "ended") return false;
    const answered = driver.query(tx, IS_STILL_OPEN).then(
      () => true,
      () => false,
    );
    if (!(await Promise.race([answered, delay(ANSWER_MILLISECONDS, false)]))) return false;
  }
  return true;
}
