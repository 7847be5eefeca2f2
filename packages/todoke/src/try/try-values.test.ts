import { describe, expect, expectTypeOf, onTestFinished, test, vi } from "vitest";
import * as z from "zod";
import { defineEvent } from "../index.ts";
import { tryConsumer, tryEvent } from "./try-event.ts";
import { trySubscriber } from "./try-subscriber.ts";

const TableName = "Doses";
const schema = z.object({ id: z.string() });
const eventId = ({ id }: { id: string }) => id;

const muteWarnings = () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
};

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

test("a bigint in a body is typed as a subscriber gets it, and a small one gets a warning", async () => {
  muteWarnings();
  const counted = defineEvent({
    type: "counted",
    schema,
    eventId,
    notify: () => ({ body: { small: 3n, large: 2n ** 60n } }),
  });
  expectTypeOf<NonNullable<typeof counted.body>["small"]>().toEqualTypeOf<number | bigint>();
  const { warnings } = await tryEvent(counted, { id: "1" });
  expect(warnings).toEqual([expect.stringContaining('"small" in body is a bigint below 2^53')]);
});

class Label {
  readonly parts = ["L", "7"];
  get code() {
    return this.parts.join("-");
  }
}

test("the consumer warns of instances from write, identity, split and decode", async () => {
  muteWarnings();
  const label = Object(new Label());
  const labelled = defineEvent({
    type: "labelled",
    schema,
    eventId,
    identity: () => ({ label }),
    write: () => [
      {
        Update: {
          ...add(1, 1).Update,
          UpdateExpression: "SET label = :label",
          ExpressionAttributeValues: { ":label": label },
        },
      },
    ],
  });
  const { warnings } = await tryConsumer(
    {
      events: [labelled],
      decode: () => ({ label }),
      split: () => [{ type: "labelled", data: { id: "1", label } }],
    },
    [{ body: "not JSON" }],
  );
  expect(warnings.map((text) => text.replace(/ is an instance of Label.*/, ""))).toEqual([
    '"label" in the result of decode()',
    '"label" in an element from split()',
    "labelled: A value that identity() returned",
    "labelled: Doses.label",
  ]);
});

const notification = { eventId: "1", eventType: "dosed", body: {} };

test("a subscriber is warned of values that remember and send change", async () => {
  muteWarnings();
  const due = defineEvent({ type: "due", schema: z.looseObject(schema.shape), eventId });
  const { outcome, warnings } = await trySubscriber(
    {
      name: "pharmacy",
      async on(_, { remember, send }) {
        await remember(() => ({ label: new Label(), image: Uint8Array.of(1) }));
        await send(due, { id: "2", at: new Date("soon"), grams: Number.NaN });
      },
    },
    notification,
  );
  expect(outcome).toBe("done");
  expect(warnings).toEqual([
    expect.stringContaining('"label" in the result of remember() is an instance of Label'),
    expect.stringContaining('"image" in the result of remember() is bytes'),
    expect.stringContaining('"at" in the payload of due is Invalid Date'),
    expect.stringContaining('"grams" in the payload of due is NaN'),
  ]);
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

  test("that returns a number gets a warning in remember", async () => {
    muteWarnings();
    defineToJson(Number);
    const { warnings } = await trySubscriber(
      { name: "pharmacy", on: (_, { remember }) => remember(() => ({ a: 5n, b: 2n ** 60n })) },
      notification,
    );
    expect(warnings).toEqual([expect.stringMatching(/"b" in .* is rounded/)]);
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
