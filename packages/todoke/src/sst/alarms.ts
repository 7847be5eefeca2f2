import { behindSeconds, limits } from "@todoke/core/base/limits";
import { QUICK_PAUSES_SECONDS } from "@todoke/core/retrying/policy";
import { MAX_DELAY_SECONDS } from "@todoke/core/sending/outgoing-event";
import { metrics } from "@todoke/core/telemetry/metrics";

/** The resources of the component that the alarms watch. */
interface Watched extends $util.ComponentResource {
  readonly queue: sst.aws.Queue;
  readonly url: $util.Output<string> | undefined;
  readonly nodes: {
    readonly inbox: sst.aws.Dynamo;
    readonly consumer: sst.aws.Function;
    readonly api: sst.aws.Function | undefined;
  };
}

type Metric = Pick<aws.cloudwatch.MetricAlarmArgs, "namespace" | "dimensions"> & {
  readonly metricName: string;
};

/** https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/using-metric-math.html */
interface MetricMath {
  readonly expression: string;
  /** By their names in the expression. */
  readonly of: Readonly<Record<string, Metric>>;
}

interface Alarm {
  /** Cause, effect and first step. Its section in docs/operations.md has the rest. */
  readonly description: string;
  readonly metric: Metric | MetricMath;
  readonly statistic: "Maximum" | "Sum";
  readonly periodSeconds: number;
  readonly rings: { readonly above: number } | { readonly below: number };
  /** The alarm ends after this many periods without a breach. @default 1 */
  readonly periods?: $util.Input<number>;
  /**
   * How many of these periods must breach. If all must, one period without a breach ends the alarm.
   * @default 1
   */
  readonly breaches?: number;
  /**
   * What missing data means: nothing happened (`notBreaching`), the function that reports it is
   * down (`breaching`), or nothing is known and the alarm keeps its state (`ignore`).
   * https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/alarms-and-missing-data.html
   */
  readonly missingData: "notBreaching" | "breaching" | "ignore";
}

export interface Alarms {
  /** Where the alarms are published. */
  readonly topic: sst.aws.SnsTopic;
  /** Adds the alarms of a subscriber. */
  watchSubscriber(name: string, subscriber: WatchedSubscriber): void;
}

interface WatchedSubscriber {
  readonly function: sst.aws.Function;
  readonly queue: sst.aws.Queue;
  /** The visibility timeout of its queue. */
  readonly retrySeconds: number;
}

/**
 * Creates the alarms of a component, and a CloudWatch dashboard with what each of them watches.
 *
 * @param hasQuickRetries whether the consumer has quick retries
 * @param getPartOptions gives the resource options of the alarms' topic
 */
export function createAlarms(
  name: string,
  todoke: Watched,
  onCall: readonly string[] | sst.aws.SnsTopic,
  hasQuickRetries = true,
  getPartOptions: (part: string) => $util.ComponentResourceOptions = () => ({ parent: todoke }),
): Alarms {
  const childOptions = { parent: todoke };
  const topic = "length" in onCall ? createTopic(onCall) : onCall;
  const prefix = `${$app.name}-${$app.stage}-${name}`;

  const createAlarm = (alarm: string, options: Alarm, suffix = "") => {
    const { rings } = options;
    const { arn } = new aws.cloudwatch.MetricAlarm(
      `${name}${alarm}${suffix}Alarm`,
      {
        ...toMetricArgs(options),
        name: `${prefix}-${alarm}${suffix}`,
        alarmDescription: $output(todoke.url).apply(
          (url) =>
            `${options.description}${url ? ` Dashboard: ${url}` : ""} More: docs/operations.md#${alarm.toLowerCase()} of Todoke.`,
        ),
        evaluationPeriods: options.periods ?? 1,
        datapointsToAlarm: options.breaches ?? 1,
        comparisonOperator: "above" in rings ? "GreaterThanThreshold" : "LessThanThreshold",
        threshold: "above" in rings ? rings.above : rings.below,
        treatMissingData: options.missingData,
        alarmActions: [topic.arn],
        okActions: [topic.arn],
      },
      childOptions,
    );
    return { title: alarm, arn };
  };
  const arns = Object.entries(defineComponentAlarms(todoke, hasQuickRetries)).map(
    ([title, alarm]) => createAlarm(title, alarm),
  );

  // https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/CloudWatch-Dashboard-Body-Structure.html
  const widgets = arns.map(({ title, arn }) => ({
    type: "metric",
    width: 8,
    height: 6,
    properties: { title, annotations: { alarms: [arn] } },
  }));
  const dashboardBody = $jsonStringify({ widgets });
  // CloudWatch refuses other characters in this name, such as a dot.
  const dashboardName = prefix.replace(/[^\w-]/g, "-");
  new aws.cloudwatch.Dashboard(`${name}Charts`, { dashboardName, dashboardBody }, childOptions);
  return {
    topic,
    watchSubscriber(subscriberName, subscriber) {
      const alarms = defineSubscriberAlarms(subscriberName, subscriber, todoke);
      for (const [title, alarm] of Object.entries(alarms))
        createAlarm(title, alarm, `-${subscriberName}`);
    },
  };

  // Not encrypted: alarms hold no payload, and a wrong key policy would silence them.
  function createTopic(addresses: readonly string[]) {
    const alarms = new sst.aws.SnsTopic(`${name}Alarms`, {}, getPartOptions(`${name}Alarms`));
    for (const endpoint of addresses) {
      const subscription = { topic: alarms.arn, protocol: "email", endpoint };
      new aws.sns.TopicSubscription(`${name}AlarmsTo-${endpoint}`, subscription, childOptions);
    }
    return alarms;
  }
}

/** An alarm on an expression has its statistic and period in each metric. */
function toMetricArgs({ metric, statistic, periodSeconds: period }: Alarm) {
  if (!("expression" in metric)) return { ...metric, statistic, period };
  const inputs = Object.entries(metric.of).map(([id, input]) => ({
    id,
    metric: { ...input, stat: statistic, period },
    returnData: false,
  }));
  return {
    metricQueries: [{ id: "result", expression: metric.expression, returnData: true }, ...inputs],
  };
}

/**
 * For an alarm that a failing message breaches once per retry. The alarm must span the time between
 * two retries, or it would end and fire again with each. Five minutes are added for a late retry.
 */
const spanRetries = (periodSeconds: number, retrySeconds: $util.Input<number>) => ({
  periodSeconds,
  periods: $output(retrySeconds).apply((seconds) => Math.ceil((seconds + 300) / periodSeconds)),
});

/** https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html */
const defineChainStoppedAlarm = (
  { name }: sst.aws.Function,
  retrySeconds: $util.Input<number>,
): Alarm => ({
  description:
    "Lambda stopped a chain of events after about 16 invocations, because it looks like a loop. The function does not get these messages. Todoke could not count this chain. It is a loop, or steady traffic that returns to the queue without the send of a subscriber, for example through a bucket or your own function.",
  metric: {
    namespace: "AWS/Lambda",
    metricName: "RecursiveInvocationsDropped",
    dimensions: { FunctionName: name },
  },
  statistic: "Sum",
  ...spanRetries(300, retrySeconds),
  rings: { above: 0 },
  missingData: "notBreaching",
});

function defineSubscriberAlarms(
  name: string,
  subscriber: WatchedSubscriber,
  { nodes }: Watched,
): Record<string, Alarm> {
  // The sweeper reports the overview's verdict. SQS's metrics cannot tell a stall from one failing
  // message, and the queue's age leaves out the messages that keep failing.
  const defineVerdictAlarm = (metricName: string): Omit<Alarm, "description"> => ({
    metric: {
      namespace: metrics.namespace,
      metricName,
      dimensions: { service: "sweeper", inbox: nodes.inbox.name, subscriber: name },
    },
    statistic: "Maximum",
    periodSeconds: 60,
    // The sweeper can skip a run.
    periods: 3,
    rings: { above: 0 },
    missingData: "notBreaching",
  });
  return {
    ChainStopped: defineChainStoppedAlarm(subscriber.function, subscriber.retrySeconds),
    SubscriberStalled: {
      ...defineVerdictAlarm(metrics.sweeper.subscriberStalled),
      description:
        "Notifications wait for a subscriber, and it has finished none for longer than its timeout. They stay in its queue. Read its last log lines, and run todoke check.",
    },
    SubscriberBehind: {
      ...defineVerdictAlarm(metrics.sweeper.subscriberBehind),
      description:
        "A subscriber's queue keeps growing, or a notification has waited or failed for longer than two retries take. Open the dashboard, and check the subscriber's errors and its maximumConcurrency.",
    },
  };
}

/** The keys are the headings in docs/operations.md. */
function defineComponentAlarms(
  { queue, nodes }: Watched,
  hasQuickRetries: boolean,
): Record<string, Alarm> {
  const { consumer, api, inbox } = nodes;
  // A queue that the app supplied can have a longer visibility timeout than Todoke's own queue.
  const retrySeconds = queue.nodes.queue.visibilityTimeoutSeconds.apply(
    (seconds) => seconds ?? limits.visibilitySeconds,
  );
  const toLambdaMetric = ({ name }: sst.aws.Function, metricName: string) => ({
    namespace: "AWS/Lambda",
    metricName,
    dimensions: { FunctionName: name },
  });
  const toQueueMetric = (metricName: string) => ({
    namespace: "AWS/SQS",
    metricName,
    dimensions: { QueueName: queue.nodes.queue.name },
  });
  const toTodokeMetric = (service: "consumer" | "sweeper" | "webhook", metricName: string) => ({
    namespace: metrics.namespace,
    metricName,
    dimensions: { service, inbox: inbox.name },
  });
  // For the metrics that the sweeper reports. If the sweeper does not run, SweeperMissed fires.
  const sweeperDefaults = {
    statistic: "Maximum",
    periodSeconds: 60,
    missingData: "ignore",
  } as const;
  // For the metrics that the sweeper writes only while the problem lasts. Three periods, because
  // the sweeper can skip a run.
  const whileWritten = {
    ...sweeperDefaults,
    periods: 3,
    rings: { above: 0 },
    missingData: "notBreaching",
  } as const;

  return {
    // This counts new dead letters, and not the messages in the dead-letter queue. Copies stay in
    // that queue, so a second burst would not change an alarm on its depth.
    DeadLetters: {
      ...sweeperDefaults,
      rings: { above: 0 },
      description:
        "New dead letters have arrived. Their events are not recorded. Open Dead letters in the dashboard, fix the cause, then redrive.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.newDeadLetters),
    },
    OpenDeadLetters: {
      ...sweeperDefaults,
      rings: { above: 0 },
      description:
        "Dead letters are still open. They do not expire. Redrive, correct or discard them in the dashboard.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.openDeadLetters),
    },
    // SQS's own metric, and not the overview's verdict: it also works while the sweeper is down.
    QueueAge: {
      statistic: "Maximum",
      periodSeconds: 60,
      // SQS stops reporting metrics for a queue that has been empty for six hours.
      missingData: "notBreaching",
      rings: { above: behindSeconds(limits.visibilitySeconds) },
      // AWS does not say that the age leaves out a message's delay, which the producer has asked for.
      // Subtract it, and do not ignore the age: an app can have delayed messages at all times.
      metric: {
        expression: `age - IF(delayed > 0, ${MAX_DELAY_SECONDS}, 0)`,
        of: {
          age: toQueueMetric("ApproximateAgeOfOldestMessage"),
          delayed: toQueueMetric("ApproximateNumberOfMessagesDelayed"),
        },
      },
      // When the last delay ends, the age can include it for a minute or two.
      periods: 3,
      breaches: 3,
      description:
        "The oldest message in the event queue has waited more than 400 seconds, not counting delays. SQS deletes messages after 14 days. Check whether the consumer is paused, throttled or at its maximumConcurrency, or whether the app throws RetryAfter.",
    },
    // QueueAge misses a message that keeps failing: from the third receive on, a standard queue
    // leaves a message out of its age.
    // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-available-cloudwatch-metrics.html
    KeepsFailing: {
      statistic: "Maximum",
      ...spanRetries(60, retrySeconds),
      missingData: "notBreaching",
      // Ten pauses of 200 seconds. The quick ones come before them.
      rings: { above: 10 + (hasQuickRetries ? QUICK_PAUSES_SECONDS.length : 0) },
      description:
        "A message has been retried for more than half an hour. After two days SQS makes it a dead letter. The dashboard's overview names the cause.",
      metric: toTodokeMetric("consumer", metrics.consumer.mostReceives),
    },
    ConsumerErrors: {
      description:
        "The consumer crashed, timed out or could not start. SQS retries the whole batch. If this began with a deploy, roll it back. Otherwise read the consumer's last log lines.",
      metric: toLambdaMetric(consumer, "Errors"),
      statistic: "Sum",
      ...spanRetries(300, retrySeconds),
      rings: { above: 0 },
      missingData: "notBreaching",
    },
    ChainStopped: defineChainStoppedAlarm(consumer, retrySeconds),
    OldestPending: {
      ...sweeperDefaults,
      // After a failed attempt, the sweeper does not read the row for up to 12.5 minutes.
      periods: 15,
      rings: { above: limits.pendingBehindSeconds },
      description:
        "An event was recorded more than five minutes ago and is not sent. The sweeper publishes it when SNS accepts it. The dashboard's overview shows SNS's error.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.oldestPendingSeconds),
    },
    Parked: {
      ...sweeperDefaults,
      rings: { above: 0 },
      description:
        "Publishing was stopped for some events, after ten attempts or a permanent refusal. Fix the cause in their last error, then send them again in the dashboard.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.stopped),
    },
    SweeperMissed: {
      description:
        "The sweeper has not completed a run for five minutes. Pending events, timers and jobs wait. This is normal right after the first deploy. Otherwise check its log and its schedule.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.runs),
      statistic: "Sum",
      periodSeconds: 300,
      rings: { below: 1 },
      missingData: "breaching",
    },
    Undelivered: {
      ...sweeperDefaults,
      rings: { above: 0 },
      description:
        "A subscriber has not handled some notifications, and they are no longer retried. Open Subscribers in the dashboard, fix the cause, then send them again.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.newUndelivered),
    },
    OpenUndelivered: {
      ...sweeperDefaults,
      rings: { above: 0 },
      description:
        "Undelivered notifications are still open. They do not expire. Send them again or discard them in the dashboard.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.openUndelivered),
    },
    LostWork: {
      ...whileWritten,
      description:
        "The consumer or a subscriber has lost or doubled work. The dashboard's overview names the warning and leads to the events. Fix the code and the rows, then mark it as fixed. The alarm also ends after an hour without a warning, which does not mean that it is fixed.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.lostWork),
    },
    TaskFailing: {
      ...whileWritten,
      description:
        "A task of the sweeper has failed for five minutes, so other problems can go unnoticed. The dashboard's overview and the sweeper's log name the task and its error. A permission is often missing.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.taskFailing),
    },
    ActionNeeded: {
      ...whileWritten,
      // As for an alert, two runs must agree.
      periods: 4,
      breaches: 2,
      description:
        "The dashboard's overview has a problem that needs action and has no alarm of its own, such as events that are ignored since a deploy. Open the overview.",
      metric: toTodokeMetric("sweeper", metrics.sweeper.actionNeeded),
    },
    WebhooksRefused: {
      description:
        "A webhook did not accept a request that has a signature or a token. If the provider sent it, its event is not in the queue. The dashboard and the route's log name the webhook and the reason.",
      metric: toTodokeMetric("webhook", metrics.webhook.refused),
      statistic: "Sum",
      periodSeconds: 300,
      // Providers retry after longer and longer pauses. Each retry must not fire it again.
      periods: 12,
      // A webhook may get one request a day, and a wrong secret refuses every one.
      rings: { above: 0 },
      missingData: "notBreaching",
    },
    ...(api && {
      // Single errors are shown on the page and need no alarm.
      ApiErrors: {
        description:
          "The dashboard's API answered more than ten requests with a server error in five minutes. Events are not affected. Read the API's log.",
        metric: toLambdaMetric(api, "Url5xxCount"),
        statistic: "Sum",
        periodSeconds: 300,
        rings: { above: 10 },
        missingData: "notBreaching",
      },
    }),
  };
}
