// Follows the steps of docs/repairs.md, with the commands on that page.

import { type ChildProcess, execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sleep } from "@todoke/core/base/time";
import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { localCredentials, localRegion } from "@todoke/local/base/clients";
import { createTables } from "@todoke/local/engines/tables";
import { pass } from "@todoke/local/faults/gateway";
import { block } from "@todoke/testing/manual";
import { hasRealPostgres, startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { root } from "@todoke/testing/root";
import { startWorld, type World } from "@todoke/testing/world";
import { Pool } from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { transaction } from "../src/pg.ts";

const step = (start: string) => block("repairs.md", `npx todoke recover ${start}`).trim();
const FIND = step("find lost");
const FORGET = step("forget");
const CHECK = step("check");

let postgres: TestPostgres;
let pool: Pool;
let aws: World;
let folder: string;
let command: ChildProcess;
let now = Date.now();

beforeAll(async () => {
  postgres = await startPostgres();
  pool = new Pool({ connectionString: postgres.url, max: 1 });
  // No unique key, so that an event that is applied twice leaves two rows.
  await postgres.query("create table invoices (id text)");
});
beforeEach(async () => {
  const Tallies = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
  aws = await startWorld({ tables: { Tallies, FeesInbox: subscriberInbox } });
  folder = mkdtempSync(join(tmpdir(), "todoke-recover-"));
  await postgres.query("truncate invoices, todoke_receipts");
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await aws.stop();
});
afterAll(async () => {
  await pool?.end();
  await postgres?.stop();
});

/** @returns the exit status or signal, and the output */
function run(line: string, variables: Record<string, string> = {}): Promise<string> {
  const env = {
    NODE: process.execPath,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    CLI: join(root, "packages/todoke/src/cli.ts"),
    AWS_ENDPOINT_URL: aws.gateway.endpointFor("operator"),
    AWS_REGION: localRegion,
    AWS_ACCESS_KEY_ID: localCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: localCredentials.secretAccessKey,
    DATABASE_URL: postgres.url,
    APP: "shop",
    NAME: "Invoices",
    ...variables,
  };
  const script = `of() { echo ProcessedEvents; }; npx() { shift; exec "$NODE" "$CLI" "$@"; }; ${line}`;
  return new Promise((done) => {
    command = execFile("/bin/sh", ["-c", script], { cwd: folder, env }, (error, out, errors) =>
      done(`${error?.signal ?? error?.code ?? 0}: ${out}${error ? errors : ""}`.trim()),
    );
  });
}

const toPostgres = (id: string) =>
  transaction(pool, (tx) => tx.query("insert into invoices values ($1)", [id]));
const toDynamoDb = (id: string) => [{ params: () => ({ TableName: "Tallies", Item: { id } }) }];

const table = (tableName: string) => ({
  dynamodb: aws.client("app"),
  tableName,
  tableKeys: { Tallies: ["id"] },
  sleep,
  random: Math.random,
  clock: () => now,
});

/** One batch, a second after the previous one. */
async function send(
  ids: readonly string[],
  { dynamoDb = false, type = "invoice.paid", note = "", keepForever = false } = {},
) {
  now += 1_000;
  const event = defineEvent({
    type,
    keepForever,
    schema: z.object({ id: z.string() }),
    eventId: ({ id }) => id,
    write: ({ id }) => (dynamoDb ? toDynamoDb(id) : toPostgres(id)),
    notify: () => ({ body: { note } }),
  });
  const records = ids.map((id) =>
    createQueueRecord({ type, data: { id } }, { messageId: randomUUID() }),
  );
  const registry = createRegistry([event]);
  const consumer = wireConsumer({ ...aws.host, ...table("ProcessedEvents"), registry });
  await consumer.process(records, () => 60_000);
}

/** Leaves what a COMMIT that rolled back leaves. */
async function lose(ids: readonly string[]) {
  await postgres.query("delete from invoices where id = any($1)", [ids]);
  await postgres.query("delete from todoke_receipts where event_id = any($1)", [ids]);
}

const rows = async () =>
  (await postgres.query("select id from invoices")).map(({ id }) => id).sort();
const listed = (file = "lost.jsonl") =>
  readFileSync(join(folder, file), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const reasons = (file?: string) => listed(file).map(({ event_id, unsure }) => [event_id, unsure]);

test("the steps apply each lost event once, also if they are repeated", async () => {
  const lost = ["O'Neil", 'a,"b"', "請求書 𠮷", "{x}\\n $HOME", "NULL"];
  const all = [...lost, ...Array.from({ length: 15 }, (_, index) => `I-${index}`)].sort();
  // Large rows, so that the scan has several pages.
  const large = { note: "x".repeat(120_000) };
  await send(all, large);
  await lose(lost);
  await send(all);
  expect(await rows()).toHaveLength(15);

  expect(await run(FIND)).toBe("0: 15 in both databases, 5 lost, 0 unsure");
  expect(Object.keys(aws.gateway.counts("operator")).sort()).toEqual(["BatchGetItem", "Scan"]);
  expect(aws.gateway.counts("operator").Scan).toBeGreaterThan(1);
  expect(JSON.parse(listed()[0].notification.body)).toMatchObject(large);
  expect(await run(FORGET)).toBe("0: 5 forgotten, 0 applied");
  expect(await run(FIND)).toMatch(/^2: lost.jsonl exists/);
  expect(await run(CHECK)).toMatch(/^1: .*missing\t請求書 𠮷\n.*0 applied, 5 missing$/s);

  await aws.reset();
  await send(all);
  expect(await run(CHECK)).toBe("0: 5 applied");
  expect(await run(FORGET)).toBe("0: 0 forgotten, 5 applied");
  await send(all);
  expect(await rows()).toEqual(all);
  expect(await aws.published()).toHaveLength(5);
});

test("events that wrote to DynamoDB, or may have, stay duplicates", async () => {
  const dynamoDb = true;
  await send(["0.1", "early"], { dynamoDb });
  await send(["first"]);
  await send(["between", "expired", "superseded"], { dynamoDb });
  await send(["other"], { dynamoDb, type: "invoice.sent" });
  await send(["last"]);
  await send(["late"], { dynamoDb });
  const expired = ["0.1", "early", "expired", "superseded", "other", "late"];
  for (const id of expired) await aws.rows.expire(id);
  await aws.rows.putInbox({
    ...(await aws.rows.inbox(receiptKey("superseded"))),
    superseded: true,
  });
  const { digest: _, ...old } = (await aws.rows.inbox(receiptKey("0.1"))) ?? {};
  await aws.rows.putInbox(old);

  expect(await run(FIND)).toBe(
    "0: 2 in both databases, 0 lost, 3 unsure\nTypes not checked: invoice.sent",
  );
  expect(reasons()).toEqual([
    ["early", "before_first"],
    ["expired", "expired"],
    ["late", "after_last"],
  ]);
  expect(await run(FORGET)).toMatch(/^1: .*0 forgotten, 0 applied, 3 unsure$/s);
  await send([...expired, "between"]);
  expect(await rows()).toEqual(["first", "last"]);
});

test("an erased event is unsure, because its list of rows is gone", async () => {
  await send(["first"]);
  await send(["erased"], { dynamoDb: true });
  await send(["last"]);
  // What POST /erase leaves.
  const { notification, wrote, ...kept } = (await aws.rows.inbox("erased")) ?? {};
  await aws.rows.putInbox({ ...kept, erased_at: new Date(now).toISOString() });

  expect(await run(FIND)).toBe("0: 2 in both databases, 0 lost, 1 unsure");
  expect(reasons()).toEqual([["erased", "erased"]]);
  expect(await run(FORGET)).toMatch(/^1: .*0 forgotten, 0 applied, 1 unsure$/s);
  await send(["erased"]);
  expect(await rows()).toEqual(["first", "last"]);
});

test("--type and --unsure recover a type whose events are all lost and expired", async () => {
  const type = "invoice.voided";
  await send(["a"]);
  await send(["b"], { type });
  await lose(["b"]);
  await aws.rows.expire("b");
  expect(await run(`${FIND} --type ${type}`)).toContain("0 lost, 1 unsure");
  expect(await run(`${FORGET} --unsure`)).toBe("0: 1 forgotten, 0 applied");
  await send(["b"], { type });
  expect(await rows()).toEqual(["a", "b"]);
});

test("a wrong name or database gives no list", async () => {
  await send(["a"]);
  expect(await run(FIND, { NAME: "Invoice" })).toMatch(/^2: No event .* "shop\/Invoice"/);
  expect(await run(`${FIND} --type paid`)).toMatch(/^2: .* no event of type "paid"/);
  expect(await run(`${FIND} --subscriber fees`)).toMatch(/^2: Give both/);
  expect(await run(FIND, { DATABASE_URL: "" })).toMatch(/^2: Set DATABASE_URL/);
  await postgres.query("update todoke_receipts set event_id = 'of another stage'");
  expect(await run(FIND)).toMatch(/^2: No event/);
  expect(existsSync(join(folder, "lost.jsonl"))).toBe(false);
});

test.runIf(hasRealPostgres)("a user who may not see all receipts is refused", async () => {
  await postgres.query(`create role reader login password 'postgres';
    grant select on todoke_receipts to reader; alter table todoke_receipts enable row level security`);
  const DATABASE_URL = postgres.url.replace("//postgres", "//reader");
  expect(await run(FIND, { DATABASE_URL })).toMatch(/^2: Row-level security/);
});

test("events that arrive during the search are not listed", async () => {
  await send(["a"]);
  aws.gateway.onCall(async ({ operation, phase }) => {
    if (operation === "Scan") await send([phase]);
    return pass;
  });
  expect(await run(FIND)).toBe("0: 2 in both databases, 0 lost, 0 unsure");
});

test("a pending event is forgotten only after its notification is sent", async () => {
  const outage = aws.faults.add({ service: "sns", fault: { kind: "unavailable" } });
  await send(["a", "b"]);
  await lose(["b"]);
  await run(FIND);
  expect(await run(FORGET)).toBe("1: pending\tb\n0 forgotten, 0 applied, 1 pending");
  expect(await aws.rows.inbox(receiptKey("b"))).toBeDefined();
  outage.remove();
  await send(["b"]);
  expect(await aws.published()).toMatchObject([{ eventId: "b" }]);
  expect(await run(FORGET)).toBe("0: 1 forgotten, 0 applied");
});

test("forget continues after a kill, and the sweeper brings no receipt back", async () => {
  const all = ["a", "b", "c", "d"];
  await send(all);
  await lose(["b", "c", "d"]);
  await run(FIND);
  const stopKilling = aws.gateway.onCall(({ caller, phase }) => {
    if (caller === "operator" && phase === "response") command.kill("SIGKILL");
    return pass;
  });
  expect(await run(FORGET)).toBe("SIGKILL:");
  stopKilling();
  const tables = { ProcessedEvents: "ProcessedEvents", Ops: "Ops" };
  expect(await migrateReceipts({ ...table("ProcessedEvents"), tables }, () => 60_000)).toEqual({
    written: 0,
  });
  await send(all);
  expect(await run(FORGET)).toBe("0: 2 forgotten, 1 applied");
  await send(all);
  expect(await rows()).toEqual(all);
});

test("an event that had no room for a receipt is found by its kept row, and none twice", async () => {
  await send(["a"]);
  await send(["no room", "kept"], { keepForever: true });
  await send(["z"]);
  await aws.rows.expire(receiptKey("no room"));
  await lose(["no room", "kept"]);
  expect(await run(FIND)).toBe("0: 2 in both databases, 2 lost, 0 unsure");
  expect(await run(FORGET)).toBe("0: 2 forgotten, 0 applied");
  await send(["no room", "kept"]);
  expect(await rows()).toEqual(["a", "kept", "no room", "z"]);
});

test("an old or damaged list deletes nothing", async () => {
  await send(["a", "b"]);
  await lose(["b"]);
  await run(FIND);
  await run(FORGET);
  await send(["b"], { dynamoDb: true });
  await aws.rows.expire("b");
  expect(await run(FORGET)).toBe("1: changed\tb\n0 forgotten, 0 applied, 1 changed");
  await send(["b"]);
  expect(await rows()).toEqual(["a"]);

  aws.gateway.resetCounts();
  appendFileSync(join(folder, "lost.jsonl"), '{"event_id":"a"');
  expect(await run(FORGET)).toMatch(/^2: Line 2 of lost.jsonl/);
  expect(aws.gateway.counts("operator")).toEqual({});
});

test("receipts without rows are recovered after the page's query deletes them", async () => {
  await send(["a", "b"]);
  await postgres.query("delete from invoices where id = 'b'");
  const query = block("repairs.md", "select * from todoke_receipts");
  expect(await postgres.query(query)).toMatchObject([{ event_id: "b" }]);
  await postgres.query(query.replace("select *", "delete"));
  await run(FIND);
  await run(FORGET);
  await send(["a", "b"]);
  expect(await rows()).toEqual(["a", "b"]);
});

test("a subscriber's lost write is applied once, and other receipts stay", async () => {
  const inbox = table("FeesInbox");
  const sql = { ...inbox, component: "shop/Invoices/subscribers", claimed: true };
  const recorder = withSql(createRecorder(inbox), sql);
  async function publish() {
    for (const name of ["fees", "tax"]) {
      for (const eventId of ["a", "甲/1"]) {
        await handleNotification(
          { eventId, eventType: "invoice.paid", subject: undefined, body: {} },
          (_, { once, idempotencyKey }) => once(toPostgres(idempotencyKey)),
          () => 30_000,
          { ...inbox, name, recorder },
        );
      }
    }
  }
  await send(["a", "甲/1", "not handled yet"], { dynamoDb: true });
  // Another component on the topic has used these ids.
  for (const event_id of ["fees/a", "fees/not handled yet"]) {
    await aws.rows.put("FeesInbox", { event_id, event_type: "refund", done_at: now });
  }
  now += 1_000;
  await publish();
  await lose(["fees/甲/1", "tax/a"]);

  const names = { SUBSCRIBER: "fees", SUBSCRIBER_INBOX: "FeesInbox" };
  await run(step("find subscriber"), names);
  expect(reasons("subscriber.jsonl")).toEqual([["甲/1", "subscriber"]]);
  const forget = `${FORGET.replace("lost", "subscriber")} --unsure`;
  expect(await run(forget)).toBe("0: 1 forgotten, 0 applied");
  expect(await aws.rows.inbox("甲/1")).toMatchObject({ status: "sent" });
  now += 1_000;
  await publish();
  expect(await run(forget)).toBe("0: 0 forgotten, 1 applied");
  await publish();
  expect(await rows()).toEqual(["fees/a#type=invoice.paid", "fees/甲/1", "tax/甲/1"]);

  await lose(["fees/甲/1"]);
  expect(await run(forget)).toMatch(/^1: changed/);
});

test("forgetting a subscriber's event does not repeat another component's event with that id", async () => {
  const inbox = table("FeesInbox");
  const sql = { ...inbox, component: "shop/Invoices/subscribers", claimed: true };
  const publish = (eventId: string, eventType: string) =>
    handleNotification(
      { eventId, eventType, subject: undefined, body: {} },
      (_, { once }) => once(toPostgres(`${eventType} ${eventId}`)),
      () => 30_000,
      { ...inbox, name: "fees", recorder: withSql(createRecorder(inbox), sql) },
    );
  await send(["a", "b", "c"], { dynamoDb: true });
  // The other component has the first key of a and c, and the second key of b.
  await publish("b", "invoice.paid");
  for (const id of ["a", "b", "c"]) await publish(id, "refund");
  for (const id of ["a", "c"]) await publish(id, "invoice.paid");
  await lose(["fees/b", "invoice.paid b", "fees/c#type=invoice.paid", "invoice.paid c"]);

  await run(step("find subscriber"), { SUBSCRIBER: "fees", SUBSCRIBER_INBOX: "FeesInbox" });
  const forget = `${FORGET.replace("lost", "subscriber")} --unsure`;
  for (const _ of [1, 2]) expect(await run(forget)).toBe("0: 2 forgotten, 0 applied");
  for (const type of ["refund", "invoice.paid"])
    for (const id of ["b", "c"]) await publish(id, type);
  expect(await rows()).toEqual(
    ["invoice.paid", "refund"].flatMap((type) => ["a", "b", "c"].map((id) => `${type} ${id}`)),
  );
});

test("an unfinished notification whose commit is lost is listed, and its retry writes the rows once", async () => {
  const inbox = table("FeesInbox");
  const sql = { ...inbox, component: "shop/Invoices/subscribers", claimed: true };
  const emails: string[] = [];
  function publish(eventId: string, isMailUp: boolean) {
    now += 1_000;
    return handleNotification(
      { eventId, eventType: "invoice.paid", subject: undefined, body: {} },
      async (_, { once, idempotencyKey }) => {
        await once(toPostgres(idempotencyKey));
        if (!isMailUp) throw new Error("503");
        emails.push(eventId);
      },
      () => 30_000,
      { ...inbox, name: "fees", recorder: withSql(createRecorder(inbox), sql) },
    );
  }
  const readItem = (id: string) => aws.rows.get("FeesInbox", { event_id: `fees/${id}` });
  await send(["kept", "lost", "started"], { dynamoDb: true });
  for (const id of ["kept", "lost"]) await publish(id, false);
  await lose(["fees/lost"]);
  // A process was killed in its transaction.
  const started = { event_type: "invoice.paid", held_until: 1, attempts: 1, sql_call: 1 };
  await aws.rows.put("FeesInbox", { event_id: "fees/started", ...started });

  const names = { SUBSCRIBER: "fees", SUBSCRIBER_INBOX: "FeesInbox" };
  expect(await run(step("find subscriber"), names)).toBe(
    "0: 1 in both databases, 1 lost, 0 unsure",
  );
  expect(listed("subscriber.jsonl")).toMatchObject([{ event_id: "lost", unfinished: true }]);
  const { sql_committed, ...rest } = (await readItem("lost")) ?? {};
  const forget = FORGET.replace("lost", "subscriber");
  for (const _ of [1, 2]) expect(await run(forget)).toBe("0: 1 forgotten, 0 applied");
  expect([sql_committed, await readItem("lost")]).toEqual([true, rest]);

  for (const id of ["kept", "lost", "started"]) await publish(id, true);
  expect(await run(CHECK.replace("lost", "subscriber"))).toBe("0: 1 applied");
  expect(await rows()).toEqual(["fees/kept", "fees/lost", "fees/started"]);
  expect(emails).toEqual(["kept", "lost", "started"]);

  // The list is older than this receipt, which therefore stays as it is.
  await lose(["fees/lost"]);
  expect(await run(forget)).toMatch(/^1: changed\tlost/);
});

test("after a restore, each unfinished notification has its rows once, and its email", async () => {
  const emails: string[] = [];
  /** @param suffix of the two tables that the subscriber uses */
  function publish(eventId: string, suffix: string, isMailUp: boolean) {
    now += 1_000;
    const inbox = table(`FeesInbox${suffix}`);
    const Update = {
      TableName: `Fees${suffix}`,
      Key: { event_id: eventId },
      UpdateExpression: "ADD yen :fee",
      ExpressionAttributeValues: { ":fee": 100 },
    };
    return handleNotification(
      { eventId, eventType: "invoice.paid", subject: undefined, body: {} },
      async (_, { once }) => {
        await once([{ Update }]);
        if (!isMailUp) throw new Error("503");
        emails.push(eventId + suffix);
      },
      () => 30_000,
      {
        ...inbox,
        name: "fees",
        recorder: withSql(createRecorder(inbox), { ...inbox, component: "shop" }),
      },
    );
  }
  await createTables(aws.direct, { Fees: subscriberInbox });
  for (const id of ["unchanged", "finished later"]) await publish(id, "", false);
  for (const name of ["FeesInbox", "Fees"]) {
    await createTables(aws.direct, { [`${name}-restored`]: subscriberInbox });
    for (const item of await aws.rows.all(name)) await aws.rows.put(`${name}-restored`, item);
  }
  await publish("finished later", "", true);
  await publish("committed later", "", false);

  const MISSING = "npx todoke recover missing FeesInbox FeesInbox-restored";
  expect(await run(MISSING)).toBe("1: finished later\ncommitted later\n2 missing");
  const ids = ["unchanged", "finished later", "committed later"];
  for (const id of ids) await publish(id, "-restored", true);
  expect(await run(MISSING)).toBe("0:");
  expect((await aws.rows.all("Fees-restored")).map(({ yen }) => yen)).toEqual([100, 100, 100]);
  expect(emails).toEqual(["finished later", ...ids.map((id) => `${id}-restored`)]);
});
