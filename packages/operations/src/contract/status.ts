// The API's schemas for the system's health: the overview with its causes, the subscribers, the
// metrics and the checks.
import { z } from "@hono/zod-openapi";
import { type CauseCode, type CauseRow, causeMeanings, causeTable } from "./causes.ts";
import { Count, CountedAt, Instant, IsEstimate, Time, Whole } from "./common.ts";
import { DeadLetterGroup, DeadLetters } from "./dead-letters.ts";
import { ErrorFields, toClass, toFunctionAndClass } from "./error-facts.ts";
import { Pause, Sweeper, SweepRun } from "./sweeper.ts";
import {
  AwsError,
  markError,
  markPublic,
  PayloadText,
  PublicText,
  type Shorten,
  withoutAwsMessage,
} from "./visibility.ts";

export const Deploy = z
  .object({
    at: Instant.describe(
      "When the consumer's code or configuration changed. Two deploys within a minute can appear as one.",
    ),
    code_sha256: PublicText.describe("Lambda's hash of the code."),
  })
  .openapi("Deploy");
export type Deploy = z.infer<typeof Deploy>;

export const Consumer = z
  .object({
    state: z
      .enum(["running", "pausing", "paused", "resuming"])
      .describe("While it is `pausing`, the consumer may still process messages."),
    pause: Pause.optional().describe("Left out if it was paused outside this API."),
    resumed_at: Instant.optional().describe("When it was last resumed through this API."),
    error: AwsError.optional().describe("Why Lambda refused the change. It is retried."),
  })
  .openapi("Consumer");
export type Consumer = z.infer<typeof Consumer>;

export const Progress = z
  .object({
    state: z
      .enum(["idle", "flowing", "behind", "stalled", "unknown"])
      .describe(
        "`idle`: nothing waits, except on purpose. `flowing`: work is finished, and none waits for long. " +
          "`behind`: work has waited or failed longer than its alarm allows, or the backlog keeps growing. " +
          "`stalled`: work waits, and none was finished for longer than the timeout. `unknown`: figures are missing.",
      ),
    gave_up_last: z
      .boolean()
      .optional()
      .describe("Its latest work was given up, however long ago."),
    recovering: z
      .boolean()
      .optional()
      .describe("It is stalled or behind, but a retry is due, and no action is needed yet."),
    slow: z
      .boolean()
      .optional()
      .describe(
        "It is flowing, but more than a batch waits, the oldest for longer than the timeout, and no error explains that.",
      ),
    waiting: Whole.optional().describe("Unfinished work, including what is being processed."),
    backlog: Whole.optional().describe("The part of `waiting` that does not wait on purpose."),
    retrying: Whole.optional().describe("Events that wait for a retry. About 12,000 are counted."),
    caught_up: z
      .boolean()
      .optional()
      .describe("The backlog is one batch at most, or what is finished within the timeout."),
    growing_since: Instant.optional().describe(
      "The backlog has kept growing, and half is not gone.",
    ),
    oldest_at: Instant.optional().describe("The oldest work has waited at least since then."),
    since: Instant.optional().describe("Of a stall."),
    finished_at: Instant.optional().describe("The last known progress."),
    finished_per_minute: Whole.optional().describe(
      "Over the last one or two minutes, without what was given up.",
    ),
    given_up_per_minute: Whole.optional().describe(
      "The consumer's dead letters, or a subscriber's `GiveUp`.",
    ),
    giving_up: z
      .boolean()
      .optional()
      .describe(
        "It is `flowing`, but nothing is done: all work becomes dead letters, or undelivered.",
      ),
    arriving_per_minute: Whole.optional(),
  })
  .openapi("Progress");
export type Progress = z.infer<typeof Progress>;

export const MissedCheck = z
  .object({
    state: z
      .enum([
        "checked",
        "starting",
        "pending",
        "queue",
        "behind",
        "too_many",
        "failed",
        "own_filter",
        "filter_denied",
        "not_run",
        "several_names",
        "other_inbox",
        "external",
      ])
      .describe(
        "`starting`: no event is old enough yet. " +
          "The check stays at `checked_to` in these states. `pending`: an event is not sent yet. " +
          "`queue`: a notification without a receipt may still be in a queue. " +
          "`behind`: the sweeper lacks the time, or does not run. " +
          "`too_many`: too many missed notifications are open. `failed`: the sweeper's log has the error. " +
          "The subscriber is not checked in these states. `own_filter`: its filter is not that of `types`. " +
          "`filter_denied`: the sweeper may not read its filter. " +
          "`not_run`: no `createSubscriber` has reported a finished notification. " +
          "`several_names`: its function has several subscribers, or its `name` has changed. " +
          "`other_inbox`: its receipts are not in the inbox of `subscribe`. " +
          "`external`: this component's `subscribe` has not made it.",
      ),
    started_at: Instant.optional().describe("Earlier events are not checked."),
    checked_to: Instant.optional().describe(
      "The events that were recorded before this are checked.",
    ),
  })
  .openapi("MissedCheck");
export type MissedCheck = z.infer<typeof MissedCheck>;

const PausedUntil = Instant.optional().describe(
  "Set if all of the failing events have thrown `RetryAfter`: the end of the last pause. It can be in the past.",
);

export const Subscriber = z
  .object({
    name: PublicText.describe("As given to `subscribe`, or a short form of the endpoint."),
    protocol: PublicText,
    types: z.array(PublicText).optional().describe("Only for a subscriber that has `types`."),
    state: z
      .enum(["ok", "failing", "behind", "undelivered", "unconfirmed", "unknown"])
      .describe("`failing`: it reports errors, or is stalled. `unknown`: its figures are missing."),
    progress: Progress.optional().describe("Only for subscribers made with `subscribe`."),
    waiting: Whole.optional().describe("Messages in its queue, including those in flight."),
    oldest_at: Instant.optional().describe("From CloudWatch, a few minutes late."),
    failing: z
      .object({
        since: Instant,
        failed_at: Instant,
        failures: Whole,
        paused_until: PausedUntil,
        error: markError(toClass),
        ...ErrorFields.shape,
      })
      .optional()
      .describe("Known only for subscribers made with `subscribe` and `createSubscriber`."),
    undelivered: Whole,
    check: MissedCheck.optional().describe(
      "The check for missed notifications. The overview leaves it out.",
    ),
    groups: z
      .array(DeadLetterGroup)
      .describe("Its five largest groups of undelivered notifications."),
    notes: z
      .array(z.object({ kind: z.enum(["never_published", "no_handler"]), event_type: PublicText }))
      .optional()
      .describe(
        "As of its last batch. `never_published`: it has a handler for such a type. `no_handler`: a published type is in its `types`, and has no handler.",
      ),
  })
  .openapi("Subscriber");
export type Subscriber = z.infer<typeof Subscriber>;

export const Subscribers = z
  .object({ items: z.array(Subscriber), total: Whole })
  .openapi("Subscribers");

const Source = z
  .enum(["consumer", "lambda", "dynamodb", "postgres", "dead_letters", "sns"])
  .describe(
    "What fails. `consumer`: it cannot start. `lambda`: Lambda does not run it. `dead_letters`: they cannot be stored.",
  );
export type Source = z.infer<typeof Source>;

const AWS_SOURCES: readonly unknown[] = ["lambda", "dynamodb", "dead_letters", "sns"];
const causeRows: ReadonlyMap<unknown, CauseRow> = new Map(Object.entries(causeTable));

/**
 * Shortens a cause's error to what viewers may see: see {@link CauseRow.error}. An error of no
 * known kind can quote a payload, so they get only its class.
 */
const shortenCauseError: Shorten = (error, siblings) => {
  const { code, source } = siblings;
  const errorKind = causeRows.get(code)?.error;
  if (errorKind === "payload") return undefined;
  if (errorKind === "load") return toFunctionAndClass(error, siblings);
  const isOfAws = AWS_SOURCES.includes(source) || errorKind === "aws";
  return isOfAws ? withoutAwsMessage(error) : toClass(error, siblings);
};

/** One problem. Its figures are in the rest of the overview, such as `backlog` or `groups`. */
export const Cause = z
  .object({
    code: z
      // Object.keys() forgets the type of the keys.
      .enum(Object.keys(causeTable) as CauseCode[])
      .describe(
        Object.entries(causeMeanings)
          .map(([code, meaning]) => `\`${code}\`: ${meaning}.`)
          .join(" "),
      ),
    severity: z
      .enum(["critical", "warning", "info"])
      .describe("`critical`: act now. `warning`: act soon. `info`: no action is needed yet."),
    source: Source.optional(),
    since: Instant.optional(),
    failed_at: Instant.optional().describe("The last failed attempt."),
    paused_until: PausedUntil,
    error: markError(shortenCauseError)
      .optional()
      .describe(
        "Viewers get only the error's class. For `not_yet`: the text of `NotYet`, for operators. For `timers_broken`: why the first is refused, for operators.",
      ),
    ...ErrorFields.shape,
    event_types: z
      .array(PublicText)
      .optional()
      .describe("Those that were seen to fail or to wait."),
    subscriber: PublicText.optional(),
    reason: PublicText.optional().describe(
      "The most common reason of its retrying events, or why `webhook` has refused requests.",
    ),
    count: Whole.optional().describe("How many events, requests or warnings it concerns."),
    webhook: PublicText.optional().describe("For `webhook_refused`, if its name is known."),
    accepted_at: Instant.optional().describe("`webhook` has accepted a request after `failed_at`."),
    deadline: Instant.optional().describe(
      "For `not_yet`: about when the first wait ends. For `timers_broken`: when the first timer is due. With `accepted_at`: when the problem ends. For `lost_work`: a day after `failed_at`, for older callers.",
    ),
    shown_until: Instant.optional().describe("For `lost_work`: when it ends without a mark."),
    past_half: Whole.optional().describe("For `not_yet`: how many have used half of their time."),
    event_id: PublicText.optional().describe(
      "For `not_yet`, and with `held_groups`: the event that has waited longest. For `lost_work`: the first event.",
    ),
    event_ids: z
      .array(PublicText)
      .optional()
      .describe(
        "For `lost_work` of a subscriber: all its events. Absent if some ids are not stored.",
      ),
    warning: PublicText.optional().describe("For `lost_work`: the warning's text."),
    warning_parts: markPublic(z.record(z.string(), z.string()))
      .optional()
      .describe("The variable parts of `warning`, for translations. `at` is its file and line."),
    recorded_from: Instant.optional().describe(
      "For `lost_work`: its events were recorded between this time and `failed_at`. Absent if they can be of any age.",
    ),
    fixed_up_to: Instant.optional().describe(
      "For `lost_work`: an operator has marked the warnings up to this time as fixed.",
    ),
    wanted: PublicText.optional().describe("For `type_missed`: the alias or the misspelling."),
    message_group_id: PayloadText.optional().describe(
      "The FIFO group that this event holds back, for operators.",
    ),
    held_groups: Whole.optional().describe("On FIFO: how many groups its events hold back."),
    held_messages: Whole.optional().describe(
      "At most so many messages wait behind them. SQS does not say to which group a message belongs until it delivers it.",
    ),
    failed_minutes: Whole.optional().describe(
      "Of a fault that recurs: in how many of the last ten minutes `source` failed at times.",
    ),
    seconds_left: Whole.optional().describe("An estimate, for `catching_up`."),
  })
  .openapi("Cause");
export type Cause = z.infer<typeof Cause>;

export const Overview = z
  .object({
    causes: z.array(Cause).describe("The most urgent first."),
    pipeline: z
      .object({
        consumer: Progress,
        publishing: Progress,
        recorded_per_minute: Whole,
        ignored_per_minute: Whole.optional(),
        last_event_at: Instant.optional().describe(
          "When the consumer last had an event, to the minute.",
        ),
      })
      .describe("Each of `subscribers` has its own `progress`."),
    unanswered: z
      .array(z.enum(["SQS", "SNS", "Lambda"]))
      .describe("Services that did not answer the API. `causes` may then be incomplete."),
    consumer: Consumer.optional(),
    deployed_at: Instant.optional().describe("The consumer's last deploy."),
    log_url: PayloadText.optional().describe("The consumer's log in AWS's console. For operators."),
    groups: z.array(DeadLetterGroup).describe("Up to five of each kind: ongoing, then largest."),
    subscribers: z.array(Subscriber).optional(),
    fifo: z.boolean().optional().describe("Present if the event queue is a FIFO queue."),
    counted_at: CountedAt,
    is_new: z.boolean().describe("No event has arrived yet."),
    event_queue: z
      .object({
        waiting: Whole,
        in_flight: Whole.describe("Being processed, or waiting for a retry."),
        oldest_at: Instant.optional().describe("From CloudWatch, a few minutes late."),
        recorded: Whole.describe("In this minute and the one before, including duplicates."),
        refused: Whole.describe("Failed attempts to record, in the same time."),
      })
      .optional()
      .describe("Absent if SQS does not answer."),
    backlog: z
      .object({
        pending: Count,
        stale: Count.describe("The overdue ones among them."),
        oldest_at: Instant.optional().describe("When the oldest pending one was recorded."),
        last_error: AwsError.optional().describe("SNS's last error for one of the oldest."),
        parked: Count,
      })
      .describe("Read from the rows themselves."),
    retrying: Count.optional().describe(
      "Events that the consumer and the subscribers retry. Absent if a part of them cannot be read.",
    ),
    retrying_by: z
      .object({
        consumer: Count.optional(),
        subscribers: Count.optional(),
        redriven: Whole.optional().describe(
          "Those of `consumer` that are redrives. Their dead letters stay open meanwhile.",
        ),
      })
      .optional()
      .describe("The two parts of `retrying`. One that cannot be read is absent."),
    sweeper: Sweeper,
    dead_letters: DeadLetters.optional(),
    undelivered: Whole.optional().describe("Open undelivered notifications."),
  })
  .openapi("Overview");
export type Overview = z.infer<typeof Overview>;

export const MetricsQuery = z.object({
  from: Time.optional().describe("Default: an hour before `to`, or a day with step `hour`."),
  to: Time.optional(),
  step: z.enum(["minute", "hour"]).default("minute"),
});
export type MetricsQuery = z.infer<typeof MetricsQuery>;

const Figures = z.object({
  recorded: Whole,
  no_notification: Whole.describe("Those of `recorded` that have no notification to send."),
  duplicates: Whole,
  superseded: Whole,
  dead_lettered: Whole,
  ignored: Whole,
  given_back: Whole.describe("Attempts that did not record the event. SQS retries them."),
  failed_dynamodb: Whole.describe(
    "Those of `given_back` that DynamoDB throttled or did not answer.",
  ),
  failed_postgres: Whole.describe("The same for Postgres."),
  left_pending: Whole.describe("Recorded, and left for the sweeper to publish."),
  sent_consumer: Whole,
  sent_redelivery: Whole,
  sent_sweeper: Whole,
  sent_operator: Whole,
  p50_ms: z
    .number()
    .optional()
    .describe("From recorded to sent. `latency` includes the time in the queue."),
  p95_ms: z.number().optional().describe("From recorded to sent."),
});
export type Figures = z.infer<typeof Figures>;

const Latency = z
  .object({
    count: Whole,
    p50_ms: z.number().optional(),
    p95_ms: z.number().optional(),
    p99_ms: z.number().optional(),
  })
  .describe("From received by SQS to sent, within 2 % plus 4 ms.");

export const Metrics = z
  .object({
    from: Instant,
    to: Instant,
    step: z.enum(["minute", "hour"]),
    points: z.array(
      Figures.extend({
        at: Instant.describe("The start of the minute or hour."),
        unfinished: z.boolean().optional().describe("Its figures may still grow."),
      }),
    ),
    total: Figures.describe("All points together."),
    is_estimate: IsEstimate,
    latency: Latency,
    latency_by_type: z.array(Latency.extend({ event_type: PublicText })),
    deploys: z.array(Deploy).describe("Newest first."),
    waiting: z
      .array(z.object({ at: Instant, consumer: Whole, publishing: Whole, subscribers: Whole }))
      .describe("For each point, the most work that a run of the sweeper saw waiting."),
    runs: z
      .array(SweepRun.pick({ started_at: true, remaining: true, oldest_pending_seconds: true }))
      .describe(
        "What sweeps left pending, oldest first; 300 at most, each the maximum of its runs.",
      ),
  })
  .openapi("Metrics", {
    description:
      "Approximate: a process counts in memory, and can keep its last counts until its next invocation. " +
      "They are lost if Lambda ends the process first. `/event-count` is exact.",
  });
export type Metrics = z.infer<typeof Metrics>;

export const Check = z
  .object({
    id: z
      .enum(["subscriptions", "schedule", "pending_ttl", "clock"])
      .describe(
        "`subscriptions`: all are confirmed. `schedule`: the sweeper runs. " +
          "`pending_ttl`: no pending row has a TTL. `clock`: the API's clock agrees with that of AWS.",
      ),
    result: z
      .enum(["ok", "note", "warning", "failure", "unknown"])
      .describe("`note`: for information only. `unknown`: AWS did not answer."),
    facts: markPublic(z.record(z.string(), z.union([z.string(), z.number()]))).describe(
      "Names include the unit.",
    ),
  })
  .openapi("Check");
export type Check = z.infer<typeof Check>;
export const Checks = z
  .object({
    checks: z.array(Check),
    version: PublicText.describe("Of Todoke's build."),
    deploys: z.array(Deploy).describe("The last ten, newest first."),
  })
  .openapi("Checks");
