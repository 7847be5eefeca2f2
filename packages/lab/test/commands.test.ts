import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { measureBusyRow } from "../src/bench/busy-row/measured.ts";
import { modelBusyRow } from "../src/bench/busy-row/model.ts";
import type { Benchmark } from "../src/bench/measure.ts";
import { benchmarks, runParts } from "../src/bench/parts.ts";
import { recovery } from "../src/bench/recovery.ts";
import { sendWithTx } from "../src/bench/send.ts";
import { loadBatches, warmBatches } from "../src/bench/warm.ts";
import { run, SLOW, temporaryFolder } from "./run.ts";

test.each([
  [
    "writes no receipt",
    "todoke/standard/before-mark/killed",
    '"one effect" is broken: 4 of 4 events written twice',
  ],
  [
    "skips every event whose Postgres receipt exists",
    "todoke-sql/standard/after-last-commit/killed",
    '"no loss" is broken: 4 of 4 events lost',
  ],
  [
    "erases the remembered result",
    "todoke-remember/standard/after-remember/killed",
    '"one effect" is broken: 1 of 4 events repeated their outside call',
  ],
])("the crash matrix fails for a function that %s", async (bug, cell, expected) => {
  const { status, output } = await run("lab", "matrix", "--cell", cell, "--bug", bug);
  expect(output).toContain(expected);
  expect(status).toBe(1);
});

test("the explorer's command adds up scenarios and random histories", async () => {
  const flags = ["--scenario=fifo", "--surprises=0", "--seed=1", "--histories=2"];
  const { status, output } = await run("lab", "explore", ...flags);
  expect(output).toContain("\n3 histories: every guarantee held\n");
  expect(status).toBe(0);
});

test("the name of a retired bug is accepted, and the bug does not count as found", async () => {
  const { status, output } = await run("lab", "mutants", "--only", "ignores split");
  expect(output).toContain('Not planted: "ignores split"');
  expect(output).toContain("0 of 0 caught");
  expect(status).toBe(0);
});

test("a short soak test keeps every guarantee", SLOW, async () => {
  const { status, output } = await run("lab", "soak", "--minutes", "0.1");
  expect(output.match(/Every guarantee held/g), output).toHaveLength(2);
  expect(status).toBe(0);
});

test("the bench counts three calls for ten events", async () => {
  expect.hasAssertions();
  const settings = { rounds: 1, batches: 1, latencyMilliseconds: 0, folder: temporaryFolder() };
  for await (const { figures } of warmBatches(settings)) {
    expect(figures.slice(0, 3)).toMatchObject([
      { name: "Todoke", callsPerBatch: 3, callsPerEvent: 0.3 },
      { name: "The pattern by hand", callsPerBatch: 30, callsPerEvent: 3 },
      { name: "Todoke with plain items", callsPerBatch: 3, callsPerEvent: 0.3 },
    ]);
    // The other tables run the same code with other batches.
    break;
  }
});

test("the bench counts five calls for ten events that read, and one without a notification", async () => {
  const settings = { rounds: 1, batches: 1, latencyMilliseconds: 0, folder: temporaryFolder() };
  const tables = await Array.fromAsync(loadBatches(settings));
  expect(tables.map(({ figures }) => figures.map(({ callsPerBatch }) => callsPerBatch))).toEqual([
    [5, 40],
    [23, 40],
    [1, 3],
  ]);
});

test("the bench counts three calls for ten mergeable events on one row", async () => {
  const settings = { rounds: 1, batches: 1, latencyMilliseconds: 0, folder: temporaryFolder() };
  expect((await measureBusyRow(settings)).figures).toMatchObject([
    { name: "one row, mergeable", calls: 3 },
    { name: "ten rows, not mergeable", calls: 3, ratio: 1 },
    { name: "one row, not mergeable", calls: 12 },
    { name: "one row, the pattern by hand", calls: 30 },
  ]);
});

test("in the model, a row takes hundreds of mergeable events a second", SLOW, async () => {
  const settings = { rounds: 1, batches: 4 };
  const { figures } = await modelBusyRow(settings);
  const between = (least: number, most: number) =>
    expect.toSatisfy((rate: number) => rate >= least && rate <= most, `${least} to ${most}`);
  // At 20 ms each, a row takes 50 transactions a second. A merged one has up to ten events.
  const [merged, oneByOne, arrivals] = [between(150, 500), between(30, 50), between(25, 35)];
  expect(figures.map((row) => [row.name, row.consumers, row.eventsPerSecond])).toEqual([
    ["backlog on one row: mergeable", 2, merged],
    ["backlog on one row: not mergeable", 2, oneByOne],
    ["backlog on one row: by hand", 2, between(0, 1)],
    ["backlog on one row: mergeable", 20, merged],
    ["backlog on one row: not mergeable", 20, oneByOne],
    ["backlog on one row: by hand", 20, between(0, 1)],
    ["30 a second on one row: mergeable", 20, arrivals],
    ["30 a second on one row: not mergeable", 20, arrivals],
    ["backlog, 30 % on one row: mergeable", 20, merged],
    ["backlog, 30 % on one row: not mergeable", 20, between(70, 150)],
  ]);
  // More consumers have more conflicts, and a cancelled transaction is charged too.
  expect(figures[3]?.unitsPerEvent).toBeGreaterThan(2 * Number(figures[0]?.unitsPerEvent));
  expect((await modelBusyRow(settings)).figures, "a second run").toEqual(figures);
});

test("the bench counts one more SQL round trip for send with tx, and no more AWS calls", async () => {
  const [one, ten, ops] = await Array.fromAsync(sendWithTx({ folder: temporaryFolder() }));
  expect(one?.figures.map(Object.values)).toEqual([
    ["commit, then send", 3, 1, 0, 3],
    ["send with tx", 4, 1, 3, 3],
    ["send with tx, rolled back", 4, 1, 5, 2],
  ]);
  expect(ten?.figures).toEqual(one?.figures);
  const { writes, seconds } = ops?.figures[0] ?? {};
  expect(writes).toBeGreaterThan(0);
  expect(writes).toBeLessThanOrEqual(1 + Number(seconds) / 10);
});

test("all parts of the bench run together", SLOW, async () => {
  const settings = { rounds: 1, batches: 1, latencyMilliseconds: 0, folder: temporaryFolder() };
  // The pattern by hand would take more than three minutes to recover.
  const quickRecovery: Benchmark = (own) => recovery(own, ["todoke"]);
  const parts = Object.entries({ ...benchmarks, recovery: quickRecovery });
  const tables = await Array.fromAsync(runParts(parts, settings));
  const figuresOf = (title: string) => tables.find((one) => one.title === title)?.figures;
  expect(figuresOf("after a fault of 5 s")).toMatchObject([{ name: "Todoke", events: 5 }]);
  expect(figuresOf("ten times the events")).toHaveLength(7);
  expect(tables.at(-1)?.title).toBe("with 10,000 retrying events");
});

test.each([
  ["single", /batches of 1 .*plain items +3 +3 .*cold start.*plain items( +[1-9]\d*){6}\n/s],
  ["cold", /cold start.*\nTodoke( +[1-9]\d*){6}\n/],
  ["busy-row", /\none row, mergeable +3 .*\na model: .*\nbacklog on one row: mergeable +2 +[1-9]/s],
  ["postgres", /4 consumers on 3 rows.*\nTodoke +[1-9]/],
])("the bench measures Todoke with --only %s", async (name, expected) => {
  const flags = ["--rounds=1", "--batches=1", "--latency=0"];
  const { status, output } = await run("bench", "--only", name, ...flags);
  expect(output).toMatch(expected);
  expect(status).toBe(0);
});

test.each([
  [["boundaries", "--case", "H"], 'no case "H"'],
  [["matrix", "--cell", "oracle"], 'No cell is called "oracle"'],
  [["explore", "--seed", "x"], '--seed takes a whole number, not "x"'],
  [["mutants", "--only", "ignores spilt"], 'No bug has "ignores spilt"'],
  [["report"], "needs --output DIR"],
  [["report", "--output", tmpdir()], "already exists"],
  [["dance"], 'no command "dance"'],
])("refuses %j in one line", async (args, expected) => {
  const { status, output } = await run("lab", ...args);
  expect(output).toContain(expected);
  expect(output.trimEnd().split("\n")).toHaveLength(1);
  expect(status).toBe(2);
});
