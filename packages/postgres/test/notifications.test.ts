import { randomUUID } from "node:crypto";
import { GetItemCommand, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { defineEvent, type EventType, NotYet, RetryAfter } from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import { formatWarning } from "@todoke/core/diagnostics/warnings";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { block } from "@todoke/testing/manual";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { Pool } from "pg";
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  expectTypeOf,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { z } from "zod";
import { createNotificationStore, notificationsTable } from "../src/notifications.ts";
import { transaction } from "../src/pg.ts";
import { type Client, clients } from "./clients.ts";
import { type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
let pool: Pool;
beforeAll(async () => {
  world = await startSqlWorld();
  pool = new Pool({ connectionString: world.relay.url, max: 1 });
  await world.postgres.query(
    "create role clerk; create table changes (id serial, event text); grant all on changes, changes_id_seq to clerk",
  );
});
beforeEach(() =>
  Promise.all([world.reset(), world.postgres.query("truncate changes restart identity")]),
);
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

const base = {
  type: "t",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }: { id: string }) => id,
};

const insert = ({ id }: { id: string }) =>
  transaction(
    pool,
    async (tx) =>
      (await tx.query<{ id: number }>("insert into changes (event) values ($1) returning id", [id]))
        .rows[0]?.id,
  );

/** Its notification is different each time that it is built. */
const changed = defineEvent({
  ...base,
  write: insert,
  notifyAfter: (changeId) => {
    expectTypeOf(changeId).toEqualTypeOf<number | undefined>();
    return { subject: "変更 '; --", body: { changeId, built: randomUUID() } };
  },
});

function consumer(event: EventType, host: object = {}) {
  const warnings: string[] = [];
  const processor = wireConsumer({
    ...world.aws.host,
    ...world.inbox,
    ...host,
    registry: createRegistry([event]),
    warn: (warning) => warnings.push(formatWarning(warning)),
  });
  const deliver = async (...ids: string[]) => {
    const records = ids.map((id) =>
      createQueueRecord({ type: "t", id }, { messageId: randomUUID() }),
    );
    return (await processor.process(records, () => 30_000)).events.map(({ outcome }) => outcome);
  };
  return Object.assign(deliver, { processor, warnings });
}

/** Commits in Postgres, and fails before DynamoDB. */
async function interrupt(event: EventType, id: string) {
  const fault = world.aws.faults.add({
    operation: "TransactWriteItems",
    fault: { kind: "refuse" },
  });
  expect(summarizeOutcomes(await consumer(event)(id))).toEqual(["unavailable"]);
  fault.remove();
}
const changes = async () => (await world.postgres.query("select from changes")).length;
const stored = async () =>
  (await world.postgres.query("select notification from todoke_notifications")).map(
    ({ notification }) => JSON.parse(String(notification)),
  );
const bodies = async () => (await world.aws.published()).map(({ body }) => body);

describe.each(clients)("$name", ({ open }) => {
  let client: Client;
  beforeAll(async () => {
    client = await open(world.relay.url);
  });
  afterAll(() => client?.end());

  test("notifyAfter gets the function's result, and a redelivery publishes what was committed", async () => {
    const event = defineEvent({
      ...base,
      write: () =>
        client.run(async (query) => {
          await query("set local role clerk");
          await query("insert into changes default values");
          return randomUUID();
        }),
      notifyAfter: (result) => ({ body: `「${result}」'\\` }),
    });
    const id = randomUUID();
    await interrupt(event, id);
    const [{ body }] = await stored();
    expect(body).toMatch(/^「[\da-f-]{36}」'\\$/);
    expect(summarizeOutcomes(await consumer(event)(id, id))).toEqual(["sent", "skipped"]);
    expect([await bodies(), await changes()]).toEqual([[body], 1]);
  });

  test("NotYet rolls back and waits, also after a caught SQL error", async () => {
    const event = defineEvent({
      ...base,
      write: () =>
        client.run(async (query) => {
          await query("insert into changes default values");
          await query("select 1 / 0").catch(() => Promise.reject(new NotYet("No user")));
        }),
    });
    expect(await consumer(event)(randomUUID())).toMatchObject([
      { kind: "given-back", why: "not_yet", error: expect.stringContaining("No user") },
    ]);
    expect([await changes(), await world.receipts()]).toEqual([0, 0]);
  });

  test("RetryAfter rolls back and is retried, also with an SQL error as its cause", async () => {
    const event = defineEvent({
      ...base,
      write: () =>
        client.run(async (query) => {
          await query("insert into changes default values");
          await query("select 1 / 0").catch((cause) =>
            Promise.reject(new RetryAfter(60, { cause })),
          );
        }),
    });
    const id = randomUUID();
    expect(await consumer(event)(id)).toMatchObject([
      {
        kind: "given-back",
        why: "load_failed",
        error: expect.stringMatching(/^transaction\(\) failed: RetryAfter: .* 60 s/),
      },
    ]);
    const rows = (await world.aws.rows.all("Ops")).filter(({ event_id }) => event_id === id);
    expect(rows).toMatchObject([{ error_facts: { function: "transaction()" } }]);
    expect([await changes(), await world.receipts()]).toEqual([0, 0]);
  });
});

test("a function that returns NotYet commits nothing", async () => {
  const event = defineEvent({
    ...base,
    write: () => transaction(pool, () => new NotYet("No user")),
  });
  expect([summarizeOutcomes(await consumer(event)(randomUUID())), await world.receipts()]).toEqual([
    ["definition_failed"],
    0,
  ]);
});

test("a write with the app's own client in notifyAfter is stopped, and nothing commits", async () => {
  const [id, Key] = [randomUUID(), { event_id: { S: randomUUID() } }];
  const { direct } = world.aws;
  const event = defineEvent({
    ...base,
    write: insert,
    notifyAfter: () => {
      void direct.send(new PutItemCommand({ TableName: "ProcessedEvents", Item: Key }));
      return { body: {} };
    },
  });
  expect(await consumer(event)(id)).toMatchObject([
    { detail: expect.stringContaining("notifyAfter() failed: It writes to DynamoDB") },
  ]);
  const { Item } = await direct.send(new GetItemCommand({ TableName: "ProcessedEvents", Key }));
  expect([Item, await changes(), await world.receipts()]).toEqual([undefined, 0, 0]);
  expect(summarizeOutcomes(await consumer(changed)(id))).toEqual(["sent"]);
  expect(await changes()).toBe(1);
});

test("a decision against a notification is stored too", async () => {
  const id = randomUUID();
  await interrupt(defineEvent({ ...base, write: insert, notifyAfter: () => null }), id);
  expect(summarizeOutcomes(await consumer(changed)(id))).toEqual(["recorded"]);
  expect(await bodies()).toEqual([]);
});

test("a notification that uses loaded is stored, and one that does not needs no table", async () => {
  let version = 0;
  const loading = { ...base, load: () => ++version, write: insert };
  const event = defineEvent({ ...loading, notify: (_, { loaded }) => ({ body: `${loaded}` }) });
  const id = randomUUID();
  await interrupt(event, id);
  await consumer(event)(id);
  expect([await bodies(), version]).toEqual([["1"], 2]);

  await world.postgres.query("drop table todoke_notifications");
  onTestFinished(async () => void (await world.postgres.query(notificationsTable)));
  expect(
    summarizeOutcomes(
      await consumer(defineEvent({ ...loading, notify: () => ({}) }))(randomUUID()),
    ),
  ).toEqual(["sent"]);
  expect(await consumer(event)(randomUUID())).toMatchObject([
    { kind: "given-back", error: expect.stringContaining("npx todoke sql notifications") },
  ]);
  expect(await changes()).toBe(2);
});

test.each([
  ["throws", () => expect.unreachable(), "definition_failed"],
  ["returns undefined", () => undefined, "definition_failed"],
  ["is async", async () => ({}), "definition_failed"],
  ["returns an empty subject", () => ({ subject: "" }), "notification_refused"],
  [
    "returns more than the topic takes",
    () => ({ body: "x".repeat(300_000) }),
    "notification_too_large",
  ],
])("if notifyAfter %s, nothing is committed", async (_, notifyAfter, reason) => {
  const event = defineEvent({ ...base, write: insert, notifyAfter: Object(notifyAfter) });
  expect(summarizeOutcomes(await consumer(event)(randomUUID()))).toEqual([reason]);
  expect([await changes(), await world.receipts()]).toEqual([0, 0]);
});

test("a receipt without a stored notification is a dead letter, and nothing is invented", async () => {
  const plain = defineEvent({ ...base, write: insert, notify: () => ({}) });
  const id = randomUUID();
  await interrupt(plain, id);
  expect(summarizeOutcomes(await consumer(changed)(id))).toEqual(["notification_missing"]);
  expect(await bodies()).toEqual([]);
  // What the dead letter advises.
  expect([summarizeOutcomes(await consumer(plain)(id)), await changes()]).toEqual([["sent"], 1]);
});

test("the manual's query finds a dead letter whose rows are committed, and a redrive publishes it", async () => {
  await interrupt(changed, "I-1001");
  const stricter = defineEvent({ ...base, schema: base.schema.extend({ yen: z.number() }) });
  expect(summarizeOutcomes(await consumer(stricter)("I-1001", "I-1002"))).toEqual([
    "schema_failed",
    "schema_failed",
  ]);
  expect(await world.postgres.query(block("dead-letters.md", "select event_id"))).toMatchObject([
    { event_id: "I-1001" },
  ]);
  expect([summarizeOutcomes(await consumer(changed)("I-1001")), await changes()]).toEqual([
    ["sent"],
    1,
  ]);
});

test("an event that leaves out its transaction after a crash loses no notification", async () => {
  const loading = {
    ...base,
    load: async () => (await changes()) === 0,
    notify: (_: unknown, { loaded }: { loaded: boolean }) => (loaded ? { body: "first" } : null),
  };
  const sometimes = defineEvent({
    ...loading,
    write: (one, { loaded }) => (loaded ? insert(one) : []),
  });
  const id = randomUUID();
  await interrupt(sometimes, id);
  expect(summarizeOutcomes(await consumer(sometimes)(id, randomUUID()))).toEqual([
    "definition_failed",
    "recorded",
  ]);
  // What the dead letter advises.
  await consumer(defineEvent({ ...loading, write: insert }))(id);
  expect([await bodies(), await changes()]).toEqual([["first"], 1]);
});

test("an event that waits because of its own committed rows says so", async () => {
  const event = defineEvent({
    ...base,
    load: async () => ((await changes()) > 0 ? Promise.reject(new NotYet("Busy")) : 1),
    write: insert,
    notifyAfter: () => ({}),
  });
  const id = randomUUID();
  await interrupt(event, id);
  expect(await consumer(event)(id, randomUUID())).toMatchObject([
    { error: expect.stringMatching(/do not discard it.*Busy/) },
    { error: expect.stringMatching(/^Busy/) },
  ]);
});

test("a transaction in load() is refused", async () => {
  expect(
    summarizeOutcomes(await consumer(defineEvent({ ...base, load: insert }))(randomUUID())),
  ).toEqual(["definition_failed"]);
});

test("a copy that was recorded and cleaned up since the lookup is a duplicate", async () => {
  const id = randomUUID();
  const { dynamodb } = world.inbox;
  const send = vi.fn(dynamodb.send.bind(dynamodb)).mockImplementationOnce(async (...call) => {
    const answer = await dynamodb.send(...call);
    await consumer(changed)(id);
    await world.postgres.query("delete from todoke_notifications");
    return answer;
  });
  expect(summarizeOutcomes(await consumer(changed, { dynamodb: { send } })(id))).toEqual([
    "skipped",
  ]);
});

test("after a commit in Postgres only, a copy in the batch writes to no other database", async () => {
  let loads = 0;
  const event = defineEvent({
    ...base,
    load: () => loads++,
    write: (one, { loaded }) =>
      loaded ? [{ Put: { TableName: "Orders", Item: { order_id: one.id } } }] : insert(one),
  });
  world.aws.faults.add({
    match: ({ operation, body }) => operation === "TransactWriteItems" && !body.includes("Orders"),
    fault: { kind: "refuse" },
  });
  const id = randomUUID();
  expect(summarizeOutcomes(await consumer(event)(id, id))).toEqual([
    "unavailable",
    "behind_a_failure",
  ]);
});

test("get() with a transaction is refused, and a write() that only sometimes has one is reported", async () => {
  const guarded = defineEvent({
    ...base,
    load: (_, { get }) => get("Orders", { order_id: "a" }, z.object({})),
    write: insert,
  });
  expect(await consumer(guarded)(randomUUID())).toMatchObject([
    { reason: "definition_failed", detail: expect.stringContaining("cannot guard") },
  ]);
  let loads = 0;
  const deliver = consumer(
    defineEvent({
      ...base,
      load: () => loads++,
      write: (one, { loaded }) => (loaded ? insert(one) : []),
    }),
  );
  await deliver(randomUUID(), randomUUID());
  expect(deliver.warnings).toEqual([expect.stringContaining("for some events and not for others")]);
});

test("a stored notification is deleted after an hour, but only if DynamoDB has its event", async () => {
  const [recorded, interrupted, recent] = [randomUUID(), randomUUID(), randomUUID()];
  const deliver = consumer(changed);
  await deliver(recorded);
  await interrupt(changed, interrupted);
  await world.postgres.query(
    "update todoke_notifications set checked_at = now() - interval '61 minutes'",
  );
  await deliver(recent);
  expect(await deliver.processor.recorder.deleteOldNotifications(() => 30_000)).toBeUndefined();
  const left = await world.postgres.query("select event_id from todoke_notifications");
  expect(left.map(({ event_id }) => event_id).sort()).toEqual([interrupted, recent].sort());
  expect(summarizeOutcomes(await deliver(recorded, interrupted))).toEqual(["skipped", "sent"]);

  world.relay.sent.length = 0;
  await deliver.processor.recorder.deleteOldNotifications(() => 30_000);
  expect(world.relay.sent).toEqual([]);
});

test("it is also deleted if its event has only an inbox row, as with no room for a receipt", async () => {
  const id = randomUUID();
  const deliver = consumer(changed);
  await deliver(id);
  await world.aws.rows.expire(`receipt\t${id}`);
  await world.postgres.query(
    "update todoke_notifications set checked_at = now() - interval '61 minutes'",
  );
  await deliver.processor.recorder.deleteOldNotifications(() => 30_000);
  expect(await world.postgres.query("select event_id from todoke_notifications")).toEqual([]);
});

test("another component's notification with the same id is not deleted", async () => {
  const id = randomUUID();
  const deliver = consumer(changed);
  await deliver(id);
  await world.postgres.query(`insert into todoke_notifications values ('shop/Refunds', '${id}', '{}');
    update todoke_notifications set checked_at = now() - interval '2 hours'`);
  await deliver.processor.recorder.deleteOldNotifications(() => 30_000);
  expect(await world.postgres.query("select component from todoke_notifications")).toEqual([
    { component: "shop/Refunds" },
  ]);
});

describe("in a large table", () => {
  /** Four rows fill a page. */
  const fill = (pages: number, age: string) =>
    world.postgres.query(`insert into todoke_notifications
      select 'shop/Invoices', '${age} ' || n, repeat('x', 1900), now() - interval '${age}'
      from generate_series(1, ${4 * pages}) as n; analyze todoke_notifications`);
  beforeEach(() => world.postgres.query("truncate todoke_notifications"));

  test("a search for old rows reads about 100 pages", async () => {
    await fill(5_000, "1 minute");
    let pages = 0;
    const explain = async (text: string) => {
      const [row] = await world.postgres.query(`explain (analyze, buffers, format json) ${text}`);
      const { Plan } = Object(row)["QUERY PLAN"][0];
      pages = Plan["Shared Hit Blocks"] + Plan["Shared Read Blocks"];
      return [{ found: "[]" }];
    };
    await createNotificationStore("shop/Invoices", explain, async () => {}).takeOld(500);
    expect(pages).toBeGreaterThan(40);
    expect(pages).toBeLessThan(200);
  });

  test("instances that live for one batch delete every old row in the end", async () => {
    const ids = Array.from({ length: 6 }, () => randomUUID());
    for (const [index, id] of ids.entries()) {
      await fill(50, `${index} minutes`);
      await consumer(changed)(id);
    }
    const old = "checked_at < now() - interval '1 hour'";
    await world.postgres.query(
      "update todoke_notifications set checked_at = now() - interval '2 hours' where event_id = any($1)",
      [ids],
    );
    const countOld = async () =>
      (await world.postgres.query(`select from todoke_notifications where ${old}`)).length;
    // Each run reads a third of the table, so 60 runs miss a row once in billions of tests.
    for (let runs = 0; runs < 60 && (await countOld()) > 0; runs += 1) {
      const deliver = consumer(changed);
      await deliver(randomUUID());
      expect(await deliver.processor.recorder.deleteOldNotifications(() => 30_000)).toBeUndefined();
    }
    const left = "select from todoke_notifications where event_id = any($1)";
    expect(await world.postgres.query(left, [ids])).toEqual([]);
  });

  test("an instance goes on without a pause while it finds many old rows", async () => {
    const deliver = consumer(changed);
    const isSearching = async () => {
      await deliver(randomUUID());
      world.relay.sent.length = 0;
      await deliver.processor.recorder.deleteOldNotifications(() => 30_000);
      return world.relay.sent.length > 0;
    };
    await fill(15, "2 hours");
    expect([await isSearching(), await isSearching(), await isSearching()]).toEqual([
      true,
      true,
      false,
    ]);
  });
});

describe.each([
  ["notify", (body: string) => ({ notify: () => ({ body }) })],
  ["notifyAfter", (body: string) => ({ notifyAfter: () => ({ body }) })],
  ["load", (body: string) => ({ load: async () => body, notify: () => ({ body }) })],
])("with %s, the trace is left out only if the topic has no room for it", (name, functions) => {
  test.each([
    [1_500, true],
    [1_980, false],
  ])("%i bytes", async (bytes, isTraced) => {
    const traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    const event = defineEvent({ ...base, write: insert, ...functions("x".repeat(bytes)) });
    const sizeLimit = async () => ({ maxBytes: 2_048 });
    const { processor } = consumer(event, {
      publisher: { ...world.aws.host.publisher, sizeLimit },
    });
    // The first run of the SQL function fails, so the notification is built once more.
    world.relay.plan(/insert into changes/, "disconnect");
    const record = createQueueRecord(
      { type: "t", id: `${name}-${bytes}` },
      { attributes: { traceparent } },
    );
    await processor.process([record], () => 30_000);
    await processor.process([record], () => 30_000);
    const traces = world.aws.asked.map(({ attributes }) => attributes.traceparent);
    expect([traces, await changes()]).toEqual([[isTraced ? traceparent : undefined], 1]);
  });
});
