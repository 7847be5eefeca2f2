// Each function gets only what a deploy gives it, so a missing link fails here too.
import type { TableNames, Tables } from "@todoke/core/dynamodb/tables";
import type { RetryPolicy } from "@todoke/core/retrying/policy";
import {
  buildConsumerVariables,
  buildSubscriberVariables,
  buildSweeperVariables,
} from "@todoke/lambda/variables";
import type { AlertSettings } from "@todoke/sweeper/alerts/settings";
import { type Component, defaultIdentity } from "../base/app.ts";
import type { Variables } from "../base/state.ts";
import type { Messaging } from "../engines/queues.ts";
import {
  buildResourceLinks,
  buildTableVariables,
  formatComponentId,
  toInboxLinkName,
} from "./environment.ts";
import { consumerLink } from "./lambda-api.ts";

interface ComponentFacts {
  readonly component: Component;
  readonly messaging: Messaging;
  readonly names: TableNames;
  /** Of the whole app. */
  readonly businessTables: Tables;
  readonly lambdaUrl: string;
  readonly cloudWatchUrl: string;
}

/**
 * The environment variables that a component gives its functions. `retries` is the retry policy of
 * the queue that the function reads.
 */
export function buildComponentVariables(facts: ComponentFacts) {
  const { component, messaging } = facts;
  const { retentionDays, topicUse } = component;
  const links = buildResourceLinks(messaging, facts.names);
  const selectTableVariables = (wanted: readonly string[] | undefined) => {
    const tableEntries = Object.entries(facts.businessTables);
    return buildTableVariables(
      Object.fromEntries(tableEntries.filter(([name]) => wanted?.includes(name) ?? true)),
    );
  };
  return {
    consumer: (retries: RetryPolicy): Variables => ({
      ...buildConsumerVariables({
        component: formatComponentId(component),
        retries,
        links,
        retentionDays,
        topicUse,
      }),
      ...selectTableVariables(component.consumer.tables),
    }),
    subscriber: (name: string, retries: RetryPolicy): Variables => ({
      ...buildSubscriberVariables({
        component: formatComponentId(component),
        retries,
        links: { TodokeOps: links.Ops },
        name,
        inbox: toInboxLinkName(name),
        queueUrl: messaging.events.url,
        types: component.subscribers[name]?.types,
      }),
      ...selectTableVariables(component.subscribers[name]?.tables),
    }),
    sweeper: (): Variables => ({
      ...buildSweeperVariables({
        links: { ...links, TodokeConsumer: consumerLink },
        retentionDays,
        alerts: component.alerts && toAlertSettings(component),
      }),
      AWS_ENDPOINT_URL_LAMBDA: facts.lambdaUrl,
      AWS_ENDPOINT_URL_CLOUDWATCH: facts.cloudWatchUrl,
    }),
  };
}

function toAlertSettings({ identity = defaultIdentity, alerts }: Component): AlertSettings {
  const name = `${identity.name} ${identity.stage} ${identity.component}`;
  return { name, language: alerts?.language, timeZone: alerts?.timeZone };
}
