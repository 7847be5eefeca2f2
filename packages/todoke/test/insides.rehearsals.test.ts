// Deploys apps whose own code makes SST and Pulumi act as a later version might. src/sst/insides.test.ts
// has the cases that need no deploy.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { find } from "./deployed.ts";
import { installInto } from "./install.ts";
import { type Account, openAccount } from "./sst/deploy.ts";
import { namesOf, writeConfiguration } from "./wiring-app.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-insides-"));
let aws: Account;
beforeAll(async () => {
  await installInto(app);
  aws = await openAccount(app);
  return () => {
    aws.close();
    rmSync(app, { recursive: true, force: true });
  };
});

test("if Pulumi keeps its transformations in another form, the deploy warns of only that, and goes on", async () => {
  // The router and the table's hyphen use the insides that a plain app does not.
  writeConfiguration(
    app,
    `const asSet = ({ resource }) => { resource.__transformations = new Set(resource.__transformations); };
    const table = new sst.aws.Dynamo("my-table", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    const router = { instance: new sst.aws.Router("Web"), domain: "ops.example.com" };
    const orders = new Todoke("Orders", { consumer: handler, tables: [table], dashboard: { router } }, { transformations: [asSet] });
    orders.subscribe("Mail", { handler });`,
  );
  const { succeeded, said, resources } = await aws.deploy("--stage", "warned");
  expect(succeeded, said).toBe(true);
  expect(said.match(/Warning: .*/g)).toEqual([
    expect.stringContaining("cannot check or correct its queues"),
    expect.stringContaining("cannot check or correct its functions"),
  ]);
  const { inputs } = find(resources, "sqs/queue:Queue", "MailQueueQueue");
  expect(inputs.tags).toMatchObject({ "todoke:subscriber": "Mail" });
});

test("if $transform does not reach a table, the deploy is refused before Todoke changes anything", async () => {
  writeConfiguration(
    app,
    `sst.aws.Dynamo.__pulumiType = "sst:aws:Other";
    new Todoke("Orders", base).subscribe("Mail", { handler });`,
  );
  const { succeeded, said } = await aws.deploy("--stage", "refused");
  expect(succeeded).toBe(false);
  expect(said).toContain("Its $transform has not applied Todoke's settings");
  const ofAws = aws.lastChange().resources.filter(({ type }) => type.startsWith("aws:"));
  expect(namesOf(ofAws)).toEqual([]);
});
