import { readFileSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { ownTables, subscriberInbox, type Tables } from "@todoke/core/dynamodb/tables";
import { formatRetryPolicy, type RetryPolicy } from "@todoke/core/retrying/policy";
import { typesVariableOf } from "@todoke/core/subscriber/filter";
import type { AlertSettings } from "@todoke/functions/alerts/settings";
import { stop as stopBundler } from "esbuild";
import { type App, type AppFunction, defaultIdentity } from "../base/app.ts";
import type { MovedClock } from "../base/clock.ts";
import type { LocalAws } from "../engines/aws.ts";
import { type Bundle, bundleHandlers } from "./bundle.ts";
import { componentLink, handlerEnvironment, inboxOf } from "./environment.ts";
import { createWorker, type Worker } from "./lambda.ts";
import { consumerLink, type LambdaApi } from "./lambda-api.ts";
import { watchFiles } from "./watch.ts";

// A process has one name, in the log and at the gateway: `consumer-1`, `subscriber-Stock-1`, `sweeper`.
export const isConsumer = (caller: string): boolean => caller.startsWith("consumer-");
export const isSubscriber = (caller: string): boolean => caller.startsWith("subscriber-");
export const subscriberFunction = (subscriber: string): string => `subscriber-${subscriber}`;

/** By function name: `consumer`, `sweeper`, `subscriber-Stock`. */
type Bundles = Readonly<Record<string, Bundle>>;

interface FunctionsOptions {
  readonly app: App;
  readonly bundles: Bundles;
  readonly bundleAgain: () => Promise<Bundles>;
  readonly bundleDirectory: string;
  readonly aws: LocalAws;
  readonly lambdaApi: LambdaApi;
  readonly cloudWatchUrl: string;
  readonly clock: MovedClock;
  readonly onLog: (line: string) => void;
  readonly onProblem: (problem: string) => void;
}

/** The processes of the app's functions. */
export function createFunctions(options: FunctionsOptions) {
  const { app, aws, lambdaApi, clock, onLog, onProblem } = options;
  let { bundles } = options;
  const definitions = functionsOf(app);
  const processes = new Map<string, Worker>();
  const killAll = () => {
    for (const worker of processes.values()) worker.kill();
  };
  const deploy = async () => {
    bundles = await options.bundleAgain();
    // A process cannot load another bundle. SQS redelivers the messages that it held.
    killAll();
    if (bundles.consumer) lambdaApi.deployed(bundles.consumer.file);
  };
  if (bundles.consumer) lambdaApi.deployed(bundles.consumer.file);
  return {
    /** @param retries of the queue that the function reads */
    createProcess(
      functionName: string,
      name: string,
      timeoutSeconds: number,
      retries?: RetryPolicy,
    ): Worker {
      const definition = definitions.get(functionName);
      const bundle = bundles[functionName];
      if (!definition || !bundle) throw new Error(`The app has no function ${functionName}`);
      const endpoint = aws.gateway.endpointFor(name);
      const worker = createWorker({
        name,
        bundle: bundle.file,
        handler: definition.export,
        runtime: definition.runtime,
        environment: {
          ...handlerEnvironment(aws.messaging, endpoint, definition.linkedTables, app),
          ...(functionName === "sweeper" && {
            AWS_ENDPOINT_URL_LAMBDA: lambdaApi.url,
            SST_RESOURCE_TodokeConsumer: JSON.stringify(consumerLink),
            AWS_ENDPOINT_URL_CLOUDWATCH: options.cloudWatchUrl,
            ...(app.alerts && { TODOKE_ALERTS: JSON.stringify(alertSettings(app)) }),
          }),
          ...(isSubscriber(name) && {
            SST_RESOURCE_TodokeOps: JSON.stringify({ name: "Ops" }),
            TODOKE_QUEUE_URL: aws.messaging.events.url,
          }),
          ...(retries && { TODOKE_RETRIES: formatRetryPolicy(retries) }),
          ...(definition.linksComponent && componentLink(aws.messaging, app)),
          // Saves a third of the time of each later start.
          NODE_COMPILE_CACHE: resolve(options.bundleDirectory, "compiled"),
          ...definition.environment,
        },
        timeoutMilliseconds: timeoutSeconds * 1_000,
        aheadMilliseconds: () => clock.aheadMilliseconds,
        onLog,
      });
      processes.set(name, worker);
      // The sweeper's next process has the same name, and may already have replaced this one.
      void worker.ended.then(() => processes.get(name) === worker && processes.delete(name));
      return worker;
    },
    /** Sends SIGKILL to one process. */
    kill: (name: string) => processes.get(name)?.kill(),
    killAll,
    /** Bundles the sources again and restarts the functions. @throws esbuild's `BuildFailure` */
    deploy,
    /** Bundles and restarts the functions whenever one of their sources changes. */
    watch: (onReloaded: () => void) =>
      watchFiles(
        () => new Set(Object.values(bundles).flatMap(({ sources }) => sources)),
        async () => {
          try {
            await deploy();
            onProblem("Reloaded your changes. Changes to tables need a restart.");
            onReloaded();
          } catch (error) {
            onProblem(`Your changes were not loaded. The previous code keeps running. ${error}`);
          }
        },
      ),
  };
}

function alertSettings({ identity = defaultIdentity, alerts }: App): AlertSettings {
  const name = `${identity.name} ${identity.stage} ${identity.component}`;
  return { name, language: alerts?.language, timeZone: alerts?.timeZone };
}

/** The file of each function, by function name. */
export const modulesOf = (app: App): Readonly<Record<string, string>> =>
  Object.fromEntries([...functionsOf(app)].map(([name, { module }]) => [name, module]));

/** @throws esbuild's `BuildFailure` */
export async function bundleFunctions(
  modules: Readonly<Record<string, string>>,
  outDirectory: string,
): Promise<Bundles> {
  try {
    const bundles = await bundleHandlers(modules, { outDirectory, sourceMaps: true });
    for (const { file } of Object.values(bundles)) rebaseSourceMap(`${file}.map`);
    return bundles;
  } finally {
    await stopBundler();
  }
}

/** Makes errors name files from the current folder, wherever the state folder is. */
function rebaseSourceMap(file: string): void {
  const map: { sources: string[] } = JSON.parse(readFileSync(file, "utf8"));
  const sources = map.sources.map((source) => relative(".", resolve(dirname(file), source)));
  writeFileSync(file, JSON.stringify({ ...map, sources }));
}

/** Each function gets only the tables that a deploy links to it, so a missing link fails here too. */
function functionsOf(app: App): ReadonlyMap<string, AppFunction & { linkedTables: Tables }> {
  const link = (one: AppFunction, own: Tables) => {
    const business = Object.entries(app.tables).filter(
      ([name]) => one.tables?.includes(name) ?? true,
    );
    return { ...one, linkedTables: { ...own, ...Object.fromEntries(business) } };
  };
  const subscribers = Object.entries(app.subscribers).map(([name, one]) => {
    const inbox = inboxOf(name);
    const types = one.types && { TODOKE_TYPES: typesVariableOf(inbox, one.types) };
    const environment = { ...types, ...one.environment };
    return [
      subscriberFunction(name),
      link({ ...one, environment }, { [inbox]: subscriberInbox }),
    ] as const;
  });
  return new Map([
    ["consumer", link(app.consumer, ownTables)],
    ["sweeper", link(app.sweeper, ownTables)],
    ...subscribers,
  ]);
}
