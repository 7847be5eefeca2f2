import type { Call } from "@todoke/local/faults/wire";
import { useWorld } from "@todoke/testing/use-world";
import { describe, expect, test } from "vitest";
import { pendingRow, pendingRows } from "./rows.ts";
import { startSweepWorld } from "./sweep-world.ts";
import { publishes, startVictim } from "./victim.ts";

// The bundled handler runs in its own process and is killed with SIGKILL. Its claims last 90 s, so
// the following run has its clock moved forward.

const world = useWorld(startSweepWorld);
const victim = useWorld(() => startVictim(world));

/** Matches the sweep's nth call of an operation, before or after the engine executes it. */
function nth(operation: string, count: number, phase: Call["phase"]) {
  let seen = 0;
  return (call: Call) => call.operation === operation && call.phase === phase && ++seen === count;
}

/** The calls for fifteen rows, in order: a first round of ten, then five. */
const boundaries: readonly (readonly [string, number, string])[] = [
  ["GetItem", 1, "the flags are read"],
  ["Query", 1, "the first shard is listed"],
  ["Query", 9, "a shard in the middle is listed"],
  ["Query", 16, "the last shard is listed"],
  ["PutItem", 1, "the start of the run is saved"],
  ["BatchGetItem", 1, "rows are read"],
  ["BatchExecuteStatement", 1, "ten rows are claimed"],
  ["PublishBatch", 1, "ten rows are published"],
  ["BatchExecuteStatement", 2, "ten rows are marked"],
  ["BatchExecuteStatement", 3, "five rows are claimed"],
  ["PublishBatch", 2, "five rows are published"],
  ["BatchExecuteStatement", 4, "five rows are marked"],
  ["PutItem", 2, "the end of the run is saved"],
];

/** Between publish and mark: these are published once more. All others exactly once. */
const publishedTwice: Readonly<Record<string, number>> = {
  "response PublishBatch 1": 10,
  "request BatchExecuteStatement 2": 10,
  "response PublishBatch 2": 5,
  "request BatchExecuteStatement 4": 5,
};

describe.each(["request", "response"] as const)("killed at the %s, when", (phase) => {
  test.each(boundaries)("%s number %i: %s", async (operation, count) => {
    await world.tables.put(pendingRows(15, "order-"));
    expect(await victim.killedAt(nth(operation, count, phase))).toBe("crashed");
    world.now = Date.now() + 600_000;
    const { run } = await world.run();
    expect(run).toMatchObject({ status: "done", failed: 0, parked: 0, remaining: 0 });
    const times = Object.values(world.published.counts());
    expect(times).toHaveLength(15);
    const twice = publishedTwice[`${phase} ${operation} ${count}`] ?? 0;
    expect(times.filter((time) => time === 2)).toHaveLength(twice);
    expect(times.filter((time) => time > 2)).toEqual([]);
    const sent = (await world.tables.events()).filter(({ status }) => status === "sent");
    expect(sent).toHaveLength(15);
  });
});

test("a run that is not killed publishes each row once", async () => {
  await world.tables.put(pendingRows(15, "order-"));
  expect((await victim.run()).kind).toBe("returned");
  expect(Object.values(world.published.counts())).toEqual(Array.from({ length: 15 }, () => 1));
  expect(world.gateway.counts("sweeper")).toMatchObject({
    BatchExecuteStatement: 4,
    PublishBatch: 2,
  });
});

test("a row that crashes every sweeper is stopped, and the other rows are sent", async () => {
  const oldest = { due_at: "2026-05-19T00:00:00.000Z" };
  await world.tables.put([pendingRow("crashing", oldest), ...pendingRows(12, "neighbour-")]);
  const sentAfter: number[] = [];
  for (let run = 1; run <= 9; run += 1) {
    expect(await victim.killedAt(publishes("crashing"))).toBe("crashed");
    sentAfter.push(new Set(world.published.ids).size);
    await victim.endLeases();
  }
  // In two runs it shares a request with nine others. The third run sends the remaining three, then
  // tries those ten one by one. From the fourth run on, it goes last.
  expect(sentAfter.slice(0, 2)).toEqual([0, 0]);
  expect(sentAfter[2]).toBeGreaterThanOrEqual(3);
  expect(sentAfter.slice(3)).toEqual([12, 12, 12, 12, 12, 12]);
  expect(await world.tables.row("crashing")).toMatchObject({ status: "pending", attempts: 10 });
  expect((await victim.run()).kind).toBe("returned");
  expect(await world.tables.row("crashing")).toMatchObject({
    attempts: 10,
    parked_at: expect.any(String),
    last_error: "10 publish attempts failed; the last: no result, it may have crashed the sweeper",
  });
  expect(world.published.ids).not.toContain("crashing");
  expect(new Set(Object.values(world.published.counts()))).toEqual(new Set([1]));
});
