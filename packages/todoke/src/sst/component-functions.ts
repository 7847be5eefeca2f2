// The three functions of one component: the app's consumer, the sweeper and the dashboard's API.
//
// Sweeper and API always run on Lambda, also under `sst dev`. When `sst dev` has stopped, they still
// publish what is pending, store dead letters before SQS deletes them, and show the state.
import { limits } from "@todoke/core/base/limits";
import {
  buildApiVariables,
  buildConsumerVariables,
  buildSweeperVariables,
  OWN_LINKS,
} from "@todoke/lambda/variables";
import type { AlertSettings } from "@todoke/sweeper/alerts/settings";
import { API_TIMEOUT_SECONDS } from "../args/settings.ts";
import type { TodokeAlertsArgs, TodokeDashboardArgs } from "./args.ts";
import {
  type Component,
  findTopicUse,
  type Messaging,
  type OwnTables,
} from "./component-storage.ts";
import { createFunction, createScheduledFunction, transformFunction } from "./create-function.ts";
import { onLambda, ownCode, resolveOwnHandler, resolveOwnPage } from "./functions.ts";
import {
  buildApiPermissions,
  buildConsumerPermissions,
  buildSweeperPermissions,
  type SubscriberStorage,
} from "./permissions.ts";
import { createReader, type QueueFunction } from "./reader.ts";
import { deriveRetryPolicy } from "./retries.ts";
import { checkRoute, warnOfUnreadRoutes } from "./routes.ts";

type Storage = Messaging & OwnTables;

/** What the sweeper and the API watch and operate. */
interface Operated {
  readonly storage: Storage;
  readonly consumer: QueueFunction;
  readonly subscribers: $util.Output<SubscriberStorage[]>;
}

interface ConsumerOptions {
  /** The component's name in the receipts of Postgres. */
  readonly receiptScope: string;
  readonly quickRetries: boolean;
  /** Each later call of `subscribe` adds to this list. */
  readonly subscriptions: readonly aws.sns.TopicSubscription[];
}

export function createConsumer(
  component: Component,
  storage: Storage,
  { receiptScope, quickRetries, subscriptions }: ConsumerOptions,
): QueueFunction {
  const { name, args, parent, lossCheck } = component;
  const { tables = [], transform = {}, retentionDays } = args;
  const { queue, topic, undeliveredPolicy } = storage;
  const variables = $output({
    links: buildStorageLinks(component, storage),
    retentionDays,
    component: receiptScope,
    retries: deriveRetryPolicy(queue, () => quickRetries),
    topicUse: findTopicUse(component, topic),
  }).apply(buildConsumerVariables);
  return createReader(
    `${name}Consumer`,
    {
      queue,
      reader: args.consumer,
      tables,
      variables,
      inboxCheck: lossCheck?.watchInbox(`${name}Consumer`, parent, storage.inbox),
      ownLinks: OWN_LINKS.consumer,
      permissions: buildConsumerPermissions(storage),
      maximumConcurrency: args.maximumConcurrency,
      timeoutSeconds: limits.consumerTimeoutSeconds,
      batchSize: limits.batchSize,
      transform: transform.consumer,
      // The queue may already hold events, and SNS drops what it cannot deliver or dead-letter.
      startAfter: () => [undeliveredPolicy, ...subscriptions],
    },
    { parent },
  );
}

interface SweeperOptions {
  /** For the links in alerts. Undefined without a dashboard. */
  readonly dashboardUrl: $util.Output<string> | undefined;
  readonly hasOnCall: boolean;
}

export function createSweeper(
  component: Component,
  operated: Operated,
  { dashboardUrl, hasOnCall }: SweeperOptions,
): $util.Output<sst.aws.Function> {
  const { name, args, parent } = component;
  const { transform = {}, retentionDays, alerts } = args;
  const { storage, consumer, subscribers } = operated;
  const [sweeperArgs, sweeperOpts] = transformFunction(
    `${name}SweeperHandler`,
    {
      ...onLambda,
      handler: resolveOwnHandler("sweeper"),
      timeout: `${limits.sweeperTimeoutSeconds} seconds`,
      // The next run does the work of a failed one. By default Lambda would keep throttled
      // runs for six hours and then start them all together.
      retries: 0,
    },
    { parent },
    transform.sweeper,
  );
  const environment = $output({
    links: buildOperatedLinks(component, operated),
    retentionDays,
    alerts: alerts && buildAlertSettings(name, alerts, dashboardUrl),
  }).apply((settings) => ({
    ...buildSweeperVariables(settings),
    // The sweeper's metrics would be most of the cost of a forgotten stage.
    ...($dev && !hasOnCall && { POWERTOOLS_METRICS_DISABLED: "true" }),
  }));
  return createScheduledFunction(`${name}Sweeper`, sweeperArgs, sweeperOpts, {
    ...ownCode,
    environment,
    ownLinks: OWN_LINKS.sweeper,
    transform: { ...ownCode.transform, eventInvokeConfig: { maximumEventAgeInSeconds: 60 } },
    link: alerts?.slack && [alerts.slack],
    permissions: buildSweeperPermissions(storage, consumer, subscribers, alerts?.topic),
  });
}

function buildAlertSettings(
  name: string,
  { slack, topic, language, timeZone }: TodokeAlertsArgs<undefined>,
  url: $util.Output<string> | undefined,
) {
  return {
    name: `${$app.name} ${$app.stage} ${name}`,
    language,
    timeZone,
    url,
    slackSecret: slack?.name,
    topicArn: topic?.arn,
  } satisfies { [Key in keyof AlertSettings]: $util.Input<AlertSettings[Key]> };
}

/** One function serves the page and the API, so no CORS is needed. */
export function createApi(
  component: Component,
  operated: Operated,
  { router, jwt, readOnly = false, page }: TodokeDashboardArgs<undefined>,
): sst.aws.Function {
  const { name, args, parent } = component;
  const { tables = [], transform = {}, retentionDays } = args;
  const { storage, consumer, subscribers } = operated;
  const settings = $jsonStringify({
    authentication: jwt ? "jwt" : "token",
    component: name,
    jwt,
    readOnly,
    logGroup: consumer.function.nodes.logGroup.apply((group) => group?.name),
  });
  const route = router ?? { instance: createRouter(component) };
  const routeCheck = $output(router ? checkRoute(name, router, consumer.function.arn) : undefined);
  // SST adds the route only when this value is known, so the route waits for its check.
  const readTimeout = routeCheck.apply(() => "30 seconds" as const);
  const [apiArgs, apiOpts] = transformFunction(
    `${name}Api`,
    {
      ...onLambda,
      handler: resolveOwnHandler("api"),
      _skipHint: true,
      timeout: `${API_TIMEOUT_SECONDS} seconds`,
      // SST's default allows every origin.
      url: { cors: false, ...(route && { router: { ...route, readTimeout } }) },
    },
    { parent },
    transform.api,
  );
  const links = { ...buildOperatedLinks(component, operated), ApiSettings: { settings } };
  const api = createFunction(`${name}Api`, apiArgs, apiOpts, {
    ...ownCode,
    copyFiles: [{ from: page ?? resolveOwnPage(), to: "page" }],
    link: [getOrCreateTokenSecret()],
    environment: $output({ links, retentionDays }).apply(buildApiVariables),
    ownLinks: OWN_LINKS.api,
    permissions: buildApiPermissions(storage, consumer, subscribers, tables),
  });
  if (router) api.url.apply((url) => warnOfUnreadRoutes(name, router.instance, url));
  return api;
}

function createRouter({ name, parent }: Component): sst.aws.Router {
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
    { parent },
  );
}

let tokenSecret: sst.Secret | undefined;

/** The hashes of the dashboard's tokens, made with `todoke token`. All components share them. */
function getOrCreateTokenSecret(): sst.Secret {
  tokenSecret ??= new sst.Secret("OpsTokens", "[]");
  return tokenSecret;
}

/** How a function finds the tables, the queues and the topic. */
const buildStorageLinks = ({ args }: Component, storage: Storage) => ({
  ProcessedEvents: { name: storage.inbox.name },
  Ops: { name: storage.ops.name },
  TodokeDeadLetters: { name: storage.deadLetters.name },
  EventQueue: { url: storage.queue.url },
  DeadLetterQueue: {
    url: storage.deadLetterQueue.url,
    supplied: args.deadLetterQueue !== undefined,
  },
  Notifications: { arn: storage.topic.arn },
  SubscriptionDeadLetters: { url: storage.undelivered.url },
});

/** The sweeper and the API must also find the consumer. */
const buildOperatedLinks = (component: Component, { storage, consumer }: Operated) => ({
  ...buildStorageLinks(component, storage),
  TodokeConsumer: {
    name: consumer.function.name,
    mapping: consumer.mapping.id,
    ...(consumer.isLive && { live: true }),
  },
});
