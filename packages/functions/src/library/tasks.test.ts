import { expect, test, vi } from "vitest";
import { defineTasks, runTasks, type Task } from "./tasks.ts";

// @ts-expect-error The compiler refuses an `after` that no task has as its name.
defineTasks([{ name: "alerts", after: "alert", run: async () => {} }]);

test("a task waits only for the one that it names, and each error is logged", async () => {
  using write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const ended: string[] = [];
  const independent = Promise.withResolvers<void>();
  const task = (name: string, run: () => unknown, more: Partial<Task> = {}): Task => ({
    name,
    async run() {
      try {
        return (await run()) as undefined;
      } finally {
        ended.push(name);
      }
    },
    ...more,
  });
  const fail = () => Promise.reject(new RangeError("Too slow"));
  await runTasks([
    // It would never end if the last task waited for it.
    task("slow", () => independent.promise.then(fail)),
    task("follower", () => "Half done", { after: "slow", logsAs: "not followed" }),
    task("independent", independent.resolve),
  ]);
  expect(ended).toEqual(["independent", "slow", "follower"]);
  expect(write.mock.calls.map(([line]) => JSON.parse(String(line)))).toMatchObject([
    { level: "WARN", service: "sweeper", message: "slow", error: "RangeError: Too slow" },
    { message: "not followed", task: "follower", error: "Half done" },
  ]);
});
