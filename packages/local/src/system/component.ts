// One component of the running system: its consumer, its subscribers and its sweeper.
//
// It starts in two steps. `prepareComponent` registers the subscribers and starts the local Lambda
// API. Its `start` then gives each function a pool of processes, and connects it to its queue.
import { TagQueueCommand } from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { setSubscriberInboxes } from "@todoke/core/ops/subscribers";
import { toOpsTable } from "@todoke/core/ops/table";
import type { RetryPolicy } from "@todoke/core/retrying/policy";
import { toDeliverySettings } from "@todoke/core/subscriber/delivery";
import { HIDDEN_TAG } from "@todoke/operations/base/subscriptions";
import { type AppFunction, type Component, componentNameOf } from "../base/app.ts";
import type { MovedClock } from "../base/clock.ts";
import type { LocalNames } from "../base/names.ts";
import type { State, Variables } from "../base/state.ts";
import type { LocalAws } from "../engines/aws.ts";
import type { Queue } from "../engines/queues.ts";
import { createFaults } from "../faults/faults.ts";
import { pass } from "../faults/gateway.ts";
import { releaseOrphanedClaims } from "../lambda/claims.ts";
import { buildComponentLink, toInboxLinkName } from "../lambda/environment.ts";
import {
  type EventSource,
  type EventSourceOptions,
  startEventSource,
} from "../lambda/event-source.ts";
import type { FunctionLog } from "../lambda/function-log.ts";
import {
  type buildFunctionNames,
  type Functions,
  toDeclaredName,
  toSubscriberFunctionName,
} from "../lambda/functions.ts";
import { createPool, describeError, type Pool } from "../lambda/lambda.ts";
import { type LambdaApi, type LocalFunction, startLambdaApi } from "../lambda/lambda-api.ts";
import { buildComponentVariables } from "../lambda/own-variables.ts";
import {
  buildConsumerRetries,
  buildSubscriberRetries,
  type Pauses,
  passTime,
} from "../lambda/retries.ts";
import { startSweeper } from "../lambda/sweeper.ts";
import { watchHandlers } from "./handlers.ts";
import { restartMissedChecks } from "./missed-checks.ts";
import type { Notifications } from "./notifications.ts";
import { watchStoppedChains } from "./stopped-chains.ts";
import { createSubscriberFaults } from "./subscriber-faults.ts";

export interface ComponentSettings extends Pauses {
  /** The most batches that a function processes at once, each in its own process. */
  readonly concurrency: number;
  /** Idle processes keep running, as on Lambda. That costs memory, and saves tests many starts. @default false */
  readonly staysWarm?: boolean;
  readonly sweepIntervalSeconds: number;
  /**
   * The sweeper does not run until `setScheduled` turns it on. So `--once` can count all timers that
   * it sends. @default false
   */
  readonly holdsSweeper?: boolean;
  /** Receives the differences between handlers and definitions. */
  readonly onMismatch?: (line: string) => void;
  /** Receives lines for the user's terminal. */
  readonly onProblem: (problem: string, error?: unknown) => void;
}

/** What all components share. */
export interface Shared {
  readonly settings: ComponentSettings;
  readonly state: State;
  readonly clock: MovedClock;
  readonly log: FunctionLog;
  readonly cloudWatchUrl: string;
  readonly businessTables: Tables;
  /** The app has several components. */
  readonly hasSeveral: boolean;
  /**
   * Registers something that has started, so that it stops with the system, in reverse order of
   * starting.
   */
  own<T extends { stop(): Promise<void> }>(started: T): T;
}

export interface ComponentParts {
  readonly component: Component;
  /** Its `messaging` has this component's queues. */
  readonly aws: LocalAws;
  readonly names: LocalNames;
  readonly functionNames: ReturnType<typeof buildFunctionNames>;
  readonly notifications: Notifications;
}

export type RunningComponent = Awaited<
  ReturnType<Awaited<ReturnType<typeof prepareComponent>>["start"]>
>;

interface Delivery extends Pick<AppFunction, "maximumConcurrency"> {
  readonly timeoutSeconds: number;
  readonly batchSize: number;
}

interface QueueReader {
  readonly queue: Queue;
  readonly source: EventSource;
  readonly retries: RetryPolicy;
}

/** The functions of one component need the links of all, so each is prepared before the first starts. */
export async function prepareComponent(parts: ComponentParts, shared: Shared) {
  const { component, aws, names, functionNames } = parts;
  const { settings, state, clock, log, own } = shared;
  const { clients, messaging } = aws;
  // `--fresh` keeps the tables of an external DynamoDB.
  if (state.hasRun || aws.dynamodb.kind === "external")
    await restartMissedChecks(aws, names, clock.now);
  await registerSubscriberInboxes(parts);
  // The local system counts notifications with a queue of its own. The tag says that it is no part
  // of the app.
  const Tags = { [HIDDEN_TAG]: "true" };
  await clients.sqs.send(new TagQueueCommand({ QueueUrl: messaging.notifications.url, Tags }));
  const handlers = watchHandlers(functionNames.consumer, component.subscribers, (line) =>
    settings.onMismatch?.(line),
  );
  log.onStart(handlers.onStart);
  // The Lambda API starts before the functions. `start` fills in these two afterwards.
  const deployed: LocalFunction[] = [];
  const consumerSource = Promise.withResolvers<EventSource>();
  const lambdaApi = own(
    await startLambdaApi({
      eventSource: consumerSource.promise,
      functions: () => deployed,
      pausedFile: state.path(names.pausedFile),
      clock: clock.now,
    }),
  );
  if (lambdaApi.isPaused) {
    const ofComponent = shared.hasSeveral ? ` of ${componentNameOf(component)}` : "";
    settings.onProblem(`The consumer${ofComponent} is paused. Resume it on the dashboard.`);
  }
  /** Gives its link to the commands that connect to the running system. @param url of its dashboard */
  const rememberLink = (url?: string) =>
    state.rememberEnvironment(
      buildComponentLink(messaging, component, names.tables, { url, localLambda: lambdaApi.url }),
    );
  return {
    ...parts,
    lambdaApi,
    rememberLink,
    onBundled: handlers.onDeploy,
    async start(functions: Functions) {
      const watched = watchComponent(parts, shared, functions);
      const lambda = { functions, lambdaApi, deployed, kill: watched.kill };
      const started = await startFunctions(parts, shared, lambda);
      consumerSource.resolve(started.consumer);
      return {
        ...parts,
        ...watched,
        ...started,
        lambdaApi,
        rememberLink,
      };
    },
  };
}

interface Lambda {
  readonly functions: Functions;
  readonly lambdaApi: LambdaApi;
  /** Gets each function that is started. */
  readonly deployed: LocalFunction[];
  kill(caller: string): void;
}

async function startFunctions(
  { component, aws, names, functionNames }: ComponentParts,
  { settings, clock, log, cloudWatchUrl, businessTables, own }: Shared,
  { functions, lambdaApi, deployed, kill }: Lambda,
) {
  const { clients, messaging } = aws;
  const { onProblem } = settings;
  const variables = buildComponentVariables({
    component,
    messaging,
    businessTables,
    cloudWatchUrl,
    names: names.tables,
    lambdaUrl: lambdaApi.url,
  });
  const readers: QueueReader[] = [];
  const pools = new Map<string, Pool>();
  const stoppedChains = watchStoppedChains(onProblem);
  const wrapperMistakes = new Set<string>();
  /** The messages are still deleted, as on Lambda. */
  const reportDroppedResult = (name: string) => {
    const declaredName = toDeclaredName(name);
    const owner =
      name === functionNames.consumer
        ? `the consumer of ${componentNameOf(component)}`
        : `the subscriber ${component.subscribers[declaredName]?.shownAs ?? declaredName}`;
    const mistake = `A wrapper drops the result of ${owner}, so Lambda deletes failed messages. Await the handler, and return its result.`;
    if (!wrapperMistakes.has(mistake)) onProblem(mistake);
    wrapperMistakes.add(mistake);
  };
  const subscriberFaults = createSubscriberFaults({
    random: () => Math.random(),
    kill,
    sweep: (): Promise<unknown> => sweeper.run(),
  });
  aws.gateway.onCall(subscriberFaults.listener);
  const subscribeToQueue = async (
    name: string,
    queue: Queue,
    { timeoutSeconds, batchSize, maximumConcurrency = Infinity }: Delivery,
    retries: RetryPolicy,
    environment: Variables,
    beforeRedelivery?: EventSourceOptions["beforeRedelivery"],
  ) => {
    const isConsumer = name === functionNames.consumer;
    let processCount = 0;
    const create = () => {
      processCount += 1;
      return functions.createProcess(name, `${name}-${processCount}`, timeoutSeconds, environment);
    };
    const { concurrency, staysWarm = false } = settings;
    const size = Math.min(concurrency, maximumConcurrency);
    const pool = own(createPool({ size, spare: 1, staysWarm, create, onProblem }));
    pools.set(name, pool);
    // Each component has its own Lambda API, where the name of its consumer is always the same.
    deployed.push({
      name: isConsumer ? "consumer" : name,
      timeoutSeconds,
      pool,
      queueArn: queue.arn,
    });
    if (isConsumer) await pool.warm();
    const source = own(
      startEventSource({
        sqs: clients.sqs,
        queueUrl: queue.url,
        queueArn: queue.arn,
        batchSize,
        batchWindowSeconds: limits.batchWindowSeconds,
        redeliverySeconds: settings.redeliverySeconds,
        hasOwnPause: ({ receiptHandle }) =>
          settings.quickRetries &&
          messaging.findHidden(queue, receiptHandle)?.changedSeconds() !== undefined,
        beforeRedelivery,
        onInvoke({ records, worker }) {
          if (isConsumer) return;
          subscriberFaults.onInvoke({
            subscriber: toDeclaredName(name),
            caller: worker.name,
            records,
            maxAttempts: retries.maxAttempts,
            countReceives: ({ receiptHandle }, receives) =>
              messaging.findHidden(queue, receiptHandle)?.countReceives(receives),
          });
        },
        onAnswer({ outcome, worker }) {
          subscriberFaults.onAnswer(worker.name);
          if (outcome.kind === "threw") log.writeFailure(describeError(outcome.error), name);
          if (outcome.kind === "returned" && outcome.isDropped) reportDroppedResult(name);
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
        // A move of the clock while the message waits must not count as latency, so the sent time
        // gets the whole offset. On a subscriber's standard queue, it gets only the offset from the
        // time of sending. There, only the sent time shows the age of a retrying notification,
        // which would otherwise look missed.
        toFunctionTime: (sentAt) =>
          isConsumer || component.fifo ? sentAt + clock.aheadMilliseconds : clock.timeOf(sentAt),
        startPaused: isConsumer && lambdaApi.isPaused,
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
    await releaseOrphanedClaims(clients.dynamodb, toInboxLinkName(name));
    const retries = buildSubscriberRetries(name, component, settings);
    const subscriber = component.subscribers[name];
    subscribers[name] = await subscribeToQueue(
      toSubscriberFunctionName(name),
      queue,
      {
        ...toDeliverySettings(subscriber ?? {}),
        maximumConcurrency: subscriber?.maximumConcurrency,
      },
      retries,
      variables.subscriber(name, retries),
      // A message can fail because another delivery of its notification has the claim. A redelivery
      // while that claim lasts would use up an attempt, so this waits for the running batches. An
      // invocation that has not returned may have left its claims behind. So in that case, this
      // also releases the claims that no process owns.
      ({ kind }, runningHaveEnded) =>
        kind === "returned"
          ? runningHaveEnded()
          : releaseOrphanedClaims(clients.dynamodb, toInboxLinkName(name), runningHaveEnded),
    );
  }
  const retries = buildConsumerRetries(component, settings);
  const consumer = await subscribeToQueue(
    functionNames.consumer,
    messaging.events,
    {
      timeoutSeconds: limits.consumerTimeoutSeconds,
      batchSize: limits.batchSize,
      maximumConcurrency: component.consumer.maximumConcurrency,
    },
    retries,
    variables.consumer(retries),
  );
  const timeoutSeconds = limits.sweeperTimeoutSeconds;
  const name = functionNames.sweeper;
  const sweeper = own(
    startSweeper(settings.sweepIntervalSeconds, {
      create: () => functions.createProcess(name, name, timeoutSeconds, variables.sweeper()),
      onProblem,
    }),
  );
  // Registered after the sweeper, so that it stops first.
  own(subscriberFaults);
  deployed.push({ name: "sweeper", timeoutSeconds, pool: sweeper.pool });
  // The sweeper turns the messages of these two queues into rows. Until then the dashboard would
  // not show them.
  const queuesToImport = [messaging.deadLetters, messaging.undelivered];
  if (settings.holdsSweeper) sweeper.setScheduled(false);
  else if (queuesToImport.some((queue) => messaging.oldestIn(queue))) await sweeper.run();
  return {
    consumer,
    /** By name. */
    subscribers,
    subscriberFaults,
    sweeper,
    /** The errors of a subscriber's latest starts, if it has not started since. */
    failedStartsOf: (subscriber: string): readonly unknown[] =>
      pools.get(toSubscriberFunctionName(subscriber))?.failedStarts ?? [],
    /** One text for each function whose wrapper has dropped its result. */
    listWrapperMistakes: (): string[] => [...wrapperMistakes],
    /** Whether a chain of events was stopped as a loop. */
    hasStoppedChain: () => stoppedChains.hasAny,
    /** Ends the pauses and delays of messages that this time covers, and applies the retention. */
    passTime(seconds: number) {
      for (const reader of readers) shortenWaits(aws, reader, seconds);
      // Only a paused consumer loses messages. A running function would have had its attempts in
      // the time that the clock has skipped.
      if (lambdaApi.isPaused)
        messaging.deleteExpired(messaging.events, (sentAt) => clock.now() - clock.timeOf(sentAt));
    },
    /**
     * Starts each of these subscribers that is not running, and warns if one cannot start. A function
     * reports its handlers when it starts, and warns of those that its types lack. If SNS drops all
     * that the user sends, no notification would start it.
     */
    async checkHandlers(wanted: readonly string[] = Object.keys(subscribers)): Promise<void> {
      if (wanted.length === 0) return;
      const names = [functionNames.consumer, ...wanted.map(toSubscriberFunctionName)];
      await Promise.all(names.map((functionName) => pools.get(functionName)?.checkStart()));
    },
  };
}

/** The log lines, the calls and the processes of this component, apart from those of the others. */
function watchComponent(
  { component, aws, functionNames }: ComponentParts,
  { log, hasSeveral }: Shared,
  functions: Functions,
) {
  const ownFunctionNames = [
    ...Object.values(functionNames),
    ...Object.keys(component.subscribers).map(toSubscriberFunctionName),
  ];
  /** @param name of a function or a process */
  const owns = (name: string): boolean =>
    !hasSeveral ||
    ownFunctionNames.includes(name) ||
    ownFunctionNames.includes(name.replace(/-\d+$/, ""));
  const faults = hasSeveral ? createFaults({ random: Math.random }) : aws.faults;
  if (hasSeveral) aws.gateway.onCall((call) => (owns(call.caller) ? faults.listener(call) : pass));
  const listeners: Pick<FunctionLog, "onOutcome" | "onWarning" | "onAlert"> = {
    onOutcome: (listener) => log.onOutcome((line) => owns(line.from) && listener(line)),
    onWarning: (listener) => log.onWarning((line) => owns(line.from) && listener(line)),
    onAlert: (listener) => log.onAlert((alert, from) => owns(from) && listener(alert, from)),
  };
  let killed = 0;
  return {
    ...listeners,
    owns,
    faults,
    /** Sends SIGKILL to the process that has this caller name at the gateway. */
    kill(caller: string) {
      killed += 1;
      log.write(`${caller} was killed on purpose, by --crash or the Sandbox`);
      functions.kill(caller);
    },
    countKilled: () => killed,
  };
}

/**
 * After the clock has moved ahead, shortens the delays and pauses of a queue's messages by that
 * time.
 */
function shortenWaits(
  { messaging }: LocalAws,
  { queue, source, retries }: QueueReader,
  seconds: number,
): void {
  messaging.shortenDelays(queue, seconds * 1_000);
  for (const message of messaging.hiddenIn(queue)) {
    // A running function keeps its message, and still has the clock's old time. If it sets a pause,
    // that pause must be shortened too. So this waits for the end of its batch.
    const runningBatch = source.batchOf(message.receiptHandle);
    if (runningBatch) void runningBatch.then(() => passTime(message, seconds, retries));
    else passTime(message, seconds, retries);
  }
}

/** A deploy writes and deletes the same items. The sweeper and `todoke check` find subscribers by them. */
export async function registerSubscriberInboxes({ component, aws, names }: ComponentParts) {
  const table = toOpsTable(aws.clients.dynamodb, names.tables.Ops);
  await setSubscriberInboxes(Object.keys(component.subscribers).map(toInboxLinkName), table);
}
