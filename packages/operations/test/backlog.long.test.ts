import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildSentRow, putRows } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";

const world = useWorld(startApiWorld);

let events = 0;
function addPending(count: number): Promise<void> {
  const rows = Array.from({ length: count }, () => {
    const { sent_at, sent_by, message_id, ttl, ...row } = buildSentRow(`waits-${++events}`);
    return { ...row, status: "pending", pending_shard: row.shard, due_at: isoTime(events) };
  });
  return putRows(world.direct, "ProcessedEvents", rows);
}

const poll = async () => (await world.get("/overview?counts=cached")).backlog;

/** The keys of the index `pending` that four polls read, five seconds apart. */
async function keysOfFourPolls(): Promise<number> {
  let keys = 0;
  const stop = world.gateway.onCall((call) => {
    if (call.phase === "response" && call.parsed.IndexName === "pending") {
      keys += JSON.parse(call.responseBody.toString()).ScannedCount;
    }
    return pass;
  });
  const end = world.clock() + 60_000;
  for (let index = 0; index < 4; index++) {
    world.time.ahead += end + index * 5_000 - world.clock();
    const all = { count: events, capped: false };
    expect(await poll()).toMatchObject({ pending: all, stale: all });
  }
  stop();
  return keys;
}

test("a short backlog takes one call, and is also counted if the role may not scan", async () => {
  await addPending(30);
  const calls: string[] = [];
  const stop = world.gateway.onCall(({ phase, parsed, operation }) => {
    if (phase === "request" && parsed.IndexName === "pending") calls.push(operation);
    return pass;
  });
  const backlog = await poll().finally(stop);
  expect(calls).toEqual(["Scan"]);
  expect(backlog.pending).toEqual({ count: 30, capped: false });
  world.faults.add({ operation: "Scan", fault: { kind: "refuse" } });
  expect(await poll()).toEqual(backlog);
});

test("polling reads no more keys for a backlog that is twice as large", async () => {
  await addPending(1_900);
  const small = await keysOfFourPolls();
  await addPending(1_900);
  expect(await keysOfFourPolls()).toBeLessThanOrEqual(small);
});

test("without counts=cached every count is new, and the end of a backlog always shows at once", async () => {
  await addPending(1_000);
  expect((await world.get("/overview?counts=cached")).counted_at).toBeDefined();
  await addPending(1);
  expect((await world.get("/overview")).backlog.pending).toEqual({ count: events, capped: false });
  await world.direct.send(new DeleteTableCommand({ TableName: "ProcessedEvents" }));
  await createTables(world.direct, ownTables);
  expect((await poll()).pending).toEqual({ count: 0, capped: false });
});
