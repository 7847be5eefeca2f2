import { z } from "@hono/zod-openapi";
import { usedSteps } from "@todoke/core/subscriber/used-step";
import { PublishingFailed } from "./activity.ts";
import { CommittedRows } from "./committed-rows.ts";
import { EventId, Instant, Whole } from "./common.ts";
import { DeadLetter } from "./dead-letters.ts";
import { Event, Receipt } from "./events.ts";
import { Timer } from "./timers.ts";
import { AwsError, markPayload, PayloadText, PublicText } from "./visibility.ts";

const sending = { sent_by: Event.shape.sent_by, message_id: Event.shape.message_id };
const stepFacts = {
  at: Instant.optional(),
  attempts: Whole.optional(),
  last_error: AwsError.optional(),
};

/** One step of an event's timeline. */
export const Step = z
  .discriminatedUnion("kind", [
    z.object({
      kind: z.literal("received"),
      at: Instant.optional(),
      envelope: PublicText.optional(),
      receive_count: Whole.optional(),
    }),
    z.object({ kind: z.literal("recorded"), at: Instant.optional() }),
    z.object({ kind: z.literal("sent"), ...stepFacts, ...sending }),
    z.object({ kind: z.literal("no_notification"), at: Instant.optional() }),
    z.object({ kind: z.literal("parked"), ...stepFacts }),
    z.object({ kind: z.literal("due"), ...stepFacts }),
    z.object({
      kind: z.literal("action"),
      at: Instant.optional(),
      action: PublicText.describe("As in Activity."),
      actor: PublicText,
      reason: PublicText.optional().describe("For a job's action, the job has the reason."),
      job_id: PublicText.optional(),
      subscriber: PublicText.optional().describe(
        "With `subscriber.replay` and `subscriber.rerun`.",
      ),
      message_id: PublicText.optional().describe("Of the dead letter that a job has acted on."),
      publishing_failed: PublishingFailed,
    }),
    z.object({ kind: z.literal("expires"), at: Instant }),
  ])
  .openapi("Step");
export type Step = z.infer<typeof Step>;

export const BusinessRow = z
  .object({
    table: PayloadText.describe("The deployed table name."),
    key: PayloadText,
    item: PayloadText.optional().describe("Absent if the row is deleted, unreadable or omitted."),
    unreadable: z.boolean().optional().describe("Its table could not be read."),
    omitted: z
      .boolean()
      .optional()
      .describe("It did not fit in this answer. Get it from `/events/{event_id}/rows/{index}`."),
  })
  .openapi("BusinessRow");
export type BusinessRow = z.infer<typeof BusinessRow>;

/** JSON texts are indented, and numbers keep all their digits. */
export const EventPayload = z
  .object({
    notification: z
      .object({
        subject: PayloadText.optional(),
        body: PayloadText,
        attributes: markPayload(z.record(z.string(), z.string())),
      })
      .optional()
      .describe("What was or will be published."),
    rows: z.array(BusinessRow).describe("The business rows that the event wrote, as they are now."),
    group_id: PayloadText.optional().describe("The group of its SQS message."),
    raw: PayloadText.describe("The whole inbox row."),
  })
  .openapi("EventPayload");
export type EventPayload = z.infer<typeof EventPayload>;

export const EventDetail = z
  .object({
    event_id: EventId,
    event: Event.optional().describe("Absent if the inbox row has expired."),
    receipt: Receipt.optional().describe("With `include=receipt`, if the inbox row has expired."),
    dead_letters: z
      .array(DeadLetter)
      .describe("Dead letters and undelivered notifications with this event id."),
    timeline: z.array(Step).describe("Oldest first."),
    timers: z.array(Timer).optional().describe("Those that it has set, earliest first."),
    source: z
      .object({ message_id: PublicText.optional(), trace_id: PublicText.optional() })
      .optional(),
    payload: markPayload(EventPayload.optional()).describe("For operators."),
    log_url: PayloadText.optional().describe("Its log lines in the AWS console. For operators."),
  })
  .openapi("EventDetail", {
    description:
      "The answer is 404 until the event is recorded. For an expired event, ask with `include=receipt`.",
  });
export type EventDetail = z.infer<typeof EventDetail>;

export const Delivery = z
  .object({
    subscriber: PublicText,
    state: z
      .enum(["handled", "handling", "failed", "undelivered", "not_seen", "untracked"])
      .describe(
        "`handled`, `handling`: the subscriber's handler has finished, or is running. " +
          "`failed`: its latest attempt failed, and SQS retries. `/events/{event_id}/retrying` has the error. " +
          "`undelivered`: the retries have ended or it was missed, and an operator must send it again. " +
          "`not_seen`: the subscriber's inbox has no row for the event, or a reopened one. " +
          "A subscriber that uses another table as its inbox stays `not_seen`. " +
          "`untracked`: no failure is known, and no receipt can be checked. " +
          "This component's `subscribe` has not made the subscription, or the subscriber has not stored its name yet.",
      ),
    reason: z
      .enum([
        "not_in_types",
        "no_handler",
        "added_later",
        "added_after_recording",
        "types_unknown",
        "reopened",
      ])
      .optional()
      .describe(
        "Why it is `not_seen`. " +
          "`not_in_types`: the subscriber's `types` lack this type. " +
          "`no_handler`: its code has no handler for this type. That is known once it has finished a batch after the event. " +
          "`added_later`: its queue was created after the event was last sent. " +
          "`added_after_recording`: the event has expired, and the queue was created after it was recorded. " +
          "`types_unknown`: it has `types`, but the API's role lacks `sns:GetSubscriptionAttributes`. " +
          "`reopened`: a job has removed its receipt at the time `at`, and the handler has not started again yet. " +
          "Without a reason, the notification is still queued, is missed and not found yet, or the subscriber did not take this type when it was sent.",
      ),
    at: Instant.optional(),
    attempts: z
      .number()
      .int()
      .optional()
      .describe("How often its handler was started for this event, if that is known."),
    used_step: z
      .enum(usedSteps)
      .optional()
      .describe(
        "With `handled`: whether the handler has called `once` or `remember`. Only with `none` can an admin run it again.",
      ),
    ...CommittedRows.shape,
    message_id: PublicText.optional().describe("The id of the undelivered notification."),
    missed: z
      .boolean()
      .optional()
      .describe("It is undelivered with the reason `missed`. `at` is when the sweeper found that."),
    detail: PayloadText.optional().describe("Why it is undelivered. For operators."),
  })
  .openapi("Delivery");
export type Delivery = z.infer<typeof Delivery>;

export const Deliveries = z.object({ items: z.array(Delivery) }).openapi("Deliveries", {
  description:
    "SNS does not report single deliveries, so this is read from the subscribers' inboxes and the undelivered notifications. " +
    "It is empty for an event without a notification.",
});
