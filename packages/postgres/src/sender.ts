// The SQL of `send` with `tx`. It imports no client: it tells them apart by their methods.

import type { SenderTransaction } from "@todoke/core/sending/in-transaction";
import { SendRefused } from "@todoke/core/sending/outgoing-event";
import { findSqlError, isClientTimeout } from "./failure.ts";
import { insertStamp } from "./receipts.ts";

type Execute = (text: string) => PromiseLike<unknown>;

/** @throws SendRefused unless `given` is a transaction of one of the five clients */
export function senderTransaction(given: unknown): SenderTransaction {
  const { execute, check = "" } = clientOf(given);
  return {
    async insertStamp(stamp, eventType) {
      try {
        await execute(check + insertStamp(stamp, eventType));
      } catch (cause) {
        const advice = ADVICE[findSqlError(cause)?.code ?? ""];
        // Other errors stay as they are. The app may retry a serialization failure, for example.
        throw advice ? new SendRefused(advice, { cause }) : cause;
      }
    },
    async abort(cause) {
      // The class 58 is an outage. Inside a definition's transaction(), its event is then retried.
      const code = cause instanceof SendRefused ? "P0001" : "58000";
      const raise = `raise 'send() has failed, so this transaction cannot commit' using errcode = '${code}'`;
      // Suppose that the insert waits for a lock, and the client gives up on it. The insert still
      // runs. This statement waits behind it in the client, which drops it after its own timeout.
      const end = performance.now() + ABORT_MILLISECONDS;
      for (let isDropped = true; isDropped && performance.now() < end; )
        isDropped = await execute(`do $$ begin ${raise}; end $$`).then(
          () => false,
          isClientTimeout,
        );
    },
  };
}

/** After this time the connection is probably dead, and `send` must not hang. */
const ABORT_MILLISECONDS = 30_000;

const NO_TRANSACTION =
  "tx is not an open transaction, so nothing was sent. Pass the tx of pg, postgres.js, Drizzle, Kysely or Prisma, and not a pool or db. With pg, pass the client after BEGIN";

const ADVICE: Readonly<Record<string, string>> = {
  "25P01": NO_TRANSACTION,
  "42P01":
    "The table todoke_receipts does not exist, so nothing was sent. Add the output of `npx todoke sql` to your migrations and run them",
};

/** A plain connection may or may not be in a transaction. Outside one, Postgres refuses a savepoint. */
const IS_OPEN = "savepoint todoke; release todoke; ";

function clientOf(given: unknown): { execute: Execute; check?: string } {
  const tx = Object(given);
  const has = (method: string) => typeof tx[method] === "function";
  // Prisma
  if (has("$executeRawUnsafe") && !has("$connect"))
    return { execute: (text) => tx.$executeRawUnsafe(text) };
  // Kysely. The argument is what its CompiledQuery.raw() returns.
  if (tx.isTransaction === true && has("executeQuery")) {
    const query = { kind: "RawNode", sqlFragments: [], parameters: [] };
    return { execute: (sql) => tx.executeQuery({ sql, query, parameters: [], queryId: {} }) };
  }
  // Drizzle
  if (has("rollback") && has("execute")) return { execute: (text) => tx.execute(text) };
  // postgres.js
  if (has("unsafe") && !has("end")) return { execute: (text) => tx.unsafe(text), check: IS_OPEN };
  // pg
  if (has("query") && !("idleCount" in tx))
    return { execute: (text) => tx.query(text), check: IS_OPEN };
  throw new SendRefused(NO_TRANSACTION);
}
