import { shardOf } from "@todoke/core/inbox/row";
import { createBacklog } from "@todoke/core/publishing/backlog";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { dueAt, pendingRow, pendingRows, sweptAt } from "../sweeper/rows.ts";
import { startSweepWorld, fortyFiveSeconds as timeLeft } from "../sweeper/sweep-world.ts";

const world = useWorld(startSweepWorld);

const load = (...ids: string[]) =>
  world.host.backlog.load(
    ids.map((eventId) => ({ eventId, dueAt, shard: shardOf(eventId) })),
    timeLeft,
  );
const mark = (ids: string[], left = timeLeft) =>
  world.host.backlog.markSent(
    ids.map((eventId) => ({
      eventId,
      messageId: "m",
      sentBy: "sweeper",
      attempts: 2,
      keep: false,
    })),
    left,
  );
const [done, unchanged] = [{ kind: "done" }, { kind: "condition-failed" }];

test("rows that are sent, stopped or deleted are not loaded, although the index lists them", async () => {
  await world.tables.put([
    pendingRow("a"),
    pendingRow("b", { status: "sent" }),
    pendingRow("c", { pending_shard: "parked-00" }),
  ]);
  expect(await load("a", "a", "b", "c", "d")).toMatchObject([{ event_id: "a" }]);
});

test("a row is claimed once and marked once, and is not changed afterwards", async () => {
  const { backlog } = world.host;
  await world.tables.put([pendingRow("a", { parked_at: dueAt })]);
  const claims = (await load("a")).map((row) => ({ row, nextDueAt: sweptAt }));
  expect(await backlog.claim(claims, timeLeft)).toEqual([done]);
  expect(await backlog.claim(claims, timeLeft)).toEqual([unchanged]);
  expect([...(await mark(["a"])), ...(await mark(["a"]))]).toEqual([done, unchanged]);
  expect(await backlog.release(claims, "late", timeLeft)).toEqual([unchanged]);
  expect(world.gateway.counts().BatchExecuteStatement).toBe(5);
});

test.each([
  [2, 3_000, "done"],
  [3, 3_000, "failed"],
  [1, 2_999, "failed"],
])("a mark that fails %i times with %i ms left is %s", async (times, left, kind) => {
  await world.tables.put(pendingRows(2, "r"));
  world.faults.add({
    times,
    fault: {
      kind: "fail-statements",
      statements: ({ parameters }) => JSON.stringify(parameters).includes('"r2"'),
    },
  });
  const error = kind === "failed" ? "ThrottlingError: Rate exceeded" : undefined;
  expect(await mark(["r1", "r2"], () => left)).toEqual([done, { kind, error }]);
});

test("a statement without a result is not done", async () => {
  const dynamodb = Object({ send: async () => ({ Responses: [{}] }) });
  const backlog = createBacklog({
    dynamodb,
    tables: { ProcessedEvents: "Inbox" },
    clock: () => 0,
    random: () => 0,
    sleep: async () => {},
  });
  const marks = ["a", "b"].map(
    (eventId) =>
      ({ eventId, messageId: "m", sentBy: "sweeper", attempts: 1, keep: false }) as const,
  );
  expect(await backlog.markSent(marks, () => 1_000)).toEqual([
    done,
    { kind: "failed", error: "DynamoDB gave no result" },
  ]);
});

test("a request has at most 25 statements", async () => {
  await mark(Array.from({ length: 26 }, (_, index) => `r${index}`));
  expect(world.gateway.counts()).toEqual({ BatchExecuteStatement: 2 });
});

test("due rows are listed page by page, and the rest is counted", async () => {
  const { backlog } = world.host;
  const shard = { pending_shard: "00" };
  await world.tables.put([
    ...pendingRows(3, "r", shard),
    pendingRow("later", { ...shard, due_at: sweptAt }),
  ]);
  const { next } = await backlog.due("00", { until: dueAt }, 2, timeLeft);
  expect(await backlog.countDue("00", { until: dueAt }, timeLeft, next)).toBe(1);
  expect((await backlog.due("00", {}, 9, timeLeft, next)).keys).toHaveLength(2);
  expect((await backlog.due("00", { after: dueAt }, 9, timeLeft)).keys).toEqual([
    { eventId: "later", dueAt: sweptAt, shard: "00" },
  ]);
});
