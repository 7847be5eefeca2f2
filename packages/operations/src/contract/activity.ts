import { z } from "@hono/zod-openapi";
import { Instant, nextCursor, Whole } from "./common.ts";
import { Job } from "./jobs.ts";
import { PublicText } from "./visibility.ts";

export const AuditEntry = z
  .object({
    id: PublicText,
    at: Instant,
    action: PublicText.describe(
      "For example event.republish, dead_letters.redrive or sweeper.pause.",
    ),
    actor: PublicText,
    reason: PublicText,
    event_id: PublicText.optional(),
    target: PublicText.optional().describe(
      "The id of what was erased. An event has only `event_id`. For lost work: its subscriber, type and warning.",
    ),
    up_to: Instant.optional().describe("The last warning that was marked as fixed."),
    job: Job.optional().describe("The current state of the action's job."),
  })
  .openapi("AuditEntry");
export type AuditEntry = z.infer<typeof AuditEntry>;

export const ActivityPage = z
  .object({
    items: z.array(AuditEntry),
    next_cursor: nextCursor,
    total: Whole.optional().describe("Only on the first page."),
  })
  .openapi("ActivityPage");
export type ActivityPage = z.infer<typeof ActivityPage>;
