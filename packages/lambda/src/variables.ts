// Todoke's own variables in each function. A deploy and the local system both write them with this
// file, and settings.ts reads them.
import type { TableKeys } from "@todoke/core/dynamodb/tables";
import { formatRetryPolicy, type RetryPolicy } from "@todoke/core/retrying/policy";
import { formatTypesVariable } from "@todoke/core/subscriber/filter";
import type { TopicUse } from "@todoke/core/telemetry/probe";
import type { AlertSettings } from "@todoke/sweeper/alerts/settings";

export type Variables = Record<string, string>;

/** The tables, queues and topic of a component. */
export interface ResourceLinks {
  ProcessedEvents: { name: string };
  Ops: { name: string };
  TodokeDeadLetters: { name: string };
  EventQueue: { url: string };
  /** `supplied`: the app has made this queue, and may share it. */
  DeadLetterQueue: { url: string; supplied?: boolean };
  Notifications: { arn: string };
  SubscriptionDeadLetters: { url: string };
}

/** What Todoke's code finds in `Resource`. */
export interface OwnLinks extends ResourceLinks {
  TodokeConsumer: { name: string; mapping: string; live?: boolean };
  ApiSettings: { settings: string };
  TodokeOps: { name: string };
}

const RESOURCES = [
  "ProcessedEvents",
  "Ops",
  "TodokeDeadLetters",
  "EventQueue",
  "DeadLetterQueue",
  "Notifications",
  "SubscriptionDeadLetters",
] as const;

/** The links of each function. A link of the app with such a name would hide Todoke's. */
export const OWN_LINKS = {
  consumer: RESOURCES,
  sweeper: [...RESOURCES, "TodokeConsumer"],
  api: [...RESOURCES, "TodokeConsumer", "ApiSettings"],
  subscriber: ["TodokeOps"],
} as const satisfies Record<string, readonly (keyof OwnLinks)[]>;

type LinksOf<Kind extends keyof typeof OWN_LINKS> = Pick<
  OwnLinks,
  (typeof OWN_LINKS)[Kind][number]
>;

export interface OwnSettings {
  /** `APP/NAME` */
  readonly TODOKE_COMPONENT?: string;
  readonly TODOKE_RETENTION_DAYS?: string;
  readonly TODOKE_RETRIES?: string;
  /** Only with `todoke start --once`. */
  readonly TODOKE_SKIP_DELAYS?: string;
  readonly TODOKE_TABLE_KEYS?: string;
  readonly TODOKE_QUEUE_URL?: string;
  readonly TODOKE_TYPES?: string;
  /** The name that was passed to `subscribe`. */
  readonly TODOKE_SUBSCRIBER?: string;
  readonly TODOKE_TOPIC_USE?: string;
  readonly TODOKE_ALERTS?: string;
}

export const LINK_PREFIX = "SST_RESOURCE_";

/**
 * Links as variables, in the form that `sst.Linkable.env` documents. They grant no permission.
 * Real links would not work: SST refuses two of one name, and each component has its own `Ops`.
 */
export const toLinkVariables = (links: object): Variables =>
  Object.fromEntries(
    Object.entries(links).map(([name, value]) => [LINK_PREFIX + name, JSON.stringify(value)]),
  );

const buildVariables = (links: object, settings: OwnSettings): Variables => ({
  ...toLinkVariables(links),
  ...settings,
});

interface ComponentFacts<Kind extends keyof typeof OWN_LINKS> {
  readonly links: LinksOf<Kind>;
  readonly retentionDays?: number | undefined;
}

const toRetentionSettings = (days: number | undefined): OwnSettings =>
  days === undefined ? {} : { TODOKE_RETENTION_DAYS: String(days) };

/** The settings of a function that reads a queue: the consumer or a subscriber. */
interface ReaderFacts {
  /** `APP/NAME` */
  readonly component: string;
  readonly retries?: RetryPolicy | undefined;
}

const toReaderSettings = ({ component, retries }: ReaderFacts): OwnSettings => ({
  TODOKE_COMPONENT: component,
  ...(retries && { TODOKE_RETRIES: formatRetryPolicy(retries) }),
  ...(retries?.skipsDelays && { TODOKE_SKIP_DELAYS: "true" }),
});

interface ConsumerFacts extends ComponentFacts<"consumer">, ReaderFacts {
  readonly topicUse?: TopicUse | undefined;
}

export const buildConsumerVariables = (facts: ConsumerFacts): Variables =>
  buildVariables(facts.links, {
    ...toRetentionSettings(facts.retentionDays),
    ...toReaderSettings(facts),
    ...(facts.topicUse && { TODOKE_TOPIC_USE: facts.topicUse }),
  });

export const buildSweeperVariables = ({
  links,
  retentionDays,
  alerts,
}: ComponentFacts<"sweeper"> & { readonly alerts?: AlertSettings | undefined }): Variables =>
  buildVariables(links, {
    ...toRetentionSettings(retentionDays),
    ...(alerts && { TODOKE_ALERTS: JSON.stringify(alerts) }),
  });

export const buildApiVariables = ({ links, retentionDays }: ComponentFacts<"api">): Variables =>
  buildVariables(links, toRetentionSettings(retentionDays));

/** The link name of a subscriber's inbox. */
export const toInboxLinkName = (subscriber: string): string => `${subscriber}Inbox`;

interface SubscriberFacts extends ReaderFacts {
  readonly links: LinksOf<"subscriber">;
  readonly name: string;
  /** The table's name. */
  readonly inbox: string;
  /** The URL of the event queue. */
  readonly queueUrl: string;
  readonly types?: readonly string[] | undefined;
}

export function buildSubscriberVariables(facts: SubscriberFacts): Variables {
  const { links, name, inbox, queueUrl, types } = facts;
  return buildVariables(
    { [toInboxLinkName(name)]: { name: inbox }, ...links },
    {
      ...toReaderSettings(facts),
      TODOKE_QUEUE_URL: queueUrl,
      TODOKE_SUBSCRIBER: name,
      ...(types && { TODOKE_TYPES: formatTypesVariable(inbox, types) }),
    },
  );
}

/** @param keys of the function's `tables`, by table name */
export const buildTableKeysVariable = (keys: TableKeys): Variables =>
  buildVariables({}, { TODOKE_TABLE_KEYS: JSON.stringify(keys) });
