// SST's own `sst dev` and its own stub run an installed app, on the local engines.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findMappedFunction } from "@todoke/testing/iam/iam";
import { block, writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ofType } from "./deployed.ts";
import { installInto } from "./install.ts";
import { repository } from "./sst/deploy.ts";
import { type DevStage, openDevStage, whyNoDevStage } from "./sst/dev.ts";

const sources = (app: string) => ({
  "sst.config.ts": `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const tables = [new sst.aws.Dynamo("Billing", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } })];
      const invoices = new Todoke("Invoices", { consumer: "events.handler", tables, dashboard: { router: false } });
      invoices.subscribe("Points", { handler: "points.award", tables, link: [invoices] });
      invoices.subscribe("Slack", { handler: "slack.handler", link: [new sst.Secret("SlackWebhook", process.env.SLACK_URL)] });
    },
  });`,
  "events.ts": `import "./clock.ts";
    import { createConsumer, defineEvent } from "todoke";
    import * as z from "zod";
    import { count } from "./count.ts";
    const invoicePaid = defineEvent({
      type: "invoice.paid",
      schema: z.object({ invoiceId: z.string(), yen: z.number() }),
      eventId: ({ invoiceId }) => invoiceId,
      write: ({ invoiceId, yen }) => {
        if (yen < 0) throw new Error("negative");
        return [count("paid " + invoiceId)];
      },
      notify: ({ invoiceId }) => ({ subject: "Paid " + invoiceId }),
    });
    export const handler = createConsumer({ events: [invoicePaid] });`,
  "points.ts": `import "./clock.ts";
    import { Resource } from "sst";
    import { createSubscriber } from "todoke/subscriber";
    import { count } from "./count.ts";
    export const award = createSubscriber({
      name: "points",
      inbox: Resource.PointsInbox.name,
      on: ({ eventId }, { once }) => once([count("points " + eventId)]),
    });`,
  "slack.ts": `export { handler } from ${JSON.stringify(join(repository, "packages/functions/src/slack.ts"))};`,
  "count.ts": countSource("first"),
  // A test cannot set the machine's clock. This moves it in the process that SST's runtime shares.
  "clock.ts": `import { readFileSync } from "node:fs";
    const now = Date.now;
    Date.now = () => now() + 1000 * Number(readFileSync(${JSON.stringify(join(app, CLOCK_FILE))}, "utf8"));`,
  [CLOCK_FILE]: "0",
});

/** It adds, so that a second application of an event shows. */
const countSource = (code: string) => `import { Resource } from "sst";
  export const count = (pk: string) => ({
    Update: {
      TableName: Resource.Billing.name,
      Key: { pk },
      UpdateExpression: "ADD applied :one SET code = :code",
      ExpressionAttributeValues: { ":one": 1, ":code": "${code}" },
    },
  });`;

/** `sst dev` does not watch this folder. */
const CLOCK_FILE = ".laptop/ahead-seconds";

const [CREATE_TOKEN = "", START = ""] = block("live-development.md", "npx todoke token").split(
  "\n",
);

const whySkipped = whyNoDevStage();
let app = "";
let stage: DevStage;

beforeAll(async () => {
  if (whySkipped) return console.warn(`The tests of sst dev are skipped: ${whySkipped}`);
  app = mkdtempSync(join(tmpdir(), "todoke-sst-dev-"));
  await installInto(app);
  for (const [name, source] of Object.entries(sources(app))) writeInto(app, name, source);
  stage = openDevStage(app, "Invoices");
  await stage.run("signIn", CREATE_TOKEN);
  await stage.run("start", START);
});
beforeEach(({ skip, onTestFailed }) => {
  skip(whySkipped !== undefined, whySkipped);
  onTestFailed(async () => console.error((await stage.run("terminal")).slice(-5_000)));
});
afterAll(async () => {
  await stage?.close();
  if (app) rmSync(app, { recursive: true, force: true, maxRetries: 5 });
});

const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 120_000, interval: 500 });
const send = (invoiceId: string, yen = 1) =>
  stage.run("send", { type: "invoice.paid", data: { invoiceId, yen } });
const inboxRow = (id: string) => stage.run("row", "InvoicesInbox", "event_id", id);
const billingRows = (id: string) =>
  Promise.all(["paid", "points"].map((kind) => stage.run("row", "Billing", "pk", `${kind} ${id}`)));

/** How often the consumer and each subscriber have applied an event. */
async function applied(id: string) {
  const [consumer, points] = (await billingRows(id)).map((row) => Number(row?.applied?.N ?? 0));
  const slack = (await stage.run("slackPosts")).filter((post) => post.includes(id)).length;
  return { consumer, points, slack };
}
const ONCE = { consumer: 1, points: 1, slack: 1 };

async function drained(): Promise<void> {
  // Twice, because a message can move on between the reads of two queues.
  const twice = async () =>
    (await stage.run("waitingMessages")) + (await stage.run("waitingMessages"));
  await eventually(twice).toBe(0);
}

/** Records an event while SNS is down. */
async function leavePending(id: string): Promise<void> {
  await stage.run("breakDown", "PublishBatch");
  await send(id);
  await drained().finally(() => stage.run("recover"));
  expect(await inboxRow(id)).toMatchObject({ status: { S: "pending" } });
}

test("the stage has no network but loopback", async () => {
  expect(await stage.run("interfaces")).toEqual(["lo"]);
});

test("an event that is sent twice reaches the live consumer and both live subscribers once", async () => {
  await send("I-1");
  await send("I-1");
  await drained();
  expect(await applied("I-1")).toEqual(ONCE);
  const terminal = await stage.run("terminal");
  expect(terminal).toMatch(/"service":"consumer".*"outcome":"sent".*"event_id":"I-1"/);
  expect(terminal).toMatch(/"service":"points".*"outcome":"done".*"event_id":"I-1"/);
  expect(terminal).not.toContain("wrong_clock");
});

test("a saved file takes effect in the consumer and the subscriber", async () => {
  const codeOf = async (id: string) => (await billingRows(id)).map((row) => row?.code?.S);
  expect(await codeOf("I-1")).toEqual(["first", "first"]);
  writeInto(app, "count.ts", countSource("second"));
  // An event may be faster than SST's watcher.
  let events = 0;
  const codeOfNextEvent = async () => {
    events += 1;
    await send(`S-${events}`);
    await drained();
    return codeOf(`S-${events}`);
  };
  await eventually(codeOfNextEvent).toEqual(["second", "second"]);
});

test("the API serves the page, and a dead letter with its file and line", async () => {
  const answerWith = (content: string) => ({
    statusCode: 200,
    body: expect.stringContaining(content),
  });
  await send("I-2", -1);
  expect(await stage.run("request", "/")).toMatchObject(answerWith("<title>Todoke</title>"));
  await eventually(() =>
    stage.run("request", "/api/v1/dead-letters/look", { body: {} }),
  ).toMatchObject(answerWith("negative (at events.ts:10)"));
});

describe("when the laptop's clock is wrong", () => {
  const setClockAhead = (seconds: number) => writeInto(app, CLOCK_FILE, String(seconds));
  const retrying = async () =>
    JSON.parse((await stage.run("request", "/api/v1/retrying")).body).items;
  beforeEach(() => () => setClockAhead(0));

  test("ahead, the terminal and Retrying name it, and the events wait until it is set", async () => {
    await leavePending("C-1");
    setClockAhead(45);
    await stage.run("sweep");
    await send("C-2");
    const ahead = "This machine's clock is about 4[3-7] seconds ahead of AWS's";
    const named = (reader: string) =>
      expect.objectContaining({
        reader,
        reason: "out_of_time",
        error: expect.stringMatching(ahead),
      });
    await eventually(retrying).toEqual(
      expect.arrayContaining([named("consumer"), named("subscriber:Points")]),
    );
    for (const service of ["consumer", "points"]) {
      await eventually(() => stage.run("terminal")).toMatch(
        new RegExp(`"service":"${service}".*"warning":"${ahead}`),
      );
    }
    expect(await applied("C-1")).toMatchObject({ points: 0 });
    expect(await applied("C-2")).toMatchObject({ consumer: 0 });

    setClockAhead(0);
    await drained();
    expect([await applied("C-1"), await applied("C-2")]).toEqual([ONCE, ONCE]);
    await eventually(retrying).toEqual([]);
  });

  test("behind, the terminal names it, and the events go on", async () => {
    setClockAhead(-45);
    await send("C-3");
    await drained();
    expect(await applied("C-3")).toEqual(ONCE);
    expect(await stage.run("terminal")).toMatch(/clock is about 4[3-7] seconds behind AWS's/);
  });
});

test("while `sst dev` is stopped, messages wait and the sweeper publishes. Then each is applied once", {
  timeout: 600_000,
}, async () => {
  let aheadSeconds = 0;
  const causes = async () => {
    // The API probes a live consumer again after this time.
    aheadSeconds += 31;
    const { body } = await stage.run("request", "/api/v1/overview", { aheadSeconds });
    return JSON.parse(body).causes.map(({ code }: { code: string }) => code);
  };
  await leavePending("I-3");
  await stage.run("stop");

  await send("I-4");
  await stage.run("sweep");
  expect(await inboxRow("I-3")).toMatchObject({ sent_by: { S: "sweeper" } });
  await eventually(causes).toContain("dev_not_running");
  // Each stub reports a success. Without the relay, Lambda would delete the messages.
  for (const name of ["InvoicesConsumer", "Points", "Slack"]) {
    await eventually(() => stage.run("stubAnswers")).toMatch(
      new RegExp(`^${name} .*sst dev is not running`, "m"),
    );
  }
  expect(await stage.run("waitingMessages")).toBe(3);
  expect(await applied("I-3")).toEqual({ consumer: 1, points: 0, slack: 0 });
  expect(await inboxRow("I-4")).toBeUndefined();

  await stage.run("start", START);
  await drained();
  // When its deploy ends, SST kills the functions that have already begun. As any crash, that can
  // leave an event pending, or repeat a post to Slack.
  await stage.run("sweep");
  await drained();
  for (const id of ["I-3", "I-4"]) {
    const { slack, ...rows } = await applied(id);
    expect(rows, id).toEqual({ consumer: 1, points: 1 });
    expect(slack, id).toBeGreaterThan(0);
  }
  await eventually(causes).not.toContain("dev_not_running");
});

test("no stub is invoked on a schedule, and those that wait have the least memory", async () => {
  const resources = await stage.run("resources");
  const functions = ofType(resources, "lambda/function:Function");
  const stubs = functions.filter(({ inputs }) => inputs.handler === "bootstrap");
  const mappings = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping");
  const relays = mappings.map((mapping) => findMappedFunction(functions, mapping));
  expect([...stubs, ...relays].map((one) => one?.inputs.memorySize)).toEqual(Array(6).fill(128));
  expect(mappings.map(({ inputs }) => inputs.scalingConfig.maximumConcurrency)).toEqual([2, 2, 2]);
  const [schedule] = ofType(resources, "scheduler/schedule:Schedule");
  const scheduled = functions.find(({ outputs }) => outputs.arn === schedule?.inputs.target.arn);
  expect(scheduled?.inputs.handler).toBe("bundle.handler");
  // Without alarms, nothing reads the sweeper's metrics.
  expect(scheduled?.inputs.environment.variables.POWERTOOLS_METRICS_DISABLED).toBe("true");
});

test("each call of the functions was allowed", async () => {
  expect(await stage.run("refusedCalls")).toEqual([]);
});
