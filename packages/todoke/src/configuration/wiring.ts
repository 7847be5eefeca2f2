// Warns of names and links in `sst.config.ts` that work in the local system, but make a deploy
// fail.

import { asObject } from "@todoke/core/base/object";
import { LINK_PREFIX, toInboxLinkName } from "@todoke/lambda/variables";
import type { AppFunction } from "@todoke/local/base/app";
import {
  formatRepeatedNameFault,
  formatSharedNameFault,
  formatSharedRouteFault,
  listFunctionNames,
  toBuildFolderKey,
} from "../args/function-names.ts";
import type { Component, Declarations, Resource } from "./declarations.ts";

const FAILS = "A deploy fails.";

/** The name of the function that one of the app's components builds, if any. */
function findFunctionName({ type, name, args }: Resource): string | undefined {
  if (type === "sst.aws.Function" || type === "sst.cloudflare.Worker") return name;
  if (type === "sst.aws.Workflow") return `${name}Handler`;
  if (type !== "sst.aws.Cron" && type !== "sst.aws.CronV2") return undefined;
  // A schedule can also get a task, a function that exists, or its ARN.
  const target = args?.function ?? args?.job;
  const handler = typeof target === "string" ? target : asObject(target).handler;
  return typeof handler === "string" && !handler.startsWith("arn:") ? `${name}Handler` : undefined;
}

/**
 * SST builds each function in a folder that has only its name, so two functions with one name
 * collide. This collects the names of Todoke's functions, and compares the app's functions with
 * them. Then it checks the names of each subscriber's queue and inbox.
 *
 * It checks all components, also those that do not run here, because a deploy creates them all.
 *
 * @param root the folder of `sst.config.ts`
 */
export function warnOfEqualNames(declarations: Declarations, root: string): void {
  const { resources, components, warn } = declarations;
  const appResources = [...resources.values()].filter(({ isOwn }) => !isOwn);
  /** For the build folder of each of Todoke's functions, the name of its component or subscriber. */
  const ownerByFolder = new Map<string, string>();

  function reserveBuildFolder(name: string, owner: Resource): void {
    const earlierOwner = ownerByFolder.get(toBuildFolderKey(name, root));
    // Two components or two subscribers with one name have a warning already.
    if (earlierOwner !== undefined && earlierOwner !== owner.name)
      warn(`${FAILS} ${formatRepeatedNameFault(name)}`, owner.at);
    ownerByFolder.set(toBuildFolderKey(name, root), owner.name);
  }

  for (const { resource, subscribers } of components) {
    const { dashboard } = resource.args ?? {};
    for (const name of listFunctionNames(resource.name, dashboard !== false))
      reserveBuildFolder(name, resource);
    const router = asObject(asObject(dashboard).router).instance;
    // A router finds a site by its name, so the app's site must not have that of the dashboard's
    // function.
    const site = appResources.find(
      ({ name, args }) =>
        name === `${resource.name}Api` && router && asObject(args?.router).instance === router,
    );
    if (site) warn(`${FAILS} ${formatSharedRouteFault(site.name)}`, site.at);
    for (const { resource: subscriber } of subscribers.values())
      reserveBuildFolder(subscriber.name, subscriber);
  }
  for (const appResource of appResources) {
    const name = findFunctionName(appResource);
    if (name && ownerByFolder.has(toBuildFolderKey(name, root)))
      warn(`${FAILS} ${formatSharedNameFault(name)}`, appResource.at);
  }
  for (const { subscribers } of components) {
    for (const { resource, given: appArgs } of subscribers.values()) {
      warnOfQueueName(resource, declarations);
      if (!appArgs.inbox) warnOfInboxName(resource, appResources, declarations);
    }
  }
}

/** Warns if a subscriber has the name of a component that creates its own queue. */
function warnOfQueueName({ name, at }: Resource, { components, warn }: Declarations): void {
  // Pulumi keeps the names of components with different kinds of parents apart.
  const topLevel = components.filter(({ resource }) => !resource.hasParent);
  const subscribesToTopLevel = topLevel.some(({ subscribers }) => subscribers.has(name));
  if (
    !subscribesToTopLevel ||
    !topLevel.some(({ resource }) => resource.name === name && !resource.args?.queue)
  )
    return;
  warn(
    `${FAILS} The subscriber ${name} has the name of a component, so both would have the queue ${name}Queue. Choose another name for the one that you have just added.`,
    at,
  );
}

/** SST compares the names of its components without a parent, and ignores their case. */
function warnOfInboxName(
  { name }: Resource,
  appResources: Resource[],
  { warn }: Declarations,
): void {
  const inbox = toInboxLinkName(name).toLowerCase();
  const other = appResources.find(
    (resource) =>
      resource.type.startsWith("sst.") &&
      !resource.hasParent &&
      resource.name.toLowerCase() === inbox,
  );
  if (other === undefined) return;
  warn(
    `${FAILS} Your ${other.name} has the name of the inbox of the subscriber ${name}. Rename your own component, or pass it as the subscriber's inbox if it is that table.`,
    other.at,
  );
}

/**
 * The component's link contains the consumer's name. So a deploy creates a function with that link
 * only after the consumer. If the consumer also uses that function's URL, each waits for the other.
 */
export async function warnOfCycle(
  { resource: component }: Component,
  { late = [] }: AppFunction,
  { resources, outputs, warn }: Declarations,
): Promise<void> {
  for (const { type, name, args, at } of resources.values()) {
    // The consumer's late values that contain this function's URL.
    const urlUses = late.filter(({ template = [] }) =>
      template.some((part) => asObject(part).source === `route.${name}`),
    );
    if (type !== "sst.aws.Function" || urlUses.length === 0) continue;
    const { link, url } = asObject(await outputs.resolve({ link: args?.link, url: args?.url }));
    // The URL of a function behind a router is that of the router. So the consumer waits for such a
    // function only if it links it.
    const consumerWaits =
      !asObject(url).router || urlUses.some(({ variable }) => variable.startsWith(LINK_PREFIX));
    if (!consumerWaits || ![link].flat().includes(component.instance)) continue;
    warn(
      `${FAILS} ${name} links ${component.name}, whose consumer uses ${name}, so each waits for the other. Put ${name} behind a Router, and give the consumer the router's URL.`,
      at,
    );
  }
}
