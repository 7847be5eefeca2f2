// Code that an app's developers write, run in a process of its own.

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { block } from "@todoke/testing/manual";
import { buildEventsFile, readContinuations } from "@todoke/testing/page-code";
import { root } from "@todoke/testing/root";
import { shell, TSC } from "@todoke/testing/shell";
import { expect, onTestFinished, test } from "vitest";

function createApp(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "todoke-definitions-"));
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

const CHARGES_TEST = `
import { tryConsumer } from "todoke/test";
import { defineEvent } from "todoke";
import { expect, test } from "vitest";
import * as z from "zod";
import { chargeRequested } from "./charges.ts";

const filled = defineEvent({
  type: "filled",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  write: () => [{ Update: { TableName: "Billing", Key: { pk: "wallet#W" }, UpdateExpression: "ADD yen :yen", ExpressionAttributeValues: { ":yen": 100 } } }],
});
const fill = (id: string) => ({ body: { type: "filled", data: { id } } });
const order = (orderId: string) => ({ body: { type: "charge.requested", data: { orderId, walletId: "W", yen: 60 } } });

test("a declined order stays declined after a top-up", async () => {
  const messages = [fill("first"), order("A"), order("B"), fill("second"), order("B")];
  const { events, rows } = await tryConsumer({ events: [filled, chargeRequested] }, messages);
  const results = events.slice(1, 3).map((event) => JSON.parse(Object(event).notification.body).result);
  expect(results).toEqual(["charged", "declined"]);
  expect(events[4]?.outcome).toBe("duplicate");
  expect(rows).toEqual([{ pk: "wallet#W", yen: 140 }]);
});`;

test("the docs' definitions compile, and their tests pass silently without links", async () => {
  const { folder, node } = createApp({
    "src/events.ts": buildEventsFile(),
    "src/events.test.ts":
      block("testing.md", "// src/events.test.ts") + readContinuations("recipes/test-messages.md"),
    "src/statistics.ts": block("subscribers.md", "// src/statistics.ts"),
    "src/statistics.test.ts": block("testing.md", "// src/statistics.test.ts"),
    "src/charges.ts": block("recipes/charge-or-decline.md", "// src/charges.ts"),
    "src/charges.test.ts": CHARGES_TEST,
    "src/sst-env.d.ts":
      'import "sst"; declare module "sst" { interface Resource { Billing: { name: string } } }',
    "tsconfig.json": JSON.stringify({ extends: join(root, "tsconfig.json"), include: ["src"] }),
  });
  const { stdout, stderr } = node("node_modules/vitest/vitest.mjs", "run", "--no-cache");
  expect(stderr).toBe("");
  expect(stdout).toContain("5 passed (5)");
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
