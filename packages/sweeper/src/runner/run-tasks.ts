import { errorText } from "@todoke/core/base/errors";
import type { TimeLeft } from "@todoke/core/base/time";
import { runWithTimeout } from "@todoke/core/base/timeout";
import type { TaskResult } from "./failed-tasks.ts";

/** Writes one line to the function's log. */
export type Log = (level: "INFO" | "WARN", message: string, fields: object) => void;

/**
 * A task returns this if it was not due, or lacked its input. Such a run shows neither that the
 * task fails, nor that an earlier failure is over.
 */
export const NOT_RUN = Symbol("not run");

/** Periodic work of the sweeper function, beside the sweep. The next run tries a failed task again. */
export interface Task<Name extends string = string> {
  readonly name: Name;
  /** The names of earlier tasks. This one starts when those have ended, also with an error. */
  readonly after?: NoInfer<Name> | readonly NoInfer<Name>[];
  /** The message of an error's log line. @default name */
  readonly logsAs?: string;
  /** Set it if later tasks must get their turn. @default all the time that is left */
  readonly limitSeconds?: number;
  /**
   * Set it if the overview already shows the error that `run` returns, as a cause of its own. The
   * error is then logged, but the task does not count as failed, which would send a second alert.
   */
  readonly hasOwnCause?: true;
  /** May throw. May also return `NOT_RUN`, or the text of an error that did not stop the task. */
  run(): Promise<unknown>;
}

/** With less time, a task would fail only because an earlier one was slow. */
const LEAST_MILLISECONDS = 3_000;

/**
 * Runs the tasks in parallel, and logs their errors. It never throws, and ends when the time is over.
 * A task that hangs is not cancelled, so it must be safe beside its next run.
 */
export async function runTasks(
  tasks: readonly Task[],
  timeLeft: TimeLeft,
  log: Log,
): Promise<ReadonlyMap<string, TaskResult>> {
  const completionByName = new Map<string | undefined, Promise<unknown>>();
  const results = new Map<string, TaskResult>();
  for (const task of tasks) {
    const earlier = Promise.all([task.after].flat().map((name) => completionByName.get(name)));
    const run = async () => results.set(task.name, await runTask(task, timeLeft, log));
    completionByName.set(task.name, earlier.then(run));
  }
  await Promise.all(completionByName.values());
  return results;
}

async function runTask(task: Task, timeLeft: TimeLeft, log: Log): Promise<TaskResult> {
  if (timeLeft() < LEAST_MILLISECONDS) return { kind: "not-run" };
  const { name, logsAs = name, limitSeconds = Number.POSITIVE_INFINITY } = task;
  function fail(error: string): TaskResult {
    log("WARN", logsAs, { task: name, error });
    return { kind: "failed", error };
  }
  const milliseconds = Math.min(timeLeft(), limitSeconds * 1_000);
  const text = `The task did not end within ${Math.round(milliseconds / 1_000)} s`;
  try {
    const returned = await runWithTimeout(
      milliseconds,
      () => task.run(),
      () => {
        throw new DOMException(text, "TimeoutError");
      },
    );
    if (typeof returned !== "string") return { kind: returned === NOT_RUN ? "not-run" : "done" };
    const failure = fail(returned);
    return task.hasOwnCause ? { kind: "done" } : failure;
  } catch (error) {
    return fail(errorText(error));
  }
}
