import { gzipSync } from "node:zlib";
import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { expect, test } from "vitest";
import { type App, receive, resultsOf } from "../../test/receive.ts";
import { fitWithLabel, plainBody, readLabel } from "./attributes.ts";

const form: App = { decode: (text) => Object.fromEntries(new URLSearchParams(text)) };
const zipped: App = { decode: (text, { gunzip }) => gunzip(Buffer.from(text, "base64")) };
const zip = (content: string | Uint8Array) => gzipSync(content).toString("base64");

test.each(["type=t&city=%E6%B4%A5", wrapInSnsEnvelope("type=t&city=%E6%B4%A5")])(
  "reads a form, and keeps it for the dead letter (%#)",
  (body) => {
    expect(resultsOf(form, body)).toEqual(['{"type":"t","city":"津"}']);
    expect(receive(form, body)[0]?.body).toBe(body);
  },
);

test("decoded events are split, keep every digit, and are redriven without decode()", () => {
  const element = '{"type":"t","id":9007199254740993}';
  const app: App = { ...zipped, split: (_, { body }) => body.all, notify: () => ({ body: "ok" }) };
  const bodies = receive(app, zip(`{"all":[${element},{}]}`)).map(({ body }) => body);
  expect(bodies).toEqual([`[${element}]`, "[{}]"]);
  expect(resultsOf(app, `[${element}]`)).toEqual(["ok"]);
});

test.each(["null", " null\n", "true", "7", '"text"', wrapInSnsEnvelope("null")])(
  "gets %j, which is JSON but no object or array",
  (body) => {
    expect(resultsOf({ decode: () => [] }, body)).toEqual(["ignored"]);
    expect(resultsOf({ decode: () => undefined }, body)).toEqual([
      expect.stringMatching(/^not_an_object/),
    ]);
  },
);

const LIMIT = 4 * 1_024 * 1_024;

test.each<[RegExp, App, string]>([
  [/^ignored/, zipped, zip("[]".padEnd(LIMIT))],
  [/^unreadable_envelope: .*over the limit/, zipped, zip("[]".padEnd(LIMIT + 1))],
  [/^unreadable_envelope: .*over the limit/, { decode: () => ({ a: "x".repeat(LIMIT) }) }, "a"],
  [/^not_json: .*not UTF-8/, zipped, zip(Uint8Array.of(0x22, 0x82, 0xa0, 0x22))],
  [/^not_json: .*a text that is not JSON/, zipped, zip("a")],
  [/^not_json: .*returned nothing/, { decode: () => undefined }, "a"],
  [/^definition_failed: decode\(\) failed: .*header/, zipped, "abcdefgh"],
  [/^definition_failed: .*a promise/, { decode: async () => ({}) }, "a"],
  [/^definition_failed: .*URLSearchParams/, { decode: (text) => new URLSearchParams(text) }, "a"],
  [
    /^definition_failed: (?!.*hanako)/,
    { decode: (text) => JSON.parse(atob(text)) },
    btoa("hanako"),
  ],
])("%s", (result, app, body) => {
  expect(resultsOf(app, body)).toEqual([expect.stringMatching(result)]);
});

test("a dead letter that SQS would refuse can be redriven", () => {
  const asMessage = (body: string) =>
    fitWithLabel({ body, messageAttributes: {} }, "hash", { source_message_id: "m" });
  const longest = "x".repeat(LIMIT);
  expect(plainBody(asMessage(longest))).toHaveLength(LIMIT);
  expect(readLabel(asMessage(`${longest}x`).messageAttributes)?.stored_body).toBe("hash");
  expect(asMessage("\uffff").body).toMatch(/^H4sI/);
  expect(plainBody(asMessage("\uffff"))).toBe("\uffff");
});
