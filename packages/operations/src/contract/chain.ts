// The API's schemas for a chain of events.
import { z } from "@hono/zod-openapi";
import { Instant, Whole } from "./common.ts";
import { EventState } from "./events.ts";
import { PublicText } from "./visibility.ts";

export const ChainEvent = z
  .object({
    depth: Whole.describe(
      "0 for the first known cause. An event's cause is the last one above it with a lower depth.",
    ),
    event_id: PublicText.optional().describe("Absent for a dead letter whose id is not known."),
    event_type: PublicText.optional(),
    state: z
      .enum([
        ...EventState.options,
        ...(["expired", "superseded", "retrying", "dead_letter", "discarded", "unknown"] as const),
      ])
      .describe(
        "`unknown`: it is still in the queue, was ignored, or belongs to another component.",
      ),
    at: Instant.optional().describe("When it was recorded, or became a dead letter."),
    subscriber: PublicText.optional().describe("The subscriber that sent it, if that is known."),
    sent_to: z
      .object({
        component: PublicText,
        message_id: PublicText.optional().describe(
          "SQS's id, which its dead letter there would have.",
        ),
      })
      .optional()
      .describe(
        "Of a follow-up that went to another component. Only that component knows its state.",
      ),
    dead_letter_id: PublicText.optional().describe(
      "A recorded event has one if a copy was refused.",
    ),
    unfinished_subscribers: z
      .array(PublicText)
      .describe("They have tried its notification and not finished it, so more events may follow."),
    unlisted: Whole.describe("How many more events it has caused than are listed."),
    is_requested: z.boolean().describe("The request names this event."),
  })
  .openapi("ChainEvent");
export type ChainEvent = z.infer<typeof ChainEvent>;

export const Chain = z
  .object({
    items: z.array(ChainEvent).describe("Each event is followed by those that it has caused."),
    subscribers_unknown: z
      .boolean()
      .describe("SNS or SQS did not name the subscribers, so later events are missing."),
  })
  .openapi("Chain");
export type Chain = z.infer<typeof Chain>;
