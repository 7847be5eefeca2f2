// Saves which of the sweeper's tasks fail. Each run can be another process, so the table Ops
// remembers since when a task has been failing.
import { isDeepStrictEqual } from "node:util";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { type FailedTask, readSweeperState, saveFailedTasks } from "@todoke/core/ops/sweeper-state";
import type { OperationsContext } from "@todoke/operations/base/context";

export type TaskResult =
  { readonly kind: "done" | "not-run" } | { readonly kind: "failed"; readonly error: string };

/**
 * A task that has not run keeps its state. If no task fails, this is one read.
 *
 * @param results of all tasks, by name
 * @returns the tasks that have failed when they last ran
 * @throws the error of DynamoDB
 */
export async function saveTaskResults(
  results: ReadonlyMap<string, TaskResult>,
  abortSignal: AbortSignal,
  context: OperationsContext,
): Promise<FailedTask[]> {
  const before = (await readSweeperState(context, { abortSignal }))?.failed_tasks ?? {};
  const now = isoTime(context.clock());
  const failed_tasks: Record<string, FailedTask> = {};
  for (const [name, result] of results) {
    const previous = before[name];
    if (result.kind === "not-run" && previous) failed_tasks[name] = previous;
    if (result.kind !== "failed") continue;
    const error = printable(result.error, 400);
    failed_tasks[name] = { since: previous?.since ?? now, failed_at: now, error };
  }
  if (!isDeepStrictEqual(before, failed_tasks)) {
    await saveFailedTasks(failed_tasks, context, { abortSignal });
  }
  return Object.values(failed_tasks);
}
