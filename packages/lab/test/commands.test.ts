import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { modelBusyRow } from "../src/bench/busy-row/model.ts";
import { run, SLOW } from "./run.ts";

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

test("a short soak test keeps every guarantee", SLOW, async () => {
  const { status, output } = await run("lab", "soak", "--minutes", "0.1");
  expect(output.match(/Every guarantee held/g), output).toHaveLength(2);
  expect(status).toBe(0);
});

test("the bench prints the tables of the part that --only names", async () => {
  const flags = ["--only=single", "--rounds=1", "--batches=1", "--latency=0"];
  const { status, output } = await run("bench", ...flags);
  expect(output).toMatch(
    /batches of 1 .*plain items +3 +3 .*cold start.*plain items( +[1-9]\d*){6}\n/s,
  );
  expect(output).toMatch(/cold start.*\nTodoke( +[1-9]\d*){6}\n/);
  expect(status).toBe(0);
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
