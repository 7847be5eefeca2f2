import { stepsApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseFlags } from "../../src/commands/flags.ts";
import { runOnce } from "../../src/commands/once.ts";
import { toMessage } from "../../src/system/producer.ts";

async function start(fifo = false) {
  const problems: string[] = [];
  const onProblem = (problem: string) => void problems.push(problem);
  const { system, stop } = await startWhole({ app: stepsApp, fifo, concurrency: 1, onProblem });
  onTestFinished(stop);
  const progress: string[] = [];
  const once = (...steps: object[]) => {
    const messages = steps.map((data) => toMessage(JSON.stringify({ type: "step.made", data })));
    return runOnce(system, messages, parseFlags(["--once"], ""), (line) => progress.push(line));
  };
  return { system, once, problems, progress };
}

test.each([false, true])(
  "only a chain of more than 16 events is stopped (FIFO: %s)",
  async (fifo) => {
    const { once, problems } = await start(fifo);
    const summary = await once({ chain: "a" }, { chain: "b" }, { chain: "ends", last: 16 });
    expect(summary).toMatchObject({ recorded: 48, sentBySubscribers: 47, undelivered: 0, lost: 0 });
    expect(summary.deadLetters).toEqual({ too_many_receives: 2 });
    expect(problems).toEqual([
      expect.stringMatching(
        /^Stopped a chain .* the consumer 16 times, through the subscriber Stepper\./,
      ),
    ]);
  },
);

test("--once waits for a delayed event, and a moved clock ends the delay", async () => {
  const { system, once, progress } = await start();
  const now = performance.now.bind(performance);
  let ahead = 0;
  // Only `--once` measures its patience with this clock.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + ahead);
  onTestFinished(() => clock.mockRestore());
  const run = once({ chain: "a", last: 2, delaySeconds: 900 });
  await expect.poll(() => progress.at(-1)).toMatch(/the last delay ends in \d{3} s/);
  await expect.poll(() => system.subscribers.Stepper?.underWay).toBe(0);
  for (let move = 0; move < 10; move += 1) {
    const lines = progress.length;
    await expect.poll(() => progress.length).toBeGreaterThan(lines + 1);
    ahead += 10_000;
    system.moveClock(10);
  }
  expect(system.messaging.inspect(system.messaging.events).delayed).toBe(1);
  system.moveClock(800);
  expect(await run).toMatchObject({ recorded: 2, sentBySubscribers: 1, lost: 0 });
});
