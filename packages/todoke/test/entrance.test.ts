// Losses at the entrance, with the packed file: from a request to the overview and the printed alert.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { signedRequest } from "../src/try/signed-request.ts";
import { type Running, startTodoke, todoke } from "./command.ts";
import { installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-entrance-"));
const write = (file: string, content: string) => writeInto(app, file, content);
const SECRET = "whsec_test";
const SOON = { timeout: 60_000, interval: 200 };

const configuration = `export default $config({ app: () => ({ name: "shop", home: "aws" }), async run() {
  const { Todoke } = await import("todoke/sst");
  const pay = new Todoke("Pay", { consumer: "consumer.handler", alerts: { slack: new sst.Secret("Hook") } });
  new sst.aws.Function("Api", { handler: "api.handler", url: true, link: [pay] });
} });`;

const api = `import { Hono } from "hono";
import { handle } from "hono/aws-lambda";
import { webhook } from "todoke/send";
const stripe = webhook("stripe", { secret: "${SECRET}" });
export const handler = handle(new Hono().post("/", (c) => stripe(c.req.raw)));`;

const server = `import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { webhook } from "todoke/send";
const stripe = webhook("stripe", { secret: "${SECRET}" });
const server = createServer(async (request, response) => {
  const { method, headers } = request;
  const { status } = await stripe(new Request("http://127.0.0.1/", { method, headers, body: await buffer(request) }));
  response.writeHead(status).end();
}).listen(0, "127.0.0.1", () => console.log("http://127.0.0.1:" + server.address().port + "/"));`;

const consumer = (
  type = "stripe.invoice.paid",
  ignore = ["stripe.*"],
) => `import { existsSync } from "node:fs";
import { createConsumer, defineEvent, NotYet } from "todoke";
import * as z from "zod";
const usual = { schema: z.object({ id: z.string() }), eventId: ({ id }) => id, notify: () => ({}) };
const load = async () => { if (existsSync(${JSON.stringify(join(app, "wait"))})) throw new NotYet("the charge"); };
const events = [defineEvent({ ...usual, type: "${type}" }), defineEvent({ ...usual, type: "stripe.refund.created", load })];
export const handler = createConsumer({ events, ignore: ${JSON.stringify(ignore)} });`;

let local: Running;
let printed = 0;
let sent = 0;

beforeAll(async () => {
  await installInto(app);
  write("sst.config.ts", configuration);
  write("api.ts", api);
  write("server.mjs", server);
  write("consumer.ts", consumer());
  local = await startTodoke(app);
  return async () => {
    await local.stop();
    rmSync(app, { recursive: true, force: true });
  };
});

beforeEach(async () => {
  await ask("/sandbox/reset", {});
  await pass(1);
});

async function ask(path: string, body?: object) {
  const [, dashboard] = /Dashboard +(\S+)/.exec(local.output()) ?? [];
  const headers = { "content-type": "application/json" };
  const response = await fetch(
    `${dashboard}/api/v1${path}`,
    body && { method: "POST", headers, body: JSON.stringify(body) },
  );
  expect(response.status).toBe(200);
  return Object(await response.json());
}

const logged = (pattern: RegExp) =>
  readFileSync(join(app, ".todoke/state/functions.log"), "utf8").match(pattern)?.length ?? 0;

/** Moves the clock by each of these minutes, which runs the sweeper. @returns the new alerts */
async function pass(...minutes: number[]): Promise<string[]> {
  for (const one of minutes) {
    const runs = logged(/"swept"/g);
    await ask("/sandbox/clock", { seconds: one * 60 });
    await expect.poll(() => logged(/"swept"/g), SOON).toBeGreaterThan(runs);
  }
  const all = () => local.output().match(/(Action needed|This problem is over).*/g) ?? [];
  await expect.poll(() => all().length - logged(/"message":"alert"/g), SOON).toBe(0);
  const alerts = all().slice(printed);
  printed += alerts.length;
  return alerts;
}

/** @returns the different statuses */
async function post(
  count: number,
  { type = "invoice.paid", secret = SECRET, url = local.urlOf("Api") } = {},
) {
  const statuses = new Set<number>();
  for (let index = 0; index < count; index++) {
    sent += 1;
    const body = { id: `evt_${sent}`, type };
    statuses.add((await fetch(signedRequest("stripe", { secret, url, body }))).status);
  }
  return [...statuses];
}

const causes = async () => (await ask("/overview")).causes;
const drained = () =>
  expect
    .poll(async () => (await ask("/overview")).event_queue, SOON)
    .toMatchObject({ waiting: 0, in_flight: 0 });

async function startServer(): Promise<string> {
  const { child, ended, output } = todoke(app, "exec -- node server.mjs");
  onTestFinished(async () => {
    child.kill("SIGTERM");
    await ended;
  });
  return vi.waitUntil(() => /^http:\S+\/$/m.exec(output())?.[0], SOON);
}

test.each([
  ["todoke start serves", async () => local.urlOf("Api")],
  ["todoke exec runs", startServer],
])("a wrong secret is a problem with an alert, in a route that %s", async (_, urlOf) => {
  const url = await urlOf();
  const title = "The webhook stripe refuses requests: wrong signature.";
  expect(await post(12, { url, secret: "whsec_rotated" })).toEqual([401]);
  expect(await pass(1, 1, 120, 1)).toEqual([`Action needed. ${title}`]);
  expect(await ask("/overview")).toMatchObject({
    causes: [{ code: "webhook_refused", webhook: "stripe", reason: "wrong_signature", count: 12 }],
    is_new: true,
  });
  await post(2, { url, secret: "whsec_rotated" });
  await pass(10, 1);
  expect(await post(1, { url })).toEqual([200]);
  await drained();
  expect(await pass(1, 1, 1)).toEqual([`This problem is over: ${title}`]);
  await local.prints(/is over.*\n.*14 requests were refused.*deliver them again/);
  expect(await causes()).toEqual([]);
});

test("a day with scanners, ignored types and short waits raises no alert", async () => {
  const alerts = [];
  for (let hour = 0; hour < 24; hour += 3) {
    expect((await fetch(local.urlOf("Api"), { method: "POST", body: "a=1" })).status).toBe(401);
    await post(1);
    await post(12, { type: "customer.created" });
    await drained();
    write("wait", "");
    await post(4, { type: "refund.created" });
    const waits = () =>
      expect.poll(causes, SOON).toMatchObject([{ code: "not_yet", severity: "info", count: 4 }]);
    for (const minutes of [1, 1]) {
      await waits();
      alerts.push(...(await pass(minutes)));
    }
    rmSync(join(app, "wait"));
    alerts.push(...(await pass(4)));
    await drained();
    alerts.push(...(await pass(174)));
  }
  expect([alerts, await causes()]).toEqual([[], []]);
});

test("waits that have used half of their time raise an alert", async () => {
  const title = "12 stripe.refund.created events have used over half of the waiting time.";
  write("wait", "");
  await post(12, { type: "refund.created" });
  await expect.poll(causes, SOON).toMatchObject([{ severity: "info", count: 12 }]);
  await pass(40);
  await expect.poll(causes, SOON).toMatchObject([{ severity: "warning", past_half: 12 }]);
  expect(await pass(0.5, 0.5)).toEqual([`Action needed. ${title}`]);
  rmSync(join(app, "wait"));
  await ask("/sandbox/clock", { seconds: 240 });
  await drained();
  expect(await pass(1, 1, 1)).toEqual([`This problem is over: ${title}`]);
});

async function deploy(source: string) {
  const reloads = () => local.output().split("Reloaded your changes").length;
  const before = reloads();
  write("consumer.ts", source);
  await expect.poll(reloads, SOON).toBeGreaterThan(before);
}

test.each([
  ["its spelling is fixed", consumer()],
  ["ignore names it", consumer("stripe.invoice.payed", ["stripe.*", "stripe.invoice.paid"])],
])(
  "a recorded type that a wildcard ignores is a problem with an alert, until %s",
  async (_, fixed) => {
    const title = "Events of type stripe.invoice.paid are no longer recorded.";
    await post(2);
    await drained();
    await deploy(consumer("stripe.invoice.payed"));
    expect(await post(15)).toEqual([200]);
    await post(3, { type: "refund.created" });
    await drained();
    expect(await pass(1, 1, 1, 180, 1)).toEqual([`Action needed. ${title}`]);
    expect(await causes()).toMatchObject([{ code: "type_ignored", count: 15 }]);
    expect((await ask("/type-figures?range=day")).items).toContainEqual(
      expect.objectContaining({ event_type: "stripe.invoice.paid", recorded: 2, ignored: 15 }),
    );
    await deploy(fixed);
    expect(await pass(1, 1, 1, 1)).toEqual([`This problem is over: ${title}`]);
    expect(await causes()).toEqual([]);
  },
);
