// The rarer deploys that would lose work, and those that only look like it. Each test continues the
// stage of the one before. procedures.rehearsals.test.ts has a protected stage.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { describe, expect, test } from "vitest";
import { component, mail, useLossStage } from "./loss-stage.ts";
import { ofType } from "./sst/provision.ts";
import { statementIn, writeConfiguration } from "./wiring-app.ts";

const OSAKA = 'provider: new aws.Provider("Osaka", { region: "ap-northeast-3" })';
const TEAM = 'parent: new $util.ComponentResource("shop:index:Team", "Team")';
const table = (name: string) =>
  `new sst.aws.Dynamo("${name}", { fields: { event_id: "string" }, primaryIndex: { hashKey: "event_id" } })`;

describe("a harmful change is refused, and goes through with its statement", () => {
  const stage = useLossStage(component() + mail());

  /** @param run has `STATEMENT` where the statement belongs */
  async function change(run: string, lost: readonly string[], mayChange?: RegExp): Promise<string> {
    const said = await stage.expectRefusal(run.replace("STATEMENT", ""), lost, mayChange);
    await stage.expectDeploy(run.replace("STATEMENT", statementIn(said)));
    return said;
  }

  test("a renamed subscriber", async () => {
    const said = await change(
      component("STATEMENT") + mail("", "Post"),
      stage.namesOf(/^Mail(QueueQueue|InboxTable)$/),
    );
    expect(said).toContain("Post would start with an empty one");
  });

  test("a name for a queue", async () => {
    const named = mail('transform: { queue: { name: "post" } }', "Post");
    await change(component("STATEMENT") + named, stage.namesOf(/^PostQueueQueue$/));
  });

  test("a name that waits for the component's own output", async () => {
    const name = "$interpolate`${invoices.nodes.ops.name}-post`";
    const named = mail(`transform: { queue: { name: ${name} } }`, "Post");
    await change(component("STATEMENT") + named, ["post"], /^(?!PostQueueQueue)/);
  });

  test("a $transform that replaces the table of dead letters", async () => {
    const transform = `$transform(aws.dynamodb.Table, (args, _, name) => { if (name.includes("DeadLetterRows")) args.hashKey = "shard"; });`;
    const lost = stage.namesOf(/DeadLetterRowsTable$/);
    await stage.expectRefusal(transform + component() + mail("", "Post"), lost);
  });

  test("replaceOnChanges", async () => {
    const transform = `transform: { undelivered: (args, opts) => { args.delaySeconds = 1; opts.replaceOnChanges = ["*"]; } },`;
    const lost = stage.namesOf(/UndeliveredQueue$/);
    await change(component(`${transform} STATEMENT`) + mail("", "Post"), lost);
  });

  test("a new table that the app has declared before an await, as the inbox", async () => {
    const before = `const mine = ${table("Early")}; await new Promise((done) => setTimeout(done, 0));`;
    const run = before + component("inbox: mine") + mail("", "Post");
    const lost = stage.namesOf(/^InvoicesInboxTable$/);
    await stage.expectRefusal(run, lost, /^EarlyTable$/);
    // On AWS, the refused deploy has created that table. The next attempt must not pass for that reason.
    await stage.expectDeploy(before + component() + mail("", "Post"));
    await stage.expectRefusal(run, lost, /^EarlyTable$/);
  });

  test("a new table of the app as the inbox, and then another one that exists", async () => {
    const withInbox = (inbox: string) => component(`inbox: ${inbox}, STATEMENT`) + mail("", "Post");
    await change(withInbox(table("Mine")), stage.namesOf(/^InvoicesInboxTable$/));
    stage.aws().addExisting({ name: "restored" });
    const said = await change(
      withInbox('sst.aws.Dynamo.get("Restored", "restored")'),
      stage.namesOf(/^MineTable$/),
    );
    expect(said).toContain("would get another inbox");
  });

  test("a new parent", async () => {
    await change(component("STATEMENT", TEAM) + mail("", "Post"), [
      ...stage.namesOf(/Queue$|DeadLetterRowsTable$/),
      "restored",
    ]);
  });

  test("another region", async () => {
    const lost = stage.namesOf(/Queue$|(Inbox|DeadLetterRows)Table$/);
    const said = await stage.expectRefusal(
      component("", `${TEAM}, ${OSAKA}`) + mail("", "Post"),
      lost,
    );
    expect(said).toContain("because its region changes");
  });

  test("a changed fifo", async () => {
    await change(
      component("fifo: true, STATEMENT", TEAM) + mail("", "Post"),
      stage.namesOf(/Queue$/),
    );
  });

  test("one of two components is removed, and the other has the statement", async () => {
    const first = (args = "") => component(`fifo: true, ${args}`, TEAM) + mail("", "Post");
    await stage.expectDeploy(`${first()} new Todoke("Orders", base);`);
    const lost = stage.namesOf(/^Orders.*(Queue|DeadLetterRowsTable)$/);
    await change(first("STATEMENT"), lost, /^(?!Orders)/);
  });
});

describe("a harmless change passes, and removes no queue or table", () => {
  const stage = useLossStage(component() + mail());
  const moved = `${TEAM}, aliases: [{ name: "Invoices", parent: $util.rootStackResource }]`;
  const sales = (args = "") => component(args, TEAM, "Sales");
  const ownRedrivePolicy = `transform: { queue: { redrivePolicy: $jsonStringify({ deadLetterTargetArn: invoices.nodes.undelivered.arn, maxReceiveCount: 7 }) } }`;
  const keepsName = (type: string) => `(_, opts) => { opts.aliases = [{ name: "Mail${type}" }]; }`;

  test.each([
    ["nothing", component() + mail()],
    [
      "a new subscriber, and a new component",
      `${component() + mail() + mail("", "Audit")} new Todoke("Orders", base);`,
    ],
    [
      "settings that are changed in place",
      `$transform(aws.sqs.Queue, (args) => { args.tags = { team: "billing" }; });
      ${component("retentionDays: 7, transform: { inbox: { tableClass: 'STANDARD' } }")}
      ${mail('timeout: "2 minutes", types: ["paid"]') + mail("", "Audit")} new Todoke("Orders", base);`,
    ],
    [
      "a subscriber in another file, and one that waits for a resource of the app",
      `${component()} const orders = new Todoke("Orders", base);
      (await import("./subscribers.ts")).add(invoices);
      new sst.aws.Queue("Slow").url.apply(() => { ${mail("", "Audit")} });`,
    ],
    [
      "a component that waits for an output of another",
      `${component() + mail(ownRedrivePolicy) + mail("", "Audit")} new sst.aws.Queue("Slow");
      invoices.queue.url.apply(() => { new Todoke("Orders", base); });`,
    ],
    [
      "a subscriber that moves to another component",
      `${component() + mail()} new sst.aws.Queue("Slow");
      new Todoke("Orders", base).subscribe("Audit", { handler });`,
    ],
    [
      "a provider in the same region, and a queue of the app below the component",
      `${component("", 'provider: new aws.Provider("Tokyo", { region: "ap-northeast-1" })') + mail()}
      new sst.aws.Queue("Slow", {}, { parent: invoices, aliases: [{ parent: $util.rootStackResource }] });
      new Todoke("Orders", base).subscribe("Audit", { handler });`,
    ],
    [
      "a new name and parent with an alias",
      `${component("", moved, "Sales") + mail()}
      new sst.aws.Queue("Slow", {}, { parent: invoices });
      new Todoke("Orders", base).subscribe("Audit", { handler });`,
    ],
    [
      "a subscriber's new name with aliases",
      `${sales() + mail(`transform: { queue: ${keepsName("QueueQueue")}, inbox: ${keepsName("InboxTable")} }`, "Post")}
      new sst.aws.Queue("Slow", {}, { parent: invoices });
      new Todoke("Orders", base).subscribe("Audit", { handler });`,
    ],
  ])("%s", async (_, run) => {
    const subscribers = `export const add = (invoices) => invoices.subscribe("Mail", { handler: "src/plain.handler" });`;
    writeInto(stage.app(), "subscribers.ts", subscribers);
    const { removed } = await stage.expectDeploy(run);
    const stores = ["sqs/queue:Queue", "dynamodb/table:Table"];
    expect(stores.flatMap((type) => ofType(removed, type))).toEqual([]);
  });

  test('a stage whose removal is "remove" is not checked', async () => {
    writeConfiguration(stage.app(), sales("fifo: true"));
    const config = readFileSync(join(stage.app(), "sst.config.ts"), "utf8");
    writeInto(stage.app(), "sst.config.ts", config.replace("home:", 'removal: "remove", home:'));
    const { succeeded, said, removed } = await stage.aws().deploy("--stage", "production");
    expect(succeeded, said).toBe(true);
    expect(ofType(removed, "sqs/queue:Queue")).not.toEqual([]);
  });

  test("sst remove is not checked", async () => {
    writeConfiguration(stage.app(), component());
    const remove = "node_modules/.bin/sst remove --stage production";
    await shell(stage.app(), remove, stage.aws().environment);
    expect(ofType(stage.aws().lastChange().removed, "sqs/queue:Queue")).toHaveLength(3);
  });
});

describe("with a protected component", () => {
  const guarded = (args = "") => component(args, "protect: true");
  const stage = useLossStage(guarded() + mail());

  test("a restore is refused at once, with the steps", async () => {
    stage.aws().addExisting({ name: "restored" });
    const run = guarded('inbox: sst.aws.Dynamo.get("Restored", "restored")') + mail();
    const said = await stage.expectRefusal(run, stage.namesOf(/^InvoicesInboxTable$/));
    expect(said).toContain("set protect: false");
  });

  test("a deployed subscriber may wait for a new component", async () => {
    await stage.expectDeploy(
      `${guarded()} new Todoke("Orders", base).queue.url.apply(() => { ${mail()} });`,
    );
  });

  test("another error of the configuration is not reported as a removed subscriber", async () => {
    writeConfiguration(stage.app(), `${component()} throw new Error("A typo");`);
    const { succeeded, said } = await stage.aws().deploy("--stage", "production");
    expect([succeeded, said.includes("A typo"), said.includes("remove:")]).toEqual([
      false,
      true,
      false,
    ]);
  });
});
