/**
 * The names of the CloudWatch metrics. The handlers emit them, and the alarms are built from them.
 *
 * Each has two dimensions: `service` (`consumer`, `sweeper` or `webhook`) and `inbox`, the name of
 * the inbox table, which is unique among the stages, apps and components of an account.
 */
export const metrics = {
  namespace: "Todoke",
  consumer: {
    recorded: "Recorded",
    duplicatesSkipped: "DuplicatesSkipped",
    /** Not applied because a later event was, as `unlessSuperseded` allows. */
    superseded: "Superseded",
    /** Of a type that the app ignores, or a test message of an AWS service. */
    ignored: "Ignored",
    /** Sent in a Postgres transaction that has not committed. */
    rolledBack: "RolledBack",
    publishedOnly: "PublishedOnly",
    /** Has a third dimension, `reason`. */
    deadLettered: "DeadLettered",
    /** Recorded but not sent. The sweeper publishes it. */
    leftPending: "LeftPending",
    /** Returned to the queue for a retry. */
    retried: "GivenBack",
    /** The highest receive count in the batch. */
    mostReceives: "MostReceives",
  },
  sweeper: {
    /** 1 for each completed run. The alarm fires when it is missing. */
    runs: "SweepRuns",
    sent: "SweepSent",
    failed: "SweepFailed",
    /** All stopped events, not only those of this run. */
    stopped: "Parked",
    /** Overdue events that this run could not publish. */
    remaining: "PendingDue",
    /** The age of the oldest pending event; 0 if there is none. */
    oldestPendingSeconds: "OldestPendingSeconds",
    openDeadLetters: "OpenDeadLetters",
    openUndelivered: "OpenUndelivered",
    /** 1 if an open one is from the last 15 minutes, or a message could not be read. Otherwise 0. */
    newDeadLetters: "NewDeadLetters",
    newUndelivered: "NewUndelivered",
    /** These two are 1 while the overview says so, and otherwise not written. They have a third dimension, `subscriber`. */
    subscriberStalled: "SubscriberStalled",
    subscriberBehind: "SubscriberBehind",
    /** These three are 1 while the alarm of that name should fire, and otherwise not written. */
    lostWork: "LostWork",
    taskFailing: "TaskFailing",
    actionNeeded: "ActionNeeded",
  },
  webhook: {
    /** Requests that have a signature or a token and were not accepted. The app's own function writes it. */
    refused: "WebhooksRefused",
    /** Has a third dimension, `result`, such as `stripe/accepted` or `stripe/wrong_signature`. */
    requests: "WebhookRequests",
  },
} as const;

/** The result of a request whose events are in SQS. Any other result is the reason of a refusal. */
export const WEBHOOK_ACCEPTED = "accepted";

/** Apps switch metrics off with Powertools' variable, and the values that Powertools takes for true. */
export const areMetricsOff = (variables: Readonly<Record<string, string | undefined>>): boolean =>
  /^(1|y|yes|t|true|on)$/i.test(variables.POWERTOOLS_METRICS_DISABLED?.trim() ?? "");
