import { resolve } from "node:path";
import type { RetryPolicy } from "@todoke/core/retrying/policy";
import type { AlertSettings } from "@todoke/functions/alerts/settings";
import {
  consumerVariables,
  subscriberVariables,
  sweeperVariables,
} from "@todoke/functions/variables";
import { type App, type AppFunction, defaultIdentity } from "../base/app.ts";
import type { MovedClock } from "../base/clock.ts";
import type { Variables } from "../base/state.ts";
import type { LocalAws } from "../engines/aws.ts";
import type { Bundles } from "./build.ts";
import type { Bundle } from "./bundle.ts";
import {
  awsVariables,
  componentLink,
  componentOf,
  inboxOf,
  resourceLinks,
  tableVariables,
} from "./environment.ts";
import { createWorker, type Worker, type WorkerOptions } from "./lambda.ts";
import { consumerLink, type LambdaApi } from "./lambda-api.ts";
import { watchFiles } from "./watch.ts";

// A process has one name, in the log and at the gateway: `consumer-1`, `subscriber-Stock-1`, `sweeper`.
export const isConsumer = (caller: string): boolean => caller.startsWith("consumer-");
export const isSubscriber = (caller: string): boolean => caller.startsWith("subscriber-");
export const subscriberFunction = (subscriber: string): string => `subscriber-${subscriber}`;
export const routeFunction = (route: string): string => `route-${route}`;

/** The name that the app has given a function: `Stock` for `subscriber-Stock`. */
export const appNameOf = (functionName: string): string =>
  functionName.replace(/^(subscriber|route)-/, "");

/** SST's default. */
const ROUTE_TIMEOUT_SECONDS = 20;

interface FunctionsOptions {
  readonly app: App;
  readonly bundles: Bundles;
  readonly bundleAgain: () => Promise<Bundles>;
  readonly bundleDirectory: string;
  readonly aws: LocalAws;
  readonly lambdaApi: LambdaApi;
  readonly cloudWatchUrl: string;
  readonly clock: MovedClock;
  readonly onLog: (line: string, functionName: string) => void;
  readonly onProblem: (problem: string) => void;
}

/** The processes of the app's functions. */
export function createFunctions(options: FunctionsOptions) {
  const { app, aws, lambdaApi, clock, onLog, onProblem } = options;
  let { bundles } = options;
  const definitions = functionsOf(app);
  let routeProcesses = 0;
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
  const workerOf = (
    functionName: string,
    definition: AppFunction,
    { environment, ...given }: Omit<WorkerOptions, "handler" | "runtime">,
  ) =>
    createWorker({
      ...given,
      handler: definition.export,
      runtime: definition.runtime,
      environment: {
        ...awsVariables(aws.gateway.endpointFor(given.name), app),
        ...environment,
        ...(definition.linksComponent && componentLink(aws.messaging, app)),
        // Saves a third of the time of each later start.
        NODE_COMPILE_CACHE: resolve(options.bundleDirectory, "compiled"),
        ...definition.environment,
        // The terminal and the summary need each line, whatever level the app has set.
        TODOKE_LOG_LEVEL: "TRACE",
      },
      onLog: (line) => onLog(line, functionName),
    });
  return {
    /** @param retries of the queue that the function reads */
    createProcess(
      functionName: string,
      name: string,
      timeoutSeconds: number,
      retries?: RetryPolicy,
    ): Worker {
      const definition = definitions[functionName];
      const bundle = bundles[functionName];
      if (!definition || !bundle) throw new Error(`The app has no function ${functionName}`);
      const worker = workerOf(functionName, definition, {
        name,
        bundle: bundle.file,
        environment: ownVariables(functionName, definition, retries, options),
        timeoutMilliseconds: timeoutSeconds * 1_000,
        aheadMilliseconds: () => clock.aheadMilliseconds,
      });
      processes.set(name, worker);
      // The sweeper's next process has the same name, and may already have replaced this one.
      void worker.ended.then(() => processes.get(name) === worker && processes.delete(name));
      return worker;
    },
    /**
     * A route ends its processes itself, so that a reload does not break a request. It has the
     * machine's clock, because a webhook's signature holds the provider's time.
     */
    createRouteProcess(name: string, { file }: Bundle): Worker {
      const route = app.routes?.[name];
      if (!route) throw new Error(`The app has no route ${name}`);
      routeProcesses += 1;
      return workerOf(routeFunction(name), route, {
        name: `${routeFunction(name)}-${routeProcesses}`,
        bundle: file,
        environment: {},
        isStreaming: route.isStreaming,
        timeoutMilliseconds: (route.timeoutSeconds ?? ROUTE_TIMEOUT_SECONDS) * 1_000,
      });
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
            onProblem("Reloaded your changes.");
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

/** The functions that start with the system, by function name. */
export const functionsOf = (app: App): Readonly<Record<string, AppFunction>> => ({
  consumer: app.consumer,
  sweeper: app.sweeper,
  ...Object.fromEntries(
    Object.entries(app.subscribers).map(([name, one]) => [subscriberFunction(name), one]),
  ),
});

/** Each function gets only what a deploy gives it, so a missing link fails here too. */
function ownVariables(
  functionName: string,
  { tables, types }: AppFunction,
  retries: RetryPolicy | undefined,
  { app, aws: { messaging }, lambdaApi, cloudWatchUrl }: FunctionsOptions,
): Variables {
  const links = resourceLinks(messaging);
  const { retentionDays } = app;
  if (functionName === "sweeper") {
    const alerts = app.alerts && alertSettings(app);
    return {
      ...sweeperVariables({
        links: { ...links, TodokeConsumer: consumerLink },
        retentionDays,
        alerts,
      }),
      AWS_ENDPOINT_URL_LAMBDA: lambdaApi.url,
      AWS_ENDPOINT_URL_CLOUDWATCH: cloudWatchUrl,
    };
  }
  const reader = { component: componentOf(app), retries };
  const name = appNameOf(functionName);
  const own = isSubscriber(functionName)
    ? subscriberVariables({
        ...reader,
        links: { TodokeOps: links.Ops },
        name,
        inbox: inboxOf(name),
        queueUrl: messaging.events.url,
        types,
      })
    : consumerVariables({ ...reader, links, retentionDays, topicUse: app.topicUse });
  const business = Object.entries(app.tables).filter(([one]) => tables?.includes(one) ?? true);
  return { ...own, ...tableVariables(Object.fromEntries(business)) };
}
