// The guarantee "timers wait", with real processes. Each test pays holds in time, and no hold may be
// refunded. operations/test/timer-limit.long.test.ts has the same rule with AWS's late figures.
import { isConsumer } from "@todoke/local/lambda/functions";
import { block } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { createDirectRows } from "@todoke/testing/world";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { listIds, startHoldSystem } from "./holds-system.ts";

let postgres: TestPostgres;
beforeAll(async () => {
  postgres = await startPostgres();
});
afterAll(() => postgres?.stop());

const PAID = listIds("paid", 12);
const HOLDS = [...PAID, "unpaid"];
const ALL_RIGHT = { paid: 12, "held expired": 1 };
const nothing = async () => {};

describe.each([
  { queue: "standard", fifo: false },
  { queue: "FIFO", fifo: true },
])("$queue queue", ({ fifo }) => {
  test("a timer waits for the events that were sent before it was due", async () => {
    const app = await startHoldSystem(postgres, { fifo });
    await app.placeHolds(HOLDS, 30);
    await app.api("/consumer/pause", {});
    await expect.poll(() => app.api("/consumer")).toMatchObject({ state: "paused" });
    await app.send("hold.paid", PAID);
    expect((await app.passMinutes(17, nothing)).at(-1)).toBe("consumer_paused");
    expect(await app.countTimers()).toBe(13);
    // The pause has its own alert.
    expect(await app.listCauses()).toEqual([
      expect.stringContaining("consumer_paused"),
      "info timers_waiting consumer_paused",
    ]);

    await app.api("/consumer/resume", {});
    expect(await app.passMinutes(1)).toEqual(["none"]);
    await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
  });

  test("timers wait through an outage of Postgres while other events flow, and alert when they are late", async () => {
    const app = await startHoldSystem(postgres, { fifo });
    await app.placeHolds(HOLDS, 30);
    app.startTraffic();
    app.relay.isDown = true;
    app.relay.disconnectAll();
    await app.send("hold.paid", PAID);
    await app.waitForRetries(12);
    expect(new Set((await app.passMinutes(13)).slice(2))).toEqual(new Set(["consumer_failing"]));
    expect(await app.listCauses()).not.toContain("warning task_failing timers");
    await app.passMinutes(4);
    expect(await app.listCauses()).toContain("warning task_failing timers");

    // The payments are hidden until their next attempt, while the consumer finishes other events.
    // Real time passes too, so the minute of an attempt depends on the machine's speed.
    for (let minute = 0; minute < 4 && !(await app.hasJustRetried()); minute++)
      await app.passMinutes(1);
    app.relay.isDown = false;
    const reasons = await app.passMinutes(6);
    expect([reasons[0] === "none", reasons.at(-1)]).toEqual([false, "none"]);
    await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
    expect(await app.listCauses()).not.toContain("warning task_failing timers");
  });

  test("steady load delays a timer by a minute and a half at most, and one bad event by two more", async () => {
    const app = await startHoldSystem(postgres, { fifo });
    app.startTraffic();
    await app.placeHolds(["first"], 85);
    expect(await app.passMinutes(2)).toEqual(["none", "none"]);
    await expect.poll(app.countHolds).toEqual({ "held expired": 1 });

    await app.send("page.viewed", ["throws"]);
    await app.waitForRetries(1);
    await app.placeHolds(["second"], 20);
    await app.passMinutes(1);
    expect(await app.countTimers()).toBe(1);
    await app.passMinutes(2);
    await expect.poll(app.countHolds).toEqual({ "held expired": 2 });

    // The bad event still fails, and no longer delays anything.
    await app.placeHolds(["third"], 25);
    await app.passMinutes(1);
    await expect.poll(app.countHolds).toEqual({ "held expired": 3 });
    await app.waitForRetries(1);
  });
});

test("timers wait through an outage of Postgres that no probe finds", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(HOLDS, 30);
  app.relay.isDown = true;
  app.relay.disconnectAll();
  await app.send("hold.paid", PAID);
  await app.waitForRetries(12);
  // On AWS, a probe can reach an instance that has not met the outage. A new process is one.
  const replaceProcess = async () => {
    await app.settle();
    await app.system.deploy();
  };
  expect((await app.passMinutes(8, replaceProcess)).at(-1)).toBe("consumer_failing");
  expect(await app.countTimers()).toBe(13);
  app.relay.isDown = false;
  await app.passMinutes(5);
  await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
});

test("timers wait through an outage of what load reads", async () => {
  const app = await startHoldSystem(postgres);
  const paid = listIds("read", 12);
  await app.placeHolds([...paid, "unpaid"], 90);
  app.relay.isDown = true;
  app.relay.disconnectAll();
  await app.send("hold.paid", paid.slice(0, 10));
  await app.waitForRetries(10);
  await app.passMinutes(1);
  // These two are the last to be retried.
  await app.send("hold.paid", paid.slice(10));
  await app.waitForRetries(12);
  expect((await app.passMinutes(7)).at(-1)).toBe("events_failing");
  app.relay.isDown = false;
  await app.passMinutes(5);
  await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
});

test("timers wait for a consumer that crashes", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(HOLDS, 30);
  const crashes = app.system.faults.add({
    caller: isConsumer,
    match: ({ body }) => body.includes("paid/"),
    fault: { kind: "refuse" },
    onHit: ({ caller }) => app.system.kill(caller),
  });
  await app.send("hold.paid", PAID);
  await app.settle();
  await app.passMinutes(7);
  // The crashes must end just after an attempt, whose minute depends on the machine's speed.
  for (const hits = crashes.hits; crashes.hits === hits; )
    expect(await app.passMinutes(1)).toEqual(["consumer_failing"]);
  expect(crashes.hits).toBeGreaterThan(2);

  // New events succeed, but the payments are still hidden.
  crashes.remove();
  app.startTraffic();
  await app.passMinutes(1);
  expect(await app.countHolds()).toEqual({ held: 13 });
  expect(await app.countTimers()).toBe(13);
  await app.passMinutes(5);
  await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
});

test("timers wait after an outage of DynamoDB, which the sweeper could not store", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(["unpaid"], 130);
  await app.passMinutes(1);
  const outage = app.system.faults.add({
    service: "dynamodb",
    match: ({ operation, caller }) => caller !== "api" && /Put|Update|Write/.test(operation),
    fault: { kind: "throttle" },
  });
  app.system.moveClock(60);
  await app.system.sweeper.run();

  outage.remove();
  app.startTraffic();
  expect(await app.passMinutes(2)).toEqual([expect.any(String), "consumer_recovering"]);
  expect(await app.countTimers()).toBe(1);
  await app.passMinutes(4);
  await expect.poll(app.countHolds).toEqual({ "held expired": 1 });
});

test("a poison message holds timers only until it is a dead letter", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(["unpaid"], 30);
  await app.send("page.viewed", ["crashes"]);
  await app.settle();
  // Nothing else succeeds, so it looks like a consumer that crashes.
  const reasons = await app.passMinutes(30);
  expect([reasons[5], reasons.at(-1)]).toEqual(["consumer_failing", "none"]);
  await expect.poll(app.countHolds).toEqual({ "held expired": 1 });
  expect(await app.api("/dead-letters")).toMatchObject({ count: 1 });
});

test("timers wait for the payments at the end of a backlog", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(HOLDS, 30);
  const slowness = app.slowDown(1_000);
  await app.send("page.viewed", listIds("view", 600));
  await app.send("hold.paid", PAID);
  const reasons = await app.passMinutes(4, () => app.waitForBatches(2));
  expect(reasons.slice(1)).toEqual(Array(3).fill("consumer_behind"));
  expect(await app.countTimers()).toBe(13);
  slowness.remove();
  await app.passMinutes(1);
  await expect.poll(app.countHolds).toEqual(ALL_RIGHT);
});

test("a burst of timers does not wait for its own events", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(listIds("unpaid", 500), 30);
  const slowness = app.system.faults.add({
    caller: isConsumer,
    operation: "TransactWriteItems",
    fault: { kind: "delay", milliseconds: 1_000 },
  });
  // The first run ends after one page of each partition, as if it had no time for more.
  const cutShort = app.system.faults.add({
    caller: "sweeper",
    operation: "Query",
    match: ({ body }) => body.includes("timer-") && body.includes("ExclusiveStartKey"),
    fault: { kind: "refuse" },
  });
  await app.passMinutes(1);
  expect(await app.countTimers()).toBe(100);
  cutShort.remove();
  await app.passMinutes(1, () => app.waitForBatches(2));
  expect(await app.countTimers()).toBe(0);
  expect(app.countMessages().ready).toBeGreaterThan(200);
  slowness.remove();
  await expect.poll(app.countHolds, { timeout: 60_000 }).toEqual({ "held expired": 500 });
});

test("a paused sweeper sends no timer, also after a deploy, and a timed pause alerts when they wait", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(["unpaid"], 150);
  const until = new Date(app.system.clock.now() + 358_000).toISOString();
  await app.api("/sweeper/pause", { until });
  await app.passMinutes(2);
  expect(await app.listCauses()).toEqual(["info sweeper_paused"]);
  await app.restart();
  await app.passMinutes(3);
  expect(await app.listCauses()).toEqual([
    "warning sweeper_paused",
    "info timers_waiting sweeper_paused",
  ]);
  expect(await app.countHolds()).toEqual({ held: 1 });
  await app.passMinutes(1);
  await expect.poll(app.countHolds).toEqual({ "held expired": 1 });
  expect(await app.listCauses()).toEqual([]);
});

test("the steps of a rename keep a timer that becomes due between them", async () => {
  const app = await startHoldSystem(postgres);
  await app.placeHolds(["unpaid"], 90);

  // Step 3, and then step 5.
  await app.api("/sweeper/pause", {});
  await app.passMinutes(1);
  await postgres.query(block("procedures.md", "update todoke_receipts"));
  await app.passMinutes(2);
  expect(await app.countTimers()).toBe(1);

  // The renamed component keeps only the inbox. Its new table Ops has no pause.
  const rows = createDirectRows(app.system.clients.dynamodb);
  const { Ops } = app.system.names.tables;
  for (const { kind, id } of await rows.all(Ops)) await rows.delete(Ops, { kind, id });
  await app.restart("Billing");
  await app.passMinutes(1);
  await expect.poll(app.countHolds).toEqual({ "held expired": 1 });
  expect(await postgres.query("select component from todoke_receipts")).toEqual([
    { component: "shop/Billing" },
    { component: "shop/Billing" },
  ]);
});
