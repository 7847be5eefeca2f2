import { log } from "@todoke/lambda/log";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Log, NOT_RUN, runTasks, type Task } from "./run-tasks.ts";

const logAsSweeper: Log = (...line) => log("sweeper", ...line);

// @ts-expect-error The compiler refuses an `after` that is not the name of a task.
({ name: "alerts", after: "alert", run: async () => {} }) satisfies Task<"alerts">;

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
  await runTasks(
    [
      // It would never end if the last task waited for it.
      task("slow", () => independent.promise.then(fail)),
      task("follower", () => "Half done", { after: "slow", logsAs: "not followed" }),
      task("independent", independent.resolve),
    ],
    () => 50_000,
    logAsSweeper,
  );
  expect(ended).toEqual(["independent", "slow", "follower"]);
  expect(write.mock.calls.map(([line]) => JSON.parse(String(line)))).toMatchObject([
    { level: "WARN", service: "sweeper", message: "slow", error: "RangeError: Too slow" },
    { message: "not followed", task: "follower", error: "Half done" },
  ]);
});

test("each task ends at its limit, and one that gets no turn has not failed", async () => {
  using _ = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const end = Date.now() + 48_000;
  const hang = () => new Promise(() => {});
  const running = runTasks(
    [
      { name: "hangs", run: hang },
      { name: "behind it", after: "hangs", run: async () => "It must not run" },
      { name: "short", limitSeconds: 15, hasOwnCause: true, run: hang },
      { name: "next", after: "short", hasOwnCause: true, run: async () => "Shown elsewhere" },
      { name: "not due", run: async () => NOT_RUN },
    ],
    () => end - Date.now(),
    logAsSweeper,
  );
  await vi.advanceTimersByTimeAsync(48_000);
  expect(Object.fromEntries(await running)).toEqual({
    hangs: { kind: "failed", error: "TimeoutError: The task did not end within 48 s" },
    "behind it": { kind: "not-run" },
    short: { kind: "failed", error: "TimeoutError: The task did not end within 15 s" },
    next: { kind: "done" },
    "not due": { kind: "not-run" },
  });
});
