// Runs the code of docs/recipes/timers.md from the installed package. The crons are real processes.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { createClients } from "@todoke/local/base/clients";
import { block, writeInto } from "@todoke/testing/manual";
import { shell } from "@todoke/testing/shell";
import { createDirectRows } from "@todoke/testing/world";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Running, startTodoke, todoke } from "./command.ts";
import { checkTypes, installInto } from "./install.ts";

const PAGE = "recipes/timers.md";
const app = mkdtempSync(join(tmpdir(), "todoke-timers-"));
const patiently = { timeout: 120_000, interval: 300 };

const PRODUCER = `import { readFileSync } from "node:fs";
import { send } from "todoke/send";
import { reminderSet } from "./src/bookings.ts";
await send(reminderSet, JSON.parse(readFileSync("changes.json", "utf8")));`;

/** One run of the cron. With the arguments `Delete 3`, it dies just before its third delete. */
const CRON = `import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SQSClient } from "@aws-sdk/client-sqs";
import { sendDueTimers } from "./src/timers.ts";
const [now, fatalCommand, fatalNumber] = process.argv.slice(2);
let count = 0;
for (const { prototype } of [DynamoDBClient, SQSClient]) {
  const { send } = prototype;
  prototype.send = function (command, ...rest) {
    if (command.constructor.name.startsWith(fatalCommand) && ++count === Number(fatalNumber)) {
      console.log("killed");
      process.kill(process.pid, "SIGKILL");
    }
    return send.call(this, command, ...rest);
  };
}
await sendDueTimers(new Date(now));`;

let system: Running;
let clients: ReturnType<typeof createClients>;

beforeAll(async () => {
  await installInto(app, ["@types/node"]);
  for (const file of ["src/timers.ts", "src/bookings.ts"]) {
    writeInto(app, file, block(PAGE, `// ${file}`));
  }
  writeInto(app, "produce.js", PRODUCER);
  writeInto(app, "cron.js", CRON);
  writeInto(
    app,
    "sst.config.ts",
    `export default $config({
      app: () => ({ name: "shop", home: "aws" }),
      async run() {
        const { Todoke } = await import("todoke/sst");
        ${block(PAGE, "const bookings")}
      },
    });`,
  );
  system = await startTodoke(app, "--fresh --crash 0.2");
  clients = createClients(`http://127.0.0.1:${system.port}`);
});
afterAll(async () => {
  clients?.dynamodb.destroy();
  await system?.stop();
  rmSync(app, { recursive: true, force: true });
});

const rowsOf = (table: string) => createDirectRows(clients.dynamodb).all(table);
const runCron = (now: string, killBefore = "Nothing 0") =>
  todoke(app, `exec -- node cron.js ${now} ${killBefore}`).ended;

const change = (bookingId: string, revision: number, remindAt: string | null) => ({
  bookingId,
  revision,
  remindAt,
});

const readLines = (file: string) =>
  readFileSync(join(app, ".todoke/state", file), "utf8")
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line));
const outcomesOf = (eventId: string): string[] =>
  readLines("functions.log").flatMap((line) => (line.event_id === eventId ? line.outcome : []));

/** Sends each change twice, and waits until it is applied or superseded. */
async function apply(...changes: ReturnType<typeof change>[]) {
  writeInto(app, "changes.json", JSON.stringify([...changes, ...changes]));
  const { status, output } = await todoke(app, "exec -- node produce.js").ended;
  expect(status, output).toBe(0);
  await waitForReceipts(changes.map((sent) => `set/${sent.bookingId}/${sent.revision}`));
}

async function waitForReceipts(ids: readonly string[]) {
  const isDone = async () => {
    const rows = new Map((await rowsOf("ProcessedEvents")).map((row) => [row.event_id, row]));
    return ids.filter(
      (id) => rows.get(id)?.status !== "sent" && !outcomesOf(id).includes("superseded"),
    );
  };
  await expect.poll(isDone, patiently).toEqual([]);
}

const readNotifications = () =>
  readLines("announcements.jsonl").map((line) => JSON.parse(line.Message));

/** The ids of the published reminders. A subscriber skips the copies of one id. */
const remindersOf = (prefix: string) =>
  [...new Set(readNotifications().map((notification) => notification.event_id))]
    .filter((id) => id.startsWith(`reminder/${prefix}`))
    .sort();

test("two crons at once, killed between send and delete, give each booking one reminder", async () => {
  const ids = Array.from({ length: 30 }, (_, index) => `many-${index + 10}`);
  await apply(...ids.map((id) => change(id, 1, "2029-01-01T00:00:00Z")));
  expect(await rowsOf("Timers")).toHaveLength(30);

  const now = "2029-01-01T00:01:00Z";
  // Alone, because a second cron would send a timer that this one has deleted too early.
  expect((await runCron(now, "SendMessage 2")).stdout).toBe("killed\n");
  const killed = await Promise.all([runCron(now, "Delete 3"), runCron(now, "Delete 7")]);
  expect(killed.map(({ stdout }) => stdout)).toEqual(["killed\n", "killed\n"]);
  expect((await rowsOf("Timers")).length).toBeGreaterThanOrEqual(21);
  expect(await Promise.all([runCron(now), runCron(now)])).toMatchObject([
    { status: 0 },
    { status: 0 },
  ]);

  const reminders = ids.map((id) => `reminder/${id}/1`);
  await waitForReceipts(reminders);
  expect(remindersOf("many")).toEqual(reminders);
  expect(await rowsOf("Timers")).toEqual([]);
  await expect.poll(() => reminders.flatMap(outcomesOf), patiently).toContain("skipped");
});

test("a reminder comes at its last time, and not after a cancellation", async () => {
  const first = "2030-04-01T09:00:00+09:00";
  // The page's command runs at this very time.
  const second = "2030-04-02T00:00:00Z";
  await apply(
    ...["kept", "moved", "cancelled"].map((id) => change(`one-${id}`, 1, first)),
    change("one-reordered", 2, second),
    change("one-later", 1, "2030-04-02T00:00:00.001Z"),
  );
  await apply(
    change("one-moved", 2, second),
    change("one-cancelled", 2, null),
    change("one-reordered", 1, first),
  );

  expect(await runCron("2030-03-31T23:59:59.999Z")).toMatchObject({ status: 0 });
  expect(await rowsOf("Timers")).toHaveLength(6);
  await runCron("2030-04-01T00:00:00Z");
  await waitForReceipts(["kept", "moved", "cancelled"].map((id) => `reminder/one-${id}/1`));
  expect(remindersOf("one")).toEqual(["reminder/one-kept/1"]);

  await shell(app, block(PAGE, "npx todoke exec"));
  await waitForReceipts(["reminder/one-moved/2", "reminder/one-reordered/2"]);
  expect(remindersOf("one")).toEqual([
    "reminder/one-kept/1",
    "reminder/one-moved/2",
    "reminder/one-reordered/2",
  ]);
  expect(readNotifications()).toContainEqual(
    expect.objectContaining({ booking_id: "one-moved", revision: 2 }),
  );
  expect(await rowsOf("Timers")).toMatchObject([{ at: "2030-04-02T00:00:00.001Z" }]);
});

test("bad timers block no other, even if they fill a page, and the run fails at its end", async () => {
  const [good] = await rowsOf("Timers");
  const at = "2020-01-01T00:00:00.000Z";
  // A query returns at most 1 MB.
  for (const id of ["a", "b", "c", "d", "e"]) {
    const row = { ...good, sk: `$timer_1#at_${at}#id_${id}`, at, id, json: "{".repeat(300_000) };
    const Item = Object.fromEntries(Object.entries(row).map(([name, S]) => [name, { S: `${S}` }]));
    await clients.dynamodb.send(new PutItemCommand({ TableName: "Timers", Item }));
  }
  const { status, output } = await runCron("2031-01-01T00:00:00Z");
  expect(output).toContain(`The timer e for ${at} has failed`);
  expect(output).toContain("Failed timers: 5");
  expect(status).toBe(1);
  await waitForReceipts(["reminder/one-later/1"]);
  expect(remindersOf("one-later")).toEqual(["reminder/one-later/1"]);
  expect(await rowsOf("Timers")).toHaveLength(5);
});

test("the code gives no warning, and the compiler checks a timer's payload", async () => {
  expect(readLines("functions.log").filter((line) => line.warning_code)).toEqual([]);
  writeInto(
    app,
    "src/wrong.ts",
    `import { reminderDue } from "./bookings.ts";
    import { timer } from "./timers.ts";
    // @ts-expect-error
    timer(new Date(), reminderDue, { bookingId: "B-1" });`,
  );
  await checkTypes(app, { target: "esnext", types: ["node"] });
});
