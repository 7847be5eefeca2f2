// Finds the example's component and subscriber among those that `infra/` declares: by their names,
// or by their handlers if a clone has renamed them. In the local state folder, they are always
// called `Events` and `Subscriber`.
import { toInboxLinkName, toLinkVariables } from "@todoke/lambda/variables";
import {
  type App,
  componentNameOf,
  defaultIdentity,
  listDeclaredComponents,
} from "@todoke/local/base/app";
import type { Component } from "../../todoke/src/configuration/declarations.ts";
import { domain } from "./domain.ts";
import { isExampleServer } from "./webhooks.ts";

const CONSUMER = "packages/functions/src/consumer.handler";
export const SUBSCRIBER = "Subscriber";

/** @returns the names of the components. The first gets the demo events and `--input`. */
export function listExampleFirst(components: readonly Component[]): string[] {
  const example =
    components.find(({ resource }) => resource.name === defaultIdentity.component) ??
    components.find(({ consumer }) => String(consumer.given.handler).endsWith(CONSUMER));
  return [...new Set([example ?? [], components].flat().map(({ resource }) => resource.name))];
}

/** Adds what `infra/` does not declare: the demo events, and the local names. */
export function withExample(app: App): App {
  const routes = Object.entries(app.routes ?? {});
  return {
    ...app,
    ...renameExampleSubscriber(app),
    storedAs: defaultIdentity.component,
    demo: domain.demo,
    // The first route gets `--route-port`.
    routes: {
      ...Object.fromEntries(routes.filter(([, route]) => isExampleServer(route))),
      ...app.routes,
    },
  };
}

/**
 * Moves the example's subscriber to the key `Subscriber`, whatever name `infra/` gives it.
 * `shownAs` is its name in the dashboard and the terminal.
 */
function renameExampleSubscriber(app: App): Partial<App> {
  const { module, shownAs: domainName } = domain.subscribers.Subscriber;
  const declared = listDeclaredComponents(app);
  const allNames = Object.values(declared).flat();
  const declaredName = allNames.includes(SUBSCRIBER)
    ? SUBSCRIBER
    : Object.keys(app.subscribers).find((key) => app.subscribers[key]?.module === module);
  const { [declaredName ?? SUBSCRIBER]: subscriber, ...others } = app.subscribers;
  if (declaredName === undefined || subscriber === undefined) return {};

  // The subscriber's code may read its inbox from the link with its declared name.
  const inbox = toLinkVariables({
    [toInboxLinkName(declaredName)]: { name: toInboxLinkName(SUBSCRIBER) },
  });
  const shownAs =
    domainName === undefined || allNames.includes(domainName) ? declaredName : domainName;
  const subscribers = {
    [SUBSCRIBER]: { ...subscriber, shownAs, environment: { ...inbox, ...subscriber.environment } },
    ...others,
  };
  return {
    subscribers,
    declared: { ...declared, [componentNameOf(app)]: Object.keys(subscribers) },
  };
}
