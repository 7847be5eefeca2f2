import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import {
  check,
  defineEvent,
  type Get,
  NotYet,
  unlessSuperseded,
  type WriteInput,
} from "@todoke/core";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { useWorld } from "@todoke/testing/use-world";
import { Entity } from "electrodb";
import { describe, expect, expectTypeOf, test } from "vitest";
import * as z from "zod";

const Season = new Entity(
  {
    model: { service: "s", entity: "season", version: "1" },
    attributes: {
      id: { type: "string", required: true },
      dealt: { type: "number", required: true },
      size: { type: "number", required: true },
      closed: { type: "boolean", field: "is_closed" },
      tags: { type: "set", items: "string" },
      rules: { type: "any" },
    },
    indexes: {
      byId: { pk: { field: "pk", composite: ["id"], template: "${id}", casing: "none" } },
    },
  },
  { table: "Rows" },
);

/** Todoke stops each write that belongs to a call of `load`. These tests play another writer there. */
const asAnotherProgram = AsyncLocalStorage.snapshot();

describe("guards", () => {
  const world = useWorld(() => startLoadWorld());

  const addSeason = async (size: number, more = {}) => {
    const id = randomUUID();
    await asAnotherProgram(() => world.put({ pk: id, id, dealt: 0, size, ...more }));
    return id;
  };

  let loads = 0;
  const gift = defineEvent({
    type: "gift",
    schema: z.object({ id: z.string(), season: z.string() }),
    eventId: ({ id }) => id,
    load: async ({ season: id }, { get }) => {
      loads += 1;
      const season = await get(Season, { id });
      if (!season) throw new NotYet("No season");
      return season.dealt < season.size ? season.dealt + 1 : null;
    },
    write: ({ season }, { loaded }) => {
      expectTypeOf(loaded).toEqualTypeOf<number | null>();
      return loaded ? [Season.patch({ id: season }).set({ dealt: loaded })] : [];
    },
    notify: (_, { loaded }) => (loaded ? { body: { number: loaded } } : null),
  });
  const gifts = (count: number, season: string) =>
    Array.from({ length: count }, () => ({ id: randomUUID(), season }));
  const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

  test("no stale decision: 30 gifts in six consumers at once get 20 different packs", async () => {
    const rules = { rates: [0.1, { rare: null }], name: "冬", bytes: Buffer.from("x") };
    const season = await addSeason(20, { tags: new Set(["b", "a"]), rules });
    const outcomes = await Promise.all(
      // The pauses of this world count as time but take none, so conflicts need more of it.
      upTo(6).map(() => world.consumer([gift], { milliseconds: 3_600_000 })(gifts(5, season))),
    );
    expect(Object.groupBy(summarizeOutcomes(outcomes.flat()), String)).toMatchObject({
      sent: { length: 20 },
      recorded: { length: 10 },
    });
    expect((await world.bodies()).map(({ number }) => number).toSorted((a, b) => a - b)).toEqual(
      upTo(20),
    );
    expect(await world.row(season)).toMatchObject({ dealt: 20 });
  });

  test("ten events that each read their own row take five calls", async () => {
    const seasons = await Promise.all(upTo(10).map(() => addSeason(1)));
    await world.consumer([gift])(seasons.flatMap((season) => gifts(1, season)));
    expect(world.gateway.counts()).toEqual({
      BatchGetItem: 2,
      TransactWriteItems: 1,
      PublishBatch: 1,
      BatchExecuteStatement: 1,
    });
  });

  test.each([
    ["a standard queue", {}, 19],
    ["a FIFO group", { groupId: "g" }, 10],
  ])(
    "ten events on one row run in their order, with no failed transaction: %s",
    async (_, options, expected) => {
      const batch = gifts(10, await addSeason(10));
      loads = 0;
      await world.consumer([gift])(batch, options);
      const numbers = new Map(
        (await world.bodies()).map(({ event_id, number }) => [event_id, number]),
      );
      expect(batch.map(({ id }) => numbers.get(id))).toEqual(upTo(10));
      expect([loads, world.gateway.counts().TransactWriteItems]).toEqual([expected, 10]);
    },
  );

  test("an event sees the rows of the events before it, and not of those after it", async () => {
    const resized = defineEvent({
      type: "resized",
      schema: z.object({ id: z.string(), season: z.string(), size: z.int() }),
      eventId: ({ id }) => id,
      write: ({ season, size }) => [Season.put({ id: season, dealt: 0, size })],
    });
    const season = randomUUID();
    const resize = (size: number) => ({ type: "resized", id: randomUUID(), season, size });
    const outcomes = await world.consumer([gift, resized])([
      resize(1),
      ...gifts(2, season),
      resize(5),
    ]);
    expect(summarizeOutcomes(outcomes)).toEqual(["recorded", "sent", "recorded", "recorded"]);
    expect(await world.row(season)).toMatchObject({ dealt: 0, size: 5 });
  });

  const Account = z.object({ n: z.number(), frozen: z.boolean().optional() });

  /**
   * Delivers one event. `between` runs after each of the first `times` loads, as another process would.
   *
   * @returns its outcome, and what each load has returned
   */
  async function interrupted<Loaded>(
    load: (get: Get) => Promise<Loaded>,
    write: (loaded: Loaded) => readonly WriteInput[],
    between: () => Promise<unknown> = async () => undefined,
    times = 1,
  ) {
    const seen: Loaded[] = [];
    const event = defineEvent({
      type: "t",
      schema: z.object({ id: z.string() }),
      eventId: ({ id }) => id,
      async load(_, { get }) {
        const loaded = await load(get);
        if (seen.push(loaded) <= times) await asAnotherProgram(between);
        return { loaded };
      },
      write: (_, context) => write(context.loaded.loaded),
    });
    const outcomes = await world.consumer([event])([{ id: randomUUID() }]);
    return { seen, outcome: summarizeOutcomes(outcomes)[0], text: JSON.stringify(outcomes) };
  }

  describe("an event is loaded again if its row", () => {
    const writes = {
      "no write": () => [],
      "a put": (pk: string) => [{ Put: { TableName: "Rows", Item: { pk, n: 9 } } }],
      "a delete": (pk: string) => [{ Delete: { TableName: "Rows", Key: { pk } } }],
      // Without parentheses around it, OR would switch the guard off.
      "a condition with OR": (pk: string) => [
        {
          ConditionCheck: {
            TableName: "Rows",
            Key: { pk },
            ConditionExpression: "(attribute_exists(pk)) OR (attribute_not_exists(pk))",
          },
        },
      ],
    };
    const changes = {
      "is changed": [{ n: 1 }, { n: 2 }],
      "is created": [null, { n: 1 }],
      "is deleted": [{ n: 1 }, null],
      "gains an attribute": [{ n: 1 }, { n: 1, frozen: true }],
      "loses an attribute": [{ n: 1, frozen: true }, { n: 1 }],
    };
    describe.each(Object.entries(changes))("%s", (_, [first, second]) => {
      test.each(Object.entries(writes))("with %s", async (_, write) => {
        const pk = randomUUID();
        if (first) await world.put({ pk, ...first });
        const change = () =>
          second ? world.put({ pk, ...second }) : world.rows.delete("Rows", { pk });
        expect(
          await interrupted(
            (get) => get("Rows", { pk }, Account),
            () => write(pk),
            change,
          ),
        ).toMatchObject({ seen: [first, second], outcome: "recorded" });
      });
    });

    test("gains an attribute of its entity that has another name in the table", async () => {
      const id = await addSeason(1);
      const close = () => world.put({ pk: id, id, dealt: 0, size: 1, is_closed: true });
      const { seen } = await interrupted(
        (get) => get(Season, { id }),
        () => [],
        close,
      );
      expect(seen.map((season) => season?.closed)).toEqual([undefined, true]);
    });

    test("has changed so that the app's own condition fails too", async () => {
      const id = await addSeason(1);
      const result = await interrupted(
        (get) => get(Season, { id }),
        (season) => [
          check(Season, { id }).where(({ size }, { eq }) => eq(size, season?.size ?? 0)),
        ],
        () => world.put({ pk: id, id, dealt: 0, size: 2 }),
      );
      expect(result.outcome).toBe("recorded");
    });

    test("did not fit another row, because they were read at different moments", async () => {
      const [a, b] = [await addSeason(1), await addSeason(1)];
      const move = () =>
        Promise.all([a, b].map((id) => world.put({ pk: id, id, dealt: 0, size: 2 })));
      const result = await interrupted(
        async (get) => {
          const first = await get(Season, { id: a });
          await asAnotherProgram(move);
          return first?.size === (await get(Season, { id: b }))?.size;
        },
        (fits) => (fits ? [] : expect.unreachable()),
      );
      expect(result).toMatchObject({ seen: [false, true], outcome: "recorded" });
    });
  });

  test("a row that always changes causes a retry, never a dead letter", async () => {
    const pk = randomUUID();
    let n = 0;
    const result = await interrupted(
      (get) => get("Rows", { pk }, Account),
      () => [],
      () => world.put({ pk, n: ++n }),
      Infinity,
    );
    expect(result.outcome).toBe("row_changed");
  });

  test("a row that always changes does not hold back the events of other rows", async () => {
    const [busy, quiet] = [await addSeason(9), await addSeason(9)];
    let size = 9;
    const stop = world.gateway.onCall(async ({ phase, operation }) => {
      if (phase === "request" && operation === "TransactWriteItems")
        await world.put({ pk: busy, id: busy, dealt: 0, size: ++size });
      return { kind: "pass" };
    });
    const deliver = world.consumer([gift], { milliseconds: 12_000 });
    const outcomes = await deliver([...gifts(2, busy), ...gifts(1, quiet)]).finally(stop);
    // The second is tried only if the time ends during a load of the first.
    const second = expect.stringMatching(/out_of_time|row_changed/);
    expect(summarizeOutcomes(outcomes)).toEqual(["row_changed", second, "sent"]);
  });

  describe("a refused event that reads two rows becomes a dead letter", () => {
    const refuse = () => expect.unreachable();

    test("after two loads if one key is random", async () => {
      const id = await addSeason(1);
      const load = (get: Get) =>
        Promise.all([get(Season, { id }), get(Season, { id: randomUUID() })]);
      expect(await interrupted(load, refuse)).toMatchObject({
        outcome: "definition_failed",
        seen: { length: 2 },
      });
    });

    test("after five loads if one row always changes", async () => {
      const [id, pk] = [await addSeason(1), randomUUID()];
      let n = 0;
      const load = (get: Get) => Promise.all([get(Season, { id }), get("Rows", { pk }, Account)]);
      expect(
        await interrupted(load, refuse, () => world.put({ pk, n: ++n }), Infinity),
      ).toMatchObject({
        outcome: "definition_failed",
        seen: { length: 5 },
      });
    });
  });

  test.each([
    [150, undefined, "recorded"],
    [151, undefined, "definition_failed"],
    [149, "attribute_exists(n)", "recorded"],
    [150, "attribute_exists(n)", "definition_failed"],
  ])("a row with %i attributes and the condition %s is %s", async (count, own, outcome) => {
    const pk = randomUUID();
    await world.put({ pk, n: 1, ...Object.fromEntries(upTo(count - 2).map((n) => [`a${n}`, n])) });
    const result = await interrupted(
      (get) => get("Rows", { pk }, z.object({})),
      () =>
        own
          ? [{ ConditionCheck: { TableName: "Rows", Key: { pk }, ConditionExpression: own } }]
          : [],
    );
    expect(result.outcome).toBe(outcome);
    expect(result.text.includes("300 operators")).toBe(outcome !== "recorded");
  });

  test("a guard leaves the placeholders of the write unchanged", async () => {
    const pk = randomUUID();
    await world.put({ pk, n: 10, views: 20, likes: 30 });
    const Update = {
      TableName: "Rows",
      Key: { pk },
      UpdateExpression: "ADD #__0 :__1, #__2 :__3",
      ExpressionAttributeNames: { "#__0": "views", "#__2": "shares" },
      ExpressionAttributeValues: { ":__1": 1, ":__3": 2 },
    };
    await interrupted(
      (get) => get("Rows", { pk }, Account),
      () => [{ Update }],
    );
    expect(await world.row(pk)).toEqual({ pk, n: 10, views: 21, likes: 30, shares: 2 });
  });

  describe("if the row is unchanged, the app's own condition has failed", () => {
    const never = (id: string) =>
      Season.patch({ id })
        .set({ dealt: 1 })
        .where(({ size }, { gt }) => gt(size, 5));
    test.each([
      ["business_conflict", never],
      // DynamoDB refuses a second pair of parentheses.
      [
        "business_conflict",
        (pk: string) => ({
          Delete: {
            TableName: "Rows",
            Key: { pk },
            ConditionExpression: "(attribute_not_exists(pk))",
          },
        }),
      ],
      ["superseded", (id: string) => unlessSuperseded(never(id))],
    ])("%s", async (outcome, write) => {
      const id = await addSeason(1, { tags: new Set(["b", "a"]), rules: { big: 2n ** 70n } });
      expect(
        await interrupted(
          (get) => get(Season, { id }),
          () => [write(id)],
        ),
      ).toMatchObject({ outcome, seen: { length: 1 } });
    });
  });

  describe("get", () => {
    const outcomeOf = (load: (get: Get) => Promise<unknown>) => interrupted(load, () => []);

    test("fails the event although load() catches its error", async () => {
      world.faults.add({
        match: (call) => call.body.includes("Rows"),
        fault: { kind: "refuse" },
      });
      const result = await outcomeOf((get) => get(Season, { id: "x" }).catch(() => null));
      expect(result.outcome).toBe("unavailable");
    });

    test("reads a row only once", async () => {
      const id = await addSeason(1);
      const twice = await outcomeOf(async (get) => [
        await get(Season, { id }),
        await get("Rows", { pk: id }, z.object({})),
      ]);
      expect(twice.outcome).toBe("recorded");
    });

    test("accepts wrapNumbers, and a loose schema that names an attribute", async () => {
      const pk = await addSeason(1);
      const schema = z.looseObject({ id: z.string() });
      const result = await outcomeOf((get) => get("Rows", { pk }, schema, { wrapNumbers: true }));
      expect(result.outcome).toBe("recorded");
    });

    test("refuses only the event whose key is invalid", async () => {
      const event = defineEvent({
        type: "t",
        schema: z.object({ id: z.string(), pk: z.union([z.string(), z.number()]) }),
        eventId: ({ id }) => id,
        load: ({ pk }, { get }) => get("Rows", { pk }, Account),
      });
      const outcomes = await world.consumer([event])(
        ["a", 5, "b"].map((pk) => ({ id: randomUUID(), pk })),
      );
      expect(summarizeOutcomes(outcomes)).toEqual(["recorded", "definition_failed", "recorded"]);
    });

    test.each<[string, (get: Get) => Promise<unknown>, string, string]>([
      [
        "without a schema",
        (get) => Object(get)("Rows", { pk: "a" }),
        "definition_failed",
        "a key and a schema",
      ],
      [
        "with an unknown option",
        (get) => get("Rows", { pk: "a" }, Account, Object({ wrapNumber: true })),
        "definition_failed",
        "wrapNumber (did you mean wrapNumbers?)",
      ],
      [
        "with a schema that names no attribute",
        async (get) => get("Rows", { pk: await addSeason(1) }, z.record(z.string(), z.unknown())),
        "definition_failed",
        "names no attribute",
      ],
      [
        "without await",
        async (get) => [get(Season, { id: "a" }), await get(Season, { id: "b" })],
        "definition_failed",
        "did not await a get()",
      ],
      [
        "in forEach",
        async (get) => ["a"].forEach(async (id) => void (await get(Season, { id }))),
        "definition_failed",
        "did not await a get()",
      ],
      ["without its key", (get) => get(Season, Object({})), "definition_failed", "load() failed"],
      [
        "from a table that is not linked",
        (get) => get("Other", { pk: "a" }, Account),
        "unavailable",
        "Other exists and is in tables",
      ],
      [
        "of 100 rows",
        (get) => Promise.all(upTo(100).map((n) => get(Season, { id: `${n}` }))),
        "definition_failed",
        "100 rows that it reads or writes; the limit is 99",
      ],
      [
        "of a row that the schema refuses",
        async (get) => get("Rows", { pk: await addSeason(1) }, Account).catch(() => null),
        "load_failed",
        "n: expected a number, got nothing",
      ],
      [
        "of a row with 300 attributes",
        async (get) =>
          get(Season, {
            id: await addSeason(1, Object.fromEntries(upTo(300).map((n) => [`a${n}`, n]))),
          }),
        "definition_failed",
        "too many attributes for get()",
      ],
    ])("%s says why it fails", async (_, load, outcome, text) => {
      expect(await outcomeOf(load)).toMatchObject({
        outcome,
        text: expect.stringContaining(text),
      });
    });
  });
});
