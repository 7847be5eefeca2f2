// Follows docs/recipes/replace-a-handler.md, with the commands on that page.
import { type ChildProcess, execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { openState } from "@todoke/local/base/state";
import { createTables } from "@todoke/local/engines/tables";
import { summarizeOutcomes } from "@todoke/testing/load-world";
import { block } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { root } from "@todoke/testing/root";
import { startWorld, type World } from "@todoke/testing/world";
import { Pool } from "pg";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { z } from "zod";
import { transaction } from "../src/pg.ts";

const [CHECK = "", MARK = ""] = block(
  "recipes/replace-a-handler.md",
  "npx todoke mark-applied applied.csv",
).split("\n");

let postgres: TestPostgres;
let pool: Pool;
let aws: World;
let folder: string;
let command: ChildProcess;

beforeAll(async () => {
  postgres = await startPostgres();
  pool = new Pool({ connectionString: postgres.url, max: 1 });
  await postgres.query("create table payments (yen int)");
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await aws.stop();
});
afterAll(async () => {
  await pool?.end();
  await postgres?.stop();
});

/** Starts the engines, and stores their addresses as `todoke start` does. */
async function start({ fifo = false } = {}): Promise<void> {
  const Totals = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
  aws = await startWorld({ fifo, tables: { Totals } });
  await postgres.query("truncate payments, todoke_receipts");
  folder = mkdtempSync(join(tmpdir(), "todoke-mark-"));
  const state = await openState(join(folder, ".todoke/state"), true);
  state.rememberEnvironment({
    AWS_ENDPOINT_URL: aws.gateway.endpointFor("operator"),
    AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
    SST_RESOURCE_Invoices: JSON.stringify({
      type: "todoke.index.Todoke",
      topic: aws.messaging.topicArn,
      inbox: "ProcessedEvents",
      ops: "Ops",
      deadLetters: "TodokeDeadLetters",
    }),
  });
}

/** @returns the exit status or signal, and the output */
function run(line: string): Promise<string> {
  const env = {
    NODE: process.execPath,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    CLI: join(root, "packages/todoke/src/cli.ts"),
    STAGE: "local",
    // For `todoke recover`.
    AWS_ENDPOINT_URL: aws.gateway.endpointFor("operator"),
    AWS_REGION: localRegion,
    AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
  };
  const script = `npx() { shift; exec "$NODE" "$CLI" "$@"; }; ${line}`;
  return new Promise((done) => {
    command = execFile("/bin/sh", ["-c", script], { cwd: folder, env }, (error, out, errors) =>
      done(`${error?.signal ?? error?.code ?? 0}: ${out}${errors}`),
    );
  });
}

const exportIds = (ids: readonly string[]) =>
  writeFileSync(join(folder, "applied.csv"), ["event_id", ...ids, ""].join("\n"));
const manyIds = (count: number) => Array.from({ length: count }, (_, index) => `e${index}`);
const inboxItems = () => aws.rows.all("ProcessedEvents");
const auditRows = async () => (await aws.rows.all("Ops")).filter(({ kind }) => kind === "audit");

const Payment = z.object({ id: z.string(), yen: z.int() });
const paid = {
  type: "paid",
  schema: Payment,
  eventId: ({ id }: { id: string }) => id,
  notify: ({ id }: { id: string }) => ({ body: { id } }),
};
const addition = (yen: number) => ({
  TableName: "Totals",
  Key: { id: "all" },
  UpdateExpression: "ADD yen :yen",
  ExpressionAttributeValues: { ":yen": yen },
});
const add = (yen: number) => [{ Update: addition(yen) }];
const insert = (yen: number) =>
  transaction(pool, (tx) => tx.query("insert into payments values ($1)", [yen]));

const definitions = {
  DynamoDB: defineEvent({ ...paid, write: ({ yen }) => add(yen) }),
  load: defineEvent({ ...paid, load: async () => 1, write: ({ yen }) => add(yen) }),
  Postgres: defineEvent({ ...paid, write: ({ yen }) => insert(yen) }),
};

async function deliver(
  payments: readonly object[],
  { rows = "DynamoDB", fifo = false }: { rows?: keyof typeof definitions; fifo?: boolean } = {},
) {
  const consumer = wireConsumer({
    ...aws.host,
    tableKeys: { Totals: ["id"] },
    registry: createRegistry([definitions[rows]]),
  });
  const records = payments.map((data) =>
    createQueueRecord(
      { type: "paid", data },
      { messageId: randomUUID(), ...(fifo && { groupId: "g" }) },
    ),
  );
  const { events } = await consumer.process(records, () => 30_000);
  return summarizeOutcomes(events.map(({ outcome }) => outcome));
}

const OLD = [
  { id: "e1", yen: 1 },
  { id: "e2", yen: 10 },
];
/** It waits in the queue while the ids are marked. */
const NEW = { id: "e3", yen: 100 };

/** The old handler raises the counter, and keeps the ids. They are then exported. */
async function runOldHandler(rows: keyof typeof definitions): Promise<void> {
  for (const { yen } of OLD) {
    if (rows === "Postgres") await postgres.query(`insert into payments values (${yen})`);
    else {
      const [Key, values] = [{ id: { S: "all" } }, { ":yen": { N: String(yen) } }];
      const update = { ...addition(yen), Key, ExpressionAttributeValues: values };
      await aws.direct.send(new UpdateItemCommand(update));
    }
  }
  exportIds(OLD.map(({ id }) => id));
}

const total = async (rows: keyof typeof definitions) =>
  rows === "Postgres"
    ? (await postgres.query("select sum(yen)::int as yen from payments"))[0]?.yen
    : (await aws.rows.get("Totals", { id: "all" }))?.yen;

test.each([
  { rows: "DynamoDB", fifo: false },
  { rows: "DynamoDB", fifo: true },
  { rows: "load", fifo: false },
  { rows: "Postgres", fifo: false },
] as const)("the total is right after old events are sent again: %j", async (options) => {
  await start(options);
  await runOldHandler(options.rows);
  expect(await run(MARK)).toMatch(/^0: .*2 new, 0 known/s);

  const changed = { id: "e1", yen: 1_000 };
  const invalid = { id: "e2", yen: "10" };
  const outcomes = await deliver([...OLD, changed, invalid, NEW, NEW], options);
  expect(outcomes).toEqual(["skipped", "skipped", "skipped", "skipped", "sent", "skipped"]);
  expect(await total(options.rows)).toBe(111);
  expect((await aws.published()).map(({ eventId }) => eventId)).toEqual(["e3"]);
  expect(await aws.deadLetters()).toEqual([]);
  expect(await aws.rows.inbox("e1")).toBeUndefined();
});

test("the check changes nothing, and without marking the total is wrong", async () => {
  await start();
  await runOldHandler("DynamoDB");
  expect(await run(CHECK)).toBe(`0: applied.csv has 2 ids. eventId must return exactly these:
  e1
  e2
Stage local, component Invoices, inbox ProcessedEvents
2 new, 0 known. Nothing was changed.
Looked up 2 of 2
`);
  expect([await inboxItems(), await auditRows()]).toEqual([[], []]);
  await deliver([...OLD, NEW]);
  expect(await total("DynamoDB")).toBe(122);
});

test("it changes no stored item, and names the events that the consumer has handled", async () => {
  await start();
  await deliver(["recorded", "expired", "of-0.1"].map((id) => ({ id, yen: 1 })));
  await aws.rows.expire("expired");
  await aws.rows.expire(receiptKey("of-0.1"));
  await aws.rows.putInbox({ event_id: "foreign", status: "sent", ttl: 1 });
  const before = await inboxItems();
  exportIds(["recorded", "expired", "of-0.1", "foreign"]);

  expect(await run(MARK)).toMatch(/1 new, 3 known.*twice:\n {2}recorded\n {2}expired\n {2}of-0.1/s);
  const recorded_at = expect.any(String);
  const added = { event_id: "receipt\tforeign", recorded_at, no_notification: true };
  const after = await inboxItems();
  expect(after).toEqual(expect.arrayContaining([...before, added]));
  expect(after).toHaveLength(before.length + 1);

  expect(await run(MARK)).toContain("0 new, 4 known");
  expect(await inboxItems()).toEqual(after);
  expect(await auditRows()).toMatchObject([
    { action: "events.mark_applied", reason: "1 ids of applied.csv" },
  ]);
});

test.each([
  { event_id: receiptKey("e1"), event_type: "paid", fingerprint: "f" },
  { event_id: "e1", status: "sent", shard: "00", recorded_at: "2026" },
])("an item that is stored after the lookup stays as it is: $event_id", async (item) => {
  await start();
  exportIds(["e1", "e2"]);
  let isStored = false;
  aws.faults.add({
    operation: "TransactWriteItems",
    match: () => !isStored,
    fault: { kind: "transaction-conflict" },
    onHit: () => void aws.rows.putInbox(item).then(() => (isStored = true)),
  });
  expect(await run(MARK)).toContain("1 new, 1 known");
  const others = (await inboxItems()).filter(({ event_id }) => event_id !== receiptKey("e2"));
  expect(others).toEqual([item]);
});

test("it continues after SIGKILL, and survives throttling and lost answers", async () => {
  await start();
  exportIds(manyIds(500));
  let calls = 0;
  aws.faults.add({
    operation: "TransactWriteItems",
    match: ({ phase }) => phase === "request" && ++calls > 1,
    fault: { kind: "refuse" },
    onHit: () => command.kill("SIGKILL"),
  });
  expect(await run(MARK)).toMatch(/^SIGKILL/);
  expect([(await inboxItems()).length, (await auditRows()).length]).toEqual([49, 1]);

  aws.faults.clear();
  exportIds(manyIds(98));
  // The SDK tries each call six times.
  aws.faults.add({ operation: "BatchGetItem", times: 13, fault: { kind: "throttle" } });
  aws.faults.add({ operation: "TransactWriteItems", times: 3, fault: { kind: "throttle" } });
  aws.faults.add({ operation: "TransactWriteItems", times: 6, fault: { kind: "drop-response" } });
  expect(await run(MARK)).toMatch(/^0: .*49 new, 49 known/s);
  expect(await auditRows()).toHaveLength(2);

  exportIds(manyIds(500));
  expect(await run(MARK)).toMatch(/^0: .*402 new, 98 known.*Marked 402 of 402/s);
  expect(await inboxItems()).toHaveLength(500);
});

test("a damaged id in the last line stops it before the first write", async () => {
  await start();
  exportIds([...manyIds(100), "1.23E+15"]);
  expect(await run(MARK)).toMatch(/^2: applied.csv:102: "1.23E\+15" is a number that/);
  exportIds(["e1"]);
  expect(await run(`${MARK} --component Orders`)).toMatch(/^2: .*--component: Invoices/s);
  expect(await inboxItems()).toEqual([]);
});

test("it reads Excel's encodings and stdin, and adds a prefix", async () => {
  await start();
  const save = (name: string, bytes: Buffer) => writeFileSync(join(folder, name), bytes);
  save("unicode.txt", Buffer.from("\u{feff}イベント\t円\r\nevt_1\t5\r\n", "utf16le"));
  // イベント in Shift_JIS.
  save("sjis.csv", Buffer.from("\x83\x43\x83\x78\x83\x93\x83\x67,n\r\nevt_2,5\r\n", "latin1"));
  const flags = "--stage local --column イベント --prefix stripe/";
  expect(await run(`npx todoke mark-applied unicode.txt ${flags}`)).toContain("1 new");
  const fromStdin = `npx todoke mark-applied - ${flags} < sjis.csv`;
  expect(await run(fromStdin)).toMatch(/^2: stdin:1: not valid UTF-8 text.*--encoding shift_jis/);
  expect(await run(`${fromStdin} --encoding shift_jis`)).toContain("1 new");
  const ids = ["stripe/evt_1", "stripe/evt_2", "evt_1"];
  expect(await deliver(ids.map((id) => ({ id, yen: 1 })))).toEqual(["skipped", "skipped", "sent"]);
});

test("after a restore, `recover missing` does not ask for a resend of marked ids", async () => {
  await start();
  await runOldHandler("DynamoDB");
  await run(MARK);
  await deliver([NEW]);
  await createTables(aws.direct, { Restored: ownTables.ProcessedEvents });
  expect(await run("npx todoke recover missing ProcessedEvents Restored")).toMatch(
    /^1: e3\n1 missing\n2 marked ids are missing too/,
  );
});
