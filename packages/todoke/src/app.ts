import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Table } from "@todoke/core/dynamodb/tables";
import { quickRetriesFault, readDeliveryOptions } from "@todoke/core/subscriber/delivery";
import { alertsFault } from "@todoke/functions/alerts/settings";
import { COMPONENT_TYPE } from "@todoke/functions/linked-queue";
import { type App, type AppFunction, identityOf } from "@todoke/local/base/app";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { ownLinks } from "@todoke/local/lambda/environment";
import {
  type Component,
  type Configuration,
  type FunctionArgs,
  runConfiguration,
} from "./configuration.ts";
import { findHandler } from "./handler.ts";
import { writeResourceTypes } from "./resource-types.ts";
import { runtimeOf } from "./runtime.ts";

/**
 * Reads the app for the local system from its `sst.config.ts`, and writes the types of `Resource`.
 *
 * @param root the app's folder
 * @param name the component to run, if there are several
 * @throws UsageError
 */
export async function readApp(root: string, name: string | undefined, stage: string): Promise<App> {
  const configuration = await readConfiguration(root, stage);
  // Before the checks of the app, because the user needs the types to write a missing handler.
  writeResourceTypes(root, configuration);
  return toApp(root, name, stage, configuration);
}

/** @throws UsageError */
export async function readConfiguration(root: string, stage: string): Promise<Configuration> {
  if (!existsSync(join(root, "sst.config.ts"))) {
    throw new UsageError(`There is no sst.config.ts in ${root}. Run this in your app's folder.`);
  }
  return runConfiguration(root, stage).catch((error: unknown) => {
    throw new UsageError(
      `sst.config.ts cannot be run without AWS: ${messageOf(error)}\n` +
        `Put what fails behind \`if ($app.stage !== "${stage}")\`.`,
    );
  });
}

function choose(components: readonly Component[], name: string | undefined): Component {
  const names = components.map((component) => component.name);
  const component = components.find((one) => one.name === (name ?? names[0]));
  if (component === undefined) {
    const advice = names.length > 0 ? `Choose one of: ${names.join(", ")}` : "Add one to run().";
    throw new UsageError(
      `sst.config.ts makes no new Todoke(${name ? `"${name}"` : "…"}). ${advice}`,
    );
  }
  if (name === undefined && names.length > 1) {
    throw new UsageError(
      `sst.config.ts makes ${names.join(" and ")}. Choose one: npx todoke start ${names[0]}`,
    );
  }
  return component;
}

/** @throws UsageError */
export function toApp(
  root: string,
  componentName: string | undefined,
  stage: string,
  { app, components, links, functionTransforms }: Configuration,
): App {
  const component = choose(components, componentName);
  const { args, subscribers } = component;
  const { retentionDays, quickRetries, alerts } = args;
  if (retentionDays !== undefined && !(Number.isInteger(retentionDays) && retentionDays >= 1)) {
    throw new UsageError(
      `${component.name}: retentionDays is ${retentionDays}. Use a whole number of days, at least 1.`,
    );
  }
  const fault =
    quickRetriesFault(quickRetries) ??
    (alerts && alertsFault(alerts, (resource) => links.get(resource)?.type));
  if (fault) throw new UsageError(`${component.name}: ${fault}`);
  const tables: Record<string, Table> = {};
  const toFunction = (
    functionName: string,
    given: FunctionArgs,
    transform?: unknown,
  ): AppFunction => {
    const { handler, link, environment = {}, tables: business = [] } = given;
    // JSON leaves out the stand-ins for values that only AWS knows.
    const variables: Record<string, string> = JSON.parse(JSON.stringify(environment));
    const linked: string[] = [];
    let linksComponent = false;
    for (const one of [...business, ...(Array.isArray(link) ? link : [])]) {
      const { name = "", type, value, table } = links.get(one) ?? {};
      if (ownLinks.has(name)) {
        throw new UsageError(
          `A linked resource cannot be called ${name}, because Todoke uses that name. Rename it.`,
        );
      }
      if (table) {
        tables[name] = table;
        linked.push(name);
      } else if (business.includes(one)) {
        throw new UsageError(
          `${name || "One of the tables"} exists in AWS, so its keys are unknown locally. Declare it for this stage: $app.stage === "${stage}" ? new sst.aws.Dynamo("${name}", { … }) : sst.aws.Dynamo.get(…)`,
        );
      } else if (type === COMPONENT_TYPE && name === component.name) linksComponent = true;
      else if (value) variables[`SST_RESOURCE_${name}`] = JSON.stringify(value);
    }
    const found = findHandler(root, handler);
    if (typeof found === "string") throw new UsageError(`In sst.config.ts ${found}`);
    // In the order in which a deploy applies them.
    const transforms = [transform, ...functionTransforms, given.transform?.function];
    const runtime = runtimeOf(functionName, given.runtime, transforms);
    return { ...found, runtime, tables: linked, environment: variables, linksComponent };
  };
  const toSubscriber = (name: string, given: FunctionArgs): AppFunction => {
    const delivery = readDeliveryOptions(given);
    if (typeof delivery === "string") throw new UsageError(`${name}: ${delivery}`);
    return { ...toFunction(name, given), ...delivery };
  };
  return {
    identity: identityOf(app, stage, component.name),
    consumer: toFunction(
      `${component.name}Consumer`,
      {
        ...(typeof args.consumer === "string" ? { handler: args.consumer } : args.consumer),
        ...(args.tables && { tables: args.tables }),
      },
      args.transform?.consumer,
    ),
    sweeper: { module: createRequire(import.meta.url).resolve("#functions/sweeper") },
    subscribers: Object.fromEntries(
      Object.entries(subscribers).map(([name, one]) => [name, toSubscriber(name, one)]),
    ),
    tables,
    fifo: args.fifo === true,
    retentionDays,
    quickRetries,
    alerts: alerts && { language: alerts.language, timeZone: alerts.timeZone },
  };
}
