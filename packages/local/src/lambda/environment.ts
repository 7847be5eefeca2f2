// Builds the environment variables and SST links that the local functions get, as a deploy would.
import {
  localTableNames,
  ownTables,
  type TableKeys,
  type TableNames,
  type Tables,
} from "@todoke/core/dynamodb/tables";
import { COMPONENT_TYPE } from "@todoke/lambda/linked-queue";
import {
  buildConsumerVariables,
  buildTableKeysVariable,
  type ResourceLinks,
  toLinkVariables,
} from "@todoke/lambda/variables";
import { type App, defaultIdentity } from "../base/app.ts";
import { localCredentials } from "../base/clients.ts";
import type { Sources } from "../base/late-values.ts";
import type { Variables } from "../base/state.ts";
import type { Messaging } from "../engines/queues.ts";
import { METRICS_PATH } from "../faults/gateway.ts";

export { toInboxLinkName } from "@todoke/lambda/variables";

export const buildResourceLinks = (messaging: Messaging, names: TableNames): ResourceLinks => ({
  ProcessedEvents: { name: names.ProcessedEvents },
  Ops: { name: names.Ops },
  TodokeDeadLetters: { name: names.TodokeDeadLetters },
  EventQueue: { url: messaging.events.url },
  DeadLetterQueue: { url: messaging.deadLetters.url, supplied: false },
  Notifications: { arn: messaging.topicArn },
  SubscriptionDeadLetters: { url: messaging.undelivered.url },
});

export const toMessagingSources = (
  component: string,
  { events, deadLetters, undelivered, topicArn }: Messaging,
): Sources => ({
  [`${component}.queue.url`]: events.url,
  [`${component}.queue.arn`]: events.arn,
  [`${component}.deadLetterQueue.url`]: deadLetters.url,
  [`${component}.deadLetterQueue.arn`]: deadLetters.arn,
  [`${component}.undelivered.url`]: undelivered.url,
  [`${component}.undelivered.arn`]: undelivered.arn,
  [`${component}.topic.arn`]: topicArn,
});

export const formatComponentId = ({ identity = defaultIdentity }: Pick<App, "identity">): string =>
  `${identity.name}/${identity.component}`;

/** What SST and Lambda give every function: the app, and where AWS is. */
export const buildAwsVariables = (
  endpoint: string,
  { identity = defaultIdentity }: Pick<App, "identity">,
): Variables => ({
  ...toLinkVariables({ App: { name: identity.name, stage: identity.stage } }),
  AWS_ENDPOINT_URL: endpoint,
  AWS_REGION: identity.region,
  AWS_DEFAULT_REGION: identity.region,
  AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
  AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
  // The sandbox moves the clock. From four minutes of difference on, the SDK would correct it and
  // retry every refused call three times.
  AWS_DISABLE_CLOCK_SKEW_CORRECTION: "true",
});

/** The links and keys of a function's `tables`. */
export function buildTableVariables(tables: Tables): Variables {
  const tableEntries = Object.entries(tables);
  const keys: TableKeys = Object.fromEntries(
    tableEntries.map(([name, { primaryIndex }]) => [
      name,
      [primaryIndex.hashKey, primaryIndex.rangeKey ?? []].flat(),
    ]),
  );
  const links = Object.fromEntries(tableEntries.map(([name]) => [name, { name }]));
  return { ...toLinkVariables(links), ...buildTableKeysVariable(keys) };
}

/** The variables of a consumer that has these tables, for commands, tests and the lab. */
export const buildHandlerEnvironment = (
  messaging: Messaging,
  endpoint: string,
  tables: Tables = ownTables,
  app: Pick<App, "identity" | "retentionDays"> = {},
  names: TableNames = localTableNames,
): Variables => ({
  ...buildAwsVariables(endpoint, app),
  ...buildConsumerVariables({
    links: buildResourceLinks(messaging, names),
    component: formatComponentId(app),
    retentionDays: app.retentionDays,
  }),
  ...buildTableVariables(tables),
});

/**
 * What `link: [component]` gives a function. There is no API function.
 *
 * @param forCommands fields of the link that only commands get. The functions start before the
 * dashboard, so they cannot have them
 */
export function buildComponentLink(
  messaging: Messaging,
  { identity = defaultIdentity }: Pick<App, "identity">,
  names: TableNames = localTableNames,
  forCommands: { readonly url?: string | undefined; readonly localLambda?: string } = {},
): Variables {
  const link = {
    type: COMPONENT_TYPE,
    queue: messaging.events.url,
    deadLetterQueue: messaging.deadLetters.url,
    undelivered: messaging.undelivered.url,
    topic: messaging.topicArn,
    inbox: names.ProcessedEvents,
    ops: names.Ops,
    deadLetters: names.TodokeDeadLetters,
    consumer: "consumer",
    sweeper: "sweeper",
    // The queue's URL is the gateway's, whose port stays the same after a restart.
    localMetrics: new URL(METRICS_PATH, messaging.events.url).href,
    ...forCommands,
  };
  return toLinkVariables({ [identity.component]: link });
}
