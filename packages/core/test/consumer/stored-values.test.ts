import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { type AttributeValue, GetItemCommand, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { NumberValue } from "@aws-sdk/lib-dynamodb";
import { defineEvent, type Get, type WriteInput } from "@todoke/core";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { useWorld } from "@todoke/testing/use-world";
import { Entity } from "electrodb";
import { describe, expect, test } from "vitest";
import * as z from "zod";

const world = useWorld(() => startLoadWorld());
const TableName = "Rows";

/** Todoke stops each write that belongs to a call of `load`. */
const asAnotherWriter = AsyncLocalStorage.snapshot();

type Item = Record<string, AttributeValue>;

async function seed(item: Item, pk: string = randomUUID()): Promise<string> {
  await world.direct.send(new PutItemCommand({ TableName, Item: { ...item, pk: { S: pk } } }));
  return pk;
}

const stored = async (pk: string) =>
  (await world.direct.send(new GetItemCommand({ TableName, Key: { pk: { S: pk } } }))).Item;

function deliver<Loaded>(
  load: (get: Get) => Promise<Loaded>,
  write: (loaded: Loaded) => WriteInput[] = () => [],
) {
  const event = defineEvent({
    type: "metered",
    schema: z.object({ id: z.string() }),
    eventId: ({ id }) => id,
    load: (_, { get }) => load(get),
    write: (_, { loaded }) => write(loaded),
  });
  return world.consumer([event])([{ id: randomUUID() }]);
}

/** Delivers one event, and expects that it is recorded. */
async function run<Loaded>(...steps: Parameters<typeof deliver<Loaded>>): Promise<void> {
  expect(summarizeOutcomes(await deliver(...steps))).toEqual(["recorded"]);
}

const entityOf = (entity: string, version = "1") =>
  new Entity(
    {
      model: { service: "grid", entity, version },
      attributes: {
        id: { type: "string", required: true },
        kwh: { type: "number", field: "energy" },
        tariff: { type: "map", properties: { rate: { type: "number" } } },
        readings: { type: "list", items: { type: "number" } },
        peaks: { type: "set", items: "number" },
      },
      indexes: {
        byId: { pk: { field: "pk", composite: ["id"], template: "${id}", casing: "none" } },
      },
    },
    { table: TableName },
  );
const Meter = entityOf("meter");

/** JavaScript reads them as 8, 0.3 and 0.1. */
const NEAR_8 = "7.99999999999999999999";
const NEAR_03 = "0.30000000000000000001";
const SHORT = "0.10000000000000001";

describe("a number with more digits than a double", () => {
  const numbers: Item = {
    energy: { N: NEAR_8 },
    tariff: { M: { rate: { N: SHORT } } },
    readings: { L: [{ N: NEAR_8 }, { N: "8" }, { N: NEAR_03 }] },
    peaks: { NS: [NEAR_8, "7.99999999999999999998"] },
  };
  const Row = z.looseObject({ energy: z.number().optional() });
  const update = (pk: string, UpdateExpression: string, ExpressionAttributeValues: object) => ({
    Update: { TableName, Key: { pk }, UpdateExpression, ExpressionAttributeValues },
  });

  test.each<[string, (id: string) => Promise<void>]>([
    [
      "a plain Put",
      (pk) =>
        run(
          (get) => get(TableName, { pk }, Row),
          (row) => [{ Put: { TableName, Item: { ...row } } }],
        ),
    ],
    [
      "a schema that returns the row unread",
      (pk) =>
        run(
          (get) =>
            get(
              TableName,
              { pk },
              z.custom<object>().transform((row) => ({ row })),
            ),
          (loaded) => [{ Put: { TableName, Item: { ...loaded?.row } } }],
        ),
    ],
    [
      "a plain Update",
      (pk) =>
        run(
          (get) => get(TableName, { pk }, Row),
          (row) => [
            update(pk, "SET energy=:e, tariff.rate = :r, readings[2] = :last", {
              ":e": row?.energy,
              ":r": 0.1,
              ":last": 0.3,
            }),
          ],
        ),
    ],
    [
      "ElectroDB's put",
      (id) =>
        run(
          (get) => get(Meter, { id }),
          (meter) => [Meter.put({ ...meter, id })],
        ),
    ],
    [
      "ElectroDB's upsert",
      (id) =>
        run(
          (get) => get(Meter, { id }),
          (meter) => [Meter.upsert({ ...meter, id })],
        ),
    ],
  ])("keeps its digits if it is written back with %s", async (_, writeBack) => {
    const pk = await seed(numbers);
    await writeBack(pk);
    const { peaks, ...others } = numbers;
    const after = await stored(pk);
    expect(after).toMatchObject(others);
    expect(after?.peaks?.NS?.toSorted()).toEqual(peaks?.NS?.toSorted());
  });

  const list = (...all: string[]) => ({ L: all.map((N) => ({ N })) });

  test.each<[string, AttributeValue, unknown, AttributeValue]>([
    ["another number", { N: NEAR_8 }, 9, { N: "9" }],
    ["a NumberValue", { N: NEAR_8 }, NumberValue.from("8"), { N: "8" }],
    ["a bigint", { N: NEAR_8 }, 8n, { N: "8" }],
    ["a set of bigints", { NS: [NEAR_8] }, new Set([8n]), { NS: ["8"] }],
    [
      "a list whose elements have moved",
      list(NEAR_8, NEAR_03),
      [1, 0.3, 8],
      list("1", NEAR_03, NEAR_8),
    ],
    ["a list with one more equal element", list(NEAR_8), [8, 8], list(NEAR_8, "8")],
    ["a list without one of two equal elements", list(NEAR_8, "8"), [8], list("8")],
    ["another field", { M: { a: { N: NEAR_8 } } }, { b: 8 }, { M: { b: { N: "8" } } }],
  ])("does not replace a change: %s", async (_, before, written, after) => {
    const pk = await seed({ amount: before });
    await run(
      (get) => get(TableName, { pk }, Row),
      () => [{ Put: { TableName, Item: { pk, amount: written } } }],
    );
    expect((await stored(pk))?.amount).toEqual(after);
  });

  test("does not replace an operand, or the same placeholder in another attribute", async () => {
    const pk = await seed({ a: { N: NEAR_8 }, b: { N: NEAR_8 }, c: { N: NEAR_8 } });
    await run(
      (get) => get(TableName, { pk }, Row),
      () => [update(pk, "SET a = :n, b = :n - :one, d = :n ADD c :n", { ":n": 8, ":one": 1 })],
    );
    expect(await stored(pk)).toMatchObject({
      a: { N: NEAR_8 },
      b: { N: "7" },
      c: { N: "15.99999999999999999999" },
      d: { N: "8" },
    });
  });

  test("is neither reported nor restored if the schema does not read it", async () => {
    const pk = await seed({ energy: { N: NEAR_8 } });
    await run(
      (get) => get(TableName, { pk }, z.object({ pk: z.string() })),
      () => [update(pk, "SET energy = :e", { ":e": 8 })],
    );
    expect((await stored(pk))?.energy).toEqual({ N: "8" });
    expect(world.warnings).toEqual([]);
  });

  test("gets a warning, with a schema and with an entity", async () => {
    const pk = await seed({ energy: { N: NEAR_8 } });
    await run((get) => get(TableName, { pk }, Row));
    await run((get) => get(Meter, { id: pk }));
    const warning = expect.stringMatching(/Rows\.energy .* has rounded it.* wrapNumbers/);
    expect(world.warnings).toEqual([warning, warning]);
  });

  test("is exact with wrapNumbers", async () => {
    const pk = await seed({ energy: { N: NEAR_8 }, spare: { N: NEAR_8 } });
    const Exact = z.looseObject({ energy: z.custom<NumberValue>() });
    await run(
      (get) => get(TableName, { pk }, Exact, { wrapNumbers: true }),
      (row) => [{ Put: { TableName, Item: { ...row, text: String(row?.energy), spare: 8 } } }],
    );
    expect(await stored(pk)).toMatchObject({
      energy: { N: NEAR_8 },
      text: { S: NEAR_8 },
      spare: { N: "8" },
    });
    expect(world.warnings).toEqual([]);
  });
});

test("an entity's number that arrives as a bigint gets a warning", async () => {
  const id = await seed({ energy: { N: "18014398509481985" } });
  await run((get) => get(Meter, { id }));
  expect(world.warnings).toEqual([expect.stringMatching(/Rows\.energy .* returns a bigint/)]);
});

test("an option that get does not know causes a dead letter", async () => {
  const options = Object({ wrapNumber: true });
  expect(
    await deliver((get) => get(TableName, { pk: "none" }, z.object({}), options)),
  ).toMatchObject([
    {
      reason: "definition_failed",
      detail: expect.stringContaining("wrapNumber (did you mean wrapNumbers?)"),
    },
  ]);
});

describe("get with an entity", () => {
  test.each<[string, Item, boolean]>([
    ["another entity", { __edb_e__: { S: "inverter" }, __edb_v__: { S: "1" } }, false],
    ["an older version", { __edb_e__: { S: "meter" }, __edb_v__: { S: "0" } }, true],
    ["no entity", {}, true],
  ])("and a row of %s", async (_, marks, isFound) => {
    const id = await seed({ ...marks, energy: { N: "3" } });
    await run(async (get) => {
      expect(await get(Meter, { id })).toEqual(isFound ? { kwh: 3 } : null);
    });
  });

  test("that has ignoreOwnership returns the row of another entity", async () => {
    const id = await seed({ __edb_e__: { S: "inverter" }, energy: { N: "3" } });
    const AnyDevice = new Entity(Meter.schema, { table: TableName, ignoreOwnership: true });
    await run(async (get) => {
      expect(await get(AnyDevice, { id })).toEqual({ kwh: 3 });
    });
  });
});

describe("an attribute that the row lacks", () => {
  const Valve = z.object({ litres: z.number(), locked: z.boolean().optional() });
  const spread = (row: unknown) => ({ ...Object(row) });

  test.each<[string, z.ZodType]>([
    ["preprocess", z.preprocess(spread, Valve)],
    ["pipe", z.looseObject({ pk: z.string() }).transform(spread).pipe(Valve)],
    ["pipe and transform", z.any().transform(spread).pipe(Valve.readonly()).transform(spread)],
    ["a lazy union", z.preprocess(spread, z.union([z.null(), z.lazy(() => Valve)]))],
  ])("is guarded behind %s", async (_, schema) => {
    const pk = await seed({ litres: { N: "5" } });
    const seen: unknown[] = [];
    await run(async (get) => {
      seen.push(Object(await get(TableName, { pk }, schema)).locked);
      await asAnotherWriter(() => seed({ litres: { N: "5" }, locked: { BOOL: true } }, pk));
    });
    expect(seen).toEqual([undefined, true]);
  });

  test("causes a dead letter if the schema hides its names", async () => {
    const pk = await seed({ litres: { N: "5" } });
    const hidden = z.any().transform((row) => Valve.parse(spread(row)));
    expect(await deliver((get) => get(TableName, { pk }, hidden))).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("names no attribute") },
    ]);
  });
});
