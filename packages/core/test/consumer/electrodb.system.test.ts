import { DynamoDBDocumentClient, ScanCommand } from "@aws-sdk/lib-dynamodb";
import { processBatch } from "@todoke/core/consumer/process";
import {
  type BusinessWrite,
  createRegistry,
  defineEvent,
  unlessSuperseded,
} from "@todoke/core/definition/event";
import { buildMessage } from "@todoke/testing/domain";
import { startWorld } from "@todoke/testing/world";
import { Entity, type EntityConfiguration, Service } from "electrodb";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";

const table = {
  fields: { hall: "string", seat: "string", byOwner: "string", byColor: "string" },
  primaryIndex: { hashKey: "hall", rangeKey: "seat" },
  globalIndexes: { byOwner: { hashKey: "byOwner" }, byColor: { hashKey: "byColor" } },
} as const;

const seatEntity = (configuration: EntityConfiguration) =>
  new Entity(
    {
      model: { service: "test", entity: "seat", version: "1" },
      attributes: {
        hall: { type: "string", required: true },
        seat: { type: "string", required: true },
        owner: { type: "string" },
        color: { type: "string" },
        yen: { type: "number" },
        tags: { type: "set", items: "string" },
        notes: { type: "list", items: { type: "string" } },
        extra: {
          type: "map",
          properties: { sizes: { type: "set", items: "number" }, free: { type: "any" } },
        },
      },
      indexes: {
        byKey: {
          pk: { field: "hall", composite: ["hall"], template: "${hall}", casing: "none" },
          sk: { field: "seat", composite: ["seat"], template: "${seat}", casing: "none" },
        },
        byOwner: { index: "byOwner", pk: { field: "byOwner", composite: ["owner"] } },
        byColor: { index: "byColor", pk: { field: "byColor", composite: ["color"] } },
      },
    },
    configuration,
  );

const word = fc.constantFrom<string>("x", "Y", "茶", "ADD #a :b");
const words = fc.uniqueArray(word, { minLength: 1, maxLength: 2 });
const operation = fc.record({
  method: fc.constantFrom("put", "create", "upsert", "update", "patch", "delete", "remove"),
  // "a" + "b c" and "a b" + "c" are different rows.
  key: fc.record({ hall: fc.constantFrom("a", "a b", "A"), seat: fc.constantFrom("b c", "c") }),
  values: fc.record({
    owner: word,
    color: word,
    yen: fc.constantFrom<number>(-1, 0, 2.5, 700),
    tags: words,
    notes: words,
    extra: fc.record({
      sizes: fc.uniqueArray(fc.nat(3), { minLength: 1, maxLength: 2 }),
      free: fc.constantFrom<unknown>(null, "", true, [1, ["two"]], { deep: { list: [] } }),
    }),
  }),
  change: fc.constantFrom("set", "add", "append", "delete", "remove", "nested"),
  condition: fc.option(fc.constantFrom("untagged", "cheaper", "newOrCheaper", "tagged"), {
    freq: 2,
  }),
});
type Operation = typeof operation extends fc.Arbitrary<infer Value> ? Value : never;
type Seat = ReturnType<typeof seatEntity>;

function build(Seat: Seat, { method, key, values, change, condition }: Operation) {
  const where: Parameters<ReturnType<Seat["create"]>["where"]>[0] = (is, op) => {
    if (condition === "untagged") return op.notExists(is.tags);
    if (condition === "tagged") return op.contains(is.tags, values.owner);
    if (condition === "cheaper") return op.lt(is.yen, values.yen);
    return condition ? `${op.notExists(is.yen)} OR ${op.lt(is.yen, values.yen)}` : "";
  };
  const row = { ...key, ...values };
  if (method === "put") return Seat.put(row).where(where);
  if (method === "create") return Seat.create(row).where(where);
  if (method === "upsert") return Seat.upsert(row).where(where);
  if (method === "delete") return Seat.delete(key).where(where);
  if (method === "remove") return Seat.remove(key).where(where);
  const { yen, tags, notes, extra } = values;
  const update = Seat[method](key);
  const changes = {
    set: () => update.set(values),
    add: () => update.add({ yen, tags }).set({ notes }),
    append: () => update.append({ notes }),
    delete: () => update.delete({ tags }),
    remove: () => update.remove(["tags", "extra"]),
    nested: () => update.data((is, { add }) => add(is.extra.sizes, extra.sizes)),
  };
  return changes[change]().where(where);
}

test("random writes give the same rows and refusals as plain ElectroDB", async () => {
  const world = await startWorld({ tables: { WithTodoke: table, Plain: table } });
  onTestFinished(world.stop);
  const client = DynamoDBDocumentClient.from(world.direct);
  const plain = seatEntity({ table: "Plain", client });
  const service = new Service({ plain });
  // ElectroDB represents sets differently if an entity has no client.
  const [withClient, withoutClient] = [
    seatEntity({ table: "WithTodoke", client }),
    seatEntity({ table: "WithTodoke" }),
  ];
  const rowsOf = async (TableName: string) =>
    new Set((await client.send(new ScanCommand({ TableName }))).Items);

  async function runPlain(operations: readonly Operation[]): Promise<string> {
    try {
      // Outside a transaction's callback, ElectroDB's types hide commit().
      const writes = operations.map((one) => Object(build(plain, one)).commit());
      const { canceled, data } = await service.transaction.write(() => writes).go();
      if (!canceled) return "written";
      return data.some(({ code }) => code === "ValidationError") ? "invalid" : "condition failed";
    } catch (error) {
      return /multiple operations/.test(String(error)) ? "one row twice" : "invalid";
    }
  }

  async function runTodoke(id: number, write: () => readonly BusinessWrite[]): Promise<string> {
    const event = defineEvent({
      type: "e",
      schema: z.unknown(),
      eventId: () => id,
      write,
      notify: () => ({}),
    });
    const processor = { ...world.processor, registry: createRegistry([event]) };
    const result = await processBatch([buildMessage({ type: "e" })], () => 60_000, processor);
    const outcome = JSON.stringify(result.events[0]?.outcome);
    if (/business_conflict|row_missing/.test(outcome)) return "condition failed";
    if (outcome.includes("one row twice")) return "one row twice";
    if (outcome.includes("write_refused")) return "invalid";
    return outcome === '{"kind":"sent"}' ? "written" : outcome;
  }

  // One long history, so that later events meet the rows of earlier ones.
  const history = await fc.sample(fc.array(operation, { minLength: 1, maxLength: 3 }), {
    seed: 20260520,
    numRuns: 150,
  });
  const results = new Set<string>();
  for (const [id, sampled] of history.entries()) {
    // fast-check also creates objects without a prototype, which ElectroDB refuses.
    const operations = structuredClone(sampled);
    const entity = id % 2 === 0 ? withClient : withoutClient;
    const expected = await runPlain(operations);
    const actual = await runTodoke(id, () => operations.map((one) => build(entity, one)));
    const label = `event ${id}: ${JSON.stringify(operations)}`;
    expect(actual, label).toBe(expected);
    expect(await rowsOf("WithTodoke"), label).toEqual(await rowsOf("Plain"));
    results.add(expected);
  }
  expect(results).toEqual(new Set(["written", "condition failed", "one row twice", "invalid"]));
});

test("conditional puts of two rows are recorded together, or superseded together", async () => {
  const Seat = seatEntity({ table: "Seats" });
  const keys = [
    { hall: "a", seat: "b c" },
    { hall: "a b", seat: "c" },
  ];
  const raised = defineEvent({
    type: "raised",
    schema: z.object({ yen: z.int() }),
    eventId: ({ yen }) => yen,
    write: ({ yen }) =>
      keys.map((key) =>
        unlessSuperseded(
          Seat.put({ ...key, yen }).where(
            (is, op) => `${op.notExists(is.yen)} OR ${op.lt(is.yen, yen)}`,
          ),
        ),
      ),
    notify: () => ({}),
  });
  const world = await startWorld({ tables: { Seats: table }, registry: createRegistry([raised]) });
  onTestFinished(world.stop);
  const { events: results } = await world.process(
    [500, 700, 600].map((yen) => buildMessage({ type: "raised", yen })),
  );
  expect(results.map(({ outcome }) => outcome.kind)).toEqual(["sent", "sent", "superseded"]);
  expect(await world.rows.inbox("700")).toMatchObject({ wrote: keys.map((key) => ({ key })) });
  for (const key of keys) expect(await world.rows.get("Seats", key)).toMatchObject({ yen: 700 });
});

test("a row that differs from composite() is a conflict, and only the app's own condition supersedes", async () => {
  const Ticket = new Entity(
    {
      model: { service: "test", entity: "ticket", version: "1" },
      attributes: {
        id: { type: "string", required: true },
        team: { type: "string", field: "team-name" },
        floor: { type: "number" },
        state: { type: "string" },
        version: { type: "number" },
      },
      indexes: {
        byKey: { pk: { field: "hall", composite: ["id"] }, sk: { field: "seat", composite: [] } },
        byOwner: {
          index: "byOwner",
          condition: ({ state }) => state !== "closed",
          pk: { field: "byOwner", composite: ["team", "floor", "state"] },
        },
      },
    },
    { table: "Seats" },
  );
  const key = { id: "T" };
  const home = { team: "red", floor: 1 };
  const change = (version: number, stated = home, state = "open") =>
    Ticket.patch(key)
      .set({ state, version })
      .composite(stated)
      .where((is, { lt }) => lt(is.version, version));
  const steps: [BusinessWrite, string][] = [
    [Ticket.put({ ...key, ...home, state: "new", version: 1 }), "sent"],
    [change(3), "sent"],
    [change(2), "superseded"],
    [change(4, { ...home, team: "blue" }), "has another team-name than its composite()"],
    [change(4, { ...home, floor: 2 }), "has another floor than its composite()"],
    // These take the row out of the index.
    [change(2, home, "closed"), "superseded"],
    [change(4, { ...home, floor: 2 }, "closed"), "has another floor than its composite()"],
    // The app's own eq, on a part of the key that it sets, and on one of a key that stays.
    [change(4).where((is, { eq }) => eq(is.state, "new")), "superseded"],
    [
      Ticket.patch(key)
        .set({ version: 4 })
        .where((is, { eq }) => eq(is.team, "blue")),
      "superseded",
    ],
    [change(4), "sent"],
  ];
  const step = defineEvent({
    type: "step",
    schema: z.object({ index: z.int() }),
    eventId: ({ index }) => `step-${index}`,
    write: ({ index }) =>
      steps.slice(index, index + 1).map(([write]) => (index > 0 ? unlessSuperseded(write) : write)),
    notify: () => ({}),
  });
  const world = await startWorld({ tables: { Seats: table }, registry: createRegistry([step]) });
  onTestFinished(world.stop);
  for (const [index, [, expected]] of steps.entries()) {
    const { events } = await world.process([buildMessage({ type: "step", index })]);
    expect(JSON.stringify(events[0]?.outcome), `step ${index}`).toContain(
      expected.includes(" ") ? expected : `"kind":"${expected}"`,
    );
  }
  expect(await world.deadLetters()).toMatchObject(Array(3).fill({ reason: "business_conflict" }));
});
