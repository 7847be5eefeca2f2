import { randomUUID } from "node:crypto";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import type { TransactionState } from "@todoke/core/consumer/result";
import { type Stamp, withStamp } from "@todoke/core/messages/stamp";
import { createRollbackCounter } from "@todoke/core/telemetry/rollbacks";
import { recheckDroppedEvents } from "@todoke/sweeper/tasks/dropped-events";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

/** The consumer's database. It has no row for other stamps. */
const states = new Map<string, TransactionState>();
const database = {
  readStates: async (stamps: readonly Stamp[]) =>
    new Map(stamps.map(({ key }) => [key, states.get(key) ?? "rolled_back"])),
};
const world = useWorld(() => startDeadLetterWorld({ database }));
const stamped = (id: string, key: string) => withStamp(JSON.stringify(buildOrder(id)), { key });

test("events that a wrong database has dropped are restored, and a redrive checks each commit again", async () => {
  const [paid, cancelled] = [randomUUID(), randomUUID()];
  await world.process(stamped("paid", paid), stamped("cancelled", cancelled));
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
  const instance = () => createRollbackCounter(world.owner);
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
  const count = createRollbackCounter(world.owner);
  const commit = () => count({ committed: ["any"], rolledBack: [] }, () => 30_000);
  async function drop(id: string): Promise<string> {
    world.time.ahead += 60_000;
    const stamp = randomUUID();
    await world.process(stamped(id, stamp));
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
  await world.process(stamped("slow", stamp));
  expect((await world.get("/retrying")).items).toMatchObject([
    { event_id: "slow", reason: "not_committed" },
  ]);
  const { causes, pipeline } = await world.get("/overview");
  expect(pipeline.consumer).toMatchObject({ waiting: 1, backlog: 0 });
  expect(causes).toContainEqual(
    expect.objectContaining({ code: "not_yet", reason: "not_committed", severity: "info" }),
  );
});

test("an event of another table is a problem at once, and then an open dead letter", async () => {
  const key = randomUUID();
  states.set(key, "other_table");
  await world.process(stamped("elsewhere", key));
  expect((await world.get("/overview")).causes).toContainEqual(
    expect.objectContaining({ code: "commit_unknown", severity: "warning", count: 1 }),
  );
  const [{ deadline, first_at }] = (await world.get("/retrying?reason=commit_unknown")).items;
  expect(Math.round((Date.parse(deadline) - Date.parse(first_at)) / 60_000)).toBe(60);
});

test("a dead letter remembers its commit, so its redrive needs no stamp in Postgres", async () => {
  const key = randomUUID();
  states.set(key, "committed");
  const body = (currency: string) =>
    withStamp(JSON.stringify(buildOrder("seen", { currency })), { key });
  await world.process(body("yen"));
  states.delete(key);
  await world.job("dead_letters.redrive", { reason: "schema_failed" });
  const [row] = await world.list("reason=schema_failed");
  expect(row).toMatchObject({ status: "open" });

  // The commit of one stamp says nothing about another.
  const correct = (text: string) =>
    world.post(`/dead-letters/${row?.message_id}/correct`, { body: text, reason: "The currency" });
  await correct(stamped("seen", randomUUID()));
  expect(await world.rows.order("seen")).toBeUndefined();
  await world.job("dead_letters.restore", { message_ids: [row?.message_id] });
  await correct(body("JPY"));
  expect(await world.rows.order("seen")).toBeDefined();
});

test("a redrive of an event from another table does not wait again", async () => {
  const key = randomUUID();
  states.set(key, "too_old");
  await world.process(stamped("moved", key));
  states.set(key, "other_table");
  await world.job("dead_letters.redrive", { reason: "commit_unknown" });
  expect(await world.list("reason=commit_unknown")).toMatchObject([
    { status: "open", detail: expect.stringContaining("another table") },
  ]);
});

test("on FIFO, dropped events are restored, and never redriven unasked", async () => {
  const fifo = await startDeadLetterWorld({ database, fifo: true });
  onTestFinished(fifo.stop);
  const count = createRollbackCounter(fifo.owner);
  const keys = Array.from({ length: 5 }, () => randomUUID());
  for (const key of keys) {
    const ids = { MessageGroupId: "order", MessageDeduplicationId: key };
    const message = { QueueUrl: fifo.messaging.events.url, MessageBody: stamped(key, key), ...ids };
    await fifo.owner.sqs.send(new SendMessageCommand(message));
  }
  await fifo.process();
  await count({ committed: [], rolledBack: keys }, () => 30_000);
  for (const key of keys) states.set(key, "committed");
  await count({ committed: ["later"], rolledBack: [] }, () => 30_000);
  fifo.time.meanwhile = fifo.process;
  for (const _ of [1, 2]) {
    fifo.time.ahead += 61_000;
    expect(await recheckDroppedEvents(fifo.context, () => 50_000)).toBeUndefined();
  }
  await fifo.process();
  expect(await fifo.list("status=open&reason=rolled_back")).toHaveLength(5);
  expect(await fifo.rows.order(keys[0] ?? "")).toBeUndefined();
});
