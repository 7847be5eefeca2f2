import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { ReceiveMessageCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { createToken } from "@todoke/api/access";
import { createClients } from "@todoke/local/base/clients";
import { close, listen } from "@todoke/local/base/server";
import { createIam } from "@todoke/testing/iam/iam";
import { account, type Resource, region } from "@todoke/testing/iam/resource";
import { block, readDocsPage, writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Statement } from "../src/sst/statements.ts";
import { type Deployed, find, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Deployment, openAccount, sst } from "./sst/deploy.ts";
import { ofType } from "./sst/provision.ts";

// Two components on one FIFO topic. Each resource of Invoices has a customer's key of its own.

const { token, hashed } = createToken({ name: "hanako", role: "admin" });
const kms = `arn:aws:kms:${region}:${account}`;

const posts: { text: string }[] = [];
const slack = createServer(async (request, response) => {
  posts.push(Object(await json(request)));
  response.end("ok");
});
const webhook = `http://127.0.0.1:${await listen(slack)}/services/SECRET`;
afterAll(() => close(slack));

const sources = {
  "sst.config.ts": `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "${region}" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const key = (kmsMasterKeyId) => ({ kmsMasterKeyId });
      const tableKey = (id) => ({ serverSideEncryption: { enabled: true, kmsKeyArn: "${kms}:key/" + id } });
      const tables = [new sst.aws.Dynamo("Billing", {
        fields: { pk: "string" }, primaryIndex: { hashKey: "pk" }, transform: { table: tableKey("billing") },
      })];
      const topic = new sst.aws.SnsTopic("Shared", { fifo: true, transform: { topic: key("alias/topic") } });
      const both = { consumer: "events.handler", tables, topic, fifo: true };
      const alerts = new sst.aws.SnsTopic("Alerts", { transform: { topic: key("alerts") } });
      alerts.subscribeQueue("OnCall", new sst.aws.Queue("Pager").arn);
      const invoices = new Todoke("Invoices", {
        ...both,
        deadLetterQueue: new sst.aws.Queue("Mine", { fifo: true, transform: { queue: key("${kms}:key/mine") } }),
        dashboard: { router: false },
        alerts: { topic: alerts },
        transform: {
          queue: key("events"), undelivered: key("undelivered"),
          inbox: tableKey("inbox"), ops: tableKey("ops"), deadLetters: tableKey("rows"),
        },
      });
      invoices.subscribe("Mail", {
        handler: "mail.handler", tables, maxAttempts: 2,
        transform: { queue: key("mail"), inbox: tableKey("mail-inbox") },
      });
      const refunds = new Todoke("Refunds", {
        ...both, dashboard: false, alerts: { slack: new sst.Secret("Hook", "${webhook}"), language: "ja" },
      });
      refunds.subscribe("Audit", { handler: "shop.handler" });
      new sst.aws.Function("Shop", { handler: "shop.handler", link: [invoices, refunds] });
    },
  });`,
  "events.ts": `import { Resource } from "sst";
    import { createConsumer, defineEvent } from "todoke";
    import * as z from "zod";
    export const put = (pk) => [{ Put: { TableName: Resource.Billing.name, Item: { pk } } }];
    export const [paid, refunded, mailed] = ["paid", "refunded", "mailed"].map((type) => defineEvent({
      type, schema: z.object({ id: z.string() }), eventId: ({ id }) => id,
      write: ({ id }) => put(type + " " + id), notify: () => ({}),
    }));
    export const handler = createConsumer({ events: [paid, refunded, mailed] });`,
  "mail.ts": `import { Resource } from "sst";
    import { createSubscriber } from "todoke/subscriber";
    import { mailed, put } from "./events";
    const on = async ({ eventId, eventType }, { send, once }) => {
      if (eventId === "fails") throw new Error("no mail server");
      await send(mailed, { id: eventType + " " + eventId });
      await once(put("mail for " + eventType + " " + eventId));
    };
    const inbox = Resource.MailInbox.name;
    export const handler = createSubscriber({ name: "mail", inbox, on: { paid: on, refunded: on } });`,
  "shop.ts": "export const handler = async () => {};",
};

const cleanup = new AsyncDisposableStack();
let app: string;
let aws: Awaited<ReturnType<typeof openAccount>>;
let deployment: Deployment;
let deployed: Deployed;

beforeAll(async () => {
  app = mkdtempSync(join(tmpdir(), "todoke-permissions-"));
  cleanup.defer(() => rmSync(app, { recursive: true, force: true }));
  await installInto(app);
  aws = cleanup.adopt(await openAccount(app), (one) => one.close());
  for (const [name, source] of Object.entries(sources)) writeFileSync(join(app, name), source);
  const secret = [
    sst,
    "secret",
    "set",
    "OpsTokens",
    JSON.stringify([hashed]),
    "--stage=production",
  ];
  await promisify(execFile)(process.execPath, secret, { cwd: app, env: aws.environment });
  deployment = await aws.deploy("--stage", "production");
  expect(deployment.succeeded, deployment.said).toBe(true);
  deployed = await runDeployed(deployment, app);
  cleanup.defer(() => deployed.stop());
});
afterAll(() => cleanup.disposeAsync());

const queue = (name: string) => find(deployment.resources, "sqs/queue:Queue", `${name}Queue`);
const table = (name: string) => find(deployment.resources, "dynamodb/table:Table", `${name}Table`);
const arnOf = ({ outputs }: Resource) => String(outputs.arn);
const row = (pk: string) => () => deployed.row("Billing", "pk", pk);
const clientsOf = (caller: string) =>
  cleanup.adopt(createClients(deployed.endpoint.replace(/test$/, caller), 1), (one) =>
    one.destroy(),
  );

/** As the function that links both components. */
function send(component: string, type: string, id: string) {
  return clientsOf("Shop").sqs.send(
    new SendMessageCommand({
      QueueUrl: String(queue(`${component}Queue`).outputs.url),
      MessageBody: JSON.stringify({ type, data: { id } }),
      MessageGroupId: id,
      MessageDeduplicationId: crypto.randomUUID(),
    }),
  );
}

async function ask(path: string, body?: object) {
  const answer = await deployed.request(token, `/api/v1${path}`, body);
  expect(answer).toMatchObject({ statusCode: 200 });
  return JSON.parse(answer.body);
}

describe("with customer keys", () => {
  test("an event goes from a linked function to a subscriber, which sends the next one", async () => {
    await send("Invoices", "paid", "1");
    await expect.poll(row("mailed paid 1")).toBeDefined();
    expect(JSON.stringify(await ask("/events/1"))).toContain("paid 1");
    expect([...deployed.refused]).toEqual([]);
  });

  test("the API and the sweeper publish, redrive and send again", async () => {
    const reason = "a test";
    await send("Invoices", "unknown", "2");
    await send("Invoices", "paid", "fails");
    const count = (kind: string) => async () => {
      await deployed.invoke("InvoicesSweeperHandler", {});
      return (await ask(`/dead-letters/list?kind=${kind}`)).items.length;
    };
    await expect.poll(count("dead_letter"), { timeout: 60_000 }).toBe(1);
    await expect.poll(count("undelivered"), { timeout: 60_000 }).toBe(1);
    await ask("/events/1/republish", { reason, force: true });
    for (const action of ["dead_letters.redrive", "undelivered.resend"]) {
      await ask("/jobs", { action, letters: {}, reason });
    }
    const mail = `sqs:SendMessage on ${arnOf(queue("MailQueue"))}`;
    expect(deployed.asked).toContain(`InvoicesApi: ${mail}`);
    expect(deployed.asked).toContain(`InvoicesSweeperHandler: kms:Decrypt on ${kms}:key/mail`);
    const topic = find(deployment.resources, "sns/topic:Topic", "SharedTopic");
    await deployed.iam.allows("InvoicesSweeperHandler", "sns:Publish", arnOf(topic));
    expect([...deployed.refused]).toEqual([]);
  });

  test("a function gets only the keys that it needs, and only through their service", async () => {
    const keysOf = (name: string) =>
      JSON.parse(
        find(deployment.resources, "iam/role:Role", `${name}Role`).inputs.inlinePolicies[0].policy,
      )
        .filter(({ actions }: { actions: string[] }) => actions.includes("kms:Decrypt"))
        .flatMap(({ resources }: { resources: string[] }) => resources);
    expect(keysOf("Shop")).toEqual([`${kms}:key/events`]);
    expect(keysOf("Audit")).toEqual([]);
    await deployed.iam.allows("Shop", "kms:Decrypt", `${kms}:key/events`);
    expect(deployed.iam.takeRefused()).toHaveLength(1);
  });
});

describe("alerts", () => {
  test("go to a topic with a customer key, with a link to the deployed dashboard", async () => {
    await send("Invoices", "unknown", "alert");
    const alerts: { Subject: string; Message: string }[] = [];
    const receive = new ReceiveMessageCommand({
      QueueUrl: String(queue("Pager").outputs.url),
      MaxNumberOfMessages: 10,
    });
    const subjects = async () => {
      await deployed.invoke("InvoicesSweeperHandler", {});
      const { Messages = [] } = await deployed.clients.sqs.send(receive);
      alerts.push(...Messages.map(({ Body = "" }) => JSON.parse(Body)));
      return alerts.map(({ Subject }) => Subject).join();
    };
    await expect
      .poll(subjects, { timeout: 60_000 })
      .toMatch(/\[shop production Invoices\] Action needed\./);
    const url = find(deployment.resources, "lambda/functionUrl:FunctionUrl", "InvoicesApiUrl")
      .outputs.functionUrl;
    // The local SNS does not choose the text for the protocol, so the queue gets them all.
    expect(JSON.parse(alerts[0]?.Message ?? "").default).toContain(
      `\n${new URL("/dead-letters", String(url))}?kind=`,
    );
    expect(deployed.asked).toContain(
      `InvoicesSweeperHandler: kms:GenerateDataKey on ${kms}:key/alerts`,
    );
    expect([...deployed.refused]).toEqual([]);
  });

  test("go to Slack also without a dashboard, and the webhook is in no variable", async () => {
    await send("Refunds", "unknown", "alert");
    const texts = async () => {
      await deployed.invoke("RefundsSweeperHandler", {});
      return posts.map(({ text }) => text);
    };
    await expect
      .poll(texts, { timeout: 60_000 })
      .toEqual([expect.stringMatching(/^\[shop production Refunds\] 対応が必要です。/)]);
    const sweeper = find(
      deployment.resources,
      "lambda/function:Function",
      "RefundsSweeperHandlerFunction",
    );
    expect(JSON.stringify(sweeper.inputs)).not.toContain("services/SECRET");
  });
});

describe("two components on one topic", () => {
  test("the deploy says what subscribers cannot tell apart", () => {
    expect(deployment.said).toMatch(
      /(Invoices and Refunds|Refunds and Invoices) publish to one topic/,
    );
  });

  test("a subscriber handles both events of one id", async () => {
    await send("Refunds", "refunded", "3");
    await expect.poll(row("mail for refunded 3")).toBeDefined();
    await send("Invoices", "paid", "3");
    await expect.poll(row("mail for paid 3")).toBeDefined();
  });

  test("deliveries name the other component's subscriber, without reading its inbox", async () => {
    expect((await ask("/events/3/deliveries")).items).toMatchObject([
      { subscriber: "Audit", state: "untracked" },
      { subscriber: "Mail", state: "handled" },
    ]);
    await ask("/subscribers");
    expect([...deployed.refused]).toEqual([]);
  });

  test("a component cannot send to the other's subscriber", async () => {
    const audit = arnOf(queue("AuditQueue"));
    expect(await deployed.iam.allows("RefundsSweeperHandler", "sqs:SendMessage", audit)).toBe(true);
    await deployed.iam.allows("InvoicesSweeperHandler", "sqs:SendMessage", audit);
    expect(deployed.iam.takeRefused()).toEqual([
      `InvoicesSweeperHandler: sqs:SendMessage on ${audit}`,
    ]);
  });
});

describe("the check itself", () => {
  test("a subscriber can change only its own items in Ops, and a denial fails the test", async () => {
    const update = (kind: string) =>
      clientsOf("Mail").dynamodb.send(
        new UpdateItemCommand({
          TableName: table("InvoicesOps").inputs.name,
          Key: { kind: { S: kind }, id: { S: "a test" } },
        }),
      );
    await update("subscriber of a test");
    await expect(update("flag")).rejects.toMatchObject({ name: "AccessDeniedException" });
    expect(deployed.iam.assertNoDenials).toThrow("Mail: dynamodb:UpdateItem");
    deployed.iam.takeRefused();
  });

  test("the API may ask CloudWatch for the age of a queue", async () => {
    await ask("/consumer/pause", { reason: "a test" });
    await send("Invoices", "paid", "4");
    const asked = async () => {
      await ask("/overview");
      return [...deployed.asked];
    };
    await expect.poll(asked).toContain("InvoicesApi: cloudwatch:GetMetricStatistics on *");
    expect([...deployed.refused]).toEqual([]);
  });

  test.each([
    ["MailQueuePolicy", "SharedTopic", /^sns.*: sqs:SendMessage on .*MailQueue/],
    ["InvoicesUndeliveredPolicy", "SharedTopic", /^sns.*: sqs:SendMessage on .*Undelivered/],
    ["MailRole", "sqs:DeleteMessage", /^Mail: sqs:DeleteMessage on/],
    ["MailRole", "key/mail", /^Mail: kms:Decrypt on .*key\/mail$/],
  ])("finds a wrong %s without a call: %s", async (name, text, denied) => {
    const broken = deployment.resources.map((one) =>
      one.name === name ? JSON.parse(JSON.stringify(one).replaceAll(text, `${text}X`)) : one,
    );
    expect((await createIam(broken)).takeRefused()).toEqual([expect.stringMatching(denied)]);
  });
});

describe("docs/permissions.md", () => {
  const codeIn = (text = "") => [...text.matchAll(/`(.+?)`/g)].map(([, code = ""]) => code);

  /** The page's names of the resources. */
  function namesOfArns(): [string, string][] {
    const arn = (type: string, name: string) => arnOf(find(deployment.resources, type, name));
    const [consumer] = ofType(
      deployment.resources,
      "lambda/eventSourceMapping:EventSourceMapping",
    ).filter(({ inputs }) => inputs.eventSourceArn === arnOf(queue("InvoicesQueue")));
    return Object.entries({
      queue: arnOf(queue("InvoicesQueue")),
      deadLetterQueue: arnOf(queue("Mine")),
      undelivered: arnOf(queue("InvoicesUndelivered")),
      inbox: arnOf(table("InvoicesInbox")),
      ops: arnOf(table("InvoicesOps")),
      deadLetters: arnOf(table("InvoicesDeadLetterRows")),
      topic: arn("sns/topic:Topic", "SharedTopic"),
      "alerts.topic": arn("sns/topic:Topic", "AlertsTopic"),
      consumer: arn("lambda/function:Function", "InvoicesConsumerFunction"),
      MAPPING: String(consumer?.outputs.arn),
      TABLES: arnOf(table("Billing")),
      SUBSCRIBER_QUEUE: arnOf(queue("MailQueue")),
      SUBSCRIBER_INBOX: arnOf(table("MailInbox")),
      OPS_TABLE_NAME: table("InvoicesOps").inputs.name,
      "REGION:ACCOUNT": `${region}:${account}`,
    });
  }

  /** Each action on each resource, with its condition. */
  function documented(tables: readonly string[]): string[] {
    const rows = tables.flatMap((name) => {
      const [, text = ""] = readDocsPage("permissions.md").split(`<!-- generated: ${name} -->\n\n`);
      return text.split("\n\n", 1).flatMap((one) => one.split("\n").slice(2));
    });
    return rows.flatMap((row) => {
      const [, actions, resources, condition] = row.split(/\||, if /);
      return codeIn(actions).flatMap((action) =>
        codeIn(resources).map((on) => [action, on, ...codeIn(condition)].join(" ")),
      );
    });
  }

  /** The same from the role's policy, and from the statements of Mail's inbox that name the role. */
  function granted(name: string): string[] {
    const role = find(deployment.resources, "iam/role:Role", `${name}Role`);
    const inbox = find(
      deployment.resources,
      "dynamodb/resourcePolicy:ResourcePolicy",
      "MailInboxPolicy",
    );
    const statements: Statement[] = [
      ...JSON.parse(role.inputs.inlinePolicies[0].policy),
      ...JSON.parse(inbox.inputs.policy).filter((one: object) =>
        JSON.stringify(one).includes(`"${arnOf(role)}"`),
      ),
    ];
    const names = namesOfArns();
    return statements
      .flatMap(({ actions, resources, conditions = [] }) => {
        const condition = conditions.flatMap(({ variable, test, values }) => [
          variable,
          test,
          ...values,
        ]);
        return actions.flatMap((action) =>
          resources.map((on) => [action, on, ...condition].join(" ")),
        );
      })
      .map((line) => names.reduce((text, [name, arn]) => text.replace(arn, name), line));
  }

  test.each([
    ["Shop", ["producer"]],
    ["InvoicesConsumer", ["consumer"]],
    ["Mail", ["subscriber"]],
    ["InvoicesSweeperHandler", ["both", "sweeper"]],
    ["InvoicesApi", ["both", "api"]],
  ])("has exactly what the deploy grants to %s", (name, tables) => {
    // The page describes keys in words. Shop also links Refunds.
    const isCompared = (line: string) => !/^kms:|RefundsQueue/.test(line);
    expect(new Set(granted(name).filter(isCompared))).toEqual(
      new Set(documented(tables).filter(isCompared)),
    );
    const { managedPolicyArns } = find(deployment.resources, "iam/role:Role", `${name}Role`).inputs;
    expect(managedPolicyArns).toEqual([expect.stringMatching(/\/AWSLambdaBasicExecutionRole$/)]);
  });

  // It is last, because it replaces the app.
  test("its example gives each function its own role, which the subscriber's inbox allows", async () => {
    const example = block("permissions.md", "const role =");
    writeInto(app, "src/consumer.ts", sources["shop.ts"]);
    writeInto(app, "src/mail.ts", sources["shop.ts"]);
    writeInto(
      app,
      "sst.config.ts",
      `export default $config({
        app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "${region}" } } }),
        async run() { const { Todoke } = await import("todoke/sst"); ${example} },
      });`,
    );
    const names = ["api", "consumer", "mail", "sweeper"];
    for (const name of names) aws.addExisting({ name });
    const { succeeded, said, resources } = await aws.deploy("--stage", "roles");
    expect(succeeded, said).toBe(true);
    const roles = ofType(resources, "lambda/function:Function").map(({ inputs }) => inputs.role);
    expect(roles.sort()).toEqual(names.map((name) => `arn:aws:iam::123456789012:role/${name}`));
    const { inputs } = find(resources, "dynamodb/resourcePolicy:ResourcePolicy", "MailInboxPolicy");
    expect(inputs.policy).toMatch(/role\/sweeper.*role\/api/);
  });
});
