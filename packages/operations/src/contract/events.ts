import { z } from "@hono/zod-openapi";
import { Count, EventId, Instant, nextCursor, PageQuery, Reason, Time, Whole } from "./common.ts";
import { AwsError, PublicText } from "./visibility.ts";

export const EventState = z
  .enum(["pending", "stale", "parked", "sent", "no_notification"])
  .openapi("EventState", {
    description:
      "`pending`: not sent yet. `stale`: overdue. `parked`: stopped, needs an operator. `sent`: SNS acknowledged it. `no_notification`: recorded and final, with nothing to publish.",
  });
export type EventState = z.infer<typeof EventState>;

const Sender = z.enum(["consumer", "redelivery", "sweeper", "operator"]);

export const Event = z
  .object({
    event_id: EventId,
    state: EventState,
    event_type: PublicText.optional(),
    recorded_at: Instant.optional(),
    due_at: Instant.optional().describe("When the sweeper retries it."),
    sent_at: Instant.optional(),
    parked_at: Instant.optional(),
    erased_at: Instant.optional().describe("When an admin erased its content."),
    attempts: Whole.describe("Publish attempts started."),
    last_error: AwsError.optional().describe("Viewers get only the error's name."),
    sent_by: Sender.optional(),
    message_id: PublicText.optional().describe("The SNS message id of the notification."),
    keep: z.boolean().describe("The inbox row never expires."),
    ttl: z.number().optional().describe("Epoch seconds after which DynamoDB deletes the row."),
    undelivered_to: z
      .array(PublicText)
      .optional()
      .describe(
        "In a search, and in a list with `include=undelivered`: the subscribers that did not get it, also if that was discarded. " +
          "It is known after the sweeper's next run.",
      ),
    retried_by: z
      .array(PublicText)
      .optional()
      .describe(
        "In a search, and in a list with `include=undelivered,retrying`: the subscribers that retry it after a failure. " +
          "A wait on purpose does not count. Absent while SNS does not answer.",
      ),
  })
  .openapi("Event");
export type Event = z.infer<typeof Event>;

export const EventFilter = z.object({
  state: z
    .enum([...EventState.options, "on_time"])
    .optional()
    .describe(
      "An `EventState`, or `on_time`: pending and not overdue. `pending` includes overdue events. " +
        "`sent` does not include those without a notification.",
    ),
  event_type: z.string().min(1).max(200).optional(),
  from: Time.optional().describe("Recorded at or after this time."),
  to: Time.optional().describe("Recorded at or before this time."),
});
export type EventFilter = z.infer<typeof EventFilter>;

const ExpiresWithin = z.enum(["hour", "day", "week"]);
export type ExpiresWithin = z.infer<typeof ExpiresWithin>;

/**
 * Adds conditions that only lists and counts accept. Jobs refuse them: after a rollback of Todoke,
 * an older worker would ignore them and send every event.
 */
export const EventListFilter = EventFilter.extend({
  sent_by: Sender.optional().describe("What sent it last."),
  sent_from: Time.optional().describe(
    "Last sent at or after this time. No index has that time, so add `from` to read fewer rows.",
  ),
  sent_to: Time.optional().describe("Last sent at or before this time."),
  expires_within: ExpiresWithin.optional().describe(
    "The inbox row expires within this time from now. The list then has the oldest event first.",
  ),
}).refine(
  ({ expires_within, state = "sent" }) =>
    expires_within === undefined || state === "sent" || state === "no_notification",
  { path: ["expires_within"], message: "cannot be used with an unsent state, which never expires" },
);
export type EventListFilter = z.infer<typeof EventListFilter>;

export const EventQuery = EventListFilter.extend({
  // Each page takes about 30 calls beside those for its rows, so an export needs large pages.
  limit: z.coerce.number().int().min(1).max(1_000).default(100),
  cursor: PageQuery.shape.cursor,
  include: z
    .enum(["undelivered", "undelivered,retrying"])
    .optional()
    .describe("Adds `undelivered_to`, or also `retried_by`."),
});

export const EventPage = z
  .object({ items: z.array(Event), next_cursor: nextCursor })
  .openapi("EventPage", {
    description:
      "Lists of pending or stopped events are sorted by due time. A list with `expires_within` shows the oldest first, and other lists the newest.",
  });
export type EventPage = z.infer<typeof EventPage>;

export const EventTypes = z.object({ event_types: z.array(PublicText) }).openapi("EventTypes");

export const EventCountQuery = EventListFilter.extend({ cursor: PageQuery.shape.cursor });

export const EventCount = z
  .object({
    ...Count.shape,
    next_cursor: PublicText.optional().describe(
      "Continues a capped count. The last `count` is the exact total.",
    ),
  })
  .openapi("EventCount", {
    description:
      "One request counts up to 32,000 events. It reads up to 6,400 rows if no index can apply the filter: " +
      "for an `event_type`, a condition on sending or `expires_within`, and for `state=sent` once the app has recorded an event without a notification.",
  });
export type EventCount = z.infer<typeof EventCount>;

export const InboxCounts = z
  .object({
    exact: z
      .boolean()
      .describe(
        "Each count is the total of its list. From about 1,300 rows they are estimates, which can be five minutes old.",
      ),
    recorded: Count.describe("All inbox rows. It is capped at 80,000."),
    unsent: z
      .object({ on_time: Whole, stale: Whole, parked: Whole })
      .optional()
      .describe("Only if `exact`. With `sent` and `no_notification`, they add up to `recorded`."),
    sent: Count.optional(),
    no_notification: Count.optional(),
  })
  .openapi("InboxCounts", {
    description:
      "The inbox rows that have not been deleted. `backlog` of the overview has the unsent ones of a large inbox too. " +
      "A count is absent if the sample for an estimate has no such row.",
  });
export type InboxCounts = z.infer<typeof InboxCounts>;

export const EventSummary = z
  .object({
    sent_last_day: Whole.describe(
      "Events that were sent for the first time, in this hour and the 24 before. Approximate, as `/metrics` is. With many types it can be five minutes old.",
    ),
    recovered_last_hour: Whole.describe("Notifications that runs of the sweeper have sent."),
    recovered: z
      .object({ count: Whole, from: Instant })
      .optional()
      .describe(
        "Those of them that no operator has sent again. `GET /events?sent_by=sweeper` lists them, with `from` as its `sent_from`.",
      ),
    recovered_ids: z.array(PublicText).describe("Up to three of those events, the latest first."),
    inbox: InboxCounts.optional(),
  })
  .openapi("EventSummary");
export type EventSummary = z.infer<typeof EventSummary>;

export const EventExpiry = z
  .object({
    retention_days: Whole.describe("An inbox row expires so many days after it was sent."),
    next_day: Count.describe("The inbox rows that expire within 24 hours."),
    exact: z
      .boolean()
      .optional()
      .describe("`next_day` was counted row by row. Otherwise it is an estimate with two digits."),
    counted_at: Instant.optional().describe("When `next_day` was counted, if it is cached."),
  })
  .openapi("EventExpiry", {
    description:
      "`next_day` counts the list `GET /events?expires_within=day`. No index has the TTL, so it examines the events that are old enough to expire. " +
      "It is exact if up to 100 of them expire, unless over 1,300 are finished. An estimate never exceeds the finished events. " +
      "With more than 100 old events, the answer is cached for up to 25 minutes. If an operator sends a counted event again, it is counted again, or is no longer `exact`.",
  });
export type EventExpiry = z.infer<typeof EventExpiry>;

/** What is known of an event without an inbox row: the row has expired, or the id was marked. */
export const Receipt = Event.pick({ event_id: true, event_type: true, recorded_at: true })
  .extend({
    marked: z
      .boolean()
      .optional()
      .describe("`todoke mark-applied` stored it at `recorded_at`. It never had an inbox row."),
  })
  .openapi("Receipt");
export type Receipt = z.infer<typeof Receipt>;

export const RepublishBody = z
  .object({
    reason: Reason,
    force: z
      .boolean()
      .default(false)
      .describe("Publish a sent event too. Subscribers get it again."),
  })
  .openapi("RepublishBody");

export const Republished = z
  .object({
    outcome: z
      .enum(["sent", "still_pending"])
      .describe("`still_pending`: publishing failed, and the sweeper retries."),
    error: AwsError.optional(),
  })
  .openapi("Republished");
export type Republished = z.infer<typeof Republished>;
