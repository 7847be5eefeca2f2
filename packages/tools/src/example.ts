// The example's parts in the declared app. They are known by their handlers, because a clone may have
// renamed them in `infra/`. Its state folder has them as `Events` and `Subscriber` in any case.
import { inboxOf, linkVariables } from "@todoke/functions/variables";
import { type App, declaredOf, defaultIdentity, nameOf } from "@todoke/local/base/app";
import type { Component } from "../../todoke/src/configuration/declarations.ts";
import { domain } from "./domain.ts";
import { isExampleServer } from "./webhooks.ts";

const CONSUMER = "packages/functions/src/consumer.handler";
const SUBSCRIBER = "Subscriber";

/** @returns the names of the components. The first gets the demo events and `--input`. */
export function exampleFirst(components: readonly Component[]): string[] {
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
    ...nameSubscriber(app),
    storedAs: defaultIdentity.component,
    demo: domain.demo,
    // The first route gets `--route-port`.
    routes: {
      ...Object.fromEntries(routes.filter(([, route]) => isExampleServer(route))),
      ...app.routes,
    },
  };
}

function nameSubscriber(app: App): Partial<App> {
  const { module, shownAs: ofDomain } = domain.subscribers.Subscriber;
  const declared = declaredOf(app);
  const allNames = Object.values(declared).flat();
  const name = allNames.includes(SUBSCRIBER)
    ? SUBSCRIBER
    : Object.keys(app.subscribers).find((key) => app.subscribers[key]?.module === module);
  const { [name ?? SUBSCRIBER]: subscriber, ...others } = app.subscribers;
  if (name === undefined || subscriber === undefined) return {};

  // Its code may read the link of its declared name.
  const inbox = linkVariables({ [inboxOf(name)]: { name: inboxOf(SUBSCRIBER) } });
  const shownAs = ofDomain === undefined || allNames.includes(ofDomain) ? name : ofDomain;
  const subscribers = {
    [SUBSCRIBER]: { ...subscriber, shownAs, environment: { ...inbox, ...subscriber.environment } },
    ...others,
  };
  return { subscribers, declared: { ...declared, [nameOf(app)]: Object.keys(subscribers) } };
}
