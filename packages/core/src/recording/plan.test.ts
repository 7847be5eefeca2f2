import { Entity } from "electrodb";
import { expect, test } from "vitest";
import { ACTION, type BusinessWrite } from "../definition/business-write.ts";
import type { NewRow } from "../inbox/entity.ts";
import { bytesOf, planWrites } from "./plan.ts";

const Visit = new Entity(
  {
    model: { service: "shop", entity: "visit", version: "1" },
    attributes: {
      customerId: { type: "string" },
      at: { type: "string" },
      eventId: { type: "string" },
    },
    indexes: {
      byCustomer: {
        pk: { field: "pk", composite: ["customerId"] },
        sk: { field: "sk", composite: ["at"] },
      },
    },
  },
  { table: "Visits" },
);

const row: NewRow = {
  event_id: "e-1",
  event_type: "visited",
  fingerprint: "f",
  notification: { body: "{}" },
  recorded_at: "2026-05-20T00:00:00.000Z",
  attempts: 1,
  status: "pending",
  shard: "00",
};

/** `Visits` is not listed, like a table that is only linked. */
const tableKeys = { Seats: ["hall", "seat"] };
const plan = (...writes: readonly BusinessWrite[]) =>
  planWrites(row, writes, false, { tableName: "Inbox", tableKeys });

const putSeat = (hall: unknown, seat: unknown, note = ""): BusinessWrite => ({
  params: () => ({ TableName: "Seats", Item: { hall, seat, note } }),
});
const deleteSeat = (hall: unknown, seat: unknown): BusinessWrite => ({
  params: () => ({ TableName: "Seats", Key: { seat, hall }, [ACTION]: "Delete" }),
});
const visit = { customerId: "c-7", at: "monday" };
const accepted = { receipt: "included", keep: false };
const twice = (name: string) => ({
  reason: "definition_failed",
  detail: expect.stringContaining(`writes one row twice: ${name}`),
  quoted: expect.any(Array),
});

test("a get() is refused, although it has the parameters of a delete()", () => {
  expect(plan(Visit.delete(visit))).toHaveProperty("writes.2.item.Delete");
  expect(() => plan(Visit.get(visit))).toThrow("is a get()");
});

test("keys that are equal only when joined belong to different rows", () => {
  expect(plan(putSeat("a", "b c"), putSeat("a b", "c"))).toMatchObject(accepted);
  expect(plan(deleteSeat("a", "b c"), deleteSeat("a b", "c"))).toMatchObject(accepted);
});

test("two puts with the same condition can write different rows", () => {
  const put = (at: string) =>
    Visit.put({ ...visit, at }).where((is, { notExists }) => notExists(is.eventId));
  expect(plan(put("monday"), put("friday"))).toMatchObject(accepted);
});

test("a row that is written twice is named, by the table's key schema", () => {
  expect(plan(putSeat("A", "12", "x"), putSeat("A", "12", "y"))).toEqual(
    twice('table Seats, hall "A", seat "12"'),
  );
  expect(plan(putSeat(Buffer.of(1), 2), deleteSeat(Uint8Array.of(1), 2n))).toEqual(
    twice("table Seats"),
  );
});

test("the entity gives the key of a table that is not listed", () => {
  expect(plan(Visit.put(visit), Visit.update(visit).set({ eventId: "e-1" }))).toEqual(
    twice('table Visits, pk "$shop#customerid_c-7", sk "$visit_1#at_monday"'),
  );
});

test("an event that fills its transaction keeps its inbox row instead of a receipt", () => {
  const seats = (count: number, note = "") =>
    Array.from({ length: count }, (_, seat) => putSeat("A", seat, note));
  expect(plan(...seats(98))).toMatchObject(accepted);
  expect(plan(...seats(99))).toMatchObject({ receipt: "no-room", keep: true });
  // The sweeper reads it from the row. Without it, the only proof of the event would expire.
  expect(plan(...seats(99))).toHaveProperty("writes.0.item.Put.Item.keep", { BOOL: true });
  expect(plan(...seats(100))).toMatchObject({
    reason: "definition_failed",
    detail: "The event has 100 writes; the limit is 99",
  });

  const large = (bytes: number) =>
    plan(...seats(10, "x".repeat(400_000)), putSeat("B", 0, "x".repeat(bytes)));
  const base = large(0);
  const free = 4 * 1_024 * 1_024 - ("writes" in base ? bytesOf(base.writes) : 0);
  expect(large(free)).toMatchObject(accepted);
  expect(large(free + 1)).toMatchObject({ receipt: "no-room", keep: true });
  expect(large(free + 200)).toMatchObject({ reason: "row_too_large" });
});

test("a list is sent as a set to ADD and DELETE, and as a list to SET", () => {
  const params = {
    TableName: "Seats",
    Key: { hall: "A", seat: 1 },
    UpdateExpression: "SET #a = :a, #b = list_append(#b, :b) ADD #c :c DELETE #d[0] :d",
    ExpressionAttributeValues: { ":a": ["a"], ":b": ["b"], ":c": ["c"], ":d": [4] },
  };
  expect(plan({ params: () => params })).toHaveProperty(
    "writes.2.item.Update.ExpressionAttributeValues",
    {
      ":a": { L: [{ S: "a" }] },
      ":b": { L: [{ S: "b" }] },
      ":c": { SS: ["c"] },
      ":d": { NS: ["4"] },
    },
  );
});

test("an inbox row keeps room for its mark, or it would be published again and again", () => {
  const planWith = (bytes: number) =>
    planWrites({ ...row, notification: { body: "x".repeat(bytes) } }, [], false, {
      tableName: "I",
    });
  expect(planWith(409_600 - 3_000)).toMatchObject(accepted);
  expect(planWith(409_600 - 1_000)).toMatchObject({ reason: "row_too_large" });
});
