// The short paths whose functions now take another table argument. Each is called as in version 0.8.
import { createBacklog } from "@todoke/core/backlog";
import { createCounters } from "@todoke/core/counters";
import { createCrashes } from "@todoke/core/crashes";
import { bodyWrites, counterWrites, jobWrites, rowWrite } from "@todoke/core/dead-letter-items";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { createWaits } from "@todoke/core/missing-rows";
import { needsRecord, saveNeedsRecord } from "@todoke/core/probe";
import { processBatch } from "@todoke/core/process";
import { migrateReceipts } from "@todoke/core/receipt-migration";
import { DEFAULT_RETRY_POLICY } from "@todoke/core/retrying/policy";
import { toRetryRow } from "@todoke/core/retrying/rows";
import { createSnsSignal, readSnsSignal } from "@todoke/core/signals";
import { createSweepRuns } from "@todoke/core/sweep-runs";
import { buildMessage, now, tables } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";
import { sentRow } from "./sweeper/rows.ts";

const world = useWorld(() =>
  startWorld({ tables: { ...tables, OldOps: ownTables.Ops, OldInbox: ownTables.ProcessedEvents } }),
);
const timeLeft = () => 30_000;
const clock = () => now;
const openTable = (tableName: string) => ({
  dynamodb: world.direct,
  tableName,
  sleep: async () => {},
  random: () => 0,
});
const listRows = async (kind: string) =>
  (await world.rows.all("OldOps")).filter((row) => row.kind === kind);

test("counters", async () => {
  const counters = createCounters({ dynamodb: world.direct, tableName: "OldOps", clock });
  counters.add({ recorded: 3 });
  await counters.flushIfDue(timeLeft);
  expect(await listRows("minute")).toMatchObject([{ recorded: 3 }]);
});

test("crashes", async () => {
  const crashes = createCrashes(openTable("OldOps"), clock);
  await crashes.markInProgress(new Map([["m", 1]]), timeLeft);
  expect(await crashes.countCrashes(["m"], timeLeft)).toEqual(new Map([["m", 2]]));
  expect(await listRows("crash")).toMatchObject([{ id: "m" }]);
});

test("signals", async () => {
  const dynamodb = world.direct;
  await createSnsSignal({ dynamodb, tableName: "OldOps", clock })("SNS is down", timeLeft);
  expect(await readSnsSignal({ dynamodb, tables: { Ops: "OldOps" } })).toMatchObject({
    error: "SNS is down",
    failed_at: new Date(now).toISOString(),
  });
});

test("probe", async () => {
  await saveNeedsRecord(world.direct, "OldOps", true);
  expect(await needsRecord(world.direct, "OldOps")).toBe(true);
  expect(await needsRecord(world.direct, "Ops")).toBe(false);
});

test("missing-rows", async () => {
  const waits = createWaits(openTable("OldOps"), DEFAULT_RETRY_POLICY);
  const event = { record: buildMessage("{}"), body: "{}" };
  const waiting = [{ event, reason: "not_yet", waitSeconds: 600 }] as const;
  const [first] = await waits.count(waiting, now, timeLeft);
  const { kind, id } = toRetryRow("consumer", event.record.messageId);
  await world.rows.put("OldOps", { kind, id, ...first?.columns });
  expect(await waits.count(waiting, now, timeLeft)).toMatchObject([{ columns: { waits: 2 } }]);
});

test("sweep-runs", async () => {
  const runs = createSweepRuns(world.direct, "OldOps");
  await runs.setStoppedFlag(timeLeft, now);
  expect(await listRows("flag")).toContainEqual(expect.objectContaining({ may_have_parked: true }));
});

test("backlog", async () => {
  const due_at = new Date(now).toISOString();
  await world.rows.put("OldInbox", {
    event_id: "A",
    status: "pending",
    pending_shard: "3",
    due_at,
  });
  const backlog = createBacklog({ ...openTable("OldInbox"), clock });
  expect(await backlog.countDue("3", {}, timeLeft)).toBe(1);
});

test("receipt-migration", async () => {
  await world.rows.put("OldInbox", sentRow("A"));
  const options = { ...openTable(""), clock, inbox: "OldInbox", ops: "OldOps" };
  expect(await migrateReceipts(options, timeLeft)).toEqual({ written: 1 });
  expect(await world.rows.all("OldOps")).toContainEqual(
    expect.objectContaining({ id: "receipts/OldInbox" }),
  );
});

test("dead-letter-items", () => {
  const at = new Date(now).toISOString();
  const row: DeadLetterRow = {
    message_id: "m",
    kind: "dead_letter",
    status: "open",
    position: `${at} m`,
    shard: 3,
    revision: 1,
    event_id_guessed: false,
    group: "g",
    reason: "definition_failed",
    search_text: "",
    receive_count: 1,
    source_message_id: "m",
    last_message_id: "m",
    sent_at: at,
    failed_at: at,
    original: { hash: "h", bytes: 1 },
    history: [],
    job: { id: "job", action: "redrive", actor: "ann", at, outcome: "moved" },
  };
  const change = { before: undefined, after: row, packed: new Uint8Array(1) };
  const writes = [
    rowWrite(change, "Old"),
    ...bodyWrites(change, "Old"),
    ...counterWrites([{ row, delta: 1 }], [], "Old"),
    ...jobWrites([change], 0, "OldOps"),
  ];
  const names = writes.map(({ Put, Update }) => (Put ?? Update)?.TableName);
  expect(names).toEqual(["Old", "Old", "Old", "OldOps", "OldOps"]);
});

test("process reads the retry rows with the client and the name of `ops`", async () => {
  const ops = { ...openTable("OldOps"), dynamodb: world.client("old-ops") };
  const calls: string[] = [];
  world.gateway.onCall((call) => {
    if (call.caller === "old-ops" && call.phase === "request") calls.push(String(call.body));
    return { kind: "pass" };
  });
  // Only for an unreadable event that is redelivered on FIFO does the processor itself read Ops.
  const message = buildMessage("not JSON");
  const attributes = { ...message.attributes, ApproximateReceiveCount: "2", MessageGroupId: "g" };
  const record = { ...message, attributes, eventSourceARN: `${message.eventSourceARN}.fifo` };
  await processBatch([record], timeLeft, { ...world.processor, ops });
  expect(calls.map((body) => Object.keys(JSON.parse(body).RequestItems))).toEqual([["OldOps"]]);
});
