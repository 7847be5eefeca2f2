import { expect, test } from "vitest";
import * as mini from "zod/mini";
import * as z3 from "zod/v3";
import { watchRow } from "./schema-names.ts";

const spread = (row: unknown) => ({ ...Object(row) });

test.each<[string, { "~standard": { validate(row: unknown): unknown } }]>([
  ["Zod 3's preprocess", z3.preprocess(spread, z3.object({ locked: z3.boolean().optional() }))],
  [
    "Zod 3's pipe",
    z3.record(z3.any()).pipe(z3.object({ locked: z3.boolean().optional() }).brand()),
  ],
  [
    "Zod Mini's pipe",
    mini.pipe(mini.transform(spread), mini.object({ locked: mini.optional(mini.boolean()) })),
  ],
])("finds a missing attribute behind %s", (_, schema) => {
  const names = new Set<string>();
  const watched = watchRow({ pk: "a" }, names);
  schema["~standard"].validate(watched.row);
  expect(watched.addNamesBehindCopy(schema)).toBe(true);
  expect(names).toContain("locked");
});
