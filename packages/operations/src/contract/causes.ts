// Every cause that the overview can show. The API's schema, the page and the alerts all read this
// table. The page's script includes this file, so it imports nothing.

export interface CauseRow {
  /**
   * Where the overview's pipeline shows the cause: `consumer` is the stage Transaction, and `topic`
   * the stage Notification. A cause with a `subscriber` is shown at that subscriber.
   */
  readonly part: "consumer" | "topic" | "subscriber" | "none";
  /**
   * The cause's label there: a key of the texts `pipeline.marks`, or `none` if the stage's
   * health or one of its counts says the same.
   */
  readonly mark: string;
  /** The order of the cards. What stops all events has the lowest rank. */
  readonly rank: number;
  /** The rank while the cause needs no action, if that differs. */
  readonly rankAsInfo?: number;
  /** The page with its details, which gets a badge. */
  readonly page: `/${string}`;
  /** `never` is for a cause that never needs action, or that no alert can report. */
  readonly alert: AlertRule | "never";
  /**
   * What the cause's `error` is, if `source` does not say. Viewers get no `payload`, the name of an
   * error of `aws`, and the function and class of one of `load`. Of any other error they get the
   * class.
   */
  readonly error?: "payload" | "aws" | "load";
  /** The cause concerns single events, so it never explains a stall. */
  readonly isOfSingleEvents?: true;
  /** Nothing has failed. */
  readonly isWait?: true;
}

/**
 * `about`, `name` and `per` make up the subject of an alert. Each subject gets one alert and one end.
 * Open alerts are stored by subject, so a changed subject would be sent again after an upgrade.
 */
export interface AlertRule {
  /** One word. Each subscriber has its own subject, and with `group` each group of dead letters. */
  readonly about: string;
  /** One word, which tells apart the causes that are about the same thing. */
  readonly name?: string;
  /** Each value of these fields of the cause has its own subject. */
  readonly per?: readonly ("source" | "event_types" | "webhook" | "reason")[];
  /**
   * The cause says only that work waits. Another cause may explain that later, and then continues
   * this alert.
   */
  readonly isUnexplained?: true;
  /**
   * The evidence that the cause is over, once the overview no longer shows it.
   *
   * - `flow`: its part is idle or flowing, without a backlog.
   * - `progress`: the same, and after a critical alert the part has also finished something. The
   *   dead letters that its work can have become are closed.
   * - `sending`: as `flow`, and the events that were pending then are no longer left to the sweeper.
   * - `waiting`: as `flow`, and the dead letters that the waits have become are closed.
   * - `recording`: events are recorded.
   * - `closing`: all dead letters of the group are handled or discarded, also those that have moved.
   * - `deploy`: the consumer was deployed after the problem began.
   * - `absence`: nothing more. Use it only if the overview fails when the cause's facts cannot be read.
   * - `silence`: as `absence`, but only an operator's mark shows that it is fixed.
   */
  readonly endsWith:
    | "flow"
    | "progress"
    | "sending"
    | "waiting"
    | "recording"
    | "closing"
    | "deploy"
    | "absence"
    | "silence";
}

/** After all causes that need action, and before the waits. */
const OF_SOME_EVENTS = 250;

const rows = {
  not_recording: {
    part: "consumer",
    mark: "errors",
    rank: 10,
    rankAsInfo: OF_SOME_EVENTS,
    page: "/retrying",
    alert: { about: "consumer", per: ["source"], endsWith: "progress" },
  },
  consumer_paused: {
    part: "consumer",
    mark: "pausing",
    rank: 20,
    page: "/system",
    alert: { about: "consumer", name: "paused", endsWith: "flow" },
    error: "aws",
  },
  dev_not_running: {
    part: "consumer",
    mark: "none",
    rank: 30,
    page: "/",
    alert: { about: "consumer", name: "paused", endsWith: "flow" },
  },
  result_dropped: {
    part: "consumer",
    mark: "losing",
    rank: 32,
    page: "/",
    alert: { about: "wrapper", endsWith: "deploy" },
    isOfSingleEvents: true,
  },
  webhook_refused: {
    part: "none",
    mark: "none",
    rank: 35,
    page: "/",
    alert: { about: "webhook", name: "refused", per: ["webhook", "reason"], endsWith: "absence" },
  },
  all_ignored: {
    part: "consumer",
    mark: "ignoring",
    rank: 40,
    page: "/",
    alert: { about: "ignored", endsWith: "recording" },
  },
  type_ignored: {
    part: "consumer",
    mark: "none",
    rank: 45,
    page: "/types",
    alert: { about: "type", name: "ignored", per: ["event_types"], endsWith: "absence" },
    isOfSingleEvents: true,
  },
  all_rolled_back: {
    part: "consumer",
    mark: "dropping",
    rank: 50,
    page: "/dead-letters?status=discarded&reason=rolled_back",
    alert: { about: "rollbacks", endsWith: "absence" },
  },
  lost_work: {
    part: "consumer",
    mark: "none",
    rank: 202,
    page: "/",
    alert: { about: "warning", name: "lost", per: ["reason", "event_types"], endsWith: "silence" },
    isOfSingleEvents: true,
  },
  type_missed: {
    part: "subscriber",
    mark: "none",
    rank: 105,
    page: "/subscribers",
    alert: { about: "handlers", name: "missed", per: ["event_types"], endsWith: "flow" },
    isOfSingleEvents: true,
  },
  no_database: {
    part: "consumer",
    mark: "errors",
    rank: 60,
    page: "/retrying",
    alert: { about: "consumer", name: "database", endsWith: "progress" },
  },
  commit_unknown: {
    part: "consumer",
    mark: "errors",
    rank: 70,
    page: "/retrying",
    alert: { about: "consumer", name: "commits", endsWith: "progress" },
  },
  awaiting_retry: {
    part: "consumer",
    mark: "retrying",
    rank: 80,
    page: "/retrying",
    alert: "never",
  },
  not_announcing: {
    part: "topic",
    mark: "errors",
    rank: 90,
    page: "/events?state=pending",
    alert: { about: "publishing", endsWith: "sending" },
    error: "aws",
  },
  subscriber_missing: {
    part: "subscriber",
    mark: "none",
    rank: 100,
    page: "/",
    alert: { about: "subscriber", name: "missing", endsWith: "flow" },
  },
  subscriber_stalled: {
    part: "subscriber",
    mark: "none",
    rank: 110,
    page: "/subscribers",
    alert: { about: "subscriber", endsWith: "progress" },
  },
  consumer_behind: {
    part: "consumer",
    mark: "none",
    rank: 120,
    page: "/retrying",
    alert: { about: "consumer", name: "behind", endsWith: "progress", isUnexplained: true },
  },
  sweeper_failing: {
    part: "topic",
    mark: "sweeperFailing",
    rank: 130,
    page: "/sweeper",
    alert: { about: "sweeper", endsWith: "absence" },
    error: "aws",
  },
  sweeper_late: {
    part: "topic",
    mark: "sweeperLate",
    rank: 140,
    page: "/sweeper",
    // The sweeper sends the alerts, so it is running.
    alert: "never",
  },
  sweeper_paused: {
    part: "topic",
    mark: "sweeperPaused",
    rank: 150,
    rankAsInfo: OF_SOME_EVENTS,
    page: "/sweeper",
    alert: { about: "sweeper", endsWith: "absence" },
  },
  catching_up: {
    part: "topic",
    mark: "catchingUp",
    rank: 160,
    page: "/events?state=pending",
    alert: "never",
  },
  subscriber_behind: {
    part: "subscriber",
    mark: "none",
    rank: 170,
    page: "/subscribers",
    alert: { about: "subscriber", name: "behind", endsWith: "progress", isUnexplained: true },
  },
  load_failing: {
    part: "consumer",
    mark: "errors",
    rank: 180,
    rankAsInfo: OF_SOME_EVENTS,
    page: "/retrying",
    alert: { about: "consumer", name: "load", per: ["event_types"], endsWith: "progress" },
    error: "load",
  },
  subscriber_failing: {
    part: "subscriber",
    mark: "errors",
    rank: 190,
    rankAsInfo: OF_SOME_EVENTS,
    page: "/subscribers",
    alert: { about: "subscriber", name: "failing", endsWith: "progress" },
  },
  task_failing: {
    part: "none",
    mark: "none",
    rank: 205,
    page: "/sweeper",
    alert: { about: "task", name: "failing", per: ["reason"], endsWith: "absence" },
    error: "aws",
  },
  parked: {
    part: "topic",
    mark: "none",
    rank: 200,
    page: "/events?state=parked",
    alert: { about: "stopped", endsWith: "sending" },
  },
  dead_letters: {
    part: "consumer",
    mark: "none",
    rank: 210,
    page: "/dead-letters",
    alert: { about: "group", endsWith: "closing" },
    isOfSingleEvents: true,
  },
  undelivered: {
    part: "subscriber",
    mark: "undelivered",
    rank: 220,
    page: "/subscribers",
    alert: { about: "group", endsWith: "closing" },
  },
  sent_again: {
    part: "subscriber",
    mark: "none",
    rank: 255,
    page: "/subscribers",
    alert: "never",
    isWait: true,
  },
  checking_missed: {
    part: "subscriber",
    mark: "none",
    rank: 256,
    page: "/subscribers",
    alert: "never",
    isWait: true,
  },
  webhooks_unknown: {
    part: "none",
    mark: "none",
    rank: 225,
    page: "/",
    alert: { about: "metrics", endsWith: "absence" },
    error: "aws",
  },
  alerts_failing: {
    part: "none",
    mark: "none",
    rank: 230,
    page: "/",
    // An alert cannot report that alerts fail.
    alert: "never",
    error: "aws",
  },
  timers_broken: {
    part: "none",
    mark: "none",
    rank: 207,
    rankAsInfo: 290,
    page: "/sweeper",
    alert: { about: "timers", name: "broken", per: ["reason", "event_types"], endsWith: "absence" },
    error: "payload",
    isWait: true,
  },
  timers_waiting: {
    part: "none",
    mark: "none",
    rank: 257,
    page: "/sweeper",
    // Timers that wait too long make their task fail, which has an alert.
    alert: "never",
    isWait: true,
  },
  consumer_slow: {
    part: "consumer",
    mark: "slow",
    rank: 260,
    page: "/retrying",
    alert: "never",
    isWait: true,
  },
  subscriber_slow: {
    part: "subscriber",
    mark: "slow",
    rank: 270,
    page: "/subscribers",
    alert: "never",
    isWait: true,
  },
  not_yet: {
    part: "consumer",
    mark: "none",
    rank: 195,
    rankAsInfo: 280,
    page: "/retrying",
    alert: { about: "wait", name: "late", per: ["event_types"], endsWith: "waiting" },
    isOfSingleEvents: true,
    isWait: true,
    error: "payload",
  },
} as const satisfies Record<string, CauseRow>;

export type CauseCode = keyof typeof rows;

/** Its `mark` has the exact type, so that a mark without words does not compile. */
export const causeTable: Readonly<
  Record<CauseCode, CauseRow & Pick<(typeof rows)[CauseCode], "mark">>
> = rows;

/** For the OpenAPI document. Inside the rows, these texts would be in the page's script. */
export const causeMeanings: Readonly<Record<CauseCode, string>> = {
  not_recording: "the consumer is stalled, or `source` fails",
  consumer_paused: "the consumer is paused, or was just resumed",
  dev_not_running: "the consumer needs `sst dev`, which is stopped",
  result_dropped:
    "a wrapper drops the result of the consumer's handler, so Lambda deletes failed messages",
  webhook_refused: "`webhook` has not accepted requests that have a signature or a token",
  all_ignored: "the consumer has ignored every event since a deploy",
  type_ignored: "only a wildcard ignores a type that used to be recorded",
  all_rolled_back: "the consumer finds no commit for the events that were sent with `tx`",
  lost_work:
    "the consumer or `subscriber` has given a warning that means lost or doubled work. Its `reason` is the warning's code",
  type_missed:
    "`subscriber` skips or filters out a published type, and wants it under the name `wanted`. Its `reason` is `alias` or `misspelled`",
  no_database: "the consumer lacks the option `database` to check events that were sent with `tx`",
  commit_unknown: "a producer has another table `todoke_receipts` than the consumer",
  awaiting_retry: "an outage is over, and SQS has not retried yet",
  not_announcing: "notifications are not published",
  subscriber_missing: "a subscriber has lost its subscription",
  subscriber_stalled: "a subscriber is stalled",
  consumer_behind: "the consumer is behind",
  sweeper_failing: "the sweeper's last run failed",
  sweeper_late: "the sweeper does not run",
  sweeper_paused: "the sweeper is paused",
  catching_up: "the sweeper publishes a backlog",
  subscriber_behind: "a subscriber is behind",
  load_failing:
    "`load` of one event type throws or hangs, or its SQL function throws `RetryAfter`. It is `info` until these events make the consumer behind or stalled, and lasts while they are retried",
  subscriber_failing: "a subscriber reports errors",
  task_failing: "a task of the sweeper keeps failing. Its `reason` is the task's name",
  timers_waiting: "due timers wait. Its `reason` is that of `sweeper.timers_waiting`",
  timers_broken:
    "the consumer would refuse or ignore `count` waiting timers of one type. Its `reason` is that of `sweeper.broken_timers`",
  parked: "there are stopped events",
  dead_letters:
    "there are open dead letters. With `count`, they are only in the dead-letter queue until the sweeper's next run",
  undelivered:
    "there are open undelivered notifications. `count` of them are only in their queue until the sweeper's next run",
  sent_again:
    "undelivered notifications were sent to `subscriber` again, and it has finished nothing since",
  checking_missed:
    "missed notifications were sent to `subscriber` again, and the check can still find more",
  webhooks_unknown: "the sweeper cannot read the webhooks' metrics",
  alerts_failing: "the sweeper cannot send an alert",
  consumer_slow: "some events wait long for the consumer",
  subscriber_slow: "some notifications wait long for a subscriber",
  not_yet:
    "events of one type wait on purpose, in the consumer or in `subscriber`. Its `reason` is `not_yet`, `not_committed` or `row_missing`. It is a `warning` when several have used half of their time",
};

/** What viewers and alerts get of an error of the app's function, such as `write() failed: TypeError`. */
export const formatShortError = (fields: {
  readonly error_function?: unknown;
  readonly error_class?: unknown;
}): string => `${fields.error_function} failed: ${fields.error_class ?? ""}`.trimEnd();
