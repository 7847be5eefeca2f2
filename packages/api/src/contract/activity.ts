import { z } from "@hono/zod-openapi";
import { Instant, nextCursor, Whole } from "./common.ts";
import { Job } from "./jobs.ts";

export const AuditEntry = z
  .object({
    id: z.string(),
    at: Instant,
    action: z
      .string()
      .describe("For example event.republish, dead_letters.redrive or sweeper.pause."),
    actor: z.string(),
    reason: z.string(),
    event_id: z.string().optional(),
    target: z
      .string()
      .optional()
      .describe("The id of what was erased. An event has only `event_id`."),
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
