import type { StandardSchemaV1 } from "@standard-schema/spec";
import { expect, test } from "vitest";
import * as z from "zod";
import * as mini from "zod/mini";
import * as z3 from "zod/v3";
import type { Json } from "../base/json.ts";
import { describeIssues } from "./redact.ts";

async function faultOf(schema: StandardSchemaV1, payload: Json) {
  const { issues = [] } = await schema["~standard"].validate(payload);
  return describeIssues(issues, payload);
}

test.each([
  [
    "zod",
    z.object({
      sale: z.union([
        z.object({ id: z.string(), yen: z.number() }),
        z.object({ id: z.string(), usd: z.number() }),
      ]),
    }),
  ],
  [
    "zod/mini",
    mini.object({
      sale: mini.union([
        mini.object({ id: mini.string(), yen: mini.number() }),
        mini.object({ id: mini.string(), usd: mini.number() }),
      ]),
    }),
  ],
  [
    "zod 3",
    z3.object({
      sale: z3.union([
        z3.object({ id: z3.string(), yen: z3.number() }),
        z3.object({ id: z3.string(), usd: z3.number() }),
      ]),
    }),
  ],
])("a union names the fields of its nearest options: %s", async (_, schema) => {
  expect(await faultOf(schema, { sale: { usd: 5 } })).toBe(
    "sale.id: expected a string, got nothing",
  );
  expect(await faultOf(schema, { sale: { id: "S" } })).toBe(
    "sale.yen: expected a number, got nothing, or sale.usd: expected a number, got nothing",
  );
});

test("a union in Valibot's form names its fields, without their values", () => {
  const inner = (key: string) => ({
    message: 'Invalid type: Expected number but received "heavy"',
    path: [{ key }],
  });
  const union = {
    type: "union",
    message: "Invalid type: Expected Object but received Object",
    path: [{ key: "parcel" }],
    issues: [inner("grams"), inner("ounces")],
  };
  expect(describeIssues([union], { parcel: { grams: "heavy", ounces: "heavy" } })).toBe(
    'parcel.grams: Invalid type: Expected number but received "…", or ' +
      'parcel.ounces: Invalid type: Expected number but received "…"',
  );
});

test("a union keeps the app's own message", async () => {
  const schema = z.union([z.string(), z.number()], { error: "is no order number" });
  expect(await faultOf(schema, {})).toBe("the payload: is no order number");
});

test("a union in a union is explained, and deep or wide ones stay short", async () => {
  const tree: z.ZodType = z.union([z.string(), z.object({ in: z.lazy(() => tree) })]);
  expect(await faultOf(tree, { in: 1 })).toContain("in: expected a string, got a number");
  const deep = JSON.parse(`${'{"in":'.repeat(100)}1${"}".repeat(100)}`);
  expect((await faultOf(tree, deep)).length).toBeLessThan(500);
  const wide = z.union([..."abcdefgh"].map((name) => z.object({ [name]: z.string() })));
  expect(await faultOf(wide, {})).toMatch(/^a: .*, or d: [^:]*, or another option$/);
});

test("ten issues read the payload once, and none shows its values", () => {
  let reads = 0;
  const payload = {
    get name() {
      reads += 1;
      return "Yamada";
    },
  };
  const text = describeIssues(Array(10).fill({ message: "Yamada is unknown" }), payload);
  expect([reads, new Set(text.split("; "))]).toEqual([1, new Set(["the payload: … is unknown"])]);
});
