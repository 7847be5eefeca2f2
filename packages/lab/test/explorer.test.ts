import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { type ScenarioKind, type ScenarioName, scenarios } from "../src/explore/scenarios.ts";
import { type SearchResult, searchAll, searchRandomly, shorten } from "../src/explore/search.ts";
import type { Action, ProcessKind } from "../src/explore/state.ts";
import { prepareSimulation, World } from "../src/explore/world.ts";
import { guarantees } from "../src/guarantees.ts";
import { bugs } from "../src/mutants/bugs.ts";
import { mutantsCommand } from "../src/mutants/command.ts";

prepareSimulation();

/** The compiler demands a sample of each kind. `npm run lab -- explore` interrupts all scenarios. */
const SAMPLE: { [Kind in ScenarioKind]: [ScenarioName<Kind>, ...ScenarioName<Kind>[]] } = {
  recording: ["one counter", "fifo", "crashing message"],
  publishing: ["two sweepers", "two operators", "paused sweeper", "stopped event"],
  deadLetters: ["dead letters", "discarded", "continued job", "redriven on FIFO"],
  receipts: ["upgrade", "subscriber", "subscriber upgrade"],
  postgres: ["postgres", "postgres, sent again"],
  decisions: ["tickets in two consumers"],
  results: ["generated number", "label"],
  producers: ["several events"],
};
const interrupted = Object.values(SAMPLE).flat();

const counterexampleOf = ({ found }: SearchResult) => found && shorten(found);

test.each(interrupted)(
  "every guarantee holds after any one crash or failed call: %s",
  async (name) => {
    expect(await counterexampleOf(await searchAll(scenarios[name], 1, {}))).toBeUndefined();
  },
);

test("those scenarios give work to each kind of process, and have each action of an operator", async () => {
  const seen: Record<string, boolean> = {};
  for (const scenario of interrupted.map((name) => scenarios[name])) {
    const world = new World(scenario, {});
    for (const turn of scenario.turns) {
      await turn(world);
      await world.finish();
    }
    // One call may only find that there is no work.
    const busy = world.processes.filter(({ answered }) => answered > 1);
    for (const { kind } of [...busy, ...world.judge.actions.values()]) seen[kind] = true;
  }
  // The compiler demands a new kind here.
  expect(seen).toEqual({
    consumer: true,
    subscriber: true,
    sweeper: true,
    jobs: true,
    import: true,
    migration: true,
    operator: true,
    republish: true,
    unpark: true,
    pause: true,
    resume: true,
    redrive: true,
    discard: true,
    restore: true,
  } satisfies Record<ProcessKind | Action["kind"], true>);
});

test("every guarantee holds in each scenario and in 200 random histories", async () => {
  for (const [name, scenario] of Object.entries(scenarios))
    expect(await counterexampleOf(await searchAll(scenario, 0, {})), name).toBeUndefined();
  expect(await counterexampleOf(await searchRandomly(1, 200, {}))).toBeUndefined();
});

test("the explorer finds every planted bug, by the guarantee that it breaks", async () => {
  // In this process, where the explorer's code is already optimised.
  using write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const status = await mutantsCommand([]);
  expect(write.mock.calls.join("")).toContain(`${bugs.length} of ${bugs.length} caught`);
  expect(status).toBe(0);
});

test("a counterexample has only the steps that lead to the violation", async () => {
  const bug = bugs.find(({ name }) => name === "takes a conflict for a duplicate")?.decorators;
  const counterexample = await counterexampleOf(
    await searchAll(scenarios["one counter"], 1, { bug }),
  );
  expect(counterexample?.violation.guarantee).toBe("no loss");
  expect(counterexample?.lines.length).toBeLessThan(12);
});

test("each guarantee has a planted bug, and a row with a test in docs/guarantees.md", () => {
  expect(new Set(bugs.map(({ breaks }) => breaks))).toEqual(new Set(guarantees));
  const page = readFileSync(new URL("../../../docs/guarantees.md", import.meta.url), "utf8");
  const rows = [...page.matchAll(/^\| \*\*(.+?)\*\* \|.*\.test\.ts\): \*/gm)];
  expect(rows.map(([, name]) => name)).toEqual(guarantees);
});
