import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { stepsApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";
import { type App, defaultIdentity } from "../../src/base/app.ts";
import { parseFlags } from "../../src/commands/flags.ts";
import { runOnce } from "../../src/commands/once.ts";
import { toMessage } from "../../src/system/producer.ts";

const { Stepper } = stepsApp.subscribers;
const BOTH = ["Events", "Other"];
const twoComponents: App = {
  ...stepsApp,
  subscribers: { Stepper: { ...Stepper, linkedComponents: ["Other"] } },
  otherComponents: [
    {
      ...stepsApp,
      identity: { ...defaultIdentity, component: "Other" },
      subscribers: { Back: { ...Stepper, linkedComponents: ["Events"] } },
    },
  ],
};

async function start(fifo = false, app: App = stepsApp) {
  const problems: string[] = [];
  const onProblem = (problem: string) => void problems.push(problem);
  const { system, stop } = await startWhole({ app, fifo, concurrency: 1, onProblem });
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
    expect(summary.deadLetters).toEqual({ chain_too_long: 2 });
    expect(problems).toEqual([]);
  },
);

test("a loop between two components ends at its 17th event", async () => {
  const { once } = await start(false, twoComponents);
  const summary = await once({ chain: "a", components: BOTH });
  expect(summary).toMatchObject({ recorded: 16, deadLetters: { chain_too_long: 1 }, lost: 0 });
});

test("Lambda stops a loop in which some notifications have no room for the depth", async () => {
  const { once, problems } = await start();
  const attributes = Object.fromEntries([..."abcdefgh"].map((name) => [name, "1"]));
  const summary = await once({ chain: "a", attributes });
  expect(summary).toMatchObject({ recorded: 16, deadLetters: { too_many_receives: 1 }, lost: 0 });
  expect(problems).toContainEqual(
    expect.stringMatching(
      /^Stopped a chain .* the consumer 16 times, through the subscriber Stepper\./,
    ),
  );
});

test.each([
  ["one component", stepsApp, { last: 2 }],
  ["two components", twoComponents, { last: 3, components: BOTH }],
])("steady traffic with follow-ups is not stopped, in %s", async (_, app, step) => {
  const { system, problems } = await start(false, app);
  const delayed = () =>
    system.components.reduce((sum, { messaging: all }) => sum + all.inspect(all.events).delayed, 0);
  const running = () =>
    system.components
      .flatMap(({ consumer, subscribers }) => [consumer, ...Object.values(subscribers)])
      .some(({ underWay }) => underWay > 0);
  // All delays end together. So each new event shares its batch with the last event of an older chain.
  for (let round = 1; round <= 20 * (step.last - 1); round++) {
    const data = { ...step, chain: `c${round}`, delaySeconds: 900 };
    const MessageBody = JSON.stringify({ type: "step.made", data });
    const QueueUrl = system.messaging.events.url;
    await system.clients.sqs.send(
      new SendMessageCommand({ QueueUrl, MessageBody, DelaySeconds: 900 }),
    );
    system.moveClock(900);
    await expect
      .poll(() => [delayed(), running(), problems], { interval: 100 })
      .toEqual([Math.min(round, step.last - 1), false, []]);
  }
});

test("--once moves the clock to each delayed event in turn", async () => {
  const { system, once } = await start();
  const recorded: string[] = [];
  system.onOutcome(({ outcome, event_id = "" }) => outcome === "sent" && recorded.push(event_id));
  const summary = await once(
    { chain: "timeout", last: 2, delaySeconds: 900 },
    { chain: "payment", last: 3, delaySeconds: 300 },
  );
  expect(summary).toMatchObject({ recorded: 5, sentBySubscribers: 3, lost: 0 });
  expect(recorded.slice(2)).toEqual(["payment-2", "payment-3", "timeout-2"]);
  expect(system.clock.aheadMilliseconds).toBeGreaterThan(600_000);
  expect(system.clock.aheadMilliseconds).toBeLessThanOrEqual(900_000);
});

test("--once keeps the clock while an event is pending or a subscriber has work, and does not give up", async () => {
  const { system, once, progress } = await start();
  const now = performance.now.bind(performance);
  let ahead = 0;
  // Only `--once` measures its patience with this clock.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + ahead);
  onTestFinished(() => clock.mockRestore());
  async function passTime() {
    for (let move = 0; move < 7; move += 1) {
      const lines = progress.length;
      await expect.poll(() => progress.length).toBeGreaterThan(lines + 1);
      ahead += 10_000;
      system.moveClock(10);
    }
    expect(system.clock.aheadMilliseconds).toBe(ahead);
  }
  const MessageBody = JSON.stringify({ type: "step.made", data: { chain: "timeout", last: 1 } });
  const QueueUrl = system.messaging.events.url;
  await system.clients.sqs.send(
    new SendMessageCommand({ QueueUrl, MessageBody, DelaySeconds: 900 }),
  );
  await system.subscribers.Stepper?.pause();
  const outage = system.faults.add({ service: "sns", times: Infinity, fault: { kind: "refuse" } });
  const run = once({ chain: "payment", last: 1 });
  await expect
    .poll(() => progress.at(-1))
    .toMatch(/^1 messages in the queue, the next delay ends in \d{3} s/);
  await passTime();
  outage.remove();
  await system.sweeper.run();
  await passTime();
  system.subscribers.Stepper?.resume();
  expect(await run).toMatchObject({ recorded: 2, lost: 0 });
});
