// Runs the shipping example of docs/recipes/paid-call.md and a slow subscriber from the packed file. Their services are mocks.
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import { type Clients, createClients } from "@todoke/local/base/clients";
import { spawnOwn } from "@todoke/local/base/own-process";
import { close, listen } from "@todoke/local/base/server";
import { findFreePort } from "@todoke/testing/free-port";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkTypes, installInto } from "./install.ts";
import { MODERATION_APP } from "./moderation-app.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-subscribers-"));
const read = (file: string) => readFileSync(join(app, ".todoke/state", file), "utf8");
const patiently = { timeout: 90_000 };

/** Tells the mocks which process calls, so that they can kill it. */
const REPORT_PID = `
const plainFetch = fetch;
globalThis.fetch = (...args) => {
  const request = new Request(...args);
  request.headers.set("x-pid", String(process.pid));
  return plainFetch(request);
};`;

/** Dies after the first batch that holds each sent type, before SQS has deleted it. */
const DYING_CONSUMER = `
import { existsSync, writeFileSync } from "node:fs";
import { handler as consume } from "./consumer.ts";
export const handler: typeof consume = async (...args) => {
  const result = await consume(...args);
  for (const type of ["label.bought", "review.judged"]) {
    const marker = ${JSON.stringify(app)} + "/killed-" + type;
    if (!JSON.stringify(args[0]).includes(type) || existsSync(marker)) continue;
    writeFileSync(marker, "");
    process.kill(process.pid, "SIGKILL");
  }
  return result;
};`;

/** Sends each event three times. The last copy uses the app's own client. */
const PRODUCER = `
import { SendMessageCommand, SQSClient } from "@aws-sdk/client-sqs";
import { Resource } from "sst";
import { send } from "todoke/send";
import { orderPaid } from "./orders.ts";
import { reviewPosted } from "./reviews.ts";
const { type, data } = JSON.parse(process.argv[2] ?? "");
if (type === orderPaid.type) await send(orderPaid, [data, data]);
else await send(reviewPosted, [data, data]);
const MessageBody = JSON.stringify({ type, data });
await new SQSClient().send(new SendMessageCommand({ QueueUrl: Resource.Events.queue, MessageBody }));`;

interface Call {
  readonly path: string;
  readonly body: string;
  readonly key: unknown;
  /** Sends SIGKILL to the function that waits for the answer. */
  kill(): void;
}
const calls: Call[] = [];
const callsTo = (path: string, about: string) =>
  calls.filter((call) => call.path === path && call.body.includes(about));
/** @returns the body of the answer; undefined for status 500 */
let answer: (call: Call) => Promise<string | undefined>;
const mocks = createServer(async (request, response) => {
  const call = {
    path: request.url ?? "",
    body: await text(request),
    key: request.headers["idempotency-key"],
    kill: () => void process.kill(Number(request.headers["x-pid"]), "SIGKILL"),
  };
  calls.push(call);
  const body = await answer(call);
  response.writeHead(body === undefined ? 500 : 200).end(body);
});

let system: ReturnType<typeof spawnOwn>;
let dashboard = "";
let endpoint = "";
let clients: Clients;

beforeAll(async () => {
  await installInto(app, ["vitest", "@types/node"]);
  for (const [file, code] of Object.entries(MODERATION_APP)) writeInto(app, file, code);
  for (const file of ["src/orders.ts", "src/shipping.ts"]) {
    writeInto(app, file, block("recipes/paid-call.md", `// ${file}`));
  }
  writeInto(app, "src/shipping.test.ts", block("recipes/paid-call.md", "// src/shipping.test.ts"));
  for (const name of ["shipping", "moderation"]) {
    writeInto(
      app,
      `src/watched-${name}.ts`,
      `export { handler } from "./${name}.ts";${REPORT_PID}`,
    );
  }
  writeInto(app, "src/watched-consumer.ts", DYING_CONSUMER);
  writeInto(app, "src/produce.ts", PRODUCER);
  const config = MODERATION_APP["sst.config.ts"];
  writeInto(app, "sst.config.ts", config.replaceAll('"src/', '"src/watched-'));
  const url = `http://127.0.0.1:${await listen(mocks, [0])}`;
  const secrets = { Carrier: url, Mailer: url, Model: `${url}/model`, EventBridge: `${url}/bus` };
  const lines = Object.entries(secrets).map(([name, value]) => `SST_SECRET_${name}Url=${value}\n`);
  writeInto(app, ".env", lines.join(""));
  await start();
});

async function start(): Promise<void> {
  const [port, dashboardPort] = [await findFreePort(), await findFreePort()];
  const flags = `--port ${port} --dashboard-port ${dashboardPort}`;
  const args = ["node_modules/todoke/cli.js", "start", ...flags.split(" ")];
  system = spawnOwn(process.execPath, args, { cwd: app });
  let output = "";
  for (const stream of [system.stdout, system.stderr]) stream?.on("data", (one) => (output += one));
  dashboard = `http://127.0.0.1:${dashboardPort}`;
  while (!output.includes("Dashboard")) {
    if (system.exitCode !== null) throw new Error(output);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  endpoint = JSON.parse(read("environment.json")).AWS_ENDPOINT_URL;
  clients = createClients(endpoint);
}

async function stop(signal: NodeJS.Signals): Promise<void> {
  clients?.destroy();
  if (system?.kill(signal)) await once(system, "exit");
}

afterAll(async () => {
  await stop("SIGINT");
  await close(mocks);
  rmSync(app, { recursive: true, force: true });
});

/** Only the file names an endpoint and credentials. */
const produce = (type: string, data: object) =>
  shell(
    app,
    `"${process.execPath}" --env-file=.todoke/state/local.env src/produce.ts '${JSON.stringify({ type, data })}'`,
    { AWS_EC2_METADATA_DISABLED: "true" },
  );

async function republish(eventId: string): Promise<void> {
  const response = await fetch(
    `${dashboard}/api/v1/events/${encodeURIComponent(eventId)}/republish`,
    {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ reason: "a copy", force: true }),
    },
  );
  expect(response.status, await response.text()).toBe(200);
}

async function rowsAbout(id: string, TableName = "Shop") {
  const { Items = [] } = await clients.dynamodb.send(new ScanCommand({ TableName }));
  return Items.map(toPlain).filter((row) => JSON.stringify(row).includes(id));
}

const notificationsOf = (eventId: string) =>
  read("announcements.jsonl")
    .split("\n")
    .filter((line) => line && JSON.parse(line).MessageAttributes.event_id.Value === eventId).length;

async function attributesOf(queue: string) {
  const QueueUrl = `${new URL(endpoint).origin}/000000000000/todoke-${queue}`;
  const ask = new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ["All"] });
  return (await clients.sqs.send(ask)).Attributes ?? {};
}

/** Waits until no queue holds a message, so none has become a dead letter or undelivered. */
async function drained(): Promise<void> {
  const names = "events notices-Shipping notices-Moderation announcements dead-letters undelivered";
  const counts = async () => {
    const left: string[] = [];
    for (const name of names.split(" ")) {
      const all = await attributesOf(name);
      if (
        all.ApproximateNumberOfMessages !== "0" ||
        all.ApproximateNumberOfMessagesNotVisible !== "0"
      )
        left.push(name);
    }
    return left;
  };
  await expect.poll(counts, patiently).toEqual([]);
}

test("one label is bought although the mail fails ten times and processes are killed", async () => {
  answer = async ({ path, kill }) => {
    const count = callsTo(path, "").length;
    if (path === "/labels")
      return JSON.stringify({ trackingUrl: `https://track.example/${count}` });
    if (count === 2 || count === 5) kill();
    return count > 10 ? "{}" : undefined;
  };
  await produce("order.paid", { orderId: "O-1", email: "hanako@example.com" });
  await expect.poll(() => callsTo("/mails", "").length).toBeGreaterThan(0);
  await republish("O-1");
  await republish("O-1");
  await drained();

  // The UUID of "Shipping/O-1" in the stage shop/local: the subscriber has its name from `subscribe`.
  expect(callsTo("/labels", "O-1")).toMatchObject([
    { key: "0e307465-4415-5ef5-a7a1-323577178038/label" },
  ]);
  expect(callsTo("/mails", "").map(({ body }) => JSON.parse(body))).toEqual(
    Array(11).fill({ to: "hanako@example.com", text: "https://track.example/1" }),
  );
  expect(await rowsAbout("O-1")).toEqual([
    { pk: "label/O-1", orderId: "O-1", trackingUrl: "https://track.example/1" },
  ]);
  expect([notificationsOf("O-1"), notificationsOf("label/O-1")]).toEqual([3, 1]);
  expect(existsSync(join(app, "killed-label.bought"))).toBe(true);
});

const forwarded = (reviewId: string) =>
  callsTo("/bus", reviewId).map(
    ({ body }) => JSON.parse(JSON.parse(body).Entries[0].Detail).verdict,
  );
const ACCEPTED = '{"FailedEntryCount":0}';

test("copies that arrive during the model's call start no second call", async () => {
  const verdict = Promise.withResolvers<string>();
  answer = async ({ path, kill }) => {
    if (path === "/model") return verdict.promise;
    if (forwarded("R-1").length === 1) kill();
    return ACCEPTED;
  };
  await produce("review.posted", { reviewId: "R-1", text: "Good tea" });
  await expect.poll(() => callsTo("/model", "Good tea")).toHaveLength(1);
  await republish("review/R-1");
  await republish("review/R-1");
  await expect
    .poll(() => read("functions.log").match(/review\/R-1.*Another copy/g)?.length)
    .toBeGreaterThan(1);
  // Long enough for three local retries.
  setTimeout(verdict.resolve, 4_000, "fine");
  await drained();

  expect(callsTo("/model", "Good tea")).toHaveLength(1);
  expect(await rowsAbout("R-1")).toEqual([{ pk: "verdict/R-1", reviewId: "R-1", verdict: "fine" }]);
  expect([notificationsOf("review/R-1"), notificationsOf("verdict/R-1")]).toEqual([3, 1]);
  // The first call's process was killed.
  expect(forwarded("R-1")).toEqual(["fine", "fine"]);
  expect(existsSync(join(app, "killed-review.judged"))).toBe(true);
});

test("a crash during the model's call repeats it, and one verdict is stored", async () => {
  let claims: Record<string, unknown>[] = [];
  answer = async ({ path, kill }) => {
    if (path === "/bus") return ACCEPTED;
    const count = callsTo("/model", "Cold tea").length;
    claims = await rowsAbout("review/R-2", "ModerationInbox");
    if (count === 1) kill();
    return `verdict ${count}`;
  };
  await produce("review.posted", { reviewId: "R-2", text: "Cold tea" });
  await expect.poll(() => forwarded("R-2"), patiently).toEqual(["verdict 2"]);
  // The claim lasts as long as the function may run.
  expect(Number(claims[0]?.claimed_until) - Date.now()).toBeGreaterThan(120_000);
  await drained();
  expect(callsTo("/model", "Cold tea")).toHaveLength(2);
  expect(await rowsAbout("R-2")).toMatchObject([{ verdict: "verdict 2" }]);
});

test("a restart does not wait for the claims of the previous run", async () => {
  answer = () => new Promise(() => {});
  await produce("review.posted", { reviewId: "R-3", text: "Old tea" });
  await expect.poll(() => callsTo("/model", "Old tea")).toHaveLength(1);
  await stop("SIGKILL");
  answer = async ({ path }) => (path === "/bus" ? ACCEPTED : "late");
  await start();
  await expect.poll(() => forwarded("R-3")).toEqual(["late"]);
});

test("the local queue has the deployed visibility timeout and attempts", async () => {
  expect(await attributesOf("notices-Moderation")).toMatchObject({
    VisibilityTimeout: "1100",
    RedrivePolicy: expect.stringContaining('"maxReceiveCount":2}'),
  });
});

test("the examples compile, and their test with trySubscriber passes", async () => {
  await checkTypes(app, { target: "esnext", allowImportingTsExtensions: true, types: ["node"] });
  const vitest = `"${process.execPath}" node_modules/vitest/vitest.mjs run --dir src`;
  expect(await shell(app, `${vitest} --testTimeout=60000`)).toMatch(/1 passed/);
});
