// Code that an app's developers write, run in a process of its own.

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { block } from "@todoke/testing/manual";
import { buildEventsFile, readContinuations } from "@todoke/testing/page-code";
import { root } from "@todoke/testing/root";
import { shell, TSC } from "@todoke/testing/shell";
import { expect, onTestFinished, test } from "vitest";

function createApp(files: Readonly<Record<string, string>>) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "todoke-definitions-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  mkdirSync(join(folder, "src"));
  for (const [name, text] of Object.entries({ "package.json": '{"type":"module"}', ...files })) {
    writeFileSync(join(folder, name), text);
  }
  // No links, no region and no credentials.
  const env = { PATH: process.env.PATH, NO_COLOR: "1", AWS_EC2_METADATA_DISABLED: "true" };
  const node = (...args: string[]) =>
    spawnSync(process.execPath, args, { cwd: folder, env, encoding: "utf8", timeout: 150_000 });
  return { folder, node };
}

/** The examples of the README, of a busy row, of retries and of a deleted row. */
const EXAMPLES_TEST = `
import { tryConsumer, tryEvent } from "todoke/test";
import { defineEvent, unlessSuperseded } from "todoke";
import { expect, test, vi } from "vitest";
import * as z from "zod";
import { Customer, customerRenamed, saleMade, time } from "./events.ts";
import { invoicePaid } from "./readme.ts";
import { addressGiven } from "./retries.ts";

const messages = (type: string, ...payloads: object[]) => payloads.map((data) => ({ body: { type, data } }));

test("the README's definition adds each invoice once", async () => {
  const [first, second] = ["I-1", "I-2"].map((invoiceId) => ({ invoiceId, customerId: "C", yen: 500 }));
  const { rows } = await tryConsumer({ events: [invoicePaid] }, messages("invoice.paid", first!, first!, second!));
  expect(rows).toMatchObject([{ customerId: "C", yen: 1000 }]);
});

test("each sale is added to its day once", async () => {
  const sales = ["1", "2", "1", "3"].map((saleId) => ({ saleId, day: "2030-04-01", yen: 100 }));
  const { rows, warnings } = await tryConsumer({ events: [saleMade] }, messages("sale.made", ...sales));
  expect(rows).toMatchObject([{ day: "2030-04-01", yen: 300 }]);
  expect(warnings).toEqual([]);
});

test("each answer of the service has the outcome of its comment", async () => {
  const answer = (status: number) => {
    vi.spyOn(globalThis, "fetch").mockResolvedValue(new Response("Kyoto", { status, headers: { "retry-after": "120" } }));
    return tryEvent(addressGiven, { id: "1", zip: "600-8216" });
  };
  expect((await answer(200)).notification?.body).toContain('"address":"Kyoto"');
  await expect(answer(400)).rejects.toMatchObject({ reason: "given_up" });
  await expect(answer(429)).rejects.toMatchObject({ name: "Error", cause: { name: "RetryAfter" } });
  await expect(answer(503)).rejects.toMatchObject({ name: "Error", cause: { message: "The service responded with 503" } });
});

test("a late update does not fill a row that keeps the time of its deletion", async () => {
  const deleted = defineEvent({
    type: "deleted",
    schema: z.object({ at: time }),
    eventId: () => "deleted",
    write: ({ at }) => [unlessSuperseded(Customer.put({ customerId: "C", renamedAt: at })
      .where((row, { notExists, lte }) => \`\${notExists(row.renamedAt)} OR \${lte(row.renamedAt, at)}\`))],
  });
  const rename = (day: number) => messages("customer.renamed", { renameId: \`\${day}\`, customerId: "C", name: "Mori", renamedAt: \`2030-04-0\${day}T00:00:00Z\` });
  const all = [...rename(1), ...messages("deleted", { at: "2030-04-03T00:00:00Z" }), ...rename(2)];
  const { events, rows } = await tryConsumer({ events: [customerRenamed, deleted] }, all);
  expect(events.map(({ outcome }) => outcome)).toEqual(["recorded", "recorded", "superseded"]);
  expect(rows[0]).not.toHaveProperty("name");
});`;

test("the docs' definitions compile, and their tests pass silently without links", async () => {
  const { folder, node } = createApp({
    "src/events.ts": `${buildEventsFile()} ${readContinuations("recipes/busy-row.md")} export { Customer };`,
    "src/readme.ts": `import { createConsumer, defineEvent } from "todoke";
      import * as z from "zod";
      import { Balance } from "./events.ts";
      ${block("../README.md", "export const invoicePaid")}`,
    "src/retries.ts": readContinuations("retries.md"),
    "src/examples.test.ts": EXAMPLES_TEST,
    "src/events.test.ts":
      block("testing.md", "// src/events.test.ts") + readContinuations("recipes/test-messages.md"),
    "src/statistics.ts": block("subscribers.md", "// src/statistics.ts"),
    "src/statistics.test.ts": block("testing.md", "// src/statistics.test.ts"),
    "src/app.test.ts": block("testing.md", "// src/app.test.ts"),
    "src/sst-env.d.ts":
      'import "sst"; declare module "sst" { interface Resource { Billing: { name: string } } }',
    "tsconfig.json": JSON.stringify({ extends: join(root, "tsconfig.json"), include: ["src"] }),
  });
  const { stdout, stderr } = node("node_modules/vitest/vitest.mjs", "run", "--no-cache");
  expect(stderr).toBe("");
  expect(stdout).toContain("9 passed (9)");
  expect(await shell(folder, TSC)).toBe("");
});

test("an error in a minified bundle is traced to the app's line, also from inside a library", async () => {
  const { folder, node } = createApp({
    "src/events.ts": [
      'import { string } from "zod/mini";',
      'export const own = () => { throw new Error("x\\n    at payload.ts:1:1"); };',
      "export const library = () => string().parse(1);",
      'export const builtIn = () => JSON.parse("{");',
    ].join("\n"),
    "src/main.ts": `
      import { sourceLocation } from ${JSON.stringify(join(root, "packages/core/src/diagnostics/source-location.ts"))};
      import { own, library, builtIn } from "./events.ts";
      for (const run of [own, library, builtIn]) try { run(); } catch (error) { console.log(sourceLocation(error)); }`,
  });
  const outDirectory = join(folder, ".sst/artifacts/Consumer-src");
  const { file } = await bundleHandler({
    entry: join(folder, "src/main.ts"),
    outDirectory,
    sourceMaps: true,
  });
  for (const flags of [[], ["--enable-source-maps"]]) {
    expect(node(...flags, file).stdout).toBe("src/events.ts:2\nsrc/events.ts:3\nsrc/events.ts:4\n");
  }
});
