import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, expect, test } from "vitest";
import { type Running, startTodoke } from "./command.ts";
import { find } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Deployment, openAccount } from "./sst/deploy.ts";
import { readLinks } from "./sst/links.ts";

// One configuration goes through SST's real CLI and through `todoke start`.
const app = mkdtempSync(join(tmpdir(), "todoke-same-"));

/** Each local process prints its variables when it starts, also the sweeper's. */
const PRINT = "--import=data:text/javascript,console.log('ENV',JSON.stringify(process.env))";

const configuration = `export default $config({
  app: () => ({ name: "shop", home: "aws", providers: { aws: { region: "ap-northeast-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    const host = new sst.Secret("Host", "shop.example");
    const keys = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } };
    const [billing, prices] = ["Billing", "Prices"].map((name) => new sst.aws.Dynamo(name, keys));
    sst.Linkable.wrap(aws.ssm.Parameter, ({ name }) => ({ properties: { path: name } }));
    const rate = new aws.ssm.Parameter("Rate", { name: "/shop/rate", type: "String", value: "10" });
    const settings = new sst.Linkable("app-settings", {
      properties: { limits: { daily: 5 }, url: $interpolate\`https://\${host.value}/a\` },
      include: [{ type: "environment", env: { FROM_LINK: "yes" } }],
    });
    $transform(sst.aws.Function, (args) => {
      args.link ??= [host];
      args.environment = $output(args.environment ?? {}).apply((others) => ({
        ...others, NODE_OPTIONS: ${JSON.stringify(PRINT)}, LOG_LEVEL: "ERROR",
      }));
    });
    const orders = new Todoke("Orders", {
      consumer: {
        handler: "src/consumer.handler",
        link: [rate, prices],
        environment: { HOSTS: $jsonStringify([host.value]), LOUD: host.value.apply((one) => one.toUpperCase()) },
      },
      tables: [billing],
      retentionDays: 7,
      fifi: undefined,
      alerts: { topic: new sst.aws.SnsTopic("Alerts"), language: "ja" },
      dashboard: false,
      transform: {
        consumer: (args) => { args.link.push(settings); args.environment.TAX = "10"; },
        sweeper: { environment: { TEAM: "billing" } },
      },
    });
    orders.subscribe("Mail", { handler: "src/mail.handler", types: ["paid"], tables: [prices], attempts: 3 });
    new sst.aws.Function("Hook", {
      handler: "src/hook.handler", url: true, link: [orders, settings, new sst.aws.Bucket("Files")],
    });
    // The deploy lists the members of the real component. The local run then looks for each.
    const { readFileSync, writeFileSync } = await import("node:fs");
    const members = [];
    for (let owner = orders; owner && !$cli.isLocal; owner = Object.getPrototypeOf(owner))
      members.push(...Object.getOwnPropertyNames(owner));
    const file = $cli.paths.root + "/members.json";
    if (!$cli.isLocal) writeFileSync(file, JSON.stringify(members));
    else console.log("MISSING", JSON.stringify(JSON.parse(readFileSync(file)).filter((name) => !orders[name])));
  },
});`;

let deployment: Deployment;
let local: Running;
beforeAll(async () => {
  await installInto(app);
  writeInto(app, "sst.config.ts", configuration);
  writeInto(
    app,
    "src/consumer.ts",
    'import { createConsumer } from "todoke"; export const handler = createConsumer({ events: [] });',
  );
  for (const name of ["mail", "hook"])
    writeInto(app, `src/${name}.ts`, "export const handler = async () => ({});");
  const aws = await openAccount(app);
  deployment = await aws.deploy("--stage", "local").finally(aws.close);
  expect(deployment.succeeded, deployment.said).toBe(true);
  local = await startTodoke(app);
  await fetch(local.urlOf("Hook"));
  return async () => {
    await local.stop();
    rmSync(app, { recursive: true, force: true });
  };
});

/** What Lambda, SST's own loader and the local system set for themselves. */
const OF_THE_PLATFORM =
  /^(AWS_|LAMBDA_|SST_KEY|NODE_(COMPILE|CHANNEL)|TODOKE_LOG_LEVEL$|(_HANDLER|LANG|PATH|TZ|HOME)$)/;

/** With the links parsed, and each generated name, URL and ARN replaced. */
function comparable(variables: Record<string, string>, links: object = {}) {
  const own = Object.entries(variables).filter(([name]) => !OF_THE_PLATFORM.test(name));
  const all = [
    ...own,
    ...Object.entries(links).map(([name, link]) => [`SST_RESOURCE_${name}`, JSON.stringify(link)]),
  ];
  const GENERATED =
    /^(name|url|arn|mapping|queue|deadLetterQueue|undelivered|topic|inbox|ops|deadLetters|consumer|sweeper)$/;
  const parse = (name: string, value: string) => {
    if (name === "TODOKE_TABLE_KEYS") return Object.values(JSON.parse(value));
    // Locally a retry comes sooner, and an alert is not sent.
    if (name === "TODOKE_ALERTS") return { ...JSON.parse(value), topicArn: undefined };
    if (/^TODOKE_(QUEUE_URL|TYPES|RETRIES)$/.test(name)) return "generated";
    if (!name.startsWith("SST_RESOURCE_")) return value;
    const isOfApp = /_(App|app-settings)$/.test(name);
    const link = JSON.parse(value, (key, one) =>
      !isOfApp && GENERATED.test(key) ? "generated" : one,
    );
    // On AWS, CloudWatch finds a route's metrics in its log.
    return { ...link, localMetrics: undefined };
  };
  return Object.fromEntries(all.map(([name = "", value = ""]) => [name, parse(name, value)]));
}

test.each([
  ["OrdersConsumer", "consumer", { LOUD: "SHOP.EXAMPLE", TAX: "10", FROM_LINK: "yes" }],
  ["OrdersSweeperHandler", "sweeper", { TEAM: "billing" }],
  ["Mail", "Mail", { SST_RESOURCE_Host: { value: "shop.example" } }],
  ["Hook", "Hook", { "SST_RESOURCE_app-settings": { url: "https://shop.example/a" } }],
])("%s has the same variables and links", async (name, localName, some) => {
  const deployed = find(deployment.resources, "lambda/function:Function", `${name}Function`);
  const onAws = comparable(deployed.inputs.environment.variables, readLinks(app, deployed));
  const line = new RegExp(`\\[${localName}\\] ENV (.*)\n`);
  await local.prints(line);
  expect(comparable(JSON.parse(line.exec(local.output())?.[1] ?? ""))).toEqual(onAws);
  expect(onAws).toMatchObject({ ...some, LOG_LEVEL: "ERROR" });
});

test("both warn of the same unknown arguments, with their lines", () => {
  const warnings = [
    "Warning: Orders: unknown argument fifi (did you mean fifo?) (at sst.config.ts:20)",
    "Warning: Mail: unknown argument attempts (did you mean maxAttempts?) (at sst.config.ts:36)",
  ];
  expect(deployment.said.match(/Warning: .*/g)).toEqual(warnings);
  expect(local.output().match(/Warning: .*/g)).toEqual(warnings);
});

test("one line names what only AWS knows", () => {
  expect(local.output().match(/^Only AWS knows.*/gm)).toEqual([
    expect.stringMatching(/here: Resource.Files.name$/),
  ]);
});

test("the local component has each member of the real one, so that no valid call is refused", () => {
  expect(readFileSync(join(app, "members.json"), "utf8")).toContain('"getProvider"');
  expect(local.output()).toContain("MISSING []");
});
