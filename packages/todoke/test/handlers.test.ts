// Runs the examples of docs/handlers.md and its recipes from the installed package, with duplicates and kills.
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClients } from "@todoke/local/base/clients";
import { resolveDynamoDb, startDynamoDb } from "@todoke/local/engines/dynamodb";
import { block, writeInto } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { shell } from "@todoke/testing/shell";
import { createDirectRows, type Row } from "@todoke/testing/world";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkTypes, installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-handlers-"));
const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

/** A state machine without ElectroDB, beside the examples. */
const ACCOUNTS = `
import { Resource } from "sst";
import { defineEvent } from "todoke";
import * as z from "zod";

const TableName = Resource.Billing.name;
const State = z.enum(["new", "active", "frozen", "closed"]);
const Account = z.object({ state: State });
const allowed: Record<z.infer<typeof State>, string[]> =
  { new: ["active"], active: ["frozen", "closed"], frozen: ["active"], closed: [] };

export const stateRequested = defineEvent({
  type: "account.state.requested",
  schema: z.object({ requestId: z.string(), accountId: z.string(), to: State }),
  eventId: ({ requestId }) => requestId,
  load: async ({ accountId, to }, { get }) => {
    const account = await get(TableName, { pk: \`account#\${accountId}\` }, Account);
    const from = account?.state ?? "new";
    return { from, applied: allowed[from].includes(to) };
  },
  write: ({ accountId, to }, { loaded }) =>
    loaded.applied
      ? [{
          Update: {
            TableName,
            Key: { pk: \`account#\${accountId}\` },
            UpdateExpression: "SET #state = :to",
            ExpressionAttributeNames: { "#state": "state" },
            ExpressionAttributeValues: { ":to": to },
          },
        }]
      : [],
  notify: ({ accountId, to }, { loaded: { from, applied } }) => ({
    body: { account_id: accountId, from, to, result: applied ? "applied" : "ignored" },
  }),
});`;

const states = ["active", "frozen", "active", "closed", "frozen", "active"];
const plans = ["pro", "team", "free", "pro"];
const messages = [
  ...upTo(12).map((n) => ({
    type: "gift.received",
    data: { giftId: `G-${n}`, seasonId: "winter" },
  })),
  ...[...states, ...states].map((to, n) => ({
    type: "account.state.requested",
    data: { requestId: `R-${n}`, accountId: "A", to },
  })),
  ...plans.map((plan, n) => ({
    type: "plan.changed",
    data: { requestId: `evt_${n}`, customer: "cus_1", plan },
  })),
  ...upTo(3).map((n) => ({
    type: "subscription.changed",
    id: `thin_${n}`,
    data: { subscriptionId: "sub_1" },
  })),
  // After the gifts, so that they wait.
  { type: "season.opened", data: { seasonId: "winter", size: 8 } },
];

let postgres: TestPostgres;
let stopDynamoDb: () => Promise<void>;
let start: (flags: string) => Promise<Record<string, unknown>>;
let summary: Record<string, unknown>;
let rows: readonly Row[];
let dynamodbUrl: string;

/** Is down for its first five calls. The user signs up when it has recovered. */
let calls = 0;
const stripe = createServer(async (_, response) => {
  calls += 1;
  if (calls <= 5) return void response.writeHead(503).end();
  await postgres.query("insert into users values ('cus_1', 0) on conflict do nothing");
  response.end('{ "status": "active" }');
});

/** The bodies of the events whose id starts with this text. All copies of one must be equal. */
function published(prefix: string): Record<string, unknown>[] {
  const lines = readFileSync(join(app, ".todoke/state/announcements.jsonl"), "utf8")
    .trim()
    .split("\n");
  const bodies = [...new Set(lines.map((line): string => JSON.parse(line).Message))].map((text) =>
    JSON.parse(text),
  );
  expect(new Set(bodies.map(({ event_id }) => event_id)).size).toBe(bodies.length);
  return bodies.filter(({ event_id }) => event_id.startsWith(prefix));
}

beforeAll(async () => {
  postgres = await startPostgres();
  const dynamodb = await startDynamoDb(await resolveDynamoDb({ engine: "dynoxide" }));
  stopDynamoDb = dynamodb.stop;
  await once(stripe.listen(0, "127.0.0.1"), "listening");
  await installInto(app, ["pg", "@types/pg", "@types/node"]);
  const env = {
    ...process.env,
    DATABASE_URL: postgres.url,
    AWS_ENDPOINT_URL_DYNAMODB: dynamodb.url,
  };
  const todoke = (args: string) =>
    shell(
      app,
      `node node_modules/.bin/todoke ${args} 2>stderr.log || (cat stderr.log; false)`,
      env,
    );
  await postgres.query(
    `drop table todoke_notifications; ${await todoke("sql notifications")} ${block("recipes/sql-result.md", "create table users")}`,
  );

  const stripeUrl = `http://127.0.0.1:${Object(stripe.address()).port}`;
  writeInto(app, "src/gifts.ts", block("handlers.md", "// src/gifts.ts"));
  const fetching = block("recipes/fetch-first.md", "// src/subscriptions.ts");
  writeInto(app, "src/subscriptions.ts", fetching.replace("https://api.stripe.com", stripeUrl));
  writeInto(app, "src/plans.ts", block("recipes/sql-result.md", "// src/plans.ts"));
  writeInto(app, "src/accounts.ts", ACCOUNTS);
  writeInto(
    app,
    "src/consumer.ts",
    `import { createConsumer } from "todoke";
    import { stateRequested } from "./accounts";
    import { giftReceived, seasonOpened } from "./gifts";
    import { planChanged } from "./plans";
    import { subscriptionChanged } from "./subscriptions";
    export const handler = createConsumer({ events: [giftReceived, seasonOpened, stateRequested, planChanged, subscriptionChanged] });`,
  );
  const link = '[new sst.Secret("StripeKey", "key"), new sst.aws.Postgres("Database", {})]';
  const config = block("getting-started.md", "// sst.config.ts");
  writeInto(
    app,
    "sst.config.ts",
    config.replace('"src/consumer.handler"', `{ handler: $&, link: ${link} }`),
  );
  writeInto(app, "events.jsonl", messages.map((one) => JSON.stringify(one)).join("\n"));

  start = async (flags) =>
    JSON.parse(await todoke(`start --once --json --input events.jsonl ${flags}`));
  summary = await start("--deliveries 3 --crash 0.3");
  const client = createClients(dynamodb.url).dynamodb;
  rows = await createDirectRows(client).all("Billing");
  dynamodbUrl = dynamodb.url;
  client.destroy();
});
afterAll(async () => {
  stripe.close();
  await Promise.all([postgres?.stop(), stopDynamoDb?.()]);
  rmSync(app, { recursive: true, force: true });
});

test("each event is recorded once, although consumers are killed", () => {
  expect(summary).toMatchObject({
    recorded: messages.length,
    writtenTwice: 0,
    lost: 0,
    letters: 0,
  });
  expect(summary.crashes).toBeGreaterThan(0);
});

test("packs: no number twice, none too many, and only they are published", () => {
  const packs = rows
    .filter((row) => "number" in row)
    .map(({ giftId, number }) => ({ event_id: giftId, number }));
  const byNumber = (a: Row, b: Row) => Number(a.number) - Number(b.number);
  expect(packs.sort(byNumber).map(({ number }) => number)).toEqual(upTo(8));
  expect(published("G-").sort(byNumber)).toMatchObject(packs);
  expect(published("season/")).toEqual([]);
});

test("account: the applied changes form one path from new to the stored state", () => {
  const results = published("R-");
  expect(results).toHaveLength(12);
  const applied = results.filter(({ result }) => result === "applied");
  const last = rows.find(({ pk }) => pk === "account#A")?.state;
  // On a path, each state is entered as often as it is left, except the first and the last.
  expect([...applied.map(({ from }) => from), last].sort()).toEqual(
    ["new", ...applied.map(({ to }) => to)].sort(),
  );
  expect(applied.length).toBeGreaterThan(0);
});

test("plans: one row for each change, and one notification with its id for each upgrade", async () => {
  const changes = await postgres.query(
    "select id, plan_rank > lag(plan_rank, 1, 0) over (order by id) as up from plan_changes",
  );
  expect(changes).toHaveLength(plans.length);
  const upgrades = changes.filter(({ up }) => up).map(({ id }) => id);
  expect(upgrades.length).toBeGreaterThan(0);
  expect(new Set(published("evt_").map(({ change_id }) => change_id))).toEqual(new Set(upgrades));
  expect(published("evt_")).toHaveLength(upgrades.length);
});

test("thin webhook: an outage makes no dead letter, and duplicates fetch nothing", async () => {
  expect(rows.filter(({ status }) => status)).toMatchObject([
    { pk: "subscription#sub_1", status: "active" },
  ]);
  expect(published("thin_")).toHaveLength(1);
  const before = calls;
  expect(before).toBeGreaterThanOrEqual(5 + 3);
  expect(await start("")).toMatchObject({ recorded: 0, skipped: messages.length, lost: 0 });
  expect(calls).toBe(before);
});

test("the examples compile against the installed package", () =>
  checkTypes(app, { target: "esnext" }));

// Without crashes, because the flag is written after the commit.
test("an event without a notification makes the API count sent events by their rows", async () => {
  const season = { type: "season.opened", data: { seasonId: "spring", size: 1 } };
  writeInto(app, "events.jsonl", JSON.stringify(season));
  expect(await start("")).toMatchObject({ recorded: 1 });
  const client = createClients(dynamodbUrl).dynamodb;
  const flag = await createDirectRows(client).get("Ops", { kind: "flag", id: "no notification" });
  client.destroy();
  expect(flag).toBeDefined();
});
