// An app's tests with the packed `todoke/test`, under Bun's own runner.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findProcess } from "@todoke/local/base/own-process";
import { receiptsTable } from "@todoke/postgres/receipts";
import { writeInto } from "@todoke/testing/manual";
import { INSTALL_MILLISECONDS, shell } from "@todoke/testing/shell";
import { expect, onTestFinished, test } from "vitest";
import { installInto } from "./install.ts";

const events = `
import { Entity } from "electrodb";
import { Resource } from "sst";
import { defineEvent } from "todoke";
import { createSubscriber } from "todoke/subscriber";
import * as z from "zod";

export const Balance = new Entity(
  {
    model: { service: "billing", entity: "balance", version: "1" },
    attributes: { id: { type: "string", required: true }, yen: { type: "number" } },
    indexes: { byId: { pk: { field: "pk", composite: ["id"] } } },
  },
  { table: Resource.Billing.name },
);
export const shape = { type: "paid", schema: z.object({ id: z.string(), yen: z.int() }), eventId: ({ id }) => id };
export const paid = defineEvent({
  ...shape,
  load: ({ id }, { get }) => get(Balance, { id }),
  write: ({ id, yen }) => [Balance.patch({ id }).add({ yen })],
  notify: (_, { loaded }) => ({ body: { before: loaded?.yen ?? 0 } }),
});
export const calls = [];
export const subscriber = createSubscriber({
  name: "points",
  inbox: Resource.PointsInbox.name,
  on: async ({ eventId }, { remember, send, once }) => {
    const yen = await remember(() => calls.push(eventId));
    await send(shape, { id: "bonus", yen });
    await once([Balance.update({ id: "points" }).add({ yen })]);
  },
});`;

const tests = `
import { signedRequest, tryConsumer, tryEvent, trySubscriber } from "todoke/test";
import { expect, test } from "bun:test";
import { sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/pglite";
import { Resource } from "sst";
import { defineEvent } from "todoke";
import { transaction } from "todoke/drizzle";
import { Balance, calls, paid, shape, subscriber } from "./events.ts";

const payload = { id: "a", yen: 500 };
const rows = [Balance.put({ id: "a", yen: 100 })];

test("stand-ins", () => expect(Resource.Billing.name).toBe("Billing"));

test("UTC", () => expect(new Date(0).getHours()).toBe(0));

test("a refusing endpoint", async () => {
  expect(await (await fetch(process.env.AWS_ENDPOINT_URL)).text()).toContain("AwsCallInTest");
});

test("load, write and a duplicate", async () => {
  const trial = await tryEvent(paid, payload, { rows, deliveries: 2 });
  expect(trial).toMatchObject({ outcome: "duplicate", rows: [{ id: "a", yen: 600 }] });
  expect(JSON.parse(trial.notification.body).before).toBe(100);
  expect(trial.warnings).toEqual([]);
});

test("refusals", async () => {
  await expect(tryEvent(paid, { id: "a" })).rejects.toMatchObject({ reason: "schema_failed" });
  await expect(tryEvent(paid, payload)).rejects.toMatchObject({ reason: "row_missing" });
});

test("a thrown error and a mistake have their lines", async () => {
  const error = new Error("No stock");
  const failing = defineEvent({ ...shape, write() { throw error; } });
  const refusal = await tryEvent(failing, payload).catch((thrown) => thrown);
  expect(refusal.cause).toBe(error);
  expect(refusal.detail).toMatch(/No stock \\(at events.test.ts:\\d+\\)/);
  const mistake = await tryEvent(defineEvent({ ...shape, write() {} }), payload).catch((thrown) => thrown);
  expect(mistake.detail).toMatch(/returned nothing.*\\(at events.test.ts:\\d+\\)/);
});

test("tryConsumer", async () => {
  const messages = [{ body: { type: "paid", data: payload } }, { body: { type: "ping", data: {} } }];
  const { events } = await tryConsumer({ events: [paid], ignore: ["ping"] }, messages, { rows });
  expect(events.map(({ outcome }) => outcome)).toEqual(["recorded", "ignored"]);
});

test("remember, send and once", async () => {
  const notification = { eventId: "a", eventType: "paid", body: {} };
  const trial = await trySubscriber(subscriber, notification, { deliveries: 3, sendFailures: 1 });
  expect(trial).toMatchObject({ outcome: "skipped", rows: [{ yen: 1 }], sent: [{ eventId: "bonus" }], warnings: [] });
  expect(calls).toEqual(["a"]);
});

test("signedRequest", async () => {
  const request = signedRequest("github", { secret: "It's a Secret to Everybody", type: "ping", body: "Hello, World!" });
  expect(request.headers.get("x-hub-signature-256")).toBe("sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17");
  expect(await request.text()).toBe("Hello, World!");
});

test("a Postgres transaction", async () => {
  const db = drizzle();
  await db.$client.exec(${JSON.stringify(`${receiptsTable}; create table payments (yen int)`)});
  const write = ({ yen }) => transaction(db, (tx) => tx.execute(sql\`insert into payments values (\${yen})\`));
  const { outcome, warnings } = await tryEvent(defineEvent({ ...shape, write }), payload, { deliveries: 2 });
  expect([outcome, warnings]).toEqual(["duplicate", []]);
  expect((await db.execute("select yen from payments")).rows).toEqual([{ yen: 500 }]);
  await db.$client.close();
});`;

/** Notes the id of each process that the tests start. */
const preload = `
import { ChildProcess } from "node:child_process";
import { appendFileSync } from "node:fs";

const { spawn } = ChildProcess.prototype;
ChildProcess.prototype.spawn = function (options) {
  const result = spawn.call(this, options);
  appendFileSync("pids", this.pid + "\\n");
  return result;
};`;

test("todoke/test works under bun test, which ends and leaves no process", {
  timeout: INSTALL_MILLISECONDS,
}, async () => {
  const scratch = mkdtempSync(join(tmpdir(), "todoke-bun-"));
  onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
  const app = join(scratch, "app");
  // Not with pnpm, which takes `bun` for a package manager and installs no package.
  await shell(scratch, 'npm install --prefix bun --ignore-scripts --no-audit "bun@^1.5"');
  await installInto(app, ["drizzle-orm"]);
  writeInto(app, "events.ts", events);
  writeInto(app, "events.test.ts", tests);
  writeInto(app, "preload.ts", preload);

  // The install script of `bun`, which has not run, only moves this file.
  const platform = `${process.platform}-${process.arch.replace("arm64", "aarch64")}`;
  const bun = join(scratch, `bun/node_modules/@oven/bun-${platform}/bin/bun`);
  // No links, no region and no credentials.
  const env = {
    PATH: process.env.PATH,
    NO_COLOR: "1",
    DO_NOT_TRACK: "1",
    TZ: "Asia/Tokyo",
    AWS_EC2_METADATA_DISABLED: "true",
  };
  const args = ["test", "--preload", "./preload.ts", "--timeout", "60000"];
  const { status, stderr } = spawnSync(bun, args, {
    cwd: app,
    env,
    encoding: "utf8",
    timeout: 150_000,
  });
  expect(stderr).toMatch(/ 10 pass\n 0 fail/);
  expect(status).toBe(0);

  const pids = readFileSync(join(app, "pids"), "utf8").trim().split("\n").map(Number);
  expect(pids.length).toBeGreaterThan(5);
  await expect.poll(() => pids.filter((pid) => findProcess(pid)), { timeout: 10_000 }).toEqual([]);
});
