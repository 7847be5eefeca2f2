import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { createToken } from "@todoke/api/http/access";
import { functionOf } from "@todoke/testing/iam/iam";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Deployed, ofType, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Deployment, openAccount, repository, sst } from "./sst/deploy.ts";
import { buildLive, stopDev, stubbed } from "./sst/live.ts";
import { askRealStub, type StubResult } from "./sst/real-stub.ts";

// Every handler of an installed app, built and started as `sst dev` does it, on the local engines.

const sources = (webhook: string) => ({
  "sst.config.ts": `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const tables = [new sst.aws.Dynamo("Billing", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } })];
      const invoices = new Todoke("Invoices", { consumer: "events.handler", tables, dashboard: { router: false } });
      invoices.subscribe("Points", { handler: "points.award", tables });
      invoices.subscribe("Slack", { handler: "slack.handler", link: [new sst.Secret("SlackWebhook", "${webhook}")] });
    },
  });`,
  "events.ts": `import { Resource } from "sst";
    import { createConsumer, defineEvent } from "todoke";
    import * as z from "zod";
    const invoicePaid = defineEvent({
      type: "invoice.paid",
      schema: z.object({ invoiceId: z.string(), yen: z.number() }),
      eventId: ({ invoiceId }) => invoiceId,
      write: ({ invoiceId: pk, yen }) => {
        if (yen < 0) throw new Error("negative");
        return [{ params: () => ({ TableName: Resource.Billing.name, Item: { pk, yen } }) }];
      },
      notify: ({ invoiceId }) => ({ subject: "Paid " + invoiceId }),
    });
    export const handler = createConsumer({ events: [invoicePaid] });`,
  "points.ts": `import { Resource } from "sst";
    import { createSubscriber } from "todoke/subscriber";
    export const award = createSubscriber({
      name: "points",
      inbox: Resource.PointsInbox.name,
      on: ({ eventId }, { once }) =>
        once([{ params: () => ({ TableName: Resource.Billing.name, Item: { pk: "points " + eventId } }) }]),
    });`,
  "slack.ts": `export { handler } from ${JSON.stringify(join(repository, "packages/functions/src/slack.ts"))};`,
});

const { token, hashed } = createToken({ name: "hanako", role: "operator" });
const slackPosts: string[] = [];
const cleanup = new AsyncDisposableStack();
let aheadMilliseconds = 0;
let deployment: Deployment;
let deployed: Deployed;
let app = "";
let stub: StubResult;

beforeAll(async () => {
  app = mkdtempSync(join(tmpdir(), "todoke-live-"));
  cleanup.defer(() => rmSync(app, { recursive: true, force: true }));
  const slack = createServer(async (request, response) => {
    slackPosts.push(await text(request));
    response.end("ok");
  });
  await once(cleanup.use(slack.listen(0, "127.0.0.1")), "listening");
  await installInto(app);
  const aws = cleanup.adopt(await openAccount(app), (account) => account.close());
  const files = sources(`http://127.0.0.1:${Object(slack.address()).port}/`);
  for (const [name, source] of Object.entries(files)) writeFileSync(join(app, name), source);
  const secret = [sst, "secret", "set", "OpsTokens", JSON.stringify([hashed]), "--stage", "hanako"];
  await promisify(execFile)(process.execPath, secret, { cwd: app, env: aws.environment });

  [deployment, stub] = await Promise.all([aws.deploy("--stage", "hanako", "--dev"), askRealStub()]);
  const live = await buildLive(deployment, app);
  expect(live.sort(), deployment.said).toEqual(["InvoicesConsumer", "Points", "Slack"]);
  deployed = await runDeployed(deployment, app, () => aheadMilliseconds, 1);
  cleanup.defer(() => deployed.stop());
});
afterAll(() => cleanup.disposeAsync());

const send = (invoiceId: string, yen: number) =>
  deployed.send({ type: "invoice.paid", data: { invoiceId, yen } });
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 90_000, interval: 300 });
const answerWith = (content: string) => ({
  statusCode: 200,
  body: expect.stringContaining(content),
});

test("the consumer records and publishes an event, and both subscribers handle it", async () => {
  await send("I-1", 5_000);
  await eventually(() => deployed.row("Billing", "pk", "I-1")).toMatchObject({
    yen: { N: "5000" },
  });
  await eventually(() => deployed.row("Billing", "pk", "points I-1")).toBeDefined();
  await eventually(() => slackPosts).toEqual([expect.stringContaining("Paid I-1")]);
});

test("the sweeper publishes an event that SNS refused", async () => {
  const recover = deployed.breakDown("PublishBatch");
  const row = () => deployed.row("InvoicesInbox", "event_id", "I-2");
  await send("I-2", 1);
  await eventually(row).toMatchObject({ status: { S: "pending" } });
  // The consumer has one process, so it has given up on I-2 when it answers this.
  await deployed.invoke("InvoicesConsumer", { Records: [] });
  recover();
  aheadMilliseconds += 120_000;
  await deployed.invoke("InvoicesSweeperHandler", {});
  expect(await row()).toMatchObject({ sent_by: { S: "sweeper" } });
});

test("the API serves the page, and a dead letter with its file and line", async () => {
  await send("I-3", -1);
  expect(await deployed.request(token, "/")).toMatchObject(answerWith("<title>Todoke</title>"));
  await eventually(() => deployed.request(token, "/api/v1/dead-letters/look", {})).toMatchObject(
    answerWith("negative (at events.ts:9)"),
  );
});

describe("when `sst dev` has stopped", () => {
  const causes = async () => {
    // The API probes a live consumer again after this time.
    aheadMilliseconds += 31_000;
    const { body } = await deployed.request(token, "/api/v1/overview");
    return JSON.parse(body).causes.map(({ code }: { code: string }) => code);
  };

  test("SST's stub reports a success", () => {
    expect(stub).toEqual({ kind: "response", body: expect.stringContaining("not running") });
  });

  test("no event and no notification is lost, and the overview says why they wait", async () => {
    const inboxRow = (id: string) => deployed.row("InvoicesInbox", "event_id", id);
    const recover = deployed.breakDown("PublishBatch");
    await send("I-4", 1);
    await eventually(() => inboxRow("I-4")).toMatchObject({ status: { S: "pending" } });
    await deployed.invoke("InvoicesConsumer", { Records: [] });
    recover();

    const start = stopDev(app, stub.body);
    await send("I-5", 1);
    aheadMilliseconds += 120_000;
    await deployed.invoke("InvoicesSweeperHandler", {});
    expect(await inboxRow("I-4")).toMatchObject({ sent_by: { S: "sweeper" } });
    await eventually(() => stubbed(app)).toEqual(["InvoicesConsumer", "Points", "Slack"]);
    await eventually(causes).toContain("dev_not_running");
    expect(await inboxRow("I-5")).toBeUndefined();

    start();
    aheadMilliseconds += 200_000;
    for (const id of ["I-4", "I-5"]) {
      await eventually(() => deployed.row("Billing", "pk", `points ${id}`)).toBeDefined();
      await eventually(() => slackPosts.filter((post) => post.includes(id))).toHaveLength(1);
    }
    await eventually(causes).not.toContain("dev_not_running");
  });

  test("no stub is invoked on a schedule, and those that wait have the least memory", () => {
    const { resources } = deployment;
    const functions = ofType(resources, "lambda/function:Function");
    const stubs = functions.filter(({ inputs }) => inputs.handler === "bootstrap");
    const mappings = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping");
    const relays = mappings.map((mapping) => functionOf(functions, mapping));
    expect([...stubs, ...relays].map((one) => one?.inputs.memorySize)).toEqual(Array(6).fill(128));
    expect(mappings.map(({ inputs }) => inputs.scalingConfig.maximumConcurrency)).toEqual([
      2, 2, 2,
    ]);
    const [schedule] = ofType(resources, "scheduler/schedule:Schedule");
    const scheduled = functions.find(({ outputs }) => outputs.arn === schedule?.inputs.target.arn);
    expect(scheduled?.inputs.handler).toBe("bundle.handler");
    // Without alarms, nothing reads the sweeper's metrics.
    expect(scheduled?.inputs.environment.variables.POWERTOOLS_METRICS_DISABLED).toBe("true");
  });
});
