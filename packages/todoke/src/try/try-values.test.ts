import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import * as z from "zod";
import { defineEvent } from "../index.ts";
import { tryConsumer, tryEvent } from "./try-event.ts";
import { trySubscriber } from "./try-subscriber.ts";

const TableName = "Doses";
const schema = z.object({ id: z.string() });
const eventId = ({ id }: { id: string }) => id;

const add = (grams: number, amount: number) => ({
  Update: {
    TableName,
    Key: { grams },
    UpdateExpression: "ADD amount :amount",
    ExpressionAttributeValues: { ":amount": amount },
  },
});

test.each([4e-9, 7e22])(
  "get finds the row with the key %d, and guards its write",
  async (grams) => {
    const dosed = defineEvent({
      type: "dosed",
      schema,
      eventId,
      load: (_, { get }) => get(TableName, { grams }, z.object({ amount: z.number() })),
      write: (_, { loaded }) => [add(grams, loaded?.amount ?? 0)],
    });
    const { rows } = await tryEvent(dosed, { id: "1" }, { rows: [add(grams, 3)] });
    expect(rows).toMatchObject([{ amount: 6 }]);
  },
);

test("the rows of tryEvent are not rounded", async () => {
  const dosed = defineEvent({ type: "dosed", schema, eventId, write: () => [add(1, 1e-12)] });
  const { rows } = await tryEvent(dosed, { id: "1" }, { rows: [add(1, 250_000)] });
  expect(rows.map(({ grams, amount }) => [grams, String(amount)])).toEqual([
    [1, "250000.000000000001"],
  ]);
});

test("write and notify get a date with its time zone", async () => {
  class ZonedDate extends Date {
    offsetHours = -10;
    override getDate() {
      return new Date(this.getTime() + this.offsetHours * 3_600_000).getUTCDate();
    }
  }
  const dosed = defineEvent({
    type: "dosed",
    schema: schema.extend({ at: z.string().transform((text) => new ZonedDate(text)) }),
    eventId,
    write: ({ at }) => [add(1, at.getDate())],
    notify: ({ at }) => ({ body: String(at.getDate()) }),
  });
  const { rows, notification } = await tryEvent(dosed, { id: "1", at: "2026-03-15T09:00:00Z" });
  expect([rows[0]?.amount, notification.body]).toEqual([14, "14"]);
});

test("a bigint in a body is typed as a subscriber gets it, and keeps its digits", async () => {
  const counted = defineEvent({
    type: "counted",
    schema,
    eventId,
    notify: () => ({ body: { small: 3n, large: 2n ** 60n } }),
  });
  expectTypeOf<NonNullable<typeof counted.body>["small"]>().toEqualTypeOf<number | bigint>();
  const { notification, warnings } = await tryEvent(counted, { id: "1" });
  expect(notification.body).toContain('"small":3,"large":1152921504606846976}');
  expect(warnings ?? []).toEqual([]);
});

class Label {
  readonly parts = ["L", "7"];
  get code() {
    return this.parts.join("-");
  }
}

const label = Object(new Label());
const labelled = { type: "labelled", data: { id: "1" } };

test.each<[string, object, object]>([
  ['"label" in the result of decode()', {}, { decode: () => ({ ...labelled, label }) }],
  ['"tag" in an element from split()', {}, { split: () => [{ ...labelled, tag: label }] }],
  ["Doses.label", { write: () => [{ Put: { TableName, Item: { grams: 1, label } } }] }, {}],
])("the consumer refuses an instance with a getter: %s", async (place, definition, options) => {
  const event = defineEvent({ type: "labelled", schema, eventId, ...definition });
  const consumer = { events: [event], decode: () => labelled, ...options };
  expect((await tryConsumer(consumer, [{ body: "not JSON" }])).events).toMatchObject([
    { outcome: "refused", detail: expect.stringContaining(`${place} is an instance of Label`) },
  ]);
});

const notification = { eventId: "1", eventType: "dosed", body: {} };
const due = defineEvent({ type: "due", schema: z.looseObject(schema.shape), eventId });

describe.each<[string, unknown]>([
  ["an instance of Label", label],
  ["bytes", Uint8Array.of(1)],
  ["an Invalid Date", new Date("soon")],
  ["NaN", Number.NaN],
])("a subscriber gives up at once on %s", (what, value) => {
  const givenUp = { givenUp: true, errors: [expect.stringContaining(what)], sent: [] };

  test("in the result of remember", async () => {
    const trial = await trySubscriber(
      { name: "pharmacy", on: (_, { remember }) => remember(() => ({ value })) },
      notification,
    );
    expect(trial).toMatchObject(givenUp);
  });

  test("in a payload of send, even if it catches the error", async () => {
    const trial = await trySubscriber(
      { name: "pharmacy", on: (_, { send }) => send(due, { id: "2", value }).catch(() => {}) },
      notification,
    );
    expect(trial).toMatchObject(givenUp);
  });
});

describe("an app's BigInt.prototype.toJSON", () => {
  function defineToJson(convert: (value: bigint) => unknown): void {
    Object.defineProperty(BigInt.prototype, "toJSON", {
      configurable: true,
      value(this: bigint) {
        return convert(this);
      },
    });
    onTestFinished(() => void Reflect.deleteProperty(BigInt.prototype, "toJSON"));
  }
  const scanned = defineEvent({
    type: "scanned",
    schema: z.object({ serial: z.bigint() }),
    eventId: ({ serial }) => serial,
    notify: (body) => ({ body }),
  });
  const scan = (serial: string) => `{"type":"scanned","data":{"serial":${serial}}}`;

  test("that returns a number rounds no id", async () => {
    defineToJson(Number);
    const { events } = await tryConsumer(
      { events: [scanned], split: (_, { body }) => body.scans },
      [{ body: `{"scans":[${scan("72057594037927937")},${scan("72057594037927938")}]}` }],
    );
    expect(events).toMatchObject([
      {
        outcome: "recorded",
        notification: { body: expect.stringContaining(":72057594037927937}") },
      },
      { outcome: "recorded", eventId: "72057594037927938" },
    ]);
  });

  test("that rounds a result of remember gives the notification up", async () => {
    defineToJson(Number);
    const trial = await trySubscriber(
      { name: "pharmacy", on: (_, { remember }) => remember(() => ({ a: 5n, b: 2n ** 60n })) },
      notification,
    );
    expect(trial).toMatchObject({
      givenUp: true,
      errors: [expect.stringMatching(/^ResultRefused.*BigInt/)],
    });
  });

  test("that returns a text is used", async () => {
    defineToJson(String);
    const { events } = await tryConsumer({ events: [scanned] }, [
      { body: scan("72057594037927937") },
    ]);
    expect(events).toMatchObject([
      { notification: { body: expect.stringContaining(':"72057594037927937"}') } },
    ]);
  });
});
