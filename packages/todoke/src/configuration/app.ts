// From the declarations of `sst.config.ts` to the app that the local system runs.
import { createRequire } from "node:module";
import { asObject } from "@todoke/core/base/object";
import type { Table } from "@todoke/core/dynamodb/tables";
import { readDeliveryOptions } from "@todoke/core/subscriber/delivery";
import { alertsFault } from "@todoke/functions/alerts/settings";
import { inboxOf, OWN_LINKS } from "@todoke/functions/variables";
import { type App, type AppFunction, identityOf } from "@todoke/local/base/app";
import { UsageError } from "@todoke/local/base/usage-error";
import { isPlain } from "../args/function-args.ts";
import { filesOf } from "./code.ts";
import { localTableName } from "./components.ts";
import type { Component, Declarations, Resource } from "./declarations.ts";
import { createFunctionReader, declaredTables } from "./function-reader.ts";
import { resolveArgs } from "./functions.ts";
import { readRoutes } from "./routes.ts";
import type { Configuration } from "./run.ts";
import { warnOfCycle, warnOfEqualNames } from "./wiring.ts";

function choose(components: readonly Component[], name: string | undefined): Component {
  const names = [...new Set(components.map(({ resource }) => resource.name))];
  const component = components.find(({ resource }) => resource.name === (name ?? names[0]));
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

/** @returns by local name */
export async function tablesOf(
  tables: readonly Resource[],
  declarations: Declarations,
): Promise<Record<string, Table>> {
  const keys = ["fields", "primaryIndex", "globalIndexes", "localIndexes", "ttl"];
  const all = tables.map(async (table) => [
    localTableName(table.name),
    await resolveArgs(table, keys, declarations),
  ]);
  return Object.fromEntries(await Promise.all(all));
}

/** A transform may give a table the name of its link. */
function generatedNamesOf(component: Component, declarations: Declarations): string[] {
  if (declarations.transforms.has("aws.dynamodb.Table")) return [];
  const mayName = (transform: unknown) =>
    transform !== undefined && !(isPlain(transform) && transform.name === undefined);
  const tables = declaredTables(declarations).filter(
    ({ args }) => !mayName(asObject(args?.transform).table),
  );
  const inboxes = [...component.subscribers].filter(
    ([, { given }]) => !given.inbox && !mayName(asObject(given.transform).inbox),
  );
  return [...tables.map(({ name }) => name), ...inboxes.map(([name]) => inboxOf(name))];
}

function topicUseOf({ resource }: Component, { components }: Declarations): App["topicUse"] {
  if (resource.args?.topic !== undefined) return "supplied";
  const { topic } = asObject(resource.instance);
  return components.some((other) => other.resource.args?.topic === topic) ? "shared" : undefined;
}

/**
 * @param servesRoutes otherwise they are not read, and get no warnings
 * @throws UsageError
 */
export async function toApp(
  configuration: Configuration,
  componentName: string | undefined,
  servesRoutes: boolean,
): Promise<App> {
  const { root, stage, app, declarations, files } = configuration;
  const component = choose(declarations.components, componentName);
  declarations.running.component = component;
  warnOfEqualNames(declarations, root);
  const { fail, readCode, readSettings, toReader, needed, reached } =
    createFunctionReader(configuration);

  const { args = {} } = component.resource;
  const alerts = isPlain(args.alerts) ? args.alerts : undefined;
  const alertFault = alerts && alertsFault(alerts, (one) => declarations.resources.get(one)?.type);
  if (alertFault) fail(component.resource, alertFault);

  const consumer = await toReader(component.consumer, OWN_LINKS.consumer);
  await warnOfCycle(component, consumer, declarations);
  const subscribers: Record<string, AppFunction> = {};
  for (const [name, one] of component.subscribers) {
    const delivery = readDeliveryOptions(one.given);
    subscribers[name] =
      typeof delivery === "string"
        ? fail(one.resource, delivery)
        : { ...(await toReader(one, OWN_LINKS.subscriber)), ...delivery };
  }
  const sweeper = await readSettings(component.sweeper.resource, [], OWN_LINKS.sweeper);
  const { copyFiles } = await resolveArgs(component.sweeper.resource, ["copyFiles"], declarations);
  const { routes, unlinkedRoutes } = servesRoutes
    ? await readRoutes(component, declarations, {
        readCode,
        readSettings: (resource) => readSettings(resource, [], []),
      })
    : { routes: {}, unlinkedRoutes: [] };

  // `componentFault` has checked these types.
  const { retentionDays, quickRetries } = args as Pick<App, "retentionDays" | "quickRetries">;
  const { language, timeZone }: NonNullable<App["alerts"]> = alerts ?? {};
  return {
    identity: identityOf(app, stage, component.resource.name),
    consumer,
    // Todoke's own code reads none of the app's links, so no missing value needs a line.
    sweeper: {
      ...sweeper,
      late: [],
      // NODE_OPTIONS may preload one of them.
      copyFiles: Array.isArray(copyFiles) ? filesOf(root, copyFiles, () => {}) : undefined,
      module: createRequire(import.meta.url).resolve("#functions/sweeper"),
    },
    subscribers,
    routes,
    unlinkedRoutes,
    configurationFiles: files,
    tables: await tablesOf([...needed], declarations),
    otherTables: await tablesOf([...reached.difference(needed)], declarations),
    generatedNames: generatedNamesOf(component, declarations),
    fifo: args.fifo === true,
    topicUse: topicUseOf(component, declarations),
    retentionDays,
    quickRetries,
    alerts: alerts && { language, timeZone },
  };
}
