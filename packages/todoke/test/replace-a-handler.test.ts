// Follows docs/recipes/replace-a-handler.md, with the scripts and commands on that page, for an old
// handler that keeps `pending` and `sent` rows in DynamoDB.
import { existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PublishCommand } from "@aws-sdk/client-sns";
import {
  ChangeMessageVisibilityCommand,
  DeleteMessageCommand,
  type Message,
  ReceiveMessageCommand,
  SendMessageCommand,
  StartMessageMoveTaskCommand,
} from "@aws-sdk/client-sqs";
import { TransactWriteCommand } from "@aws-sdk/lib-dynamodb";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import {
  type Clients,
  createClients,
  localCredentials,
  localRegion,
} from "@todoke/local/base/clients";
import { openState } from "@todoke/local/base/state";
import { createQueues, type Messaging, type Queue } from "@todoke/local/engines/queues";
import { block, writeInto } from "@todoke/testing/manual";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { root } from "@todoke/testing/root";
import { shell } from "@todoke/testing/shell";
import { startWorld, type World } from "@todoke/testing/world";
import { afterEach, beforeEach, expect, test } from "vitest";
import { z } from "zod";

const PAGE = "recipes/replace-a-handler.md";
const PUBLISH = block(PAGE, "node publish-pending.mjs");
const EXPORT = block(PAGE, "node export-ids.mjs");
const [CHECK = "", MARK = ""] = block(PAGE, "npx todoke mark-applied applied.json").split("\n");

const OLD_TABLE = "processed_events";

let aws: World;
let clients: Clients;
/** The old handler's queues and topic. Its subscriber reads the queue `notifications`. */
let old: Messaging;
let folder: string;

beforeEach(async () => {
  aws = await startWorld({
    tables: {
      [OLD_TABLE]: { fields: { event_id: "string" }, primaryIndex: { hashKey: "event_id" } },
      Orders: { fields: { order_id: "string" }, primaryIndex: { hashKey: "order_id" } },
    },
  });
  clients = createClients(aws.messaging.address);
  [old] = await createQueues(clients, [
    { prefix: "old", fifo: false, visibilitySeconds: 600, maxReceives: 2 },
  ]);

  folder = mkdtempSync(join(tmpdir(), "todoke-replace-"));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");
  for (const file of ["publish-pending.mjs", "export-ids.mjs"]) {
    writeInto(folder, file, block(PAGE, `// ${file}`));
  }
  const state = await openState(join(folder, ".todoke/state"), true);
  state.rememberEnvironment({
    ...createAwsVariables(),
    SST_RESOURCE_Invoices: JSON.stringify({
      type: "todoke.index.Todoke",
      topic: old.topicArn,
      inbox: "ProcessedEvents",
      ops: "Ops",
      deadLetters: "TodokeDeadLetters",
    }),
  });
});

afterEach(async () => {
  rmSync(folder, { recursive: true });
  clients.destroy();
  await aws.stop();
});

const createAwsVariables = () => ({
  AWS_ENDPOINT_URL: aws.gateway.endpointFor("operator"),
  AWS_REGION: localRegion,
  AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
  AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
});

/** @throws Error with the output, if the command fails */
const run = (command: string): Promise<string> =>
  shell(folder, `node() { "$NODE" "$@"; }; npx() { shift; node "$CLI" "$@"; }; ${command}`, {
    ...createAwsVariables(),
    NODE: process.execPath,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    CLI: join(root, "packages/todoke/src/cli.ts"),
    STAGE: "local",
    OLD_TABLE,
    TOPIC_ARN: old.topicArn,
  });

/** The producer's messages state no type. */
async function send({ url: QueueUrl }: Queue, ...ids: string[]): Promise<void> {
  for (const id of ids) {
    await clients.sqs.send(
      new SendMessageCommand({ QueueUrl, MessageBody: JSON.stringify({ id }) }),
    );
  }
}

async function receive({ url: QueueUrl }: Queue): Promise<Message | undefined> {
  return (await clients.sqs.send(new ReceiveMessageCommand({ QueueUrl }))).Messages?.[0];
}

const remove = ({ url: QueueUrl }: Queue, { ReceiptHandle }: Message) =>
  clients.sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));

/** Both handlers count their writes in the business row, so that a second write shows. */
const writeOrder = (id: string) => ({
  Update: {
    TableName: "Orders",
    Key: { order_id: id },
    UpdateExpression: "ADD writes :one",
    ExpressionAttributeValues: { ":one": 1 },
  },
});

type Crash = "before the write" | "before the publish" | "after the publish";

/** @returns whether the call succeeded */
async function callOldHandler(id: string, crash: Crash | undefined): Promise<boolean> {
  if (crash === "before the write") return false;
  const row = await aws.rows.get(OLD_TABLE, { event_id: id });
  if (row?.status === "sent") return true;
  if (row === undefined) {
    const Put = {
      TableName: OLD_TABLE,
      Item: { event_id: id, status: "pending" },
      ConditionExpression: "attribute_not_exists(event_id)",
    };
    await aws.rows.documents.send(
      new TransactWriteCommand({ TransactItems: [{ Put }, writeOrder(id)] }),
    );
  }
  if (crash === "before the publish") return false;
  await clients.sns.send(new PublishCommand({ TopicArn: old.topicArn, Message: id }));
  if (crash === "after the publish") return false;
  await aws.rows.put(OLD_TABLE, { event_id: id, status: "sent" });
  return true;
}

/** Delivers one message. After a crash the message is visible again at once. */
async function deliverToOldHandler(crash?: Crash): Promise<boolean> {
  const message = await receive(old.events);
  if (message === undefined) return false;
  const { Body = "", ReceiptHandle } = message;
  if (await callOldHandler(JSON.parse(Body).id, crash)) await remove(old.events, message);
  else {
    const change = { QueueUrl: old.events.url, ReceiptHandle, VisibilityTimeout: 0 };
    await clients.sqs.send(new ChangeMessageVisibilityCommand(change));
  }
  return true;
}

/** Ends when the queue is empty. SQS moves a message that keeps crashing to the dead-letter queue. */
async function drainOldQueue(crash?: Crash): Promise<void> {
  while (await deliverToOldHandler(crash));
}

async function takeAll(queue: Queue): Promise<Message[]> {
  const messages: Message[] = [];
  for (let message = await receive(queue); message; message = await receive(queue)) {
    messages.push(message);
    await remove(queue, message);
  }
  return messages;
}

/** Leaves one event in each state, and names each event after its state. */
async function runOldSystem(): Promise<void> {
  await send(old.events, "sent");
  await drainOldQueue();

  await send(old.events, "pending-expired");
  await drainOldQueue("before the publish");
  await takeAll(old.deadLetters);

  await send(old.events, "pending-dead-letter");
  await drainOldQueue("before the publish");

  await send(old.events, "pending-published");
  await deliverToOldHandler("after the publish");
  await drainOldQueue("before the publish");

  await send(old.events, "unwritten-dead-letter");
  await drainOldQueue("before the write");

  await send(old.events, "pending-in-queue");
  await deliverToOldHandler("before the publish");
  await send(old.events, "waiting");

  expect(aws.messaging.inspect(old.events).ready).toBe(2);
  expect(aws.messaging.inspect(old.deadLetters).ready).toBe(3);
}

const orderPlaced = defineEvent({
  type: "order.placed",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  write: ({ id }) => [writeOrder(id)],
  notify: ({ id }) => ({ body: id }),
});

/** Runs Todoke's consumer with the old topic. @returns a line with the outcome of each message */
async function resumeConsumer(queue: Queue): Promise<string[]> {
  const consumer = wireConsumer({
    ...aws.host,
    ...wirePublishing({ ...aws.host, topicArn: old.topicArn }),
    registry: createRegistry([orderPlaced], { typeOf: () => "order.placed" }),
  });
  const records = (await takeAll(queue)).map(({ Body = "", MessageId = "" }) =>
    createQueueRecord(Body, { messageId: MessageId }),
  );
  const outcomes: string[] = [];
  for (const record of records) {
    const { events } = await consumer.process([record], () => 30_000);
    outcomes.push(...events.map(({ eventId, outcome }) => `${eventId}: ${outcome.kind}`));
  }
  return outcomes.sort();
}

async function redriveOldDeadLetters(destination: Queue): Promise<void> {
  const move = { SourceArn: old.deadLetters.arn, DestinationArn: destination.arn };
  await clients.sqs.send(new StartMessageMoveTaskCommand(move));
  await expect.poll(() => aws.messaging.inspect(old.deadLetters).ready).toBe(0);
}

async function countWrites() {
  const orders = await aws.rows.all("Orders");
  return Object.fromEntries(orders.map(({ order_id, writes }) => [order_id, writes]));
}

/** The bodies that the existing subscriber has got since the last call. */
const takeNotifications = async (): Promise<string[]> =>
  (await takeAll(old.notifications)).map(({ Body = "" }) => JSON.parse(Body).Message).sort();

/** What both variants end with, also after the producer has sent every event again. */
async function expectNothingLostOrRepeated(queue: Queue): Promise<void> {
  const writes = {
    new: 1,
    "pending-dead-letter": 1,
    "pending-expired": 1,
    "pending-in-queue": 1,
    "pending-published": 1,
    sent: 1,
    "unwritten-dead-letter": 1,
    waiting: 1,
  };
  expect(await countWrites()).toEqual(writes);
  expect(await takeNotifications()).toEqual([
    "new",
    "pending-dead-letter",
    "pending-expired",
    "pending-in-queue",
    // The old table cannot show that SNS already had this one.
    "pending-published",
    "pending-published",
    "sent",
    "unwritten-dead-letter",
    "waiting",
  ]);

  const ids = Object.keys(writes);
  await send(queue, ...ids);
  expect(await resumeConsumer(queue)).toEqual(ids.map((id) => `${id}: skipped`));
  expect(await countWrites()).toEqual(writes);
  expect(await takeNotifications()).toEqual([]);
  expect(await aws.deadLetters()).toEqual([]);
}

test("with a new queue, each row is written once and each notification is published", async () => {
  await runOldSystem();
  const queue = aws.messaging.events;
  await send(queue, "new");
  await drainOldQueue();

  await run(PUBLISH);
  expect(await run(EXPORT)).toContain("Exported 6 ids");
  expect(await run(CHECK)).toContain("6 new, 0 known. Nothing was changed.");
  await run(MARK);
  await redriveOldDeadLetters(queue);

  expect(await resumeConsumer(queue)).toEqual([
    "new: sent",
    "pending-dead-letter: skipped",
    "pending-published: skipped",
    "unwritten-dead-letter: sent",
  ]);
  await expectNothingLostOrRepeated(queue);
});

test("with the old queue, each row is written once and each notification is published", async () => {
  await runOldSystem();
  const queue = old.events;
  await send(queue, "new");

  await run(PUBLISH);
  expect(await run(EXPORT)).toContain("Exported 5 ids");
  expect(await run(CHECK)).toContain("5 new, 0 known. Nothing was changed.");
  await run(MARK);
  await redriveOldDeadLetters(queue);

  expect(await resumeConsumer(queue)).toEqual([
    "new: sent",
    "pending-dead-letter: skipped",
    "pending-in-queue: skipped",
    "pending-published: skipped",
    "unwritten-dead-letter: sent",
    "waiting: sent",
  ]);
  await expectNothingLostOrRepeated(queue);
});

test("the export refuses while a row is pending, also after SNS has refused the script", async () => {
  await callOldHandler("e1", undefined);
  await callOldHandler("e2", "before the publish");
  aws.faults.add({ operation: "Publish", fault: { kind: "refuse" } });
  await expect(run(PUBLISH)).rejects.toThrow();
  await expect(run(EXPORT)).rejects.toThrow("These events are not sent:\ne2\n");
  expect(existsSync(join(folder, "applied.json"))).toBe(false);

  aws.faults.clear();
  expect(await run(PUBLISH)).toContain("Published e2");
  expect(await run(PUBLISH)).not.toContain("Published");
  expect(await run(EXPORT)).toContain("Exported 2 ids");
  expect(await takeNotifications()).toEqual(["e1", "e2"]);
});

test("both scripts read every page consistently, and no id changes", async () => {
  const ids = [
    "007",
    "1.23E+15",
    " spaces ",
    'a,"b"',
    "c\\d",
    "=1+1",
    "100%",
    "注文/𠮷/１",
    "\u{feff}e",
  ];
  // A page of a scan ends after 1 MB.
  const padding = "x".repeat(300_000);
  for (const event_id of ids)
    await aws.rows.put(OLD_TABLE, { event_id, status: "pending", padding });
  const scans: Record<string, unknown>[] = [];
  aws.gateway.onCall(({ phase, operation, parsed }) => {
    if (phase === "request" && operation === "Scan") scans.push(parsed);
    return { kind: "pass" };
  });

  for (const command of [PUBLISH, EXPORT]) {
    await run(command);
    expect(scans.length).toBeGreaterThan(1);
    // The emulator's reads are always consistent, so only the requests can show this.
    expect(scans.filter(({ ConsistentRead }) => ConsistentRead !== true)).toEqual([]);
    scans.length = 0;
  }
  await run(MARK);

  expect(await takeNotifications()).toEqual(ids.toSorted());
  await send(old.events, ...ids);
  expect(await resumeConsumer(old.events)).toEqual(ids.map((id) => `${id}: skipped`).sort());
  expect(await countWrites()).toEqual({});
});

test("an id with a line break cannot be marked, and its event writes nothing", async () => {
  await callOldHandler("a\nb", undefined);
  await run(EXPORT);
  await expect(run(MARK)).rejects.toThrow(/applied.json:2: .* is not valid/);

  await send(old.events, "a\nb");
  expect(await resumeConsumer(old.events)).toEqual([expect.stringMatching(/: dead-lettered$/)]);
  expect(await countWrites()).toEqual({ "a\nb": 1 });
});

test("an event whose old row has expired is applied again, unless a second file has its id", async () => {
  await send(old.events, "kept", "expired", "expired-and-listed");
  await drainOldQueue();
  await aws.rows.delete(OLD_TABLE, { event_id: "expired" });
  await aws.rows.delete(OLD_TABLE, { event_id: "expired-and-listed" });
  await run(EXPORT);
  await run(MARK);
  writeInto(folder, "older.json", '["kept", "expired-and-listed"]');
  expect(await run(MARK.replace("applied.json", "older.json"))).toContain("1 new, 1 known");

  await send(old.events, "kept", "expired", "expired-and-listed");
  await resumeConsumer(old.events);
  expect(await countWrites()).toEqual({ kept: 1, expired: 2, "expired-and-listed": 1 });
});
