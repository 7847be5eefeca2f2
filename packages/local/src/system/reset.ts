// The two ways in which the sandbox deletes data. Both reach all components, which share their tables.
import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { PurgeQueueCommand } from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import { sleep } from "@todoke/core/base/time";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import type { MovedClock } from "../base/clock.ts";
import type { LocalAws } from "../engines/aws.ts";
import type { CloudWatch } from "../engines/cloudwatch.ts";
import { createTables, deleteExpired } from "../engines/tables.ts";
import { type RunningComponent, registerSubscriberInboxes } from "./component.ts";

interface SystemParts {
  readonly aws: LocalAws;
  readonly components: readonly RunningComponent[];
  readonly tables: Tables;
  readonly clock: MovedClock;
  readonly cloudWatch: CloudWatch;
  readonly killAll: () => void;
}

/** Deletes expired rows, as DynamoDB's TTL does. @returns the number of rows */
export async function expireRows({ aws, components, tables, clock }: SystemParts): Promise<number> {
  const { dynamodb } = aws.clients;
  // The sweeper's migration writes the receipts that old inbox rows lack. On AWS it has weeks
  // before such a row expires. With a moved clock the row could expire first, so the migration runs
  // now.
  for (const { names } of components) {
    const { error } = await migrateReceipts(
      {
        dynamodb,
        clock: clock.now,
        sleep,
        random: Math.random,
        tables: names.tables,
      },
      () => limits.sweeperTimeoutSeconds * 1_000,
    );
    if (error !== undefined)
      throw new Error(`No row was expired, because receipts could not be written: ${error}`);
  }
  return deleteExpired(dynamodb, tables, Math.floor(clock.now() / 1_000));
}

/** Deletes every row and message, and resets the clock. */
export async function resetSystem(system: SystemParts): Promise<void> {
  const { components, tables } = system;
  const { clients, messaging } = system.aws;
  const queueReaders = components.flatMap((component) => [
    component.consumer,
    ...Object.values(component.subscribers),
  ]);
  for (const reader of queueReaders) await messaging.withShortPolls(reader.pause());
  for (const { sweeper } of components) await sweeper.idle();
  const queues = components.flatMap(({ aws }) => {
    const { events, deadLetters, undelivered, notifications, subscriberQueues } = aws.messaging;
    return [events, deadLetters, undelivered, notifications, ...Object.values(subscriberQueues)];
  });
  for (const queue of new Map(queues.map((queue) => [queue.name, queue])).values()) {
    await clients.sqs.send(new PurgeQueueCommand({ QueueUrl: queue.url }));
    messaging.forgetSentIds(queue);
  }
  for (const { notifications } of components) notifications.forget();
  system.cloudWatch.metrics.forget();
  system.clock.reset();
  // Recreating a table is much faster than deleting its rows.
  for (const TableName of Object.keys(tables)) {
    await clients.dynamodb.send(new DeleteTableCommand({ TableName }));
  }
  await createTables(clients.dynamodb, tables);
  for (const component of components) await registerSubscriberInboxes(component);
  // The processes hold counters of the deleted events in memory.
  system.killAll();
  for (const { lambdaApi } of components) lambdaApi.reset();
  for (const reader of queueReaders) reader.resume();
}
