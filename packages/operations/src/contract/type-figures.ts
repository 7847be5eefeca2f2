import { z } from "@hono/zod-openapi";
import { CountedAt, Instant, IsEstimate, Whole } from "./common.ts";
import { markPayload, PayloadText } from "./visibility.ts";

export const TypeFiguresQuery = z.object({
  range: z
    .enum(["hour", "day", "week"])
    .default("day")
    .describe("How far back `recorded`, `duplicates` and `ignored` count."),
});
export type TypeFiguresQuery = z.infer<typeof TypeFiguresQuery>;

export const FiguresOfType = z
  .object({
    event_type: markPayload(z.string(), ({ is_unknown }) => is_unknown === true)
      .optional()
      .describe(
        "Absent for messages without a type, for `other_unknown_types`, and for events that were counted without their type.",
      ),
    is_unknown: z
      .literal(true)
      .optional()
      .describe(
        "The type is known only from dead letters, and was not registered. Operators get the 20 largest such types, and viewers none.",
      ),
    recorded: Whole.describe(
      "Since `from`, with or without a notification, and including expired events. " +
        "Ignored, superseded and rolled-back events are not counted.",
    ),
    duplicates: Whole.describe("Since `from`, including redeliveries."),
    ignored: Whole.describe("Since `from`. They are deleted, so no list has them."),
    ignored_by_wildcard: Whole.describe("The part of `ignored` that only a wildcard covers."),
    dead_letters: Whole.describe("Open now, whatever the range is."),
    retrying: Whole.describe("Now, in the consumer or in a subscriber."),
    undelivered: Whole.describe("Open undelivered notifications, of all subscribers."),
    last_recorded_at: Instant.optional().describe("Also before `from`, for up to 90 days."),
    last_is_rough: z
      .boolean()
      .optional()
      .describe("Only the minute or the hour is known. `last_recorded_at` is its start."),
  })
  .openapi("FiguresOfType");
export type FiguresOfType = z.infer<typeof FiguresOfType>;

export const TypeFiguresGap = z
  .enum(["range", "last_recorded", "retrying", "types"])
  .describe(
    "`range`: it has too many counters, so `from` is later. `last_recorded`: a quiet type can be missing, or have too early a time. `retrying`: these counts are lower bounds. `types`: only the 2,000 with the most failures and events are listed.",
  );
export type TypeFiguresGap = z.infer<typeof TypeFiguresGap>;

export const TypeFigures = z
  .object({
    from: Instant.describe("The start of the first minute or hour that is counted."),
    items: z.array(FiguresOfType).describe("By name. The item without a type is last."),
    gaps: z.array(TypeFiguresGap).describe("What is incomplete. Usually nothing."),
    is_estimate: IsEstimate,
    ignored_over_limit: Whole.describe(
      "Ignored events that are in the item without a type, because there were too many types.",
    ),
    other_unknown_types: z
      .object({
        dead_letters: Whole,
        except_types: PayloadText.optional().describe(
          "With this and `type_is=unknown`, `/dead-letters/list` has exactly these dead letters.",
        ),
      })
      .optional()
      .describe("The part of the item without a type whose type is not registered."),
    counted_at: CountedAt,
    scanned: Whole.describe("The rows of counts that were read for this answer."),
    scanned_retrying: Whole.describe("The same for the rows of retrying events."),
  })
  .openapi("TypeFigures");
export type TypeFigures = z.infer<typeof TypeFigures>;
