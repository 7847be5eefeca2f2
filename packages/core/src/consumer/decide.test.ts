import { randomUUID } from "node:crypto";
import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { describe, expect, test } from "vitest";
import * as z from "zod";
import { type App, eventOf, resultsOf } from "../../test/receive.ts";
import { NotYet } from "../base/errors.ts";
import { unlessSuperseded } from "../definition/business-write.ts";
import { createWarnings, formatWarning } from "../diagnostics/warnings.ts";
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
  ["has AttributeUpdates", writing({ params: () => ({ ...row, AttributeUpdates: {} }) })],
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

test.each([null, undefined, Number.NaN, {}])("the text of %s is not an event id", (id) => {
  expect(resultsOf({ eventId: () => `${id}` }, event)[0]).toMatch(/^invalid_event_id/);
});

describe("warnings", () => {
  function warningsOf(app: App): string[] {
    const warnings: string[] = [];
    const warn = createWarnings(({ text }) => warnings.push(text));
    eventOf({ ...app, warn }, event);
    eventOf({ ...app, warn }, event);
    return warnings;
  }
  const keyedBy = (...names: ("recordedAt" | "eventId")[]): App => ({
    write: (_, context) => [
      {
        params: () => ({
          ...row,
          Key: { pk: names.map((name) => context[name]).join() },
          UpdateExpression: "REMOVE a",
        }),
      },
    ],
  });

  test.each<[string, object]>([
    ["not published: message", notifying({ message: "paid" })],
    ["returned no object", notifying(false)],
    ["body is an array", notifying({ body: [1] })],
    ["its own event_id", notifying({ body: { event_id: "concert-7" } })],
    ['"total" in body is NaN', notifying({ body: { total: Number.NaN } })],
    ['"at" in body is Invalid Date', notifying({ body: { at: new Date("") } })],
    ['"at" in body is a function', notifying({ body: { at: Date.now } })],
    ['contains "undefined"', { eventId: () => "shop#undefined" }],
    ["another id each time", { eventId: () => randomUUID() }],
    ["another id each time", { eventId: () => Date.now() }],
    ['contains "[object Promise]"', { eventId: () => `a/${Promise.resolve()}` }],
    ["only missing fields", { identity: () => ({ total: undefined }) }],
    ["has no condition", writing(unlessSuperseded({ Delete: row }))],
    ["identity() returned null", { identity: () => null }],
    ["identity() returned a promise", { identity: async () => 1 }],
    ["identity() returned a Date", { identity: () => ({ at: new Date() }) }],
    ["sent as a delete", writing({ params: () => row })],
    [
      "has the field Expected",
      writing({ params: () => ({ TableName: "T", Item: {}, Expected: {} }) }),
    ],
    ["write() returned nothing", { write() {} }],
    ["does not use: writes", { writes: [] }],
    [
      "starts asynchronous work",
      {
        write() {
          void Promise.resolve();
          return [];
        },
      },
    ],
    ["Add eventId to the key", keyedBy("recordedAt")],
    ["Only true ignores", { ignore: async () => true }],
  ])("suspicious code keeps working, with one warning: %s", (text, app) => {
    expect(warningsOf(app)).toEqual([expect.stringContaining(text)]);
  });

  test.each([
    notifying({ body: { event_id: "e-1", at: new Date(), link: new URL("https://shop.example") } }),
    writing({ Delete: row }),
    keyedBy("recordedAt", "eventId"),
    { eventId: () => "annulled-7" },
  ])("ordinary code gets none (%#)", (app) => {
    expect(warningsOf(app)).toEqual([]);
  });

  test("split() deletes a message of a registered type", () => {
    const warnings: string[] = [];
    expect(
      resultsOf(
        { split: () => [], warn: (warning) => warnings.push(formatWarning(warning)) },
        event,
      ),
    ).toEqual(["ignored"]);
    expect(warnings).toEqual([expect.stringContaining("empty array")]);
  });
});

describe("a resend", () => {
  test("of a flat body under another name of its type is a duplicate", () => {
    const flat = (type: string, n = 1) => eventOf({ aliases: ["old"] }, { type, n });
    expect(flat("t").mismatch(flat("old"))).toBeUndefined();
    expect(flat("old").mismatch(flat("t"))).toBeUndefined();
    expect(flat("t", 2).mismatch(flat("old"))).toContain("its payload");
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
    expect(eventOf(app, event, { site: "north" }).mismatch(first)).toContain("identity()");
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
