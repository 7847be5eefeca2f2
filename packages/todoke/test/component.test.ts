import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Resource } from "@todoke/testing/iam/resource";
import { block, writeInto } from "@todoke/testing/manual";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, type Deployment, openAccount } from "./sst/deploy.ts";

// The component's arguments and its order of creation, in an app with the packed file.

const app = mkdtempSync(join(tmpdir(), "todoke-component-"));
let aws: Account;
beforeAll(async () => {
  await installInto(app);
  // No function runs here, and an empty one is bundled faster.
  writeInto(app, "src/consumer.ts", "export const handler = async () => ({});");
  writeInto(app, "site/index.html", "<title>Shop</title>");
  writeInto(app, "site/own.css", "");
  aws = await openAccount(app);
});
afterAll(() => {
  aws.close();
  rmSync(app, { recursive: true, force: true });
});

function deploy(stage: string, run: string): Promise<Deployment> {
  const config = `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const consumer = "src/consumer.handler";
      const router = new sst.aws.Router("Doors");
      ${run}
    },
  });`;
  writeInto(app, "sst.config.ts", config);
  return aws.deploy("--stage", stage);
}

describe("a component with transforms, on a router that also has a site", () => {
  let resources: readonly Resource[];
  beforeAll(async () => {
    const deployment = await deploy(
      "valid",
      `new sst.aws.StaticSite("Site", { path: "site", router: { instance: router } });
      const tag = (own) => ({ tags: { own } });
      const invoices = new Todoke("Invoices", {
        consumer,
        dashboard: { router: { instance: router, domain: "events.example.com" }, readOnly: true, page: "site" },
        transform: {
          queue: (args, opts) => {
            Object.assign(args, tag("queue"), { kmsMasterKeyId: "alias/billing" });
            opts.protect = true;
          },
          deadLetterQueue: tag("deadLetterQueue"),
          undelivered: tag("undelivered"),
          topic: tag("topic"),
          inbox: tag("inbox"),
          ops: tag("ops"),
          deadLetters: tag("deadLetters"),
          consumer: (args) => {
            Object.assign(args, tag("consumer"));
            args.logging.retention = "1 day";
            args.environment = { ...args.environment, TZ: "Asia/Tokyo" };
            args.permissions.push({ actions: ["xray:PutTraceSegments"], resources: ["*"] });
          },
          sweeper: {
            ...tag("sweeper"),
            environment: { LOG_LEVEL: "WARN" },
            permissions: [{ actions: ["xray:PutTraceSegments"], resources: ["*"] }],
            transform: { role: { description: "Sweeps" } },
          },
          api: { ...tag("api"), link: [new sst.Secret("Other", "a")] },
        },
      });
      // As in an app that imports each part of its infrastructure.
      await new Promise((resolve) => setImmediate(resolve));
      invoices.subscribe("Mail", {
        handler: consumer,
        transform: { queue: tag("its queue"), inbox: tag("its inbox"), function: tag("its function") },
      });
      const nodes = Object.entries(invoices.nodes).map(([part, node]) => [part, node.arn]);
      new sst.aws.Function("Nodes", { handler: consumer, environment: Object.fromEntries(nodes) });`,
    );
    expect(deployment.succeeded, deployment.said).toBe(true);
    resources = deployment.resources;
  });
  const queue = (name: string) => find(resources, "sqs/queue:Queue", `${name}Queue`);
  const lambda = (name: string) => find(resources, "lambda/function:Function", `${name}Function`);

  test("each transform reaches its own resource", () => {
    const tagged = resources.filter(({ id, inputs }) => id && inputs.tags?.own);
    expect(Object.fromEntries(tagged.map(({ name, inputs }) => [inputs.tags.own, name]))).toEqual({
      queue: "InvoicesQueueQueue",
      deadLetterQueue: "InvoicesDeadLetterQueueQueue",
      undelivered: "InvoicesUndeliveredQueue",
      topic: "InvoicesTopicTopic",
      inbox: "InvoicesInboxTable",
      ops: "InvoicesOpsTable",
      deadLetters: "InvoicesDeadLetterRowsTable",
      consumer: "InvoicesConsumerFunction",
      sweeper: "InvoicesSweeperHandlerFunction",
      api: "InvoicesApiFunction",
      "its queue": "MailQueueQueue",
      "its inbox": "MailInboxTable",
      "its function": "MailFunction",
    });
    expect(queue("InvoicesQueue").protect).toBe(true);
  });

  test("a change of an inner setting reaches no other function", () => {
    const changed = ofType(resources, "cloudwatch/logGroup:LogGroup").filter(
      ({ inputs }) => inputs.retentionInDays === 1,
    );
    expect(changed.map(({ name }) => name)).toEqual(["InvoicesConsumerLogGroup"]);
  });

  test("a transform keeps the settings that Todoke needs", () => {
    expect(queue("MailQueue").inputs).toMatchObject({
      messageRetentionSeconds: 1_209_600,
      sqsManagedSseEnabled: true,
      tags: { "todoke:subscriber": "Mail" },
    });
    // The provider refuses it together with a key.
    expect(queue("InvoicesQueue").inputs).not.toHaveProperty("sqsManagedSseEnabled");
    expect(lambda("InvoicesSweeperHandler").inputs.environment.variables).toMatchObject({
      LOG_LEVEL: "WARN",
      SST_RESOURCE_Ops: expect.stringContaining("InvoicesOpsTable"),
    });
    expect(lambda("InvoicesConsumer").inputs.environment.variables).toMatchObject({
      TZ: "Asia/Tokyo",
      SST_RESOURCE_Ops: expect.stringContaining("InvoicesOpsTable"),
    });
    expect(
      find(resources, "iam/role:Role", "InvoicesConsumerRole").inputs.inlinePolicies[0].policy,
    ).toMatch(/sns:Publish.*xray:PutTraceSegments/);
    const role = find(resources, "iam/role:Role", "InvoicesSweeperHandlerRole").inputs;
    expect(role.description).toBe("Sweeps");
    expect(JSON.stringify(role.assumeRolePolicy)).not.toContain("AWS");
    expect(role.inlinePolicies[0].policy).toMatch(/sns:Publish.*xray:PutTraceSegments/);
  });

  test("nothing is published before SNS can deliver it to every subscriber", () => {
    const mapping = ofType(resources, "lambda/eventSourceMapping:EventSourceMapping").find(
      ({ inputs }) => inputs.eventSourceArn === queue("InvoicesQueue").outputs.arn,
    );
    const subscription = find(
      resources,
      "sns/topicSubscription:TopicSubscription",
      "MailSubscription",
    );
    expect(subscription.dependsOn.map((urn) => urn.split("::").at(-1))).toEqual(
      expect.arrayContaining(["MailQueuePolicy", "InvoicesUndeliveredPolicy"]),
    );
    expect(mapping?.dependsOn).toContain(subscription.urn);
    // A restored inbox can hold pending events. The sweeper needs the mapping, so it starts later.
    const { variables } = lambda("InvoicesSweeperHandler").inputs.environment;
    expect(variables.SST_RESOURCE_TodokeConsumer).toContain(mapping?.id);
  });

  test("nodes has the component's other resources", () => {
    const table = (name: string) => find(resources, "dynamodb/table:Table", `${name}Table`);
    expect(lambda("Nodes").inputs.environment.variables).toMatchObject({
      inbox: table("InvoicesInbox").outputs.arn,
      ops: table("InvoicesOps").outputs.arn,
      deadLetters: table("InvoicesDeadLetterRows").outputs.arn,
      undelivered: queue("InvoicesUndelivered").outputs.arn,
      consumer: lambda("InvoicesConsumer").outputs.arn,
      sweeper: lambda("InvoicesSweeperHandler").outputs.arn,
      api: lambda("InvoicesApi").outputs.arn,
    });
  });

  test("readOnly and the app's own page reach the API", () => {
    const link = lambda("InvoicesApi").inputs.environment.variables.SST_RESOURCE_ApiSettings;
    expect(JSON.parse(JSON.parse(link).settings)).toMatchObject({ readOnly: true });
    const archive = readFileSync(join(app, ".sst/artifacts/InvoicesApi/code.zip"));
    expect(archive.includes("page/own.css")).toBe(true);
  });

  test("the dashboard takes only its own domain", () => {
    const entries = resources.flatMap(({ inputs }) => inputs.entry ?? []);
    expect(entries.map((entry) => entry.replace(/,\w+/, "")).sort()).toEqual([
      "site,,",
      "url,events\\.example\\.com,",
    ]);
  });
});

// These tests only read the resources, so they share one deploy.
describe("components with their own queues, retries and concurrency", () => {
  let resources: readonly Resource[];
  beforeAll(async () => {
    for (const name of ["orders", "failed"]) {
      aws.addExisting({ name, visibilityTimeoutSeconds: 200 });
    }
    const deployment = await deploy(
      "queues",
      `$transform(sst.aws.Router, (_, opts) => { opts.protect = true; });
      ${block("recipes/existing-queue.md", "new Todoke")}
      const handler = consumer;
      const warm = { handler, versioning: true, concurrency: { provisioned: 2 } };
      const deadLetterQueue = new sst.aws.Queue("Letters");
      const dlq = { queue: deadLetterQueue.arn, retry: 150 };
      const queue = new sst.aws.Queue("Mine", { visibilityTimeout: "5 minutes", dlq });
      const quick = new Todoke("Quick", { consumer, dashboard: false, queue, deadLetterQueue });
      quick.subscribe("Slow", { handler, timeout: "1 minute" });
      quick.subscribe("Limited", { handler, maxAttempts: 500 });
      const redrivePolicy = JSON.stringify({ deadLetterTargetArn: "a", maxReceiveCount: "5" });
      quick.subscribe("Changed", { handler, transform: { queue: { redrivePolicy, visibilityTimeoutSeconds: 90 } } });
      const plain = new Todoke("Plain", { consumer: warm, dashboard: false, quickRetries: false });
      plain.subscribe("Follows", warm);
      plain.subscribe("Asks", { handler, maxAttempts: 9, quickRetries: true });`,
    );
    expect(deployment.succeeded, deployment.said).toBe(true);
    resources = deployment.resources;
  });
  const mappings = () =>
    ofType(resources, "lambda/eventSourceMapping:EventSourceMapping").map(({ inputs }) => inputs);
  const idOf = (name: string) => find(resources, "lambda/function:Function", `${name}Function`).id;
  const isOfExample = ({ name }: Resource) => /^(Invoices|Orders|Failed)/.test(name);

  test("the manual's consumer reads an existing queue, and the deploy does not change it", () => {
    const own = mappings().filter((one) => one.functionName.endsWith(idOf("InvoicesConsumer")));
    expect(own.map((one) => one.eventSourceArn)).toEqual([expect.stringMatching(/orders$/)]);
    const changed = resources.filter(({ type, external }) => type.includes(":sqs/") && !external);
    expect(changed.filter(isOfExample).map(({ name }) => name)).toEqual([
      "InvoicesUndeliveredQueue",
      "InvoicesUndeliveredPolicy",
    ]);
  });

  test("the options that a global transform gives the router reach no function", () => {
    const isProtected = (type: string) => ofType(resources, type).some(({ protect }) => protect);
    expect(isProtected("cloudfront/distribution:Distribution")).toBe(true);
    expect(isProtected("lambda/function:Function")).toBe(false);
  });

  test("a function with provisioned concurrency gets the messages on that version", () => {
    const provisioned = ofType(
      resources,
      "lambda/provisionedConcurrencyConfig:ProvisionedConcurrencyConfig",
    ).map(({ inputs }) => `${inputs.functionName}:${inputs.qualifier}`);
    expect(provisioned).toHaveLength(2);
    const invoked = mappings().map((one) => one.functionName.replace(/^arn:.*:function:/, ""));
    const cold = ["InvoicesConsumer", "QuickConsumer", "Slow", "Limited", "Changed", "Asks"];
    expect(invoked.toSorted()).toEqual([...provisioned, ...cold.map(idOf)].toSorted());
  });

  test("each function is told the retries of its own queue", () => {
    const retries = ofType(resources, "lambda/function:Function")
      .filter((one) => !isOfExample(one))
      .map(({ name, inputs }) => [name, inputs.environment.variables.TODOKE_RETRIES])
      .filter(([, value]) => value);
    expect(Object.fromEntries(retries)).toEqual({
      QuickConsumerFunction: "300,150,quick",
      SlowFunction: "380,200,quick",
      LimitedFunction: "200,500,plain",
      ChangedFunction: "90,5,plain",
      PlainConsumerFunction: "200,1000,plain",
      FollowsFunction: "200,200,plain",
      AsksFunction: "200,9,quick",
    });
  });
});
