// Runs docs/recipes/sentry.md with Sentry's real SDK, against a mock of its server.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { close, listen } from "@todoke/local/base/server";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import { installPackages } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";
import { invoice } from "./stage.ts";

const home = mkdtempSync(join(tmpdir(), "todoke-sentry-"));
const app = join(home, "app");
const ids = Array.from({ length: 10 }, (_, index) => `I-${index}`);

const reports: { tags: { eventId: string } }[] = [];
const sentry = createServer(async (request, response) => {
  const bytes = await buffer(request);
  const text = String(request.headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes);
  const errors = text.split("\n").filter((line) => line.includes('"exception"'));
  reports.push(...errors.map((line) => JSON.parse(line)));
  response.end("{}");
});

beforeAll(async () => {
  await installPackages(home, "@sentry/aws-serverless@11.21.0");
  await installInto(app, ["@types/node"]);
  writeExample(app);
  const events = block("getting-started.md", "// src/events.ts");
  const bug = 'notify: () => { throw new TypeError("No template"); },';
  writeInto(app, "src/events.ts", events.replace(/notify: .*/, bug));
  const recipe = block("recipes/sentry.md", "import * as Sentry");
  writeInto(app, "src/consumer.ts", `import { invoicePaid } from "./events.ts"; ${recipe}`);
  const environment = { SENTRY_DSN: `http://key@127.0.0.1:${await listen(sentry, [0])}/1` };
  const config = block("getting-started.md", "// sst.config.ts");
  const consumer = `{ handler: $&, environment: ${JSON.stringify(environment)} }`;
  writeInto(app, "sst.config.ts", config.replace('"src/consumer.handler"', consumer));
  writeInto(app, "invoices.json", JSON.stringify(ids.map((id) => invoice(id, id, 500))));
});
afterAll(async () => {
  await close(sentry);
  rmSync(home, { recursive: true, force: true });
});

test("Sentry gets each of ten events that fail with the same error", async () => {
  const { status, output } = await todoke(app, "start --once --input invoices.json").ended;
  expect(status, output).toBe(0);
  expect(reports.map(({ tags }) => tags.eventId).sort()).toEqual(ids);
  expect(reports[0]).toMatchObject({
    tags: { eventType: "invoice.paid", willRetry: false },
    exception: { values: [{ type: "TypeError", value: "No template" }] },
  });
});

test("the recipe compiles with Sentry's types", () =>
  checkTypes(app, { target: "esnext", types: ["node"] }));
