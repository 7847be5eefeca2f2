import { relative } from "node:path";
import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { PurgeQueueCommand, TagQueueCommand } from "@aws-sdk/client-sqs";
import { HIDDEN_TAG } from "@todoke/api/base/subscriptions";
import { limits } from "@todoke/core/base/limits";
import { sleep } from "@todoke/core/base/time";
import { ownTables, subscriberInbox, type Tables } from "@todoke/core/dynamodb/tables";
import { kinds } from "@todoke/core/ops/kinds";
import { deleteOpsRow, opsKey, opsTableOf, putOpsItem, queryOpsRows } from "@todoke/core/ops/store";
import type { RetryPolicy } from "@todoke/core/retrying/policy";
import { deliveryOf } from "@todoke/core/subscriber/delivery";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import type { App, AppFunction } from "../base/app.ts";
import { createMovedClock, type MovedClock } from "../base/clock.ts";
import { describeLateValues, fillIn, type Sources } from "../base/late-values.ts";
import { openState, type State } from "../base/state.ts";
import { messageOf } from "../base/usage-error.ts";
import { type LocalAws, startAws } from "../engines/aws.ts";
import { type CloudWatch, startCloudWatch } from "../engines/cloudwatch.ts";
import type { Queue } from "../engines/messaging.ts";
import { providePostgres } from "../engines/postgres.ts";
import { type GivenRow, storeRows } from "../engines/rows.ts";
import { createTables, deleteExpired } from "../engines/tables.ts";
import { bundleFunctions } from "../lambda/build.ts";
import { releaseOrphanedClaims } from "../lambda/claims.ts";
import {
  componentLink,
  handlerEnvironment,
  inboxOf,
  messagingSources,
} from "../lambda/environment.ts";
import {
  type EventSource,
  type EventSourceOptions,
  startEventSource,
} from "../lambda/event-source.ts";
import { type FunctionLog, openFunctionLog } from "../lambda/function-log.ts";
import {
  createFunctions,
  functionsOf,
  routeFunction,
  subscriberFunction,
} from "../lambda/functions.ts";
import { createPool, describeError, type Pool } from "../lambda/lambda.ts";
import { type LambdaApi, type LocalFunction, startLambdaApi } from "../lambda/lambda-api.ts";
import { consumerRetries, type Pauses, passTime, subscriberRetries } from "../lambda/retries.ts";
import { openRoutes } from "../lambda/routes.ts";
import { type LocalSweeper, startSweeper } from "../lambda/sweeper.ts";
import { findSpelledTableNames } from "../lambda/table-names.ts";
import { watchFiles } from "../lambda/watch.ts";
import { watchHandlers } from "./handlers.ts";
import { collectNotifications, type Notifications } from "./notifications.ts";
import { watchStoppedChains } from "./stopped-chains.ts";

export interface SystemSettings extends Pauses {
  readonly app: App;
  readonly stateDirectory: string;
  /** Deletes what earlier runs stored in the state folder. */
  readonly fresh: boolean;
  /** Where to look for DynamoDB Local if no other engine is available. */
  readonly engineCacheDirectory?: string;
  readonly fifo: boolean;
  /** The port of the local AWS endpoint. @default a free port */
  readonly port?: number | undefined;
  /** The number of batches that a function processes at once, each in its own process. */
  readonly concurrency: number;
  readonly sweepIntervalSeconds: number;
  /** A shell command that runs the app's Postgres migrations before the functions start. */
  readonly migrate?: string | undefined;
  /** Are stored before the functions start. */
  readonly rows?: readonly GivenRow[];
  /** Reloads the functions when their sources change. @default false */
  readonly watch?: boolean;
  /** Tests pass one that reuses bundles. @default bundleFunctions */
  readonly bundler?: typeof bundleFunctions | undefined;
  /** Is called before the first function starts, so that a listener misses no line. */
  readonly onLogOpened?: (log: FunctionLog) => void;
  /** Receives the differences between handlers and definitions. */
  readonly onMismatch?: (line: string) => void;
  /** Receives lines for the user's terminal. */
  readonly onProblem: (problem: string, error?: unknown) => void;
}

/** All of Todoke, running on this machine. */
export interface System extends LocalAws, Pick<FunctionLog, "onOutcome" | "onWarning" | "onAlert"> {
  readonly settings: SystemSettings;
  readonly state: State;
  /** Every table. Its name is its link name. */
  readonly tables: Tables;
  readonly clock: MovedClock;
  /** Advances `clock`, and ends the pauses and delays of messages that this time covers. */
  moveClock(seconds: number): void;
  readonly consumer: EventSource;
  readonly lambdaApi: LambdaApi;
  readonly cloudWatch: CloudWatch;
  /** Bundles the sources again and restarts the functions. */
  deploy(): Promise<void>;
  /** Starts each subscriber that is not running, so that `onMismatch` gets its differences. */
  checkHandlers(): Promise<void>;
  /** By name. */
  readonly subscribers: Readonly<Record<string, EventSource>>;
  /** The errors of a subscriber's latest starts, if it has not started since. */
  failedStartsOf(subscriber: string): readonly unknown[];
  /** The URL of each route, by name. */
  readonly routes: Readonly<Record<string, string>>;
  readonly sweeper: LocalSweeper;
  readonly notifications: Notifications;
  /** Sends SIGKILL to the process that has this caller name at the gateway. */
  kill(caller: string): void;
  readonly killed: number;
  /** Whether a chain of events was stopped as a loop. */
  readonly hasStoppedChain: boolean;
  /** Adds a line to `functions.log`. */
  log(line: string): void;
  /** Deletes expired rows, as DynamoDB's TTL does. @returns the number of rows */
  expire(): Promise<number>;
  /** Deletes every row and message, removes every fault, and resets the clock. */
  reset(): Promise<void>;
  /** Stops every process and server, in an order that loses nothing. Safe to call twice. */
  stop(): Promise<void>;
}

/**
 * Starts the whole system. If a step fails, everything started before it is stopped.
 *
 * @throws UsageError for what the user can fix, or EADDRINUSE for the port
 */
export async function startSystem(settings: SystemSettings): Promise<System> {
  const { app, onProblem, bundler = bundleFunctions } = settings;
  const subscriberNames = Object.keys(app.subscribers);
  const needed: Tables = {
    ...ownTables,
    ...app.tables,
    ...Object.fromEntries(subscriberNames.map((name) => [inboxOf(name), subscriberInbox])),
  };
  await using cleanup = new AsyncDisposableStack();
  /** Stops it with the system, in reverse order of starting. */
  const own = <T extends { stop(): Promise<void> }>(started: T): T =>
    cleanup.adopt(started, () => started.stop());

  const state = await openState(settings.stateDirectory, settings.fresh);
  cleanup.defer(() => state.release());
  const bundleDirectory = state.path("bundles");
  const bundle = () => bundler(functionsOf(app), bundleDirectory);
  const bundling = bundle();
  // Runs while the engines start. Its failure is thrown where it is awaited below.
  bundling.catch(() => {});

  const aws = own(
    await startAws({
      ...settings,
      visibilitySeconds: limits.visibilitySeconds,
      maxReceives: limits.maxReceives,
      subscribers: app.subscribers,
      directory: state.directory,
      onEngine: state.rememberEngine,
    }),
  );
  const { messaging, gateway, clients } = aws;
  await createTables(clients.dynamodb, needed, onProblem);
  const tables = { ...(await createOtherTables(aws, app, onProblem)), ...needed };
  await storeRows(clients.dynamodb, tables, settings.rows ?? [], onProblem);
  await registerSubscriberInboxes(aws, subscriberNames);
  if (settings.fresh && aws.dynamodb.kind === "external") {
    onProblem(`--fresh does not delete tables in your own DynamoDB at ${aws.dynamodb.url}.`);
  }

  const clock = createMovedClock(state.path("clock"));
  const Tags = { [HIDDEN_TAG]: "true" };
  await clients.sqs.send(new TagQueueCommand({ QueueUrl: messaging.notifications.url, Tags }));
  const notifications = own(
    collectNotifications(
      clients.sqs,
      messaging.notifications.url,
      state.path("announcements.jsonl"),
    ),
  );
  const log = own(openFunctionLog(state.path("functions.log")));
  settings.onLogOpened?.(log);
  const handlers = watchHandlers(app.subscribers, (line) => settings.onMismatch?.(line));
  log.onStart(handlers.onStart);
  const cloudWatch = own(await startCloudWatch(aws, clock));
  gateway.onMetrics(cloudWatch.metrics.add);
  const deployed: LocalFunction[] = [];
  const lambdaApi: LambdaApi = own(
    await startLambdaApi({
      eventSource: () => consumer,
      functions: () => deployed,
      concurrency: settings.concurrency,
      pausedFile: state.path("consumer-paused"),
      clock: clock.now,
    }),
  );
  state.rememberEnvironment({
    ...handlerEnvironment(messaging, gateway.endpointFor("operator"), tables, app),
    ...componentLink(messaging, app),
    AWS_ENDPOINT_URL_LAMBDA: lambdaApi.url,
  });
  if (lambdaApi.isPaused) onProblem("The consumer is paused. Resume it on the dashboard.");
  const bundles = await bundling;
  const files = Object.values(bundles).map(({ file }) => file);
  const warned = new Set<string>();
  const warnOfTableNames = (sources: readonly string[]) => {
    for (const warning of findSpelledTableNames(sources, app.generatedNames ?? [])) {
      if (!warned.has(warning)) onProblem(warning);
      warned.add(warning);
    }
  };
  warnOfTableNames(Object.values(bundles).flatMap(({ sources }) => sources));
  for (const [name, { module, export: handler = "handler" }] of Object.entries(app.subscribers)) {
    // A failed start of a subscriber is reported only with its first notification.
    const { exports = [] } = bundles[subscriberFunction(name)] ?? {};
    if (exports.length === 0 || exports.includes(handler)) continue;
    onProblem(
      `Warning: the subscriber ${name} needs the export ${handler}, and ${relative(".", module)} has only ${exports.join(", ")}`,
    );
  }

  const routes = own(await openRoutes(app.routes ?? {}, onProblem));
  const sources: Sources = {
    ...messagingSources(messaging),
    ...Object.fromEntries(Object.entries(routes.urls).map(([name, url]) => [`route.${name}`, url])),
  };
  const postgres = own(
    await providePostgres({
      ...settings,
      app: withSources(app, sources),
      files,
      directory: state.path("pglite"),
    }),
  );
  const unknown = describeLateValues(
    [functionsOf(postgres.app), postgres.app.routes ?? {}].flatMap(Object.values),
  );
  if (unknown) onProblem(unknown);
  state.rememberSources(sources);
  state.rememberDatabase(postgres.database);
  const functions = createFunctions({
    bundles,
    aws,
    lambdaApi,
    clock,
    bundleDirectory,
    onProblem,
    app: postgres.app,
    cloudWatchUrl: cloudWatch.url,
    async bundleAgain() {
      const built = await bundle();
      warnOfTableNames(Object.values(built).flatMap((one) => one.sources));
      handlers.onDeploy();
      return built;
    },
    onLog: log.write,
  });

  const readers: QueueReader[] = [];
  const pools = new Map<string, Pool>();
  const stoppedChains = watchStoppedChains(onProblem);
  const subscribeToQueue = async (
    name: string,
    queue: Queue,
    { timeoutSeconds, batchSize }: { timeoutSeconds: number; batchSize: number },
    retries: RetryPolicy,
    beforeRedelivery?: EventSourceOptions["beforeRedelivery"],
  ) => {
    let processes = 0;
    const create = () => {
      processes += 1;
      return functions.createProcess(name, `${name}-${processes}`, timeoutSeconds, retries);
    };
    const pool = own(createPool({ size: settings.concurrency, spare: 1, create, onProblem }));
    pools.set(name, pool);
    deployed.push({ name, timeoutSeconds, pool, queueArn: queue.arn });
    if (name === "consumer") await pool.warm();
    const source = own(
      startEventSource({
        sqs: clients.sqs,
        queueUrl: queue.url,
        queueArn: queue.arn,
        batchSize,
        batchWindowSeconds: limits.batchWindowSeconds,
        redeliverySeconds: settings.redeliverySeconds,
        hasOwnPause: ({ receiptHandle }) =>
          retries.isQuick &&
          messaging.findHidden(queue, receiptHandle)?.changedSeconds() !== undefined,
        beforeRedelivery,
        onAnswer({ outcome }) {
          if (outcome.kind === "threw") log.writeFailure(describeError(outcome.error), name);
          return undefined;
        },
        chains: {
          functionName: name,
          onStopped(records, chain) {
            const messages = records.flatMap(
              ({ receiptHandle }) => messaging.findHidden(queue, receiptHandle) ?? [],
            );
            stoppedChains.stop(messages, retries.maxAttempts, name, chain);
          },
        },
        aheadMilliseconds: () => clock.aheadMilliseconds,
        startPaused: name === "consumer" && lambdaApi.isPaused,
        pool,
        onProblem,
      }),
    );
    readers.push({ queue, source, retries });
    return source;
  };
  const subscribers: Record<string, EventSource> = {};
  for (const [name, queue] of Object.entries(messaging.subscriberQueues)) {
    // The previous run may have ended in the middle of a handler.
    await releaseOrphanedClaims(clients.dynamodb, inboxOf(name));
    subscribers[name] = await subscribeToQueue(
      subscriberFunction(name),
      queue,
      deliveryOf(app.subscribers[name] ?? {}),
      subscriberRetries(name, app, settings),
      // A copy must not return, and use up an attempt, while the same claim still stops it.
      ({ kind }, runningHaveEnded) =>
        kind === "returned"
          ? runningHaveEnded()
          : releaseOrphanedClaims(clients.dynamodb, inboxOf(name), runningHaveEnded),
    );
  }
  const consumer = await subscribeToQueue(
    "consumer",
    messaging.events,
    {
      timeoutSeconds: limits.consumerTimeoutSeconds,
      batchSize: limits.batchSize,
    },
    consumerRetries(app, settings),
  );
  const sweeper = own(
    startSweeper(settings.sweepIntervalSeconds, {
      create: () => functions.createProcess("sweeper", "sweeper", limits.sweeperTimeoutSeconds),
      onProblem,
    }),
  );
  deployed.push({
    name: "sweeper",
    timeoutSeconds: limits.sweeperTimeoutSeconds,
    pool: sweeper.pool,
  });
  // The sweeper turns these messages into rows. Until then the dashboard would not show them.
  if ([messaging.deadLetters, messaging.undelivered].some((queue) => messaging.oldestIn(queue))) {
    await sweeper.run();
  }
  // A function reports its handlers when it starts, and warns of those that its types lack. If SNS drops
  // all that the user sends, no notification would start it.
  async function startForChecks(names = subscriberNames): Promise<void> {
    if (names.length === 0) return;
    const idle = ["consumer", ...names.map(subscriberFunction)]
      .flatMap((name) => pools.get(name) ?? [])
      .filter((pool) => pool.workers.every(({ hasEnded }) => hasEnded));
    // A failed start is reported with the first message.
    await Promise.allSettled(idle.map((pool) => pool.warm()));
  }
  // `--once` checks the others at its end. Scripts read its log, and a subscriber that is already
  // running could log the first event before the consumer does.
  const filtered = subscriberNames.filter((name) => app.subscribers[name]?.types);
  const checkedAtStart = settings.watch && settings.onMismatch ? subscriberNames : filtered;
  void startForChecks(checkedAtStart);
  if (settings.watch) {
    own(functions.watch(() => void startForChecks(checkedAtStart)));
    const askForRestart = async () =>
      onProblem("The configuration or a .env file has changed. Restart to apply that.");
    own(watchFiles(() => new Set(app.configurationFiles), askForRestart));
  }

  routes.serve({
    concurrency: settings.concurrency,
    async bundle(name) {
      const route = app.routes?.[name];
      const key = routeFunction(name);
      const built = route && (await bundler({ [key]: route }, bundleDirectory))[key];
      if (!built) throw new Error(`The app has no route ${name}`);
      warnOfTableNames(built.sources);
      return built;
    },
    createProcess: functions.createRouteProcess,
    log: (name, line) => log.write(line, routeFunction(name)),
  });
  // No request may arrive while the database stops.
  own(routes);

  let killed = 0;
  const running = cleanup.move();
  const system: System = {
    ...aws,
    settings,
    state,
    tables,
    clock,
    moveClock(seconds) {
      clock.advance(seconds * 1_000);
      for (const reader of readers) shortenWaits(aws, reader, seconds);
    },
    notifications,
    consumer,
    subscribers,
    failedStartsOf: (name) => pools.get(subscriberFunction(name))?.failedStarts ?? [],
    routes: routes.urls,
    sweeper,
    lambdaApi,
    cloudWatch,
    deploy: functions.deploy,
    checkHandlers: () => startForChecks(),
    log: log.write,
    onOutcome: log.onOutcome,
    onWarning: log.onWarning,
    onAlert: log.onAlert,
    kill(caller) {
      killed += 1;
      functions.kill(caller);
    },
    get killed() {
      return killed;
    },
    get hasStoppedChain() {
      return stoppedChains.hasAny;
    },
    expire: () => expire(system),
    reset: () => reset(system, functions.killAll),
    stop: () => messaging.withShortPolls(running.disposeAsync()),
  };
  return system;
}

/** @returns those that exist now */
async function createOtherTables(
  { clients }: LocalAws,
  { otherTables = {} }: App,
  onProblem: (problem: string) => void,
): Promise<Tables> {
  const created: Record<string, Tables[string]> = {};
  for (const [name, table] of Object.entries(otherTables)) {
    try {
      await createTables(clients.dynamodb, { [name]: table }, onProblem);
      created[name] = table;
    } catch (error) {
      onProblem(`The table ${name} is not available locally. ${messageOf(error)}`);
    }
  }
  return created;
}

function withSources(app: App, sources: Sources): App {
  const fillAll = <One extends AppFunction>(all: Readonly<Record<string, One>> = {}) =>
    Object.fromEntries(Object.entries(all).map(([name, one]) => [name, fillIn(one, sources)]));
  return {
    ...app,
    consumer: fillIn(app.consumer, sources),
    sweeper: fillIn(app.sweeper, sources),
    subscribers: fillAll(app.subscribers),
    routes: fillAll(app.routes),
  };
}

interface QueueReader {
  readonly queue: Queue;
  readonly source: EventSource;
  readonly retries: RetryPolicy;
}

function shortenWaits(
  { messaging }: LocalAws,
  { queue, source, retries }: QueueReader,
  seconds: number,
): void {
  messaging.shortenDelays(queue, seconds * 1_000);
  for (const message of messaging.hiddenIn(queue)) {
    // A running function keeps its message. It still has the old time, so the move also covers the
    // pause that it will set.
    const running = source.batchOf(message.receiptHandle);
    if (running) void running.then(() => passTime(message, seconds, retries));
    else passTime(message, seconds, retries);
  }
}

/** A deploy writes and deletes the same items. The sweeper and `todoke check` find subscribers by them. */
async function registerSubscriberInboxes({ clients }: LocalAws, names: readonly string[]) {
  const table = opsTableOf(clients.dynamodb, "Ops");
  const inboxes = names.map(inboxOf);
  const { rows } = await queryOpsRows(kinds.subscriberInbox, table);
  for (const { id } of rows) {
    if (!inboxes.includes(id)) await deleteOpsRow(kinds.subscriberInbox.row(id), table);
  }
  for (const inbox of inboxes) await putOpsItem(opsKey(kinds.subscriberInbox.row(inbox)), table);
}

async function expire({ clients: { dynamodb }, clock, tables }: System): Promise<number> {
  // On AWS the migration has weeks before a row expires. A moved clock must not overtake it.
  const { error } = await migrateReceipts(
    {
      dynamodb,
      clock: clock.now,
      sleep,
      random: Math.random,
      inbox: "ProcessedEvents",
      ops: "Ops",
    },
    () => limits.sweeperTimeoutSeconds * 1_000,
  );
  if (error !== undefined)
    throw new Error(`No row was expired, because receipts could not be written: ${error}`);
  return deleteExpired(dynamodb, tables, Math.floor(clock.now() / 1_000));
}

async function reset(system: System, killAll: () => void): Promise<void> {
  const { clients, messaging, tables } = system;
  const sources = [system.consumer, ...Object.values(system.subscribers)];
  system.faults.clear();
  for (const source of sources) await messaging.withShortPolls(source.pause());
  await system.sweeper.idle();
  const { events, deadLetters, undelivered, notifications, subscriberQueues } = messaging;
  const queues = [events, deadLetters, undelivered, notifications];
  for (const queue of [...queues, ...Object.values(subscriberQueues)]) {
    await clients.sqs.send(new PurgeQueueCommand({ QueueUrl: queue.url }));
  }
  system.notifications.forget();
  system.cloudWatch.metrics.forget();
  system.clock.reset();
  // Recreating a table is much faster than deleting its rows.
  for (const TableName of Object.keys(tables)) {
    await clients.dynamodb.send(new DeleteTableCommand({ TableName }));
  }
  await createTables(clients.dynamodb, tables);
  await registerSubscriberInboxes(system, Object.keys(system.subscribers));
  // The processes hold counters of the deleted events in memory.
  killAll();
  system.lambdaApi.reset();
  for (const source of sources) source.resume();
}
