import { ownTables, type Tables } from "@todoke/core/dynamodb/tables";
import { COMPONENT_TYPE } from "@todoke/functions/linked-queue";
import { type App, defaultIdentity } from "../base/app.ts";
import { localCredentials } from "../base/clients.ts";
import type { Variables } from "../base/state.ts";
import type { Messaging } from "../engines/messaging.ts";

const messagingLinks = {
  EventQueue: ({ events }: Messaging) => ({ url: events.url }),
  DeadLetterQueue: ({ deadLetters }: Messaging) => ({ url: deadLetters.url }),
  SubscriptionDeadLetters: ({ undelivered }: Messaging) => ({ url: undelivered.url }),
  Notifications: ({ topicArn }: Messaging) => ({ arn: topicArn }),
};

/** The names of Todoke's own links. An app cannot use them for links to its functions. */
export const ownLinks: ReadonlySet<string> = new Set([
  ...Object.keys({ ...ownTables, ...messagingLinks }),
  "TodokeOps",
]);

/** The link name of a subscriber's inbox. */
export const inboxOf = (subscriber: string): string => `${subscriber}Inbox`;

/**
 * The variables that SST and Lambda give a deployed handler: its links, and where AWS is. Handlers
 * read nothing else, so the same code runs locally and on AWS.
 */
export function handlerEnvironment(
  messaging: Messaging,
  endpoint: string,
  tables: Tables = ownTables,
  { identity = defaultIdentity, retentionDays }: Pick<App, "identity" | "retentionDays"> = {},
): Variables {
  const links = {
    App: { name: identity.name, stage: identity.stage },
    ...Object.fromEntries(Object.keys(tables).map((name) => [name, { name }])),
    ...Object.fromEntries(
      Object.entries(messagingLinks).map(([name, of]) => [name, of(messaging)]),
    ),
  };
  const keys = Object.entries(tables).map(([name, { primaryIndex }]) => [
    name,
    [primaryIndex.hashKey, primaryIndex.rangeKey ?? []].flat(),
  ]);
  return {
    ...Object.fromEntries(
      Object.entries(links).map(([name, value]) => [`SST_RESOURCE_${name}`, JSON.stringify(value)]),
    ),
    TODOKE_COMPONENT: `${identity.name}/${identity.component}`,
    TODOKE_TABLE_KEYS: JSON.stringify(Object.fromEntries(keys)),
    ...(retentionDays !== undefined && { TODOKE_RETENTION_DAYS: String(retentionDays) }),
    AWS_ENDPOINT_URL: endpoint,
    AWS_REGION: identity.region,
    AWS_DEFAULT_REGION: identity.region,
    AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
    // The sandbox moves the clock. From four minutes of difference on, the SDK would correct it and
    // retry every refused call three times.
    AWS_DISABLE_CLOCK_SKEW_CORRECTION: "true",
  };
}

/**
 * What `link: [component]` gives a function. There is no API function.
 *
 * @param url of the dashboard, which starts after the functions. Only commands get it.
 */
export function componentLink(
  messaging: Messaging,
  { identity = defaultIdentity }: Pick<App, "identity">,
  url?: string,
): Variables {
  const link = {
    type: COMPONENT_TYPE,
    queue: messaging.events.url,
    deadLetterQueue: messaging.deadLetters.url,
    undelivered: messaging.undelivered.url,
    topic: messaging.topicArn,
    inbox: "ProcessedEvents",
    ops: "Ops",
    deadLetters: "TodokeDeadLetters",
    consumer: "consumer",
    sweeper: "sweeper",
    url,
  };
  return { [`SST_RESOURCE_${identity.component}`]: JSON.stringify(link) };
}
