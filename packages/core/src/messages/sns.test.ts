import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type App, eventOf, receive, resultsOf } from "../../test/receive.ts";
import { retryIdOf } from "../consumer/waits.ts";
import { rowOf } from "../dead-letters/send.ts";
import { sha256Hex } from "./fingerprint.ts";
import type { Message } from "./message.ts";

const sns = {
  subject: "Sold",
  topicArn: "arn:shop",
  messageId: "m-1",
  time: "2030-01-05T03:00:00.000Z",
};
const envelope = (body: string | object, fields: object = {}) => ({
  Type: "Notification",
  MessageId: "m-1",
  TopicArn: "arn:shop",
  Subject: "Sold",
  Message: typeof body === "string" ? body : JSON.stringify(body),
  Timestamp: "2030-01-05T03:00:00.000Z",
  ...fields,
});
const forwarded = { MessageId: "m-2", TopicArn: "arn:all", Subject: "Fwd", Timestamp: "later" };

/** Its notification is `message.sns`. */
const echo: App = {
  overrideType: () => "t",
  split: (_, { body }) => body.all,
  decode: (text) => (text === "a=1" ? { a: 1 } : [{ a: 1 }, { a: 2 }]),
  notify: (_, { message }) => ({ body: JSON.stringify(message.sns ?? null) }),
};
const seenIn = (body: string | object) => resultsOf(echo, body).map((one) => JSON.parse(`${one}`));

const two = [{ a: 1 }, { a: 2 }];
const cloudEvent = { specversion: "1.0", type: "t" };

describe.each<[string, object, number]>([
  ["a plain body", envelope({ a: 1 }), 1],
  ["EventBridge", envelope({ "detail-type": "t", detail: {} }), 1],
  ["Scheduler's text", envelope({ "detail-type": "t", detail: "{}" }), 1],
  ["base64 in a CloudEvent", envelope({ ...cloudEvent, data_base64: btoa("{}") }), 1],
  ["data as a text", envelope({ ...cloudEvent, data: "{}" }), 1],
  ["S3 records", envelope({ Records: [{ s3: { a: 1 } }, { s3: { a: 2 } }] }), 2],
  ["other records", envelope({ Records: two }), 2],
  ["an array", envelope(two), 2],
  ["elements from split", envelope({ all: two }), 2],
  ["a decoded text", envelope("a=1"), 1],
  ["a decoded array", envelope("a=1;a=2"), 2],
  ["JSON that is encoded twice", envelope(JSON.stringify(JSON.stringify(two))), 2],
  ["a Lambda record", { Records: [{ Sns: envelope(two) }] }, 2],
  ["an array of envelopes", [envelope({ a: 0 }), envelope(two)], 3],
  ["a forwarded envelope", envelope(envelope(two), forwarded), 2],
])("%s", (_, body, count) => {
  test("has message.sns in each event", () => {
    expect(seenIn(body)).toEqual(Array(count).fill(sns));
  });

  test("has it in the redrive of each dead letter", () => {
    expect(receive(echo, body).flatMap((one) => seenIn(one.body))).toEqual(Array(count).fill(sns));
  });
});

test("each function of the app gets it", () => {
  const seen: Record<string, unknown> = {};
  const note =
    <Result>(name: string, result: Result) =>
    (_: unknown, given: Pick<Message, "sns">) => {
      seen[name] = given.sns;
      return result;
    };
  eventOf(
    {
      decode: note("decode", {}),
      split: note("split", undefined),
      ignore: note("ignore", false),
      overrideType: note("overrideType", undefined),
      typeOf: note("typeOf", "t"),
      eventId: note("eventId", "e"),
      identity: note("identity", 1),
      write: (payload, { message }) => note("write", [])(payload, message),
    },
    envelope("a=1"),
  );
  expect(Object.values(seen)).toEqual(Array(8).fill(sns));
});

test("raw delivery has none, and a field that is no text is undefined", () => {
  expect(seenIn({ a: 1 })).toEqual([null]);
  const bare = envelope({}, { Subject: null, MessageId: 1, Timestamp: undefined });
  expect(seenIn(bare)).toEqual([{ topicArn: "arn:shop" }]);
});

test.each<[string, App]>([
  ["eventId hashes", { eventId: (_, message) => sha256Hex(JSON.stringify(message)) }],
  ["identity returns", { identity: (_, message) => JSON.parse(JSON.stringify({ ...message })) }],
  ["split copies", { split: (_, message) => [JSON.parse(JSON.stringify(message))] }],
  ["notify reads", { notify: (_, { message }) => ({ body: JSON.stringify(message) }) }],
])("a publisher's retry is the same event if %s the whole message", (_, app) => {
  const [first, retry] = [{}, forwarded].map((fields) => {
    const { eventId, fingerprint, digest } = eventOf(
      app,
      envelope({ type: "t", data: {} }, fields),
    );
    return { eventId, fingerprint, digest };
  });
  expect(retry).toEqual(first);
});

test("the dead letter and the wait of an element keep their stored ids", () => {
  const hash = sha256Hex('{"Type":"Notification","TopicArn":"arn:shop","Message":"[{}]"}');
  // The elements differ only in SNS's fields.
  const elements = receive({}, [envelope([{}, 1]), envelope([{}, 2], { MessageId: "m-2" })]).slice(
    0,
    2,
  );
  expect(elements.map((one) => rowOf(one, new Map()).id)).toEqual([
    `message-1.${hash.slice(0, 16)}`,
    `message-1.${sha256Hex(`message-1 1 ${hash}`).slice(0, 16)}`,
  ]);
  expect(elements.map(retryIdOf)).toEqual([`message-1 0 ${hash}`, `message-1 1 ${hash}`]);
});

describe("in any nesting of envelopes, arrays and split", () => {
  type Shape = "event" | { readonly layer: string; readonly inner: readonly Shape[] };
  const shapes = fc.letrec<{ shape: Shape }>((tie) => ({
    shape: fc.oneof(
      { maxDepth: 3, depthSize: "xlarge" },
      fc.constant("event" as const),
      fc.record({
        layer: fc.constantFrom("envelope", "record"),
        inner: fc.array(tie("shape"), { minLength: 1, maxLength: 3 }),
      }),
    ),
  })).shape;
  const messages = fc.record({
    inner: fc.array(shapes, { minLength: 1, maxLength: 3 }),
    isSplit: fc.boolean(),
    subjects: fc.uniqueArray(fc.string({ unit: "grapheme" }), { minLength: 2, maxLength: 2 }),
  });
  type Sample = typeof messages extends fc.Arbitrary<infer Value> ? Value : never;

  /** Each envelope has its own id. @returns the body, and the innermost envelope's fields for each event */
  function publish({ inner, isSplit, subjects }: Sample, copy: 0 | 1) {
    const expected: object[] = [];
    let count = 0;
    const wrap = (content: (fields: typeof sns) => object) => {
      count += 1;
      const subject = subjects[copy] ?? "";
      const fields = { ...sns, subject, messageId: `m-${copy}-${count}`, time: `t-${copy}` };
      const own = { Subject: subject, MessageId: fields.messageId, Timestamp: fields.time };
      return envelope(content(fields), own);
    };
    const all = (some: readonly Shape[], around: typeof sns) =>
      some.map((one) => build(one, around));
    function build(shape: Shape, around: typeof sns): object {
      if (shape === "event") {
        expected.push(around);
        return { a: 1 };
      }
      const wrapped = wrap((fields) => all(shape.inner, fields));
      return shape.layer === "record" ? { Records: [{ Sns: wrapped }] } : wrapped;
    }
    const body = wrap((fields) => (isSplit ? { all: all(inner, fields) } : all(inner, fields)));
    return { body, expected };
  }

  test("each event and the redrive of its dead letter have the innermost envelope's fields", async () => {
    const property = fc.property(messages, (message) => {
      const { body, expected } = publish(message, 0);
      const events = receive(echo, body);
      expect(seenIn(body)).toEqual(expected);
      expect(events.map((one) => seenIn(one.body))).toEqual(expected.map((fields) => [fields]));
      expect(new Set(events.map((one) => rowOf(one, new Map()).id)).size).toBe(expected.length);
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });

  test("the fields change no event id, no fingerprint and no digest", async () => {
    const app: App = { ...echo, eventId: (_, message) => sha256Hex(JSON.stringify(message)) };
    const storedOf = (body: object) =>
      receive(app, body).map((one) => {
        const { eventId, fingerprint, digest } = Object(one.content).event;
        return [eventId, fingerprint, digest];
      });
    const property = fc.property(messages, (message) => {
      expect(storedOf(publish(message, 1).body)).toEqual(storedOf(publish(message, 0).body));
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });
});

test.each(["decode", "split", "typeOf"])("an error of %s does not show the subject", (name) => {
  const fail = (_: unknown, given: Pick<Message, "sns">) => {
    throw new Error(`Cannot read ${given.sns?.subject}`);
  };
  const body = envelope("a=1", { Subject: "Hanako Sato" });
  expect(resultsOf({ decode: () => ({}), [name]: fail }, body)).toEqual([
    expect.stringContaining("Cannot read …"),
  ]);
});
