// Follows docs/live-development.md with SST's own `sst dev`, in a clone and in the app of "Getting started".
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { block, readDocsPage, writeExample, writeInto } from "@todoke/testing/manual";
import { expect, test } from "vitest";
import { createClone } from "./clone.ts";
import { ofType } from "./deployed.ts";
import { installInto } from "./install.ts";
import { openDevStage, whyNoDevStage } from "./sst/dev.ts";

const PAGE = "live-development.md";

async function createOwnApp(): Promise<string> {
  const app = mkdtempSync(join(tmpdir(), "todoke-live-"));
  await installInto(app);
  writeExample(app);
  writeInto(app, "src/send-invoice.ts", block(PAGE, "// src/send-invoice.ts"));
  return app;
}

const ways = [
  {
    name: "a clone",
    create: createClone,
    component: "Events",
    start: block(PAGE, "npm run token"),
    send: block(PAGE, "npx sst shell --stage hanako -- npm"),
    definition: "packages/orders/src/order-placed.ts",
    consumer: "packages/functions/src/consumer.ts",
  },
  {
    name: "an own app",
    create: createOwnApp,
    component: "Invoices",
    start: block(PAGE, "npx todoke token"),
    send: block(PAGE, "npx sst shell --stage hanako -- node"),
    definition: "src/events.ts",
    consumer: "src/consumer.ts",
  },
];

test.for(ways)("the page works in $name", async (way, { skip, onTestFinished }) => {
  const whySkipped = whyNoDevStage();
  skip(whySkipped !== undefined, whySkipped);
  const app = await way.create();
  const stage = openDevStage(app, way.component);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") console.error((await stage.run("terminal")).slice(-5_000));
    await stage.close();
    rmSync(app, { recursive: true, force: true, maxRetries: 5 });
  });
  const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 120_000, interval: 500 });
  const api = async (path: string) =>
    JSON.parse((await stage.run("request", `/api/v1${path}`)).body);
  const read = (id: string) => api(`/events/${encodeURIComponent(id)}`);
  const ids: string[] = [];
  /** @returns the event's page, when the consumer has finished */
  async function send() {
    await stage.run("shell", way.send);
    await eventually(() => stage.run("waitingMessages")).toBe(0);
    const { items } = await api("/events");
    expect(items).toHaveLength(ids.length + 1);
    ids.unshift(items[0].event_id);
    return read(items[0].event_id);
  }
  function edit(file: string, change: (text: string) => string) {
    expect(readDocsPage(PAGE)).toContain(`\`${file}\``);
    writeInto(app, file, change(readFileSync(join(app, file), "utf8")));
  }

  const [createToken = "", start = ""] = way.start.split("\n");
  await stage.run("signIn", createToken);
  await stage.run("start", start);
  await eventually(() => stage.run("terminal")).toMatch(new RegExp(`${way.component}: https?://`));
  expect((await stage.run("request", "/")).body).toContain("<title>Todoke</title>");
  expect((await send()).event).toMatchObject({ state: "sent", sent_by: "consumer" });

  // An event may be faster than SST's watcher, so these steps can send several.
  edit(way.definition, (text) => text.replace(/subject: "[^"]+"/, 'subject: "Changed live"'));
  await eventually(async () => JSON.stringify(await send())).toContain("Changed live");

  const line = block(PAGE, "if (process.env.SST_DEV)");
  edit(way.consumer, (text) => text + line);
  await eventually(async () => (await send()).event.state).toBe("pending");
  await stage.run("sweep");
  expect((await read(ids[0] ?? "")).event).toMatchObject({ state: "sent", sent_by: "sweeper" });
  edit(way.consumer, (text) => text.replace(line, ""));
  await eventually(async () => (await send()).event.sent_by).toBe("consumer");
  expect(await stage.run("refusedCalls")).toEqual([]);

  await stage.run("stop");
  expect(await stage.run("terminal")).not.toContain("npm start");
  await stage.run("shell", block(PAGE, "npx sst remove"));
  expect(await stage.run("resources")).toEqual([]);
  const tables = ofType(await stage.run("removed"), "dynamodb/table:Table");
  expect(new Set(tables.map(({ retain }) => retain))).toEqual(new Set([false]));
});
