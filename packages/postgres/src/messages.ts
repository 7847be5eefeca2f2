import { WORKING_DRIVER } from "@todoke/core/diagnostics/warning-table";
import { PRISMA_8_RECIPE } from "./prisma-8.ts";

/**
 * The error texts for mistakes of the app that would break the guarantees if they went unnoticed.
 * The event is refused.
 */
export const mistakes = {
  caught:
    "The function caught an SQL error or did not await its query. Postgres had already aborted the " +
    "transaction. Let the error through, or use ON CONFLICT or a savepoint",
  caughtSend:
    "send() has failed and aborted the transaction, and the function caught its error or did not " +
    "await it. Let the error through, to see its cause",
  ended:
    "The function begins or ends a transaction itself. Todoke does that: " +
    "throw to roll back, and use a savepoint to nest",
  endedUnseen:
    "The function has ended its transaction itself, so some of its rows may be committed. " +
    "Check them before you redrive this event. Remove COMMIT and ROLLBACK from the function",
  late: "The transaction has ended. Await every query",
  outside:
    "The function uses `db` instead of `tx`. That query would run outside the transaction. " +
    "Use `tx` for every query, also in extensions of the client",
  unsent:
    "The function built a write and never sent it. Await each query, and build a write only if " +
    "you send it. With Kysely, also call .execute()",
  nested:
    "The function calls transaction() again, and that inner function never runs. Pass `tx` to it instead",
  unknownSetting:
    "The function changes a setting with a computed name for the whole session, so later events " +
    "would see the change. Pass true as the last argument of set_config",
  blocked:
    "The function waits, but not for `tx`. It probably uses `db` instead of `tx` and waits for a " +
    "second connection. Use `tx` for every query, and check whether that query has written a row",
  isolation:
    "The function cannot change the isolation level of a running transaction. " +
    'Pass { isolationLevel: "serializable" }, or another level, as the third argument of transaction()',
  oldDrizzle: "This version of Drizzle cannot send a plain text. Use drizzle-orm 0.36 or later",
  prisma8: `This is a client of Prisma 8, and todoke/prisma works only with Prisma 7. Use todoke/pg with a Pool. ${PRISMA_8_RECIPE}`,
  unknownKysely:
    "Todoke cannot see the queries of this Kysely, so a write could run outside its transaction. Nothing was written. Upgrade Todoke or use an earlier Kysely, and redrive this event",
  noTransactions: `This driver cannot keep a transaction open, so Todoke cannot work with it. ${WORKING_DRIVER}`,
};

/** The error texts for a client with which an event could go wrong unnoticed. The event waits. */
export const wrongSetups = {
  poolNotGuarded:
    "The client's pool is not guarded, so a query could write outside the transaction, and each retry would repeat it. Events wait until you pass the client a `Pool` of `pg` that is wrapped in guardPool()",
  levelIgnored:
    "The transaction does not have the isolation level that it needs, so it was rolled back. Events wait until your wrapper of the client's transaction method passes on its options",
  singleClient: `Drizzle has a single Client, so the queries of other notifications could join this transaction, and be rolled back with it. Notifications wait. ${WORKING_DRIVER}`,
  unsupportedDriver: `Todoke does not support this driver or this version of Drizzle, and cannot keep its queries inside the transaction. Events wait. ${WORKING_DRIVER}`,
};
