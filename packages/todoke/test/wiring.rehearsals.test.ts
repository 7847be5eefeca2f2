// The component among an app's other resources, with SST's real CLI.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { beforeAll, describe, expect, test } from "vitest";
import { find, ofType } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, openAccount } from "./sst/deploy.ts";
import { isCode } from "./sst/replacement.ts";
import {
  expectUrlBeforePermissions,
  expectWired,
  namesOf,
  providerOf,
  statementIn,
  wiring,
  writeConfiguration,
} from "./wiring-app.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-wiring-"));
let aws: Account;
beforeAll(async () => {
  await installInto(app);
  writeInto(app, "site/index.html", "<title>Shop</title>");
  aws = await openAccount(app);
  return () => {
    aws.close();
    rmSync(app, { recursive: true, force: true });
  };
});

function deploy(stage: string, run: string, ...options: string[]) {
  writeConfiguration(app, run);
  return aws.deploy("--stage", stage, ...options);
}

test("subscribers may link their producers, and the options reach every part, also with new code", async () => {
  expectWired(await deploy("wired", wiring));

  const plan = await aws.diff("--stage", "wired");
  expect([plan.succeeded, plan.removed], plan.said).toEqual([true, []]);

  writeInto(app, "src/plain.ts", "export const handler = async () => ({ isNew: true });");
  const next = await aws.deploy("--stage", "wired");
  expectWired(next);
  expect(namesOf(next.removed)).toContain("MailCode");
  expect(namesOf(next.removed.filter((one) => !isCode(one)))).toEqual([]);
});

test("so it is under sst dev, whose stub goes to the provider's region", async () => {
  const deployment = await deploy("hanako", wiring, "--dev");
  expectWired(deployment);
  const stubs = deployment.resources.filter(({ name }) => name.startsWith("DevBridgeCode"));
  expect(stubs.map(providerOf).sort()).toEqual(["Osaka", "default"]);
});

test("sst diff can plan a new stage", async () => {
  writeConfiguration(app, wiring);
  const { succeeded, said, resources } = await aws.diff("--stage", "planned");
  expect(succeeded, said).toBe(true);
  expect(providerOf(find(resources, "dynamodb/table:Table", "MailInboxTable"))).toBe("Osaka");
});

test("a provider that the app adds moves the whole component", async () => {
  const run = (
    opts: string,
    statement = "",
  ) => `const provider = new aws.Provider("Osaka", { region: "ap-northeast-3" });
    const invoices = new Todoke("Invoices", { ...base, ${statement} }, ${opts});
    invoices.subscribe("Mail", { handler });
    invoices.topic.subscribe("Audit", handler);`;
  // As after a failed deploy, only some parts have moved.
  await deploy(
    "moved",
    `$transform(aws.dynamodb.Table, (_, opts, name) => { if (name === "InvoicesOpsTable") opts.provider = provider; }); ${run("{}")}`,
    "--dev",
  );
  const opts = "{ providers: [provider], retainOnDelete: false }";
  const refused = await deploy("moved", run(opts), "--dev");
  const { resources, said } = await deploy("moved", run(opts, statementIn(refused.said)), "--dev");
  expect(find(resources, "dynamodb/table:Table", "MailInboxTable").retain).toBe(true);
  const ofAws = resources.filter(({ type }) => type.startsWith("aws:"));
  expect([...new Set(ofAws.map(providerOf))], said).toEqual(["Osaka"]);
});

test("a site on the dashboard's router may use the component, and the consumer the router's URL", async () => {
  const { succeeded, said, resources } = await deploy(
    "routed",
    `const instance = new sst.aws.Router("Web", { protection: "oac" });
    const orders = new Todoke("Orders", {
      consumer: { handler, environment: { SHOP: instance.url }, nodejs: { banner: "// mine" } },
      dashboard: { router: { instance, domain: "ops.example.com" } },
    });
    const api = new sst.aws.Function("Shop", { handler, link: [orders], url: { router: { instance, path: "/api" } } });
    const site = new sst.aws.StaticSite("Site", { path: "site", router: { instance }, environment: { OPS: orders.url } });
    orders.subscribe("Mail", { handler, link: [api, site], nodejs: { minify: false } });`,
  );
  expect(succeeded, said).toBe(true);
  expectUrlBeforePermissions(resources, "OrdersApi");

  // A setting in `nodejs` keeps `minify`, unless it is that one.
  const bundleOf = (name: string) =>
    readFileSync(join(app, ".sst/artifacts", `${name}-src/bundle.mjs`), "utf8");
  expect(bundleOf("OrdersConsumer")).not.toContain("var handler = ");
  expect(bundleOf("Mail")).toContain("var handler = ");
});

describe("a function with the name of one of Todoke's", () => {
  const refusal = (name: string) =>
    `Your app has a function named ${name}, and Todoke creates one with that name too. SST builds both in one folder, so one would get the other's code. Rename your own function.`;

  test("is refused, whichever is declared first", async () => {
    const { said } = await deploy(
      "names",
      `const attempt = (declare) => { try { declare(); } catch (error) { $util.log.info(error.message); } };
      new sst.aws.Function("Mail", { handler });
      new sst.aws.Function("ShopApi", { handler });
      attempt(() => new Todoke("Shop", { consumer: handler }));
      const orders = new Todoke("Orders", base);
      attempt(() => orders.subscribe("Mail", { handler }));
      orders.subscribe("Stock", { handler });
      attempt(() => new sst.aws.Function("Stock", { handler }));
      attempt(() => new sst.cloudflare.Worker("OrdersConsumer", { handler }));
      attempt(() => orders.subscribe("Stock", { handler }));
      // Without a dashboard, the name is free.
      attempt(() => new sst.aws.Function("OrdersApi", { handler }));
      // SST creates this function later.
      new sst.aws.Cron("OrdersSweeper", { schedule: "rate(1 day)", function: handler });`,
    );
    for (const name of ["ShopApi", "Mail", "Stock", "OrdersConsumer", "OrdersSweeperHandler"])
      expect(said).toContain(refusal(name));
    expect(said).toContain("Todoke would have two functions named Stock.");
    expect(said).not.toContain("OrdersApi");
    expect(said).toContain("Failed");
    const built = namesOf(ofType(aws.lastChange().resources, "lambda/function:Function"));
    expect(built.filter((name) => name.startsWith("Shop"))).toEqual(["ShopApiFunction"]);
  });
});

test("a region that may have no function URLs gets a warning, until the URL exists", async () => {
  const run = `const provider = new aws.Provider("Spain", { region: "eu-south-2" });
    new Todoke("Orders", { consumer: handler, dashboard: { router: false } }, { provider });
    new Todoke("Plain", base, { provider });`;
  const first = await deploy("spain", run);
  expect([first.succeeded, first.said.match(/Warning: .*/g)]).toEqual([
    true,
    [expect.stringMatching(/Orders: .* none in eu-south-2.* OrdersApiUrl, set dashboard: false/)],
  ]);
  const second = await deploy("spain", run);
  expect([second.succeeded, second.said.match(/Warning: .*/g)]).toEqual([true, null]);
});
