import { DeleteTableCommand, paginateScan } from "@aws-sdk/client-dynamodb";
import { mergeable, type WriteInput } from "@todoke/core/definition/business-write";
import { createRegistry, defineEvent, unlessSuperseded } from "@todoke/core/definition/event";
import { ownTables } from "@todoke/core/dynamodb/tables";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { createTables } from "@todoke/local/engines/tables";
import { createQueueRecord } from "@todoke/testing/queue-record";
import * as fc from "fast-check";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import { z } from "zod";
import { transaction } from "../src/pg.ts";
import { type SqlWorld, startSqlWorld } from "./world.ts";

let world: SqlWorld;
let pool: pg.Pool;
beforeAll(async () => {
  world = await startSqlWorld();
  await world.postgres.query(`
    create table lockers (name text primary key, coins int check (coins < 6), site text);
    create table visits (locker text references lockers, coins int)`);
  pool = new pg.Pool({ connectionString: world.postgres.url, max: 1 });
});
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

const actions = ["create", "add", "visit", "newest", "delete", "invalid", "throw"] as const;
const lockers = ["a", "b"];
const schema = z.object({
  id: z.string(),
  action: z.enum(actions),
  locker: z.string(),
  coins: z.int().positive(),
});
type Use = z.infer<typeof schema>;

const common = {
  schema,
  eventId: ({ id }: Use) => id,
  notify(use: Use) {
    if (use.action === "throw") throw new Error("jammed");
    return { body: use };
  },
};

function writeItem({ action, locker, coins }: Use): WriteInput[] {
  const TableName = "Orders";
  const Key = { order_id: locker };
  const values = { TableName, ExpressionAttributeValues: { ":coins": coins } };
  const Item = { ...Key, coins };
  const isNew = "attribute_not_exists(order_id)";
  switch (action) {
    case "create":
      return [{ Put: { TableName, Item, ConditionExpression: isNew } }];
    case "add":
      return [{ Update: { ...values, Key, UpdateExpression: "ADD coins :coins" } }];
    case "visit":
      return [{ ConditionCheck: { ...values, Key, ConditionExpression: "coins >= :coins" } }];
    case "newest":
      return [
        unlessSuperseded({
          Put: { ...values, Item, ConditionExpression: `${isNew} OR coins < :coins` },
        }),
      ];
    case "delete":
      return [{ Delete: { TableName, Key } }];
    default:
      return [{ Put: { TableName, Item: { order_id: "" } } }];
  }
}

const inDynamoDb = defineEvent({ ...common, type: "DynamoDB", write: writeItem });

/** Its `add`, `visit` and `newest` are mergeable. The other actions are as above. */
const marked = defineEvent({
  ...common,
  type: "mergeable",
  write(use) {
    const update = {
      TableName: "Orders",
      Key: { order_id: use.locker },
      ExpressionAttributeValues: { ":coins": use.coins },
    };
    const add = { ...update, UpdateExpression: "ADD coins :coins" };
    switch (use.action) {
      case "add":
        return [mergeable({ Update: add })];
      case "visit":
        return [
          mergeable({ Update: { ...add, ConditionExpression: "attribute_exists(order_id)" } }),
        ];
      case "newest":
        return [mergeable({ Update: { ...update, UpdateExpression: "SET coins = :coins" } })];
      default:
        return writeItem(use);
    }
  },
});

const statements: Partial<Record<Use["action"], string>> = {
  create: "insert into lockers values ($1, $2, coalesce(current_setting('app.site', true), ''))",
  add: "update lockers set coins = coins + $2 where name = $1",
  visit: "insert into visits values ($1, $2)",
  // In a shared transaction, this setting would reach the next `create`.
  newest: "select set_config('app.site', $1::text || $2::text, true)",
  delete: "delete from lockers where name = $1 and coins <= $2",
};

const inPostgres = defineEvent({
  ...common,
  type: "Postgres",
  write: ({ action, locker, coins }) =>
    transaction(pool, (tx) =>
      tx.query(statements[action] ?? "select $1::text, $2::int / 0", [locker, coins]),
    ),
});

const registry = createRegistry([inDynamoDb, marked, inPostgres]);
let runs = 0;

/** Delivers the events until the queue is empty. Each run has its own ids and rows. */
async function resultOf(
  uses: readonly (Use & { type: string })[],
  form: "singly" | "one batch" | "one array",
  isFifo: boolean,
) {
  const { aws, postgres } = world;
  const prefix = `run-${++runs}/`;
  // This test has no faults, so its calls to DynamoDB need not pass the gateway.
  const consumer = wireConsumer({ ...aws.host, dynamodb: aws.direct, registry });
  const events = uses.map(({ type, ...use }) => ({
    type,
    data: { ...use, id: prefix + use.id, locker: prefix + use.locker },
  }));
  const bodies: object[] = form === "one array" ? [events] : events;
  let queue = bodies.map((body, index) => ({ body, messageId: prefix + index }));
  await aws.reset();
  // Otherwise each scan would read the dead letters of all earlier runs.
  await aws.direct.send(new DeleteTableCommand({ TableName: "TodokeDeadLetters" }));
  await createTables(aws.direct, { TodokeDeadLetters: ownTables.TodokeDeadLetters });
  for (let receiveCount = 1; queue.length > 0; receiveCount++) {
    expect(receiveCount, "the message never finishes").toBeLessThan(5);
    const records = queue.map(({ body, messageId }) =>
      createQueueRecord(body, { messageId, receiveCount, ...(isFifo && { groupId: "all" }) }),
    );
    const failed: string[] = [];
    for (const batch of form === "singly" ? records.map((one) => [one]) : [records]) {
      const result = await consumer.process(batch, () => 30_000);
      failed.push(...result.failedMessageIds);
    }
    queue = queue.filter(({ messageId }) => failed.includes(messageId));
  }

  const pages = paginateScan({ client: aws.direct }, { TableName: "TodokeDeadLetters" });
  const stored = (await Array.fromAsync(pages, ({ Items = [] }) => Items))
    .flat()
    .filter((item) => item.source_message_id);
  const notifications = aws.asked.map(({ message }) => message);
  const result = {
    items: await Promise.all(lockers.map((locker) => aws.rows.order(prefix + locker))),
    lockers: await postgres.query(`select * from lockers where name like '${prefix}%' order by 1`),
    visits: await postgres.query(
      `select * from visits where locker like '${prefix}%' order by 1, 2`,
    ),
    notifications: isFifo ? notifications : notifications.toSorted(),
    reasons: stored.map(({ reason }) => reason?.S).toSorted(),
    deadLetters: (await aws.deadLetters())
      .map(({ reason, body }) => `${reason} ${body.replace(/^\[|\]$/g, "")}`)
      .toSorted(),
  };
  return JSON.parse(JSON.stringify(result).replaceAll(prefix, "")) as typeof result;
}

/** Updates merge only with equal ones, so these must be frequent. */
const MERGED = ["add", "add", "add", "add", "visit", "visit", "visit", "newest", "newest"] as const;

/** On FIFO only neighbours are merged, and random sequences seldom have equal updates in a row. */
const ADDITIONS = ([1, 2, 3] as const).map((coins) => ({
  type: "mergeable",
  id: `${coins}`,
  action: "add" as const,
  locker: "a",
  coins,
}));

/** Few ids and rows, and repeated events, so that events meet. */
const sequences = (types: readonly string[]) =>
  fc
    .array(
      fc.record({
        type: fc.constantFrom(...types),
        id: fc.constantFrom(..."1234567"),
        action: fc.constantFrom(
          ...actions,
          "create",
          "newest",
          ...(types.includes("mergeable") ? MERGED : []),
        ),
        locker: fc.constantFrom(...lockers),
        coins: fc.constantFrom(1, 2, 3, 4, 5, 0),
      }),
      { minLength: 8, maxLength: 8 },
    )
    .chain((uses) => fc.array(fc.constantFrom(...uses), { minLength: 10, maxLength: 10 }));

test.each(
  ["DynamoDB", "Postgres", "DynamoDB and Postgres", "mergeable"].flatMap((databases) => [
    { databases, queue: "standard" },
    { databases, queue: "FIFO" },
  ]),
)(
  "events have the same result singly, as one batch and as one array: $databases, $queue",
  async ({ databases, queue }) => {
    const reasons = new Set<string | undefined>();
    const property = fc.asyncProperty(sequences(databases.split(" and ")), async (uses) => {
      const singly = await resultOf(uses, "singly", queue === "FIFO");
      expect(await resultOf(uses, "one batch", queue === "FIFO")).toEqual(singly);
      expect(await resultOf(uses, "one array", queue === "FIFO")).toEqual(singly);
      for (const reason of singly.reasons) reasons.add(reason);
    });
    const examples: [typeof ADDITIONS][] = databases === "mergeable" ? [[ADDITIONS]] : [];
    await fc.assert(property, {
      seed: queue.length,
      examples,
      numRuns: 12 + examples.length,
      plugins: [fc.unbiased()],
      endOnFailure: true,
    });
    // The sequences are not trivial.
    expect([...reasons]).toEqual(
      expect.arrayContaining(["payload_mismatch", "write_refused", "row_missing"]),
    );
  },
);
