import { z } from "@hono/zod-openapi";
import { isWait } from "@todoke/core/retrying/rows";
import { CommittedRows } from "./committed-rows.ts";
import { CountedAt, EventId, Instant, nextCursor, PageQuery, Time, Whole } from "./common.ts";
import { ErrorFields, toClass, toFunctionAndClass } from "./error-facts.ts";
import { markError, markPublic, PayloadText, PublicText, type Shorten } from "./visibility.ts";

export const RetryReason = z
  .enum([
    "not_yet",
    "row_missing",
    "not_committed",
    "no_database",
    "commit_unknown",
    "behind_a_failure",
    "load_failed",
    "handler_failed",
    "claimed",
    "row_changed",
    "transaction_conflict",
    "throttled",
    "unavailable",
    "out_of_time",
    "not_published",
    "not_marked",
    "not_dead_lettered",
  ])
  .describe(
    "Why the last attempt did not finish the event. " +
      "It waits with `not_yet` (the app threw `NotYet`), `row_missing`, `not_committed` (for the producer's commit), " +
      "`behind_a_failure` (behind an earlier event) and `claimed` (another process is handling a copy). " +
      "The app's code failed with `load_failed` and `handler_failed`. `no_database`: the consumer lacks the option `database`. " +
      "`commit_unknown`: the producer has another table `todoke_receipts`. " +
      "`row_changed`, `transaction_conflict`: other events write the same rows. " +
      "`throttled`, `unavailable`: the database refused it. `out_of_time`: the function ran out of time. " +
      "`not_published`: recorded, but not published. `not_marked`: published, but not marked as sent. " +
      "`not_dead_lettered`: its dead letter could not be stored.",
  );
export type RetryReason = z.infer<typeof RetryReason>;

const Reader = z
  .string()
  .max(300)
  .regex(/^(consumer|subscriber:.+)$/, "must be consumer or subscriber:NAME")
  .describe("The function that reads the queue: `consumer`, or `subscriber:NAME`.");

const WAITS: readonly unknown[] = RetryReason.options.filter(isWait);

/** The error of a wait has no class, and can name the missing row. */
const shortenRetryError: Shorten = (error, siblings) =>
  WAITS.includes(siblings.reason)
    ? undefined
    : (toFunctionAndClass(error, siblings) ?? toClass(error, siblings));

export const RetryingEvent = z
  .object({
    id: PublicText.describe("Of this row. Two copies of an event have two rows."),
    reader: markPublic(Reader),
    message_id: PublicText.describe("SQS's id of the message."),
    event_id: PublicText.optional().describe("Absent if the attempt did not get to read it."),
    event_type: PublicText.optional(),
    reason: RetryReason,
    dependency: z.literal("postgres").optional().describe("Postgres is what is `unavailable`."),
    error: markError(shortenRetryError)
      .optional()
      .describe("The last error. Viewers get only its class."),
    ...ErrorFields.shape,
    ...CommittedRows.shape,
    waits_for: PayloadText.optional().describe("The text of `NotYet`. For operators."),
    attempts: Whole.describe("SQS's receives of the message."),
    first_at: Instant.describe("The first attempt that is known."),
    last_at: Instant,
    next_at: Instant.describe("From then on, it can be tried again."),
    deadline: Instant.describe("At about this time it becomes a dead letter, or undelivered."),
    message_group_id: PayloadText.optional().describe("On a FIFO queue. For operators."),
    holds_group: z
      .boolean()
      .describe("The later messages of its FIFO group wait until it is finished."),
    behind_event_id: PublicText.optional().describe(
      "With `behind_a_failure`, in the list: the event that holds back its FIFO group.",
    ),
  })
  .openapi("RetryingEvent");
export type RetryingEvent = z.infer<typeof RetryingEvent>;

export const RetryingEvents = z.object({ items: z.array(RetryingEvent) }).openapi("RetryingEvents");

export const RetryingQuery = PageQuery.extend({
  reader: z
    .string()
    .max(300)
    .regex(
      /^(consumer|subscribers|subscriber:.+)$/,
      "must be consumer, subscribers or subscriber:NAME",
    )
    .optional()
    .describe("`consumer`, `subscriber:NAME`, or `subscribers` for all subscribers."),
  reason: RetryReason.optional(),
  type: z.string().min(1).max(1_000).optional().describe("An event type."),
  type_is: z.enum(["missing"]).optional().describe("Only those without `event_type`."),
  from: Time.optional().describe("First attempted then or later."),
  to: Time.optional().describe("First attempted then or earlier."),
  group: z.string().min(1).max(1_000).optional().describe("A message group. For operators."),
  text: z
    .string()
    .trim()
    .pipe(EventId)
    .optional()
    .describe(
      "A part of the event id, or a whole `message_id`. For operators also a part of `waits_for`, `error` or `message_group_id`. Case, character width and a label are ignored.",
    ),
});
export type RetryingQuery = z.infer<typeof RetryingQuery>;

export const RetryingQueue = z
  .object({
    reader: markPublic(Reader),
    retrying: Whole.describe("Its retrying events, whatever the other filters are."),
    capped: z
      .boolean()
      .describe(
        "It has more rows than one request reads, which is about 12,000. The others are found only by their whole id.",
      ),
    waiting: Whole.optional().describe("Messages that wait for delivery. Absent if SQS fails."),
    in_flight: Whole.optional().describe("Being processed, or waiting for a retry."),
    has_unlisted: z
      .boolean()
      .describe("Clearly more messages are in flight than events are listed."),
  })
  .openapi("RetryingQueue");
export type RetryingQueue = z.infer<typeof RetryingQueue>;

export const RetryingPage = z
  .object({
    items: z.array(RetryingEvent).describe("The longest wait first."),
    total: Whole.describe("Of all pages. It is a lower bound if a queue is `capped`."),
    next_cursor: nextCursor,
    scanned: Whole.describe("The rows that were read for this answer."),
    counted_at: CountedAt,
    queues: z.array(RetryingQueue),
    subscribers_unknown: z
      .boolean()
      .describe("SNS or SQS did not name the subscribers, so their events are missing."),
  })
  .openapi("RetryingPage", {
    description:
      "The events that SQS will deliver again, as far as their attempts have stored a row. " +
      "Missing are messages that SQS has not delivered yet (see `waiting`), attempts that crashed or could not store " +
      "their row (see `in_flight` and `has_unlisted`), and events whose next attempt is long overdue, as during a pause. " +
      "From 1,000 events, a new wait can be missing for a minute: see `counted_at`. " +
      "With a filter other than `reader`, or a `limit` above 100, a request reads all rows, for about 65 read units per 1,000. " +
      "That read is reused for 2 seconds per 1,000 rows.",
  });
export type RetryingPage = z.infer<typeof RetryingPage>;
