import {
  check,
  defineEvent,
  type EventType,
  GiveUp,
  NotYet,
  unlessSuperseded,
  type WriteInput,
} from "@todoke/core";
import { Entity } from "electrodb";
import { describe, expect, expectTypeOf, test, vi } from "vitest";
import * as z from "zod";
import { type TryEventOptions, tryConsumer, tryEvent } from "./try-event.ts";

const Seat = new Entity(
  {
    model: { service: "hall", entity: "seat", version: "1" },
    attributes: {
      hall: { type: "string", required: true },
      seat: { type: "number", required: true },
      guest: { type: "string" },
    },
    indexes: {
      byHall: {
        pk: { field: "hall", composite: ["hall"] },
        sk: { field: "seat", composite: ["seat"] },
      },
    },
  },
  { table: "Seats" },
);
const seat = { hall: "a", seat: 1 };

const booked = defineEvent({
  type: "booked",
  schema: z.object({
    how: z.enum(["create", "patch", "delete", "ifFree"]).default("create"),
    hall: z.string().default("a"),
    guest: z.string().default("Sato"),
    text: z.string().default("booked"),
  }),
  eventId: (_, { id }) => id ?? "b-1",
  write: ({ how, hall, guest }) => [
    {
      create: () => Seat.create({ ...seat, hall, guest }),
      patch: () => Seat.patch(seat).set({ guest }),
      delete: () => Seat.delete(seat),
      ifFree: () => unlessSuperseded(Seat.create({ ...seat, guest })),
    }[how](),
  ],
  notify: ({ text }, { recordedAt, message }) => ({
    subject: recordedAt,
    body: text,
    attributes: message.attributes,
  }),
});

describe("tryEvent", { timeout: 60_000 }, () => {
  test("refuses an update that the local system and DynamoDB refuse", async () => {
    const Update = {
      TableName: "Seats",
      Key: seat,
      UpdateExpression: "SET hall = :hall",
      ExpressionAttributeValues: { ":hall": "b" },
    };
    const moved = defineEvent({
      type: "moved",
      schema: z.object({}),
      eventId: () => "m-1",
      write: () => [{ Update }],
    });
    await expect(tryEvent(moved, {})).rejects.toMatchObject({
      reason: "write_refused",
      message: expect.stringContaining("Cannot update attribute hall"),
    });
  });

  const taken = { ...seat, guest: "Ito" };
  const served = {
    type: "served",
    schema: z.object({ guest: z.string() }),
    eventId: () => "s-1",
    notify: () => ({}),
  };

  test.each(["check()", "commit()", "unlessSuperseded"])(
    "a check leaves its row as it is: %s",
    async (form) => {
      const event = defineEvent({
        ...served,
        write({ guest }) {
          const write = check(Seat, seat).where((row, { eq }) => eq(row.guest, guest));
          return [
            form === "check()"
              ? write
              : form === "commit()"
                ? write.commit()
                : unlessSuperseded(write),
          ];
        },
      });
      const serve = (guest: string) => tryEvent(event, { guest }, { rows: [Seat.put(taken)] });
      expect(await serve("Ito")).toMatchObject({
        outcome: "recorded",
        rows: [taken],
        warnings: [],
      });
      expect(await serve("Abe").catch((error) => error)).toMatchObject({
        rows: [taken],
        ...(form === "unlessSuperseded"
          ? { outcome: "superseded" }
          : { reason: "business_conflict" }),
      });
    },
  );

  test("takes DynamoDB's own items, and returns warnings", async () => {
    using stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    const TableName = "Drinks";
    const event = defineEvent({
      ...served,
      write: ({ guest }) => [
        { Put: { TableName, Item: { pk: "tea", guests: new Set([guest]) } } },
        {
          Update: {
            TableName,
            Key: { pk: "all" },
            UpdateExpression: "ADD cups :one",
            ExpressionAttributeValues: { ":one": 1 },
          },
        },
      ],
      notify: () => ({ body: { drops: 2 ** 60 } }),
    });
    const { rows, warnings } = await tryEvent(event, { guest: "Ito" }, { deliveries: 2 });
    expect(rows).toEqual([
      { pk: "tea", guests: new Set(["Ito"]) },
      { pk: "all", cups: 1 },
    ]);
    expect(stderr).toHaveBeenCalledWith(`Todoke warning: ${warnings[0]} [number_read_as_bigint]\n`);
    expect(warnings).toEqual([
      expect.stringMatching(
        /^served: "drops" in body is a number beyond.*try-event.test.ts:\d+\)$/,
      ),
    ]);
  });

  test("returns the stored rows and the notification", async () => {
    const options = { now: new Date(0), envelope: { id: "e-7" }, attributes: { shop: "s" } };
    expect(await tryEvent(booked, {}, options)).toEqual({
      outcome: "recorded",
      eventId: "e-7",
      eventType: "booked",
      rows: [{ hall: "a", seat: 1, guest: "Sato" }],
      notification: {
        subject: "1970-01-01T00:00:00.000Z",
        body: "booked",
        attributes: { shop: "s", event_id: "e-7", event_type: "booked" },
      },
    });
  });

  test("calls at the same time share no rows", async () => {
    const results = await Promise.all([
      tryEvent(booked, { how: "delete" }, { rows: [Seat.put(taken)] }),
      tryEvent(booked, { how: "ifFree" }, { rows: [Seat.put(taken)] }),
      tryEvent(booked, {}, { deliveries: 2 }),
    ]);
    expect(results).toMatchObject([
      { outcome: "recorded", rows: [] },
      { outcome: "superseded", rows: [taken] },
      { outcome: "duplicate", rows: [{ guest: "Sato" }] },
    ]);
  });

  test.each<[string, string, unknown, TryEventOptions]>([
    ["a payload that is a text", "schema_failed", "text", {}],
    ["an empty id", "invalid_event_id", {}, { envelope: { id: "" } }],
    ["an emoji in an attribute", "notification_refused", {}, { attributes: { a: "🍵" } }],
    [
      "a small topic",
      "notification_too_large",
      { text: "x".repeat(2_000) },
      { maximumMessageSize: 2_000 },
    ],
    ["a large row", "row_too_large", { guest: "x".repeat(410_000) }, {}],
    ["a missing row", "row_missing", { how: "patch" }, {}],
    ["an existing row", "business_conflict", {}, { rows: [Seat.put(taken)] }],
    ["other content", "payload_mismatch", {}, { before: [{ guest: "Ito" }] }],
    ["a key that is too long", "write_refused", { hall: "x".repeat(2_049) }, {}],
    [
      "a key that the table does not have",
      "write_refused",
      {},
      { tables: { Seats: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } } },
    ],
  ])("rejects for %s: %s", async (_, reason, payload, options) => {
    await expect(tryEvent(booked, payload, options)).rejects.toMatchObject({ reason });
  });
});

describe("an event that would be superseded", { timeout: 60_000 }, () => {
  const Account = new Entity(
    {
      model: { service: "bank", entity: "account", version: "1" },
      attributes: {
        id: { type: "string", required: true },
        at: { type: "number" },
        yen: { type: "number" },
        branch: { type: "string" },
        clerk: { type: "string" },
      },
      indexes: {
        byId: { pk: { field: "pk", composite: ["id"] } },
        byBranch: {
          index: "byBranch",
          pk: { field: "branchKey", composite: ["branch"] },
          sk: { field: "clerkKey", composite: ["clerk"] },
        },
      },
    },
    { table: "Accounts" },
  );
  const [key, sum] = [{ id: "a" }, { id: "sum" }];
  const patch = (at: number) => Account.patch(key).set({ at });
  const ifNewer = (at: number, write = patch(at)) =>
    unlessSuperseded(write.where((row, { lt }) => lt(row.at, at)));
  /** The stored row has the time 2. */
  const deliver = (writes: readonly WriteInput[], ...rows: WriteInput[]) =>
    tryEvent(
      defineEvent({
        type: "paid",
        schema: z.object({}),
        eventId: () => "p-1",
        write: () => writes,
      }),
      {},
      { rows: [Account.put({ ...key, at: 2, yen: 100, branch: "kobe", clerk: "Ito" }), ...rows] },
    ).catch((error: unknown) => error);

  const lostAmount = { reason: "definition_failed", detail: expect.stringContaining("an amount") };
  const otherBranch = {
    reason: "business_conflict",
    detail: expect.stringContaining("another branch"),
  };

  test.each<[string, WriteInput[], object]>([
    ["adds an amount", [ifNewer(1, patch(1).add({ yen: 5 }))], lostAmount],
    ["subtracts an amount", [ifNewer(1, patch(1).subtract({ yen: 5 }))], lostAmount],
    [
      "adds an amount to another row",
      [ifNewer(1), Account.update(sum).add({ yen: 5 })],
      lostAmount,
    ],
    [
      "states another value in composite()",
      [ifNewer(3, patch(3).composite({ branch: "nara" }))],
      otherBranch,
    ],
    [
      "states another value in the last part of composite(), without where()",
      [unlessSuperseded(patch(3).composite({ branch: "kobe", clerk: "Abe" }))],
      { reason: "business_conflict" },
    ],
  ])("is refused if it %s", async (_, writes, refusal) => {
    expect(await deliver(writes)).toMatchObject({ ...refusal, rows: [{ at: 2, yen: 100 }] });
  });

  const deliverWith = (UpdateExpression: string) => {
    const Update = {
      TableName: "Accounts",
      Key: { pk: "sum" },
      UpdateExpression,
      ...(UpdateExpression.includes(":n") && { ExpressionAttributeValues: { ":n": 5 } }),
    };
    const stored = { Put: { TableName: "Accounts", Item: { pk: "sum", yen: 0, price: 2 } } };
    return deliver([ifNewer(1), { Update }], stored);
  };

  test.each([
    "ADD yen :n",
    "ADD yen:n",
    "SET yen = yen-:n",
    "SET yen = :n + yen",
    "SET yen = yen + price",
    "SET a = :n, yen = if_not_exists(yen, :n) + price REMOVE b",
  ])("is refused if it has the expression %s", async (expression) => {
    expect(await deliverWith(expression)).toMatchObject(lostAmount);
  });

  test.each(["SET yen = :n + :n", "SET yen = price + :n", "SET yen = if_not_exists(yen, :n)"])(
    "is superseded if it has the expression %s",
    async (expression) => {
      expect(await deliverWith(expression)).toMatchObject({ outcome: "superseded" });
    },
  );

  test("may compare an attribute of composite() in where() too", async () => {
    const write = patch(3).set({ clerk: "Abe" }).composite({ branch: "kobe" });
    expect(
      await deliver([unlessSuperseded(write.where((row, { eq }) => eq(row.branch, "kobe")))]),
    ).toMatchObject({ outcome: "recorded" });
  });

  test.each<[string, WriteInput]>([
    ["adds 0", ifNewer(1, patch(1).add({ yen: 0 }))],
    ["sets a number", ifNewer(1, patch(1).set({ yen: 5 }))],
    ["states the stored value in composite()", ifNewer(1, patch(1).composite({ branch: "kobe" }))],
    [
      "compares a part of an index key in a single where()",
      unlessSuperseded(patch(3).where((row, { eq }) => eq(row.branch, "nara"))),
    ],
  ])("is superseded if it %s", async (_, write) => {
    expect(await deliver([write])).toMatchObject({ outcome: "superseded" });
  });

  test("is recorded with its amount if it arrives in order", async () => {
    expect(await deliver([ifNewer(3, patch(3).add({ yen: 5 }))])).toMatchObject({
      outcome: "recorded",
      rows: [{ at: 3, yen: 105 }],
    });
  });
});

describe("tryEvent with load", { timeout: 60_000 }, () => {
  const moved = defineEvent({
    type: "moved",
    schema: z.object({ id: z.string(), guest: z.string() }),
    eventId: ({ id }) => id,
    async load({ guest }, { get }) {
      if (guest === "failing") throw new Error("down");
      const row = await get(Seat, seat);
      if (!row) throw new NotYet("No seat");
      return row.guest;
    },
    write: ({ guest }) => [Seat.patch(seat).set({ guest })],
    notify: ({ guest }, { loaded }) =>
      loaded === guest ? null : { body: `${loaded} to ${guest}` },
  });
  const rows = [Seat.put({ ...seat, guest: "Ito" })];

  test("it reads the given rows and those of earlier events, and a duplicate has the first notification", async () => {
    const options = { rows, before: [{ id: "1", guest: "Sato" }], deliveries: 2 };
    expect(await tryEvent(moved, { id: "2", guest: "Abe" }, options)).toMatchObject({
      outcome: "duplicate",
      rows: [{ guest: "Abe" }],
      notification: { body: "Sato to Abe" },
    });
  });

  test("no notification is null, and only then can the type be null", async () => {
    const { outcome, notification } = await tryEvent(moved, { id: "1", guest: "Ito" }, { rows });
    expect([outcome, notification]).toEqual(["recorded", null]);
    expectTypeOf(notification).toBeNullable();
    expectTypeOf<
      Awaited<ReturnType<typeof tryEvent<typeof booked>>>["notification"]
    >().not.toBeNullable();
    expectTypeOf<
      Awaited<ReturnType<typeof tryEvent<EventType>>>["notification"]
    >().not.toBeNullable();
  });

  test("NotYet is refused at once, and a failing load() throws its error", async () => {
    await expect(tryEvent(moved, { id: "1", guest: "Ito" })).rejects.toMatchObject({
      reason: "not_yet",
      detail: expect.stringContaining("No seat"),
    });
    await expect(tryEvent(moved, { id: "1", guest: "failing" })).rejects.toThrow(
      /would retry .* down/,
    );
  });
});

describe("what the app's code throws", { timeout: 60_000 }, () => {
  const plain = { type: "paid", schema: z.object({}), eventId: () => "p-1" };
  const failingIn = (place: string, error: unknown) => {
    const fail = (): never => {
      throw error;
    };
    const isOfConsumer = ["decode", "split", "overrideType", "typeOf", "ignore"].includes(place);
    const changes = { [place]: place === "schema" ? z.object({}).transform(fail) : fail };
    const event = defineEvent({ ...plain, ...(!isOfConsumer && changes) });
    const body = { decode: "a=1", typeOf: { a: 1 } }[place] ?? { type: "paid", data: {} };
    return tryConsumer({ events: [event], ...(isOfConsumer && changes) }, [{ body }]);
  };

  test.each<[string, unknown]>([
    ..."decode split overrideType typeOf ignore schema eventId identity load notify write"
      .split(" ")
      .map((place): [string, unknown] => [place, new GiveUp("Sold out")]),
    ["load", new NotYet("No order")],
    ["write", new TypeError("A bug")],
    ["write", "not an Error"],
  ])("is in event.thrown: %s, %s", async (place, error) => {
    const [event] = (await failingIn(place, error)).events;
    expect(event?.outcome === "refused" && event.thrown?.error).toBe(error);
    expect(Object.keys(event ?? {})).toEqual(["outcome", "reason", "detail"]);
  });

  test("is the cause if the call rejects", async () => {
    for (const cause of [new GiveUp("Sold out"), new Error("An outage")]) {
      const event = defineEvent({ ...plain, load: () => Promise.reject(cause) });
      expect(await tryEvent(event, {}).catch((error: Error) => error.cause)).toBe(cause);
    }
  });
});
