// Follows the steps of docs/procedures.md and docs/rollback.md on one stage, with their commands.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { DeleteItemCommand, PutItemCommand, ScanCommand } from "@aws-sdk/client-dynamodb";
import { SendMessageCommand, SetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { close, listen } from "@todoke/local/base/server";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { find } from "./deployed.ts";
import type { Deployment } from "./sst/deploy.ts";
import { creationOf } from "./sst/provision.ts";
import { isCode } from "./sst/replacement.ts";
import { invoice, openStage, type Stage, withoutProtection } from "./stage.ts";

const step = (start: string) => block("rollback.md", start);
const severalDeploys = { timeout: 600_000 };

/** Each plan sets a timer, whose event adds 1 to the balance of a customer with the plan's name. */
const CONSUMER = `
  import { createConsumer, defineEvent, timer } from "todoke";
  import * as z from "zod";
  import { Balance, invoicePaid } from "./events.ts";
  const schema = z.object({ plan: z.string() });
  const planRenewed = defineEvent({
    type: "plan.renewed", schema, eventId: ({ plan }) => "renewed/" + plan,
    write: ({ plan }) => [Balance.update({ customerId: plan }).add({ yen: 1 })],
  });
  const planStarted = defineEvent({
    type: "plan.started", schema, eventId: ({ plan }) => "started/" + plan,
    write: ({ plan }) => [timer(new Date("2020-01-01"), planRenewed, { plan })],
  });
  export const handler = createConsumer({ events: [invoicePaid, planStarted, planRenewed] });`;
/** Its timer is due at the next run of the sweeper. */
const startPlan = (plan: string) => ({ type: "plan.started", data: { plan } });
const countTimers = async () => (await stage.api("/sweeper/timers")).total.count;

let stage: Stage;
beforeAll(async () => {
  stage = await openStage();
  writeInto(stage.app, "src/consumer.ts", CONSUMER);
  await stage.deploy();
  await stage.listen();
});
afterAll(() => stage?.close());

const read = (file: string) => readFileSync(join(stage.app, file), "utf8");

function edit(file: string, old: string | RegExp, replacement: string): void {
  expect(read(file)).toMatch(old);
  writeInto(stage.app, file, read(file).replace(old, replacement));
}

/** Runs commands of the manual. `aws` only prints its arguments. */
const run = (script: string, variables: object = {}) =>
  shell(stage.app, `npx() { "node_modules/.bin/$@"; }; aws() { echo aws "$@"; }\n${script}`, {
    ...stage.aws.environment,
    AWS_ENDPOINT_URL_DYNAMODB: stage.deployed.endpoint,
    ...variables,
  });

const tableOf = (name: string) => find(stage.resources, "dynamodb/table:Table", `${name}Table`);
const removedTables = ({ removed }: Deployment) =>
  removed.filter(({ type }) => type === "aws:dynamodb/table:Table");
const redrive = () => stage.api("/jobs", { action: "dead_letters.redrive", letters: {} });
const sendAgain = () => stage.api("/jobs", { action: "undelivered.resend", letters: {} });
const openReasons = async () =>
  (await stage.api("/dead-letters/list")).items.map(({ reason }: { reason: string }) => reason);

/** Makes a valid invoice a dead letter: its row exists for a moment. */
async function leaveDeadLetter(id: string, message: object): Promise<void> {
  const { dynamodb } = stage.deployed.clients;
  const TableName = tableOf("Billing").inputs.name;
  const Key = { pk: { S: `$billing$invoice_1#invoiceId_${id}` } };
  await dynamodb.send(new PutItemCommand({ TableName, Item: Key }));
  await stage.deliver([message]);
  await dynamodb.send(new DeleteItemCommand({ TableName, Key }));
}

/** Records an event while the subscriber fails, and has only one attempt. */
async function leaveUndelivered(message: object): Promise<void> {
  const { inputs, outputs } = find(stage.resources, "sqs/queue:Queue", "StatisticsQueueQueue");
  const setPolicy = (change: object) => {
    const RedrivePolicy = JSON.stringify({ ...JSON.parse(inputs.redrivePolicy), ...change });
    const input = { QueueUrl: String(outputs.url), Attributes: { RedrivePolicy } };
    return stage.deployed.clients.sqs.send(new SetQueueAttributesCommand(input));
  };
  await setPolicy({ maxReceiveCount: 1 });
  await stage.deliver([message]).finally(stage.deployed.breakDown("UpdateItem"));
  await setPolicy({});
}

const AUDIT = `
  import { Resource } from "sst";
  import { createSubscriber } from "todoke/subscriber";
  export const handler = createSubscriber({ name: "audit", inbox: Resource.AuditInbox.name, on: async () => {} });`;

test("rolling back a deploy removes nothing and keeps the pause", severalDeploys, async () => {
  const counted = await stage.counted();
  const git = "git -c user.name=Test -c user.email=test@example.com";
  await run(`git init -q; git add src; ${git} commit -qm good; git tag good`);
  // The bad deploy doubles amounts, refuses large ones, and adds a type and a subscriber.
  edit("src/events.ts", ".add({ yen })", ".add({ yen: 2 * yen })");
  edit("src/events.ts", "z.int()", "z.int().max(1)");
  edit("src/events.ts", 'type: "invoice.paid",', '$& aliases: ["invoice.settled"],');
  writeInto(stage.app, "src/audit.ts", AUDIT);
  edit(
    "sst.config.ts",
    /^ {2}\},$/m,
    'invoices.subscribe("Audit", { handler: "src/audit.handler" });\n$&',
  );
  await run(`git add src; ${git} commit -qm bad`);
  await stage.deploy();
  const doubled = invoice("R-1", "R", 1);
  await stage.deliver([doubled, invoice("R-2", "R", 10)]);

  await stage.api("/consumer/pause", {});
  await stage.deployed.send(invoice("R-3", "R", 100));
  await stage.deployed.send({ ...invoice("R-4", "R", 1_000), type: "invoice.settled" });
  await run(step("git checkout"), { GOOD: "good" });
  expect((await stage.deploy()).removed.filter((one) => !isCode(one))).toEqual([]);
  expect(await stage.api("/overview")).toMatchObject({ consumer: { state: "paused" } });
  expect(await stage.waitingMessages()).toBe(2);
  await stage.api("/consumer/resume", {});
  await redrive();
  await stage.deliver([doubled]);

  expect([await stage.balance("R"), await stage.counted()]).toEqual([112, counted + 3]);
  expect(await stage.notifications("R-1", "R-2", "R-3", "R-4")).toEqual([1, 1, 1, 0]);
  expect(await stage.deployed.row("AuditInbox", "event_id", "audit/R-3")).toHaveProperty("done_at");
  expect(await openReasons()).toEqual(["unknown_type"]);
  await stage.api("/jobs", { action: "dead_letters.discard", letters: { reason: "unknown_type" } });

  // The earlier configuration would delete the new queue.
  const current = read("sst.config.ts");
  edit("sst.config.ts", /^invoices.subscribe\("Audit".*/m, "");
  expect(await stage.addStatement()).toContain("no longer declares AuditQueue");
  writeInto(stage.app, "sst.config.ts", current);
});

/** @returns what AWS's restore to this moment does, for one of these tables */
async function backUp(names: readonly string[]) {
  const { dynamodb } = stage.deployed.clients;
  const copies = await Promise.all(
    names.map(tableOf).map(async ({ inputs }) => {
      const scan = new ScanCommand({ TableName: inputs.name, ConsistentRead: true });
      return { inputs, items: (await dynamodb.send(scan)).Items ?? [] };
    }),
  );
  return async (source: string, name: string) => {
    const copy = copies.find(({ inputs }) => inputs.name === source) ?? expect.unreachable(source);
    await dynamodb.send(creationOf({ ...copy.inputs, name }));
    for (const Item of copy.items)
      await dynamodb.send(new PutItemCommand({ TableName: name, Item }));
    stage.aws.addExisting({ ...copy.inputs, name });
  };
}

/** @returns the URL of the stage's API, for POST requests */
async function serveApi(): Promise<string> {
  const server = createServer(async (request, response) => {
    const { url = "", headers } = request;
    const body = Object(await json(request));
    const answer = await stage.deployed.request(String(headers["x-ops-token"]), url, body);
    response.writeHead(answer.statusCode).end(answer.body);
  });
  onTestFinished(() => close(server));
  return `http://127.0.0.1:${await listen(server, [0])}`;
}

test(
  "restoring tables brings back each row once, also the subscriber's",
  severalDeploys,
  async () => {
    const counted = await stage.counted();
    const early = invoice("early", "T", 1);
    const undelivered = invoice("undelivered/請求", "T", 10);
    const redriven = invoice("redriven", "T", 1_000);
    const late = invoice("late", "T", 10_000);
    await stage.deliver([early]);
    await leaveUndelivered(undelivered);
    await leaveDeadLetter("redriven", redriven);
    await stage.leavePending(invoice("pending", "T", 100));
    await stage.deliver([startPlan("restored")]);
    const restore = await backUp(["InvoicesInbox", "Billing", "StatisticsInbox"]);
    await stage.sweep();
    await sendAgain();
    await redrive();
    await stage.drained();
    await stage.deliver([late]);
    expect([await stage.balance("T"), await stage.counted()]).toEqual([11_111, counted + 5]);

    // Steps 1 to 4 of the switch to the restored tables.
    await stage.api("/consumer/pause", {});
    await stage.api("/sweeper/pause", {});
    await stage.deployed.send(invoice("waiting", "T", 100_000));
    const definitions = block("operations.md", "STAGE=production");
    const calls = await run(definitions + step("TIME=") + step("for old in"));
    const restores = [...calls.matchAll(/--source-table-name (\S+) --target-table-name (\S+)/g)];
    for (const [, source = "", target = ""] of restores) await restore(source, target);
    const [INBOX, BILLING, STATISTICS] = restores.map(([, source = ""]) => source);
    const names = { INBOX, BILLING, STATISTICS };
    expect(calls).toContain(`update-time-to-live --table-name ${INBOX}-restored`);

    // Step 6. A subscriber that an earlier test has added must stay.
    const [audit = ""] = /^invoices.subscribe\("Audit".*/m.exec(read("sst.config.ts")) ?? [];
    const beforeRestore = read("sst.config.ts");
    writeInto(stage.app, "sst.config.ts", step("// sst.config.ts"));
    edit("sst.config.ts", /^ {2}\},$/m, `${audit}\n$&`);
    for (const [name, table] of Object.entries(names))
      edit("sst.config.ts", `"${name}-`, `"${table}-`);
    const dropped = removedTables(await stage.deploy());
    expect(dropped.map(({ retain }) => retain)).toEqual([true, true, true]);
    expect([await stage.balance("T"), await stage.counted()]).toEqual([111, counted + 1]);

    // A rollback of the configuration would give both functions an empty inbox.
    const afterRestore = read("sst.config.ts");
    writeInto(stage.app, "sst.config.ts", beforeRestore);
    const refusal = await stage.addStatement();
    expect(refusal).toContain(
      `InvoicesConsumer would get an empty inbox in place of ${INBOX}-restored`,
    );
    expect(refusal).toContain(
      `Statistics would get an empty inbox in place of ${STATISTICS}-restored`,
    );
    writeInto(stage.app, "sst.config.ts", afterRestore);

    // Steps 1 to 4 of sending the lost events again.
    const list = (command: string) => run(`${command.trim()} 2>&1 || echo "exit $?"`, names);
    const lostEvents = step('npx todoke recover missing "$INBOX"');
    expect(await list(lostEvents)).toBe("renewed/restored\nredriven\nlate\n3 missing\nexit 1\n");
    await stage.api("/consumer/resume", {});
    await stage.deliver([early, undelivered, redriven, late]);
    // The pause has outlasted the deploy, so the restored timer waits for the producers' events.
    await stage.sweep();
    expect([await countTimers(), await stage.balance("restored")]).toEqual([1, 0]);
    await stage.api("/sweeper/resume", {});
    await stage.sweep();
    await stage.drained();
    expect(await stage.balance("restored")).toBe(1);
    expect(await list(lostEvents)).toBe("0 missing\n");
    expect([await stage.balance("T"), await stage.counted()]).toEqual([111_111, counted + 5]);

    // Steps 5 and 6.
    writeInto(stage.app, "republish.mjs", step("// republish.mjs"));
    const variables = { ...names, TODOKE_URL: await serveApi(), TODOKE_TOKEN: stage.token };
    const republish = () => run(step('npx todoke recover missing "$STATISTICS"'), variables);
    expect(await republish()).toBe("1 missing\n");
    await stage.drained();
    expect(await republish()).toBe("0 missing\n");

    expect([await stage.balance("T"), await stage.counted()]).toEqual([111_111, counted + 6]);
    const ids = ["early", "undelivered/請求", "pending", "redriven", "late", "waiting"];
    expect(await stage.notifications(...ids)).toEqual([1, 2, 2, 2, 2, 1]);
    // The API and the sweeper now use the subscriber's new inbox.
    expect((await stage.api("/events/waiting/deliveries")).items).toContainEqual(
      expect.objectContaining({ subscriber: "Statistics", state: "handled" }),
    );
    expect([...stage.deployed.asked].join()).toMatch(
      new RegExp(`SweeperHandler: dynamodb:Scan on \\S+/${STATISTICS}-restored`),
    );

    const missing = "npx todoke recover missing";
    expect(await list(`${missing} $INBOX-restored $INBOX`)).toMatch(/old table first\nexit 2/);
    expect(await list(`${missing} $BILLING $BILLING-restored`)).toMatch(/not an inbox.*\nexit 2/);
    expect(await list(`${missing} $INBOX Typo`)).toMatch(/no table Typo.*\nexit 2/);
    expect(await list(`${missing} $INBOX`)).toMatch(/takes two tables.*\nexit 2/);

    writeInto(stage.app, "one.jsonl", JSON.stringify(early));
    const local = "node_modules/.bin/todoke start --once --json --input one.jsonl";
    expect(await shell(stage.app, local)).toMatch(/"recorded":1,.*"lost":0/);
  },
);

test(
  "switching to FIFO keeps receipts, pending events and dead letters",
  severalDeploys,
  async () => {
    const counted = await stage.counted();
    const retried = invoice("F-1", "F", 1);
    await stage.deliver([retried]);
    await leaveDeadLetter("F-2", invoice("F-2", "F", 10));
    await stage.leavePending(invoice("F-3", "F", 100));

    edit("sst.config.ts", /protect: [^,]+/, "protect: false");
    await stage.deploy();
    await stage.api("/sweeper/pause", {});
    // It is in a queue that the deploy deletes. The paused sweeper still stores it.
    await leaveUndelivered(invoice("F-4", "F", 1_000));
    await stage.deliver([startPlan("switched")]);
    await stage.sweep();
    const receiptsKey = () =>
      find(stage.resources, "lambda/function:Function", "InvoicesConsumerFunction").inputs
        .environment.variables.TODOKE_COMPONENT;
    edit("sst.config.ts", 'new Todoke("Invoices", {', "$& fifo: true,");
    await stage.addStatement();
    expect(removedTables(await stage.deploy())).toEqual([]);
    expect(receiptsKey()).toBe("shop/Invoices");
    // A run before the other app has subscribed again must publish nothing.
    await stage.sweep();
    // No timer has gone to the old queue.
    expect(await countTimers()).toBe(1);
    await stage.listen();
    await stage.api("/sweeper/resume", {});

    await stage.sweep();
    await redrive();
    await sendAgain();
    await stage.api("/events/F-1/republish", { force: true });
    await stage.deliver([retried, invoice("F-5", "F", 10_000)], "F");
    expect([await stage.balance("F"), await stage.counted()]).toEqual([11_111, counted + 5]);
    expect(await stage.notifications("F-1", "F-2", "F-3", "F-4", "F-5")).toEqual([2, 1, 1, 1, 1]);
    expect(await stage.balance("switched")).toBe(1);
    expect(await openReasons()).toEqual([]);
    expect(find(stage.resources, "sqs/queue:Queue", "StatisticsQueueQueue").id).toMatch(/\.fifo$/);
  },
);

describe("removing a subscriber", () => {
  // The tests above leave their stage unprotected, and with restored tables.
  beforeAll(async () => {
    await stage.close();
    stage = await openStage();
  });

  const causes = async () =>
    (await stage.api("/overview")).causes.map(({ code }: { code: string }) => code);
  const subscribers = async () =>
    (await stage.api("/subscribers")).items.map(({ name }: { name: string }) => name);

  test("keeps its inbox and its undelivered notifications", severalDeploys, async () => {
    writeInto(stage.app, "src/audit.ts", AUDIT);
    edit("sst.config.ts", 'new Todoke("Invoices", {', '$& onCall: ["hanako@example.com"],');
    const audit = 'invoices.subscribe("Audit", { handler: "src/audit.handler" });';
    edit("sst.config.ts", /^ {2}\},$/m, `${audit}\n$&`);
    const withBoth = read("sst.config.ts");
    const withNone = withBoth.replace(/^invoices\.subscribe.*\n/gm, "");
    const from = new Date().toISOString();
    await stage.deploy();
    const inbox = tableOf("StatisticsInbox").inputs;
    await stage.deliver([invoice("handled", "S", 1)]);
    const auditsReceipt = () => stage.deployed.row("AuditInbox", "event_id", "audit/handled");
    expect(await auditsReceipt()).toBeDefined();
    await leaveUndelivered(invoice("undelivered", "S", 10));
    await stage.sweep();

    // One deploy cannot both unprotect and delete, so the statement does not help yet.
    writeInto(stage.app, "sst.config.ts", withoutProtection(withNone));
    await stage.addStatement();
    expect(await stage.addStatement()).toMatch(
      /are protected: .*StatisticsQueue.*\n.*protect: false/,
    );

    // Step 1.
    writeInto(stage.app, "sst.config.ts", withoutProtection(withBoth));
    await stage.deploy();

    // Steps 2 and 3. The same deploy protects the stage again.
    await stage.drained();
    writeInto(stage.app, "sst.config.ts", withNone);
    expect(await stage.addStatement()).not.toContain("protect: false");
    const { removed } = await stage.deploy();
    const deleted = removed.filter(({ retain }) => !retain).map(({ name }) => name);
    expect(deleted).toEqual(
      expect.arrayContaining([
        "StatisticsQueueQueue",
        "StatisticsSubscription",
        "StatisticsFunction",
        "InvoicesSubscriberBehind-StatisticsAlarm",
      ]),
    );
    expect(stage.resources.filter(({ name }) => name.includes("Statistics"))).toEqual([]);
    expect(find(stage.resources, "sqs/queue:Queue", "InvoicesQueueQueue").protect).toBe(true);
    await stage.deliver([invoice("missed", "S", 100)]);
    await stage.sweep();
    expect([await stage.balance("S"), await stage.counted()]).toEqual([111, 1]);
    expect([await subscribers(), await causes()]).toEqual([[], ["undelivered"]]);

    // Step 4. Each subscriber has left one, and there is no queue to send them to.
    const { outcomes } = await sendAgain();
    expect(outcomes).toEqual([{ outcome: "not_sent", detail: "no_queue", count: 2 }]);
    await stage.api("/jobs", { action: "dead_letters.discard", letters: { kind: "undelivered" } });
    await stage.sweep();
    expect(await causes()).toEqual([]);

    // Both return. Only Statistics gets its old inbox, and so skips what it has handled.
    stage.aws.addExisting({ ...inbox, name: inbox.name });
    const oldInbox = `inbox: sst.aws.Dynamo.get("StatisticsInbox", "${inbox.name}"),`;
    writeInto(stage.app, "sst.config.ts", withBoth.replace('"Statistics", {', `$& ${oldInbox}`));
    await stage.deploy();
    expect(await auditsReceipt()).toBeUndefined();
    const replay = { action: "subscriber.replay", subscriber: "Statistics", events: { from } };
    await stage.api("/jobs", replay);
    await stage.drained();
    expect(await stage.counted()).toBe(3);
    expect([await subscribers(), await causes()]).toEqual([["Audit", "Statistics"], []]);
  });
});

describe("renaming and leaving", () => {
  const applied = invoice("applied", "N", 1);
  beforeAll(async () => {
    await stage.close();
    stage = await openStage();
    await stage.deploy();
  });

  test("a renamed component with the old inbox skips a duplicate", severalDeploys, async () => {
    await stage.deliver([applied]);
    const protectedConfig = read("sst.config.ts");
    writeInto(stage.app, "sst.config.ts", withoutProtection(protectedConfig));
    await stage.deploy();
    const inbox = tableOf("InvoicesInbox").inputs;
    stage.aws.addExisting({ ...inbox, name: inbox.name });
    const oldInbox = `inbox: sst.aws.Dynamo.get("OldInbox", "${inbox.name}"),`;
    writeInto(stage.app, "sst.config.ts", protectedConfig);
    edit("sst.config.ts", 'new Todoke("Invoices", {', `new Todoke("Sales", { ${oldInbox}`);
    await stage.addStatement();
    await stage.deploy();

    const QueueUrl = String(
      find(stage.resources, "sqs/queue:Queue", "SalesQueueQueue").outputs.url,
    );
    for (const message of [applied, invoice("new", "N", 10)]) {
      const MessageBody = JSON.stringify(message);
      await stage.deployed.clients.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
    }
    await stage.drained();
    expect([await stage.balance("N"), await stage.counted()]).toEqual([11, 2]);
  });

  test("leaving Todoke needs protect: false, and keeps the tables", severalDeploys, async () => {
    const unprotected = withoutProtection(read("sst.config.ts"));
    const withoutTodoke = (config: string) =>
      config.replace(/const invoices.*(?=^ {2}\},$)/ms, "").replace(/const \{ Todoke.*/, "");
    writeInto(stage.app, "sst.config.ts", withoutTodoke(read("sst.config.ts")));
    const { said } = await stage.aws.deploy("--stage", "production");
    expect(said).toContain("SalesQueueQueue cannot be deleted");

    writeInto(stage.app, "sst.config.ts", unprotected);
    await stage.deploy();
    writeInto(stage.app, "sst.config.ts", withoutTodoke(unprotected));
    const left = await stage.aws.deploy("--stage", "production");
    expect(left.succeeded, left.said).toBe(true);
    expect(removedTables(left).map(({ retain }) => retain)).toEqual([true, true, true]);
  });
});
