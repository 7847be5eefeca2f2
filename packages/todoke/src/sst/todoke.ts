import type { InCall } from "@todoke/core/base/in-call";
import { limits } from "@todoke/core/base/limits";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { kinds } from "@todoke/core/ops/kinds";
import { deliveryOf, hasQuickRetries } from "@todoke/core/subscriber/delivery";
import { filterPolicyOf, typesTagOf } from "@todoke/core/subscriber/filter";
import type { TopicUse } from "@todoke/core/telemetry/probe";
import {
  apiVariables,
  consumerVariables,
  OWN_LINKS,
  subscriberVariables,
  sweeperVariables,
} from "@todoke/functions/variables";
import type { AlertSettings } from "@todoke/sweeper/alerts/settings";
import { functionsOf } from "../args/function-names.ts";
import { TRANSFORM_OF_COMPONENT } from "../args/mistakes.ts";
import { API_TIMEOUT_SECONDS } from "../args/settings.ts";
import { type Alarms, createAlarms } from "./alarms.ts";
import type {
  TodokeAlertsArgs,
  TodokeArgs,
  TodokeDashboardArgs,
  TodokeSubscriberArgs,
  TodokeTransform,
} from "./args.ts";
import {
  checkAlertTopic,
  checkArgs,
  checkQueue,
  checkSubscriber,
  warn,
  warnOfSharedTopic,
} from "./checks.ts";
import { createChildTransformation } from "./children.ts";
import { createFunction, createScheduledFunction, transformFunction } from "./create-function.ts";
import { warnOfRegionWithoutUrls } from "./function-urls.ts";
import { onLambda, ownCode, ownHandler, ownPage } from "./functions.ts";
import { watchGlobalTransforms } from "./global-transforms.ts";
import { createPartOptions, type PartOptions, warnOfDistantInbox } from "./part-options.ts";
import {
  apiPermissions,
  consumerPermissions,
  producerPermissions,
  queuePolicy,
  type SubscriberStorage,
  subscriberInboxPolicy,
  subscriberPermissions,
  sweeperPermissions,
} from "./permissions.ts";
import { createPreflight, type Preflight } from "./preflight.ts";
import { createReader, type QueueFunction } from "./reader.ts";
import { reserveName } from "./reserved-names.ts";
import { retriesOf } from "./retries.ts";
import { checkRoute, warnOfUnreadRoutes } from "./routes.ts";
import {
  checkKeyForSns,
  checkQueueTypes,
  createQueue,
  createTable,
  createTopic,
} from "./storage.ts";
import { removeDependenciesOfUrn } from "./tree.ts";

export type { AllowUndefined, InCall, OrInCall } from "@todoke/core/base/in-call";
export type {
  TodokeAlertsArgs,
  TodokeArgs,
  TodokeDashboardArgs,
  TodokeSubscriberArgs,
  TodokeTransform,
};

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
  /** Holds a copy of each open dead letter. */
  readonly deadLetterQueue: sst.aws.Queue;
  /** Notifications are published here. */
  readonly topic: sst.aws.SnsTopic;
  /** The dashboard's URL. Undefined with `dashboard: false`. */
  readonly url: $util.Output<string> | undefined;
  /** Alarms are published here. Undefined without `onCall`. */
  readonly alarmTopic: sst.aws.SnsTopic | undefined;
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
  private readonly quickRetries: boolean;
  private readonly fifo: boolean;
  private readonly suppliedTopic: sst.aws.SnsTopic | undefined;
  private readonly preflight: Preflight;
  private readonly partOptions: PartOptions;
  /** Undefined without `onCall`. */
  private readonly alarms: Alarms | undefined;
  private readonly undeliveredPolicy: aws.sqs.QueuePolicy;
  /** Those that `subscribe` has made. */
  private readonly subscriptions: aws.sns.TopicSubscription[] = [];
  private readonly subscriberStorage: SubscriberStorage[] = [];

  constructor(name: string, args: TodokeArgs<undefined>, opts?: $util.ComponentResourceOptions);
  constructor(name: string, args: TodokeArgs, opts?: $util.ComponentResourceOptions);
  constructor(name: string, args: TodokeArgs<undefined>, opts?: $util.ComponentResourceOptions) {
    checkArgs(name, args);
    const inputs = {};
    const transformations = [...(opts?.transformations ?? []), createChildTransformation()];
    const preflight = createPreflight();
    super(Todoke.__pulumiType, name, inputs, preflight.hold({ ...opts, transformations }));
    if (Object.keys(inputs).length > 0) warn(`${name}: ${TRANSFORM_OF_COMPONENT}`);
    removeDependenciesOfUrn(this);
    const skippedTransformFault = watchGlobalTransforms();
    const { fifo = false, tables = [], dashboard = {}, onCall = [], retentionDays } = args;
    const component = `${$app.name}/${name}`;
    const child = { parent: this };
    const partOptions = createPartOptions(name, this, opts);
    const { ofChild } = partOptions;
    const { transform = {}, alerts, quickRetries = true } = args;
    const subscriptions = this.subscriptions;
    const hasOnCall = !Array.isArray(onCall) || onCall.length > 0;
    for (const one of functionsOf(name, Boolean(dashboard))) reserveName(one, this);
    if (dashboard) warnOfRegionWithoutUrls(name, this);

    const deadLetterQueue =
      args.deadLetterQueue ??
      createQueue(
        `${name}DeadLetterQueue`,
        { fifo, transform: transform.deadLetterQueue },
        ofChild,
      );
    const queue =
      args.queue ??
      createQueue(
        `${name}Queue`,
        {
          // No content-based deduplication: two events may have equal bodies.
          fifo,
          visibilityTimeout: `${limits.visibilitySeconds} seconds`,
          dlq: { queue: deadLetterQueue.arn, retry: limits.maxReceives },
          transform: transform.queue,
        },
        ofChild,
      );
    const topic =
      args.topic ?? createTopic(`${name}Topic`, { fifo, transform: transform.topic }, ofChild);
    const undelivered = createQueue(
      `${name}Undelivered`,
      { fifo, transform: transform.undelivered },
      ofChild,
    );
    const undeliveredPolicy = new aws.sqs.QueuePolicy(
      `${name}UndeliveredPolicy`,
      { queueUrl: undelivered.url, policy: queuePolicy(undelivered, topic) },
      child,
    );
    checkQueue(name, args, queue, topic);
    checkKeyForSns(name, undelivered, preflight);
    if (args.deadLetterQueue && !args.queue) {
      const { fifoQueue } = deadLetterQueue.nodes.queue;
      checkQueueTypes(`${name}Queue`, [queue, fifo], [deadLetterQueue, fifoQueue], preflight);
    }
    warnOfSharedTopic(name, topic);
    if (args.topic) suppliedTopics.add(topic);
    if (alerts?.topic) checkAlertTopic(name, alerts.topic, topic);
    const inbox =
      args.inbox ??
      createTable(`${name}Inbox`, ownTables.ProcessedEvents, transform.inbox, ofChild);
    const ops = createTable(`${name}Ops`, ownTables.Ops, transform.ops, ofChild);
    const deadLetters = createTable(
      `${name}DeadLetterRows`,
      ownTables.TodokeDeadLetters,
      transform.deadLetters,
      ofChild,
    );
    const resources = { inbox, ops, deadLetters, queue, deadLetterQueue, undelivered, topic };

    const links = {
      ProcessedEvents: { name: inbox.name },
      Ops: { name: ops.name },
      TodokeDeadLetters: { name: deadLetters.name },
      EventQueue: { url: queue.url },
      DeadLetterQueue: { url: deadLetterQueue.url, supplied: args.deadLetterQueue !== undefined },
      Notifications: { arn: topic.arn },
      SubscriptionDeadLetters: { url: undelivered.url },
    };
    const consumer = createConsumer();
    const TodokeConsumer = {
      name: consumer.function.name,
      mapping: consumer.mapping.id,
      ...(consumer.isLive && { live: true }),
    };
    // Read late, when the app has called `subscribe`.
    const subscribers = consumer.function.arn.apply(() => this.subscriberStorage);
    const api = dashboard ? createApi(dashboard) : undefined;
    const sweeper = createSweeper();
    preflight.refuse(skippedTransformFault());

    this.component = component;
    this.quickRetries = quickRetries;
    this.fifo = fifo;
    this.suppliedTopic = args.topic;
    this.preflight = preflight;
    this.partOptions = partOptions;
    this.undeliveredPolicy = undeliveredPolicy;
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
    this.alarms = hasOnCall ? createAlarms(name, this, onCall, quickRetries, ofChild) : undefined;
    this.alarmTopic = this.alarms?.topic;
    this.registerOutputs({ _hint: this.url });
    // `todoke check` finds components with `sst shell`, which leaves out those that have a parent.
    if (opts?.parent) {
      const properties = { ...propertiesOf(this), type: "todoke.index.Todoke", name };
      new sst.Linkable(`${name}Todoke`, { properties });
    }

    function createConsumer(): QueueFunction {
      const retries = retriesOf(queue, () => quickRetries);
      // Read late, when the app has created its other components.
      const topicUse = topic.arn.apply((): TopicUse | undefined => {
        if (args.topic) return "supplied";
        return suppliedTopics.has(topic) ? "shared" : undefined;
      });
      return createReader(
        `${name}Consumer`,
        {
          queue,
          reader: args.consumer,
          tables,
          variables: $output({ links, retentionDays, component, retries, topicUse }).apply(
            consumerVariables,
          ),
          ownLinks: OWN_LINKS.consumer,
          permissions: consumerPermissions(resources),
          maximumConcurrency: args.maximumConcurrency,
          timeoutSeconds: limits.consumerTimeoutSeconds,
          batchSize: limits.batchSize,
          transform: transform.consumer,
          // The queue may already hold events, and SNS drops what it cannot deliver or dead-letter.
          startAfter: () => [undeliveredPolicy, ...subscriptions],
        },
        child,
      );
    }

    // Sweeper and API are never live. When `sst dev` has stopped, they still publish what is pending,
    // store dead letters before SQS deletes them, and show the state.
    function createSweeper(): $util.Output<sst.aws.Function> {
      const [sweeperArgs, sweeperOpts] = transformFunction(
        `${name}SweeperHandler`,
        {
          ...onLambda,
          handler: ownHandler("sweeper"),
          timeout: `${limits.sweeperTimeoutSeconds} seconds`,
          // The next run does the work of a failed one. By default Lambda would keep throttled
          // runs for six hours and then start them all together.
          retries: 0,
        },
        child,
        transform.sweeper,
      );
      const environment = $output({
        links: { ...links, TodokeConsumer },
        retentionDays,
        alerts: alerts && alertSettings(alerts),
      }).apply((facts) => ({
        ...sweeperVariables(facts),
        // Its metrics would be most of the cost of a forgotten stage.
        ...($dev && !hasOnCall && { POWERTOOLS_METRICS_DISABLED: "true" }),
      }));
      return createScheduledFunction(`${name}Sweeper`, sweeperArgs, sweeperOpts, {
        ...ownCode,
        environment,
        ownLinks: OWN_LINKS.sweeper,
        transform: { ...ownCode.transform, eventInvokeConfig: { maximumEventAgeInSeconds: 60 } },
        link: alerts?.slack && [alerts.slack],
        permissions: sweeperPermissions(resources, consumer, subscribers, alerts?.topic),
      });
    }

    function alertSettings({ slack, topic, language, timeZone }: TodokeAlertsArgs<undefined>) {
      return {
        name: `${$app.name} ${$app.stage} ${name}`,
        language,
        timeZone,
        url: api?.url,
        slackSecret: slack?.name,
        topicArn: topic?.arn,
      } satisfies { [Key in keyof AlertSettings]: $util.Input<AlertSettings[Key]> };
    }

    /** One function serves the page and the API, so no CORS is needed. */
    function createApi({
      router,
      jwt,
      readOnly = false,
      page,
    }: TodokeDashboardArgs<undefined>): sst.aws.Function {
      const settings = $jsonStringify({
        authentication: jwt ? "jwt" : "token",
        component: name,
        jwt,
        readOnly,
        logGroup: consumer.function.nodes.logGroup.apply((group) => group?.name),
      });
      const route = router ?? { instance: createRouter() };
      const checked = $output(router ? checkRoute(name, router, consumer.function.arn) : undefined);
      // SST adds the route only when this value is known.
      const readTimeout = checked.apply(() => "30 seconds" as const);
      const [apiArgs, apiOpts] = transformFunction(
        `${name}Api`,
        {
          ...onLambda,
          handler: ownHandler("api"),
          _skipHint: true,
          timeout: `${API_TIMEOUT_SECONDS} seconds`,
          // SST's default allows every origin.
          url: { cors: false, ...(route && { router: { ...route, readTimeout } }) },
        },
        child,
        transform.api,
      );
      const facts = {
        links: { ...links, TodokeConsumer, ApiSettings: { settings } },
        retentionDays,
      };
      const needs = {
        ...ownCode,
        copyFiles: [{ from: page ?? ownPage(), to: "page" }],
        link: [opsTokens()],
        environment: $output(facts).apply(apiVariables),
        ownLinks: OWN_LINKS.api,
        permissions: apiPermissions(resources, consumer, subscribers, tables),
      };
      const created = createFunction(`${name}Api`, apiArgs, apiOpts, needs);
      if (router) created.url.apply((url) => warnOfUnreadRoutes(name, router.instance, url));
      return created;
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
   * Subscribe a function made with `createSubscriber`. It gets its own queue and its own inbox.
   * `createSubscriber` takes that inbox and this name, unless you pass others. A notification that
   * keeps failing is stored as undelivered.
   *
   * Await nothing slow between `new Todoke` and this call. A subscriber that is declared after the
   * consumer is deployed can miss the first events, and the sweeper gets no permission for its keys.
   *
   * Other kinds of subscribers use `topic`.
   *
   * @param name The name of the subscriber. No other subscriber or function of the app may have it.
   * @param args The function, its event types, its tables, its timeout and its retries.
   *
   * @example
   *
   * ```ts title="sst.config.ts"
   * invoices.subscribe("Mail", { handler: "src/mail.handler" });
   * ```
   */
  subscribe<Use extends string = "call">(
    name: string,
    args: TodokeSubscriberArgs<InCall<NoInfer<Use>, undefined>>,
  ): sst.aws.Function {
    const options = checkSubscriber(name, args);
    const {
      tables = [],
      maximumConcurrency,
      timeout,
      maxAttempts,
      quickRetries,
      types: _,
      inbox: given,
      ...rest
    } = args;
    const { queue: queueTransform, inbox: inboxTransform, ...transform } = args.transform ?? {};
    const delivery = deliveryOf(options);
    const { types } = options;
    const child = { parent: this };
    const { ops, undelivered, sweeper, api } = this.nodes;
    const { ofChild, ofSubscriberInbox } = this.partOptions;
    const { preflight } = this;
    const ofInbox = (part: string) => preflight.hold(ofSubscriberInbox(part));
    reserveName(name, this);
    const inbox = given ?? createTable(`${name}Inbox`, subscriberInbox, inboxTransform, ofInbox);
    const queue = createQueue(
      `${name}Queue`,
      {
        fifo: this.topic.nodes.topic.fifoTopic.apply((fifo = false) => fifo),
        visibilityTimeout: `${delivery.visibilitySeconds} seconds`,
        dlq: { queue: undelivered.arn, retry: delivery.maxAttempts },
        // The dashboard reads the subscriber's name, inbox and timeout from the tags, and whether it
        // has a filter. Sweeper and API may send to the queues that name their Ops table.
        tags: {
          "todoke:subscriber": name,
          "todoke:inbox": inbox.name,
          "todoke:ops": ops.name,
          ...(timeout && { "todoke:timeout": String(delivery.timeoutSeconds) }),
          ...(types && { "todoke:types": typesTagOf(types) }),
        },
        transform: queueTransform,
      },
      ofChild,
    );
    checkKeyForSns(name, queue, preflight);
    if (this.suppliedTopic) {
      const { fifoTopic } = this.suppliedTopic.nodes.topic;
      checkQueueTypes(`${name}Queue`, [queue, fifoTopic], [undelivered, this.fifo], preflight);
    }
    if (!given) warnOfDistantInbox(name, inbox, queue);

    // SNS may send to both queues before the subscription exists, and that exists before the consumer
    // starts. So none of these may depend on the sweeper or the API, which depend on the consumer.
    const policy = new aws.sqs.QueuePolicy(
      `${name}QueuePolicy`,
      { queueUrl: queue.url, policy: queuePolicy(queue, this.topic) },
      child,
    );
    const subscription = new aws.sns.TopicSubscription(
      `${name}Subscription`,
      {
        topic: this.topic.arn,
        protocol: "sqs",
        endpoint: queue.arn,
        redrivePolicy: $jsonStringify({ deadLetterTargetArn: undelivered.arn }),
        ...(types && { filterPolicy: filterPolicyOf(types) }),
      },
      { ...child, dependsOn: [policy, this.undeliveredPolicy] },
    );
    this.subscriptions.push(subscription);
    this.subscriberStorage.push({ queue, inbox });

    // The sweeper and the API already exist, with their roles and variables. So a policy on the
    // inbox gives them access, and an item in Ops names it.
    const sweeperRole = { arn: sweeper.nodes.function.role };
    const apiRole = api && { arn: api.nodes.function.role };
    const inboxPolicy = new aws.dynamodb.ResourcePolicy(
      `${name}InboxPolicy`,
      { resourceArn: inbox.arn, policy: subscriberInboxPolicy(inbox, sweeperRole, apiRole) },
      child,
    );
    const item = $jsonStringify({ kind: { S: kinds.subscriberInbox.kind }, id: { S: inbox.name } });
    new aws.dynamodb.TableItem(
      `${name}InboxItem`,
      { tableName: ops.name, ...ownTables.Ops.primaryIndex, item },
      { ...child, dependsOn: inboxPolicy },
    );

    const variables = $output({
      links: { TodokeOps: { name: ops.name } },
      name,
      inbox: inbox.name,
      component: this.component,
      queueUrl: this.queue.url,
      retries: retriesOf(queue, (receives) =>
        hasQuickRetries(options, this.quickRetries, receives),
      ),
    }).apply((facts) => subscriberVariables({ ...facts, types }));
    const reader = createReader(
      name,
      {
        queue,
        reader: { ...rest, transform },
        tables,
        variables,
        ownLinks: OWN_LINKS.subscriber,
        permissions: subscriberPermissions({ inbox, ops, queue: this.queue, undelivered }),
        maximumConcurrency,
        timeoutSeconds: delivery.timeoutSeconds,
        batchSize: delivery.batchSize,
        keepsRuntime: rest.runtime !== undefined,
      },
      child,
    );
    this.alarms?.watchSubscriber(name, {
      function: reader.function,
      queue,
      retrySeconds: delivery.visibilitySeconds,
    });
    return reader.function;
  }
}

const propertiesOf = ({ queue, deadLetterQueue, topic, alarmTopic, nodes, url }: Todoke) => ({
  queue: queue.url,
  deadLetterQueue: deadLetterQueue.url,
  undelivered: nodes.undelivered.url,
  topic: topic.arn,
  inbox: nodes.inbox.name,
  ops: nodes.ops.name,
  deadLetters: nodes.deadLetters.name,
  consumer: nodes.consumer.name,
  sweeper: nodes.sweeper.name,
  ...(nodes.api && { api: nodes.api.name, url }),
  ...(alarmTopic && { alarmTopic: alarmTopic.arn }),
});

// A linked function may send events, and nothing else.
sst.Linkable.wrap(Todoke, (todoke) => ({
  properties: propertiesOf(todoke),
  include: producerPermissions(todoke.queue).map(sst.aws.permission),
}));

/** The topics that the app has passed to a component. */
const suppliedTopics = new WeakSet<sst.aws.SnsTopic>();

let secret: sst.Secret | undefined;

/** The hashes of the dashboard's tokens, made with `todoke token`. All components share them. */
function opsTokens(): sst.Secret {
  secret ??= new sst.Secret("OpsTokens", "[]");
  return secret;
}
