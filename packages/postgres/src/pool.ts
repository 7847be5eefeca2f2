import { Socket } from "node:net";
import { DefinitionFault } from "@todoke/core/base/errors";
import type { Pool, PoolClient } from "pg";
import { type Attempt, currentCaller, type ObservedConnection } from "./attempt.ts";
import { ABORTED, type SqlError } from "./failure.ts";
import { mistakes } from "./messages.ts";
import { addSocket } from "./sockets.ts";

const guarded = new WeakSet<Pool>();

/**
 * The listener for connection errors. The pool drops the broken connection, and a running query
 * fails with its own error.
 */
const ignore = (): void => undefined;

/**
 * Prepares a `pg` pool for `transaction()`. Kysely and Prisma hide their pool, so their events wait
 * until you pass it through this function. For `pg` and Drizzle, Todoke does that itself.
 *
 * - A lost connection no longer ends the process with an unhandled `error` event.
 * - A query through `db` instead of `tx` is refused before it runs.
 * - Todoke sees the result of COMMIT, which saves a round trip.
 *
 * @returns the same pool
 * @example
 * new Kysely({ dialect: new PostgresDialect({ pool: guardPool(new Pool({ max: 1 })) }) });
 */
export function guardPool<AppPool extends Pool>(pool: AppPool): AppPool {
  if (guarded.has(pool)) return pool;
  guarded.add(pool);
  pool.on("error", ignore);
  pool.on("acquire", (client) => client.off("error", ignore).on("error", ignore));

  const connect: Pool["connect"] = pool.connect.bind(pool);
  return Object.assign(pool, {
    connect(callback?: Parameters<Pool["connect"]>[0]) {
      // If the app's function asks this pool for another connection, it has used `db` instead of
      // `tx`.
      const { attempt, inApp } = currentCaller() ?? {};
      if (inApp && attempt?.phase === "write" && attempt.connection && attempt.pool === pool) {
        // The app's function may catch the error.
        attempt.gate.noteMistake(mistakes.outside);
        throw new DefinitionFault(mistakes.outside);
      }
      if (callback) return connect(callback);
      // Only the connection for the transaction's BEGIN is observed.
      if (attempt?.phase !== "begin") return connect();
      return connect().then((client) => observe(client, pool, attempt));
    },
  });
}

/** Records in `attempt.connection` what the server sends on this client's connection. */
function observe(client: PoolClient, pool: Pool, attempt: Attempt): PoolClient {
  const { connection, release } = client;
  if (attempt.phase === "ended") {
    release();
    throw new Error("The transaction timed out while it waited for a connection");
  }
  attempt.pool = pool;
  // pg-native has no such connection.
  if (!(connection?.stream instanceof Socket)) return client;
  addSocket(attempt.sockets, connection.stream);

  const listeners = Object.entries({
    readyForQuery({ status }: { status: string }) {
      // The status "I" means idle: no transaction is open.
      observed.inTransaction = status !== "I";
    },
    commandComplete({ text }: { text: string }) {
      observed.lastCommand = text;
    },
    errorMessage(error: SqlError) {
      // Every statement after a failed one has the code `ABORTED`, which would hide the cause.
      if (error.code !== ABORTED) observed.errors.push(error);
    },
  });
  let isReleased = false;
  const releaseOnce: PoolClient["release"] = (destroy) => {
    if (isReleased) return;
    isReleased = true;
    for (const [name, listener] of listeners) connection.off(name, listener);
    release(destroy || observed.mustClose);
  };
  // Drizzle does not return the connection when BEGIN fails. A pool of one would stay empty.
  const observed: ObservedConnection = {
    inTransaction: false,
    errors: [],
    release: () => releaseOnce(true),
  };
  for (const [name, listener] of listeners) connection.on(name, listener);
  attempt.connection = observed;
  client.release = releaseOnce;
  return client;
}
