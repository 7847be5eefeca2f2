// Follows what the manual says about restoring, renaming and changing the database.
import { randomUUID } from "node:crypto";
import { DeleteItemCommand, ScanCommand } from "@aws-sdk/client-dynamodb";
import { sleep } from "@todoke/core/base/time";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { block } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { startWorld, type World } from "@todoke/testing/world";
import { Pool } from "pg";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { transaction } from "../src/pg.ts";

let postgres: TestPostgres;
let pool: Pool;
let aws: World;

beforeAll(async () => {
  const Tallies = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
  aws = await startWorld({ tables: { Tallies, FeesInbox: subscriberInbox } });
  postgres = await startPostgres();
  pool = new Pool({ connectionString: postgres.url, max: 1 });
  // No unique key, so that an event that is applied twice leaves two rows.
  await postgres.query("create table writes (writer text)");
});
beforeEach(async () => {
  await emptyPostgres();
  await emptyInboxes("ProcessedEvents", "FeesInbox");
  await aws.reset();
});
afterAll(async () => {
  await pool?.end();
  await Promise.all([postgres?.stop(), aws?.stop()]);
});

// A restore to the time before the event leaves empty tables.
const emptyPostgres = () => postgres.query("truncate writes, todoke_receipts");

async function emptyInboxes(...names: readonly string[]): Promise<void> {
  for (const TableName of names) {
    const scan = new ScanCommand({ TableName, ProjectionExpression: "event_id" });
    for (const Key of (await aws.direct.send(scan)).Items ?? []) {
      await aws.direct.send(new DeleteItemCommand({ TableName, Key }));
    }
  }
}

const toPostgres = (writer: string) =>
  transaction(pool, (tx) => tx.query("insert into writes values ($1)", [writer]));
const rows = async () =>
  (await postgres.query("select writer from writes")).map(({ writer }) => writer).sort();

/** Delivers the one event to the consumer, and its notification to a subscriber. */
async function deliver({ component = "shop/Invoices", dynamoDb = false } = {}): Promise<void> {
  const common = {
    dynamodb: aws.client("app"),
    tableKeys: { Tallies: ["id"] },
    sleep,
    random: Math.random,
    clock: Date.now,
  };
  const event = defineEvent({
    type: "invoice.paid",
    schema: z.object({}),
    eventId: () => "I-1",
    write: () =>
      dynamoDb ? [{ Put: { TableName: "Tallies", Item: { id: "I-1" } } }] : toPostgres("consumer"),
    notify: () => ({ body: {} }),
  });
  const record = createQueueRecord({ type: event.type, data: {} }, { messageId: randomUUID() });
  const consumer = wireConsumer({
    ...aws.host,
    ...common,
    component,
    registry: createRegistry([event]),
  });
  await consumer.process([record], () => 60_000);

  const inbox = { ...common, tableName: "FeesInbox" };
  const sql = { ...inbox, component: `${component}/subscribers`, claimed: true };
  await handleNotification(
    { eventId: "I-1", eventType: event.type, subject: undefined, body: {} },
    (_, { once }) => once(toPostgres("subscriber")),
    () => 30_000,
    { ...inbox, name: "fees", recorder: withSql(createRecorder(inbox), sql) },
  );
}

test("after a restore of the inboxes, an event is published again and not written twice", async () => {
  await deliver();
  await emptyInboxes("ProcessedEvents", "FeesInbox");
  await deliver();
  expect(await rows()).toEqual(["consumer", "subscriber"]);
  expect(await aws.published()).toHaveLength(2);
});

test.each([
  ["both were applied", ["paid", "refund"]],
  ["one was applied", ["paid"]],
])(
  "after a restore of its inbox, a subscriber tells two types of one id apart: %s",
  async (_, before) => {
    const inbox = {
      dynamodb: aws.client("app"),
      tableName: "FeesInbox",
      tableKeys: {},
      sleep,
      random: Math.random,
      clock: Date.now,
    };
    const sql = { ...inbox, component: "shop/Invoices/subscribers", claimed: true };
    const handle = (eventType: string) =>
      handleNotification(
        { eventId: "I-1", eventType, subject: undefined, body: {} },
        (_, { once }) => once(toPostgres(eventType)),
        () => 30_000,
        { ...inbox, name: "fees", recorder: withSql(createRecorder(inbox), sql) },
      );
    for (const type of before) await handle(type);
    await emptyInboxes("FeesInbox");
    // In the other order, each gets the other key in the inbox.
    for (const type of ["refund", "paid"]) expect(await handle(type)).toEqual({ kind: "done" });
    expect(await rows()).toEqual(["paid", "refund"]);
  },
);

test("after a restore of Postgres, each function writes again only if its inbox is restored", async () => {
  await deliver();
  await emptyPostgres();
  await deliver();
  expect(await rows()).toEqual([]);
  await emptyInboxes("ProcessedEvents");
  await deliver();
  expect(await rows()).toEqual(["consumer"]);
  await emptyInboxes("FeesInbox");
  await deliver();
  expect(await rows()).toEqual(["consumer", "subscriber"]);
});

test("the page's SQL keeps the receipts of a renamed component and of its subscribers", async () => {
  await deliver();
  await postgres.query(block("procedures.md", "update todoke_receipts"));
  await emptyInboxes("ProcessedEvents", "FeesInbox");
  await deliver({ component: "shop/Billing" });
  expect(await rows()).toEqual(["consumer", "subscriber"]);
});

test("an event stays a duplicate when its definition moves from DynamoDB to Postgres", async () => {
  await deliver({ dynamoDb: true });
  await deliver();
  expect(await rows()).toEqual(["subscriber"]);
  expect(await aws.published()).toHaveLength(1);
});
