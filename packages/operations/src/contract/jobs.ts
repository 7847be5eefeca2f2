// The API's schemas for jobs.
import { z } from "@hono/zod-openapi";
import { asObject } from "@todoke/core/base/object";
import { deadLetterKinds, resolutions } from "@todoke/core/dead-letters/row";
import {
  IdIsGuessed,
  IdPageQuery,
  Instant,
  isIdFromBody,
  nextCursor,
  Reason,
  Time,
  Whole,
} from "./common.ts";
import { DeadLetterFilter, MessageIds } from "./dead-letters.ts";
import { EventFilter, RepublishBody } from "./events.ts";
import { EventIds, ExpiredBefore, ReplayEvents, SubscriberName } from "./replay.ts";
import { AwsError, markPayload, PayloadText, PublicText } from "./visibility.ts";

const common = {
  reason: Reason,
  rate_per_second: z
    .number()
    .min(0.1)
    .max(200)
    .default(10)
    .describe("The most events or dead letters that the job takes in a second."),
  confirmed: z
    .object({
      at: Time.describe("The header `x-time` of the answer that had the count."),
      count: Whole.optional().describe(
        "The job takes at most this many. For a replay, include the skipped events of the chosen types.",
      ),
    })
    .optional()
    .describe("With a filter: what the operator saw. What began to match later is left out."),
};

const hasCondition = (selection: object): boolean => Object.keys(selection).length > 0;

const NEEDS_CONDITION = {
  error: "needs at least one condition",
  // An invalid condition is missing from the parsed value.
  when: ({ issues }: { readonly issues: readonly unknown[] }) => issues.length === 0,
};

/**
 * Accepts ids or a filter. It has its own error text, because with invalid ids zod tries the
 * filter, and would report the ids as an unknown key.
 */
function idsOrFilter<Ids extends z.ZodObject, Shape extends z.ZodRawShape>(
  ids: Ids,
  filter: z.ZodObject<Shape>,
) {
  const [name = ""] = Object.keys(ids.shape);
  function error({ input }: { readonly input?: unknown }): string | undefined {
    if (!(name in asObject(input))) return undefined;
    const issue = ids.safeParse(input).error?.issues[0];
    return issue && `${issue.path.join(".") || `beside ${name}`}: ${issue.message}`;
  }
  return z.union([ids, z.strictObject(filter.shape, { error })], { error });
}

const selection = idsOrFilter(
  z.strictObject({ message_ids: MessageIds }),
  DeadLetterFilter,
).describe(
  "Ids, or a filter: all that match it now. `{}` selects all, but a discard needs a condition. " +
    "A redrive and a resend ignore `kind`. A discard or a restore selects notifications only with the `kind` `undelivered`.",
);

export const RepublishJob = z.object({
  action: z.literal("event.republish"),
  events: idsOrFilter(z.object({ event_ids: EventIds }), EventFilter)
    .refine(hasCondition, NEEDS_CONDITION)
    .describe("Ids, or a filter: all that match it now."),
  force: RepublishBody.shape.force,
  ...common,
});

export const ResendJob = z.object({
  action: z.literal("undelivered.resend").describe("Sends to the subscriber's own queue."),
  letters: selection,
  ...common,
});

export const ReplayJob = z.object({
  action: z.literal("subscriber.replay").describe("Sends events to one subscriber's queue."),
  subscriber: SubscriberName,
  events: ReplayEvents.strict()
    .refine(hasCondition, NEEDS_CONDITION)
    .refine(
      ({ event_ids, ...others }) => !event_ids || !hasCondition(others),
      "takes `event_ids` or other conditions, not both",
    ),
  ...common,
});

export const RerunJob = ReplayJob.extend({
  action: z
    .literal("subscriber.rerun")
    .describe(
      "For admins. Runs the handler again for events that the subscriber has handled, unless it has called `once` or `remember`. " +
        "Emails and other calls are repeated, with the same idempotency key.",
    ),
  confirmed: common.confirmed
    .unwrap()
    .extend({
      event_types: ReplayEvents.shape.event_types.describe(
        "The types of which the preview would run any event. Others are not run, even if their handler is back by now.",
      ),
    })
    .optional()
    .describe("What the admin saw in the preview. What was sent or handled later is not run."),
});

export const JobBody = z
  .discriminatedUnion("action", [
    RepublishJob,
    z.object({
      action: z
        .literal("dead_letters.redrive")
        .describe("Only for dead letters. Notifications need `undelivered.resend`."),
      letters: selection,
      ...common,
    }),
    z.object({
      action: z.literal("dead_letters.discard").describe("For admins."),
      letters: selection.refine(hasCondition, NEEDS_CONDITION),
      force: z
        .boolean()
        .default(false)
        .describe(
          "Also discard dead letters whose rows are in Postgres: those with the `reason` `notification_missing`, or the `error_case` `may_be_committed`. " +
            "Their rows stay, and their notifications are never published.",
        ),
      ...common,
    }),
    z.object({
      action: z.literal("dead_letters.restore").describe("Undoes a discard."),
      letters: selection,
      ...common,
    }),
    ResendJob,
    ReplayJob,
    RerunJob,
  ])
  .openapi("JobBody");
export type JobBody = z.infer<typeof JobBody>;

const JobState = z.enum(["running", "watching", "done", "stopped", "failed"]).openapi("JobState", {
  description:
    "`watching`: all dead letters are queued, and the job waits up to two minutes for results. " +
    "`failed`: it made no progress for an hour; `error` says why.",
});

export const JobOutcome = z
  .enum([
    ...resolutions,
    "still_pending",
    "already_sent",
    "not_found",
    "nothing_to_publish",
    "conflict",
    "moved",
    "came_back",
    "discarded",
    "needs_force",
    "restored",
    "expired",
    "not_sent",
  ])
  .describe(
    "What became of one event or dead letter. " +
      "After a redrive, the dead letter is resolved with `recorded`, `already_recorded` (a duplicate, or the consumer crashed just after recording it), " +
      "`superseded` (a later event has won), `ignored` (the consumer ignores its type) " +
      "and `split` (the message held several events, and each that failed is a dead letter of its own). " +
      "It stays open with `moved` (queued, and the result is still shown if it arrives after the job's end) " +
      "and `came_back` (it failed again, and has the new reason). " +
      "`discarded`, `restored`: the action was carried out. `expired`: it cannot be restored, because its body was deleted. " +
      "`needs_force`: it was not discarded and stays open, because its rows are probably in Postgres. " +
      "`sent`: SNS or the subscriber's queue accepted the notification. `not_sent`: that queue did not. " +
      "In a replay, `ignored` means skipped. " +
      "A republish can also have `still_pending` (publishing failed, and the sweeper retries), `already_sent` (it needs `force`) " +
      "and `nothing_to_publish` (the event has no notification). " +
      "`conflict`: it changed before this job reached it, or a later job took it while it was queued. " +
      "`not_found`: the id is unknown, or the inbox row expired during the job. " +
      "After a filter of dead letters, it counts those whose result the job did not find. A replay and a republish count them, and do not list them.",
  );
export type JobOutcome = z.infer<typeof JobOutcome>;

const detail = PublicText.optional().describe(
  "With `came_back`: the new reason. With `not_sent`: `no_queue`, `access_denied`, `refused` or `event_expired`. " +
    "SQS usually refuses a message because of the queue's `MaximumMessageSize`. " +
    "With `ignored` in a replay: a `ReplaySkip`. With `subscriber.rerun`, it can also be a `RerunSkip`. " +
    "With `sent` in a replay: `no_handler` (the subscriber skips this type), or `handler_unknown` (it had no handler when it last ran, and has not run since). " +
    "With `not_found` in a republish: `left_filter` (it no longer matched when the job reached it). " +
    "With `conflict`, what happened first: `resolved_by_job`, `resolved` (without a job), `discarded`, `restored` or `failed_again` (with another error).",
);

const LISTED_ACTIONS = [
  "event.republish",
  "dead_letters.redrive",
  "dead_letters.discard",
  "dead_letters.restore",
  "undelivered.resend",
] as const;

const JobSelection = z
  .object({
    matched_at: Instant.optional().describe(
      "Only with a filter. The job takes what matched at this time, and leaves out later matches.",
    ),
    kind: z.enum(deadLetterKinds).optional(),
    reason: PublicText.optional(),
    state: EventFilter.shape.state,
    event_type: PublicText.optional().describe("Never an unknown type."),
    type_is: DeadLetterFilter.shape.type_is,
    subscriber: PublicText.optional(),
    from: Instant.optional(),
    to: Instant.optional(),
  })
  .openapi("JobSelection", {
    description:
      "The job's filter, or what its dead letters have in common. A job of version 0.9 or earlier has none.",
  });
export type JobSelection = z.infer<typeof JobSelection>;

export const Job = z
  .object({
    id: PublicText,
    kind: z
      .enum([...LISTED_ACTIONS, "subscriber.replay", "subscriber.rerun"])
      .describe("The `action` that started it."),
    action: z
      .enum(LISTED_ACTIONS)
      .describe("As `kind`, but a job with `replay` has `undelivered.resend`, for older callers."),
    replay: z
      .object({
        subscriber: PublicText,
        event_types: z.array(PublicText).optional(),
        from: Instant.optional(),
        to: Instant.optional(),
      })
      .optional()
      .describe("Only of `subscriber.replay` and `subscriber.rerun`."),
    selection: JobSelection.optional(),
    expired_before: ExpiredBefore,
    actor: PublicText,
    reason: PublicText,
    state: JobState,
    created_at: Instant,
    ended_at: Instant.optional(),
    rate_per_second: z.number(),
    total: Whole.optional().describe("How many were selected, if that is known."),
    outcomes: z
      .array(z.object({ outcome: JobOutcome, detail, count: Whole }))
      .describe("The largest count first."),
    error: AwsError.optional(),
  })
  .openapi("Job");
export type Job = z.infer<typeof Job>;

export const JobResult = z
  .object({
    event_id: markPayload(z.string(), isIdFromBody).optional(),
    event_id_guessed: IdIsGuessed,
    message_id: PublicText.optional().describe("Of the dead letter."),
    outcome: JobOutcome,
    detail,
    other_job_id: PublicText.optional().describe(
      "With `conflict`: the job that changed it, and has its result.",
    ),
    error: PayloadText.optional().describe("With `came_back`. For operators."),
    at: Instant,
  })
  .openapi("JobResult");
export type JobResult = z.infer<typeof JobResult>;

export const JobDetail = Job.extend({
  events: z.array(JobResult).describe("The first 1,000 results. `/jobs/{job_id}/results` has all."),
}).openapi("JobDetail");

export const JobResultQuery = IdPageQuery.extend({
  limit: z.coerce.number().int().min(1).max(1_000).default(100),
});

export const JobResultPage = z
  .object({
    job: Job,
    items: z.array(JobResult).describe("In the order in which the job took them."),
    total: Whole,
    next_cursor: nextCursor,
  })
  .openapi("JobResultPage");
export type JobResultPage = z.infer<typeof JobResultPage>;

export const JobPage = z
  .object({
    items: z.array(Job),
    total: Whole.optional().describe("On the first page."),
    next_cursor: nextCursor,
  })
  .openapi("JobPage");
export type JobPage = z.infer<typeof JobPage>;
