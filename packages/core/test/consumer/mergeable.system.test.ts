// mergeable() on a real engine. The reference model and the explorer add faults and other consumers.
import { GetItemCommand, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { NumberValueImpl as NumberValue } from "@aws-sdk/util-dynamodb";
import { defineEvent, mergeable, unlessSuperseded, type WriteInput } from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { startWorld, type World } from "@todoke/testing/world";
import { Entity } from "electrodb";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as z from "zod";

const TableName = "Totals";
const tables = {
  Totals: {
    fields: { id: "string", shop: "string" },
    primaryIndex: { hashKey: "id" },
    globalIndexes: { byShop: { hashKey: "shop" } },
  },
} as const;

const Total = new Entity(
  {
    model: { service: "test", entity: "total", version: "1" },
    attributes: {
      id: { type: "string", required: true },
      yen: { type: "number" },
      count: { type: "number" },
      note: { type: "string" },
    },
    indexes: {
      byId: { pk: { field: "id", composite: ["id"], template: "${id}", casing: "none" } },
    },
  },
  { table: TableName },
);

const update = (id: string, UpdateExpression: string, ExpressionAttributeValues: object) => ({
  Update: { TableName, Key: { id }, UpdateExpression, ExpressionAttributeValues },
});

const forms = {
  add: (id, yen) => Total.update({ id }).add({ yen, count: 1 }),
  patch: (id, yen) => Total.patch({ id }).add({ yen }),
  upsert: (id, yen, note) => Total.upsert({ id }).ifNotExists({ note }).add({ yen }),
  subtract: (id, yen, note) => Total.update({ id }).subtract({ yen }).set({ note }),
  exact: (id, yen) => update(id, "add yen:n", { ":n": NumberValue.from(String(yen)) }),
  plus: (id, yen) => update(id, "SET yen = yen + :n", { ":n": yen }),
  minus: (id, yen) => update(id, "SET yen = yen - :n", { ":n": yen }),
  sharedValue: (id, yen) =>
    update(id, "SET oldest = if_not_exists(oldest, :n),\n latest = :n ADD yen :n", { ":n": yen }),
  indexKey: (id, yen, note) => update(id, "ADD yen :n SET shop = :s", { ":n": yen, ":s": note }),
  // unlessSuperseded() needs a condition of the app, and only `exists` can be merged.
  superseded: (id, yen) =>
    unlessSuperseded(
      Total.patch({ id })
        .add({ yen })
        .where((row, { exists }) => exists(row.yen)),
    ),
  // These are never merged.
  copy: (id, yen) => update(id, "SET earlier = yen ADD yen :n", { ":n": yen }),
  unused: (id, yen) => update(id, "ADD yen :n", { ":n": yen, ...(yen === 2 && { ":x": 1 }) }),
  where: (id, yen) =>
    Total.update({ id })
      .add({ yen })
      .where((row, { lt }) => lt(row.yen, 10)),
  put: (id, yen) => Total.put({ id, yen }),
  delete: (id) => Total.delete({ id }),
} satisfies Record<string, (id: string, yen: number, note: string) => WriteInput>;
type Form = keyof typeof forms;

const schema = z.object({
  /** Keeps the ids and rows of two runs apart. */
  run: z.string(),
  id: z.string(),
  isMarked: z.boolean().default(true),
  form: z.custom<Form>().default("add"),
  rows: z.array(z.string()).default(["a"]),
  yen: z.number().default(1),
  note: z.string().default("aa"),
  /** A row that the event creates. */
  own: z.string().optional(),
  /** A row that its load() reads. */
  reads: z.string().optional(),
  /** A second one. After a refusal, such an event is loaded again. */
  alsoReads: z.string().optional(),
});
type Event = Omit<z.input<typeof schema>, "run">;

const common = {
  schema,
  eventId: ({ run, id }: z.output<typeof schema>) => `${run}/${id}`,
  write: ({ run, isMarked, form, rows, yen, note, own }: z.output<typeof schema>) => [
    ...(own ? [Total.create({ id: `${run}/${own}` })] : []),
    ...rows
      .map((row) => forms[form](`${run}/${row}`, yen, note))
      .map((write) => (isMarked ? mergeable(write) : write)),
  ],
};
const registry = createRegistry([
  defineEvent({ ...common, type: "plain", notify: ({ yen }) => ({ body: { yen } }) }),
  defineEvent({
    ...common,
    type: "loading",
    load: async ({ run, reads, alsoReads }, { get }) => {
      if (alsoReads) await get(Total, { id: `${run}/${alsoReads}` });
      return get(Total, { id: `${run}/${reads}` });
    },
    notify: (_, { loaded }) => ({ body: { saw: String(loaded?.yen) } }),
  }),
]);

let world: World;
let calls: string[] = [];
let mergedCommits = 0;
beforeAll(async () => {
  world = await startWorld({ registry, tables, fifo: true });
  world.gateway.onCall((call) => {
    if (call.phase === "request") calls.push(call.operation);
    else if (call.status === 200 && call.body.includes(":least")) mergedCommits += 1;
    return { kind: "pass" };
  });
});
afterAll(() => world?.stop());

interface Setting {
  /** The attribute `yen` of the row `a` before the first batch. */
  readonly stored?: Item[string] | undefined;
  readonly groupId?: string | undefined;
}

let runs = 0;

/** @returns all that an app can see of these batches, without the name of their run */
async function play(batches: readonly (readonly Event[])[], { stored, groupId }: Setting = {}) {
  const run = `run${runs++}`;
  if (stored) {
    const entity = { __edb_e__: { S: "total" }, __edb_v__: { S: "1" } };
    const Item = { id: { S: `${run}/a` }, yen: stored, ...entity };
    await world.direct.send(new PutItemCommand({ TableName, Item }));
  }
  calls = [];
  world.asked.length = 0;
  const outcomes: object[] = [];
  for (const batch of batches) {
    const records = batch.map((event, index) =>
      createQueueRecord(
        { type: event.reads ? "loading" : "plain", data: { ...event, run } },
        { messageId: `${run}/${outcomes.length + index}`, ...(groupId && { groupId }) },
      ),
    );
    outcomes.push(...(await world.process(records)).events.map(({ outcome }) => outcome));
  }
  const get = async (TableName: string, Key: Item) =>
    (await world.direct.send(new GetItemCommand({ TableName, Key }))).Item;
  const names = new Set(batches.flat().flatMap(({ own }) => own ?? []));
  const rows = await Promise.all(
    ["a", "b", ...names].map((name) => get(TableName, { id: { S: `${run}/${name}` } })),
  );
  const ids = [...new Set(batches.flat().map(({ id }) => `${run}/${id}`))];
  const inbox = await Promise.all(
    ids.map(async (id) => ({
      wrote: (await get("ProcessedEvents", { event_id: { S: id } }))?.wrote,
      hasReceipt: !!(await get("ProcessedEvents", { event_id: { S: `receipt\t${id}` } })),
    })),
  );
  const published = world.asked.map(({ message }) => message);
  const seen = { outcomes, rows, inbox, published: groupId ? published : published.sort() };
  return JSON.parse(JSON.stringify(seen).replaceAll(run, "run"));
}

const ten = (changes: Partial<Event> = {}): Event[] =>
  Array.from({ length: 10 }, (_, index) => ({ id: `e${index}`, yen: index + 1, ...changes }));
const transactions = () => calls.filter((name) => name === "TransactWriteItems").length;

test.each([
  "add",
  "patch",
  "upsert",
  "exact",
  "plus",
  "sharedValue",
  "indexKey",
  "superseded",
] as const)("ten marked events on one row take three calls: %s", async (form) => {
  const { rows, published } = await play([ten({ form })], { stored: { N: "100" } });
  expect(calls).toEqual(["TransactWriteItems", "PublishBatch", "BatchExecuteStatement"]);
  expect(rows[0].yen).toEqual({ N: "155" });
  expect(published).toHaveLength(10);
});

test("events without the mark are never merged", async () => {
  await play([ten({ isMarked: false })]);
  expect(transactions()).toBe(10);
});

test("a value that is set is the last event's, and with if_not_exists the first event's", async () => {
  const { rows } = await play([ten({ form: "sharedValue" })]);
  expect(rows[0]).toMatchObject({ oldest: { N: "1" }, latest: { N: "10" } });
});

test("different expressions with the same values are not merged", async () => {
  const events: Event[] = [
    { id: "a", form: "exact" },
    { id: "b", form: "minus" },
  ];
  expect((await play([events])).rows[0].yen).toEqual({ N: "0" });
});

test("decimals are added exactly", async () => {
  const { rows } = await play([ten({ yen: 0.1 })]);
  expect([transactions(), rows[0].yen]).toEqual([1, { N: "1" }]);
});

test("events with load() are merged if they read other rows, and a later load() sees the sum", async () => {
  const events = ten().map((event, index) => (index % 2 ? event : { ...event, reads: event.id }));
  const { published } = await play([[...events, { id: "last", reads: "a", rows: [] }]]);
  expect(transactions()).toBe(2);
  expect(published.at(-1)).toContain('"saw":"55"');
});

test("no event overtakes one that is loaded again, and creates the row that it has missed", async () => {
  const { outcomes, rows } = await play([
    [
      { id: "patches", form: "patch", yen: 10, reads: "c", alsoReads: "d" },
      { id: "creates", form: "add", yen: 1 },
    ],
  ]);
  expect(outcomes[0]).toMatchObject({ kind: "given-back", why: "row_missing" });
  expect(rows[0].yen).toEqual({ N: "1" });
});

test("a batch that is delivered again takes one transaction, and adds nothing", async () => {
  const { rows } = await play([ten(), ten()]);
  expect([transactions(), rows[0].yen]).toEqual([2, { N: "55" }]);
});

test("a message with 200 events takes five transactions", async () => {
  const run = "array";
  const events = Array.from({ length: 200 }, (_, id) => ({
    type: "plain",
    data: { run, id: `e${id}` },
  }));
  calls = [];
  await world.process([createQueueRecord(events)]);
  expect(transactions()).toBe(5);
  expect(await world.rows.get(TableName, { id: "array/a" })).toMatchObject({ count: 200 });
});

const amounts = (...all: number[]): Event[] => all.map((yen, id) => ({ id: `e${id}`, yen }));

test.each([
  ["a total beyond 38 digits", `1${"0".repeat(38)}`, amounts(1, 9)],
  ["a total with 37 decimals", `8.${"1".repeat(37)}`, amounts(10, -10)],
  ["decimals on a large total", `1${"0".repeat(37)}`, amounts(0.5, 0.5)],
  [
    "an empty key of an index",
    "0",
    ["", "a"].map((note, id): Event => ({ id: `e${id}`, form: "indexKey", note })),
  ],
])("merging does not hide that DynamoDB refuses %s", async (_, N, events) => {
  const { outcomes } = await play([events], { stored: { N } });
  expect(outcomes[0]).toMatchObject({ kind: "dead-lettered", reason: "write_refused" });
});

const often = <Value>(usual: fc.Arbitrary<Value>, rare: fc.Arbitrary<Value>) =>
  fc.oneof({ arbitrary: usual, weight: 6 }, { arbitrary: rare, weight: 1 });
const anyForm = fc.constantFrom(...(Object.keys(forms) as Form[]));
const updates = anyForm.filter((form) => form !== "put" && form !== "delete");
const batch = updates.chain((usual) =>
  fc.array(
    fc.record({
      id: fc.nat(30).map(String),
      isMarked: often(fc.constant(true), fc.boolean()),
      form: often(fc.constant(usual), anyForm),
      rows: often<string[]>(fc.constant(["a"]), fc.constantFrom(["b"], ["a", "b"])),
      yen: often(fc.constantFrom(0, 1, 2, 9, 0.25), fc.constantFrom(-1, -10, 1e-30, 2 ** 53 - 1)),
      note: often(fc.constantFrom("aa", "bb", "é"), fc.constantFrom("", "c")),
      own: often(fc.constant(undefined), fc.constantFrom("x", "y")),
      reads: often(fc.constant(undefined), fc.constantFrom("a", "c", "d")),
      alsoReads: fc.constantFrom(undefined, "e"),
    }),
    { minLength: 4, maxLength: 8 },
  ),
);
const setting = fc.record({
  stored: often<Setting["stored"]>(
    fc.constantFrom(undefined, { N: "5" }, { N: "-7.25" }),
    fc.constantFrom({ S: "text" }, { N: `${"9".repeat(37)}0` }, { N: `8.${"1".repeat(37)}` }),
  ),
  groupId: fc.constantFrom(undefined, "group"),
});

test("each event of a merged batch has the result that it has alone", async () => {
  const numRuns = Number(process.env.TODOKE_TEST_RUNS ?? 12);
  mergedCommits = 0;
  await fc.assert(
    fc.asyncProperty(batch, fc.nat(3), setting, async (fresh, copyAt, setting) => {
      const events = [...fresh, ...fresh.slice(copyAt, copyAt + 1)];
      // The copy is in the batch, or the batch has a redelivery.
      const early = copyAt % 2 ? events.splice(-1) : [];
      const singly = [...early, ...events].map((event) => [event]);
      expect(await play([early, events], setting)).toEqual(await play(singly, setting));
    }),
    {
      seed: Number(process.env.TODOKE_TEST_SEED ?? 1),
      numRuns,
      plugins: [fc.unbiased()],
      endOnFailure: true,
    },
  );
  expect(mergedCommits).toBeGreaterThan(numRuns / 3);
});
