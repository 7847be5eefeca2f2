import { randomUUID } from "node:crypto";
import { readDeadLetters, readMessages } from "@todoke/core/dead-letters/table";
import { hasRealPostgres, startPostgres } from "@todoke/testing/postgres/server";
import { Client as PgClient, Pool } from "pg";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { transaction } from "../src/pg.ts";
import { receiptsTable } from "../src/receipts.ts";
import { type Client, openPg } from "./clients.ts";
import { createQueue, ROLL_BACK, rolledBack } from "./producer.ts";
import { invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
let producer: Client;
let consumer: Client;
beforeAll(async () => {
  world = await startSqlWorld();
  producer = openPg(world.postgres.url);
  consumer = openPg(world.relay.url);
});
beforeEach(() => world.reset());
afterAll(async () => {
  await Promise.all([producer?.end(), consumer?.end()]);
  await world?.stop();
});

type Queue = ReturnType<typeof createQueue>;
const commit = ({ send }: Queue, payload: unknown, groupId?: string) =>
  producer.begin((tx) => send(tx, payload, groupId ? { groupId } : {}));
const rollBack = ({ send }: Queue, payload: unknown, groupId?: string) =>
  rolledBack(
    producer.begin(async (tx) => {
      await send(tx, payload, groupId ? { groupId } : {});
      throw ROLL_BACK;
    }),
  );
const published = async () => (await world.aws.published()).map(({ body }) => JSON.parse(body).yen);

test("sent with the commit: the commit of a second attempt does not confirm the first", async () => {
  const queue = createQueue(world);
  const id = randomUUID();
  await rollBack(queue, { id, yen: 100 });
  await commit(queue, { id, yen: 200 });
  const copies = [...queue.records];
  expect((await queue.deliver(consumer.database)).summary).toEqual(["rolled-back", "sent"]);
  queue.records.push(...copies.map((copy) => ({ ...copy, messageId: randomUUID() })));
  expect((await queue.deliver(consumer.database)).summary).toEqual(["rolled-back", "skipped"]);
  expect(await published()).toEqual([200]);
});

test("a rollback is a discarded dead letter with its stamp, and raises no alarm", async () => {
  const queue = createQueue(world);
  const payload = invoice();
  await rollBack(queue, payload);
  const [{ messageId = "", body = "" } = {}] = queue.records;
  await queue.deliver(consumer.database);
  const rows = [...(await readDeadLetters([messageId], world.aws.host)).values()];
  expect(rows).toMatchObject([
    { status: "discarded", reason: "rolled_back", event_id: payload.id },
  ]);
  expect((await readMessages(rows, world.aws.host)).get(messageId)?.body).toBe(body);
  expect(await world.aws.deadLetters()).toEqual([]);
});

test("each element of a split message keeps the stamp, so that its redrive is checked", async () => {
  const queue = createQueue(world);
  await rollBack(queue, invoice());
  const parts = [1, 2].map((yen) => ({ type: "invoice.sent", data: { id: randomUUID(), yen } }));
  const before = new Set(
    (await world.aws.rows.all("TodokeDeadLetters")).map((row) => row.message_id),
  );
  await queue.deliver(consumer.database, { split: () => parts });
  const ids = (await world.aws.rows.all("TodokeDeadLetters")).map((row) => row.message_id);
  const added = ids.filter((id) => id && !before.has(id)).map(String);
  const rows = [...(await readDeadLetters(added, world.aws.host)).values()];
  const [record] = await commit(queue, invoice()).then(() => queue.records.splice(0));
  for (const message of (await readMessages(rows, world.aws.host)).values())
    queue.records.push({ ...Object(record), ...message, messageId: randomUUID() });
  expect((await queue.deliver(consumer.database)).summary).toEqual(["rolled-back", "rolled-back"]);
});

test("events wait without the option database and during an outage, and others continue", async () => {
  const queue = createQueue(world);
  await commit(queue, invoice());
  const plain = JSON.stringify({ type: "invoice.sent", data: invoice() });
  queue.records.push({ ...Object(queue.records[0]), messageId: randomUUID(), body: plain });
  const error = expect.stringContaining("Pass database: database(db) to createConsumer");
  expect((await queue.deliver(undefined)).outcomes).toMatchObject([
    { kind: "given-back", why: "no_database", error },
    { kind: "sent" },
  ]);
  world.relay.isDown = true;
  world.relay.disconnectAll();
  expect((await queue.deliver(consumer.database)).outcomes).toMatchObject([
    { why: "unavailable", dependency: "postgres" },
  ]);
  world.relay.isDown = false;
  expect((await queue.deliver(consumer.database)).summary).toEqual(["sent"]);
});

test("a batch of commits is looked up with one query, and a batch without stamps with none", async () => {
  const queue = createQueue(world);
  for (let count = 0; count < 10; count++) await commit(queue, invoice());
  const plain = JSON.stringify({ type: "invoice.sent", data: invoice() });
  const withoutStamp = { ...Object(queue.records[0]), messageId: randomUUID(), body: plain };
  world.relay.sent.length = 0;
  await queue.deliver(consumer.database);
  expect(world.relay.sent, "BEGIN, the query and COMMIT").toHaveLength(3);
  queue.records.push(withoutStamp);
  await queue.deliver(consumer.database);
  expect(world.relay.sent).toHaveLength(3);
});

test("a connection of pg is refused before BEGIN, and so is undefined", async () => {
  const { send, records } = createQueue(world);
  const client = new PgClient(world.postgres.url);
  await client.connect();
  onTestFinished(() => client.end());
  for (const tx of [client, undefined])
    await expect(send(tx, invoice())).rejects.toThrow("tx is not an open transaction");
  expect(records).toEqual([]);
  expect(await world.receipts()).toBe(0);
});

test("a missing table is named", async () => {
  const { send } = createQueue(world);
  const elsewhere = producer.begin(async (tx, query) => {
    await query("set local search_path = nowhere");
    await send(tx, invoice());
  });
  await expect(elsewhere).rejects.toThrow("Add the output of `npx todoke sql`");
});

test("a consumer without the table is told that it has another database, and its events wait", async () => {
  const queue = createQueue(world);
  await commit(queue, invoice());
  await consumer.outside("set search_path = nowhere");
  const { outcomes } = await queue.deliver(consumer.database);
  await consumer.outside("reset search_path");
  const error = expect.stringContaining("connected to another database");
  expect(outcomes).toMatchObject([{ why: "unavailable", error }]);
});

const inSchema = (queue: Queue, payload: unknown) =>
  producer.begin(async (tx, query) => {
    await query(`create schema if not exists acme; set local search_path = acme; ${receiptsTable}`);
    await queue.send(tx, payload);
  });

test("a drop needs evidence: a commit in another schema waits, and ends as an open dead letter", async () => {
  const queue = createQueue(world);
  await inSchema(queue, invoice());
  const [{ messageId = "" } = {}] = queue.records;
  for (; queue.time.ahead < 3_600_000; queue.time.ahead += 400_000 - 1_000) {
    const { outcomes } = await queue.deliver(consumer.database);
    expect(outcomes).toMatchObject([{ kind: "given-back", why: "commit_unknown" }]);
  }
  expect((await queue.deliver(consumer.database)).outcomes).toMatchObject([
    { kind: "dead-lettered", reason: "commit_unknown" },
  ]);
  const rows = await readDeadLetters([messageId], world.aws.host);
  expect(rows.get(messageId)).toMatchObject({ status: "open" });
  expect(await world.aws.deadLetters()).toHaveLength(1);
});

test("a commit of another table is handled when its row is copied", async () => {
  const queue = createQueue(world);
  await inSchema(queue, invoice());
  expect((await queue.deliver(consumer.database)).summary).toEqual(["commit_unknown"]);
  await world.postgres.query(`insert into public.todoke_receipts
    select * from acme.todoke_receipts where component = 'sent' on conflict do nothing`);
  expect((await queue.deliver(consumer.database)).summary).toEqual(["sent"]);
});

test.runIf(hasRealPostgres)(
  "a server with the same database and table is another table",
  async () => {
    const other = await startPostgres();
    const elsewhere = openPg(other.url);
    onTestFinished(async () => {
      await elsewhere.end();
      await other.stop();
    });
    const queue = createQueue(world);
    await elsewhere.begin((tx) => queue.send(tx, invoice()));
    expect((await queue.deliver(consumer.database)).summary).toEqual(["commit_unknown"]);
  },
);

test("send works on a host that hides its system identifier", async () => {
  await world.postgres.query(`create role guest; grant insert, select on todoke_receipts to guest;
    revoke execute on function pg_control_system() from public`);
  onTestFinished(async () => {
    await Promise.all([producer.outside("reset role"), consumer.outside("reset role")]);
    await world.postgres.query("grant execute on function pg_control_system() to public");
  });
  for (const client of [producer, consumer]) await client.outside("set role guest");
  const queue = createQueue(world);
  await commit(queue, invoice());
  await rollBack(queue, invoice());
  await inSchemaAsOwner(queue);
  const { summary } = await queue.deliver(consumer.database);
  expect(summary).toEqual(["sent", "rolled-back", "commit_unknown"]);

  async function inSchemaAsOwner(queue: Queue) {
    await producer.begin(async (tx, query) => {
      await query(`set local role none; create schema hidden; set local search_path = hidden; ${receiptsTable};
        grant usage on schema hidden to guest; grant insert on todoke_receipts to guest; set local role guest`);
      await queue.send(tx, invoice());
    });
  }
});

test("a missing row is no rollback once the app may have deleted it", async () => {
  const queue = createQueue(world);
  for (const days of [29, 31]) {
    await commit(queue, invoice());
    const record = Object(queue.records.at(-1));
    const at = new Date(Date.now() - days * 86_400_000).toISOString();
    record.body = record.body.replace(/"at":"[^"]+"/, `"at":"${at}"`);
  }
  await world.postgres.query("delete from todoke_receipts");
  expect((await queue.deliver(consumer.database)).outcomes).toMatchObject([
    { kind: "rolled-back" },
    { kind: "dead-lettered", reason: "commit_unknown" },
  ]);
  const stored = await world.aws.rows.all("TodokeDeadLetters");
  expect(stored.map(({ error_facts }) => error_facts)).toContainEqual(
    expect.objectContaining({ case: "commit_too_old" }),
  );
});

test("if a stamp names no table, its missing row is a rollback", async () => {
  const queue = createQueue(world);
  await commit(queue, invoice());
  await rollBack(queue, invoice());
  for (const record of queue.records)
    Object(record).body = record.body.replace(/"todoke_origin":\{.*?\},/, "");
  expect(queue.records[0]?.body).not.toContain("table");
  expect((await queue.deliver(consumer.database)).summary).toEqual(["sent", "rolled-back"]);
});

test("five calls of send in one transaction count as one rollback", async () => {
  const queue = createQueue(world);
  await rolledBack(
    producer.begin(async (tx) => {
      for (let count = 0; count < 5; count++) await queue.send(tx, invoice());
      throw ROLL_BACK;
    }),
  );
  await rollBack(queue, invoice());
  const { events } = await queue.deliver(consumer.database);
  expect(new Set(events.map(({ sentIn }) => sentIn?.transaction)).size).toBe(2);
});

test("a missing grant is named, for the producer and for the consumer", async () => {
  await world.postgres.query("create role no_grants");
  const queue = createQueue(world);
  const denied = producer.begin(async (tx, query) => {
    await query("set local role no_grants");
    await queue.send(tx, invoice());
  });
  await expect(denied).rejects.toThrow("grant insert on todoke_receipts");
  await commit(queue, invoice());
  await consumer.outside("set role no_grants");
  const { outcomes } = await queue.deliver(consumer.database);
  await consumer.outside("reset role");
  const error = expect.stringContaining("grant select, insert on todoke_receipts");
  expect(outcomes).toMatchObject([{ why: "unavailable", error }]);
});

test.each([
  ["is read-only", "set default_transaction_read_only = on", "must be the primary server"],
  ["has no policy", "set role no_policy", "needs a policy"],
])("a consumer that %s is told so, and drops nothing", async (_, setting, advice) => {
  const queue = createQueue(world);
  await rollBack(queue, invoice());
  await world.postgres.query(`create role no_policy; grant all on todoke_receipts to no_policy;
    alter table todoke_receipts enable row level security`);
  await consumer.outside(setting);
  const { outcomes } = await queue.deliver(consumer.database);
  await consumer.outside("reset role; reset default_transaction_read_only");
  await world.postgres.query(`drop owned by no_policy; drop role no_policy;
    alter table todoke_receipts disable row level security`);
  expect(outcomes).toMatchObject([{ why: "unavailable", error: expect.stringContaining(advice) }]);
});

test.each([
  ["has rolled back", "select 1"],
  ["has failed", "select 1 / 0"],
])("a send whose transaction %s does not abort the next one on its connection", async (_, last) => {
  const { send, records } = createQueue(world);
  const client = new PgClient(world.postgres.url);
  await client.connect();
  onTestFinished(() => client.end());
  // This test queues queries on purpose, which pg has deprecated.
  const warning = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warning.mockRestore());
  await client.query("begin");
  await client.query(last).catch(() => undefined);
  if (last === "select 1") void client.query("rollback");
  const sending = send(client, invoice());
  // The client runs these after the insert, and before anything that send does next.
  const next = client.query("rollback; begin; update balances set yen = 1 where id = 'taro'");
  await expect(sending).rejects.toThrow();
  await next;
  await client.query("commit");
  expect([records.length, await world.balance()]).toEqual([0, 1]);
});

test("an outage of SQS does not abort the next transaction on the connection", async () => {
  const client = new PgClient(world.postgres.url);
  await client.connect();
  onTestFinished(() => client.end());
  await client.query("begin");
  const sending = createQueue(world).send(client, invoice(), { losesAnswer: true });
  void client.query("rollback; begin; update balances set yen = 1 where id = 'taro'");
  await expect(sending).rejects.toThrow("SQS did not answer");
  await client.query("commit");
  expect(await world.balance()).toBe(1);
});

test.each([
  ["lets it through", (error: unknown) => Promise.reject(error), "it fails the schema"],
  ["catches it", () => undefined, "send() has failed"],
])(
  "if send is refused in a definition that %s, the dead letter says so",
  async (_, onError, text) => {
    const queue = createQueue(world);
    const pool = new Pool({ connectionString: world.postgres.url, max: 1 });
    onTestFinished(() => pool.end());
    const deliver = world.consumer(() =>
      transaction(pool, (tx) => queue.send(tx, { id: "without yen" }).catch(onError)),
    );
    expect(await deliver([invoice()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining(text) },
    ]);
  },
);

test("the producer needs only INSERT, and the consumer INSERT and SELECT", async () => {
  await world.postgres.query(`create role shop; grant insert on todoke_receipts to shop;
    create role reader; grant insert, select on todoke_receipts to reader`);
  const queue = createQueue(world);
  await producer.begin(async (tx, query) => {
    await query("set local role shop");
    await queue.send(tx, invoice());
  });
  await rollBack(queue, invoice());
  await consumer.outside("set role reader");
  const { summary } = await queue.deliver(consumer.database);
  await consumer.outside("reset role");
  expect(summary).toEqual(["sent", "rolled-back"]);
});

test("a definition can send in its own transaction, and an outage of SQS is not its fault", async () => {
  const queue = createQueue(world);
  const pool = new Pool({ connectionString: world.postgres.url, max: 1 });
  onTestFinished(() => pool.end());
  let losesAnswer = true;
  const deliver = world.consumer(({ id }) =>
    transaction(pool, (tx) => queue.send(tx, { id: `next ${id}`, yen: 1 }, { losesAnswer })),
  );
  const batch = [invoice()];
  const error = expect.stringContaining("SQS did not answer");
  expect(await deliver(batch)).toMatchObject([{ why: "unavailable", error }]);
  losesAnswer = false;
  expect(summarizeOutcomes(await deliver(batch))).toEqual(["sent"]);
  const results = (await queue.deliver(consumer.database)).summary;
  expect(results.pop()).toBe("sent");
  expect(new Set(results)).toEqual(new Set(["rolled-back"]));
});

test.runIf(hasRealPostgres)("FIFO: an open transaction holds back its group alone", async () => {
  const queue = createQueue(world);
  const slow = openPg(world.postgres.url);
  onTestFinished(() => slow.end());
  await slow.begin(async (tx) => {
    await queue.send(tx, invoice({ yen: 1 }), { groupId: "a" });
    await rollBack(queue, invoice({ yen: 2 }), "a");
    await commit(queue, invoice({ yen: 3 }), "a");
    await commit(queue, invoice({ yen: 4 }), "b");
    const { summary } = await queue.deliver(consumer.database);
    expect(summary).toEqual(["not_committed", "behind_a_failure", "behind_a_failure", "sent"]);
  });
  expect((await queue.deliver(consumer.database)).summary).toEqual(["sent", "rolled-back", "sent"]);
  expect(world.aws.asked).toHaveLength(3);
});

test.runIf(hasRealPostgres)("a commit during the consumer's wait needs no retry", async () => {
  await consumer.outside("set default_transaction_isolation = serializable");
  onTestFinished(async () => void (await consumer.outside("reset all")));
  const queue = createQueue(world);
  let delivery: ReturnType<Queue["deliver"]> | undefined;
  await producer.begin(async (tx) => {
    await queue.send(tx, invoice());
    delivery = queue.deliver(consumer.database);
    const waiting = () => world.postgres.query("select from pg_locks where not granted");
    await vi.waitFor(async () => expect(await waiting()).toHaveLength(1), {
      interval: 5,
      timeout: 60_000,
    });
  });
  expect((await delivery)?.summary).toEqual(["sent"]);
});

test.runIf(hasRealPostgres)(
  "an app cannot commit after its client has given up on the stamp",
  async () => {
    const { send, records } = createQueue(world);
    const migration = new PgClient(world.postgres.url);
    const app = new PgClient({ connectionString: world.postgres.url });
    await Promise.all([migration.connect(), app.connect()]);
    onTestFinished(async () => void (await Promise.all([migration.end(), app.end()])));
    await migration.query("begin; lock table todoke_receipts in share mode");
    await app.query("begin; update balances set yen = 1");

    // The lock ends after the insert and the first abort have timed out.
    let calls = 0;
    const query = (text: string) => {
      if (++calls === 3) void migration.query("rollback");
      return app.query(Object({ text, query_timeout: calls < 3 ? 100 : 10_000 }));
    };
    await expect(send({ query }, invoice())).rejects.toThrow("Query read timeout");
    await migration.query("rollback");
    await app.query("commit");
    expect([records.length, await world.balance()]).toEqual([0, 0]);
  },
);
