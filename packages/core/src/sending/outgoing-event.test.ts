import { expect, test } from "vitest";
import * as z from "zod";
import { defineEvent } from "../definition/event.ts";
import type { HandlerContext } from "../subscriber/handler-types.ts";
import {
  type EventShape,
  parseOutgoingPayload,
  type SendOptions,
  toOutgoingEvents,
} from "./outgoing-event.ts";
import type { Send } from "./send.ts";

const notify = () => ({});
const paid = defineEvent({
  type: "paid",
  schema: z.object({ id: z.union([z.string(), z.bigint()]), at: z.date().optional() }),
  eventId: ({ id }) => id,
  notify,
});
const listed = defineEvent({
  type: "listed",
  schema: z.array(z.number()),
  eventId: (_, { id, attributes }) => id ?? attributes.delivery,
  notify,
});

test("a bigint keeps its digits, and characters that SQS refuses are escaped", () => {
  expect(toOutgoingEvents(paid, { id: 9_007_199_254_740_993n, note: "\uffff" })).toMatchObject([
    {
      eventId: "9007199254740993",
      body: '{"type":"paid","data":{"id":9007199254740993,"note":"\\uffff"}}',
    },
  ]);
});

test("the id can come from the envelope or an attribute, also for a payload that is an array", () => {
  const envelope = ([first]: number[]) => ({ id: `L-${first}` });
  const events = toOutgoingEvents(listed, [[1], [2, 3]], { envelope });
  expect(events).toMatchObject([{ eventId: "L-1" }, { eventId: "L-2" }]);
  expect(events.map(parseOutgoingPayload)).toEqual([[1], [2, 3]]);
  expect(toOutgoingEvents(listed, [[1]], { attributes: { delivery: "D-1" } })).toMatchObject([
    { eventId: "D-1" },
  ]);
  expect(() => toOutgoingEvents(listed, [[1]])).toThrow(/pass the option envelope/);
});

test("a group that SQS would refuse becomes its hash", () => {
  const groups = toOutgoingEvents(paid, [{ id: "A-1" }, { id: "注文 1" }]).map(
    ({ group }) => group,
  );
  expect(groups).toEqual(["A-1", expect.stringMatching(/^[\da-f]{64}$/)]);
});

const valid = { id: "A" };
const eleven = Object.fromEntries([..."abcdefghijk"].map((name) => [name, "1"]));

test.each<[RegExp, unknown, SendOptions?]>([
  [/index 1 of paid is refused.*fails the schema: id/, [valid, { id: 1 }]],
  [/As JSON, it fails the schema: at/, { id: "A", at: new Date() }],
  [/is a Set/, { id: "A", tags: new Set([1]) }],
  [/is undefined/, undefined],
  [/control character/, { id: "A\n" }],
  [/surrogate/i, { id: "A", note: "\ud800" }],
  [/at most 1 MiB/, { id: "A", note: "あ".repeat(350_000) }],
  [/same event id and other content/, [valid, valid, { id: "A", note: "other" }]],
  [/another event/, valid, { attributes: { event_type: "refunded" } }],
  [/another event/, valid, { envelope: { Records: [{}] } }],
  [/without type and data/, valid, { envelope: { data: {} } }],
  [/attribute "a b"/, valid, { attributes: { "a b": "1" } }],
  [/attribute "empty"/, valid, { attributes: { empty: "" } }],
  [/11 attributes/, valid, { attributes: eleven }],
  [
    /does not use: delay \(did you mean delaySeconds\?\).*Nothing was sent/,
    valid,
    Object({ delay: 5 }),
  ],
  [/options of send\(\) are not an object/, valid, Object(["Billing"])],
  [/group must be/, valid, { group: "" }],
  [
    /delaySeconds is 901. SQS accepts a whole number from 0 to 900\. .*docs\/timers\.md$/,
    valid,
    { delaySeconds: 901 },
  ],
  [/delaySeconds is -1.* to 900$/, valid, { delaySeconds: -1 }],
  [/delaySeconds is 1.5/, valid, { delaySeconds: () => 1.5 }],
  [/delaySeconds is not a number/, valid, { delaySeconds: JSON.parse('"5"') }],
])("refuses with %s", (why, payloads, options) => {
  expect(() => toOutgoingEvents(paid, payloads, options)).toThrow(why);
});

test("the compiler checks the payload", () => {
  const send: Send = async () => {};
  void send(paid, [valid], { group: ({ id }) => String(id) });
  void send(listed, [[1]]);
  // @ts-expect-error: a wrong field
  void send(paid, { id: 1 });
  // @ts-expect-error: a missing field
  void send(paid, {});
  // @ts-expect-error: this would be two payloads
  void send(listed, [1, 2]);
});

test("a refusal has the index of each refused payload", () => {
  const refusalOf = (payloads: unknown) => () => toOutgoingEvents(paid, payloads);
  const message = expect.stringContaining("index 1 of paid is refused, and 1 more,");
  expect(refusalOf([valid, { id: 1 }, { id: "B" }, {}])).toThrow(
    expect.objectContaining({ indexes: [1, 3], message }),
  );
  expect(refusalOf({})).toThrow(expect.objectContaining({ indexes: [0] }));
});

test("every known option is accepted, and an unknown one without a value", () => {
  const known = { envelope: {}, attributes: {}, group: "g", to: "Billing", delaySeconds: 0 };
  expect(toOutgoingEvents(paid, valid, Object({ ...known, delay: undefined }))).toHaveLength(1);
});

test.each([undefined, null])("a group that is %s is no group of the app", (group) => {
  expect(toOutgoingEvents(paid, { id: "a" }, { group } as never)).toMatchObject([
    { group: "a", hasOwnGroup: false },
  ]);
});

test("a type, a schema and an id are enough to send an event", () => {
  const schema = z.object({ id: z.string().transform(Number) });
  const shape = { type: "paid", schema, eventId: ({ id }) => id } satisfies EventShape<
    typeof schema
  >;
  expect(toOutgoingEvents(shape, { id: "07" })).toMatchObject([
    { eventId: "7", eventType: "paid" },
  ]);
  expect(() => toOutgoingEvents(shape, { id: 7 })).toThrow(/fails the schema/);
  expect(() => toOutgoingEvents(Object({ type: "paid", schema }), {})).toThrow(/first argument/);
  const send: Send = async () => {};
  void send(shape, { id: "7" });
  // @ts-expect-error: the payload is the schema's input
  void send(shape, { id: 7 });
});

test("a shape with a declared type keeps its payload's type", () => {
  const schema = z.object({ id: z.string().transform(Number) });
  const shape: EventShape<typeof schema> = { type: "paid", schema, eventId: ({ id }) => id + 1 };
  expect(toOutgoingEvents(shape, { id: "7" })).toMatchObject([{ eventId: "8" }]);
  const send: Send = async () => {};
  void send(shape, [{ id: "7" }], { group: ({ id }) => id.trim() });
  // @ts-expect-error: the payload is the schema's input
  void send(shape, { id: 7 });

  const defined = defineEvent({ ...shape, notify: ({ id }) => ({ body: id.toFixed() }) });
  void send(defined, { id: "7" });
  // @ts-expect-error: a missing field
  void send(defined, {});

  const inSubscriber = (context: HandlerContext) => [
    context.send(shape, { id: "7" }),
    // @ts-expect-error: a wrong field
    context.send(shape, { id: 7 }),
  ];
  void inSubscriber;

  void send({ type: "paid", schema, eventId: ({ id }) => id.toFixed() }, { id: "7" });
  const loose: EventShape = { type: "paid", schema, eventId: () => "1" };
  void send(loose, { anything: true });
});

test("an event holds its payload only as text, and shares attributes that all have", () => {
  const payloads = [{ id: "a" }, { id: "b" }];
  const [first, second] = toOutgoingEvents(paid, payloads, { attributes: { shop: "kobe" } });
  expect(Object.values({ ...first }).filter((value) => typeof value === "object")).toEqual([
    { shop: { dataType: "String", stringValue: "kobe" } },
  ]);
  expect(second?.messageAttributes).toBe(first?.messageAttributes);
  expect(
    toOutgoingEvents(paid, payloads, { attributes: ({ id }) => ({ shop: String(id) }) }),
  ).toMatchObject(
    ["a", "b"].map((stringValue) => ({ messageAttributes: { shop: { stringValue } } })),
  );
});
