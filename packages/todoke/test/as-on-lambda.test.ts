// `todoke start` with an app whose functions call a service: their concurrency, and calls without `await`.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { close, listen } from "@todoke/local/base/server";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, expect, test } from "vitest";
import { todoke } from "./command.ts";
import { installInto } from "./install.ts";

/** The most processes of each function that have waited for the service at once. */
const most: Record<string, number> = {};
const open = new Set<IncomingMessage>();
const service = createServer((request, response) => {
  const [, name = ""] = request.url?.split("/") ?? [];
  if (name === "never") return;
  open.add(request);
  const callers = [...open].map(({ url }) => url).filter((url) => url?.startsWith(`/${name}/`));
  most[name] = Math.max(most[name] ?? 0, new Set(callers).size);
  setTimeout(() => open.delete(request) && response.end(), name === "Mail" ? 6_000 : 2_500);
});

const app = mkdtempSync(join(tmpdir(), "todoke-as-on-lambda-"));
let output = "";
beforeAll(async () => {
  await installInto(app);
  writeInto(
    app,
    "sst.config.ts",
    `export default $config({ app: () => ({ name: "shop" }), async run() {
      const { Todoke } = await import("todoke/sst");
      const events = new Todoke("Events", { consumer: "app.consumer", maximumConcurrency: 2 });
      events.subscribe("Mail", { handler: "app.mail", maximumConcurrency: 2 });
      events.subscribe("Quitter", { handler: "app.quitter" });
      events.subscribe("Hasty", { handler: "app.hasty" });
    } });`,
  );
  writeInto(
    app,
    "app.ts",
    `import { createConsumer, defineEvent, GiveUp } from "todoke";
    import { createSubscriber } from "todoke/subscriber";
    import * as z from "zod";
    const call = async (name) => (await fetch("http://127.0.0.1:${await listen(service)}/" + name + "/" + process.pid)).text();
    const giveUp = () => Promise.all([call("never"), Promise.reject(new GiveUp("no"))]);
    const asked = defineEvent({ type: "asked", schema: z.object({ id: z.string() }), eventId: ({ id }) => id, load: ({ id }) => (id === "e0" ? giveUp() : call("consumer")), notify: (body) => ({ body }) });
    export const consumer = (event, context) => (created ??= createConsumer({ events: [asked] }))(event, context);
    export const mail = (event, context) => (created ??= createSubscriber({ on: () => call("Mail") }))(event, context);
    export const hasty = (event, context) => (created ??= createSubscriber({ on: async () => ["never"].forEach(call) }))(event, context);
    export const quitter = (event, context) => (created ??= createSubscriber({ on: giveUp }))(event, context);
    let created;`,
  );
  const events = Array.from({ length: 40 }, (_, id) => ({ type: "asked", data: { id: `e${id}` } }));
  writeInto(app, "events.json", JSON.stringify(events));
  const run = await todoke(app, "start --once --input events.json").ended;
  expect(run.status, run.output).toBe(0);
  output = run.output;
  return async () => {
    await close(service);
    rmSync(app, { recursive: true, force: true });
  };
});

test.each(["consumer", "Mail"])("%s has no more instances than its maximumConcurrency", (name) => {
  expect(most[name]).toBeLessThanOrEqual(2);
});

test("only the function that leaves a request open gets a warning, and only one", () => {
  expect(output.match(/.*was still open \(\S+/g)).toEqual([
    "Warning: the subscriber Hasty has returned while an HTTP request was still open (GET",
  ]);
});

test("the help promises no demo events", async () => {
  const { stdout } = await todoke(app, "start --help").ended;
  expect(stdout).toContain("--once --input FILE");
  expect(stdout).not.toContain("demo");
});
