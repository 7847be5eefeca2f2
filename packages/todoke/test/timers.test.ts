// Runs the timers of docs/timers.md, docs/postgres.md and docs/recipes/billing.md from the installed package, and the switch from the recipe of 0.8.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClients } from "@todoke/local/base/clients";
import { findFreePort } from "@todoke/testing/free-port";
import { block, writeInto } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { shell } from "@todoke/testing/shell";
import { createDirectRows } from "@todoke/testing/world";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";

const app = mkdtempSync(join(tmpdir(), "todoke-timers-"));
const patiently = { timeout: 120_000, interval: 300 };
const HOUR = 3_600_000;

/** An app that still sets timers with the copied file, for a type that also has new timers. */
const OLD_HOLDS = `import { defineEvent } from "todoke";
import * as z from "zod";
import { Hold, holdExpired } from "./holds.ts";
import { timer } from "./timers.ts";
export const oldHoldPlaced = defineEvent({
  type: "hold.placed.old",
  schema: z.object({ id: z.string(), until: z.string() }),
  eventId: ({ id, until }) => \`placed/\${id}/\${until}\`,
  write: ({ id, until }) => [Hold.create({ id, until }), timer(new Date(until), holdExpired, { id, until })],
});`;

/** The events that the page describes in words. */
const CONSUMER = `import { createConsumer, defineEvent, timer } from "todoke";
import * as z from "zod";
import { bookingScheduled, reminderDue } from "./bookings.ts";
import { Hold, holdExpired, holdPlaced } from "./holds.ts";
import { oldHoldPlaced } from "./old-holds.ts";
import { planStarted, renewalDue, renewalPlanned } from "./renewals.ts";
const holdPaid = defineEvent({
  type: "hold.paid",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => \`paid/\${id}\`,
  write: ({ id }) => [Hold.delete({ id })],
});
const holdMoved = defineEvent({
  type: "hold.moved",
  schema: z.object({ id: z.string(), until: z.string() }),
  eventId: ({ id, until }) => \`moved/\${id}/\${until}\`,
  write: ({ id, until }) => [Hold.patch({ id }).set({ until }), timer(new Date(until), holdExpired, { id, until })],
});
export const handler = createConsumer({
  events: [holdPlaced, holdExpired, holdPaid, holdMoved, oldHoldPlaced, bookingScheduled, reminderDue, planStarted, renewalDue, renewalPlanned],
});`;

const buildConfiguration = (postgresPort: string) => `export default $config({
  app: () => ({ name: "shop", home: "aws" }),
  async run() {
    const { Todoke } = await import("todoke/sst");
    const byKey = { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } };
    const tables = [
      new sst.aws.Dynamo("Shop", byKey),
      new sst.aws.Dynamo("Bookings", byKey),
      new sst.aws.Dynamo("Billing", byKey),
      new sst.aws.Dynamo("Timers", { fields: { pk: "string", sk: "string" }, primaryIndex: { hashKey: "pk", rangeKey: "sk" } }),
    ];
    const dev = { host: "127.0.0.1", port: ${postgresPort}, username: "postgres", password: "postgres", database: "postgres" };
    const database = new sst.aws.Postgres("Database", { vpc: new sst.aws.Vpc("Vpc"), dev });
    const events = new Todoke("Events", { consumer: { handler: "src/consumer.handler", link: [database] }, tables });
    events.subscribe("Planner", { handler: "src/planner.handler", link: [database] });
  },
});`;

let postgres: TestPostgres;
let system: Running;
let clients: ReturnType<typeof createClients>;
let api: string;

beforeAll(async () => {
  await installInto(app, ["vitest", "pg", "@types/pg", "@types/node"]);
  postgres = await startPostgres();
  await postgres.query(block("postgres.md", "create table plans"));
  for (const name of ["holds", "holds.test", "bookings"]) {
    writeInto(app, `src/${name}.ts`, block("timers.md", `// src/${name}.ts`));
  }
  for (const name of ["billing", "provider", "collector", "billing.test"]) {
    writeInto(app, `src/${name}.ts`, block("recipes/billing.md", `// src/${name}.ts`));
  }
  for (const name of ["renewals", "planner"]) {
    writeInto(app, `src/${name}.ts`, block("postgres.md", `// src/${name}.ts`));
  }
  const copied = join(import.meta.dirname, "released/0.8/frozen/app/src/timers.ts");
  writeInto(app, "src/timers.ts", readFileSync(copied, "utf8"));
  writeInto(app, "src/old-holds.ts", OLD_HOLDS);
  writeInto(app, "src/consumer.ts", CONSUMER);
  writeInto(app, "sst.config.ts", buildConfiguration(new URL(postgres.url).port));
  const port = await findFreePort();
  api = `http://127.0.0.1:${port}/api/v1`;
  system = await startTodoke(app, `--fresh --dashboard-port ${port}`);
  clients = createClients(`http://127.0.0.1:${system.port}`);
});
afterAll(async () => {
  clients?.dynamodb.destroy();
  await system?.stop();
  await postgres?.stop();
  rmSync(app, { recursive: true, force: true });
});

async function post(path: string, body: object) {
  const headers = { "content-type": "application/json" };
  const response = await fetch(api + path, { method: "POST", headers, body: JSON.stringify(body) });
  expect(response.status, await response.text()).toBe(200);
}

const rowsOf = (table: string) => createDirectRows(clients.dynamodb).all(table);

const readLines = (file: string) =>
  readFileSync(join(app, ".todoke/state", file), "utf8")
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line));

const isFinished = (eventId: string) =>
  readLines("functions.log").some(
    ({ service, event_id, outcome }) =>
      service === "consumer" && event_id === eventId && outcome !== "given-back",
  );
const waitFor = (...ids: string[]) =>
  expect.poll(() => ids.filter((id) => !isFinished(id)), patiently).toEqual([]);

/** Sends the event twice, and waits for it. */
async function apply(eventId: string, type: string, data: object) {
  const body = JSON.stringify({ type, data });
  await post("/sandbox/messages", { messages: [body, body] });
  await waitFor(eventId);
}

let hoursAhead = 0;
const startedAt = Date.now();
const inHours = (hours: number) => new Date(startedAt + (hoursAhead + hours) * HOUR).toISOString();
async function advance(hours: number) {
  hoursAhead += hours;
  await post("/sandbox/clock", { seconds: hours * 3_600 });
}

/** The events that begin like this and have a notification. */
const listNotified = async (prefix: string) =>
  (await rowsOf("ProcessedEvents"))
    .filter((row) => row.notification && String(row.event_id).startsWith(prefix))
    .map(({ event_id }) => event_id)
    .sort();

test("a hold expires at its last time, not after its payment, and again when it is placed again", async () => {
  const [first, second] = [inHours(1), inHours(3)];
  for (const id of ["kept", "paid", "moved"])
    await apply(`placed/${id}/${first}`, "hold.placed", { id, until: first });
  await apply("paid/paid", "hold.paid", { id: "paid" });
  await apply(`moved/moved/${second}`, "hold.moved", { id: "moved", until: second });

  await advance(2);
  await waitFor(...["kept", "paid", "moved"].map((id) => `expired/${id}/${first}`));
  expect(await listNotified("expired/")).toEqual([`expired/kept/${first}`]);
  expect(await rowsOf("Shop")).toMatchObject([{ id: "moved" }]);

  await apply(`placed/kept/${second}`, "hold.placed", { id: "kept", until: second });
  await advance(2);
  await waitFor(`expired/kept/${second}`, `expired/moved/${second}`);
  expect(await listNotified("expired/")).toHaveLength(3);
  expect(await rowsOf("Shop")).toEqual([]);
});

test("a booking gets the reminders of its last revision, unless they are too late", async () => {
  const schedule = (id: string, revision: number, startsAt: string | null) =>
    apply(`scheduled/${id}/${revision}`, "booking.scheduled", { id, revision, startsAt });
  const [dayBefore, hourBefore, startsAt] = [inHours(1), inHours(24), inHours(25)];
  const tooLate = `reminder/soon/1/${inHours(-22)}`;
  for (const id of ["kept", "moved", "cancelled"]) await schedule(id, 1, startsAt);
  await schedule("moved", 2, inHours(100));
  await schedule("cancelled", 2, null);
  await schedule("reordered", 2, null);
  await schedule("reordered", 1, startsAt);
  await schedule("soon", 1, inHours(2));

  const dueAt = (at: string) =>
    ["kept", "moved", "cancelled"].map((id) => `reminder/${id}/1/${at}`);
  await advance(1);
  await waitFor(...dueAt(dayBefore), tooLate, `reminder/soon/1/${dayBefore}`);
  await advance(23);
  await waitFor(...dueAt(hourBefore));
  expect(await listNotified("reminder/")).toEqual([
    `reminder/kept/1/${dayBefore}`,
    `reminder/kept/1/${hourBefore}`,
    `reminder/soon/1/${dayBefore}`,
  ]);
});

test("a plan in Postgres renews every 30 days, until it is no longer active", async () => {
  const readRenewal = async () => {
    const [plan] = await postgres.query("select renews_at from plans");
    return new Date(plan?.renews_at as Date).toISOString();
  };
  const first = inHours(1);
  await apply(`started/C-7/${first}`, "plan.started", { customer: "C-7", at: first });
  const times = [first];
  for (const hours of [2, 31 * 24]) {
    await advance(hours);
    await waitFor(`renewal/C-7/${times.at(-1)}`);
    times.push(await readRenewal());
    await waitFor(`planned/C-7/${times.at(-1)}`);
  }
  await postgres.query("update plans set active = false");
  await advance(31 * 24);
  await waitFor(`renewal/C-7/${times[2]}`);
  expect(times.map((at) => (Date.parse(at) - Date.parse(first)) / (24 * HOUR))).toEqual([
    0, 30, 60,
  ]);
  expect(await readRenewal()).toBe(times[2]);
  expect(await (await fetch(`${api}/sweeper/timers`)).json()).toMatchObject({ items: [] });
});

test("after the switch from the copied recipe, its cron still sends the old timers", async () => {
  const until = inHours(1);
  await apply(`placed/old/${until}`, "hold.placed.old", { id: "old", until });
  await apply(`placed/new/${until}`, "hold.placed", { id: "new", until });
  await advance(2);
  await waitFor(`expired/new/${until}`);
  expect(await rowsOf("Timers")).toHaveLength(1);

  const cron = `import { sendDueTimers } from "./src/timers.ts"; await sendDueTimers(new Date("${until}"));`;
  writeInto(app, "cron.js", cron);
  const { status, output } = await todoke(app, "exec -- node cron.js").ended;
  expect(status, output).toBe(0);
  await waitFor(`expired/old/${until}`);
  expect([await rowsOf("Timers"), await rowsOf("Shop")]).toEqual([[], []]);
});

test("the code gives no warning and no dead letter, and the pages' tests pass", async () => {
  const lines = readLines("functions.log");
  expect(lines.filter((line) => line.warning_code || line.outcome === "dead-lettered")).toEqual([]);
  const vitest = `"${process.execPath}" node_modules/vitest/vitest.mjs run --dir src`;
  expect(await shell(app, `${vitest} --testTimeout=60000`)).toMatch(/Tests +4 passed/);
});

test("the compiler checks a timer's payload, and knows the result of a transaction beside it", async () => {
  writeInto(
    app,
    "src/typed.ts",
    `import type { Pool } from "pg";
    import { defineEvent, timer } from "todoke";
    import { transaction } from "todoke/pg";
    import * as z from "zod";
    import { holdExpired } from "./holds.ts";
    declare const pool: Pool;
    // @ts-expect-error
    timer(new Date(), holdExpired, { id: "H-1" });
    const shape = { type: "tick", schema: z.object({ n: z.number() }), eventId: ({ n }: { n: number }) => n };
    // @ts-expect-error
    timer(new Date(), shape, { n: "1" });
    export const next = (n: number) => timer(new Date(), shape, { n });
    export const tick = defineEvent({
      ...shape,
      write: ({ n }) => [...transaction(pool, async () => ({ yen: 5 })), next(n + 1)],
      notifyAfter(result) {
        // @ts-expect-error
        result.dollars;
        return { body: { yen: result.yen } };
      },
    });`,
  );
  await checkTypes(app, { target: "esnext", types: ["node"], declaration: true });
});
