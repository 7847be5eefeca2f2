import { z } from "@hono/zod-openapi";
import { Count, EventId, Instant, nextCursor, PageQuery } from "./common.ts";
import { PayloadText, PublicText } from "./visibility.ts";

export const Timer = z
  .object({
    event_id: PublicText.describe("The id of the event that the timer sends."),
    event_type: PublicText,
    due_at: Instant,
    set_at: Instant.optional().describe(
      "When it was set, if it still waits and `due_at` had already passed then.",
    ),
    state: z
      .enum(["scheduled", "late", "fired", "erased"])
      .describe(
        "`late`: it has been due for more than two minutes, counted from `set_at` if it has one. `fired`: SQS has accepted its event. `erased`: an admin has erased it, so it is not sent, unless the sweeper was already sending it.",
      ),
    set_by: PublicText.optional().describe("The id of the event that has set it."),
    body: PayloadText.optional().describe(
      "Its SQS message, until it has fired. Only in an event's `timers` and in a list by `event_id`, for operators, and if their messages together fit into 500 KB.",
    ),
  })
  .openapi("Timer");
export type Timer = z.infer<typeof Timer>;

export const TimerQuery = PageQuery.extend({
  limit: PageQuery.shape.limit.unwrap().default(10),
  event_id: EventId.optional().describe("The whole id of the due event."),
  id_prefix: EventId.optional().describe("The beginning of that id."),
  type: z.string().min(1).max(400).optional().describe("The type with which the timer was set."),
}).refine(({ event_id, id_prefix }) => event_id === undefined || id_prefix === undefined, {
  path: ["id_prefix"],
  message: "cannot be combined with event_id",
});
export type TimerQuery = z.infer<typeof TimerQuery>;

const page = { items: z.array(Timer).describe("Earliest first."), next_cursor: nextCursor };

export const TimerHits = z.object(page).openapi("TimerHits", {
  description:
    "Waiting timers with the text in the id of their due event. Case and character width are ignored. " +
    "One request compares up to about 30,000 timers, for up to 500 read units.",
});
export type TimerHits = z.infer<typeof TimerHits>;

export const NextTimers = z
  .object({
    ...page,
    total: Count.describe(
      "All timers that wait, whatever the filter. It is capped at about 1,000.",
    ),
  })
  .openapi("NextTimers", {
    description:
      "With a filter, one request compares up to about 30,000 timers by id, or 2,000 by type. Follow `next_cursor`, also after an empty page.",
  });
export type NextTimers = z.infer<typeof NextTimers>;
