import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { block, readDocsPage, writeExample, writeInto } from "@todoke/testing/manual";
import { INSTALL_MILLISECONDS } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ofType, runDeployed } from "./deployed.ts";
import { packedFile } from "./install.ts";
import { run } from "./install-ways.ts";
import { type Account, openAccount, repository } from "./sst/deploy.ts";
import { configuration, invoice } from "./stage.ts";
import { expectWired, wiring, writeConfiguration } from "./wiring-app.ts";

// The manual's example beside the oldest SST that the manifest allows, with that version's own CLI.

const manifest = JSON.parse(readFileSync(join(repository, "package.json"), "utf8"));
const required: string = manifest.peerDependencies.sst.replace("^", "");

const app = mkdtempSync(join(tmpdir(), "todoke-oldest-sst-"));
let oldest: string;
let aws: Account;

/** The registry does not have every release of SST. */
async function findOldestPublished(): Promise<string> {
  const listed = await run(app, `npm view "sst@^${required}" version --json --loglevel=error`);
  const versions: string[] = JSON.parse(listed);
  return versions.reduce((a, b) => (a.localeCompare(b, "en", { numeric: true }) < 0 ? a : b));
}

beforeAll(async () => {
  oldest = await findOldestPublished();
  writeInto(app, "package.json", `{ "type": "module", "dependencies": { "sst": "${oldest}" } }`);
  const libraries = block("getting-started.md", "npm install electrodb").trim();
  await run(app, `${libraries} --prefer-offline "${await packedFile()}"`);
  writeExample(app);
  writeInto(app, "src/statistics.ts", block("subscribers.md", "// src/statistics.ts"));
  const versioned = 'versioning: true, handler: "src/statistics.handler"';
  writeInto(
    app,
    "sst.config.ts",
    configuration
      .replace(/handler: "src\/statistics.*?"/, versioned)
      .replace(
        "async run() {",
        `$& $transform(sst.aws.Function, (args) => { args.environment ??= { TEAM: "a" }; });`,
      ),
  );
  aws = await openAccount(app, { hasOwnSst: true });
}, INSTALL_MILLISECONDS);
afterAll(() => {
  aws?.close();
  rmSync(app, { recursive: true, force: true });
});

test("the manual states that version", () => {
  expect(readDocsPage("getting-started.md")).toContain(`SST ${required} or a later`);
});

test("it deploys, and consumer, subscriber, sweeper and API run", async () => {
  const deployment = await aws.deploy("--stage", "production");
  expect(deployment.said).toContain(`SST ${oldest}`);
  expect(deployment.succeeded, deployment.said).toBe(true);
  const mappings = ofType(deployment.resources, "lambda/eventSourceMapping:EventSourceMapping");
  expect(mappings.map(({ inputs }) => inputs.functionName).join()).toMatch(/Statistics[\w-]+:1/);
  const functions = ofType(deployment.resources, "lambda/function:Function");
  expect(functions.map(({ inputs }) => inputs.environment.variables.TEAM).join("")).toBe("aaaa");
  const [schedule] = ofType(deployment.resources, "scheduler/schedule:Schedule");
  expect(schedule?.inputs.target.arn).toContain("InvoicesSweeperHandler");

  const deployed = await runDeployed(deployment, app);
  onTestFinished(() => deployed.stop());
  await deployed.send(invoice("I-1", "C-7", 5_000));
  await expect
    .poll(() => deployed.row("Billing", "pk", "$billing$statistic_1#name_paid"))
    .toMatchObject({ count: { N: "1" } });
  await deployed.invoke("InvoicesSweeperHandler", {});
  expect(await deployed.request("", "/api/v1/readyz")).toMatchObject({ statusCode: 200 });
});

test("only the URL of a dashboard without a router is public, and not its function", async () => {
  writeConfiguration(
    app,
    'new Todoke("Orders", { consumer: handler, dashboard: { router: false } });',
  );
  const { resources } = await aws.deploy("--stage", "direct");
  const invocations = ofType(resources, "lambda/permission:Permission")
    .map(({ inputs }) => inputs)
    .filter(({ action }) => action === "lambda:InvokeFunction");
  expect(invocations).toMatchObject([{ principal: "*", invokedViaFunctionUrl: true }]);
});

test("subscribers may link their producers, the options reach every part, and equal names are refused", async () => {
  writeConfiguration(app, wiring);
  expectWired(await aws.deploy("--stage", "wired"));

  writeConfiguration(
    app,
    `new sst.aws.Function("OrdersApi", { handler });
    new Todoke("Orders", { consumer: handler });`,
  );
  const { said } = await aws.deploy("--stage", "names");
  expect(said).toContain("Your app has a function named OrdersApi, and Todoke creates one");
});
