import { errorText } from "@todoke/core/base/errors";
import { log } from "./log.ts";

/** Periodic work of the sweeper function, beside the sweep. The next run tries a failed task again. */
export interface Task<Name extends string = string> {
  readonly name: Name;
  /** The names of earlier tasks. This one starts when those have ended, also with an error. */
  readonly after?: NoInfer<Name> | readonly NoInfer<Name>[];
  /** The message of an error's log line. @default name */
  readonly logsAs?: string;
  /** It may throw. It may also return the text of an error that did not stop it. */
  run(): Promise<unknown>;
}

/** Lets the compiler check that each `after` is the name of one of these tasks. */
export const defineTasks = <Name extends string>(tasks: Task<Name>[]): Task[] => tasks;

/** Runs the tasks in parallel, and logs their errors. It never throws. */
export async function runTasks(tasks: readonly Task[]): Promise<void> {
  const running = new Map<string | undefined, Promise<void>>();
  for (const task of tasks) {
    const earlier = [task.after].flat().map((name) => running.get(name));
    running.set(task.name, runTask(task, Promise.all(earlier)));
  }
  await Promise.all(running.values());
}

async function runTask(task: Task, earlier: Promise<unknown>): Promise<void> {
  await earlier;
  const { name, logsAs = name } = task;
  const error = await Promise.resolve().then(task.run).catch(errorText);
  if (typeof error === "string") log("sweeper", "WARN", logsAs, { task: name, error });
}
