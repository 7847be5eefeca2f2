import { z } from "@hono/zod-openapi";
import { Count, Instant } from "./common.ts";
import { PayloadText, PublicText } from "./visibility.ts";

export const Timer = z
  .object({
    event_id: PublicText.describe("The id of the event that the timer sends."),
    event_type: PublicText,
    due_at: Instant,
    state: z
      .enum(["scheduled", "late", "fired", "erased"])
      .describe(
        "`late`: it has been due for more than two minutes. `fired`: SQS has accepted its event. `erased`: an admin has erased it, so it is not sent, unless the sweeper was already sending it.",
      ),
    set_by: PublicText.optional().describe("The id of the event that has set it."),
    body: PayloadText.optional().describe(
      "Its SQS message, until it has fired. Only in an event's `timers`, for operators, and if their messages together fit into 500 KB.",
    ),
  })
  .openapi("Timer");
export type Timer = z.infer<typeof Timer>;

export const NextTimers = z
  .object({
    items: z.array(Timer).describe("The ten that are due first."),
    total: Count.describe("All timers that wait. It is capped at about 1,000."),
  })
  .openapi("NextTimers");
export type NextTimers = z.infer<typeof NextTimers>;
