const WORKING_DRIVER = "Use a `Pool` of `pg` with the database's connection string";

/** Mistakes that would break the guarantees if they went unnoticed. The event is refused. */
export const mistakes = {
  caught:
    "The function caught an SQL error or did not await its query. Postgres had already aborted the " +
    "transaction. Let the error through, or use ON CONFLICT or a savepoint",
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
  blocked:
    "The function waits, but not for `tx`. It probably uses `db` instead of `tx` and waits for a " +
    "second connection. Use `tx` for every query, and check whether that query has written a row",
  isolation:
    "The function cannot change the isolation level of a running transaction. " +
    'Pass { isolationLevel: "serializable" }, or another level, as the third argument of transaction()',
  oldDrizzle: "This version of Drizzle cannot send a plain text. Use drizzle-orm 0.36 or later",
  noTransactions: `This driver cannot keep a transaction open, so Todoke cannot work with it. ${WORKING_DRIVER}`,
};

/** For code that is suspicious but may be intended. The event continues. */
export const warnings = {
  noStatement:
    "The SQL function sent no statement through `tx`, and the event counts as applied. " +
    "If it should write, use `tx` and await each query. With Kysely, also call .execute()",
  unsentWrite:
    "The SQL function built a write that it never sent. Await each query. With Kysely, also call .execute()",
  notAwaited:
    "The SQL function returned before its queries had finished. Todoke waited for them, but refuses " +
    "a query that starts later. Await each query, and use for…of instead of forEach",
  late:
    "The SQL function used `tx` after its transaction had ended. The query was refused, so its rows " +
    "are missing. Await each query",
  failedLate:
    "A promise of the SQL function failed after its transaction had ended. Await each promise",
  nested:
    "The SQL function calls transaction() again. The inner function never runs. Pass `tx` to it instead",
  secondConnection:
    "A second connection was used while the SQL function ran. A write through `db` is outside the " +
    "transaction, so each retry repeats it. Use `tx` for every query",
  caughtTimeout:
    "The SQL function caught a timeout or a conflict, and committed without that statement. " +
    "Catch only the error code that you expect",
  sessionState:
    "The SQL function changes a setting or creates a temporary table for the whole session. Todoke " +
    "undoes that after each event if it can. Use SET LOCAL and ON COMMIT DROP",
  unknownSetting:
    "The SQL function changes settings of the session that Todoke cannot restore. " +
    "Later events can see the change. Use SET LOCAL",
  unguarded:
    "The client's pool is not guarded, so a query can write outside the transaction, and each retry " +
    "repeats it. Wrap the `Pool` in guardPool() before you give it to the client",
  singleClient:
    "Drizzle has a single Client, which cannot reconnect. After a lost connection, events wait " +
    `until Lambda replaces this instance. ${WORKING_DRIVER}`,
  unsupported:
    "Todoke does not support this driver, and cannot check its queries or limit their time. " +
    WORKING_DRIVER,
};
