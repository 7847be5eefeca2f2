import { z } from "@hono/zod-openapi";
import { Instant, nextCursor, Whole } from "./common.ts";
import { Job } from "./jobs.ts";
import { PublicText } from "./visibility.ts";

export const PublishingFailed = z
  .boolean()
  .optional()
  .describe("With `event.republish`: SNS did not accept it, and the event stayed pending.");

export const AuditEntry = z
  .object({
    id: PublicText,
    at: Instant,
    action: PublicText.describe(
      "For example event.republish, dead_letters.redrive or sweeper.pause.",
    ),
    actor: PublicText,
    reason: PublicText,
    event_id: PublicText.optional().describe(
      "For a correction: the event that the corrected body has become, once it is recorded.",
    ),
    target: PublicText.optional().describe(
      "The id of what was erased, or of a job's only dead letter. An event has only `event_id`. For lost work: its subscriber, type and warning.",
    ),
    up_to: Instant.optional().describe("The last warning that was marked as fixed."),
    until: Instant.optional().describe("When a pause of the sweeper ends by itself."),
    publishing_failed: PublishingFailed,
    job: Job.optional().describe("The current state of the action's job."),
  })
  .openapi("AuditEntry");
export type AuditEntry = z.infer<typeof AuditEntry>;

export const IdempotencyKey = z.string().min(8).max(200);

export const RequestState = z
  .object({
    accepted: z
      .boolean()
      .describe(
        "The action is in Activity. If not, the request may still be on its way, so retry it only with the same key.",
      ),
  })
  .openapi("RequestState");

export const ActivityPage = z
  .object({
    items: z.array(AuditEntry),
    next_cursor: nextCursor,
    total: Whole.optional().describe("Only on the first page."),
  })
  .openapi("ActivityPage");
export type ActivityPage = z.infer<typeof ActivityPage>;
