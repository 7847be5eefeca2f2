// The API's schemas for marking lost work as fixed.
import { z } from "@hono/zod-openapi";
import { Reason, Time } from "./common.ts";

const Name = z.string().min(1).max(200);

export const MarkFixedBody = z
  .strictObject({
    warning_code: Name.describe("The `reason` of the overview's cause `lost_work`."),
    subscriber: Name.optional().describe("Leave it out for the consumer."),
    event_type: Name.optional(),
    up_to: Time.describe("The cause's `failed_at`. Later warnings are not marked."),
    reason: Reason,
  })
  .openapi("MarkFixedBody");
export type MarkFixedBody = z.infer<typeof MarkFixedBody>;

export const MarkedFixed = z
  .object({ still_open: z.boolean().describe("There is a warning after `up_to`.") })
  .openapi("MarkedFixed");
export type MarkedFixed = z.infer<typeof MarkedFixed>;
