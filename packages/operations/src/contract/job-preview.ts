// The API's schemas for the preview of a job: what the job would send, and what each subscriber
// would do with it.
import { z } from "@hono/zod-openapi";
import { Instant, nextCursor, PageQuery, Whole } from "./common.ts";
import { ReplayJob, RepublishJob, RerunJob, ResendJob } from "./jobs.ts";
import { ExpiredBefore, ReplayCount, RerunSkip } from "./replay.ts";
import { PublicText } from "./visibility.ts";

const unused = { reason: true, rate_per_second: true } as const;
const step = { cursor: PageQuery.shape.cursor };

export const JobPreviewBody = z
  .discriminatedUnion("action", [
    RepublishJob.omit(unused).extend(step),
    ReplayJob.omit(unused).extend(step),
    ResendJob.omit(unused).extend(step),
    RerunJob.omit(unused).extend(step),
  ])
  .openapi("JobPreviewBody", {
    description:
      "The body of the job. It needs no reason, and only `at` of `confirmed` is applied.",
  });
export type JobPreviewBody = z.infer<typeof JobPreviewBody>;

export const JobForecast = z
  .enum([
    "sent",
    "left_out",
    "already_sent",
    "pending",
    "erased",
    "no_notification",
    "not_found",
    "closed",
  ])
  .openapi("JobForecast", {
    description:
      "What the job would do with an event. It sends only those with `sent`. " +
      "`left_out`: the subscriber's item says why. `already_sent`: it needs `force`. " +
      "`pending`: it is not published yet, or stopped, so it can only go to all. " +
      "`erased`, `no_notification`: there is nothing to send. `not_found`: the id is unknown, or has expired. " +
      "`closed`: the id is not that of an open undelivered notification.",
  });
export type JobForecast = z.infer<typeof JobForecast>;

export const SubscriberForecast = z
  .enum([
    "gets",
    "unchecked",
    "handled",
    "filtered",
    "no_handler",
    "unconfirmed",
    "no_queue",
    "runs_again",
    "repeats_rerun",
  ])
  .openapi("SubscriberForecast", {
    description:
      "What would happen at one subscriber. `gets`: it has no receipt, so its handler runs. " +
      "`unchecked`: it is sent a copy, and Todoke cannot check its receipts or its filter. " +
      "`handled`: it has a receipt, and skips it. `filtered`: its `types` lack the type. " +
      "`no_handler`: it had no handler for the type when it last ran. A deploy may have added one. " +
      "`unconfirmed`: SNS delivers nothing until the subscription is confirmed. " +
      "`no_queue`: Todoke knows no queue for it, so only the topic reaches it. " +
      "`runs_again`: the job removes its receipt, so its handler runs again. " +
      "`repeats_rerun`: the same, although an earlier job has already run it again.",
  });
export type SubscriberForecast = z.infer<typeof SubscriberForecast>;

export const FormerSubscriber = z
  .object({
    subscriber: PublicText,
    event_type: PublicText,
    evidence: z
      .enum(["receipts", "removed", "unreadable"])
      .describe(
        "`receipts`: it has handled these events. With the others, it may have. " +
          "`removed`: the subscriber is gone, has had the handler, and has run after these events. It has the `name` of its receipts here. `unreadable`: its inbox could not be read.",
      ),
    unfinished: z
      .literal(true)
      .optional()
      .describe(
        "With `receipts`: the rows of its `once` are or may be committed, but its handler has not finished.",
      ),
    count: Whole,
  })
  .openapi("FormerSubscriber");
export type FormerSubscriber = z.infer<typeof FormerSubscriber>;

export const JobPreview = z
  .object({
    items: z
      .array(
        z.object({
          subscriber: PublicText.optional(),
          forecast: z.union([SubscriberForecast, JobForecast, RerunSkip]),
          event_type: PublicText.describe("Empty if it is unknown."),
          count: Whole,
        }),
      )
      .describe(
        "First what each `subscriber` would do, by name. Then, without a subscriber, what the job would do: " +
          "there, each selected event or undelivered notification counts once.",
      ),
    recipients: z
      .array(
        z.object({
          subscriber: PublicText,
          message_ids: z
            .array(PublicText)
            .optional()
            .describe(
              "If up to 250 event ids are selected, and each is undelivered to it: these open notifications.",
            ),
        }),
      )
      .optional()
      .describe("In the first answer: the subscribers that a job can send to singly."),
    only_undelivered_to: PublicText.optional().describe(
      "The recipient with `message_ids`, if there is exactly one. Or else the only one with undelivered notifications among them, if the job would send nothing.",
    ),
    former_subscribers: z
      .array(FormerSubscriber)
      .optional()
      .describe(
        "A warning: these have handled some of the events, and no longer have the handler. " +
          "If the handler has moved, its work would be done twice, also that of `once`.",
      ),
    expired_before: ExpiredBefore,
    at: Instant.describe("The time of the selection, for the job's `confirmed`."),
    retention_days: ReplayCount.shape.retention_days,
    next_cursor: nextCursor,
  })
  .openapi("JobPreview", {
    description:
      "The counts are of this request only: follow `next_cursor`, and add up the answers.",
  });
export type JobPreview = z.infer<typeof JobPreview>;
