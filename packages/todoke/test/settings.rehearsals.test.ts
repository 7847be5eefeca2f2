// Ordinary settings that could fail only on AWS. Each deploy is held against sst/rules.ts.
import { writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { todoke } from "./command.ts";
import { find, ofType } from "./deployed.ts";
import type { Deployment } from "./sst/deploy.ts";
import { readLinks } from "./sst/links.ts";
import { invoice, openStage, type Stage } from "./stage.ts";
import { namesOf, writeConfiguration } from "./wiring-app.ts";

let stage: Stage;
beforeAll(async () => {
  stage = await openStage();
  writeInto(stage.app, "input.jsonl", JSON.stringify(invoice("I-1", "C-1", 1)));
});
afterAll(() => stage?.close());

const startOnce = (name: string) =>
  todoke(stage.app, `start ${name} --once --input input.jsonl`).ended;
const warningsIn = (output: string) => (output.match(/Warning: .*/g) ?? []).toSorted();

describe("an app with many settings", () => {
  const run = `
    const table = (name) => new sst.aws.Dynamo(name, { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    const layer = "arn:aws:lambda:ap-northeast-1:580247275435:layer:LambdaInsightsExtension:53";
    $transform(sst.aws.Function, (args, _, name) => {
      args.timeout = "5 minutes";
      args.layers = [layer];
      if (name === "InvoicesConsumer") args.runtime ??= "nodejs20.x";
      if (name === "InvoicesConsumer") args.architecture ??= "x86_64";
      if (name === "InvoicesApi") args.architecture = "arm64";
    });
    $transform(aws.sqs.Queue, (args, _, name) => {
      args.kmsMasterKeyId ??= "alias/shop";
      args.tags = name.startsWith("Slow") ? { ...args.tags, team: "billing" } : { team: "billing" };
    });
    $transform(sst.aws.CronV2, (args) => { args.enabled ??= $app.stage === "live"; });
    for (const [kind, key] of [[sst.aws.Dynamo, "table"], [sst.aws.SnsTopic, "topic"]])
      $transform(kind, (args) => { args.transform = { [key]: { ...args.transform?.[key], tags: { team: "billing" } } }; });
    const billing = table("Billing"), orders = table("orders-table");
    const many = Array.from({ length: 30 }, (_, index) => table("Customers" + index));
    const environment = { LONG_KEY: "k".repeat(3_300) };
    const invoices = new Todoke("Invoices", {
      consumer: "src/consumer.handler",
      tables: [billing, ...many],
      dashboard: { router: false },
      onCall: ["oncall@example.com"],
      transform: {
        inbox: { name: "invoices-inbox" },
        ops: (args) => { args.tableClass = "STANDARD"; },
        topic: { displayName: "Invoices" },
        sweeper: { environment, architecture: "arm64" },
      },
    }, { parent: new $util.ComponentResource("shop:index:Group", "Group") });
    const statistics = { handler: "src/statistics.handler", architecture: "arm64" };
    invoices.subscribe("count-paid", { ...statistics, tables: [billing, orders] });
    invoices.subscribe("Slow", {
      ...statistics, environment: { LONG_KEY: $output("k".repeat(2_400)) }, tables: [billing, ...many.slice(0, 9)], timeout: "1 minute",
      transform: { queue: { tags: { own: "a" } } },
    });
    invoices.subscribe("Full", { ...statistics, environment, tables: [billing] });`;
  let deployment: Deployment;
  beforeAll(async () => {
    writeConfiguration(stage.app, run);
    deployment = await stage.deploy();
  });
  const lambda = (name: string) =>
    find(stage.resources, "lambda/function:Function", `${name}Function`);
  const queue = (name: string) =>
    find(stage.resources, "sqs/queue:Queue", `${name}QueueQueue`).inputs;

  test("records, publishes and handles events, with hyphens, thirty tables and a long key", async () => {
    await stage.deliver([invoice("I-1", "C-1", 1)]);
    await stage.leavePending(invoice("I-2", "C-1", 10));
    await stage.sweep();
    await stage.drained();
    expect([await stage.balance("C-1"), await stage.counted()]).toEqual([11, 6]);
  });

  test("only links that Lambda would refuse are in SST's file, and they grant nothing", () => {
    expect(readLinks(stage.app, lambda("count-paid"))).toEqual({
      "orders-table": { name: expect.stringContaining("orderstable"), type: "sst.aws.Dynamo" },
      "count-paidInbox": expect.objectContaining({
        name: expect.stringContaining("countpaidInbox"),
      }),
    });
    expect(JSON.stringify(ofType(stage.resources, "iam/role:Role"))).not.toContain("dynamodb:*");
  });

  test("each function has a runtime and a timeout that work", () => {
    expect(lambda("InvoicesConsumer").inputs).toMatchObject({
      runtime: "nodejs22.x",
      timeout: 200,
      architectures: ["arm64"],
    });
    expect([lambda("count-paid").inputs.timeout, lambda("Slow").inputs.timeout]).toEqual([
      200, 300,
    ]);
  });

  test("a queue has the app's key and tags, and Todoke's tags", () => {
    expect(queue("count-paid")).toMatchObject({
      kmsMasterKeyId: "alias/shop",
      tags: { team: "billing", "todoke:subscriber": "count-paid" },
    });
    expect(queue("Slow").tags).toMatchObject({ own: "a", team: "billing", "todoke:timeout": "60" });
  });

  test("a $transform can spread the transform of a table or a topic", () => {
    const tags = { team: "billing" };
    expect(
      find(stage.resources, "dynamodb/table:Table", "InvoicesInboxTable").inputs,
    ).toMatchObject({ name: "invoices-inbox", tags });
    expect(find(stage.resources, "sns/topic:Topic", "InvoicesTopicTopic").inputs).toMatchObject({
      displayName: "Invoices",
      tags,
    });
  });

  test("the deploy and todoke start give the same warnings", async () => {
    expect(warningsIn(deployment.said)).toEqual([
      expect.stringContaining("Full: its timeout of 300 seconds"),
      expect.stringContaining("InvoicesConsumer gets the runtime nodejs22.x"),
      expect.stringContaining("InvoicesConsumer has layers and runs on arm64"),
      expect.stringContaining("InvoicesConsumer: its timeout of 300 seconds"),
      expect.stringContaining("InvoicesOps does not get the transform"),
      expect.stringContaining("InvoicesSweeper: a transform turns its schedule off"),
      expect.stringContaining("count-paid: its timeout of 300 seconds"),
    ]);
    const { status, output } = await startOnce("Invoices");
    expect(status, output).toBe(0);
    const local = warningsIn(output).filter((one) => !one.includes("does not apply layers"));
    expect(local).toEqual(warningsIn(deployment.said));
  });
});

test("hyphens, a long timeout and Cognito's outputs deploy under sst dev, and sst diff keeps the functions", async () => {
  const write = (tables = "", more = "") =>
    writeConfiguration(
      stage.app,
      `$transform(sst.aws.Function, (args) => { args.timeout = "5 minutes"; });
    const issuer = $interpolate\`https://cognito.example/\${new aws.cognito.UserPool("Users").id}\`;
    const jwt = { jwksUrl: issuer, issuer, audience: "a", algorithms: ["RS256"], roleClaim: "a", roles: {} };
    const orders = new Todoke("order-events", { consumer: { handler, dev: false }, tables: [${tables}], dashboard: { router: false, jwt }, onCall: ["oncall@example.com"] });
    orders.subscribe("send-mail", { handler, link: [orders] });
    new Todoke("refunds.v2", { ...base, onCall: ["oncall@example.com"] });
    ${more}`,
    );
  write();
  const { succeeded, said, resources } = await stage.aws.deploy("--stage", "hanako", "--dev");
  expect(succeeded, said).toBe(true);
  const api = find(resources, "lambda/function:Function", "order-eventsApiFunction");
  expect(api.inputs.environment.variables.SST_RESOURCE_ApiSettings).toContain("example/Users");

  write(
    'new sst.aws.Dynamo("New", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } })',
    'new Todoke("Late", { ...base, topic: new sst.aws.SnsTopic("News") }).subscribe("Audit", { handler });',
  );
  const planned = await stage.aws.diff("--stage", "hanako", "--dev");
  expect(namesOf(planned.resources), planned.said).toEqual(
    expect.arrayContaining(["order-eventsConsumerFunction", "AuditQueueQueue"]),
  );
});

test("settings that cannot work are refused before Todoke creates anything, also by todoke start", async () => {
  writeConfiguration(
    stage.app,
    `new Todoke("Orders", { ...base, topic: new sst.aws.SnsTopic("News", { fifo: true }) }).subscribe("Mail", { handler });
    new Todoke("Refunds", { ...base, fifo: true, deadLetterQueue: new sst.aws.Queue("Letters") });
    $transform(aws.sqs.Queue, (args) => { args.kmsMasterKeyId ??= "alias/aws/sqs"; });
    new Todoke("Keyed", base);`,
  );
  const { succeeded, said } = await stage.aws.deploy("--stage", "refused");
  expect(succeeded).toBe(false);
  const created = stage.aws.lastChange().resources.filter(({ type }) => type.startsWith("aws:"));
  expect(namesOf(created)).toEqual(["LettersQueue", "NewsTopic"]);
  for (const [name, refusal] of Object.entries({
    Orders: /MailQueue would be a FIFO queue with a standard dead-letter queue.*set fifo: true/,
    Refunds: /RefundsQueue would be a FIFO queue with a standard dead-letter queue/,
    Keyed: /Keyed: SNS cannot send to a queue with the key alias\/aws\/sqs/,
  })) {
    expect(said).toMatch(refusal);
    expect(await startOnce(name)).toMatchObject({
      status: 2,
      output: expect.stringMatching(refusal),
    });
  }
});

test("a test's deploy fails if a resource breaks a rule of AWS", async () => {
  writeConfiguration(stage.app, 'new sst.aws.Queue("Late", { delay: "16 minutes" });');
  const { succeeded, said } = await stage.aws.deploy("--stage", "rules");
  expect(succeeded).toBe(false);
  expect(said).toContain("AWS refuses LateQueue: delaySeconds is 960");
});
