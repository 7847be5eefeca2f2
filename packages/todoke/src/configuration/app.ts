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
import { notATable } from "../args/mistakes.ts";
import { codeOf, filesOf } from "./code.ts";
import { localTableName } from "./components.ts";
import type { Component, Declarations, OwnFunction, Resource } from "./declarations.ts";
import { linkedResources, resolveArgs, settingsOf } from "./functions.ts";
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

const isTable = ({ type }: Resource): boolean => type === "sst.aws.Dynamo";

/** The tables that the app declares with their keys. */
export const declaredTables = ({ resources }: Declarations): Resource[] =>
  [...resources.values()].filter((one) => isTable(one) && one.args && !one.isOwn);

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

const CODE = ["handler", "bundle", "nodejs", "copyFiles"];
/** Arguments that change what a function does on AWS, and not here. */
const NOT_APPLIED = ["layers", "injections", "hook", "volume", "durable"];

/**
 * @param servesRoutes otherwise they are not read, and get no warnings
 * @throws UsageError
 */
export async function toApp(
  { root, stage, app, declarations, files }: Configuration,
  componentName: string | undefined,
  servesRoutes: boolean,
): Promise<App> {
  const { resources, outputs } = declarations;
  const component = choose(declarations.components, componentName);
  declarations.running.component = component;
  warnOfEqualNames(declarations, root);
  const fail = ({ name, at }: Resource, fault: string): never => {
    throw new UsageError(declarations.located(`${name}: ${fault}`, at));
  };

  const { args = {} } = component.resource;
  const alerts = isPlain(args.alerts) ? args.alerts : undefined;
  const alertFault = alerts && alertsFault(alerts, (one) => resources.get(one)?.type);
  if (alertFault) fail(component.resource, alertFault);

  /** The tables without which the system does not start, and all that a function links. */
  const needed = new Set<Resource>();
  const reached = new Set<Resource>();

  async function readCode(resource: Resource) {
    const warn = (text: string) => declarations.warn(`${resource.name}: ${text}`, resource.at);
    const ignored = NOT_APPLIED.filter((name) => {
      const value = resource.args?.[name];
      return Array.isArray(value) ? value.length > 0 : Boolean(value);
    });
    if (ignored.length > 0) warn(`the local system does not apply ${ignored.join(", ")}`);
    const code = codeOf(root, await resolveArgs(resource, CODE, declarations), warn);
    const { handler } = resource.givenArgs ?? {};
    if (typeof code !== "string" || handler === resource.args?.handler) return code;
    // A transform may wrap the handler with that of a layer.
    const before = { ...(await resolveArgs(resource, CODE, declarations)), handler };
    warn("the handler from its transform is not a file here, so its own handler runs");
    return codeOf(root, before, warn);
  }

  async function readSettings(resource: Resource, tables: Resource[], ownLinks: readonly string[]) {
    const { linked, ...settings } = await settingsOf(resource, tables, ownLinks, declarations);
    const values = Object.values(settings.environment);
    for (const table of declaredTables(declarations)) {
      if (linked.includes(table) || values.includes(localTableName(table.name))) reached.add(table);
    }
    return settings;
  }

  async function toReader(
    { resource, given }: OwnFunction,
    ownLinks: readonly string[],
  ): Promise<AppFunction> {
    const list: unknown[] = Array.isArray(given.tables) ? given.tables : [];
    const tables = list.map((one, index) => {
      const table = resources.get(one);
      if (!table || !isTable(table)) return fail(resource, notATable(index));
      if (table.args) return table;
      return fail(
        resource,
        `${table.name} exists in AWS, so its keys are unknown locally. Declare it for this stage: $app.stage === "${stage}" ? new sst.aws.Dynamo("${table.name}", { … }) : sst.aws.Dynamo.get(…)`,
      );
    });
    const links = linkedResources(await outputs.resolve(given.link), () => {}, declarations);
    for (const one of [...tables, ...links]) {
      if (ownLinks.includes(one.name)) {
        fail(
          resource,
          `A linked resource cannot be called ${one.name}, because Todoke uses that name. Rename it.`,
        );
      }
      if (declaredTables(declarations).includes(one)) needed.add(one);
    }
    const code = await readCode(resource);
    if (typeof code === "string") return fail(resource, code);
    return {
      ...code,
      ...(await readSettings(resource, tables, ownLinks)),
      tables: tables.map(({ name }) => localTableName(name)),
    };
  }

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
    retentionDays,
    quickRetries,
    alerts: alerts && { language, timeZone },
  };
}
