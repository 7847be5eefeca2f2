// Each `start` is a new process of a function. The names are those that its file creates.
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { listSubscriberReports } from "@todoke/core/ops/subscribers";
import { toOpsTable } from "@todoke/core/ops/table";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { createBatchHandler } from "@todoke/core/subscriber/batch";
import { hasAllNames } from "@todoke/core/telemetry/subscriber-names";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { beforeEach, expect, test } from "vitest";

const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox } }));
let count = 0;
beforeEach(() => world.rows.clear("Ops"));

/** @returns a function that delivers a new notification, and says whether it was handled */
function start(name: string, names = [name], timeLeft = 30_000, aheadMilliseconds = 0) {
  const clock = () => world.host.clock() + aheadMilliseconds;
  const inbox = { ...world.host, clock, tableName: "Inbox", random: Math.random };
  let calls = 0;
  const handle = createBatchHandler({
    ...inbox,
    name,
    created: () => names.map((created) => ({ name: created, inbox: "Inbox" })),
    recorder: withSql(createRecorder(inbox), inbox),
    sqs: Object({ send: async () => ({}) }),
    opsTable: "Ops",
    retryPolicy: undefined,
    on: async () => void calls++,
    log() {},
  });
  return async (): Promise<boolean> => {
    const before = calls;
    const attributes = { event_id: `e${count++}`, event_type: "paid" };
    const record = createQueueRecord({}, { attributes });
    const { failed } = await handle([record], { timeLeft: () => timeLeft });
    expect(failed.length + calls - before).toBe(1);
    return failed.length === 0;
  };
}

function failNameChecks(times = Infinity): void {
  world.faults.add({
    times,
    match: ({ body }) => body.includes("if_not_exists(finished_at"),
    fault: { kind: "unavailable" },
  });
}

test("each process refuses a new name, also with a short timeout, until the old one is back", async () => {
  await start("mail")();
  const renamed = start("post");
  expect([await renamed(), await renamed()]).toEqual([false, false]);
  expect(await start("post", ["post"], 3_000)()).toBe(false);
  expect(await start("mail")()).toBe(true);
});

test("the function's other subscriber goes on, and does not hide the new name", async () => {
  for (const name of ["mail", "points"]) await start(name, ["mail", "points"])();
  const names = ["post", "points"];
  expect([await start("points", names)(), await start("post", names)()]).toEqual([true, false]);
});

test("a subscriber may be added, removed, and added again", async () => {
  await start("mail")();
  expect(await start("points", ["mail", "points"])()).toBe(true);
  expect(await start("points")()).toBe(true);
  expect(await start("mail")()).toBe(true);
});

test("a subscriber of another function in the same file may be replaced", async () => {
  await start("mail", ["mail", "other"])();
  expect(await start("points", ["mail", "points"])()).toBe(true);
});

test("a failed check ends no refusal, and does not make the new name a known one", async () => {
  await start("mail")();
  const [checked, unchecked] = [start("post"), start("post")];
  await checked();
  failNameChecks();
  expect([await checked(), await unchecked()]).toEqual([false, true]);
  world.faults.clear();
  expect(await unchecked()).toBe(false);
});

test("after one failed check, the report of that batch has the name", async () => {
  await start("mail")();
  const table = toOpsTable(world.direct, "Ops");
  failNameChecks(await world.host.dynamodb.config.maxAttempts());
  await start("mail", ["mail"], 30_000, 1_000)();
  const [report] = await listSubscriberReports(table);
  expect(report).toSatisfy(hasAllNames);
  expect(report?.finished).toBe(2);
});
