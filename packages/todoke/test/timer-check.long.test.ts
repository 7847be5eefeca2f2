// The real sweeper, consumer and `todoke check`, while deploys change the type of waiting timers.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { isoTime } from "@todoke/core/base/time";
import { close, listen } from "@todoke/local/base/server";
import { pass } from "@todoke/local/faults/gateway";
import { createErrorResponse } from "@todoke/local/faults/wire";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app, appFile } from "@todoke/testing/app/app";
import type { Version } from "@todoke/testing/app/changed-timers";
import { startWhole } from "@todoke/testing/app/whole";
import { buildManyReminders, buildReminders } from "@todoke/testing/reminders";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { checkStage } from "../src/check/command.ts";
import { findStage } from "../src/check/stage.ts";

const DAY = 86_400_000;
const folder = mkdtempSync(join(tmpdir(), "todoke-timer-check-"));
const VERSION_FILE = join(folder, "version");
writeFileSync(VERSION_FILE, "first");
writeFileSync(join(folder, "index.html"), "<html></html>");

const alerts: string[] = [];
const slack = createServer(async (request, response) => {
  alerts.push(JSON.stringify(await json(request)));
  response.end("ok");
});
const webhook = `http://127.0.0.1:${await listen(slack)}/`;
afterAll(async () => {
  await close(slack);
  rmSync(folder, { recursive: true });
});

const whole = useWorld(() =>
  startWhole({
    app: {
      ...app,
      consumer: { module: appFile("changed-timers.ts"), environment: { VERSION_FILE } },
      sweeper: {
        ...app.sweeper,
        environment: {
          TODOKE_ALERTS: JSON.stringify({ name: "shop", slackSecret: "Hook" }),
          SST_RESOURCE_Hook: JSON.stringify({ value: webhook }),
        },
      },
    },
    auth: "token",
    page: Promise.resolve(folder),
    sweepIntervalSeconds: 3_600,
    onProblem() {},
  }),
);

async function get(path: string, role = "operator") {
  const headers = { "x-ops-token": whole.web.tokens[role] ?? "" };
  return Object(await (await fetch(`${whole.web.url}/api/v1${path}`, { headers })).json());
}

let deploys = 0;
async function deploy(version: Version): Promise<void> {
  writeFileSync(VERSION_FILE, version);
  await whole.system.deploy();
  // The bundle is the same, so Lambda is told of other code.
  const code = join(folder, "code");
  writeFileSync(code, String(deploys++));
  whole.system.lambdaApi.deployed(code);
}

async function minutes(count: number): Promise<void> {
  for (let run = 0; run < count; run++) {
    whole.system.moveClock(60);
    expect(await whole.system.sweeper.run()).toMatchObject({ kind: "returned" });
  }
}

async function setTimers(...bodies: readonly object[]): Promise<void> {
  const { clients, messaging } = whole.system;
  const messages = bodies.map((body) => toMessage(JSON.stringify(body)));
  await sendMessages(clients.sqs, messaging.events.url, messages);
  await expect
    .poll(() => messaging.inspect(messaging.events))
    .toEqual({ ready: 0, delayed: 0, inflight: 0 });
}

const readBroken = async (role?: string) => (await get("/sweeper", role)).broken_timers;

async function checkTimers(): Promise<string[]> {
  const { checks } = await checkStage("local", findStage("local", whole.system.state.directory));
  return checks.flatMap(({ id, result, message }) =>
    id === "timers" ? `${result} ${message}` : [],
  );
}

let firstDue = 0;
beforeEach(async () => {
  await whole.system.reset();
  await deploy("first");
  alerts.length = 0;
  firstDue = whole.system.clock.now() + 15 * DAY;
  await setTimers(
    buildReminders(
      "set",
      { id: "valid", at: firstDue - DAY, note: "It has one" },
      { id: "second", at: firstDue + DAY },
      { id: "hanako-first", at: firstDue },
    ),
  );
});

test("a schema that refuses waiting timers alerts within minutes, and a fix ends that", async () => {
  const effects: string[] = [];
  whole.system.onWarning(({ warning }) => effects.push(warning));
  await minutes(1);
  expect(await checkTimers()).toEqual(["ok The consumer accepts all waiting timers."]);

  await deploy("needsNote");
  // The sweeper has not run since the deploy.
  expect(await checkTimers()).toEqual([
    `failure The consumer would refuse 2 waiting timers as schema_failed. The first is due at ${isoTime(firstDue)}. note: expected a string, got nothing.`,
  ]);
  await minutes(3);
  const found = { event_type: "reminder.due", reason: "schema_failed", count: 2 };
  const times = {
    first_due_at: isoTime(firstDue),
    found_at: expect.any(String),
    checked_at: expect.any(String),
  };
  expect(await readBroken("viewer")).toEqual([{ ...found, ...times }]);
  expect((await get("/overview")).causes).toMatchObject([
    {
      code: "timers_broken",
      severity: "warning",
      count: 2,
      error: expect.stringMatching(/^note: /),
    },
  ]);
  expect((await get("/overview", "viewer")).causes[0]).not.toHaveProperty("error");
  expect(alerts).toEqual([
    expect.stringMatching(/timers of reminder.due will become dead letters.*not apply 2 timers/),
  ]);

  // Each accepts the timers. A deploy that is not checked yet does not end the problem.
  await deploy("renamed");
  await whole.system.sweeper.run();
  expect(await readBroken()).toHaveLength(1);
  expect(await checkTimers()).toEqual([expect.stringMatching(/^ok /)]);
  await minutes(1);
  expect(await readBroken()).toBeUndefined();
  await deploy("loads");
  await minutes(6);
  expect(await readBroken()).toBeUndefined();
  expect(alerts.slice(1)).toEqual([expect.stringContaining("This problem is over")]);
  expect(effects).toEqual([]);
});

test("an alert that comes after the next deploy does not blame that deploy", async () => {
  await deploy("needsNote");
  await minutes(2);
  await deploy("first");
  await whole.system.sweeper.run();
  expect(alerts).toEqual([expect.stringContaining("The consumer was deployed again since")]);
});

test.for([
  ["removed", "unknown_type", "failure", 1],
  ["wildcard", "ignored", "failure", 1],
  ["byFunction", "ignored", "failure", 1],
  ["named", "ignored_by_name", "note", 0],
] as const)("the deploy %s is reported as %s", async ([version, reason, result, alertCount]) => {
  await deploy(version);
  await minutes(3);
  expect(await readBroken()).toMatchObject([{ reason, count: 3 }]);
  expect(await checkTimers()).toEqual([expect.stringMatching(`^${result} .*3 waiting timers`)]);
  expect(alerts).toHaveLength(alertCount);
});

test("the count follows the timers that fire, whose dead letters get advice for a timer", async () => {
  await deploy("needsNote");
  await minutes(1);
  whole.system.moveClock(15.5 * 86_400);
  await minutes(1);
  await expect.poll(async () => (await get("/dead-letters")).count).toBe(2);
  expect((await get("/sweeper/runs")).items[0]).toMatchObject({ timers_sent: 2 });
  const { items: groups } = await get("/dead-letters/groups");
  expect(groups).toContainEqual(
    expect.objectContaining({ reason: "schema_failed", error_case: "due_event" }),
  );
  await minutes(5);
  expect(await readBroken()).toMatchObject([{ count: 1, first_due_at: isoTime(firstDue + DAY) }]);
  expect(alerts.join()).toContain("A timer has sent this event, and the schema has changed");
  whole.system.moveClock(86_400);
  await minutes(6);
  expect(await readBroken()).toBeUndefined();
});

test("a pass that is interrupted reports what it has found, and goes on where it was", async () => {
  const note = "x".repeat(30_000);
  await setTimers(
    ...buildManyReminders("many", 1_500, firstDue + 2 * DAY),
    // Together, these are too large for one invocation.
    ...Array.from({ length: 8 }, (_, index) =>
      buildManyReminders(`large-${index}`, 30, firstDue + 3 * DAY, note),
    ).flat(),
  );
  await deploy("needsNote");
  const allow = whole.system.gateway.onCall((call) =>
    call.phase === "request" &&
    call.caller === "sweeper" &&
    call.parsed.ExclusiveStartKey &&
    call.body.includes("timer-")
      ? {
          kind: "answer",
          answer: createErrorResponse("dynamodb", {
            status: 400,
            code: "AccessDeniedException",
            message: "No",
          }),
        }
      : pass,
  );
  onTestFinished(allow);
  await minutes(1);
  expect(await readBroken()).toMatchObject([{ count: 999, first_due_at: isoTime(firstDue) }]);
  allow();
  await minutes(1);
  expect(await readBroken()).toMatchObject([{ count: 1_502, first_due_at: isoTime(firstDue) }]);
});

test("a consumer that fails is no proof that the timers are fine", async () => {
  await deploy("needsNote");
  await minutes(1);
  await deploy("crashes");
  await minutes(6);
  const { broken_timers, failing_tasks } = await get("/sweeper");
  expect(broken_timers).toHaveLength(1);
  expect(failing_tasks).toMatchObject([
    { name: "timer check", error: expect.stringContaining("No database") },
  ]);
});

test.for(["passesRecords", "skipsEmpty"] as const)(
  "the wrapper %s lets the check through",
  async (version) => {
    await deploy(version);
    await minutes(1);
    expect(await readBroken()).toMatchObject([{ count: 2 }]);
  },
);

test("a wrapper that fails for a moment does not end the check", async () => {
  await deploy("failsAtFirst");
  await minutes(1);
  expect(await readBroken()).toBeUndefined();
  await minutes(5);
  expect(await readBroken()).toMatchObject([{ count: 2 }]);
});

test("a wrapper that drops the result keeps a problem open, and the sweeper says why", async () => {
  await deploy("needsNote");
  await minutes(1);
  await deploy("dropsResult");
  await minutes(6);
  expect(await get("/sweeper")).toMatchObject({
    broken_timers: [{ count: 2 }],
    failing_tasks: [{ name: "timer check", error: expect.stringContaining("returns no result") }],
  });
  expect(await checkTimers()).toEqual([expect.stringMatching(/^warning They were not checked/)]);
});

test("todoke check also finds a timer that was set after the sweeper's check", async () => {
  await whole.system.reset();
  await deploy("ignoresDue");
  await minutes(1);
  await setTimers(buildReminders("set", { id: "due", at: firstDue }));
  expect(await checkTimers()).toEqual([
    expect.stringMatching(/^failure .* delete 1 waiting timer\./),
  ]);
});

test("a timer of the past waits only since it was set", async () => {
  await fetch(`${whole.web.url}/api/v1/sweeper/pause`, {
    method: "POST",
    headers: { "content-type": "application/json", "x-ops-token": whole.web.tokens.admin ?? "" },
    body: JSON.stringify({ reason: "Maintenance" }),
  });
  const setAfter = whole.system.clock.now();
  await setTimers(buildReminders("old", { id: "past", at: Date.parse("2001-01-01") }));
  await minutes(2);
  expect(Date.parse((await get("/sweeper")).timers_waiting.since)).toBeGreaterThanOrEqual(setAfter);
});

test("todoke check does not blame AWS for the sandbox's clock", async () => {
  await minutes(10);
  const { checks } = await checkStage("local", findStage("local", whole.system.state.directory));
  expect(checks.find(({ id }) => id === "clock")).toMatchObject({ result: "ok" });
});
