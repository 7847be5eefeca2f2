import { pass } from "@todoke/local/faults/gateway";
import type { BatchEntry } from "@todoke/local/faults/wire";
import { createXmlResponse } from "@todoke/local/faults/wire";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";
import { pendingRow, pendingRows } from "./rows.ts";
import { startSweepWorld } from "./sweep-world.ts";

const world = useWorld(startSweepWorld);

const seconds = (count: number) => {
  world.now += count * 1_000;
};

/** SNS refuses this event's entries, and accepts all others. */
const refuse = (eventId: string, senderFault = false) =>
  world.faults.add({
    operation: "PublishBatch",
    fault: {
      kind: "fail-entries",
      entries: (entry: BatchEntry) => entry.attributes.event_id === eventId,
      senderFault,
    },
  });

test("a refused entry waits for its lease with its error; the other rows are sent", async () => {
  await world.tables.put([...pendingRows(9, "good-"), pendingRow("bad")]);
  const fault = refuse("bad");
  expect((await world.run()).run).toMatchObject({
    status: "done",
    sent: 9,
    failed: 1,
    remaining: 1,
  });
  expect(await world.tables.row("bad")).toEqual(
    pendingRow("bad", {
      attempts: 2,
      // 00:02:00 plus 90 s.
      due_at: "2026-05-20T00:03:30.000Z",
      last_error: "InternalError: An internal error occurred.",
    }),
  );
  fault.remove();
  seconds(89);
  expect((await world.run()).run).toMatchObject({ scanned: 0, sent: 0 });
  seconds(1);
  expect((await world.run()).run).toMatchObject({ scanned: 1, sent: 1 });
  expect(await world.tables.row("bad")).toMatchObject({ status: "sent", attempts: 3 });
});

test("a row is stopped after ten attempts, and does not block others", async () => {
  await world.tables.put([pendingRow("stubborn")]);
  const fault = refuse("stubborn");
  // Attempts 2 to 10, each after its lease: 90, 180, 360, then 600 s.
  const leases = [90, 180, 360, 600, 600, 600, 600, 600, 600];
  for (const lease of leases) {
    await world.tables.put([pendingRow(`neighbour-${world.now}`)]);
    expect((await world.run()).run).toMatchObject({ sent: 1, failed: 1, parked: 0 });
    seconds(lease);
  }
  const { run, stoppedNow } = await world.run();
  expect(run).toMatchObject({ scanned: 1, claimed: 0, parked: 1, remaining: 0 });
  expect(stoppedNow).toBe(1);
  // 00:02:00 plus 4,230 s.
  const stoppedAt = "2026-05-20T01:12:30.000Z";
  expect(await world.tables.row("stubborn")).toMatchObject({
    status: "pending",
    attempts: 10,
    parked_at: stoppedAt,
    last_error: "10 publish attempts failed; the last: InternalError: An internal error occurred.",
  });
  const { pending_shard: partition } = (await world.tables.row("stubborn")) ?? {};
  expect(partition).toMatch(/^parked-\d\d$/);
  expect(await world.tables.listed(String(partition))).toEqual(["stubborn"]);
  expect(fault.hits).toBe(9);
  seconds(3_600);
  expect((await world.run()).run).toMatchObject({ scanned: 0, claimed: 0 });
});

test("while SNS refuses every entry, no row uses up an attempt", async () => {
  await world.tables.put(pendingRows(3, "patient-"));
  const fault = world.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: () => true },
  });
  // Two hours, with more runs than a row has attempts. Any lease has ended before the next run.
  for (let run = 0; run < 12; run++) {
    await world.run();
    seconds(600);
  }
  expect(await world.tables.row("patient-1")).toMatchObject({ status: "pending", attempts: 1 });
  fault.remove();
  expect((await world.run()).run).toMatchObject({ sent: 3, parked: 0, remaining: 0 });
});

test("if SNS refuses a request because of one entry, only that row is stopped", async () => {
  await world.tables.put([...pendingRows(9, "good-"), pendingRow("odd")]);
  const end = world.gateway.onCall(({ phase, operation, body }) => {
    if (phase !== "request" || operation !== "PublishBatch" || !body.includes("=odd&")) return pass;
    const error =
      "<Error><Type>Sender</Type><Code>InvalidParameter</Code><Message>no</Message></Error>";
    return {
      kind: "answer",
      answer: createXmlResponse(400, `<ErrorResponse>${error}</ErrorResponse>`),
    };
  });
  const { run } = await world.run();
  end();
  expect(run).toMatchObject({ status: "done", sent: 9, parked: 1, remaining: 0 });
  expect(await world.tables.row("odd")).toMatchObject({
    last_error: expect.stringContaining("InvalidParameter"),
  });
});

test("an entry that SNS refuses for its content is stopped at once", async () => {
  await world.tables.put([...pendingRows(3, "good-"), pendingRow("invalid")]);
  refuse("invalid", true);
  expect(await world.run()).toMatchObject({
    run: { sent: 3, parked: 1, remaining: 0 },
    stoppedNow: 1,
  });
  expect(await world.tables.row("invalid")).toMatchObject({
    status: "pending",
    attempts: 2,
    parked_at: "2026-05-20T00:02:00.000Z",
    last_error: "InternalError: An internal error occurred.",
    pending_shard: expect.stringMatching(/^parked-/),
  });
});

test.each(["Throttled", "KMSDisabled"])(
  "an entry refused with %s uses up no attempt, despite SenderFault",
  async (code) => {
    await world.tables.put([...pendingRows(3, "good-"), pendingRow("unlucky")]);
    const entries = (entry: BatchEntry) => entry.attributes.event_id === "unlucky";
    world.faults.add({
      operation: "PublishBatch",
      fault: { kind: "fail-entries", entries, code, senderFault: true },
    });
    expect((await world.run()).run).toMatchObject({ sent: 3, parked: 0 });
    expect(await world.tables.row("unlucky")).toMatchObject({ status: "pending", attempts: 1 });
  },
);

describe("while something is stopped", () => {
  const stopRow = async () => {
    await world.tables.put([pendingRow("invalid", { attempts: 10 })]);
    await world.run();
    seconds(120);
    world.gateway.resetCounts();
  };

  test("every run reports it, until a run finds none", async () => {
    await stopRow();
    expect(await world.run()).toMatchObject({ run: { parked: 0, parked_now: 1 }, stoppedNow: 1 });
    expect(world.gateway.counts()).toEqual({ GetItem: 1, Query: 32, PutItem: 1 });
    await world.tables.put([pendingRow("invalid", { status: "sent" })]);
    await world.tables.clear();
    await world.tables.putOps({
      kind: "flag",
      id: "sweeper",
      may_have_parked: true,
      parked_noted_at: "2026-05-20T00:02:00.000Z",
    });
    expect((await world.run()).stoppedNow).toBe(0);
    world.gateway.resetCounts();
    expect((await world.run()).stoppedNow).toBe(0);
    expect(world.gateway.counts()).toEqual({ GetItem: 1, Query: 16, PutItem: 1 });
  });

  test("it is reported even if the index does not show it yet", async () => {
    await world.tables.put([pendingRow("invalid", { attempts: 10 })]);
    const sweeper = world.sweeper();
    // The index is eventually consistent: the row is not in its new partition yet.
    const backlog = { ...sweeper.backlog, countStopped: async () => 0 };
    expect((await world.run(undefined, { backlog })).stoppedNow).toBe(1);
    seconds(30);
    expect((await world.run(undefined, { backlog })).stoppedNow).toBe(0);
    expect((await world.run()).stoppedNow).toBe(1);
  });

  test("a flag that another run has just set is not cleared", async () => {
    await stopRow();
    await world.tables.clear();
    const flags = { kind: "flag", id: "sweeper", may_have_parked: true };
    await world.tables.putOps({ ...flags, parked_noted_at: "2026-05-20T00:00:00.000Z" });
    const sweeper = world.sweeper();
    const raised = async () => {
      await sweeper.runs.setStoppedFlag(() => 45_000, world.now);
      return 0;
    };
    await world.run(undefined, { backlog: { ...sweeper.backlog, countStopped: raised } });
    expect(await sweeper.runs.readFlags(() => 45_000, world.now)).toMatchObject({
      mayHaveStopped: true,
    });
  });
});

test("a row that was published but could not be marked is published again after its lease", async () => {
  await world.tables.put([...pendingRows(3, "marked-"), pendingRow("unmarked")]);
  const statements = ({
    statement,
    parameters,
  }: {
    statement: string;
    parameters: readonly unknown[];
  }) => statement.includes("sent_at") && JSON.stringify(parameters).includes('"unmarked"');
  const fault = world.faults.add({
    operation: "BatchExecuteStatement",
    fault: { kind: "fail-statements", statements },
  });
  expect((await world.run()).run).toMatchObject({ sent: 3, failed: 1, remaining: 1 });
  expect(fault.hits).toBe(3);
  fault.remove();
  seconds(90);
  expect((await world.run()).run).toMatchObject({ sent: 1, remaining: 0 });
  expect(world.published.counts()).toEqual({
    "marked-1": 1,
    "marked-2": 1,
    "marked-3": 1,
    unmarked: 2,
  });
  const [first, second] = world.published.all.filter(({ eventId }) => eventId === "unmarked");
  expect(first?.message).toBe(second?.message);
  expect(await world.tables.row("unmarked")).toMatchObject({ message_id: second?.messageId });
});

test("a lost response of SNS uses up an attempt, and the row waits for its lease", async () => {
  // 110 rows: the first ten show that the topic works.
  const rows = pendingRows(110, "heard-");
  await world.tables.put([...rows, pendingRow("unheard", { due_at: "2026-05-20T00:01:30.000Z" })]);
  world.faults.add({
    operation: "PublishBatch",
    match: ({ body }) => body.toString().includes("unheard"),
    fault: { kind: "drop-response" },
  });
  expect((await world.run()).run).toMatchObject({ status: "done" });
  expect(await world.tables.row("unheard")).toMatchObject({ status: "pending", attempts: 2 });
  seconds(60);
  await world.run();
  expect(world.published.counts().unheard).toBe(1);
});
