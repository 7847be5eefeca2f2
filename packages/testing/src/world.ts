import {
  BatchWriteItemCommand,
  DeleteTableCommand,
  type DynamoDBClient,
  ScanCommand,
} from "@aws-sdk/client-dynamodb";
import {
  DeleteMessageBatchCommand,
  type Message,
  PurgeQueueCommand,
  ReceiveMessageCommand,
  type SQSClient,
} from "@aws-sdk/client-sqs";
import {
  DeleteCommand,
  DynamoDBDocumentClient,
  GetCommand,
  PutCommand,
  paginateQuery,
  paginateScan,
} from "@aws-sdk/lib-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import type { TimeLeft } from "@todoke/core/base/time";
import type { BatchResult } from "@todoke/core/consumer/result";
import type { Registry } from "@todoke/core/definition/event";
import { localTableNames, ownTables, type Tables } from "@todoke/core/dynamodb/tables";
import {
  producersAttributes,
  readLabel,
  toQueueAttributes,
} from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { createClients, createFunctionClients } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { startMessaging } from "@todoke/local/engines/messaging";
import { createTables } from "@todoke/local/engines/tables";
import { createFaults } from "@todoke/local/faults/faults";
import { startGateway } from "@todoke/local/faults/gateway";
import { type BatchEntry, parsePublishEntries } from "@todoke/local/faults/wire";
import { watchAcknowledged } from "./acknowledged.ts";
import * as testDomain from "./domain.ts";
import { createLocalIam } from "./iam/local-iam.ts";

export type World = Awaited<ReturnType<typeof startWorld>>;

export interface WorldOptions {
  readonly fifo?: boolean;
  readonly registry?: Registry;
  readonly tables?: Tables;
  /**
   * Calls of the sweeper and the API are checked against their permissions. With this, those of
   * `host` are checked as the consumer's. Most tests also use `host` for other work.
   */
  readonly checksConsumer?: boolean;
}

/**
 * Starts a "world" for tests: core on real local engines, with a fixed clock and without real
 * sleeps. Calls go through the gateway, a proxy that counts them and injects faults.
 */
export async function startWorld(options: WorldOptions = {}) {
  const { fifo = false, registry = testDomain.registry, tables = testDomain.tables } = options;
  const engine = await startDynamoDb(await resolveDynamoDb({ engine: "dynoxide" }));
  const messaging = await startMessaging({ fifo, visibilitySeconds: 30, maxReceives: 5 });
  const gateway = await startGateway({
    engines: { dynamodb: engine.url, sqs: messaging.address, sns: messaging.address },
    partiql: "commas",
  });
  const iam = await createLocalIam(messaging, tables);
  gateway.onCall((call) =>
    call.caller !== "consumer" || options.checksConsumer ? iam.onCall(call) : { kind: "pass" },
  );
  const asked: BatchEntry[] = [];
  gateway.onCall((call) => {
    if (call.phase === "request") asked.push(...parsePublishEntries(call));
    return { kind: "pass" };
  });
  const acknowledged = watchAcknowledged();
  gateway.onCall(acknowledged.listener);
  const faults = createFaults({ random: () => 0 });
  gateway.onCall(faults.listener);
  const direct = createClients(engine.url).dynamodb;
  await createTables(direct, { ...ownTables, ...tables });
  const time = { slept: 0 };
  const host = wirePublishing({
    ...createStrictClients(gateway.endpointFor("consumer")),
    topicArn: messaging.topicArn,
    queues: {
      events: messaging.events.url,
      deadLetters: messaging.deadLetters.url,
      undelivered: messaging.undelivered.url,
    },
    tables: localTableNames,
    tableKeys: { Orders: ["order_id"] },
    registry,
    component: "shop/Invoices",
    clock: () => testDomain.now,
    sleep: async (milliseconds: number) => {
      time.slept += milliseconds;
    },
    random: () => 0.5,
  });
  const processor = wireConsumer(host);
  const { sqs } = createClients(messaging.address);
  const deadLetters = async () => (await takeAll(sqs, messaging.deadLetters.url)).map(toDeadLetter);
  const published = async () => (await takeAll(sqs, messaging.notifications.url)).map(toPublished);
  return {
    gateway,
    iam,
    faults,
    rows: createDirectRows(direct),
    messaging,
    processor,
    host,
    /** A client that does not pass the gateway. */
    direct,
    client: (caller: string) => createFunctionClients(gateway.endpointFor(caller)).dynamodb,
    /** By default the batch has one minute, less the time that it sleeps. */
    process: (records: readonly QueueRecord[], timeLeft: TimeLeft = () => 60_000 - time.slept) => {
      time.slept = 0;
      return processor.process(records, timeLeft);
    },
    /** Every entry that was sent to SNS, including those that a fault stopped. */
    asked,
    /** The entries that SNS accepted. */
    acknowledged,
    /** Receives and deletes all messages of the dead-letter queue. */
    deadLetters,
    /** Receives and deletes all messages of the subscriber's queue, in order. */
    published,
    /** Empties the queues, and removes all faults and counts. */
    reset: async () => {
      faults.clear();
      gateway.resetCounts();
      asked.length = 0;
      acknowledged.clear();
      for (const { url } of [messaging.deadLetters, messaging.notifications])
        await sqs.send(new PurgeQueueCommand({ QueueUrl: url }));
    },
    stop: async () => {
      direct.destroy();
      sqs.destroy();
      await gateway.stop();
      await messaging.stop();
      await engine.stop();
      iam.assertNoDenials();
    },
  };
}

/**
 * Creates clients that refuse a call without a timeout. If such a call hung, SQS would deliver the
 * whole batch again.
 */
export function createStrictClients(endpoint: string, maxAttempts?: number) {
  const clients = createFunctionClients(endpoint, maxAttempts);
  for (const [name, client] of Object.entries(clients)) {
    const send = async (command: object, options?: { abortSignal?: AbortSignal }) => {
      if (!options?.abortSignal) throw new Error(`${command.constructor.name} has no timeout`);
      return Reflect.apply(client.send, client, [command, options]);
    };
    Object.assign(clients, { [name]: Object.create(client, { send: { value: send } }) });
  }
  return clients;
}

export type Row = Readonly<Record<string, unknown>>;
export type Rows = ReturnType<typeof createDirectRows>;

/** Reads and writes without the gateway, so no call is counted and no fault applies. */
export function createDirectRows(client: DynamoDBClient) {
  const documents = DynamoDBDocumentClient.from(client, {
    unmarshallOptions: { wrapNumbers: Number },
  });
  const get = async (TableName: string, Key: Row): Promise<Row | undefined> =>
    (await documents.send(new GetCommand({ TableName, Key, ConsistentRead: true }))).Item;
  const remove = (TableName: string, Key: Row) =>
    documents.send(new DeleteCommand({ TableName, Key }));
  const collectItems = async (pages: AsyncIterable<{ Items?: Row[] | undefined }>) =>
    (await Array.fromAsync(pages)).flatMap(({ Items = [] }) => Items);
  return {
    documents,
    get,
    delete: remove,
    put: (TableName: string, Item: Row) => documents.send(new PutCommand({ TableName, Item })),
    all: (TableName: string) => collectItems(paginateScan({ client: documents }, { TableName })),
    async clear(...names: (keyof typeof ownTables)[]) {
      for (const name of names) await clearTable(client, name);
    },
    inbox: (event_id: string) => get("ProcessedEvents", { event_id }),
    order: (order_id: string) => get("Orders", { order_id }),
    putInbox: (Item: Row) => documents.send(new PutCommand({ TableName: "ProcessedEvents", Item })),
    putOrder: (Item: Row) => documents.send(new PutCommand({ TableName: "Orders", Item })),
    /** Deletes an inbox row, as DynamoDB does some time after the row's ttl. */
    expire: (event_id: string) => remove("ProcessedEvents", { event_id }),
    /** All that an index lists in one of its partitions. */
    async listed(index: "pending" | "timeline", partition: string): Promise<readonly Row[]> {
      const { hashKey } = ownTables.ProcessedEvents.globalIndexes[index];
      return collectItems(
        paginateQuery(
          { client: documents },
          {
            TableName: "ProcessedEvents",
            IndexName: index,
            KeyConditionExpression: "#p = :p",
            ExpressionAttributeNames: { "#p": hashKey },
            ExpressionAttributeValues: { ":p": partition },
          },
        ),
      );
    },
  };
}

async function clearTable(client: DynamoDBClient, TableName: keyof typeof ownTables) {
  const table = ownTables[TableName];
  const AttributesToGet = Object.values(table.primaryIndex);
  const scan = new ScanCommand({ TableName, AttributesToGet, ConsistentRead: true, Limit: 100 });
  const { Items = [], LastEvaluatedKey } = await client.send(scan);
  // Creating a table and its indexes takes longer than deleting a few rows, but not thousands.
  if (LastEvaluatedKey) {
    await client.send(new DeleteTableCommand({ TableName }));
    return createTables(client, { [TableName]: table });
  }
  for (const keys of inBatches(Items, { maxEntries: 25 })) {
    const RequestItems = { [TableName]: keys.map((Key) => ({ DeleteRequest: { Key } })) };
    await client.send(new BatchWriteItemCommand({ RequestItems }));
  }
}

/** Receives and deletes. On FIFO, a group's next message appears only after the delete. */
async function takeAll(sqs: SQSClient, QueueUrl: string): Promise<readonly Message[]> {
  const taken: Message[] = [];
  for (;;) {
    const { Messages = [] } = await sqs.send(
      new ReceiveMessageCommand({
        QueueUrl,
        MaxNumberOfMessages: 10,
        MessageAttributeNames: ["All"],
      }),
    );
    if (Messages.length === 0) return taken;
    taken.push(...Messages);
    const Entries = Messages.map(({ ReceiptHandle }, index) => ({
      Id: String(index),
      ReceiptHandle,
    }));
    await sqs.send(new DeleteMessageBatchCommand({ QueueUrl, Entries }));
  }
}

function toDeadLetter({ Body = "", MessageAttributes = {} }: Message) {
  const attributes = toQueueAttributes(MessageAttributes);
  // A message that SQS moved has no label.
  const label = readLabel(attributes);
  const texts = Object.entries(producersAttributes(attributes)).map(([name, { stringValue }]) => [
    name,
    stringValue,
  ]);
  return {
    body: Body,
    reason: label && attributes.reason?.stringValue,
    detail: label && attributes.detail?.stringValue,
    eventId: label?.event_id,
    attributes: Object.fromEntries(texts),
  };
}

/** What a subscriber got, out of SNS's envelope. */
function toPublished({ Body = "" }: Message) {
  const envelope = JSON.parse(Body);
  return {
    eventId: envelope.MessageAttributes.event_id.Value,
    body: envelope.Message,
    messageId: envelope.MessageId,
  };
}

/** The outcomes by event id. */
export const toOutcomeKinds = (result: BatchResult): Readonly<Record<string, string>> =>
  Object.fromEntries(
    result.events.map(({ eventId, messageId, outcome }) => [eventId ?? messageId, outcome.kind]),
  );
