import { limits } from "@todoke/core/base/limits";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { toOpsTable } from "@todoke/core/ops/table";
import { needsRecord } from "@todoke/core/telemetry/probe";
import type { Clients } from "./clients.ts";
import {
  type Checked,
  combineFindings,
  explainFailedCall,
  failure,
  isMissing,
  REDEPLOY,
  runCheck,
} from "./finding.ts";
import {
  checkConcurrency,
  checkMapping,
  checkMetrics,
  checkPublisher,
  checkTimeout,
  type QueueReader,
  readFunction,
  readQueueReader,
} from "./functions.ts";
import type { Answers, SubscriberAnswer } from "./handlers.ts";
import { checkAlarms, checkDashboard } from "./monitoring.ts";
import { type Probed, probeFunction } from "./probes.ts";
import {
  checkDeadLetterQueue,
  checkEventQueue,
  checkSubscriberQueue,
  readQueue,
} from "./queues.ts";
import type { DeployedComponent } from "./stage.ts";
import {
  checkHandlers,
  checkSubscription,
  findSubscribers,
  type Subscriber,
} from "./subscribers.ts";
import { describeCheck } from "./system.ts";
import { checkTable } from "./tables.ts";
import { describeTimers } from "./timers.ts";

/**
 * Runs all checks of `todoke check` for one component. They are listed along the path of an event.
 */
export async function checkComponent(
  component: DeployedComponent,
  clients: Clients,
): Promise<{ readonly checks: Checked[]; readonly answers: Answers }> {
  const { dynamodb, sqs, sns, lambda } = clients;
  const { deadLetterQueue, undelivered, topic, api, url } = component;
  const consumer = checkConsumer(component, clients);
  const subscribers = checkSubscribers(component, clients);
  const checks = await Promise.all([
    consumer.then(({ checks }) => checks),
    runCheck("table", "inbox", () =>
      checkTable(component.inbox, ownTables.ProcessedEvents, dynamodb),
    ),
    runCheck("table", "ops", () => checkTable(component.ops, ownTables.Ops, dynamodb)),
    runCheck("table", "dead letters", () =>
      checkTable(component.deadLetters, ownTables.TodokeDeadLetters, dynamodb),
    ),
    runCheck("queue", "dead letters", async () =>
      checkDeadLetterQueue(await readQueue(deadLetterQueue, sqs)),
    ),
    runCheck("queue", "undelivered", async () =>
      checkDeadLetterQueue(await readQueue(undelivered, sqs), topic),
    ),
    checkSweeper(component, clients),
    subscribers.then(({ checks }) => checks),
    api === undefined
      ? []
      : runCheck("function", "api", () =>
          combineFindings(
            checkConcurrency(api, lambda),
            probeFunction(api, {}, lambda).then(({ findings }) => findings),
          ),
        ),
    url === undefined ? [] : runCheck("dashboard", undefined, () => checkDashboard(url)),
    runCheck("alarms", undefined, () => checkAlarms(component, sns)),
  ]);
  const { checks: _, ...subscriberAnswers } = await subscribers;
  const answers = { topic, consumer: (await consumer).answer, ...subscriberAnswers };
  return { checks: checks.flat(), answers };
}

async function checkConsumer(component: DeployedComponent, clients: Clients) {
  const { dynamodb, sqs, lambda } = clients;
  const { consumer, deadLetterQueue, topic, ops } = component;
  const queue = readQueue(component.queue, sqs);
  const queueReader = queue.then((queueInfo) => readQueueReader(queueInfo, lambda));
  const probe = async () => {
    // An app's wrapper around the handler may reject an empty batch. The probe then needs a record.
    const withRecord = await needsRecord(toOpsTable(dynamodb, ops));
    return probeReader(consumer, await queueReader.catch(() => undefined), { withRecord }, clients);
  };
  const probed = probe();
  const checks = await Promise.all([
    runCheck("queue", "events", async () => checkEventQueue(await queue, deadLetterQueue, topic)),
    runCheck("mapping", "consumer", async () => checkMapping(await queueReader, consumer)),
    runCheck("function", "consumer", () =>
      combineFindings(
        checkConcurrency(consumer, lambda),
        readFunction(consumer, lambda).then((config) => [
          ...checkTimeout(config),
          ...checkPublisher(config, limits.sweepGraceSeconds),
          ...checkMetrics(config),
        ]),
        probed.then(({ findings }) => findings),
      ),
    ),
  ]);
  return { checks, answer: (await probed.catch(() => undefined))?.answer };
}

/**
 * Probes the consumer or a subscriber. Under `sst dev`, the queue is mapped to a relay in front of
 * that function. The relay must work too, so it is probed next.
 */
async function probeReader(
  name: string,
  queueReader: QueueReader | undefined,
  options: Parameters<typeof probeFunction>[1],
  { lambda }: Clients,
): Promise<Probed> {
  const probed = await probeFunction(name, options, lambda);
  const mappedFunctionName = queueReader?.mapped?.FunctionName;
  const hasRelay =
    queueReader?.functionName === name &&
    mappedFunctionName !== undefined &&
    mappedFunctionName !== name;
  return probed.answer && hasRelay ? probeFunction(mappedFunctionName, options, lambda) : probed;
}

/** The sweeper also runs the checks of the System page and of the timers. Unlike the API, it always exists. */
async function checkSweeper(
  { sweeper, alarmTopic }: DeployedComponent,
  { lambda }: Clients,
): Promise<Checked[]> {
  const settings = readFunction(sweeper, lambda);
  const probed = probeFunction(sweeper, {}, lambda);
  const functionCheck = await runCheck("function", "sweeper", () =>
    combineFindings(
      checkConcurrency(sweeper, lambda),
      settings.then((config) => [
        ...checkTimeout(config),
        ...checkPublisher(config, limits.sweepLeaseSeconds),
        // A stage of `sst dev` has metrics only if it has alarms.
        ...(alarmTopic === undefined ? [] : checkMetrics(config)),
      ]),
      probed.then(({ findings }) => findings),
    ),
  );
  const deployedAt = Date.parse((await settings.catch(() => undefined))?.LastModified ?? "");
  // If the probe got no response, `functionCheck` says why.
  const { checks = [], timers } = (await probed.catch(() => undefined))?.answer ?? {};
  return [
    functionCheck,
    ...checks.map((systemCheck) => ({
      id: systemCheck.id,
      ...describeCheck(systemCheck, deployedAt),
    })),
    ...(timers ? describeTimers(timers) : []),
  ];
}

async function checkSubscribers(
  component: DeployedComponent,
  clients: Clients,
): Promise<{ readonly checks: Checked[] } & Pick<Answers, "subscribers" | "otherQueues">> {
  try {
    const { subscribers, otherQueues } = await findSubscribers(component, clients);
    const results = await Promise.all(
      subscribers.map((subscriber) => checkSubscriber(subscriber, component, clients)),
    );
    const checks = results.flatMap((result) => result.checks);
    return { checks, subscribers: results.flatMap((result) => result.answered ?? []), otherQueues };
  } catch (error) {
    const missing = failure("They cannot be listed: the Ops table or the topic is gone.", REDEPLOY);
    const checks = [
      { id: "subscribers", ...(isMissing(error) ? missing : explainFailedCall(error)) },
    ];
    return { checks, subscribers: [], otherQueues: [] };
  }
}

async function checkSubscriber(
  { inbox, subscription }: Subscriber,
  { undelivered, topic }: DeployedComponent,
  clients: Clients,
): Promise<{ readonly checks: Checked[]; readonly answered?: SubscriberAnswer }> {
  if (subscription === undefined) {
    const message = "Its subscription or its queue is gone, so it gets no notifications.";
    const remedy = `${REDEPLOY} Then send it the events that it has missed.`;
    const subject = `subscriber of ${inbox}`;
    return { checks: [{ id: "subscription", subject, ...failure(message, remedy) }] };
  }
  const { dynamodb, sqs, sns, lambda } = clients;
  const { queueUrl } = subscription;
  const subject = `subscriber ${subscription.name}`;
  const queue = readQueue(queueUrl, sqs);
  const queueReader = queue.then((queueInfo) => readQueueReader(queueInfo, lambda));
  // No row of this table expires, so it needs no TTL.
  const { ttl, ...table } = subscriberInbox;
  const probed = queueReader.then(async (reader) =>
    reader.functionName
      ? probeReader(reader.functionName, reader, { queueUrl }, clients)
      : undefined,
  );
  const answering = probed.then((result) => result?.answer).catch(() => undefined);
  const checks = await Promise.all([
    runCheck("subscription", subject, () => checkSubscription(subscription, undelivered, sns)),
    runCheck("queue", subject, async () => checkSubscriberQueue(await queue, undelivered, topic)),
    runCheck("mapping", subject, async () => checkMapping(await queueReader)),
    runCheck("function", subject, async () => {
      const name = (await queueReader).functionName;
      if (name === undefined) return [failure("No function reads its queue.", REDEPLOY)];
      return combineFindings(
        checkConcurrency(name, lambda),
        probed.then(async ({ findings, answer } = { findings: [] }) =>
          // Without an answer, the handler may not be Todoke's, and may need less time. So its
          // timeout is not checked.
          answer
            ? [
                ...checkTimeout(await readFunction(name, lambda)),
                ...checkHandlers(subscription, answer.handlers),
                ...findings,
              ]
            : findings,
        ),
      );
    }),
    runCheck("table", subject, () => checkTable(inbox, table, dynamodb)),
  ]);
  return { checks, answered: { subscription, answer: await answering } };
}
