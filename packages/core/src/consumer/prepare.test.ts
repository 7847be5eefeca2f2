import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import * as z from "zod";
import { type App, eventOf, receive, resultsOf } from "../../test/receive.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { Message } from "../messages/message.ts";
import { checkTopicLimit } from "./topic-limit.ts";

const reading = (read: (message: Message) => unknown): App => ({
  notify: (_, { message }) => ({ body: { read: read(message) } }),
});
const around = (fields: object) => ({ type: "t", data: { n: 1 }, ...fields });
const differs = (app: App, first: object, second: object, changed = app) =>
  eventOf(changed, around(second)).mismatch(eventOf(app, around(first))) !== undefined;
const action = reading(({ body }) => body.action);

describe("a timer's event", () => {
  const fromTimer = (app: App, body: object, due_at = "2030-04-02T00:00:00.000Z") => {
    const todoke_caused_by = JSON.stringify({ event_id: "H-1", event_type: "placed", due_at });
    return eventOf(app, body, { todoke_caused_by });
  };
  const [body, reordered] = [around({}), { data: { n: 1 }, type: "t" }];
  const manyFields = reading((message) => [..."abcdefghij"].map((name) => message.body[name]));

  test("has its time in the digest, in this stored form", () => {
    expect(fromTimer({}, body).digest).toMatch(/^\S{11} \S{11} timer@1901318400000:$/);
    expect(fromTimer({}, body, "soon").digest).toMatch(/^\S{11} \S{11}$/);
  });

  test.each([{}, action, manyFields])("is compared by its time, and then as usual", (app) => {
    const first = fromTimer(app, body);
    expect(fromTimer(app, reordered).mismatch(first)).toBeUndefined();
    expect(eventOf(app, reordered).mismatch(first)).toBeUndefined();
    expect(fromTimer(app, around({ data: { n: 2 } })).mismatch(first)?.detail).toContain("payload");
    const later = fromTimer(app, body, "2030-04-02T00:00:00.001Z");
    expect(later.mismatch(first)?.facts).toEqual({ case: "other_timer" });
  });

  test.each([{}, action])("is a copy after a rollback, where its marker is unknown", (app) => {
    const first = fromTimer(app, body);
    const stored = { ...first, digest: first.digest?.replace("timer@", "other@") };
    for (const copy of [body, reordered])
      expect(eventOf(app, copy).mismatch(stored)).toBeUndefined();
    // Before load(), the stored fields are looked up in the message.
    const loading = { ...app, load: async () => 1 };
    const content = receive(loading, reordered)[0]?.content;
    expect(content?.kind === "unloaded" && content.event.mismatch(stored)).toBeUndefined();
  });
});

describe("a second event with the same id", () => {
  const nested = reading(({ body }) => Object(body.meta).action);
  const whole = reading(({ body }) => ({ ...body }));
  const cloned = reading(({ body }) => structuredClone(body));
  const stored: App = {
    write: (_, { message }) => [
      { params: () => ({ TableName: "T", Item: { raw: message.body } }) },
    ],
  };
  const many = { a: 1, b: 2, c: 3, d: 4, e: 5, f: 6, g: 7, h: 8, i: 9 };

  test.each<[string, App, object, object]>([
    ["the payload", {}, {}, { data: { n: 2 } }],
    ["a field that is read", action, { action: "create" }, { action: "remove" }],
    ["a field that one of them lacks", action, {}, { action: "remove" }],
    ["a nested field", nested, { meta: { action: 1 } }, { meta: { action: 2 } }],
    ["the presence of a field", reading(({ body }) => "gone" in body), {}, { gone: 1 }],
    ["an array", reading(({ body }) => `${body.tags}`), { tags: [1] }, { tags: [1, 2] }],
    ["the source", reading(({ source }) => source), { source: "a" }, { source: "b" }],
    ["a body that is copied", whole, many, { ...many, i: 0 }],
    ["a body that is cloned", cloned, { a: 1 }, { a: 2 }],
    ["a frozen body", reading(({ body }) => Object.freeze(body).a), { a: [1] }, { a: [2] }],
    ["a body that a write stores", stored, { a: { b: 1 } }, { a: { b: 2 } }],
    ["its identity", { identity: (_, { id }) => id ?? null }, { id: "1" }, { id: "2" }],
  ])("is a mismatch if it differs in %s", (_, app, first, second) => {
    expect([differs(app, first, second), differs(app, second, first)]).toEqual([true, true]);
  });

  test.each<[string, App, object, object]>([
    ["a field that is not read", action, { action: 1, at: 1 }, { action: 1, at: 2 }],
    ["a nested field that is not read", nested, { meta: { try: 1 } }, { meta: { try: 2 } }],
    ["id, time and replay name", whole, { id: 1, time: 1 }, { id: 2, time: 2, "replay-name": "r" }],
    ["the id of a cloned body", cloned, { id: 1 }, { id: 2 }],
    ["key order", whole, many, Object.fromEntries(Object.entries(many).reverse())],
    ["anything but its identity", { ...action, identity: () => 1 }, {}, { action: 1, data: {} }],
  ])("is a duplicate if it differs in %s", (_, app, first, second) => {
    expect(differs(app, first, second)).toBe(false);
  });

  test("is a duplicate if only the delivery differs, even if that is read", () => {
    const app = reading((message) => message);
    const again = eventOf(app, wrapInSnsEnvelope(JSON.stringify(around({ id: 2 }))), {
      attempt: "2",
    });
    expect(again.mismatch(eventOf(app, around({})))).toBeUndefined();
  });

  test("is a mismatch if an attribute gives the same body another type", () => {
    const second = eventOf({ type: "removed" }, {}, { event_type: "removed" });
    expect(second.mismatch(eventOf({}, {}, { event_type: "t" }))?.detail).toContain(
      'has the type "t"',
    );
  });

  test("is never a duplicate if the definition would publish something else", async () => {
    const app = reading(({ body }) => (body.a ? Object(body.b).x : body.c ? body : "b" in body));
    const value = fc.constantFrom<unknown>(0, 1, null, [], [1], { x: 1 }, { x: [2] });
    const fields = fc.dictionary(fc.constantFrom("a", "b", "c"), value);
    const property = fc.property(fields, fields, (first, second) => {
      const published = (one: object) =>
        JSON.parse(eventOf(app, around(one)).notification?.body ?? "");
      if (!differs(app, first, second)) expect(published(second)).toEqual(published(first));
    });
    await fc.assert(property, { seed: 1, numRuns: 400 });
  });

  test.each<[(message: Message) => unknown, object, object, boolean]>([
    [({ body }) => body.action, { action: 1 }, { action: 2 }, true],
    [({ body }) => [body.a, body.b], { a: 1, b: 1 }, { a: 1, b: 2 }, true],
    [() => 0, { a: 1 }, { a: 2 }, false],
    [({ body }) => body.action, { action: false }, {}, true],
    [({ body }) => "action" in body, {}, { action: 2 }, true],
    [({ body, source }) => [`${body.a}`, body.none, source], { a: [1], at: 1 }, { a: [1] }, false],
    [({ body }) => ({ ...body }), many, { ...many, i: 0 }, true],
    [({ body }) => ({ ...body }), many, { ...many, id: 0 }, false],
  ])(
    "is compared by what an SQL callback read of the first (%#)",
    async (read, one, other, isMismatch) => {
      let callback = (): unknown => undefined;
      const app: App = {
        write: (_, { message }) => {
          callback = () => read(message);
          return [{ params: () => ({}), createSqlRecorder: undefined }];
        },
      };
      const { sql } = eventOf(app, around(one));
      callback();
      const first = Object(await sql?.finish?.(undefined)).event;
      expect(first.writes[0]).toHaveProperty("item.Put.Item.digest.S", first.digest);
      expect(eventOf(app, around(other)).mismatch(first) !== undefined).toBe(isMismatch);
    },
  );

  test("the digest keeps its format, because receipts hold it", () => {
    expect(eventOf(action, around({ action: 1 })).digest).toBe(
      "_E0ZPjh9cEq RBNvo1WzZ4o ucUO9Q:a4ayc_80_OG",
    );
  });

  test("the digest stays small however many fields are read", () => {
    expect(eventOf(whole, around({ list: Array(1_000).fill(1) })).digest?.length).toBeLessThan(40);
  });
});

describe("after a definition has changed", () => {
  const versions: App[] = [
    {},
    action,
    reading(({ body }) => body),
    { identity: () => "a" },
    { identity: () => "b" },
    { type: "renamed", overrideType: () => "renamed" },
    { schema: z.preprocess((sent) => Object.assign(Object(sent), { added: 1 }), z.object({})) },
  ];

  test("the same bytes are a duplicate, from any version to any other", () => {
    for (const first of versions) {
      for (const second of versions) {
        expect(differs(first, { action: 1 }, { action: 1 }, second)).toBe(false);
      }
    }
  });

  test.each<[string, App]>([
    ["reads another field", action],
    ["has an identity", { identity: () => "a" }],
    ["has the old name as an alias", { type: "renamed", aliases: ["t"] }],
  ])("a retry is a duplicate if it now %s, also for events of version 0.1", (_, changed) => {
    expect(differs({}, { at: 1 }, { at: 2 }, changed)).toBe(false);
    const released = { eventType: "t", fingerprint: sha256Hex('{"n":1}') };
    expect(eventOf(changed, around({ action: 1 })).mismatch(released)).toBeUndefined();
    expect(eventOf(changed, around({ data: {} })).mismatch(released)?.detail).toContain("identity");
  });
});

describe("payloads that arrive as text", () => {
  const cloud = (data_base64: string) => ({ specversion: "1.0", type: "t", data_base64 });
  const tick = { "detail-type": "t", detail: '{"n":1}' };

  test("data_base64 is decoded, unless the schema accepts only the text", () => {
    expect(resultsOf({}, cloud("eyJuIjoxfQ=="))).toEqual(['{"n":1}']);
    expect(resultsOf({ schema: z.string() }, cloud("eyJuIjoxfQ=="))).toEqual(['"eyJuIjoxfQ=="']);
  });

  test("with a schema that accepts both forms, data_base64 is decoded if both give one id", () => {
    const schema = z.unknown();
    const eventId = (payload: unknown) => typeof payload;
    expect(resultsOf({ schema }, cloud("eyJuIjoxfQ=="))).toEqual(['{"n":1}']);
    expect(resultsOf({ schema, eventId }, cloud("eyJuIjoxfQ=="))).toEqual(['"eyJuIjoxfQ=="']);
  });

  test.each([btoa("no JSON"), btoa('{"n":"\xff"}'), "eyJu!IjoxfQ=="])(
    "%s is not decoded",
    (text) => {
      expect(resultsOf({}, cloud(text))[0]).toContain("expected an object, got a string");
    },
  );

  test("Scheduler's detail is parsed, and message.body stays as it was sent", () => {
    expect(resultsOf({ typeOf: () => "other" }, tick)).toEqual(['{"n":1}']);
    const app = reading(({ envelope, body }) => [envelope, body.detail]);
    expect(JSON.parse(eventOf(app, tick).notification?.body ?? "").read).toEqual([
      "eventbridge",
      '{"n":1}',
    ]);
  });

  test("a definition that takes Scheduler's whole body through typeOf keeps getting it", () => {
    const app = { type: "tick", typeOf: () => "tick" };
    expect(resultsOf(app, tick)).toEqual([JSON.stringify(tick)]);
  });
});

describe("several events in one message", () => {
  const app: App = { split: (_, { body }) => body.items };

  test.each([
    ["an array", '[{"items":[{}]},{"n":2},3]'],
    ["split()", '{"items":[{"items":[{}]},{"n":2},3]}'],
  ])("the body of each element of %s can be redriven alone", (_, text) => {
    const body = wrapInSnsEnvelope(text, { event_type: { Type: "String", Value: "t" } });
    const expected = ['{"items":[{}]}', '{"n":2}', expect.stringContaining("not_an_object")];
    expect(resultsOf(app, body)).toEqual(expected);
    expect(receive(app, body).flatMap((one) => resultsOf(app, one.body))).toEqual(expected);
  });

  test("an element keeps every digit", () => {
    const element = '{"id":15793596808644609,"price":12345678901234.123456}';
    expect(receive({}, `[${element},{}]`)[0]?.body).toBe(`[${element}]`);
  });

  test("2,000 events are accepted, and one more is refused as a whole", () => {
    expect(receive({}, Array(2_000).fill({}))).toHaveLength(2_000);
    for (const body of [Array(2_001).fill({}), { items: Array(2_001).fill({}) }]) {
      expect(resultsOf(app, body)).toEqual([
        expect.stringContaining("2001 events, over the limit"),
      ]);
    }
  });
});

test.each<[string, App, object | string]>([
  ["a stated type", { ignore: ["ping"] }, { type: "ping" }],
  ["a type from typeOf", { ignore: ["ping"], typeOf: () => "ping" }, {}],
  [
    "what a function chooses",
    { ignore: (_, { body }) => body.test === true },
    around({ test: true }),
  ],
  ["an empty batch", { split: () => [] }, {}],
  ["SES's JSON test message", {}, { notificationType: "AmazonSnsSubscriptionSucceeded" }],
])("ignores %s", (_, app, body) => {
  expect(resultsOf(app, body)).toEqual(["ignored"]);
});

test("a wildcard ignores only the types that have its start and no definition", () => {
  const kindOf = (type: string, ignore: string[]) =>
    receive({ type: "line.message", aliases: ["line.text"], ignore }, { type })[0]?.content.kind;
  const types = [
    "line.follow",
    "line.a.b",
    "line.*",
    "line.message",
    "line.text",
    "linear.x",
    "line",
  ];
  expect(types.map((type) => kindOf(type, ["line.*"])).join(" ")).toBe(
    "ignored ignored ignored prepared prepared refused refused",
  );
  // Any other star is part of an exact name.
  expect(kindOf("line.follow", ["*", "line*", "line.f*", "line."])).toBe("refused");
  expect(kindOf("*", ["*"])).toBe("ignored");
});

test.each([
  ["invoice.paid", "stripe.invoice.paid", true],
  ["app.stripe.paid", "stripe.paid", true],
  ["github.release", "github.release.published", true],
  ["github.push.created", "github.push", true],
  ["shopify.orders", "shopify.orders/create", true],
  ["shopify.orders/create", "shopify.orders", true],
  ["orders/create", "shopify.orders/create", true],
  ["stripe.invoice.paid", "stripe.invoice.created", false],
  ["shopify.orders/paid", "shopify.orders/create", false],
  ["github.pull_request", "github.pull_request_review", false],
  ["stripe.customer", "stripe.customer.source.created", false],
])(
  "beside %s, %s under a wildcard is refused until ignore lists it: %s",
  (defined, type, isRefused) => {
    const resultOf = (names: App, ...listed: string[]) =>
      resultsOf(
        { ...names, ignore: ["stripe.*", "github.*", "shopify.*", ...listed] },
        { type },
      )[0];
    const refusal = `unknown_type: "${type}" is not registered, but "${defined}" is`;
    const expected = isRefused ? expect.stringContaining(refusal) : "ignored";
    expect(resultOf({ type: defined })).toEqual(expected);
    expect(resultOf({ type: "other", aliases: [defined] })).toEqual(expected);
    expect(resultOf({ type: defined }, type)).toBe("ignored");
  },
);

test("an app with a definition for SubscriptionConfirmation gets it", () => {
  const body = { Type: "SubscriptionConfirmation", SubscribeURL: "https://sns.example/" };
  expect(resultsOf({ typeOf: () => "t" }, body)).toEqual([JSON.stringify(body)]);
});

test.each(["split", "ignore", "overrideType", "typeOf", "eventId", "identity", "notify", "write"])(
  "an error in %s() names the function and the file, and no payload",
  (name) => {
    const fail = () => {
      throw new Error("no account for hanako");
    };
    expect(resultsOf({ typeOf: () => "t", [name]: fail }, { name: "hanako" })[0]).toContain(
      `${name}() failed: Error: no account for … (at packages/core/src/consumer/prepare.test.ts:`,
    );
  },
);

test("an invalid write is traced to its definition", () => {
  const app = { write: () => [{ params: () => ({ TableName: "T", Item: { at: new Date() } }) }] };
  expect(resultsOf(app, around({}))[0]).toMatch(/T.at is a Date.*receive.ts:\d+\)$/);
});

test.each([
  [1_024, undefined, "prepared"],
  [2_000, { maxBytes: 2_000 }, "prepared"],
  [2_001, { maxBytes: 2_000 }, "refused"],
  [300_000, { maxBytes: 1_048_576 }, "prepared"],
  [2_000, { maxBytes: 262_144, error: "down" }, "prepared"],
  [300_000, { maxBytes: 262_144, error: "down" }, "given-back"],
])("a notification of %i bytes, with the topic's limit %j: %s", async (bytes, limit, kind) => {
  // The attributes event_id and event_type take 34 bytes.
  const received = receive({ notify: () => ({ body: "x".repeat(bytes - 34) }) }, around({}));
  const sizeLimit = async () => limit ?? expect.unreachable("SNS was called");
  expect((await checkTopicLimit(received, sizeLimit))[0]?.content.kind).toBe(kind);
});

test("a copy is a duplicate although its decimals were recorded as strings", () => {
  const text = '{"type":"t","data":{"size":2.0853042602539062,"tiny":2.9802322387695312e-08}}';
  const stored = {
    fingerprint: "25cf0c407b11e7a1e3a196864d5835cb7a157cfed560e7a4895a2a7a67e55d72",
    digest: "RRIRoGkiHN7 RBNvo1WzZ4o",
  };
  for (const copy of [text, `[${text}]`])
    expect(eventOf({}, copy).mismatch(stored)).toBeUndefined();
  expect(eventOf({}, text.replace(",", ", ")).mismatch(stored)?.detail).toContain(
    "differs in its payload",
  );
});

// Which step overflows the stack depends on the version of Node.
test("records that are nested deeper than the stack are refused", () => {
  const body = `{"Records":[{"a":${"[".repeat(9_999)}${"]".repeat(9_999)}},{}]}`;
  expect(resultsOf({ typeOf: () => "t" }, body)[0]).toContain("nested too deeply");
});
