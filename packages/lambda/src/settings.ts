import type { TableKeys } from "@todoke/core/dynamodb/tables";
import { parseRetryPolicy, type RetryPolicy } from "@todoke/core/retrying/policy";
import type { SubscriberName } from "@todoke/core/telemetry/subscriber-names";
import { Resource } from "sst";
import { LINK_PREFIX, type OwnSettings, toInboxLinkName } from "./variables.ts";

// Settings that the SST component, or the local system, passes to the functions as variables.

// In a clone's `infra`, SST gives `process.env` a type that could not be assigned directly.
const variables: NodeJS.Dict<string> = process.env;
const env: { readonly [Name in keyof OwnSettings]?: string | undefined } = variables;
const { TODOKE_RETENTION_DAYS, TODOKE_TABLE_KEYS, TODOKE_COMPONENT, TODOKE_QUEUE_URL } = env;

/** The component's `retentionDays`, which it has validated. */
export const retentionDays = TODOKE_RETENTION_DAYS ? Number(TODOKE_RETENTION_DAYS) : undefined;

/** The key schemas of the function's `tables`. */
export const tableKeys: TableKeys = JSON.parse(TODOKE_TABLE_KEYS || "{}");

/** Part of the key of each receipt in Postgres. */
export const component = TODOKE_COMPONENT ?? "Todoke";

/** The event queue of a subscriber made by `subscribe()`. Other functions have none. */
export const ownQueueUrl = TODOKE_QUEUE_URL || undefined;

/**
 * Finds a linked table's name. A link is a variable, or is in SST's file (`Resource`) if Lambda
 * would refuse it as a variable.
 */
function findLinkedTable(link: string) {
  const variable = process.env[LINK_PREFIX + link];
  if (variable) return JSON.parse(variable).name;
  return env.TODOKE_SUBSCRIBER && link in Resource ? Reflect.get(Resource, link).name : undefined;
}

/** Where a subscriber made by `subscribe()` reports its failures. Other subscribers have no such link. */
export const findSubscriberOpsTable = (): string | undefined => findLinkedTable("TodokeOps");

/** The name and the inbox that `subscribe()` has given this function. Other functions have none. */
export function findSubscribeName(): SubscriberName | undefined {
  const name = env.TODOKE_SUBSCRIBER;
  if (!name) return undefined;
  return { name, inbox: findLinkedTable(toInboxLinkName(name)) };
}

/** A `TopicUse`. Undefined if only this component publishes to the topic. */
export const topicUse = (["shared", "supplied"] as const).find(
  (use) => use === env.TODOKE_TOPIC_USE,
);

/** The `types` of `subscribe()`, as `formatTypesVariable` writes them. */
export const typesVariable = env.TODOKE_TYPES;

/** How far the local sandbox has moved the clock, in milliseconds. It can change with each invocation. */
export const clockAhead = (): number => Number(process.env.TODOKE_CLOCK_AHEAD_MS) || 0;

const statedPolicy = parseRetryPolicy(env.TODOKE_RETRIES);

/** How SQS retries the messages of this function. A subscriber that `subscribe()` has not made has none. */
export const retryPolicy: RetryPolicy | undefined =
  statedPolicy && env.TODOKE_SKIP_DELAYS ? { ...statedPolicy, skipsDelays: true } : statedPolicy;
