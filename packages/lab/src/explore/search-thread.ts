// A worker thread of the explorer. `command.ts` posts one search at a time to it, and it posts the
// result back.
import { parentPort } from "node:worker_threads";
import { type ScenarioName, scenarios } from "./scenarios.ts";
import {
  type Counterexample,
  type SearchResult,
  searchAll,
  searchRandomly,
  shorten,
} from "./search.ts";
import { prepareSimulation } from "./world.ts";

/**
 * One search. `until` is its deadline in epoch milliseconds. `surprises` is the most that a history
 * may have.
 */
export type Task = { readonly until: number } & (
  | { readonly scenario: ScenarioName; readonly surprises: number }
  | { readonly seed: number; readonly histories: number }
);

export interface TaskResult extends Omit<SearchResult, "found"> {
  readonly broken: Counterexample | undefined;
}

prepareSimulation();
parentPort?.on("message", async (task: Task) => {
  const options = { isOver: () => Date.now() > task.until };
  const result =
    "scenario" in task
      ? await searchAll(scenarios[task.scenario], task.surprises, options)
      : await searchRandomly(task.seed, task.histories, options);
  const { found, ...counts } = result;
  parentPort?.postMessage({
    ...counts,
    broken: found && (await shorten(found)),
  } satisfies TaskResult);
});
