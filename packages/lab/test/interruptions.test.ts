import { expect, test } from "vitest";
import { type ScenarioKind, type ScenarioName, scenarios } from "../src/explore/scenarios.ts";
import { searchAll, shorten } from "../src/explore/search.ts";
import type { Action, ProcessKind } from "../src/explore/state.ts";
import { prepareSimulation, World } from "../src/explore/world.ts";

prepareSimulation();

/** The compiler demands a sample of each kind. `npm run lab -- explore` interrupts all scenarios. */
const SAMPLE: { [Kind in ScenarioKind]: [ScenarioName<Kind>, ...ScenarioName<Kind>[]] } = {
  recording: ["one counter", "fifo", "crashing message"],
  publishing: ["two sweepers", "two operators", "paused sweeper", "stopped event"],
  deadLetters: ["dead letters", "discarded", "continued job", "redriven on FIFO"],
  receipts: ["upgrade", "subscriber", "subscriber upgrade"],
  postgres: ["postgres", "postgres, sent again"],
  decisions: ["tickets in two consumers"],
  merging: ["sales around a ticket on FIFO"],
  results: [
    "generated number",
    "label",
    "email after once",
    "email after once, without a mail service",
  ],
  transactions: ["committed", "rolled back", "second attempt", "transactions on FIFO"],
  producers: ["several events"],
  timers: ["timer", "timer with Postgres", "two times for one id", "one time twice for one id"],
};
const interrupted = Object.values(SAMPLE).flat();

test.each(interrupted)(
  "every guarantee holds after any one crash or failed call: %s",
  async (name) => {
    const { found } = await searchAll(scenarios[name], 1, {});
    expect(found && (await shorten(found))).toBeUndefined();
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
    producer: true,
    consumer: true,
    subscriber: true,
    sweeper: true,
    jobs: true,
    import: true,
    migration: true,
    timers: true,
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
