// The API's schemas for replays and reruns.
import { z } from "@hono/zod-openapi";
import { EventId, Instant, nextCursor, PageQuery, Whole } from "./common.ts";
import { EventFilter } from "./events.ts";
import { PublicText } from "./visibility.ts";

export const SubscriberName = z.string().min(1).max(200).describe("As given to `subscribe`.");

const times = EventFilter.pick({ from: true, to: true }).shape;

export const EventIds = z.array(EventId).min(1).max(5_000);

export const ReplayEvents = z.object({
  event_types: z.array(z.string().min(1)).min(1).max(500).optional().describe("By default, all."),
  ...EventFilter.shape,
  event_ids: EventIds.optional().describe("Instead of the other conditions."),
});
export type ReplayEvents = z.infer<typeof ReplayEvents>;

export const ReplaySkip = z
  .enum(["filtered", "erased", "no_notification", "handled", "pending"])
  .openapi("ReplaySkip", {
    description:
      "Why a replay skips an event. `filtered`: the subscriber's `types` lack its type. " +
      "`handled`: the subscriber has its receipt. `pending`: it is not published yet, or stopped. " +
      "`erased`, `no_notification`: there is nothing to send.",
  });
export type ReplaySkip = z.infer<typeof ReplaySkip>;

export const RerunSkip = z
  .enum([
    "used_once",
    "used_remember",
    "steps_unknown",
    "not_handled",
    "handled_later",
    "not_confirmed",
    "handler_gone",
    "receipts_unknown",
  ])
  .openapi("RerunSkip", {
    description:
      "Why a notification is not run again. `used_once`: the handler has called `once`. Wrong rows need a correcting event. " +
      "`used_remember`: it has called `remember`, whose call is never repeated. " +
      "`steps_unknown`: it may have called one of them, because an attempt has crashed, timed out, or run with a version before 0.7. " +
      "`not_handled`: it has no receipt. `handled_later`: its receipt is newer than the selection, as after another job. " +
      "`not_confirmed`: it was sent after the selection, or `confirmed` lacks its type. " +
      "`handler_gone`: the subscriber had no handler for the type when it last ran. " +
      "`receipts_unknown`: the function has several subscribers, uses another inbox, or has not stored its name yet.",
  });
export type RerunSkip = z.infer<typeof RerunSkip>;

export const ExpiredBefore = Instant.optional().describe(
  "Set if a selection of sent events has no `from`, or begins before the retention. " +
    "Events that were sent before this time may have expired. Those are neither counted nor sent.",
);

export const ReplayCountQuery = z.object({
  subscriber: SubscriberName,
  ...times,
  cursor: PageQuery.shape.cursor,
});
export type ReplayCountQuery = z.infer<typeof ReplayCountQuery>;

export const ReplayCount = z
  .object({
    items: z
      .array(
        z.object({
          event_type: PublicText,
          skip: ReplaySkip.optional(),
          count: Whole,
          had_no_handler: z
            .boolean()
            .optional()
            .describe(
              "The subscriber had no handler for this type when it last ran. A deploy may have added one, so a replay sends them.",
            ),
        }),
      )
      .describe(
        "Of this request only: follow `next_cursor`, and add up the answers. A replay would send those without `skip`.",
      ),
    to: Instant.describe("`to`, or the time of the first step if that is earlier."),
    oldest_at: Instant.optional().describe("When the oldest event with an inbox row was recorded."),
    retention_days: Whole.describe("An inbox row expires so many days after it was sent."),
    expired_before: ExpiredBefore,
    next_cursor: nextCursor,
  })
  .openapi("ReplayCount");
export type ReplayCount = z.infer<typeof ReplayCount>;
