// From the declarations of `sst.config.ts` to the app that the local system runs.
import { createRequire } from "node:module";
import { asObject } from "@todoke/core/base/object";
import type { Table } from "@todoke/core/dynamodb/tables";
import { parseDeliveryOptions } from "@todoke/core/subscriber/delivery";
import { OWN_LINKS, toInboxLinkName } from "@todoke/lambda/variables";
import {
  type App,
  type AppFunction,
  type Component as LocalComponent,
  toAppIdentity,
} from "@todoke/local/base/app";
import { OtherComponentFailed, UsageError } from "@todoke/local/base/usage-error";
import { findAlertsFault } from "@todoke/sweeper/alerts/settings";
import { isPlain } from "../args/function-args.ts";
import { type Choice, chooseComponents } from "./choose.ts";
import { parseCopyFiles } from "./code.ts";
import { localTableName } from "./components.ts";
import type { Component, Declarations, Resource } from "./declarations.ts";
import { createFunctionReader, listDeclaredTables } from "./function-reader.ts";
import { resolveArgs } from "./functions.ts";
import { Unknown } from "./outputs.ts";
import { readRoutes } from "./routes.ts";
import type { Configuration } from "./run.ts";
import { checkSettings } from "./settings.ts";
import { describeCertainMistake, Undeployable } from "./undeployable.ts";
import { warnOfCycle, warnOfEqualNames } from "./wiring.ts";

/** @returns the definitions of the tables, by their names in the local system */
export async function resolveTables(
  tables: readonly Resource[],
  declarations: Declarations,
): Promise<Record<string, Table>> {
  const keys = ["fields", "primaryIndex", "globalIndexes", "localIndexes", "ttl"];
  const entries = tables.map(async (table) => [
    localTableName(table.name),
    await resolveArgs(table, keys, declarations),
  ]);
  return Object.fromEntries(await Promise.all(entries));
}

/**
 * The links of the tables whose names a deploy generates. The local system warns if the app's code
 * spells out such a name. A table with a transform that may set its name is left out: its name on
 * AWS could equal that of its link.
 */
function listGeneratedNames(declarations: Declarations): string[] {
  if (declarations.transforms.has("aws.dynamodb.Table")) return [];
  const maySetName = (transform: unknown) =>
    transform !== undefined && !(isPlain(transform) && transform.name === undefined);
  const tables = listDeclaredTables(declarations).filter(
    ({ args }) => !maySetName(asObject(args?.transform).table),
  );
  const inboxes = declarations.running
    .flatMap(({ subscribers }) => [...subscribers])
    .filter(
      ([, { given: options }]) => !options.inbox && !maySetName(asObject(options.transform).inbox),
    );
  return [...tables.map(({ name }) => name), ...inboxes.map(([name]) => toInboxLinkName(name))];
}

function classifyTopicUse({ resource }: Component, { components }: Declarations): App["topicUse"] {
  if (resource.args?.topic !== undefined) return "supplied";
  const { topic } = asObject(resource.instance);
  return components.some((other) => other.resource.args?.topic === topic) ? "shared" : undefined;
}

const CRON_TYPES = ["sst.aws.Cron", "sst.aws.CronV2", "aws.scheduler/schedule.Schedule"];

const findCrons = ({ resources }: Declarations): string[] =>
  [...resources.values()]
    .filter(({ type, isOwn }) => CRON_TYPES.includes(type) && !isOwn)
    .map(({ name }) => name);

/** @see https://docs.aws.amazon.com/lambda/latest/api/API_ScalingConfig.html */
async function resolveConcurrency(
  input: unknown,
  { name, at }: Resource,
  { outputs, warn }: Declarations,
): Promise<Pick<AppFunction, "maximumConcurrency">> {
  const value = await outputs.resolve(input);
  // A deploy also takes 0 for no limit.
  if (!value || value instanceof Unknown) return {};
  const limit = Number(value);
  const isCount = Number.isInteger(limit) && limit > 0;
  if (!isCount || limit < 2 || limit > 1_000)
    warn(
      `${name}: maximumConcurrency is ${value}, so a deploy fails. Use a whole number from 2 to 1000`,
      at,
    );
  return isCount ? { maximumConcurrency: limit } : {};
}

type FunctionReader = ReturnType<typeof createFunctionReader>;

async function readComponent(
  component: Component,
  { root, stage, app, declarations }: Configuration,
  { fail, readSettings, toReader }: FunctionReader,
): Promise<LocalComponent> {
  const { args = {}, name: componentName, instance } = component.resource;
  const alerts = isPlain(args.alerts) ? args.alerts : undefined;
  const alertFault =
    alerts && findAlertsFault(alerts, (instance) => declarations.resources.get(instance)?.type);
  if (alertFault) fail(component.resource, alertFault);

  const consumer = {
    ...(await toReader(component.consumer, "consumer")),
    ...(await resolveConcurrency(args.maximumConcurrency, component.resource, declarations)),
  };
  await warnOfCycle(component, consumer, declarations);
  const earlier = declarations.running.slice(0, declarations.running.indexOf(component));
  const subscribers: Record<string, AppFunction> = {};
  for (const [name, subscriber] of component.subscribers) {
    // A name that is used twice has a warning already.
    if (earlier.some((other) => other.subscribers.has(name))) continue;
    const delivery = parseDeliveryOptions(subscriber.given);
    subscribers[name] =
      typeof delivery === "string"
        ? fail(subscriber.resource, delivery)
        : {
            ...(await toReader(subscriber, "subscriber")),
            ...(await resolveConcurrency(
              subscriber.given.maximumConcurrency,
              subscriber.resource,
              declarations,
            )),
            ...delivery,
          };
  }
  // The sweeper has none of the app's tables.
  const sweeper = await readSettings(component.sweeper.resource, [], OWN_LINKS.sweeper);
  const { copyFiles } = await resolveArgs(component.sweeper.resource, ["copyFiles"], declarations);
  await checkSettings(component, declarations);

  // `findComponentFault` has checked these types.
  const { retentionDays, quickRetries } = args as Pick<App, "retentionDays" | "quickRetries">;
  const { language, timeZone }: NonNullable<App["alerts"]> = alerts ?? {};
  const hasSameTopic = ({ resource }: Component) =>
    asObject(resource.instance).topic === asObject(instance).topic;
  return {
    identity: toAppIdentity(app, stage, componentName),
    consumer,
    // The sweeper is Todoke's own code, and reads none of the app's links. So its list of late
    // values is empty, and no missing value is reported for it.
    sweeper: {
      ...sweeper,
      late: [],
      // NODE_OPTIONS may preload one of the copied files.
      copyFiles: Array.isArray(copyFiles) ? parseCopyFiles(root, copyFiles, () => {}) : undefined,
      module: createRequire(import.meta.url).resolve("#functions/sweeper"),
    },
    subscribers,
    fifo: args.fifo === true,
    topicUse: classifyTopicUse(component, declarations),
    sharesTopicWith: earlier.find(hasSameTopic)?.resource.name,
    retentionDays,
    quickRetries,
    alerts: alerts && { language, timeZone },
  };
}

/**
 * If one of the component's callbacks fails, such as a transform, that is only a warning at first.
 * Some run when it is declared, and the others when it is read.
 *
 * @throws Undeployable if a deploy is certain to get such an error too
 */
async function readDeployableComponent(
  component: Component,
  configuration: Configuration,
  reader: FunctionReader,
): Promise<LocalComponent> {
  const { hasOnlyAws, declarations } = configuration;
  const earlierCauses = declarations.causes.length;
  const result = await readComponent(component, configuration, reader);
  for (const cause of [...component.causes, ...declarations.causes.slice(earlierCauses)]) {
    const mistake = describeCertainMistake(cause, hasOnlyAws, declarations);
    if (mistake) throw new Undeployable(mistake);
  }
  return result;
}

/**
 * @param servesRoutes if false, the routes are not read, and cause no warnings
 * @throws UsageError
 */
export async function resolveApp(
  configuration: Configuration,
  choice: Choice,
  servesRoutes: boolean,
): Promise<App> {
  const { root, declarations, files } = configuration;
  const [first, ...others] = await chooseComponents(declarations, choice);
  warnOfEqualNames(declarations, root);
  const reader = createFunctionReader(configuration);
  // The reader fills `needed` and `reached` as it reads functions.
  const { readCode, readSettings, needed, reached } = reader;
  const component = await readDeployableComponent(first, configuration, reader);
  // A component that runs only because another links it must not stop the start.
  const readOther = choice.followsLinksOf ? readComponent : readDeployableComponent;
  const otherComponents: LocalComponent[] = [];
  for (const other of others) {
    try {
      otherComponents.push(await readOther(other, configuration, reader));
    } catch (error) {
      throw error instanceof UsageError
        ? new OtherComponentFailed(other.resource.name, error)
        : error;
    }
  }
  const { routes, unlinkedRoutes } = servesRoutes
    ? await readRoutes(declarations, {
        readCode,
        // A route has no option `tables`, and none of Todoke's links.
        readSettings: (resource) => readSettings(resource, [], []),
      })
    : { routes: {}, unlinkedRoutes: [] };
  const declared = declarations.components.map(({ resource, subscribers }) => [
    resource.name,
    [...subscribers.keys()],
  ]);
  return {
    ...component,
    otherComponents,
    declared: Object.fromEntries(declared),
    routes,
    unlinkedRoutes,
    crons: findCrons(declarations),
    configurationFiles: files,
    tables: await resolveTables([...needed], declarations),
    otherTables: await resolveTables([...reached.difference(needed)], declarations),
    generatedNames: listGeneratedNames(declarations),
  };
}
