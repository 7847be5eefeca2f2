import { randomUUID } from "node:crypto";
import type { TransactionState } from "@todoke/core/consumer/result";
import { withStamp } from "@todoke/core/messages/stamp";
import { createRollbackCounter } from "@todoke/core/telemetry/rollbacks";
import { order } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { startDeadLetterWorld } from "./dead-letter-world.ts";

/** The consumer's database. It has no row for other stamps. */
const states = new Map<string, TransactionState>();
const database = {
  readStates: async (stamps: readonly string[]) =>
    new Map(stamps.map((one) => [one, states.get(one) ?? "rolled_back"])),
};
const world = useWorld(() => startDeadLetterWorld({ database }));

test("events that a wrong database has dropped are restored, and a redrive checks each commit again", async () => {
  const [paid, cancelled] = [randomUUID(), randomUUID()];
  await world.process(
    withStamp(JSON.stringify(order("paid")), paid),
    withStamp(JSON.stringify(order("cancelled")), cancelled),
  );
  expect(await world.list()).toEqual([]);
  expect(await world.list("status=discarded&reason=rolled_back")).toHaveLength(2);
  expect(await world.get("/overview")).toMatchObject({ dead_letters: { count: 0 }, groups: [] });

  states.set(paid, "committed");
  await world.job("dead_letters.restore", { reason: "rolled_back" });
  expect(await world.list()).toHaveLength(2);
  const job = await world.job("dead_letters.redrive", { reason: "rolled_back" });
  const { items } = await world.get(`/jobs/${job.id}/results`);
  expect(Object.groupBy(items, (one) => Object(one).event_id)).toMatchObject({
    paid: [{ outcome: "recorded" }],
    cancelled: [{ outcome: "came_back", detail: "rolled_back" }],
  });
  expect(await world.list("status=discarded")).toMatchObject([{ event_id: "cancelled" }]);
  expect(await world.get("/overview")).toMatchObject({ dead_letters: { count: 0 } });
  expect(await world.rows.order("paid")).toBeDefined();
  expect(await world.rows.order("cancelled")).toBeUndefined();
});

test("five rollbacks without a commit are a problem, however slowly they come", async () => {
  const instance = () => createRollbackCounter({ ...world.owner, tableName: "Ops" });
  const [first, second] = [instance(), instance()];
  const rollBack = (...rolledBack: string[]) => first({ committed: [], rolledBack }, () => 30_000);
  const commit = () => second({ committed: ["any"], rolledBack: [] }, () => 30_000);
  const hasProblem = async () =>
    (await world.get("/overview")).causes.some(
      ({ code }: { code: string }) => code === "all_rolled_back",
    );

  // The second commit is not saved, so the rollbacks before it must not count.
  await commit();
  await rollBack("a", "b", "c", "d", "e");
  await commit();
  expect(await hasProblem()).toBe(false);

  // One call of send can have many events, and SQS can deliver them again.
  for (const stamp of ["f", "f", "f", "g", "h", "i"]) {
    world.time.ahead += 3_600_000;
    await rollBack(stamp);
  }
  expect(await hasProblem()).toBe(false);
  await rollBack("j");
  expect(await hasProblem()).toBe(true);
  await commit();
  expect(await hasProblem()).toBe(false);
});

test("an event whose transaction is open is listed, and is no backlog", async () => {
  const stamp = randomUUID();
  states.set(stamp, "open");
  await world.process(withStamp(JSON.stringify(order("slow")), stamp));
  expect((await world.get("/retrying")).items).toMatchObject([
    { event_id: "slow", reason: "not_committed" },
  ]);
  const { causes, pipeline } = await world.get("/overview");
  expect(pipeline.consumer).toMatchObject({ waiting: 1, backlog: 0 });
  expect(causes).toContainEqual(
    expect.objectContaining({ code: "not_yet", reason: "not_committed", severity: "info" }),
  );
});
