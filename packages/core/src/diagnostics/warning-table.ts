// Each warning: its code, its text, and notes in its doc comment. The manual lists every code, with
// the first link after "See" in its comment. After a change, renew docs/warnings.md:
//
//   npm test -- warning-table.test --update
//
// Add a warning only if no result changes, or if Todoke cannot know in time. Refuse any other
// mistake: see docs/adr/0031-mistakes-are-refused.md.
//
// Users filter their logs by the codes, so never rename one. A text must hold no payload.

/** The variable parts of a text. */
type Parts<Name extends string> = Readonly<Record<Name, string>>;

export const WORKING_DRIVER = "Use a `Pool` of `pg` with the database's connection string";

const definitions = {
  /** It does not throw, because a provider may not retry a request that has failed. */
  unknown_options: ({ names }: Parts<"names">) =>
    `webhook() has options that Todoke does not use: ${names}. Check their spelling`,
  /** Only for a registered type. See [batches](messages.md#types-batches-and-unwanted-events). */
  empty_split: () =>
    "split() returned an empty array for a message of this type, so it is deleted. Return undefined for messages that are not batches",
  /** It has started too late to refuse the event. See [mistakes](dead-letters.md#mistakes-in-your-code). */
  late_write: ({ step }: Parts<"step">) =>
    `${step} has started a write to DynamoDB that it does not await. It is outside the transaction, and a redelivery repeats it. Return it from write() instead`,
  /**
   * The event's result does not change, and the process continues. See [`load`](handlers.md) and
   * [subscribers](subscribers.md).
   */
  background_work_failed: ({ cause }: Parts<"cause">) =>
    `Asynchronous work of a schema or definition failed: ${cause}`,
  /** The event's result is the same. See [a busy row](recipes/busy-row.md). */
  not_mergeable: ({ write, why }: Parts<"write" | "why">) =>
    `${write} is in mergeable(), but cannot be merged, because ${why}. Change the write, or remove mergeable()`,
  /** See [numbers with many digits](configuration.md#numbers-with-many-digits). */
  get_rounds_number: ({ table, attribute }: Parts<"table" | "attribute">) =>
    `${table}.${attribute} holds a number with more digits than JavaScript has, and get() has rounded it. A decision or a calculation can be wrong. Read it with a schema and the option wrapNumbers`,
  /** ElectroDB refuses that bigint in a write. */
  get_returns_bigint: ({ table, attribute }: Parts<"table" | "attribute">) =>
    `${table}.${attribute} holds an integer beyond 2^53. get() returns a bigint, although the entity's type says number. Give the attribute the type any, or read the row with a schema`,
  /** Only for an event that another has caused. See [chains that Todoke cannot count](recipes/chains.md). */
  notification_without_depth: () =>
    "The notification is too large to carry the depth of its chain, so Todoke cannot end a loop through it. Send less in notify()",
  /** In a row, a notification or a payload of `send`. */
  number_read_as_bigint: ({ place }: Parts<"place">) =>
    `${place} is a number beyond 2^53, which is read as a bigint. It may be rounded already. Use a bigint or a text`,
};

const subscribers = {
  /** Logged when the function starts. See [Add a type](changing-events.md#add-a-type). */
  handler_not_in_types: () =>
    "This type has a handler, but it is not in the subscriber's types, so SNS does not deliver it. Add it to types in subscribe()",
  /** See [chains that Todoke cannot count](recipes/chains.md). */
  depth_unknown: () =>
    "This notification or an earlier one has no room for the depth of its chain, so Lambda may stop steady follow-ups as a loop. Return at most seven attributes from notify(), or five with a trace. If its size is near the limit, send less",
  /** See [chains that Todoke cannot count](recipes/chains.md). */
  follow_up_without_depth: ({ type }: Parts<"type">) =>
    `The message of ${type} has no room for the depth of its chain, so Lambda may stop steady follow-ups as a loop. Pass at most nine attributes to send(). If its size is near the queue's limit, send less`,
  /** A correct handler can do this too. See [Try refused rows again](configuration.md#try-refused-rows-again). */
  refusal_removed: () =>
    "The handler has acted on a refusal of once(), and its next attempt tries those rows again. If it has declined this event, check whether the rows were written too",
  /**
   * It is known too late for a retry. It is also given for `once`, `send` or `remember` after the
   * handler has returned. That call throws.
   */
  handler_work_failed: ({ cause }: Parts<"cause">) =>
    `Work that the handler did not await has failed. Await it, or catch its error. ${cause}`,
};

const retries = {
  /** For a function with its own `role`. See [retries](retries.md#backoff). */
  quick_retry_denied: () =>
    "The function may not change the visibility of its messages, so each retry waits for the queue's visibility timeout. Allow sqs:ChangeMessageVisibility on its queue. If you do not use RetryAfter, you can instead set quickRetries to false",
  /** Only under `sst dev`. If the clock leaves an invocation no time, its events are retried. */
  wrong_clock: ({ difference }: Parts<"difference">) =>
    `This machine's clock is about ${difference} AWS's. Under sst dev, that can make events wait. Set the clock`,
  /** See [`GiveUp`](retries.md#give-up). */
  give_up_failed: ({ cause }: Parts<"cause">) =>
    `The handler threw GiveUp, has a mistake or asks for too long a delay, but the notification could not be moved to the undelivered queue, so it is retried. ${cause}`,
  /** No event is affected. See [`onError`](recipes/sentry.md). */
  on_error_failed: ({ cause }: Parts<"cause">) =>
    `onError failed, so an error may not have been reported: ${cause}`,
  /** No event is affected. */
  on_error_slow: () =>
    "onError did not finish in time, so an error may not have been reported. It has at most three seconds",
};

const postgres = {
  /** Another transaction has run for this event. Otherwise it is refused. */
  unused_transaction: () =>
    "A transaction() was built but never ran, so it wrote nothing. Return it from write(), or pass it to once()",
  /** See [`load` with Postgres](postgres.md#load-with-postgres). */
  sometimes_sql: () =>
    "write() returns a transaction() for some events and not for others. If that depends on loaded, a delivery after a crash can become a dead letter. Always return it, and decide inside it",
  sql_not_awaited: () =>
    "The SQL function returned before its queries had finished. Todoke waited for them, but refuses a query that starts later. Await each query, and use for…of instead of forEach",
  /** The event stays recorded. */
  sql_late_query: () =>
    "The SQL function used `tx` after its transaction had ended. The query was refused, so its rows are missing. Await each query",
  sql_failed_late: () =>
    "A promise of the SQL function failed after its transaction had ended. Await each promise",
  /**
   * Only with postgres.js. Other clients need a [guarded pool](recipes/kysely-and-prisma-7.md). `cause` is
   * a mistake that Todoke would otherwise have refused.
   */
  sql_second_connection: ({ cause }: Parts<"cause">) =>
    `A second connection was used while the SQL function ran. A write through \`db\` is outside the transaction, so each retry repeats it, and Todoke cannot prevent a lost update in that function. Use \`tx\` for every query. ${cause}`.trim(),
  sql_session_state: () =>
    "The SQL function changes a setting or creates a temporary table for the whole session. Todoke undoes that after each event if it can. Use SET LOCAL and ON COMMIT DROP",
  /** In a consumer. In a subscriber, notifications wait. */
  single_client: () =>
    `Drizzle has a single Client, which cannot reconnect. After a lost connection, events wait until Lambda replaces this instance. ${WORKING_DRIVER}`,
  /** On a pool of `pg`. With any other driver, events wait. */
  unsupported_driver: () =>
    "Todoke cannot see the queries of this Drizzle transaction, so it finds no unsent write and prevents no lost update. Pass Drizzle's own database to transaction(), or upgrade Todoke",
  /** No event is affected. A later batch tries again. See [the table's privileges](recipes/sql-result.md). */
  old_notifications_not_deleted: ({ cause }: Parts<"cause">) =>
    `Old rows of todoke_notifications were not deleted. ${cause}`,
};

export const WARNING_TEXTS = {
  ...definitions,
  ...subscribers,
  ...retries,
  ...postgres,
};

/**
 * These warnings mean that work is lost or done twice. They are a problem on the overview, with an
 * alert. Add no warning that correct code can give: split it, or set `isOnlyLogged` in those cases.
 * Viewers get the text, except its `cause`.
 */
const LOST_WORK_CODES = [
  "late_write",
  "handler_work_failed",
  "sql_late_query",
  "sql_failed_late",
  "sql_second_connection",
] satisfies (keyof typeof WARNING_TEXTS)[];

export type LostWorkCode = (typeof LOST_WORK_CODES)[number];
export const LOST_WORK: ReadonlySet<string> = new Set(LOST_WORK_CODES);
