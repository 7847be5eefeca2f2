import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findSpelledTableNames } from "./table-names.ts";

const folder = mkdtempSync(join(tmpdir(), "todoke-names-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['{ TableName: "Billing" }', 1],
  ["new Entity(schema, { table: 'Billing' })", 1],
  ["const BILLING_TABLE = `Billing`", 1],
  ['await get("Billing", key, schema)', 1],
  ['{ inbox: "MailInbox" }', 1],
  ["{ TableName: Resource.Billing.name }", 0],
  ['{ table: process.env.TABLE ?? "Billing" }', 0],
  ['{ service: "Billing", table: "billing" }', 0],
  ['labels.get("Billing")', 0],
  ['// TableName: "Billing"', 0],
])("%s gets %i warnings", (line, count) => {
  const file = join(folder, "events.ts");
  writeFileSync(file, `\n${line}\n`);
  expect(findSpelledTableNames([file, file], ["Billing", "MailInbox"])).toEqual(
    Array(count).fill(expect.stringMatching(/Use Resource.\w+.name \(at .*events.ts:2\)$/)),
  );
});
