// Names the local system's Lambda functions, creates their processes, and restarts them when their
// code changes.
import { relative, resolve } from "node:path";
import {
  type App,
  type AppFunction,
  type Component,
  componentNameOf,
  listComponents,
} from "../base/app.ts";
import type { MovedClock } from "../base/clock.ts";
import { toSafeComponentName } from "../base/names.ts";
import type { Variables } from "../base/state.ts";
import type { LocalAws } from "../engines/aws.ts";
import type { Bundles } from "./build.ts";
import type { Bundle } from "./bundle.ts";
import { buildAwsVariables } from "./environment.ts";
import { createWorker, type Worker, type WorkerOptions } from "./lambda.ts";
import { watchFiles } from "./watch.ts";

// A process has one name, in the log and at the gateway: `consumer-1`, `subscriber-Stock-1`, `sweeper`.
// If several components run, some names also have the component's: `consumer-Orders-1`, `sweeper-Orders`.
export const isConsumer = (name: string): boolean => /^consumer(-|$)/.test(name);
const isSweeper = (name: string): boolean => /^sweeper(-|$)/.test(name);
export const isSubscriber = (name: string): boolean => name.startsWith("subscriber-");
export const toSubscriberFunctionName = (subscriber: string): string => `subscriber-${subscriber}`;
export const toRouteFunctionName = (route: string): string => `route-${route}`;

/** The names of the functions that each component has. */
export function buildFunctionNames(component: Component, app: App) {
  const suffix =
    listComponents(app).length > 1 ? `-${toSafeComponentName(componentNameOf(component))}` : "";
  return { consumer: `consumer${suffix}`, sweeper: `sweeper${suffix}`, api: `api${suffix}` };
}

/** The name that the app has given a function: `Stock` for `subscriber-Stock`. */
export const toDeclaredName = (functionName: string): string =>
  functionName.replace(/^(subscriber|route)-/, "");

/** Such as "subscriber Stock" or "route Api". */
const toLabel = (functionName: string, { shownAs }: AppFunction): string =>
  shownAs ? `subscriber ${shownAs}` : functionName.replace("-", " ");

/** SST's default. */
const ROUTE_TIMEOUT_SECONDS = 20;

interface FunctionsOptions {
  readonly app: App;
  readonly bundles: Bundles;
  readonly bundleAgain: () => Promise<Bundles>;
  readonly bundleDirectory: string;
  readonly aws: LocalAws;
  /** The link of each component, by its name. */
  readonly links: Readonly<Record<string, Variables>>;
  /** Is called with the first bundles, and after each deploy. */
  readonly onDeployed: (bundles: Bundles) => void;
  readonly clock: MovedClock;
  readonly onLog: (line: string, functionName: string) => void;
  readonly onProblem: (problem: string) => void;
}

export type Functions = ReturnType<typeof createFunctions>;

export function createFunctions(options: FunctionsOptions) {
  const { app, aws, links, clock, onDeployed, onLog, onProblem } = options;
  let { bundles } = options;
  const definitions = collectFunctions(app);
  let routeProcesses = 0;
  const processes = new Map<string, Worker>();
  const killAll = () => {
    for (const worker of processes.values()) worker.kill();
  };
  const deploy = async () => {
    bundles = await options.bundleAgain();
    // A process cannot load another bundle. SQS redelivers the messages that it held.
    killAll();
    onDeployed(bundles);
  };
  onDeployed(bundles);
  const warned = new Set<string>();
  const warnOfOpenRequest = (functionName: string, definition: AppFunction, request: string) => {
    if (warned.has(functionName)) return;
    warned.add(functionName);
    onProblem(
      `Warning: the ${toLabel(functionName, definition)} has returned while an HTTP request was still open (${request}). Lambda freezes a function when it returns, so on AWS that request may never finish. Await each call, or abort it. Use for…of or Promise.all instead of forEach.`,
    );
  };
  const createFunctionWorker = (
    functionName: string,
    definition: AppFunction,
    { environment, ...workerOptions }: Omit<WorkerOptions, "handler" | "runtime">,
  ) =>
    createWorker({
      ...workerOptions,
      label: toLabel(functionName, definition),
      source: relative(".", definition.module),
      handler: definition.export,
      runtime: definition.runtime,
      aheadMilliseconds: () => clock.aheadMilliseconds,
      environment: {
        ...buildAwsVariables(aws.gateway.endpointFor(workerOptions.name), app),
        // SST's error for a missing link has this name. As on Lambda, all instances have the same.
        AWS_LAMBDA_FUNCTION_NAME: definition.shownAs ?? toDeclaredName(functionName),
        ...environment,
        ...Object.assign({}, ...(definition.linkedComponents ?? []).map((name) => links[name])),
        // Saves a third of the time of each later start.
        NODE_COMPILE_CACHE: resolve(options.bundleDirectory, "compiled"),
        ...definition.environment,
        // The terminal and the summary need each line, whatever level the app has set.
        TODOKE_LOG_LEVEL: "TRACE",
      },
      onLog: (line) => onLog(line, functionName),
      // A sweeper has no code of the app.
      onOpenRequest: isSweeper(functionName)
        ? undefined
        : (request) => warnOfOpenRequest(functionName, definition, request),
    });
  return {
    /** @param environment the variables that its component gives it */
    createProcess(
      functionName: string,
      name: string,
      timeoutSeconds: number,
      environment: Variables,
    ): Worker {
      const definition = definitions[functionName];
      const bundle = bundles[functionName];
      if (!definition || !bundle) throw new Error(`The app has no function ${functionName}`);
      const worker = createFunctionWorker(functionName, definition, {
        name,
        bundle: bundle.file,
        environment,
        timeoutMilliseconds: timeoutSeconds * 1_000,
      });
      processes.set(name, worker);
      // The sweeper's next process has the same name, and may already have replaced this one.
      void worker.ended.then(() => processes.get(name) === worker && processes.delete(name));
      return worker;
    },
    /** A route ends its processes itself, so that a reload does not break a request. */
    createRouteProcess(name: string, { file }: Bundle): Worker {
      const route = app.routes?.[name];
      if (!route) throw new Error(`The app has no route ${name}`);
      routeProcesses += 1;
      return createFunctionWorker(toRouteFunctionName(name), route, {
        name: `${toRouteFunctionName(name)}-${routeProcesses}`,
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

/** The functions that start with the system, by function name. */
export function collectFunctions(app: App): Readonly<Record<string, AppFunction>> {
  const entries = listComponents(app).flatMap((component) => {
    const { consumer, sweeper } = buildFunctionNames(component, app);
    const subscribers = Object.entries(component.subscribers);
    return [
      [consumer, component.consumer],
      [sweeper, component.sweeper],
      ...subscribers.map(([name, subscriber]) => [toSubscriberFunctionName(name), subscriber]),
    ];
  });
  return Object.fromEntries(entries);
}
