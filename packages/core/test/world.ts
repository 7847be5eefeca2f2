import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import {
  DeleteMessageBatchCommand,
  type Message,
  ReceiveMessageCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import {
  DeleteCommand,
  DynamoDBDocumentClient,
  GetCommand,
  PutCommand,
  QueryCommand,
} from "@aws-sdk/lib-dynamodb";
import type { TimeLeft } from "@todoke/core/base/time";
import { createCrashes } from "@todoke/core/consumer/crashes";
import { createMissingRows } from "@todoke/core/consumer/missing-rows";
import { type BatchResult, type Processor, processBatch } from "@todoke/core/consumer/process";
import { createDeadLetters } from "@todoke/core/dead-letters/send";
import type { Registry } from "@todoke/core/definition/event";
import { ownTables, type Tables } from "@todoke/core/dynamodb/tables";
import {
  producersAttributes,
  readLabel,
  toQueueAttributes,
} from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createBacklog } from "@todoke/core/publishing/backlog";
import { createPublisher } from "@todoke/core/publishing/publisher";
import { createTopic } from "@todoke/core/publishing/topic";
import { createRecorder } from "@todoke/core/recording/record";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { type DynamoDbPlan, resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { type RunningMessaging, startMessaging } from "@todoke/local/engines/messaging";
import { createTables } from "@todoke/local/engines/tables";
import { createFaults, type Faults } from "@todoke/local/faults/faults";
import { type Gateway, startGateway } from "@todoke/local/faults/gateway";
import { type BatchEntry, publishEntries } from "@todoke/local/faults/wire";
import { cacheDirectory, scratchDirectory } from "../../local/test/engines/dynamodb-engines.ts";
import * as testDomain from "./domain.ts";

export interface QueuedDeadLetter {
  readonly body: string;
  readonly reason: string | undefined;
  readonly detail: string | undefined;
  readonly eventId: string | undefined;
  readonly attributes: Readonly<Record<string, string | undefined>>;
}

/** What a subscriber got, out of SNS's envelope. */
export interface Published {
  readonly eventId: string;
  readonly body: string;
  readonly messageId: string;
}

/** The consumer's code on real local engines, behind the gateway. */
export interface World {
  readonly gateway: Gateway;
  readonly faults: Faults;
  readonly rows: Rows;
  readonly messaging: RunningMessaging;
  readonly processor: Processor;
  /** A client whose calls pass the gateway. */
  client(caller: string): DynamoDBClient;
  /** By default the batch has one minute, less the time that it sleeps. */
  process(records: readonly QueueRecord[], timeLeft?: TimeLeft): Promise<BatchResult>;
  /** Every entry that was sent to SNS, including those that a fault stopped. */
  readonly asked: BatchEntry[];
  /** Receives and deletes all messages of the dead-letter queue. */
  deadLetters(): Promise<readonly QueuedDeadLetter[]>;
  /** Receives and deletes all messages of the subscriber's queue, in order. */
  published(): Promise<readonly Published[]>;
  /** Empties the queues, and removes all faults and counts. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

export interface WorldOptions {
  readonly fifo?: boolean;
  /** @default dynoxide */
  readonly plan?: DynamoDbPlan;
  readonly registry?: Registry;
  readonly tables?: Tables;
}

const account = { region: localRegion, credentials: localCredentials };

export async function startWorld(options: WorldOptions = {}): Promise<World> {
  const { fifo = false, registry = testDomain.registry, tables = testDomain.tables } = options;
  const directory = await scratchDirectory();
  const plan = options.plan ?? (await resolveDynamoDb({ engine: "dynoxide", cacheDirectory }));
  const engine = await startDynamoDb(plan, { directory: directory.path });
  const messaging = await startMessaging({ fifo, visibilitySeconds: 30, maxReceives: 5 });
  const gateway = await startGateway({
    engines: { dynamodb: engine.url, sqs: messaging.address, sns: messaging.address },
    partiql: engine.kind === "dynoxide" ? "commas" : "documented",
  });
  const asked: BatchEntry[] = [];
  gateway.onCall((call) => {
    if (call.phase === "request") asked.push(...publishEntries(call));
    return { kind: "pass" };
  });
  const faults = createFaults({ random: () => 0 });
  gateway.onCall(faults.listener);
  const direct = new DynamoDBClient({ ...account, endpoint: engine.url });
  await createTables(direct, { ...ownTables, ...tables });
  const time = { slept: 0 };
  const processor = processorAt(gateway.endpointFor("consumer"), messaging, registry, time);
  const sqs = new SQSClient({
    ...account,
    endpoint: messaging.address,
    useQueueUrlAsEndpoint: false,
  });
  const deadLetters = async () => (await takeAll(sqs, messaging.deadLetters.url)).map(toDeadLetter);
  const published = async () => (await takeAll(sqs, messaging.notifications.url)).map(toPublished);
  return {
    gateway,
    faults,
    rows: rowsBehind(direct),
    messaging,
    processor,
    client: (caller) => new DynamoDBClient({ ...account, endpoint: gateway.endpointFor(caller) }),
    process: (records, timeLeft) => {
      time.slept = 0;
      return processBatch(records, timeLeft ?? (() => 60_000 - time.slept), processor);
    },
    asked,
    deadLetters,
    published,
    reset: async () => {
      faults.clear();
      gateway.resetCounts();
      asked.length = 0;
      await deadLetters();
      await published();
    },
    stop: async () => {
      direct.destroy();
      sqs.destroy();
      await gateway.stop();
      await messaging.stop();
      await engine.stop();
      await directory.remove();
    },
  };
}

/** Wired as in the Lambda function, but with a fixed clock and without real sleeps. */
function processorAt(
  endpoint: string,
  { topicArn, deadLetters }: RunningMessaging,
  registry: Registry,
  time: { slept: number },
): Processor {
  const dynamodb = new DynamoDBClient({ ...account, endpoint });
  const sqs = new SQSClient({ ...account, endpoint, useQueueUrlAsEndpoint: false });
  const clock = () => testDomain.now;
  const inbox = {
    dynamodb,
    tableName: "ProcessedEvents",
    tableKeys: { Orders: ["order_id"] },
    clock,
    sleep: async (milliseconds: number) => {
      time.slept += milliseconds;
    },
    random: () => 0.5,
  };
  return {
    registry,
    clock,
    recorder: createRecorder(inbox),
    publisher: createPublisher({
      topic: createTopic(new SNSClient({ ...account, endpoint }), topicArn),
      backlog: createBacklog(inbox),
    }),
    deadLetters: createDeadLetters(sqs, deadLetters.url, {
      ...inbox,
      tables: { TodokeDeadLetters: "TodokeDeadLetters", Ops: "Ops" },
    }),
    crashes: createCrashes(dynamodb, "Ops", clock),
    missingRows: createMissingRows(dynamodb, "Ops", clock),
  };
}

export type Row = Readonly<Record<string, unknown>>;
export type Rows = ReturnType<typeof rowsBehind>;

/** Reads and writes without the gateway, so no call is counted and no fault applies. */
export function rowsBehind(client: DynamoDBClient) {
  const documents = DynamoDBDocumentClient.from(client);
  const get = async (TableName: string, Key: Row): Promise<Row | undefined> =>
    (await documents.send(new GetCommand({ TableName, Key, ConsistentRead: true }))).Item;
  return {
    get,
    inbox: (event_id: string) => get("ProcessedEvents", { event_id }),
    order: (order_id: string) => get("Orders", { order_id }),
    putInbox: (Item: Row) => documents.send(new PutCommand({ TableName: "ProcessedEvents", Item })),
    putOrder: (Item: Row) => documents.send(new PutCommand({ TableName: "Orders", Item })),
    /** As DynamoDB does some time after a row's ttl. */
    expire: (event_id: string) =>
      documents.send(new DeleteCommand({ TableName: "ProcessedEvents", Key: { event_id } })),
    /** All that an index lists in one of its partitions. */
    async listed(index: "pending" | "timeline", partition: string): Promise<readonly Row[]> {
      const { hashKey } = ownTables.ProcessedEvents.globalIndexes[index];
      const { Items = [] } = await documents.send(
        new QueryCommand({
          TableName: "ProcessedEvents",
          IndexName: index,
          KeyConditionExpression: "#p = :p",
          ExpressionAttributeNames: { "#p": hashKey },
          ExpressionAttributeValues: { ":p": partition },
        }),
      );
      return Items;
    },
  };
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

function toDeadLetter({ Body = "", MessageAttributes = {} }: Message): QueuedDeadLetter {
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

function toPublished({ Body = "" }: Message): Published {
  const envelope = JSON.parse(Body);
  return {
    eventId: envelope.MessageAttributes.event_id.Value,
    body: envelope.Message,
    messageId: envelope.MessageId,
  };
}

/** The outcomes by event id. */
export const kinds = (result: BatchResult): Readonly<Record<string, string>> =>
  Object.fromEntries(
    result.events.map(({ eventId, messageId, outcome }) => [eventId ?? messageId, outcome.kind]),
  );
