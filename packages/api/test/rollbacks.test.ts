import { randomUUID } from "node:crypto";
import type { TransactionState } from "@todoke/core/consumer/result";
import { withStamp } from "@todoke/core/messages/stamp";
import { createRollbackCounter } from "@todoke/core/telemetry/rollbacks";
import { order } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { recheckDroppedEvents } from "../src/scheduled/dropped-events.ts";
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

test("when a commit follows many rollbacks, the sweeper checks the dropped events once more", async () => {
  const count = createRollbackCounter({ ...world.owner, tableName: "Ops" });
  const commit = () => count({ committed: ["any"], rolledBack: [] }, () => 30_000);
  async function drop(id: string): Promise<string> {
    world.time.ahead += 60_000;
    const stamp = randomUUID();
    await world.process(withStamp(JSON.stringify(order(id)), stamp));
    await count({ committed: [], rolledBack: [stamp] }, () => 30_000);
    return stamp;
  }
  async function sweep(): Promise<void> {
    world.time.ahead += 61_000;
    world.time.meanwhile = world.process;
    expect(await recheckDroppedEvents(world.context, () => 50_000)).toBeUndefined();
    world.time.meanwhile = async () => undefined;
  }
  const jobs = async () => (await world.get("/activity")).items.length;

  const jobsBefore = await jobs();
  await drop("a single rollback");
  world.time.ahead += 60_000;
  await commit();
  await sweep();
  const stamps = [];
  for (const id of ["w1", "w2", "w3", "w4", "w5", "real"]) stamps.push(await drop(id));
  await sweep();
  expect(await jobs(), "not while the database may still be wrong").toBe(jobsBefore);

  for (const stamp of stamps.slice(0, 5)) states.set(stamp, "committed");
  await commit();
  for (let run = 0; run < 3; run++) await sweep();
  expect(await jobs(), "one restore and one redrive").toBe(jobsBefore + 2);
  const ids = async (status: string) =>
    (await world.list(`status=${status}&reason=rolled_back`))
      .map(({ event_id }) => event_id)
      .sort();
  expect(await ids("resolved")).toEqual(["w1", "w2", "w3", "w4", "w5"]);
  expect(await ids("discarded")).toEqual(["a single rollback", "real"]);
  expect(await ids("open")).toEqual([]);
  expect(await world.rows.get("Ops", { kind: "flag", id: "rollbacks" })).not.toHaveProperty(
    "recheck_to",
  );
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
