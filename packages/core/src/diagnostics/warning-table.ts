// Each warning: its code, its text, and notes in its doc comment. The manual lists every code, with
// the first link after "See" in its comment. After a change, renew docs/warnings.md:
//
//   npm test -- warning-table.test --update
//
// Users filter their logs by the codes, so never rename one. A text must hold no payload.

/** The variable parts of a text. */
type Parts<Name extends string> = Readonly<Record<Name, string>>;

export const WORKING_DRIVER = "Use a `Pool` of `pg` with the database's connection string";

const definitions = {
  /**
   * For example `writes`. Without `notify` the event is refused, because the key may be a
   * misspelled `notify`.
   */
  unknown_definition_keys: ({ keys }: Parts<"keys">) =>
    `The definition has keys that Todoke does not use: ${keys}. Check their spelling`,
  /** For example `onerror`. `createConsumer`, `createSubscriber` and `webhook` log it at once. */
  unknown_options: ({ call, names }: Parts<"call" | "names">) =>
    `${call}() has options that Todoke does not use: ${names}. Check their spelling`,
  /** For `async () => createConsumer(…)`. The invocation fails, so no message is deleted. */
  handler_returned: ({ call }: Parts<"call">) =>
    `The function returns the result of ${call}() and does not call it, so no message is handled. Write export const handler = ${call}(…)`,
  /**
   * For `undefined`, `null`, `NaN`, `Invalid Date` and texts such as `[object Object]`. See [ids
   * for common producers](recipes/ids.md).
   */
  placeholder_in_id: ({ found }: Parts<"found">) =>
    `An event id contains "${found}". If a part of it is missing, different events get one id and are skipped. Check each part in eventId()`,
  /** A process tests the first event of a type, and later ones only if that has failed. */
  unstable_id: () =>
    "eventId() returns another id each time, so each redelivery is written again. Return the producer's id, and do not generate one",
  /**
   * For null, nothing, only missing fields, and a promise, `Date`, `Set` or `Map`. See [retries
   * that differ](recipes/identity.md).
   */
  identity_not_compared: ({ what }: Parts<"what">) =>
    `identity() returned ${what}. That is equal for all events, so an event with the same id and other content is skipped. Return the fields to compare, as plain values`,
  /** Only for a registered type. See [batches](messages.md#types-batches-and-unwanted-events). */
  empty_split: () =>
    "split() returned an empty array for a message of this type, so it is deleted. Return undefined for messages that are not batches",
  /** The two differ by a first or last part, such as the webhook's name or GitHub's action. */
  ignored_similar_type: ({ type, defined }: Parts<"type" | "defined">) =>
    `A wildcard ignores and deletes events of the type ${type}, but ${defined} is defined. Correct the definition's type or add an alias. If you do not want these events, list ${type} in ignore`,
  ignore_not_boolean: () =>
    "ignore() returned a promise or another value that is not a boolean. Only true ignores an event",
  /**
   * Only promises are noticed, and none in `notifyAfter`. See [`load`](handlers.md) and
   * [subscribers](subscribers.md).
   */
  started_work: () =>
    "write() or notify() starts asynchronous work, such as go() or fetch(). It is outside the transaction, and runs again for each duplicate. Return writes, read in load(), and make other calls in a subscriber",
  /**
   * The event's result does not change, and the process continues. See [`load`](handlers.md) and
   * [subscribers](subscribers.md).
   */
  background_work_failed: ({ cause }: Parts<"cause">) =>
    `Asynchronous work of a schema or definition failed: ${cause}`,
};

const writes = {
  write_returned_nothing: () =>
    "write() returned nothing, so no row is written. Return the writes, or an empty array",
  /** It follows `unknown_definition_keys`. */
  write_misspelled: ({ key }: Parts<"key">) =>
    `The definition has no write() but the key ${key}, so no row is written. Rename it to write`,
  /** For hand-made `params()`. See [without ElectroDB](recipes/without-electrodb.md). */
  implicit_delete: ({ table }: Parts<"table">) =>
    `Parameters with only a key are sent as a delete from ${table}. State the action: use an item with Delete or ConditionCheck`,
  /** For hand-made `params()`. An item with such a field is refused. */
  unknown_write_field: ({ action, table, field }: Parts<"action" | "table" | "field">) =>
    `The ${action} on ${table} has the field ${field}, which is not sent. Correct or remove it`,
  /**
   * For an item's expression values, which are sent as maps. In `unlessSuperseded` they are
   * refused.
   */
  marshalled_values: ({ action, table }: Parts<"action" | "table">) =>
    `The ${action} on ${table} has values in DynamoDB's own format, with S or N. Use plain values`,
  /** See [events that arrive out of order](events.md#events-that-arrive-out-of-order). */
  superseded_without_condition: ({ action, table }: Parts<"action" | "table">) =>
    `The ${action} on ${table} is in unlessSuperseded() but has no condition, so an older event overwrites a newer one. Add a condition`,
  /** The event's result is the same. See [a busy row](recipes/busy-row.md). */
  not_mergeable: ({ write, why }: Parts<"write" | "why">) =>
    `${write} is in mergeable(), but cannot be merged, because ${why}. Change the write, or remove mergeable()`,
  /** Events of a batch have the same `recordedAt`. */
  keyed_by_time: () =>
    "A row's key has recordedAt but not the event id. Events can have the same recordedAt, and then write the same row. Add eventId to the key",
  /** See [below](#skipped-without-a-receipt). */
  skipped_without_receipt: ({ table }: Parts<"table">) =>
    `Skipped without a receipt, because a row of ${table} already holds this event's id. If that row was imported, the event's other rows and its notification are missing. See docs/warnings.md`,
};

const reads = {
  /** For example with `go()`. Other side effects, such as a write to Postgres, are not noticed. */
  load_writes: () =>
    "load() writes to DynamoDB. That is outside the transaction, and is repeated each time that load() runs. Return the writes from write()",
  /** See [what is guarded](handlers.md#what-is-guarded). */
  load_reads_unguarded: () =>
    "load() reads a row with its own client and does not use get(). That row is not guarded, so a concurrent change can be lost. Use get() for each row that events change",
  /** For example `z.record`. See [what is guarded](configuration.md#attributes-that-your-schema-does-not-name). */
  schema_names_nothing: ({ table }: Parts<"table">) =>
    `The schema of a get() on ${table} names no attribute, so one that the row lacks is not guarded. Name each attribute that you use in an object schema`,
  unknown_get_option: ({ name }: Parts<"name">) =>
    `get() has the option ${name}, which Todoke does not use. Its only option is wrapNumbers`,
  /** See [numbers with many digits](configuration.md#numbers-with-many-digits). */
  get_rounds_number: ({ table, attribute }: Parts<"table" | "attribute">) =>
    `${table}.${attribute} holds a number with more digits than JavaScript has, and get() has rounded it. A decision or a calculation can be wrong. Read it with a schema and the option wrapNumbers`,
  /** ElectroDB refuses that bigint in a write. */
  get_returns_bigint: ({ table, attribute }: Parts<"table" | "attribute">) =>
    `${table}.${attribute} holds an integer beyond 2^53. get() returns a bigint, although the entity's type says number. Give the attribute the type any, or read the row with a schema`,
};

const notifications = {
  /** For example `false`. Return null to publish nothing. See [the notification](events.md#the-notification). */
  notify_returned_no_object: () =>
    "notify() returned no object. A notification with only id and type is still published",
  /** For example `message`. Put the content in `body`. */
  unknown_notification_keys: ({ keys }: Parts<"keys">) =>
    `notify() returned keys that are not published: ${keys}. Use subject, body or attributes`,
  body_is_zero: () => "body is the number 0, which is not published. Put it into a field of body",
  body_is_array: () =>
    'body is an array, and is published as an object with the keys "0", "1" and so on. Put it into a field of body',
  body_has_to_json: () =>
    "body is published with its own fields, and its toJSON() is not used. Call it in notify()",
  /** For `event_id` and `event_type`. */
  body_field_overwritten: ({ name }: Parts<"name">) =>
    `body has its own ${name}, which Todoke overwrites. Rename that field`,
  /** Only for an event that another has caused. See [chains that Todoke cannot count](recipes/chains.md). */
  notification_without_depth: () =>
    "The notification is too large to carry the depth of its chain, so Todoke cannot end a loop through it. Send less in notify()",
};

const values = {
  /** Also for a result of `identity`. Only its own fields are compared. */
  class_instance: ({ place, name }: Parts<"place" | "name">) =>
    `${place} is an instance of ${name}. Only its own fields are kept, without getters and private fields. Convert it to a plain object, a number or a text`,
  hidden_field: ({ place, field }: Parts<"place" | "field">) =>
    `${place} has the field "${field}", which is not enumerable and is left out. Copy the fields that you need into a new object`,
  array_with_fields: ({ place }: Parts<"place">) =>
    `${place} is an array with named fields, which are left out. Copy its elements into a new array`,
  bytes_as_object: ({ place }: Parts<"place">) =>
    `${place} is bytes, which become an object of numbers. Convert them to a text, such as base64`,
  mixed_set: ({ place }: Parts<"place">) =>
    `${place} is a set of texts and numbers. All get the type of the first. Use one type`,
  map_keys_as_texts: ({ place }: Parts<"place">) =>
    `${place} is a Map whose keys are stored as texts. Convert them with String()`,
  /** For `NaN`, `Infinity` and an invalid date. */
  invalid_as_null: ({ place, what }: Parts<"place" | "what">) =>
    `${place} is ${what}, and is sent as null. Check how it is calculated`,
  function_left_out: ({ place }: Parts<"place">) =>
    `${place} is a function, and is left out. Call it`,
  symbol_left_out: ({ place }: Parts<"place">) =>
    `${place} is a symbol, and is left out. Use a text`,
  undefined_in_list: ({ place }: Parts<"place">) =>
    `${place} holds undefined, which is left out, so later elements move up. Use null`,
  undefined_as_null: ({ place }: Parts<"place">) =>
    `${place} is undefined, and is sent as null. Remove it`,
  /** In a row, a notification or a payload of `send`. */
  number_read_as_bigint: ({ place }: Parts<"place">) =>
    `${place} is a number beyond 2^53, which is read as a bigint. It may be rounded already. Use a bigint or a text`,
  /** Only in a notification. */
  small_bigint: ({ place }: Parts<"place">) =>
    `${place} is a bigint below 2^53, which a subscriber gets as a number. Convert it with String() or Number()`,
  /** Only in `remember`, if the app's `BigInt.prototype.toJSON` returns a number. */
  bigint_rounded: ({ place }: Parts<"place">) =>
    `${place} is a bigint, and is rounded. Convert it with String()`,
};

const subscribers = {
  /** Another name would not find the receipts that it has written so far. */
  subscriber_without_name: () =>
    'The subscriber has no name, so its receipts are stored under "undefined". Set name. To keep existing receipts, use that text',
  /** For example `Resource.Inbox` without `.name`. */
  subscriber_without_inbox: () =>
    "The option inbox is not a table's name, so each notification fails. Pass Resource.YourInbox.name",
  /** Logged when the function starts. See [Add a type](changing-events.md#add-a-type). */
  handler_not_in_types: () =>
    "This type has a handler, but it is not in the subscriber's types, so SNS does not deliver it. Add it to types in subscribe()",
  /** See [`createSubscriber`](configuration.md#createsubscriber). */
  subscriber_renamed: ({ before, after }: Parts<"before" | "after">) =>
    `The subscriber's name has changed from ${before} to ${after}, so it handles a copy of an earlier event again. Its receipts are under the old name. Change the name back`,
  /** With an undelivered queue, it is moved there. See [Remove a handler](changing-events.md#remove-a-handler). */
  handler_removed: () =>
    "A notification was retrying, and is skipped because its handler is gone. If the handler has moved without guards, send the event to its new subscriber. Otherwise add the handler again, and send it the event",
  /** It compares with the first 20 events that were sent. See [chains](subscribers.md#send-a-follow-up-event). */
  follow_up_id_changed: ({ type }: Parts<"type">) =>
    `A retry has sent ${type} with another id than before, so the consumer applies both. Build the id only from the notification and the result of remember()`,
  /** See [chains that Todoke cannot count](recipes/chains.md). */
  depth_unknown: () =>
    "This notification or an earlier one has no room for the depth of its chain, so Lambda may stop steady follow-ups as a loop. Return at most seven attributes from notify(), or five with a trace. If its size is near the limit, send less",
  /** See [chains that Todoke cannot count](recipes/chains.md). */
  follow_up_without_depth: ({ type }: Parts<"type">) =>
    `The message of ${type} has no room for the depth of its chain, so Lambda may stop steady follow-ups as a loop. Pass at most nine attributes to send(). If its size is near the queue's limit, send less`,
  /** A correct handler can do this too. See [Try refused rows again](configuration.md#try-refused-rows-again). */
  refusal_removed: () =>
    "The handler has acted on a refusal of once(), and its next attempt tries those rows again. If it has declined this event, check whether the rows were written too",
  /** The rows are written. This is logged for each event. */
  failed_after_once: ({ cause }: Parts<"cause">) =>
    `The handler failed after once() had committed, and is not called again. Await all other work, then call once(). ${cause}`,
  /** The call throws. */
  once_repeated: () =>
    "once() was called a second time, and wrote nothing. Pass all writes to one call",
  /** The call throws. */
  once_taken_over: () =>
    "once() wrote nothing, because another delivery took over. The notification is handled there",
  /** The call throws. */
  once_after_return: () =>
    "once() was called after the handler had returned, and wrote nothing. Await it",
  /** The call throws. */
  once_inside_remember: () =>
    "once() was called inside remember(), and wrote nothing. Call it afterwards",
  /** For `remember` and `send`. The call throws. */
  step_after_once: ({ name }: Parts<"name">) =>
    `${name}() was called after once(), and did nothing. Call once() last`,
  /** For `remember` and `send`. The call throws. */
  step_after_return: ({ name }: Parts<"name">) =>
    `${name}() was called after the handler had returned, and did nothing. Await it`,
  /** For example in `Promise.all`, after its other call has failed. The call throws. */
  step_after_failure: ({ name }: Parts<"name">) =>
    `${name}() was called after the handler had failed, and did nothing. Nothing is lost by that`,
  /** The notification is done, and is not retried. */
  handler_returned_writes: () =>
    "The handler returned writes, which are not run. Pass them to once()",
  /** It failed after the handler had returned, so it causes no retry. An earlier failure does. */
  handler_work_failed: ({ cause }: Parts<"cause">) =>
    `Work that the handler did not await has failed. Await it, or catch its error. ${cause}`,
  /** Also outside a subscriber. */
  unknown_send_options: ({ names }: Parts<"names">) =>
    `send() has options that Todoke does not use: ${names}. Use envelope, attributes, group, delaySeconds, to or tx`,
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
    `The handler threw GiveUp, but the notification could not be moved to the undelivered queue, so it is retried. ${cause}`,
  /** No event is affected. See [`onError`](recipes/sentry.md). */
  on_error_failed: ({ cause }: Parts<"cause">) =>
    `onError failed, so an error may not have been reported: ${cause}`,
  /** No event is affected. */
  on_error_slow: () =>
    "onError did not finish in time, so an error may not have been reported. It has at most three seconds",
};

const postgres = {
  unused_transaction: () =>
    "A transaction() was built but never ran, so it wrote nothing. Return it from write(), or pass it to once()",
  /** In a handler that has not called `once`. It follows `unused_transaction`. */
  transaction_awaited: () =>
    "The handler awaited a transaction() and did not pass it to once(), so its rows are missing. Write await once(transaction(…))",
  /** See [`load` with Postgres](postgres.md#load-with-postgres). */
  sometimes_sql: () =>
    "write() returns a transaction() for some events and not for others. If that depends on loaded, a delivery after a crash can become a dead letter. Always return it, and decide inside it",
  /** See [`notifyAfter`](recipes/sql-result.md). */
  loaded_changed: () =>
    "The SQL function changes loaded, but the notification does not see that. Return the value from the function, and use notifyAfter",
  /**
   * On a [guarded pool](recipes/kysely-and-prisma-7.md). The query throws. It is also a warning, because
   * the function may catch that error.
   */
  sql_outside_transaction: () =>
    "The function uses `db` instead of `tx`. That query would run outside the transaction. Use `tx` for every query, also in extensions of the client",
  sql_no_statement: () =>
    "The SQL function sent no statement through `tx`, and the event counts as applied. If it should write, use `tx` and await each query. With Kysely, also call .execute()",
  /** An unsent `SELECT` is not noticed. */
  sql_unsent_write: () =>
    "The SQL function built a write that it never sent. Await each query. With Kysely, also call .execute()",
  sql_not_awaited: () =>
    "The SQL function returned before its queries had finished. Todoke waited for them, but refuses a query that starts later. Await each query, and use for…of instead of forEach",
  /** The event stays recorded. */
  sql_late_query: () =>
    "The SQL function used `tx` after its transaction had ended. The query was refused, so its rows are missing. Await each query",
  sql_failed_late: () =>
    "A promise of the SQL function failed after its transaction had ended. Await each promise",
  sql_nested_transaction: () =>
    "The SQL function calls transaction() again. The inner function never runs. Pass `tx` to it instead",
  /** Only with postgres.js. Other clients need a [guarded pool](recipes/kysely-and-prisma-7.md). */
  sql_second_connection: () =>
    "A second connection was used while the SQL function ran. A write through `db` is outside the transaction, so each retry repeats it. Use `tx` for every query",
  sql_caught_timeout: () =>
    "The SQL function caught a timeout or a conflict, and committed without that statement. Catch only the error code that you expect",
  sql_session_state: () =>
    "The SQL function changes a setting or creates a temporary table for the whole session. Todoke undoes that after each event if it can. Use SET LOCAL and ON COMMIT DROP",
  /** For `RESET ALL`, and a setting with a computed name. */
  sql_unknown_setting: () =>
    "The SQL function changes settings of the session that Todoke cannot restore. Later events can see the change. Use SET LOCAL",
  /** For Kysely and Prisma. See [`guardPool`](recipes/kysely-and-prisma-7.md). */
  pool_not_guarded: () =>
    "The client's pool is not guarded, so a query can write outside the transaction, and each retry repeats it. Wrap the `Pool` in guardPool() before you give it to the client",
  single_client: () =>
    `Drizzle has a single Client, which cannot reconnect. After a lost connection, events wait until Lambda replaces this instance. ${WORKING_DRIVER}`,
  /** For example the RDS Data API. */
  unsupported_driver: () =>
    `Todoke does not support this driver or this version of Drizzle, and cannot check its queries or limit their time. ${WORKING_DRIVER}`,
  /** No event is affected. A later batch tries again. See [the table's privileges](recipes/sql-result.md). */
  old_notifications_not_deleted: ({ cause }: Parts<"cause">) =>
    `Old rows of todoke_notifications were not deleted. ${cause}`,
};

export const WARNING_TEXTS = {
  ...definitions,
  ...writes,
  ...reads,
  ...notifications,
  ...values,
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
  "unstable_id",
  "write_returned_nothing",
  "write_misspelled",
  "subscriber_renamed",
  "handler_removed",
  "follow_up_id_changed",
  "failed_after_once",
  "once_repeated",
  "once_after_return",
  "step_after_once",
  "step_after_return",
  "handler_returned_writes",
  "handler_work_failed",
  "transaction_awaited",
  "sql_late_query",
  "sql_nested_transaction",
] satisfies (keyof typeof WARNING_TEXTS)[];

export type LostWorkCode = (typeof LOST_WORK_CODES)[number];
export const LOST_WORK: ReadonlySet<string> = new Set(LOST_WORK_CODES);
