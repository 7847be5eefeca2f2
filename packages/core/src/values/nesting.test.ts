import { describe, expect, test } from "vitest";
import * as z from "zod";
import { type App, resultsOf } from "../../test/receive.ts";
import { toOutgoingEvents } from "../sending/outgoing-event.ts";
import { timer } from "../sending/timer.ts";
import { copyValue } from "./copy.ts";
import { toJsonText } from "./json-text.ts";

/** An object with this many levels, its own included. */
function nest(levelCount: number) {
  let deep: unknown = 1;
  for (let level = 1; level < levelCount; level++) deep = [deep];
  return { deep };
}

const LIMIT = "is nested too deeply. Keep it within 1,000 levels";
const shapeWith = (schema: z.ZodType) => ({ type: "t", schema, eventId: () => "due" });
const run = (app: App) => resultsOf(app, { type: "t", data: {} })[0] ?? "";

describe.each<[string, (value: object) => string]>([
  [
    "timer",
    (value) =>
      run({
        eventId: (payload) => (Object(payload).deep ? "due" : "setting"),
        write: () => [timer(new Date("2030-01-01"), shapeWith(z.unknown()), value)],
      }),
  ],
  ["a notification", (value) => run({ notify: () => ({ body: { value } }) })],
  ...[z.unknown(), z.json()].map((schema): [string, (value: object) => string] => [
    `send, with a schema of the type ${schema.type}`,
    (value) => {
      try {
        return `${toOutgoingEvents(shapeWith(schema), value).length} event`;
      } catch (error) {
        return String(error);
      }
    },
  ]),
])("%s", (_, getResult) => {
  // Until V8 has optimized it, z.json() overflows the stack at about 1,190 levels.
  test.each([1_000, 1_050])("accepts %i levels", (levelCount) => {
    expect(getResult(nest(levelCount))).not.toMatch(/failed|refused/);
  });

  test("names the limit, wherever the stack ends", () => {
    const results = [2_000, 2_500, 3_000, 4_000, 5_000, 7_000].map(nest).map(getResult);
    for (const result of results.filter((text) => /failed|refused/.test(text)))
      expect(result).toContain(LIMIT);
    expect(getResult(nest(50_000))).toContain(LIMIT);
  });
});

test("send names the limit for a deep object with a long number", () => {
  let deep: unknown = 2n ** 70n;
  for (let level = 0; level < 5_000; level++) deep = { deep };
  expect(() => toOutgoingEvents(shapeWith(z.unknown()), deep)).toThrow(LIMIT);
});

test("a copy and an identity name the limit", () => {
  expect(() => copyValue(nest(50_000))).toThrow(LIMIT);
  expect(run({ identity: () => nest(50_000) as never })).toContain(LIMIT);
});

test("a function of the app that calls itself keeps its own error", () => {
  const toJSON = (): unknown => [toJSON()];
  expect(() => toJsonText({ toJSON }, "body")).toThrow("Maximum call stack");
});
