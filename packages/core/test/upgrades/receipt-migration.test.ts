import {
  type AttributeValue,
  DeleteTableCommand,
  type UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { PutCommand } from "@aws-sdk/lib-dynamodb";
import { ownTables, subscriberInbox } from "@todoke/core/dynamodb/tables";
import { isReceiptKey } from "@todoke/core/inbox/receipt";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { createJsonResponse } from "@todoke/local/faults/wire";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";
import { pendingRow, type Row, recordedAt, sentRow } from "../sweeper/rows.ts";
import { fortyFiveSeconds, startSweepWorld } from "../sweeper/sweep-world.ts";
import { startVictim } from "../sweeper/victim.ts";

// The rows of rows.ts have format 1: they have no receipt.

const world = useWorld(startSweepWorld);

const migrate = (timeLeft = fortyFiveSeconds) => migrateReceipts(world.sweeper(), timeLeft);
const receipts = async () =>
  (await world.tables.events()).filter((row) => isReceiptKey(String(row.event_id)));
/** In one shard and with one time, so that pages end between equal sort keys. */
const manyRows = (count: number): Row[] =>
  Array.from({ length: count }, (_, index) => ({ ...sentRow(`many-${index}`), shard: "03" }));
const keptRow = { ...sentRow("kept"), recorded_at: "2024-01-01T00:00:00.000Z", keep: true };

test("every inbox row of format 1 gets a receipt, and is not changed", async () => {
  const rows = [sentRow("sent"), pendingRow("pending"), keptRow];
  await world.tables.put(rows);
  expect(await migrate()).toEqual({ written: 3 });
  expect(await world.tables.events()).toEqual(expect.arrayContaining(rows));
  expect(await receipts()).toContainEqual({
    event_id: "receipt\tsent",
    event_type: "order.placed",
    fingerprint: "f".repeat(64),
    recorded_at: recordedAt,
  });
  world.gateway.resetCounts();
  expect(await migrate()).toEqual({ written: 0 });
  expect(world.gateway.counts()).toEqual({ DescribeTable: 1, GetItem: 1, Query: 1 });
});

test("the rows that expire next go first, and the next run continues", async () => {
  const expiring = { ...sentRow("expiring"), shard: "03", recorded_at: "2026-04-20T01:00:00.000Z" };
  await world.tables.put([keptRow, ...manyRows(150), expiring]);
  const timeForOneStep = () => (world.gateway.counts().BatchWriteItem ? 4_000 : 45_000);
  expect(await migrate(timeForOneStep)).toStrictEqual({ written: 100 });
  expect(world.gateway.counts().BatchWriteItem).toBe(4);
  expect(await world.tables.row("receipt\texpiring")).toBeDefined();
  expect(await migrate()).toEqual({ written: 52 });
});

test("rows that an old consumer writes after a pass get their receipt within an hour", async () => {
  await world.tables.put([sentRow("before")]);
  await migrate();
  // One was in flight during the pass, so its time is earlier than the pass.
  const later = { ...sentRow("later"), recorded_at: "2026-05-20T00:30:00.000Z" };
  await world.tables.put([sentRow("in-flight"), later]);
  world.now += 3_600_000;
  expect(await migrate()).toEqual({ written: 2 });
});

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const rowOfNow = (id: string): Row => ({
  ...sentRow(id),
  recorded_at: new Date(world.now).toISOString(),
});

/** @returns whether the run has read the inbox */
async function passesAfter(milliseconds: number): Promise<boolean> {
  world.now += milliseconds;
  world.gateway.resetCounts();
  expect(await migrate()).not.toHaveProperty("error");
  // One query lists the subscribers.
  return (world.gateway.counts().Query ?? 0) > 1;
}

test("the migration ends after a second pass that finds nothing", async () => {
  await world.tables.put([sentRow("old")]);
  expect(await passesAfter(0)).toBe(true);
  expect(await passesAfter(HOUR - 1)).toBe(false);
  expect(await passesAfter(1)).toBe(true);
  expect(await passesAfter(400 * DAY)).toBe(false);
  expect(world.gateway.counts()).toEqual({ DescribeTable: 1, GetItem: 1, Query: 1 });
});

test("it goes on while an old consumer writes, also if the first pass has found nothing", async () => {
  await migrate();
  for (const id of ["first hour", "second hour"]) {
    await world.tables.put([rowOfNow(id)]);
    world.now += HOUR;
    expect(await migrate()).toEqual({ written: 1 });
  }
  expect(await passesAfter(HOUR)).toBe(true);
  expect(await passesAfter(HOUR)).toBe(false);
});

test("a pass that has found a row does not end it, also if the run fails after the receipt", async () => {
  await migrate();
  await world.tables.put([rowOfNow("late")]);
  world.now += HOUR;
  const refusal = { __type: "com.amazonaws.dynamodb.v20120810#AccessDeniedException" };
  world.gateway.resetCounts();
  const stop = world.gateway.onCall(({ operation, phase }) =>
    operation === "UpdateItem" && phase === "request" && world.gateway.counts().BatchWriteItem
      ? { kind: "answer", answer: createJsonResponse(400, refusal) }
      : pass,
  );
  expect(await migrate()).toEqual({ written: 1, error: expect.stringContaining("AccessDenied") });
  stop();
  expect(await migrate()).toEqual({ written: 0 });
  expect(await passesAfter(HOUR)).toBe(true);
});

/** Starts a run, and holds its first update of the progress whose columns match. */
async function holdRun(matches: (values: Record<string, AttributeValue>) => boolean) {
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const host = world.sweeper();
  const send = async (command: UpdateItemCommand, options: object) => {
    if (matches(command.input.ExpressionAttributeValues ?? {})) {
      reached.resolve();
      await released.promise;
    }
    return host.dynamodb.send(command, options);
  };
  const dynamodb = Object.create(host.dynamodb, { send: { value: send } });
  const run = migrateReceipts({ ...host, dynamodb }, fortyFiveSeconds);
  expect(await Promise.race([reached.promise, run])).toBeUndefined();
  return () => {
    released.resolve();
    return run;
  };
}

test("a run that is still in the previous pass does not end it", async () => {
  await migrate(() => (world.gateway.counts().UpdateItem ? 4_000 : 45_000));
  world.now += 2 * HOUR;
  await world.tables.put([{ ...keptRow, keep: false }, rowOfNow("during the outage")]);

  const finishLate = await holdRun((values) => ":found_at" in values);
  let saves = 0;
  const finishNext = await holdRun(
    (values) => values[":started_at"]?.N === String(world.now) && ++saves === 2,
  );
  await finishLate();
  await finishNext();

  await world.tables.put([rowOfNow("after both")]);
  world.now += HOUR;
  expect(await migrate()).toEqual({ written: 1 });
});

test("a kept row whose transaction had no room for a receipt does not keep it going", async () => {
  await migrate();
  await world.tables.put([{ ...rowOfNow("large"), keep: true }]);
  expect(await passesAfter(HOUR)).toBe(true);
  expect(await passesAfter(HOUR)).toBe(false);
});

test("a restored inbox gets its own passes, under a new name and under a used one", async () => {
  const TableName = "Restored";
  const tables = { ProcessedEvents: TableName, Ops: "Ops" };
  // The sweeper's role in this world knows only the usual name.
  const host = () => ({ ...world.sweeper(), dynamodb: world.direct, tables });
  const migrateRestored = () => migrateReceipts(host(), fortyFiveSeconds);
  const put = (Item: Row) => world.rows.documents.send(new PutCommand({ TableName, Item }));
  await migrate();
  await passesAfter(HOUR);
  for (const _ of ["new name", "used name"]) {
    await createTables(world.direct, { [TableName]: ownTables.ProcessedEvents });
    await put(sentRow("old"));
    expect(await migrateRestored()).toEqual({ written: 1 });
    world.now += HOUR;
    expect(await migrateRestored()).toEqual({ written: 0 });
    await put(rowOfNow("after the end"));
    world.now += HOUR;
    expect(await migrateRestored()).toEqual({ written: 0 });
    await world.direct.send(new DeleteTableCommand({ TableName }));
    // The emulator's creation times are whole seconds.
    await new Promise((resolve) => setTimeout(resolve, 1_100));
  }
});

test("progress without the table's creation time, as after a rollback, starts again and ends", async () => {
  await migrate();
  await passesAfter(HOUR);
  const key = { kind: "migration", id: "receipts/ProcessedEvents" };
  // The sweeper of format 9 reads these two columns, and replaces the row after its next pass.
  const progress = { started_at: world.now, cursors: "[]" };
  expect(await world.rows.all("Ops")).toMatchObject([{ ...key, ...progress }]);
  await world.tables.putOps({ ...key, ...progress });
  await world.tables.put([sentRow("from a backup")]);
  expect(await migrate()).toEqual({ written: 1 });
  expect(await passesAfter(HOUR)).toBe(true);
  expect(await passesAfter(HOUR)).toBe(false);
});

test("no row is skipped if DynamoDB fails or leaves items unprocessed", async () => {
  await world.tables.put([sentRow("throttled")]);
  world.faults.add({ operation: "BatchWriteItem", times: 1, fault: { kind: "throttle" } });
  expect(await migrate()).toEqual({ written: 0, error: expect.stringContaining("Throughput") });
  const stop = world.gateway.onCall(({ operation, parsed }) => {
    if (operation !== "BatchWriteItem") return pass;
    return {
      kind: "answer",
      answer: createJsonResponse(200, { UnprocessedItems: parsed.RequestItems }),
    };
  });
  const timeForTwoTries = () => (world.gateway.counts().BatchWriteItem === 3 ? 6_000 : 45_000);
  expect(await migrate(timeForTwoTries)).toEqual({
    written: 0,
    error: expect.stringContaining("unwritten"),
  });
  stop();
  await migrate();
  expect(await receipts()).toHaveLength(1);
});

test("the sweeper function finishes the migration although it is paused and killed", async () => {
  await world.tables.putOps({ kind: "flag", id: "sweeper", paused: true });
  await world.tables.put(manyRows(250));
  const victim = await startVictim(world, ({ body }) => body.includes("receipt"));
  onTestFinished(victim.stop);
  for (const operation of ["BatchWriteItem", "UpdateItem"]) {
    for (const phase of ["request", "response"]) {
      expect(
        await victim.killedAt((call) => call.operation === operation && call.phase === phase),
      ).toBe("crashed");
    }
  }
  expect((await receipts()).length).toBeLessThan(250);
  expect((await victim.run()).kind).toBe("returned");
  expect(await receipts()).toHaveLength(250);
});

test("a subscriber's receipts of format 1 lose their TTL", async () => {
  const TableName = "MailInbox";
  await createTables(world.direct, { [TableName]: subscriberInbox });
  await world.tables.putOps({ kind: "subscriber_inbox", id: TableName });
  const receipts = ["a", "b"].map((id) => ({ event_id: `mail/${id}`, done_at: 1_779_235_200_000 }));
  for (const receipt of receipts) {
    await world.rows.documents.send(
      new PutCommand({ TableName, Item: { ...receipt, ttl: 1_813_795_200 } }),
    );
  }
  // Each page has one item.
  onTestFinished(
    world.gateway.onCall(({ operation, phase, parsed }) => {
      if (operation !== "Scan" || phase !== "request") return pass;
      const body = Buffer.from(JSON.stringify({ ...parsed, Limit: 1 }));
      return { kind: "change", body, mapAnswer: (answer) => answer };
    }),
  );
  world.faults.add({
    match: ({ operation, body }) => operation === "UpdateItem" && body.includes("mail/"),
    times: 1,
    fault: { kind: "throttle" },
  });
  expect(await migrate()).toEqual({ written: 0, error: expect.stringContaining("Throughput") });
  expect(await migrate()).toEqual({ written: 2 });
  expect(await world.rows.all(TableName)).toEqual(expect.arrayContaining(receipts));

  // The subscriber was not updated yet. Its inbox gets passes until one finds nothing.
  const Item = { event_id: "mail/c", done_at: 1_779_235_200_000, ttl: 1_813_795_200 };
  await world.rows.documents.send(new PutCommand({ TableName, Item }));
  world.now += 30 * DAY;
  expect(await migrate()).toEqual({ written: 1 });
  await passesAfter(30 * DAY);
  expect(world.gateway.counts()).toHaveProperty("Scan");
  await passesAfter(30 * DAY);
  expect(world.gateway.counts()).not.toHaveProperty("Scan");
});
