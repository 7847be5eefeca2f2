import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { ownTables, subscriberInbox, type Table } from "@todoke/core/dynamodb/tables";
import { type Alarms, createAlarms } from "./alarms.ts";
import type { TodokeArgs, TodokeDashboardArgs, TodokeSubscriberArgs } from "./args.ts";
import { checkArgs, checkDelivery, checkQueue } from "./checks.ts";
import { createReader, lambda, linksOf, ownHandler, ownPage, type Reader } from "./functions.ts";
import {
  apiPermissions,
  consumerPermissions,
  producerPermission,
  queuePolicy,
  subscriberInboxPolicy,
  subscriberPermissions,
  sweeperPermissions,
} from "./permissions.ts";

export type { TodokeArgs, TodokeDashboardArgs, TodokeSubscriberArgs };

/**
 * The `Todoke` component takes events from a queue, writes each event's rows **exactly once**, and
 * publishes a notification on a topic **at least once**. It creates the queues, the topic, its own
 * tables, your consumer, a sweeper that retries pending notifications, and a dashboard.
 *
 * @example
 *
 * #### Minimal example
 *
 * ```ts title="sst.config.ts"
 * const { Todoke } = await import("todoke/sst");
 *
 * const invoices = new Todoke("Invoices", {
 *   consumer: "src/consumer.handler",
 *   tables: [billing]
 * });
 * ```
 *
 * ```ts title="src/consumer.ts"
 * import { createConsumer } from "todoke";
 * import { invoicePaid } from "./events";
 *
 * export const handler = createConsumer({ events: [invoicePaid] });
 * ```
 *
 * #### Send events
 *
 * Link the component, and call `send` from `todoke/send`. Any SQS client can also send messages to
 * `Resource.Invoices.queue`.
 *
 * ```ts title="sst.config.ts"
 * new sst.aws.Function("Shop", { handler: "src/shop.handler", link: [invoices] });
 * ```
 *
 * Or let AWS send them: `bus.subscribeQueue("Invoices", invoices.queue)`.
 *
 * #### Receive notifications
 *
 * ```ts title="sst.config.ts"
 * invoices.subscribe("Mail", { handler: "src/mail.handler" });
 * ```
 */
export class Todoke extends $util.ComponentResource {
  /** SST uses it to find two linkable components with the same name. */
  static readonly __pulumiType = "todoke:index:Todoke";

  /** Producers send their events here. */
  readonly queue: sst.aws.Queue;
  /** Gets a copy of each new dead letter. */
  readonly deadLetterQueue: sst.aws.Queue;
  /** Notifications are published here. */
  readonly topic: sst.aws.SnsTopic;
  /** The dashboard's URL. Undefined with `dashboard: false`. */
  readonly url: $util.Output<string> | undefined;
  /** The underlying components. */
  readonly nodes: {
    /** The inbox row and the receipt of each event. */
    inbox: sst.aws.Dynamo;
    /** Sweeper runs, audit rows, jobs and counters. */
    ops: sst.aws.Dynamo;
    /** Dead letters and undelivered notifications, as rows. */
    deadLetters: sst.aws.Dynamo;
    /** The dead-letter queue of the subscribers. */
    undelivered: sst.aws.Queue;
    consumer: sst.aws.Function;
    sweeper: $util.Output<sst.aws.Function>;
    api: sst.aws.Function | undefined;
  };

  /** Part of a receipt's key in Postgres. It has no stage, so it also fits a copied database. */
  private readonly component: string;
  /** Undefined without `onCall`. */
  private readonly alarms: Alarms | undefined;

  constructor(name: string, args: TodokeArgs, opts?: $util.ComponentResourceOptions) {
    checkArgs(name, args);
    super(Todoke.__pulumiType, name, {}, opts);
    const { fifo = false, tables = [], dashboard = {}, onCall = [], retentionDays } = args;
    const component = `${$app.name}/${name}`;
    const child = { parent: this };
    // Changing `fifo` replaces the queues and the topic, with their messages and subscriptions.
    // SST's `retain` does not cover them, but Pulumi refuses to replace a protected resource.
    const protectedChild = { parent: this, protect: $app.protect };

    const deadLetterQueue = args.deadLetterQueue ?? createDeadLetterQueue("DeadLetterQueue");
    const queue = args.queue ?? createQueue();
    const topic = args.topic ?? createTopic();
    const undelivered = createUndelivered();
    checkQueue(name, args, queue, topic);
    const inbox = args.inbox ?? createTable("Inbox", ownTables.ProcessedEvents);
    const ops = createTable("Ops", ownTables.Ops);
    const deadLetters = createTable("DeadLetterRows", ownTables.TodokeDeadLetters);
    const resources = { inbox, ops, deadLetters, queue, deadLetterQueue, undelivered, topic };

    const variables = {
      ...linksOf({
        ProcessedEvents: { name: inbox.name },
        Ops: { name: ops.name },
        TodokeDeadLetters: { name: deadLetters.name },
        EventQueue: { url: queue.url },
        DeadLetterQueue: { url: deadLetterQueue.url, supplied: args.deadLetterQueue !== undefined },
        Notifications: { arn: topic.arn },
        SubscriptionDeadLetters: { url: undelivered.url },
      }),
      ...(retentionDays !== undefined && { TODOKE_RETENTION_DAYS: String(retentionDays) }),
    };
    const consumer = createConsumer();
    const consumerLink = linksOf({
      TodokeConsumer: { name: consumer.function.name, mapping: consumer.mapping.id },
    });
    const sweeper = createSweeper();
    const api = dashboard ? createApi(dashboard) : undefined;

    this.component = component;
    this.queue = queue;
    this.deadLetterQueue = deadLetterQueue;
    this.topic = topic;
    this.url = api?.url;
    this.nodes = {
      inbox,
      ops,
      deadLetters,
      undelivered,
      consumer: consumer.function,
      sweeper,
      api,
    };
    const hasOnCall = !Array.isArray(onCall) || onCall.length > 0;
    this.alarms = hasOnCall ? createAlarms(name, this, onCall) : undefined;
    this.registerOutputs({ _hint: this.url });

    function createQueue(): sst.aws.Queue {
      return new sst.aws.Queue(
        `${name}Queue`,
        {
          // No content-based deduplication: two events may have equal bodies.
          fifo,
          visibilityTimeout: `${limits.visibilitySeconds} seconds`,
          dlq: { queue: deadLetterQueue.arn, retry: limits.maxReceives },
          transform: { queue: queueSettings },
        },
        protectedChild,
      );
    }

    function createDeadLetterQueue(suffix: string): sst.aws.Queue {
      const transform = { queue: queueSettings };
      return new sst.aws.Queue(`${name}${suffix}`, { fifo, transform }, protectedChild);
    }

    function createTopic(): sst.aws.SnsTopic {
      // The AWS-managed key has no monthly fee, and every role that may publish can use it.
      // https://docs.aws.amazon.com/sns/latest/dg/sns-key-management.html
      const transform = { topic: { kmsMasterKeyId: "alias/aws/sns" } };
      return new sst.aws.SnsTopic(`${name}Topic`, { fifo, transform }, protectedChild);
    }

    function createUndelivered(): sst.aws.Queue {
      const queue = createDeadLetterQueue("Undelivered");
      const policy = queuePolicy(queue, topic);
      new aws.sqs.QueuePolicy(`${name}UndeliveredPolicy`, { queueUrl: queue.url, policy }, child);
      return queue;
    }

    function createTable(suffix: string, definition: Table): sst.aws.Dynamo {
      // SST's type asks for mutable arrays, but SST does not change them.
      const table = { ...(definition as sst.aws.DynamoArgs), deletionProtection: $app.protect };
      return new sst.aws.Dynamo(`${name}${suffix}`, table, child);
    }

    function createConsumer(): Reader {
      return createReader(
        `${name}Consumer`,
        {
          queue,
          reader: args.consumer,
          tables,
          variables: { ...variables, TODOKE_COMPONENT: component },
          permissions: consumerPermissions(resources),
          maximumConcurrency: args.maximumConcurrency,
          timeoutSeconds: limits.consumerTimeoutSeconds,
          batchSize: limits.batchSize,
        },
        child,
      );
    }

    function createSweeper(): $util.Output<sst.aws.Function> {
      const cron = new sst.aws.CronV2(
        `${name}Sweeper`,
        {
          schedule: "rate(1 minute)",
          function: {
            ...lambda,
            handler: ownHandler("sweeper"),
            timeout: `${limits.sweeperTimeoutSeconds} seconds`,
            // The next run does the work of a failed one. By default Lambda would keep throttled
            // runs for six hours and then start them all together.
            retries: 0,
            transform: { ...lambda.transform, eventInvokeConfig: { maximumEventAgeInSeconds: 60 } },
            environment: { ...variables, ...consumerLink },
            permissions: sweeperPermissions(resources, consumer),
          },
        },
        child,
      );
      return cron.nodes.function;
    }

    /** One function serves the page and the API, so no CORS is needed. */
    function createApi({
      router,
      jwt,
      readOnly = false,
      page,
    }: TodokeDashboardArgs): sst.aws.Function {
      const settings = $jsonStringify({
        authentication: jwt ? "jwt" : "token",
        jwt,
        readOnly,
        logGroup: consumer.function.nodes.logGroup.apply((group) => group?.name),
      });
      const route = router ?? { instance: createRouter() };
      return new sst.aws.Function(
        `${name}Api`,
        {
          ...lambda,
          handler: ownHandler("api"),
          _skipHint: true,
          timeout: "28 seconds",
          // SST's default allows every origin.
          url: { cors: false, ...(route && { router: { ...route, readTimeout: "30 seconds" } }) },
          copyFiles: [{ from: page ?? ownPage(), to: "page" }],
          link: [opsTokens()],
          environment: { ...variables, ...consumerLink, ...linksOf({ ApiSettings: { settings } }) },
          permissions: apiPermissions(resources, consumer, tables),
        },
        child,
      );
    }

    function createRouter(): sst.aws.Router {
      // By default CloudFront caches these errors for ten seconds, even after the API has recovered.
      const customErrorResponses = [500, 502, 503, 504].map((errorCode) => ({
        errorCode,
        errorCachingMinTtl: 0,
      }));
      // With "oac" the function accepts only signed requests. CloudFront does not hash bodies, so
      // the page sends the SHA-256 itself, and no Lambda@Edge function is needed.
      // https://docs.aws.amazon.com/AmazonCloudFront/latest/DeveloperGuide/private-content-restricting-access-to-lambda.html
      return new sst.aws.Router(
        `${name}Router`,
        { protection: "oac", _skipHint: true, transform: { cdn: { customErrorResponses } } },
        child,
      );
    }
  }

  /**
   * Subscribe a function made with `createSubscriber`. It gets its own queue and its own inbox,
   * which a subscriber named "Mail" finds as `Resource.MailInbox`. A notification that keeps failing
   * is stored as undelivered.
   *
   * Other kinds of subscribers use `topic`.
   *
   * @param name The name of the subscriber.
   * @param args The function, its tables, its timeout and its retries.
   *
   * @example
   *
   * ```ts title="sst.config.ts"
   * invoices.subscribe("Mail", { handler: "src/mail.handler" });
   * ```
   */
  subscribe(name: string, args: TodokeSubscriberArgs): sst.aws.Function {
    const { tables = [], maximumConcurrency, timeout, maxAttempts, ...subscriber } = args;
    const delivery = checkDelivery(name, args);
    const child = { parent: this };
    const { ops, undelivered, sweeper, api } = this.nodes;
    // Not a child of this component, so that SST declares it in `Resource`.
    const inbox = new sst.aws.Dynamo(`${name}Inbox`, {
      ...subscriberInbox,
      deletionProtection: $app.protect,
    });
    const queue = new sst.aws.Queue(
      `${name}Queue`,
      {
        fifo: this.topic.nodes.topic.fifoTopic.apply((fifo = false) => fifo),
        visibilityTimeout: `${delivery.visibilitySeconds} seconds`,
        dlq: { queue: undelivered.arn, retry: delivery.maxAttempts },
        // The dashboard reads the subscriber's name and inbox from the tags.
        transform: {
          queue: {
            ...queueSettings,
            tags: { "todoke:subscriber": name, "todoke:inbox": inbox.name },
          },
        },
      },
      { parent: this, protect: $app.protect },
    );

    // The sweeper and the API already exist, with their roles and variables. So policies on the
    // queue and the inbox give them access, and an item in Ops names the inbox.
    const sweeperRole = { arn: sweeper.nodes.function.role };
    const apiRole = api && { arn: api.nodes.function.role };
    const roles = apiRole ? [sweeperRole, apiRole] : [sweeperRole];
    new aws.sqs.QueuePolicy(
      `${name}QueuePolicy`,
      { queueUrl: queue.url, policy: queuePolicy(queue, this.topic, roles) },
      child,
    );
    const inboxPolicy = new aws.dynamodb.ResourcePolicy(
      `${name}InboxPolicy`,
      { resourceArn: inbox.arn, policy: subscriberInboxPolicy(inbox, sweeperRole, apiRole) },
      child,
    );
    const item = $jsonStringify({ kind: { S: "subscriber_inbox" }, id: { S: inbox.name } });
    new aws.dynamodb.TableItem(
      `${name}InboxItem`,
      { tableName: ops.name, ...ownTables.Ops.primaryIndex, item },
      { ...child, dependsOn: inboxPolicy },
    );

    new aws.sns.TopicSubscription(
      `${name}Subscription`,
      {
        topic: this.topic.arn,
        protocol: "sqs",
        endpoint: queue.arn,
        redrivePolicy: $jsonStringify({ deadLetterTargetArn: undelivered.arn }),
      },
      child,
    );
    const links = linksOf({
      [`${name}Inbox`]: { name: inbox.name },
      TodokeOps: { name: ops.name },
    });
    const reader = createReader(
      name,
      {
        queue,
        reader: subscriber,
        tables,
        variables: { ...links, TODOKE_COMPONENT: this.component, TODOKE_QUEUE_URL: this.queue.url },
        permissions: subscriberPermissions(inbox, ops, this.queue),
        maximumConcurrency,
        timeoutSeconds: delivery.timeoutSeconds,
        batchSize: delivery.batchSize,
      },
      child,
    );
    this.alarms?.watchSubscriber(name, reader.function);
    return reader.function;
  }
}

// A linked function may send events, and nothing else.
sst.Linkable.wrap(Todoke, ({ queue, deadLetterQueue, topic, nodes, url }) => ({
  properties: {
    queue: queue.url,
    deadLetterQueue: deadLetterQueue.url,
    undelivered: nodes.undelivered.url,
    topic: topic.arn,
    inbox: nodes.inbox.name,
    ops: nodes.ops.name,
    consumer: nodes.consumer.name,
    sweeper: nodes.sweeper.name,
    ...(nodes.api && { api: nodes.api.name, url }),
  },
  include: [sst.aws.permission(producerPermission(queue))],
}));

const queueSettings = {
  messageRetentionSeconds: daysToSeconds(limits.queueRetentionDays),
  // A customer's KMS key has a policy. If that does not allow SNS, messages are dropped silently.
  sqsManagedSseEnabled: true,
};

let secret: sst.Secret | undefined;

/** The hashes of the dashboard's tokens, made with `todoke token`. All components share them. */
function opsTokens(): sst.Secret {
  secret ??= new sst.Secret("OpsTokens", "[]");
  return secret;
}
