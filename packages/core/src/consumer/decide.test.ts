import { createHash, randomUUID } from "node:crypto";
import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { Entity } from "electrodb";
import { describe, expect, test, vi } from "vitest";
import * as z from "zod";
import { type App, eventOf, resultsOf } from "../../test/receive.ts";
import { NotYet } from "../base/errors.ts";
import { unlessSuperseded } from "../definition/business-write.ts";
import { formatWarning } from "../diagnostics/warnings.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

const event = { type: "t", data: { n: 1 } };
// These return `object`, because the types forbid most of what is tried here.
const notifying = (content: unknown): object => ({ notify: () => content });
const writing = (...writes: unknown[]): object => ({ write: () => writes });
const storing = (value: unknown) => writing({ Put: { TableName: "T", Item: { pk: "a", value } } });
function notYet() {
  throw new NotYet("No invoice");
}
const row = { TableName: "T", Key: { pk: "a" } };
const setting = (value: unknown) =>
  writing({
    Update: { ...row, UpdateExpression: "SET a = :a", ExpressionAttributeValues: { ":a": value } },
  });
const identifying = (identity: unknown): object => ({ identity: () => identity });

class Price {
  readonly currency = "JPY";
  readonly #yen = 5;
  yen() {
    return this.#yen;
  }
}

const Shirt = new Entity(
  {
    model: { service: "shop", entity: "shirt", version: "1" },
    attributes: { id: { type: "string" }, at: { type: "number" }, sizes: { type: "any" } },
    indexes: { byId: { pk: { field: "pk", composite: ["id"] } } },
  },
  { table: "T" },
);
const shirt = { id: "a" };

test.each<[string, object]>([
  ["its result is a promise", { notify: async () => ({}) }],
  ["Throw it in load()", { write: notYet }],
  ["It returned a list", notifying([{ body: "a" }, { body: "b" }])],
  ["its result is a string", notifying("paid")],
  ["its result is undefined", notifying(undefined)],
  ["body is a promise", notifying({ body: Promise.resolve({}) })],
  ["body is a Map", notifying({ body: new Map([["a", 1]]) })],
  ["body is a Date", notifying({ body: new Date() })],
  ["body is a number", notifying({ body: 5 })],
  ['"tags" in body is a Set', notifying({ body: { list: [{ tags: new Set("a") }] } })],
  ['"ids" in body is an Array Iterator', notifying({ body: { ids: [1].values() } })],
  ["would not be published: message", notifying({ message: "paid" })],
  ["would not be published: yen", notifying({ yen: 1, body: { yen: 2 } })],
  ["its result is a number", notifying(0)],
  ["its result is a string", notifying("")],
  ["body is a number", notifying({ body: 0 })],
  ["body is an array", notifying({ body: [1] })],
  ["with toJSON()", notifying({ body: Object.create({ toJSON: () => ({ yen: 5 }) }) })],
  ["body has its own event_id", notifying({ body: { event_id: "concert-7" } })],
  ['"total" in body is NaN', notifying({ body: { total: Number.NaN } })],
  ['"at" in body is an Invalid Date', notifying({ body: { at: new Date("") } })],
  ['"at" in body is a function', notifying({ body: { at: Date.now } })],
  ["identity() failed: It returned null", identifying(null)],
  ["It returned only missing fields", identifying({ total: undefined })],
  ["It returned a promise", { identity: async () => 1 }],
  ["It returned a Date", identifying({ at: new Date() })],
  ["It returned a function", identifying({ at: Date.now })],
  ["It returned an object with private fields", identifying({ price: new Price() })],
  ["attributes is a Map", notifying({ attributes: new Map([["a", "b"]]) })],
  ["T.value is a promise", storing(Promise.resolve(1))],
  ["T.value is a URL", storing(new URL("https://shop.example"))],
  ["T.value is a set", storing(new Set(["a", undefined]))],
  [
    "only private fields",
    storing(
      new (class {
        #yen = 5;
        yen() {
          return this.#yen;
        }
      })(),
    ),
  ],
  [
    "takes one write",
    { write: () => [Object(unlessSuperseded)({ Delete: row }, { Delete: row })] },
  ],
  [
    "Use plain values",
    writing(
      unlessSuperseded({ Delete: { ...row, ExpressionAttributeValues: { ":a": { N: "1" } } } }),
    ),
  ],
  ["must not be async", { write: async () => [] }],
  ["A write is a promise", writing(Promise.resolve())],
  ["A write is false", writing(false)],
  ["not an ElectroDB write", writing(row)],
  ["not an ElectroDB write", writing({ Get: row })],
  ["ConditionExpression beside Delete", writing({ Delete: row, ConditionExpression: "a" })],
  ["has no UpdateExpression", writing({ Update: row })],
  ["has no ConditionExpression", writing({ ConditionCheck: row })],
  ["has the field Key", writing({ Put: row })],
  ["has the field Condition,", writing({ Delete: { ...row, Condition: "a" } })],
  ["has no TableName", writing({ Delete: { Key: row.Key } })],
  ["Use plain values", writing({ Put: { TableName: "T", Item: { pk: { S: "a" } } } })],
  ["Use plain values", setting({ S: "a" })],
  ["Use plain values", setting({ M: { size: { N: "1" } } })],
  ["write() failed: It returned nothing", { write() {} }],
  ["has a Key and no action", writing({ params: () => row })],
  ["has a Key and no action", writing({ params: () => ({ ...row, AttributeUpdates: {} }) })],
  [
    "has the field Expected",
    writing({ params: () => ({ TableName: "T", Item: {}, Expected: {} }) }),
  ],
  ["has no condition of yours", writing(unlessSuperseded({ Delete: row }))],
  ["has no condition of yours", writing(unlessSuperseded(Shirt.patch(shirt).set({ at: 2 })))],
  ["has no condition of yours", writing(unlessSuperseded(Shirt.remove(shirt)))],
  [
    "RangeError: Invalid time value",
    { schema: z.any().transform(() => new Date("").toISOString()) },
  ],
  ["is asynchronous", { schema: z.any().refine(() => Promise.reject(new Error("late"))) }],
  [
    "not an Error was thrown",
    {
      notify() {
        throw Object.create(null);
      },
    },
  ],
  [
    "Error: circular",
    {
      schema: z.any(),
      write(payload: object) {
        Object.assign(payload, { payload });
        throw new Error("circular");
      },
    },
  ],
])("refuses with file and line: %s", (cause, app) => {
  const [result] = resultsOf(app, event);
  expect(result).toContain(cause);
  expect(result).toMatch(/^definition_failed: .* \(at packages\/core\/.*\.ts:\d+\)$/);
});

test("a row that is nested too deeply is refused with that cause", () => {
  const nested = (levels: number) => JSON.parse(`${'{"a":'.repeat(levels)}1${"}".repeat(levels)}`);
  expect(resultsOf(storing(nested(32)), event)).toEqual(['{"n":1}']);
  expect(resultsOf(storing(nested(200)), event)[0]).toMatch(
    /^write_refused: .*T.value is nested deeper than DynamoDB's 32 levels/,
  );
});

test.each<[string, object]>([
  ["a key beside body that the body has too", notifying({ yen: 1, body: { yen: 1 } })],
  ["a key beside body without a value", notifying({ message: undefined })],
  ["0 and an array in fields of body", notifying({ body: { yen: 0, lines: [1] } })],
  ["an empty array as body", notifying({ body: [] })],
  ["the event's own id in body", notifying({ body: { event_id: "e-1" } })],
  [
    "toJSON() in fields",
    notifying({ body: { at: new Date(), link: new URL("https://a.example") } }),
  ],
  ["a text as an attribute", notifying({ attributes: { yen: "5" } })],
  ["an identity with one missing field", identifying({ total: undefined, n: 1 })],
  ["an identity with a time as a text", identifying({ at: "2026-05-20" })],
  ["ignore() that returns false", { ignore: () => false }],
  ["ignore() that returns undefined", { ignore: () => undefined }],
  ["no writes", writing()],
  ["a stated delete", writing({ Delete: row })],
  ["a field without a value", writing({ Delete: { ...row, Expected: undefined } })],
  ["a map that only has the key M", setting({ M: "sold out" })],
  ["a Map with the key S", setting(new Map([["S", "a"]]))],
  ["ElectroDB's map with the key S", writing(Shirt.update(shirt).set({ sizes: { S: "a" } }))],
  [
    "unlessSuperseded() with patch() and where()",
    writing(
      unlessSuperseded(
        Shirt.patch(shirt)
          .set({ at: 2 })
          .where(({ at }, { lt }) => lt(at, 2)),
      ),
    ),
  ],
  [
    "unlessSuperseded() with remove() and where()",
    writing(unlessSuperseded(Shirt.remove(shirt).where(({ at }, { lt }) => lt(at, 2)))),
  ],
  ["unlessSuperseded() with create()", writing(unlessSuperseded(Shirt.create(shirt)))],
])("accepts without a warning: %s", (_, app) => {
  const warn = vi.fn();
  expect(eventOf({ ...app, warn }, event).eventId).toBe("e-1");
  expect(warn).not.toHaveBeenCalled();
});

test("notify() publishes nothing if it returns false", () => {
  expect(eventOf(notifying(false), event).notification).toBeUndefined();
});

test.each([
  [undefined, "is undefined"],
  [null, "is null"],
  [5, "is not a string"],
])("an attribute that is %s is refused by its name", (shop, fault) => {
  expect(resultsOf(notifying({ attributes: { shop } }), event)[0]).toMatch(
    new RegExp(`^notification_refused: .*"shop" ${fault}`),
  );
});

test.each([null, undefined])("an empty payload can have the identity %s", (identity) => {
  expect(resultsOf(identifying(identity), { type: "t", data: {} })).toEqual(["{}"]);
});

test.each<object>([{ ignore: async () => true }, { ignore: () => "yes" }])(
  "an event is refused if ignore() returns no boolean (%#)",
  (app) => {
    for (const type of ["t", "unknown"])
      expect(resultsOf(app, { ...event, type })[0]).toMatch(/^definition_failed: .*not a boolean/);
  },
);

describe("an event id", () => {
  const byId: App = { eventId: (payload) => Object(payload).id };

  test.each([null, undefined, Number.NaN, {}])("cannot be the text of %s", (id) => {
    expect(resultsOf({ eventId: () => `${id}` }, event)[0]).toMatch(/^invalid_event_id/);
  });

  test.each(["undefined", "null", "NaN", "[object Promise]"])("cannot contain %s", (word) => {
    expect(resultsOf({ eventId: () => `shop#${word}` }, event)[0]).toContain(
      `invalid_event_id: The event id contains "${word}"`,
    );
  });

  test("can contain such a word if the producer has sent it, or as a part of another", () => {
    const file = { type: "t", data: { id: "undefined.png" } };
    expect(eventOf(byId, file).eventId).toBe("undefined.png");
    expect(eventOf({ eventId: () => "annulled-7" }, event).eventId).toBe("annulled-7");
  });

  test("cannot contain null just because a longer word of the message does", () => {
    const app: App = { eventId: (payload) => `order-${Object(payload).id}` };
    const annulled = { type: "t", data: { id: null, status: "annulled" } };
    expect(resultsOf(app, annulled)[0]).toMatch(/^invalid_event_id/);
    const withJsonText = { type: "t", data: { id: null, raw: '{"id":null}' } };
    expect(resultsOf(app, withJsonText)[0]).toMatch(/^invalid_event_id/);
  });

  test.each<[string, (payload: { order: string; size: null }) => string]>([
    ["null-route/O-2668479", ({ order }) => `null-route/${order}`],
    ["O-2668479/null", ({ order, size }) => [order, size ?? "null"].join("/")],
    ['["O-2668479",null]', ({ order, size }) => JSON.stringify([order, size])],
    ["NaN-cIKz", ({ order }) => createHash("sha256").update(order).digest("base64url")],
  ])("can be %s, in which no part is missing", (id, eventId) => {
    const ordered = { type: "t", data: { order: "O-2668479", size: null } };
    expect(eventOf({ eventId: Object(eventId) }, ordered).eventId).toContain(id);
  });

  test("cannot be a list in which JSON has turned a missing part into null", () => {
    const app: App = { eventId: (payload) => JSON.stringify(["a", Object(payload).id]) };
    expect(resultsOf(app, event)[0]).toMatch(/^invalid_event_id/);
  });

  const today = () => new Date().toISOString().slice(0, 10);
  const stamped = () => ({ type: "t", data: { id: Math.floor(Date.now() / 1_000) } });
  const UNSTABLE = /^invalid_event_id: The event gets another id each time.*\.ts:\d+\)$/;

  test.each<[string, App]>([
    ["a random value", { eventId: () => randomUUID() }],
    ["Date.now()", { eventId: () => Date.now() }],
    ["today's date", { eventId: () => `report-${today()}` }],
    ["Temporal's date", { eventId: () => String(Temporal.Now.plainDateISO()) }],
    ["a time that split() adds", { ...byId, split: () => [stamped()] }],
    ["a schema's default", { ...byId, schema: z.object({ id: z.string().default(randomUUID) }) }],
    ["split()", { ...byId, split: () => [{ type: "t", data: { id: randomUUID() } }] }],
  ])("cannot change with each delivery: %s", (_, app) => {
    expect(resultsOf(app, event)).toEqual([expect.stringMatching(UNSTABLE)]);
  });

  test("cannot have today's date if the schema refuses a time in the future", () => {
    const schema = z.object({ at: z.number().refine((at) => at <= Date.now()) });
    const recent = { type: "t", data: { at: Date.now() } };
    expect(resultsOf({ schema, eventId: today }, recent)).toEqual([
      expect.stringMatching(UNSTABLE),
    ]);
  });

  test.each<[string, (age: number) => boolean, string[]]>([
    ["old ones", (age) => age < 7, ["new", "recent"]],
    ["future ones", (age) => age >= 0, ["new", "old", "recent"]],
    ["both", (age) => age >= 0 && age < 7, ["new", "recent"]],
  ])("is stable if split() filters events by their age, and drops %s", (_, isWanted, ids) => {
    const [now, day] = [Date.now(), 86_400_000];
    const times = Object.entries({ new: now, old: now - 7.5 * day, recent: now - 2 * day });
    const split = () =>
      times
        .filter(([, at]) => isWanted((Date.now() - at) / day))
        .map(([id]) => ({ type: "t", data: { id } }));
    expect(resultsOf({ ...byId, split }, event)).toEqual(ids.map((id) => `{"id":"${id}"}`));
  });

  test("is tested for each event, not only for the first", () => {
    const app: App = { eventId: (payload) => Object(payload).id ?? randomUUID() };
    expect(resultsOf(app, [{ type: "t", data: { id: "a" } }, event])).toEqual([
      '{"id":"a"}',
      expect.stringMatching(UNSTABLE),
    ]);
  });

  test.each<[string, App]>([
    ["a schema's constant default", { schema: z.object({ id: z.string().default("a") }) }],
    ["split()", { split: () => [{ type: "t", data: { id: "a" } }] }],
    ["a test of a constructor", { eventId: () => (new Date(0).constructor === Date ? "a" : "b") }],
    [
      "another field of the definition",
      {
        aliases: ["a"],
        eventId() {
          return this.aliases?.[0];
        },
      },
    ],
    [
      "a schema that refuses a time in the future",
      {
        schema: z
          .object({ at: z.number().refine((at) => at <= Date.now()) })
          .transform(() => ({ id: "a" })),
      },
    ],
  ])("can come from %s", (_, app) => {
    const recent = { type: "t", data: { at: Date.now() } };
    expect(eventOf({ ...byId, ...app }, recent).eventId).toBe("a");
  });
});

test("a warning says that split() deletes a message of a registered type", () => {
  const warnings: string[] = [];
  expect(
    resultsOf({ split: () => [], warn: (warning) => warnings.push(formatWarning(warning)) }, event),
  ).toEqual(["ignored"]);
  expect(warnings).toEqual([expect.stringContaining("empty array")]);
});

describe("a resend", () => {
  test("of a flat body under another name of its type is a duplicate", () => {
    const flat = (type: string, n = 1) => eventOf({ aliases: ["old"] }, { type, n });
    expect(flat("t").mismatch(flat("old"))).toBeUndefined();
    expect(flat("old").mismatch(flat("t"))).toBeUndefined();
    expect(flat("t", 2).mismatch(flat("old"))?.detail).toContain("its payload");
  });

  test.each(["traceparent", "tracestate", "_datadog"])("with another %s is a duplicate", (name) => {
    const sent = (data: object) => eventOf({}, { type: "t", data });
    const first = sent({ [name]: 1 });
    expect(sent({ [name]: 2 }).mismatch(first)).toBeUndefined();
    expect(sent({}).mismatch(first)).toBeUndefined();
    expect(sent({ [name]: 2, n: 1 }).mismatch(first)).toBeDefined();
    expect(sent({ a: { [name]: 2 } }).mismatch(sent({ a: { [name]: 1 } }))).toBeDefined();
    // As versions 0.1 and 0.2 stored it.
    expect(first.mismatch({ fingerprint: sha256Hex(`{"${name}":1}`) })).toBeUndefined();
  });

  test("that adds an optional part of the identity is a mismatch", () => {
    const app: App = {
      identity: (payload, { attributes }) => ({ ...Object(payload), site: attributes.site }),
    };
    const first = eventOf(app, event);
    expect(eventOf(app, event, { site: "north" }).mismatch(first)?.detail).toContain("identity()");
    expect(eventOf(app, event, { attempt: "2" }).mismatch(first)).toBeUndefined();
  });
});

describe("JSON that was encoded twice", () => {
  const app = { schema: z.object({ n: z.number() }) };
  const plain = { type: "t", data: '{"n":1}' };
  const cloud = { ...plain, specversion: "1.0" };
  const whole = JSON.stringify(JSON.stringify(event));

  test.each([
    plain,
    cloud,
    whole,
    `[${whole}]`,
    wrapInSnsEnvelope(whole),
    wrapInSnsEnvelope(JSON.stringify(cloud)),
  ])("is read, and equals the event that was encoded once (%#)", (body) => {
    expect(resultsOf(app, body)).toEqual(['{"n":1}']);
    expect(eventOf(app, body).mismatch(eventOf(app, event))).toBeUndefined();
  });

  test("stays a text for a schema that accepts it", () => {
    expect(resultsOf({ schema: z.string() }, cloud)).toEqual([JSON.stringify(cloud.data)]);
    expect(resultsOf({}, plain)).toEqual([JSON.stringify(plain)]);
  });

  test("is given to ignore(), and its faults are named", () => {
    expect(resultsOf({ ...app, ignore: (payload) => Object(payload).n === 1 }, cloud)).toEqual([
      "ignored",
    ]);
    expect(resultsOf(app, { ...cloud, data: "{}" })[0]).toContain("n: expected a number");
  });
});

test.each([[[Promise.resolve(event), event]], [[undefined, undefined]]])(
  "split() cannot lose the content of a message (%#)",
  (elements) => {
    expect(resultsOf({ split: () => Object(elements) }, event)).toEqual([
      expect.stringMatching(/^definition_failed: split/),
    ]);
  },
);

test("if data is a JSON text and neither form is valid, the dead letter has both causes", () => {
  const app = { schema: z.object({ n: z.number() }) };
  expect(resultsOf(app, { type: "t", data: '{"n":"one"}' })).toEqual([
    expect.stringMatching(
      /With data parsed as JSON: n: .* got a string. As sent: n: .* got nothing/,
    ),
  ]);
});
