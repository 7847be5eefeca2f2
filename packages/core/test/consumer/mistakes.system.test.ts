import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { createRegistry, defineEvent, unlessSuperseded } from "@todoke/core/definition/event";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { startLoadWorld, summarizeOutcomes } from "@todoke/testing/load-world";
import { useWorld } from "@todoke/testing/use-world";
import { Entity } from "electrodb";
import { describe, expect, test, vi } from "vitest";
import * as z from "zod";

const tables = { Rows: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } } as const;

const createEntity = (client?: object) =>
  new Entity(
    {
      model: { service: "shop", entity: "balance", version: "1" },
      attributes: { id: { type: "string", required: true }, yen: { type: "number" } },
      indexes: { byId: { pk: { field: "pk", composite: ["id"], casing: "none" } } },
    },
    { table: "Rows", ...(client && { client: client as never }) },
  );
const Balance = createEntity();
const keyOf = (id: string) => ({ pk: `$shop$balance_1#id_${id}` });

const schema = z.object({ id: z.string(), yen: z.int() });
type Payment = z.infer<typeof schema>;
const add = ({ id, yen }: Payment, entity = Balance) => entity.update({ id }).add({ yen });

/** A function that starts work, does not await it, and returns `result`. */
const starting = (work: (payment: Payment) => unknown, result: unknown) => (payment: Payment) => {
  work(payment);
  return result;
};

const RIGHT = {
  type: "order.paid",
  schema,
  eventId: ({ id }: Payment) => `paid/${id}`,
  write: (payment: Payment) => [add(payment)],
  notify: ({ yen }: Payment) => ({ body: { yen } }),
};
const define = (changes: object = {}) => defineEvent({ ...RIGHT, ...changes });

describe.each([false, true])("a mistake, with fifo: %s,", (fifo) => {
  let deployed = createRegistry([define()]);
  const deploy = (changes?: object, options?: object) => {
    deployed = createRegistry([define(changes)], options);
  };
  const registry = new Proxy(deployed, { get: (_, name) => Reflect.get(deployed, name) });
  const world = useWorld(() => startDeadLetterWorld({ fifo, tables, registry }));
  const go = (payment: Payment) => add(payment, createEntity(world.direct)).go();

  const mistakes: Record<string, [cause: string, changes: object, options?: object]> = {
    "write returns nothing": ["returned nothing", { write: (paid: Payment) => void add(paid) }],
    "a random id": ["another id each time", { eventId: () => randomUUID() }],
    "today in the id": [
      "another id each time",
      { eventId: ({ id }: Payment) => `${id}/${new Date().getDate()}` },
    ],
    "a missing part of the id": ["a part of it is missing", { eventId: () => `paid/${undefined}` }],
    "an empty identity": ["only missing fields", { identity: () => ({ amount: undefined }) }],
    "content beside body": ["not be published: yen", { notify: ({ yen }: Payment) => ({ yen }) }],
    "NaN in body": ["is NaN", { notify: () => ({ body: { yen: Number.NaN } }) }],
    "an async ignore": ["not a boolean", {}, { ignore: async () => false }],
    "a wildcard hides its type": ['"paid" is', { type: "paid" }, { ignore: ["order.*"] }],
    "unlessSuperseded without a condition": [
      "no condition",
      { write: (paid: Payment) => [unlessSuperseded(add(paid))] },
    ],
    "go() in write": ["write() failed: It writes to DynamoDB", { write: starting(go, []) }],
    "go() as a write": ["A write is a promise", { write: (paid: Payment) => [go(paid)] }],
    "go() without a client": [
      "write() failed: It writes to DynamoDB",
      { write: starting((paid) => add(paid).go(), []) },
    ],
    "a caught go() without a client": [
      "write() failed: It writes to DynamoDB",
      {
        write: starting(
          (paid) =>
            add(paid)
              .go()
              .catch(() => null),
          [],
        ),
      },
    ],
    "a delayed go() in notify": [
      "notify() failed: It writes to DynamoDB",
      { notify: starting((paid) => wait(20).then(() => go(paid)), null) },
    ],
    "a caught go() in load": [
      "load() failed: It writes to DynamoDB",
      { load: (paid: Payment) => go(paid).catch(() => null) },
    ],
    "go() without await in load": [
      "load() failed: It writes to DynamoDB",
      { load: (paid: Payment) => void go(paid) },
    ],
  };

  test.each(Object.keys(mistakes))(
    "%s, is a dead letter without a receipt, and after the fix one redrive applies it once",
    async (name) => {
      const [cause, changes, options] = mistakes[name] ?? [];
      const id = randomUUID();
      const message = { type: "order.paid", data: { id, yen: 500 } };
      deploy(changes, options);
      const outcomes = (await world.process(message, message)).map(({ outcome }) => outcome);
      const deadLetter = { kind: "dead-lettered", detail: expect.stringContaining(cause ?? "") };
      expect(outcomes).toMatchObject([deadLetter, deadLetter]);
      expect(await world.rows.inbox(receiptKey(`paid/${id}`))).toBeUndefined();
      expect(await world.rows.get("Rows", keyOf(id))).toBeUndefined();
      expect(await world.published()).toEqual([]);

      deploy();
      const message_ids = (await world.list()).map(({ message_id }) => message_id);
      await world.job("dead_letters.redrive", { message_ids });
      await world.process(message);
      expect(await world.list()).toEqual([]);
      expect(await world.rows.get("Rows", keyOf(id))).toMatchObject({ yen: 500 });
      expect(await world.published()).toHaveLength(1);
    },
  );

  // The others change the id or the type, so their copy is another event.
  const withSameId = Object.keys(mistakes).filter((name) => !/\bid$|wildcard/.test(name));
  test.each(withSameId)("%s, leaves the copy of a recorded event a duplicate", async (name) => {
    const [, changes, options] = mistakes[name] ?? [];
    const id = randomUUID();
    const message = { type: "order.paid", data: { id, yen: 500 } };
    deploy();
    await world.process(message);
    deploy(changes, options);
    expect(await world.process(message)).toMatchObject([{ outcome: { kind: "skipped" } }]);
    expect(await world.rows.get("Rows", keyOf(id))).toMatchObject({ yen: 500 });
  });
});

describe("work that a definition starts", () => {
  const world = useWorld(startLoadWorld);
  const deliver = async (changes: object, id: string) =>
    summarizeOutcomes(await world.consumer([define(changes)])([{ id, yen: 500 }]));

  test.each([
    ["a read with its own client", () => createEntity(world.direct).get({ id: "a" }).go()],
    ["a logger", () => wait(5)],
    ["a failure that the app catches", () => Promise.reject(new Error("down")).catch(() => {})],
    ["a promise that never settles", () => new Promise(() => {})],
  ])("is not refused if it is %s", async (id, start) => {
    const write = starting(start, []);
    expect(await deliver({ write }, id)).toEqual(["sent"]);
    expect(world.warnings).toEqual([]);
  });

  test("may write after its event was accepted, and gets a warning", async () => {
    const go = (paid: Payment) => add(paid, createEntity(world.direct)).go();
    const write = starting((paid) => setTimeout(go, 20, paid), []);
    expect(await deliver({ write }, "late")).toEqual(["sent"]);
    await vi.waitFor(async () =>
      expect(await world.row(keyOf("late").pk)).toMatchObject({ yen: 500 }),
    );
    expect(world.warnings).toEqual([expect.stringContaining("write() has started a write")]);
  });

  test("cannot write after its event was refused, because a redrive would repeat that", async () => {
    const failure = Promise.withResolvers();
    const go = (paid: Payment) => add(paid, createEntity(world.direct)).go();
    const write = (paid: Payment) =>
      void setTimeout(() => go(paid).then(failure.reject, failure.resolve), 20);
    expect(await deliver({ write }, "refused")).toEqual(["definition_failed"]);
    await failure.promise;
    expect(await world.row(keyOf("refused").pk)).toBeUndefined();
  });

  test("cannot write later from load if write is refused", async () => {
    const failure = Promise.withResolvers();
    const go = (paid: Payment) => add(paid, createEntity(world.direct)).go();
    const load = (paid: Payment) =>
      void setTimeout(() => go(paid).then(failure.reject, failure.resolve), 20);
    expect(await deliver({ load, write() {} }, "loaded")).toEqual(["definition_failed"]);
    await failure.promise;
    expect(await world.row(keyOf("loaded").pk)).toBeUndefined();
  });

  test("is awaited for half a second only once, so that a slow logger does not delay each event", async () => {
    const timers = vi.spyOn(globalThis, "setTimeout");
    const consume = world.consumer([define({ write: starting(() => new Promise(() => {}), []) })]);
    for (const id of ["slow-1", "slow-2", "slow-3"]) await consume([{ id, yen: 1 }]);
    const waits = timers.mock.calls.filter(([, milliseconds]) => milliseconds === 500);
    timers.mockRestore();
    expect(waits).toHaveLength(1);
  });
});

describe("a key that is built from recordedAt", () => {
  const world = useWorld(startLoadWorld);
  const payments = (name: string, count: number) =>
    Array.from({ length: count }, (_, yen) => ({ id: `${name}-${yen}`, yen }));
  const Entry = new Entity(
    {
      model: { service: "shop", entity: "entry", version: "1" },
      attributes: { pk: { type: "string" }, id: { type: "string" }, at: { type: "string" } },
      indexes: { byKey: { pk: { field: "pk", composite: ["pk"] } } },
    },
    { table: "Rows" },
  );
  const put = (pk: string, { id }: Payment, at: string) => [Entry.put({ pk, id, at })];
  type Context = { recordedAt: string; loaded: string };
  const definitions = {
    text: {
      write: (paid: Payment, { recordedAt }: Context) =>
        put(`text#${recordedAt}`, paid, recordedAt),
    },
    number: {
      write: (paid: Payment, { recordedAt }: Context) =>
        put(`number#${Date.parse(recordedAt)}`, paid, recordedAt),
    },
    seconds: {
      write: (paid: Payment, { recordedAt }: Context) =>
        put(`seconds#${(Date.parse(recordedAt) / 1_000).toFixed(3)}`, paid, recordedAt),
    },
    digits: {
      write: (paid: Payment, { recordedAt }: Context) =>
        put(`digits#${recordedAt.replace(/\D/g, "")}`, paid, recordedAt),
    },
    loaded: {
      load: (_: Payment, { recordedAt }: Context) => recordedAt,
      write: (paid: Payment, { loaded }: Context) => put(`loaded#${loaded}`, paid, loaded),
    },
  };
  const readRows = async (name: string) =>
    (await world.rows.all("Rows")).filter(({ pk }) => String(pk).startsWith(`${name}#`));

  test.each(Object.entries(definitions))(
    "as %s, gives each event its own row",
    async (name, changes) => {
      const deliver = world.consumer([define(changes)]);
      expect(summarizeOutcomes(await deliver(payments(name, 10)))).toEqual(Array(10).fill("sent"));

      // Another batch has the same time. Its redelivery has a later one.
      const other = [{ id: `${name}-other`, yen: 1 }];
      expect(summarizeOutcomes(await deliver(other))).toEqual(["transaction_conflict"]);
      world.time.now += 1_000;
      expect(summarizeOutcomes(await deliver(other))).toEqual(["sent"]);

      const rows = await readRows(name);
      expect(new Set(rows.map(({ id }) => id)).size).toBe(11);
      for (const { id, at } of rows)
        expect(await world.rows.inbox(`paid/${id}`)).toMatchObject({ recorded_at: at });
    },
  );

  test.each(["aab", "aaB", "AAb", "aAb", "AaAbB", "AABBaab"])(
    "never gives a later event of a FIFO group an earlier time: %s, with load in capitals",
    async (letters) => {
      const name = randomUUID();
      const write = (paid: Payment, { recordedAt }: Context) =>
        put(`${name}#${paid.yen}#${recordedAt}`, paid, recordedAt);
      const deliver = world.consumer([
        define({ write }),
        define({ type: "loading", write, load: () => null }),
      ]);
      // The same letter wants the same row.
      const events = [...letters].map((letter, index) => ({
        type: /[A-Z]/.test(letter) ? "loading" : "order.paid",
        data: { id: `${name}-${index}`, yen: letter.toLowerCase().charCodeAt(0) },
      }));
      for (let rest = events; rest.length > 0; world.time.now += 1_000) {
        const outcomes = summarizeOutcomes(await deliver(rest, { groupId: "g" }));
        expect(outcomes[0]).toBe("sent");
        rest = rest.filter((_, index) => outcomes[index] !== "sent");
      }
      const rows = await world.rows.all("Rows");
      const times = events.map(({ data }) => rows.find(({ id }) => id === data.id)?.at);
      expect(times).toEqual(times.filter(Boolean).toSorted());
    },
  );

  test("keeps the batch's time if it differs for each event", async () => {
    const write = (paid: Payment, { recordedAt }: Context) =>
      put(`own#${recordedAt}#${paid.yen}`, paid, recordedAt);
    await world.consumer([define({ write })])(payments("own", 3));
    const at = new Date(world.time.now).toISOString();
    expect(await readRows("own")).toMatchObject([{ at }, { at }, { at }]);
  });
});
