import { z } from "@hono/zod-openapi";
import { EventId, Instant, nextCursor, PageQuery, Whole } from "./common.ts";
import { DeadLetter } from "./dead-letters.ts";
import { Event, Receipt } from "./events.ts";
import { RetryingEvent } from "./retrying.ts";
import { Timer } from "./timers.ts";
import { markPayload } from "./visibility.ts";

export const SearchQuery = z.object({
  text: z
    .string()
    .trim()
    .pipe(EventId)
    .describe(
      "An event id, its beginning, a business key or another value. A label is removed, so `invoice I-1001` and `#I-1001` find `I-1001`. " +
        "Todoke does not log it, but it is part of the URL, which browser history and CloudFront's access logs keep.",
    ),
});

export const Found = z
  .object({
    events: z
      .array(Event)
      .describe("At most 50, by id, beginning of the id, or key of a business row."),
    exact: z.boolean().describe("The first event's id is exactly the text."),
    expired: z.array(Receipt).describe("Recorded events whose inbox row has expired."),
    superseded: z
      .array(Receipt)
      .describe("Events that `unlessSuperseded` has skipped, at `recorded_at`."),
    letters: z
      .array(DeadLetter)
      .describe("Open dead letters and undelivered notifications with this event id."),
    closed_letters: z.array(DeadLetter).describe("Those that are resolved or discarded."),
    retrying: z
      .array(RetryingEvent)
      .describe(
        "Retrying events with this event id. For operators also the first 50 that `GET /retrying` finds with this text.",
      ),
    retrying_incomplete: z
      .boolean()
      .optional()
      .describe(
        "More retrying events may hold the text: there are over 50 hits, a list is too long to search at once, or SNS did not answer. Ask `GET /retrying`.",
      ),
    timers: z
      .array(Timer)
      .describe(
        "At most 50 waiting timers with the text in the id of their due event. Only about the next 30,000 are compared. `GET /search/timers` compares all, and ignores case.",
      ),
    waiting: Whole.optional().describe(
      "Messages in the event queue, which cannot be searched unless they are retrying. Absent if SQS is unavailable.",
    ),
    since: Instant.optional().describe("Beginnings of ids were compared only back to this time."),
  })
  .openapi("Found", {
    description:
      "What can be found at once. Beginnings of ids are compared for about the latest 150,000 events, for up to 2,000 read units. " +
      "These need their whole id: expired and superseded events, dead letters, and inbox rows that another program wrote.",
  });
export type Found = z.infer<typeof Found>;

export const SearchStepQuery = SearchQuery.extend({ cursor: PageQuery.shape.cursor });
export type SearchStepQuery = z.infer<typeof SearchStepQuery>;

const progress = {
  scanned: Whole.describe("Rows searched so far, earlier steps included."),
  next_cursor: nextCursor,
};

const Unsearched = z
  .object({
    no_notification: Whole.describe("Without a notification, so their content is not stored."),
    keys_missing: Whole.describe(
      "They wrote to Postgres, or used a `Put` without ElectroDB on a table that is not in `tables`. Those keys are not stored.",
    ),
    erased: Whole.describe("Only their ids are left."),
  })
  .describe(
    "This step's events that did not match, but may concern the text. For operators: viewers search only ids.",
  );
export type Unsearched = z.infer<typeof Unsearched>;

export const EventHits = z
  .object({ items: z.array(Event), unsearched: markPayload(Unsearched.optional()), ...progress })
  .openapi("EventHits", {
    description:
      "Events with the text in their id, the key of a business row in DynamoDB, their FIFO message group or a value of their notification. " +
      "Case and character width are ignored. One request reads up to 1,600 inbox rows, newest first, for one read unit per 4 KB of a row.",
  });
export type EventHits = z.infer<typeof EventHits>;

export const DeadLetterHits = z
  .object({ items: z.array(DeadLetter), total: Whole.describe("Rows to search."), ...progress })
  .openapi("DeadLetterHits", {
    description:
      "Open dead letters and undelivered notifications with the text in their id or in a value of their body. " +
      "Case and character width are ignored. Viewers search neither bodies nor ids that were taken from a body. " +
      "A message that SQS has moved to a dead-letter queue is found once the sweeper has imported it.",
  });
export type DeadLetterHits = z.infer<typeof DeadLetterHits>;
