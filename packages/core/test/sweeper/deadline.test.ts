import { pass } from "@todoke/local/faults/gateway";
import { useWorld } from "@todoke/testing/use-world";
import { expect, test } from "vitest";
import { pendingRows } from "./rows.ts";
import { startSweepWorld } from "./sweep-world.ts";

const world = useWorld(startSweepWorld);

/** Enough time until the operation was called `calls` times, then `milliseconds`. */
const leftAfter = (operation: string, calls: number, milliseconds: number) => () =>
  (world.gateway.counts()[operation] ?? 0) >= calls ? milliseconds : 45_000;

const pending = async () => (await world.tables.events()).filter((row) => row.status === "pending");

test("a run starts no work near its deadline, and the next run continues", async () => {
  await world.tables.put(pendingRows(500, "long-"));
  const { run } = await world.run(leftAfter("PublishBatch", 5, 4_999));
  expect(run).toMatchObject({ status: "out_of_time", scanned: 500, sent: 210, remaining: 290 });
  expect(await world.tables.runs()).toMatchObject([{ status: "out_of_time", sent: 210 }]);
  for (const row of await pending()) expect(row).toMatchObject({ attempts: 1 });
  expect((await world.run()).run).toMatchObject({ status: "done", sent: 290, remaining: 0 });
  expect(new Set(Object.values(world.published.counts()))).toEqual(new Set([1]));
});

test("claims are released if there is no time to publish", async () => {
  await world.tables.put(pendingRows(100, "late-"));
  // The first ten are claimed, published and marked; then ninety are claimed.
  const { run } = await world.run(leftAfter("BatchExecuteStatement", 3, 2_999));
  expect(run).toMatchObject({ status: "out_of_time", claimed: 100, sent: 10, failed: 90 });
  expect(run.remaining).toBe(90);
  expect(await pending()).toHaveLength(90);
  for (const row of await pending()) {
    expect(row).toMatchObject({
      attempts: 1,
      due_at: "2026-05-20T00:01:00.000Z",
      last_error: "The run ended before it could be published",
    });
  }
  expect((await world.run()).run).toMatchObject({ status: "done", sent: 90 });
});

test("what SNS acknowledged is marked, even near the deadline", async () => {
  await world.tables.put(pendingRows(10, "marked-"));
  const { run } = await world.run(leftAfter("PublishBatch", 1, 2_000));
  expect(run).toMatchObject({ sent: 10, remaining: 0 });
  expect(await pending()).toEqual([]);
});

test("a long run saves its progress at most every five seconds", async () => {
  await world.tables.put(pendingRows(1_000, "slow-"));
  const notes: { readonly status: string; readonly sent: number; readonly after: number }[] = [];
  const end = world.gateway.onCall(({ phase, operation, parsed }) => {
    if (phase === "request" && operation === "PutItem") {
      // The cast is safe: the only PutItem of a sweep saves its run.
      const { Item } = parsed as {
        Item: { status: { S: string }; sent: { N: string }; duration_ms: { N: string } };
      };
      // The run's own time, because parallel requests move the clock before this one arrives.
      const after = Number(Item.duration_ms.N);
      notes.push({ status: Item.status.S, sent: Number(Item.sent.N), after });
    }
    // Each publish takes a tenth of a second of the sweeper's clock.
    if (phase === "response" && operation === "PublishBatch") world.now += 100;
    return pass;
  });
  const { run } = await world.run();
  end();
  expect(run).toMatchObject({ status: "done", sent: 1_000, duration_ms: 10_000 });
  expect(notes.at(0)).toMatchObject({ status: "running", sent: 0 });
  expect(notes.at(-1)).toMatchObject({ status: "done", sent: 1_000 });
  const running = notes.slice(0, -1);
  expect(running.length).toBeGreaterThan(1);
  for (const note of running) expect(note.status).toBe("running");
  const times = running.map(({ after }) => after).sort((a, b) => a - b);
  for (const [index, after] of times.slice(1).entries()) {
    expect(after - (times[index] ?? 0)).toBeGreaterThanOrEqual(5_000);
  }
  expect(await world.tables.runs()).toMatchObject([{ status: "done" }]);
});
