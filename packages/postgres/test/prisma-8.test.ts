import { randomUUID } from "node:crypto";
import { pathToFileURL } from "node:url";
import { createRegistry, defineEvent, type EventType } from "@todoke/core/definition/event";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { createQueueRecord } from "@todoke/testing/queue-record";
import type { Pool } from "pg";
import { Resource } from "sst";
import type { EventShape } from "todoke/send";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { z } from "zod";
import { sqs } from "../../lambda/src/sqs.ts";
import { database } from "../src/pg.ts";
import * as prisma7 from "../src/prisma.ts";
import type { SqlTransaction } from "../src/write.ts";
import { installPrisma8 } from "./prisma-8.ts";
import { createQueue } from "./producer.ts";
import { failureOf, invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
let app: {
  pool: Pool;
  db: { transaction(body: (tx: object) => Promise<unknown>): Promise<unknown> };
  invoicePaid: EventType;
  orderPlacedShape: EventShape<z.ZodObject<{ orderId: z.ZodString }>> & { eventId(): string };
  placeOrder(id: string, yen: number): Promise<void>;
  createNested(id: string, then: () => void): SqlTransaction;
  charge(id: string, yen: number, meanwhile: () => unknown): SqlTransaction;
  readMissing(): SqlTransaction;
  connectMissing(): SqlTransaction;
};
beforeAll(async () => {
  world = await startSqlWorld();
  await world.postgres.query("drop table todoke_receipts");
  const main = await installPrisma8(world.postgres.url);
  const { hostname: host, port, username, password, pathname } = new URL(world.relay.url);
  Object.assign(Resource, {
    Database: { host, port: Number(port), username, password, database: pathname.slice(1) },
    Orders: { type: "todoke.index.Todoke", queue: world.aws.messaging.events.url, inbox: "Inbox" },
  });
  app = await import(pathToFileURL(main).href);
});
beforeEach(async () => {
  await world.reset();
  await world.postgres.query(`delete from bills; delete from customers; delete from orders;
    insert into customers values ('C-7')`);
});
afterAll(async () => {
  // Test files share this module.
  for (const link of ["Database", "Orders"]) Reflect.deleteProperty(Resource, link);
  await app?.pool.end();
  await world?.stop();
});

const idsIn = async (table: string) =>
  (await world.postgres.query(`select id from ${table} order by id`)).map(({ id }) => id);

async function consume(bodies: readonly (string | object)[]) {
  const warnings: string[] = [];
  const consumer = wireConsumer({
    ...world.aws.host,
    ...world.inbox,
    registry: createRegistry([
      app.invoicePaid,
      defineEvent({ ...app.orderPlacedShape, notify: () => ({ body: {} }) }),
    ]),
    database: database(app.pool),
    warn: ({ code }) => warnings.push(code),
  });
  const records = bodies.map((body) => createQueueRecord(body, { messageId: randomUUID() }));
  const { events } = await consumer.process(records, () => 30_000);
  return { outcomes: events.map(({ outcome }) => outcome), warnings };
}

const paid = (invoiceId: string, customerId = "C-7") => ({
  type: "invoice.paid",
  data: { invoiceId, customerId, yen: 100 },
});

test("the recipe writes each event once, in its first try and without a warning", async () => {
  const batch = [paid("I-1"), paid("I-2")];
  const { outcomes, warnings } = await consume(batch);
  expect([summarizeOutcomes(outcomes), warnings]).toEqual([["recorded", "recorded"], []]);
  expect(world.relay.sent.join()).not.toMatch(/rollback/i);
  expect(summarizeOutcomes((await consume(batch)).outcomes)).toEqual(["skipped", "skipped"]);
  expect([await idsIn("bills"), await world.receipts()]).toEqual([["I-1", "I-2"], 2]);
});

test("a violated constraint gets its reason", async () => {
  await world.postgres.query(`insert into bills (id, "customerId", yen) values ('I-3', 'C-7', 1)`);
  const { outcomes } = await consume([paid("I-3"), paid("I-4", "stranger")]);
  expect(summarizeOutcomes(outcomes)).toEqual(["business_conflict", "row_missing"]);
  expect(JSON.stringify(outcomes)).not.toContain("stranger");
  expect(await world.receipts()).toBe(0);
});

test("a row that Prisma needs and does not find is missing, and is no outage", async () => {
  const missing = { kind: "refused", reason: "row_missing", isRule: true };
  expect(await failureOf(app.readMissing())).toMatchObject(missing);
  expect(await failureOf(app.connectMissing())).toMatchObject(missing);
});

test("a nested write commits and rolls back with its event", async () => {
  const deliver = world.consumer(({ id, note }) =>
    app.createNested(id, () => {
      if (note) throw new Error(note);
    }),
  );
  const outcomes = await deliver([invoice({ id: "A", note: "No" }), invoice({ id: "B" })]);
  expect(summarizeOutcomes(outcomes)).toEqual(["definition_failed", "sent"]);
  expect([await idsIn("customers"), await idsIn("bills")]).toEqual([["B", "C-7"], ["B"]]);
  expect([...deliver.warnings]).toEqual([]);
});

test.runIf(hasRealPostgres)("no lost update: a model is read and then changed", async () => {
  await world.postgres.query("insert into orders (id, yen) values ('O-1', 0)");
  const topUps = [1_000, 1_000];
  const meanwhile = () =>
    world.postgres.query("update orders set yen = yen + $1 where $1 > 0", [topUps.pop()]);
  await world.consumer(() => app.charge("O-1", 300, meanwhile))([invoice()]);
  expect(await world.postgres.query("select yen from orders")).toEqual([{ yen: 1_700 }]);
});

test("a lost connection is not the event's fault", async () => {
  world.relay.plan(/insert into "public"."bills"/i, "disconnect");
  expect(summarizeOutcomes((await consume([paid("I-5")])).outcomes)).toEqual(["recorded"]);
  expect([world.relay.hasUnusedFault(), await idsIn("bills")]).toEqual([false, ["I-5"]]);
});

test("Prisma's listeners do not pile up on the connection", async () => {
  async function countAfter(id: string) {
    await consume([paid(id)]);
    const client = await app.pool.connect();
    client.release();
    return [client.listenerCount("error"), client.listenerCount("end")];
  }
  expect(await countAfter("I-6")).toEqual(await countAfter("I-7"));
});

test("sent with the commit: the order and its event commit together, or not at all", async () => {
  const bodies: string[] = [];
  const toQueue = vi.spyOn(sqs, "send").mockImplementation(async ({ input }) => {
    const [{ Id, MessageBody }] = Object(input).Entries;
    if (bodies.push(MessageBody) === 1) return { Successful: [{ Id, MessageId: Id }] };
    return { Failed: [{ Id, Code: "AccessDenied", SenderFault: true }] };
  });
  onTestFinished(() => toQueue.mockRestore());
  await app.placeOrder("O-1", 100);
  await expect(app.placeOrder("O-2", 100)).rejects.toThrow("AccessDenied");
  expect(await idsIn("orders")).toEqual(["O-1"]);
  expect(summarizeOutcomes((await consume(bodies.slice(0, 2))).outcomes)).toEqual([
    "sent",
    "rolled-back",
  ]);
});

test("send refuses Prisma's own tx and db, and names the recipe", async () => {
  const { send, records } = createQueue(world);
  const advice = /comes from Prisma 8, so nothing was sent.*docs\/recipes\/prisma-8\.md/;
  await expect(app.db.transaction((tx) => send(tx, invoice()))).rejects.toThrow(advice);
  await expect(send(app.db, invoice())).rejects.toThrow(advice);
  expect(records).toEqual([]);
});

test("todoke/prisma names Prisma 8 and the recipe, and reports no outage", async () => {
  const advice = /client of Prisma 8.*todoke\/pg.*docs\/recipes\/prisma-8\.md/;
  const deliver = world.consumer(() => prisma7.transaction(Object(app.db), () => undefined));
  expect(await deliver([invoice()])).toMatchObject([
    { reason: "definition_failed", detail: expect.stringMatching(advice) },
  ]);
  expect(() => prisma7.database(Object(app.db))).toThrow(advice);
});
