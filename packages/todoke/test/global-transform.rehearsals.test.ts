import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeExample, writeInto } from "@todoke/testing/manual";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { find, runDeployed } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, openAccount } from "./sst/deploy.ts";
import { readLinks } from "./sst/links.ts";
import { invoice } from "./stage.ts";

// An app's `$transform`, with SST's real CLI.
const app = mkdtempSync(join(tmpdir(), "todoke-transform-"));
let aws: Account;
beforeAll(async () => {
  await installInto(app);
  writeExample(app);
  aws = await openAccount(app);
  return () => {
    aws.close();
    rmSync(app, { recursive: true, force: true });
  };
});

const FUNCTIONS = ["InvoicesConsumer", "InvoicesSweeperHandler", "InvoicesApi", "Mail"];

async function deploy(stage: string, transform: string, before = "") {
  const config = `export default $config({
    app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
    async run() {
      const { Todoke } = await import("todoke/sst");
      const key = new sst.Secret("Key", "a"), tracing = { actions: ["xray:PutTraceSegments"], resources: ["*"] };
      const billing = new sst.aws.Dynamo("Billing", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
      ${before}
      $transform(sst.aws.Function, (args, _, name) => { ${transform} });
      const consumer = "src/consumer.handler";
      new Todoke("Invoices", { consumer, tables: [billing], dashboard: { router: false } })
        .subscribe("Mail", { handler: consumer, types: ["none"] });
    },
  });`;
  writeInto(app, "sst.config.ts", config);
  const deployment = await aws.deploy("--stage", stage);
  expect(deployment.succeeded, deployment.said).toBe(true);
  const { resources } = deployment;
  const lambda = (name: string) => find(resources, "lambda/function:Function", `${name}Function`);
  for (const name of FUNCTIONS) {
    const { variables } = lambda(name).inputs.environment;
    expect(variables.TEAM, name).toBe("billing");
    expect(variables[`SST_RESOURCE_${name === "Mail" ? "TodokeOps" : "Ops"}`], name).toContain(
      "Ops",
    );
    const [{ policy }] = find(resources, "iam/role:Role", `${name}Role`).inputs.inlinePolicies;
    expect(policy, name).toMatch(/dynamodb:.*xray:PutTraceSegments/);
    expect(Object.keys(readLinks(app, lambda(name))), name).toEqual(
      name === "InvoicesApi" ? ["Key", "OpsTokens"] : ["Key"],
    );
    const bundle = readFileSync(join(app, ".sst/artifacts", `${name}-src/bundle.mjs`), "utf8");
    expect(bundle.includes("/* the app's banner */"), name).toBe(true);
  }
  return { deployment, lambda };
}

const SETTINGS = {
  environment: '{ TEAM: "billing" }',
  permissions: "[tracing]",
  link: "[key]",
  nodejs: `{ banner: "/* the app's banner */" }`,
};
const each = (operator: string) =>
  Object.entries(SETTINGS)
    .map(([name, value]) => `args.${name} ${operator} ${value};`)
    .join("");

test("one that assigns adds to Todoke's settings, and an event is recorded and published", async () => {
  const { deployment, lambda } = await deploy(
    "assigned",
    `${each("=")} args.link.push(name === "Mail" ? ops : topic); args.copyFiles = []; args.transform = {}; args.timeout = "3 seconds";`,
    `const ops = new sst.Linkable("TodokeOps", { properties: { name: "mine" } });
    const topic = new sst.aws.SnsTopic("Notifications");
    $transform(sst.aws.Queue, (args) => { args.transform = { queue: { tags: { team: "billing" } } }; });`,
  );
  expect(lambda("InvoicesConsumer").inputs.timeout).toBe(30);
  expect(deployment.said).toContain("InvoicesConsumer does not get the link Notifications");
  const { resources } = deployment;
  expect(find(resources, "sqs/queue:Queue", "MailQueueQueue").inputs).toMatchObject({
    messageRetentionSeconds: 1_209_600,
    tags: { team: "billing", "todoke:subscriber": "Mail" },
  });
  const role = find(resources, "iam/role:Role", "InvoicesSweeperHandlerRole").inputs;
  expect(JSON.stringify(role.assumeRolePolicy)).not.toContain("AWS");
  expect(
    readFileSync(join(app, ".sst/artifacts/InvoicesApi/code.zip")).includes("page/index.html"),
  ).toBe(true);
  expect(existsSync(join(app, ".sst/artifacts/InvoicesConsumer-src/bundle.mjs.map"))).toBe(true);

  const deployed = await runDeployed(deployment, app);
  onTestFinished(deployed.stop);
  await deployed.send(invoice("I-1", "C-1", 500));
  const status = async () => (await deployed.row("InvoicesInbox", "event_id", "I-1"))?.status?.S;
  await expect.poll(status).toBe("sent");
  await deployed.invoke("InvoicesSweeperHandler", {});
  expect((await deployed.request("", "/api/v1/readyz")).statusCode).toBe(200);
});

test("defaults with ??= apply to each function", async () => {
  await deploy("defaults", each("??="));
});

test("one that extends the arguments applies too, and runs once", async () => {
  const { deployment, lambda } = await deploy(
    "changed",
    `new sst.aws.Queue(name + "Failures"); args.environment = { ...args.environment, TEAM: "billing" };
    const { link } = args; if (!link) args.link = [key];
    args.permissions = $output(args.permissions ?? []).apply((all) => [...all, tracing]);
    args.nodejs = { ...args.nodejs, banner: "/* the app's banner */" };`,
    '$transform(sst.aws.CronV2, (args) => { args.function.environment ??= { CRON: "yes" }; args.function = { ...args.function, memory: "512 MB" }; });',
  );
  expect(deployment.said).not.toContain("Warning");
  expect(lambda("InvoicesSweeperHandler").inputs.environment.variables.CRON).toBe("yes");
  expect(lambda("InvoicesSweeperHandler").inputs.memorySize).toBe(512);
});

test("one that cannot change the component or the sweeper's function gets a warning", async () => {
  const { deployment } = await deploy(
    "warned",
    each("??="),
    `$transform(Todoke, (args) => { args.retentionDays ??= 7; });
    $transform(sst.aws.CronV2, (args) => { args.function = $output(args.function); });`,
  );
  expect(deployment.said.match(/Warning: .*/g)).toEqual([
    expect.stringContaining("Invoices: $transform(Todoke, …) cannot change"),
    expect.stringContaining("InvoicesSweeper ignores the function that $transform gives"),
  ]);
});
