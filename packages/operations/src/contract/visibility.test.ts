import { z } from "@hono/zod-openapi";
import { expect, test } from "vitest";
import { toErrorFields } from "./error-facts.ts";
import { Cause } from "./status.ts";
import { AwsError, filterForRole, PayloadText, PublicText } from "./visibility.ts";

const Page = z.object({
  items: z.array(
    z.object({ id: PublicText.describe("An id."), body: PayloadText.optional(), error: AwsError }),
  ),
  total: z.number(),
});
const page = () => ({
  items: [{ id: "A", body: "Sato", error: "KMSDisabled: arn:aws:kms:key is disabled" }],
  total: 1,
});

test("a viewer's copy has no payload and short errors, and the original stays whole", () => {
  const original = page();
  const visible = filterForRole(Page, original, "viewer");
  expect(visible).toStrictEqual({ items: [{ id: "A", error: "KMSDisabled" }], total: 1 });
  expect(filterForRole(Page, visible, "viewer")).toStrictEqual(visible);
  expect(original).toEqual(page());
});

test.each(["operator", "admin"] as const)("an %s gets a whole copy", (role) => {
  const original = page();
  const visible = filterForRole(Page, original, role);
  expect(visible).toEqual(page());
  expect(visible.items[0]).not.toBe(original.items[0]);
});

test("viewers get no text without a mark, and no role gets a field that the schema lacks", () => {
  const Unmarked = z.object({
    text: z.string(),
    list: z.array(z.string()),
    byName: z.record(z.string(), z.number()),
    either: z.union([z.number(), z.string()]),
    anything: z.unknown(),
  });
  const known = {
    text: "Sato",
    list: ["Sato"],
    byName: { Sato: 1 },
    either: "Sato",
    anything: ["Sato"],
  };
  const value = { ...known, column: "Sato", constructor: "Sato" };
  expect(filterForRole(Unmarked, value, "viewer")).toStrictEqual({ list: [] });
  expect(filterForRole(Unmarked, value, "operator")).toStrictEqual(known);
});

test.each([
  ["GiveUp", "GiveUp"],
  ["WriteRefused", "WriteRefused"],
  ["GiveUpSato", undefined],
  ["Sato", undefined],
])("of the class %s, viewers get %s", (name, expected) => {
  expect(toErrorFields({ function: "load()", class: name }).error_class).toBe(expected);
});

test.each<[Omit<Cause, "severity">, string, string | undefined]>([
  [{ code: "not_yet" }, "TypeError: Sato", undefined],
  [
    { code: "load_failing", error_function: "load()", error_class: "TypeError" },
    "Sato",
    "load() failed: TypeError",
  ],
  [{ code: "subscriber_failing", error_case: "crashed" }, "It crashed", "It crashed"],
  [{ code: "not_recording", source: "consumer" }, "Sato: no config", "Error"],
  [{ code: "not_recording", source: "postgres" }, "Postgres 53300 for Sato", "Postgres 53300"],
  [{ code: "not_recording", source: "dynamodb" }, "ServiceUnavailable: arn", "ServiceUnavailable"],
  [{ code: "not_announcing" }, "KMSDisabled: arn", "KMSDisabled"],
  [{ code: "subscriber_stalled" }, "RangeError: Sato", "RangeError"],
  [{ code: "subscriber_failing" }, "RetryAfter: Sato", "RetryAfter"],
  [{ code: "subscriber_failing" }, "RetryAfterSato: No", "Error"],
  [
    { code: "load_failing", error_function: "load()", error_case: "timed_out" },
    "Sato",
    "load() failed: It did not finish in time",
  ],
  // A cause without a rule of its own.
  [{ code: "all_ignored" }, "no mailbox for Sato", "Error"],
])("of the cause %o with the error %s, viewers get %s", (cause, error, expected) => {
  const visible = filterForRole(Cause, { ...cause, severity: "info", error }, "viewer");
  expect(visible.error).toBe(expected);
  expect(filterForRole(Cause, visible, "viewer")).toStrictEqual(visible);
});
