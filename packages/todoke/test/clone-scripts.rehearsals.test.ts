// `npm start` and `npm run dev` in a clone whose user edits `infra/`.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { domain } from "@todoke/tools/domain";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { COMMIT_ALL, createClone } from "./clone.ts";
import { startSignIn } from "./sign-in.ts";
import { openAccount } from "./sst/deploy.ts";

let clone: string;
beforeAll(async () => {
  clone = await createClone();
  const bodies = [1, 2, 3].map((number) => domain.demo.message(number, 0, () => 0.5).body);
  writeInto(clone, "orders.jsonl", bodies.join("\n"));
  await shell(clone, COMMIT_ALL);
});
beforeEach(async () => {
  await shell(clone, "git checkout -q .; git clean -qfd; rm -rf .todoke/state .env");
});
afterAll(() => rmSync(clone, { recursive: true, force: true }));

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(join(clone, file), "utf8");
  expect(text).toMatch(from);
  writeInto(clone, file, text.replace(from, to));
}
const addToInfra = (code: string) => edit("infra/subscribers.ts", /$/, code);

async function start(flags = "", folder = ".") {
  const command = `npm start -- --once --json --input "${clone}/orders.jsonl" ${flags}`;
  const output = await shell(join(clone, folder), command);
  return { output, summary: JSON.parse(output.trim().split("\n").at(-1) ?? "") };
}

async function readRows(TableName: string) {
  const directory = join(clone, ".todoke/state");
  const engine = await startDynamoDb(await resolveDynamoDb(), { directory });
  const clients = createClients(engine.url);
  const { Items } = await clients.dynamodb
    .send(new ScanCommand({ TableName }))
    .finally(engine.stop);
  clients.destroy();
  return Items;
}

test("a table and a subscriber of infra/ run, with the secrets of .env", async () => {
  addToInfra(`const counts = new sst.aws.Dynamo("Counts", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    events.subscribe("Counter", { handler: "packages/functions/src/counter.handler", tables: [counts], link: [new sst.Secret("Greeting")] });`);
  writeInto(
    clone,
    "packages/functions/src/counter.ts",
    `import { Resource } from "sst";
    import { createSubscriber } from "todoke/subscriber";
    console.log(Resource.Greeting.value);
    const add = { TableName: Resource.Counts.name, UpdateExpression: "ADD events :one", ExpressionAttributeValues: { ":one": 1 } };
    export const handler = createSubscriber({ on: ({ eventType }, { once }) => once([{ Update: { ...add, Key: { pk: eventType } } }]) });`,
  );
  writeInto(clone, ".env", "SST_SECRET_Greeting=konnichiwa\n");
  addToInfra('new sst.aws.CronV2("Nightly", { schedule: "rate(1 day)", function: "a.handler" });');
  const before = await shell(clone, "git status --short");
  expect(before).not.toContain(".env");

  const { output, summary } = await start("--deliveries 3");
  expect(await readRows("Counts")).toEqual([{ pk: { S: "order.placed" }, events: { N: "3" } }]);
  expect(await readRows("OrderRecords")).toHaveLength(3);
  expect(Object.keys(summary.subscribers)).toEqual(["Stock", "Counter"]);
  expect(output).toMatch(/Subscribers +Stock, Counter +\(their calls to other services are real/);
  expect(output).toContain("[Counter] konnichiwa");
  expect(output).toMatch(/Crons +Nightly {2}\(not run locally\)/);
  expect(output).not.toMatch(/Warning|Only AWS/);
  expect(await shell(clone, "git status --short")).toBe(before);
});

test("no stage runs Vite or Slack, and it starts from any folder", async () => {
  edit("infra/stage.ts", "slack: false", 'slack: true, alerts: "ja"');
  writeInto(clone, ".env/pyvenv.cfg", "");
  const { output } = await start("--stage production --skip-subscribers Stock", "docs");
  expect(output).toMatch(/Subscribers +none\n +Not running +Stock\n/);
  expect(output).not.toContain("Warning");
  expect(existsSync(join(clone, "packages/dashboard/dist"))).toBe(false);
});

test("the state folder stays valid if infra/ has other names, and a second component", async () => {
  await start();
  edit("infra/events.ts", '"Events"', '"Orders"');
  edit(
    "infra/events.ts",
    "export const events",
    'new Todoke("Other", { consumer: "a.handler" });\n$&',
  );
  edit("infra/subscribers.ts", '"Subscriber"', '"Reserve"');
  edit("packages/functions/src/subscriber.ts", /SubscriberInbox/g, "ReserveInbox");
  const inboxBefore = await readRows("SubscriberInbox");
  edit("orders.jsonl", /$/, `\n${domain.demo.message(4, 0, () => 0.5).body}`);

  const { output, summary } = await start();
  expect(output).toMatch(/Components +Orders {2}\(not running: Other\)/);
  expect(output).not.toContain("Warning");
  expect(summary).toMatchObject({ recorded: 1, letters: 0 });
  expect(Object.keys(summary.subscribers)).toEqual(["Stock"]);
  expect((await readRows("SubscriberInbox"))?.length).toBeGreaterThan(Number(inboxBefore?.length));

  addToInfra('throw new Error("needs AWS");');
  const plain = await start();
  expect(plain.summary).toMatchObject({ recorded: 0, skipped: 4, letters: 0 });
  // The plain example has no link with the inbox's new name.
  expect(plain.output.match(/Warning: .*/g)).toEqual([
    expect.stringMatching(/^Warning: sst.config.ts cannot be loaded/),
    expect.stringMatching(/^Warning: The subscriber Stock does not start.*"ReserveInbox" is not/),
  ]);
});

test.each([
  [
    'JSON.parse((await aws.ssm.getParameter({ name: "a" })).value);',
    /SyntaxError.*infra\/subscribers\.ts:\d+/s,
  ],
  [
    "await new Promise((resolve) => events.topic.arn.apply(resolve));",
    /awaits a value that only a deploy has/,
  ],
  ["process.exit(1);", /has called process\.exit/],
  ['await import("./ignored-by-git.ts");', /Could not resolve ".\/ignored-by-git.ts"/],
])("it runs the plain example, and warns, if infra/ has %s", async (code, error) => {
  addToInfra(code);
  // Version 0.7 did not read this file.
  writeInto(clone, ".env", "AWS_ENDPOINT_URL_DYNAMODB=http://127.0.0.1:1\n");
  const { output, summary } = await start();
  expect(output).toContain("Warning: sst.config.ts cannot be loaded");
  expect(output).toContain("The missing subscribers will not get this run's events");
  expect(output).toMatch(error);
  expect(summary).toMatchObject({
    recorded: 3,
    lost: 0,
    configurationError: expect.stringMatching(error),
  });
  expect(Object.keys(summary.subscribers)).toEqual(["Stock"]);
});

const MISSING_FILE = 'events.subscribe("Mail", { handler: "mial.handler" });';

test.each([
  [MISSING_FILE, "--once --input orders.jsonl", /Mail: there is no function "mial.handler"/],
  ['events.subscribe("Mail", { handler: "a.handler" );', "--once", /ERROR: Expected "}"/],
  ['events.subcribe("Mail", {});', "--once", /Todoke has no method subcribe/],
  ['evnts.subscribe("Mail", {});', "--once --no-subscribers", /evnts is not defined/],
  [
    'new (await import("todoke/sst")).Todoke("Other", { consumer: "a.handler" });',
    "",
    /OtherConsumer: there is no function/,
  ],
])("it stops before it has stored anything, if infra/ has %s", async (code, flags, error) => {
  addToInfra(code);
  const output = await shell(clone, `npm start -- ${flags} || echo "status $?"`);
  expect(output).toMatch(error);
  const lastLine = readFileSync(join(clone, "infra/subscribers.ts"), "utf8").split("\n").length;
  expect(output).toContain(`infra/subscribers.ts:${lastLine}`);
  expect(output).toMatch(/\nstatus 2\n$/);
  expect(existsSync(join(clone, ".todoke/state"))).toBe(false);
});

test("a missing file does not stop a run that leaves out its function", async () => {
  addToInfra(`const { Todoke } = await import("todoke/sst");
    const other = new Todoke("Other", { consumer: "a.handler" });
    events.subscribe("Forward", { handler: "packages/functions/src/subscriber.handler", link: [other], types: ["none"] });`);
  const linked = await start();
  expect(linked.output).toMatch(/Warning: the linked component Other cannot run/);
  expect([linked.summary.recorded, linked.summary.configurationError]).toEqual([3, undefined]);

  edit("infra/subscribers.ts", "src/subscriber.handler", "src/gone.handler");
  for (const flag of ["--no-subscribers", "--skip-subscribers Stock"])
    expect((await start(flag)).summary.configurationError).toMatch(/no function ".*gone.handler"/);
});

test("a promise of infra/ that rejects is a warning, and the app runs", async () => {
  addToInfra(
    'Promise.reject(new Error("early")); setTimeout(() => Promise.reject(new Error("late")), 500);',
  );
  const { output, summary } = await start();
  expect(output).toMatch(/has failed: early.*has failed: late/s);
  expect([summary.recorded, summary.configurationError]).toEqual([3, undefined]);
});

test("npm run dev has advice for missing credentials and a denied region, and no other", async () => {
  const aws = await openAccount(clone);
  onTestFinished(aws.close);
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, ...withoutKeys } = aws.environment;
  const offline = { AWS_EC2_METADATA_DISABLED: "true", npm_config_update_notifier: "false" };
  const fail = (stage: string, variables: object) =>
    shell(clone, `npm run dev -- --stage ${stage}`, { ...variables, ...offline }).then(
      expect.unreachable,
      String,
    );

  expect(await fail("hanako", withoutKeys)).toMatch(
    /credentials are not configured.*use: npm start/s,
  );
  expect(await fail("hanako", { ...withoutKeys, AWS_PROFILE: "gone" })).toContain("use: npm start");
  // SST fails before it replaces the log of the last run.
  const invalid = await fail("a_b!", withoutKeys);
  expect(invalid).toContain("stage name is invalid");
  expect(invalid).not.toContain("npm start");

  const signIn = await startSignIn(aws.environment);
  onTestFinished(signIn.stop);
  signIn.denyRegion();
  const denied = await fail("hanako", { ...aws.environment, AWS_ENDPOINT_URL: signIn.url });
  expect(denied).toContain("does not allow the region, change it in sst.config.ts");
  expect(denied).not.toContain("npm start");
});

// On Windows, a program cannot start npx without a shell. Here, the PATH has no npx.
test("infra/ builds the page without npx", async () => {
  const build = `globalThis.$cli = {}; console.log((await import("./infra/page.ts")).buildPage())`;
  const page = await shell(clone, `"${process.execPath}" -e '${build}'`, { PATH: "/nowhere" });
  onTestFinished(() => rmSync(join(clone, page.trim()), { recursive: true }));
  expect(readFileSync(join(clone, page.trim(), "index.html"), "utf8")).toContain("<title>Todoke");
});
