import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { block, writeExample, writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Deployed, find, ofType, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, type Deployment, openAccount } from "./sst/deploy.ts";

// An SST app with the packed file and the example of the manual.
const run = promisify(execFile);
const app = mkdtempSync(join(tmpdir(), "todoke-installed-"));
const home = join(app, "node_modules/todoke");
/** The body of `run()` in the manual's configuration. */
const [, example = ""] =
  /async run\(\) \{(.*)^ {2}\},/ms.exec(block("getting-started.md", "// sst.config.ts")) ?? [];

const configuration = (run: string, providers = ""): string => `
  /// <reference path="./.sst/platform/config.d.ts" />
  export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" }, ${providers} } }),
    async run() {
      ${run}
    },
  });`;

const write = (file: string, text: string) => writeInto(app, file, text);
const invoice = (invoiceId: string, yen = 1) => ({
  type: "invoice.paid",
  data: { invoiceId, customerId: "C-7", yen },
});

beforeAll(async () => {
  await installInto(app);
  writeExample(app);
});
afterAll(() => rmSync(app, { recursive: true, force: true }));

describe("without AWS", () => {
  const shell = (text: string) =>
    run("sh", ["-c", text], { cwd: app }).catch(
      (error: { stdout: string; stderr: string }) => error,
    );

  test("runs an app with subscribers, secrets and other resources", async () => {
    const config = `
      const bucket = new sst.aws.Bucket("Uploads");
      const stock = new sst.aws.Dynamo("Stock", {
        fields: { id: "string", kind: "string", at: "string" },
        primaryIndex: { hashKey: "id", rangeKey: "kind" },
        localIndexes: { byTime: { rangeKey: "at" } },
      });
      class Own extends $util.ComponentResource {
        constructor() { super("shop:Own", "own"); this.name = "own"; this.make(); }
        make() { this.topic = new sst.aws.SnsTopic("Inner"); }
      }
      new Own().topic.subscribe("inner", "src/inner.handler");
      const { accountId } = await aws.getCallerIdentity({});
      const orgId = atlas.getRolesOrgId({});
      const url = $interpolate\`https://\${bucket.domain}/\${accountId}\`.apply((it) => it.trim());
      ${example}
      const link = [new sst.Secret("Greeting", process.env.NOT_SET), bucket, invoices];
      const environment = { STOCK: stock.name, BUCKET: bucket.name.apply((it) => it.trim()) };
      invoices.subscribe("Stock", { handler: "src/stock.handle", tables: [stock, billing], link, environment });
      new stripe.Product("Tea", { name: (await aws.ssm.getParameter({})).value });
      orgId.then((it) => it.orgId);
      return { url, queue: invoices.queue.url };`;
    write("sst.config.ts", configuration(config, 'mongodbatlas: "3", stripe: "0"'));
    write("invoices.jsonl", JSON.stringify([invoice("I-1"), invoice("I-2")]));
    write(".env", "SST_SECRET_Greeting=hello\n");
    write(
      "src/stock.ts",
      `import { createSubscriber } from "todoke/subscriber";
      import { Resource } from "sst";
      import "./consumer"; // Apps do this to share an entity.
      export const handle = createSubscriber({
        name: "stock",
        inbox: Resource.StockInbox.name,
        on: ({ eventId }, { once }) => {
          if (Resource.Greeting.value !== "hello") throw new Error("not linked");
          if (Resource.Uploads.name !== "Uploads") throw new Error("not linked");
          if (!Resource.Invoices.queue.startsWith("http://127.0.0.1:")) throw new Error("not linked");
          if ("ProcessedEvents" in Resource) throw new Error("linked here, but not on AWS");
          const Item = { id: eventId, kind: "reserved" };
          return once([{ params: () => ({ TableName: process.env.STOCK, Item }) }]);
        },
      });`,
    );
    const { stdout } = await shell("npx todoke start --once --fresh --json --input invoices.jsonl");
    expect(JSON.parse(stdout)).toMatchObject({ recorded: 2, handled: 2, lost: 0 });
  });

  const component = 'const { Todoke } = await import("todoke/sst"); new Todoke("A",';
  test.each([
    ['throw new Error("no VPN")', /has failed: Error: no VPN \(at sst.config.ts:\d+\)/],
    ["", /makes no new Todoke/],
    [`${component} { consumer: "src/b.handler" });`, /there is no function "src\/b\.handler"/],
    [
      `${component} { consumer: "src/consumer.handler", tables: [sst.aws.Dynamo.get("Old", "old")] });`,
      /Old exists in AWS, so its keys are unknown/,
    ],
    [
      `${component} { consumer: "src/consumer.handler", tables: [new sst.aws.Dynamo("Ops", {})] });`,
      /cannot be called Ops, because/,
    ],
    [
      `${component} { consumer: "src/consumer.handler" }).subscribe("Slow", { handler: "src/consumer.handler", timeout: "1 hour" });`,
      /Slow: timeout is "1 hour"/,
    ],
  ])("explains a configuration that cannot run: %s", async (config, sentence) => {
    write("sst.config.ts", configuration(config));
    const { stderr } = await shell("node_modules/.bin/todoke start");
    expect(stderr).toMatch(sentence);
    expect(stderr).not.toMatch(/^ +at /m);
  });
});

describe("the example and two more components, deployed", () => {
  let token = "";
  let aheadMilliseconds = 0;
  let deployment: Deployment;
  let deployed: Deployed;
  let aws: Account;
  beforeAll(async () => {
    aws = await openAccount(app);
    const config = `
      ${example.replace("tables: [billing],", "tables: [billing], retentionDays: 7,")}
      const mail = { handler: "src/mail.handler", tables: [billing] };
      invoices.subscribe("Mail", { ...mail, timeout: "2 minutes", maxAttempts: 70 });
      const others = { consumer: "src/consumer.handler", tables: [billing], dashboard: false };
      new Todoke("Shops", { ...others, onCall: ["night@example.com"] })
        .subscribe("Audit", mail);
      const transform = { function: { description: "Pays back" } };
      new Todoke("Refunds", {
        ...others, consumer: { handler: "src/consumer.handler", transform }, fifo: true,
      });
      const refused = [
        () => new Todoke("NoFile", { consumer: "src/payment.handler" }),
        () => new Todoke("NoTable", { ...others, tables: ["Invoices"] as never }),
        () => new Todoke("NoDays", { ...others, retentionDays: 0.5 }),
        () => new Todoke("Shops", others),
        () => invoices.subscribe("TooLong", { ...mail, timeout: "15 minutes", maxAttempts: 300 }),
      ].map((make) => {
        try {
          make();
        } catch (error) {
          return (error as Error).message;
        }
      });
      return { refused: refused.join(" ") };`;
    write("sst.config.ts", configuration(config));
    write(
      "src/mail.ts",
      `import { createSubscriber } from "todoke/subscriber";
      import { Resource } from "sst";
      import { Invoice, invoicePaid } from "./events";
      export const handler = createSubscriber({
        name: "mail",
        inbox: Resource.MailInbox.name,
        on: async ({ eventId: invoiceId }, { remember, send }) => {
          if (invoiceId !== "I-1") return;
          const { data } = await remember(() => Invoice.get({ invoiceId }).go());
          await send(invoicePaid, { invoiceId, customerId: "C-7", yen: data.yen });
        },
      });`,
    );
    write(
      "src/consumer.ts",
      `import { createConsumer, defineEvent } from "todoke";
      import { invoicePaid } from "./events";
      const typeOf = () => { throw new Error("a bug"); };
      import { Resource } from "sst";
      import * as z from "zod";
      const row = { TableName: Resource.Billing.name, Key: { pk: "closed" } };
      const checked = defineEvent({
        type: "checked", schema: z.object({}), eventId: () => "checked", notify: () => ({}),
        write: () => [{ ConditionCheck: { ...row, ConditionExpression: "attribute_not_exists(pk)" } }],
      });
      export const handler = createConsumer({ events: [invoicePaid, checked], typeOf });`,
    );
    const args = ["token", "create", "--role", "admin", "--stage", "production"];
    const options = { cwd: app, env: aws.environment };
    const cli = await run(process.execPath, [join(home, "cli.js"), ...args], options);
    token = /^ {2}(todoke_\S+)$/m.exec(cli.stdout)?.[1] ?? "";
    deployment = await aws.deploy("--stage", "production");
    expect(deployment.said).toContain("Invoices: https://");
    deployed = await runDeployed(deployment, app, () => aheadMilliseconds);
  });
  afterAll(() => Promise.all([aws.close(), deployed.stop()]));

  const messagesLeft = async () => {
    const { url } = find(deployment.resources, "sqs/queue:Queue", "InvoicesQueueQueue").outputs;
    const ask = { QueueUrl: String(url), AttributeNames: ["All" as const] };
    const { Attributes } = await deployed.clients.sqs.send(new GetQueueAttributesCommand(ask));
    const { ApproximateNumberOfMessages, ApproximateNumberOfMessagesNotVisible } = Attributes ?? {};
    return Number(ApproximateNumberOfMessages) + Number(ApproximateNumberOfMessagesNotVisible);
  };
  const inboxRow = (id: string) => deployed.row("InvoicesInbox", "event_id", id);

  test("records an event and publishes it", async () => {
    await deployed.send(invoice("I-1", 5_000));
    await expect.poll(() => inboxRow("I-1")).toMatchObject({ sent_by: { S: "consumer" } });
    expect(await deployed.row("Billing", "pk", "$billing$invoice_1#invoiceId_I-1")).toMatchObject({
      yen: { N: "5000" },
    });
  });

  test("the inbox row expires after retentionDays", async () => {
    const { ttl, sent_at } = (await inboxRow("I-1")) ?? {};
    expect(Number(ttl?.N) - Math.floor(Date.parse(sent_at?.S ?? "") / 1_000)).toBe(7 * 86_400);
  });

  test("the sweeper publishes what SNS refused", async () => {
    const recover = deployed.breakDown("PublishBatch");
    await deployed.send(invoice("I-2", 1));
    await expect.poll(() => inboxRow("I-2")).toMatchObject({ status: { S: "pending" } });
    // The message is deleted, so only the sweeper can retry.
    await expect.poll(messagesLeft).toBe(0);
    recover();
    aheadMilliseconds = 120_000;
    await deployed.invoke("InvoicesSweeperHandler", {});
    expect(await inboxRow("I-2")).toMatchObject({ sent_by: { S: "sweeper" } });
  });

  test("todoke token lists a token with its name and expiry, and removes only that one", async () => {
    const runToken = async (words: string) => {
      const args = [join(home, "cli.js"), "token", ...words.split(" "), "--stage", "production"];
      return (await run(process.execPath, args, { cwd: app, env: aws.environment })).stdout;
    };
    await runToken("create --role operator --name hanako --expires-in-days 90");
    const [, id, expiry = ""] =
      /^(\S+) +operator +(\S+) +hanako$/m.exec(await runToken("list")) ?? [];
    expect((Date.parse(expiry) - Date.now()) / 86_400_000).toBeCloseTo(90, 1);
    await runToken(`remove ${id}`);
    expect(await runToken("list")).toMatch(/^\S+ +admin +never expires +admin\n$/);
  });

  const ask = (path: string, body?: object) => deployed.request(token, path, body);

  test("shows the page, and the event with the rows that it wrote", async () => {
    expect(await ask("/events/I-1")).toMatchObject({
      statusCode: 200,
      headers: { "content-security-policy": expect.stringContaining("default-src 'none'") },
      body: expect.stringContaining("<title>Todoke</title>"),
    });
    expect((await ask("/api/v1/events/I-1")).body).toContain("5000");
  });

  test("a dead letter names the app's file and line, and the build's version", async () => {
    await deployed.send({ id: "has no type" });
    const list = async () => (await ask("/api/v1/dead-letters/list")).body;
    await expect.poll(list).toContain("src/consumer.ts:3");
    expect(await list()).toContain(
      JSON.parse(readFileSync(join(home, "package.json"), "utf8")).version,
    );
    // The test runs the bundle in its folder. Lambda has only the archive.
    const archive = readFileSync(join(app, ".sst/artifacts/InvoicesConsumer/code.zip"));
    expect(archive.includes("bundle.mjs.map")).toBe(true);
  });

  test("every AWS call is allowed by the function's permissions", async () => {
    // After several receives the consumer counts crashes in Ops.
    const recover = deployed.breakDown("TransactWriteItems");
    await deployed.send(invoice("I-3", 1));
    await expect
      .poll(() => [...deployed.asked].join())
      .toContain("Consumer: dynamodb:BatchGetItem");
    recover();
    await deployed.send({ type: "checked" });
    await expect
      .poll(() => [...deployed.asked].join())
      .toContain("Consumer: dynamodb:ConditionCheckItem");
    await deployed.send("no JSON");
    await expect.poll(() => [...deployed.asked].join()).toContain("Consumer: sqs:SendMessage");
    const reason = "a test";
    const answers = [
      await ask("/api/v1/readyz"),
      await ask("/api/v1/overview"),
      await ask("/api/v1/events"),
      await ask("/api/v1/event-count"),
      await ask("/api/v1/search?text=I-1"),
      await ask("/api/v1/system/checks"),
      await ask("/api/v1/activity"),
      await ask("/api/v1/events/I-1/republish", { reason, force: true }),
      await ask("/api/v1/dead-letters/look", {}),
      await ask("/api/v1/jobs", { action: "dead_letters.redrive", letters: {}, reason }),
      await ask("/api/v1/sweeper/run", { reason }),
      await ask("/api/v1/sweeper/pause", { reason }),
      await ask("/api/v1/jobs", {
        action: "dead_letters.discard",
        letters: { reason: "not_json" },
        reason,
      }),
      await ask("/api/v1/dead-letters/groups"),
      await ask("/api/v1/search/events?text=C-7"),
      await ask("/api/v1/search/dead-letters?text=C-7"),
      await ask("/api/v1/metrics"),
      await ask("/api/v1/subscribers"),
      await ask("/api/v1/events/I-1/deliveries"),
      await ask("/api/v1/consumer/pause", { reason }),
      await ask("/api/v1/consumer/resume", { reason }),
    ];
    // Late enough for the sweeper to read the dead-letter queue again.
    aheadMilliseconds = 2 * 3_600_000;
    await deployed.invoke("InvoicesSweeperHandler", {});
    for (const call of [
      "Mail: dynamodb:GetItem",
      "Mail: sqs:SendMessage",
      "Api: lambda:UpdateEventSourceMapping",
      "Api: lambda:InvokeFunction",
      "Api: dynamodb:Scan",
      "SweeperHandler: dynamodb:Scan",
      "Api: sqs:DeleteMessage",
      "SweeperHandler: sqs:ChangeMessageVisibility",
    ]) {
      expect([...deployed.asked].join("\n")).toContain(call);
    }
    expect(answers.filter(({ statusCode }) => statusCode !== 200)).toEqual([]);
    expect([...deployed.refused]).toEqual([]);
  });

  // One other character makes V8 keep the whole source with two bytes per character.
  test("the consumer's bundle is ASCII", () => {
    const bundle = readFileSync(
      join(app, ".sst/artifacts/InvoicesConsumer-src/bundle.mjs"),
      "utf8",
    );
    expect(bundle.match(/\P{ASCII}.{0,20}/gu)).toBeNull();
  });

  test("a subscriber's timeout sets its visibility timeout and batch size", () => {
    const { resources } = deployment;
    const settingsOf = (name: string) => {
      const queue = find(resources, "sqs/queue:Queue", `${name}QueueQueue`);
      const mapping = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping").find(
        ({ inputs }) => inputs.eventSourceArn === queue.outputs.arn,
      );
      return [
        find(resources, "lambda/function:Function", `${name}Function`).inputs.timeout,
        queue.inputs.visibilityTimeoutSeconds,
        mapping?.inputs.batchSize,
        JSON.parse(queue.inputs.redrivePolicy).maxReceiveCount,
      ];
    };
    expect(settingsOf("Mail")).toEqual([120, 740, 1, 70]);
    expect(settingsOf("Audit")).toEqual([30, 200, 10, 200]);
  });

  test("two components each have their own tables", () => {
    const inboxOf = (name: string) => {
      const consumer = find(deployment.resources, "lambda/function:Function", name);
      return JSON.parse(consumer.inputs.environment.variables.SST_RESOURCE_ProcessedEvents).name;
    };
    expect(inboxOf("ShopsConsumerFunction")).toContain("shop-production-ShopsInboxTable");
    expect(inboxOf("InvoicesConsumerFunction")).toContain("shop-production-InvoicesInboxTable");
  });

  test("only Lambda can assume the consumer's role, also with the app's own transform", () => {
    const consumer = find(
      deployment.resources,
      "lambda/function:Function",
      "RefundsConsumerFunction",
    );
    expect(consumer.inputs.description).toBe("Pays back");
    const role = find(deployment.resources, "iam/role:Role", "RefundsConsumerRole");
    expect(JSON.stringify(role.inputs.assumeRolePolicy)).not.toContain("AWS");
  });

  test("alarms exist with onCall, and each has a section in the runbook", () => {
    const alarms = ofType(deployment.resources, "cloudwatch/metricAlarm:MetricAlarm");
    const runbook = readFileSync(join(home, "docs/operations.md"), "utf8");
    const sections = [...runbook.matchAll(/^### (\w+)$/gm)].map(([, name = ""]) => name);
    expect(alarms.map(({ inputs }) => inputs.name).sort()).toEqual(
      // This component has no API.
      [...sections, "ChainStopped-Audit"]
        .map((name) => name.replace(/^Subscriber.*/, "$&-Audit"))
        .filter((name) => name !== "ApiErrors")
        .map((name) => `shop-production-Shops-${name}`)
        .sort(),
    );
    expect(alarms[0]?.inputs.alarmDescription).toMatch(/docs\/operations\.md#[a-z]+ of Todoke/);
  });

  test("invalid settings are refused with an explanation", () => {
    for (const sentence of [
      'NoFileConsumer: there is no function "src/payment.handler".',
      "NoTable: tables[0] is not a table.",
      "NoDays: retentionDays is 0.5.",
      "Component name Shops is not unique.",
      "TooLong: with this timeout, attempts are 5420 seconds apart.",
    ]) {
      expect(deployment.said).toContain(sentence);
    }
  });
});
