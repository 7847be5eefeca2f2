import { setTimeout as wait } from "node:timers/promises";
import { appFile, giftsApp, app as ordersApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";
import type { App } from "../../src/base/app.ts";
import { parseFlags } from "../../src/commands/flags.ts";
import { runOnce } from "../../src/commands/once.ts";
import { formatSummary } from "../../src/commands/summary.ts";
import { pass } from "../../src/faults/gateway.ts";
import { createJsonResponse } from "../../src/faults/wire.ts";
import { toMessage } from "../../src/system/producer.ts";
import { testDirectory } from "./command.ts";

async function start(app: App = giftsApp, { fifo = false } = {}) {
  const { system, stop } = await startWhole({ app, fifo, concurrency: 1 });
  onTestFinished(stop);
  const now = performance.now.bind(performance);
  // Only `--once` measures its patience with this clock.
  const time = { ahead: 0 };
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + time.ahead);
  onTestFinished(() => clock.mockRestore());
  const once = (...events: (readonly [type: string, data: object])[]) => {
    const messages = events.map(([type, data]) => toMessage(JSON.stringify({ type, data })));
    return runOnce(system, messages, parseFlags(["--once"], "npm start"), () => {});
  };
  return { system, time, once };
}

const gift = (id: string) => ["gift.received", { id, season: "spring" }] as const;

test("an event waits for one that a slow subscriber sends, and none of them is lost", async () => {
  const { system, time, once } = await start();
  const slow = ["season.planned", { id: "spring", milliseconds: 2_000 }] as const;
  const run = once(gift("gift-1"), gift("gift-2"), slow);
  await expect.poll(() => system.subscribers.Opener?.underWay, { interval: 20 }).toBe(1);
  // Its timeout is 15 minutes.
  await wait(300);
  time.ahead += 14 * 60_000;
  const first = await run;
  expect(first).toMatchObject({
    sent: 3,
    sentBySubscribers: 1,
    redriven: 0,
    recorded: 4,
    writtenTwice: 0,
    announced: 1,
    withoutNotification: 3,
    undelivered: 0,
    lost: 0,
  });
  expect(formatSummary(first, "", "")).toMatch(
    /3 recorded without a notification.*written once, and published if it has a notification\.\n$/s,
  );

  expect(await once(gift("gift-1"))).toMatchObject({ recorded: 0, skipped: 1, lost: 0 });
  system.clock.advance(31 * 86_400_000);
  expect(await system.expire()).toBeGreaterThanOrEqual(4);
  expect(await once(gift("gift-1"))).toMatchObject({ recorded: 0, skipped: 1, lost: 0 });

  // DynamoDB seems to record the event, and does not.
  system.gateway.onCall(({ operation }) =>
    operation === "TransactWriteItems"
      ? { kind: "answer", answer: createJsonResponse(200, {}) }
      : pass,
  );
  expect(await once(gift("gift-3"))).toMatchObject({ withoutNotification: 0, lost: 1 });
});

test("what still waits or fails at the end is named, with the app's own text", async () => {
  const { system, time, once } = await start();
  const failing = new Set<string | undefined>();
  system.onOutcome(({ outcome, event_id }) => outcome === "given-back" && failing.add(event_id));
  const hurry = setInterval(() => {
    if (failing.size === 3) time.ahead += 1_000;
  }, 50);
  onTestFinished(() => clearInterval(hurry));
  const run = once(
    gift("gift-1"),
    ["price.changed", { id: "price-1" }],
    ["season.planned", { id: "cancelled" }],
  );
  const lines = await run.catch((error: Error) => error.message.split("\n"));
  expect(lines).toEqual([
    "NotYet still holds back 1 event:",
    expect.stringMatching(/^ {2}gift.received gift-1: The season does not exist/),
    "Send what they wait for.",
    "The definition keeps failing for 1 event:",
    expect.stringMatching(/^ {2}price.changed price-1: .*The price API answered 503/),
    "Fix it, or what it calls.",
    "The queue keeps 2 messages for the next run; --fresh starts empty.",
    expect.stringMatching(/^The subscriber Opener keeps retrying 1 notification.*The season is …/),
  ]);
  expect(time.ahead, "a subscriber that fails at once is not slow").toBeLessThan(5 * 60_000);
});

test("on FIFO, the advice says that an event cannot wait for a later one of its group", async () => {
  const { system, time, once } = await start(giftsApp, { fifo: true });
  let isWaiting = false;
  system.onOutcome(({ outcome }) => (isWaiting ||= outcome === "given-back"));
  const hurry = setInterval(() => {
    if (isWaiting) time.ahead += 1_000;
  }, 50);
  onTestFinished(() => clearInterval(hurry));
  await expect(once(gift("gift-1"), ["season.planned", { id: "spring" }])).rejects.toThrow(
    "On FIFO it must come first, because the input is one message group.",
  );
});

test("a notification on which a subscriber used up its attempts is reported", async () => {
  const Opener = { ...giftsApp.subscribers.Opener, maxAttempts: 1 };
  const { once } = await start({ ...giftsApp, subscribers: { Opener } });
  const summary = await once(["season.planned", { id: "cancelled" }]);
  expect(summary).toMatchObject({ announced: 1, handled: 0, undelivered: 1, lost: 0 });
  expect(formatSummary(summary, "", "")).toContain("did not handle every notification");
});

test("the summary counts the undelivered notifications whose rows are committed, also after a kill", async () => {
  const folder = await testDirectory();
  const picky = (name: string) => ({
    module: appFile("picky.ts"),
    export: name,
    environment: { FOLDER: folder },
  });
  const subscribers = { Mailer: { ...picky("mailer"), maxAttempts: 1 } };
  const { system } = await start({ ...ordersApp, consumer: picky("consumer"), subscribers });
  const run = (id: string) => {
    const message = toMessage(JSON.stringify({ id, name: "Yamada" }));
    return runOnce(system, [message], parseFlags(["--once"], "npm start"), () => {});
  };
  const killed = await run("mailer exits after once");
  expect(killed).toMatchObject({ undelivered: 1, undeliveredWithRows: 1 });
  expect(formatSummary(killed, "", "")).toContain("; 1 with rows that are or may be committed");
  const early = await run("mailer gives up");
  expect([early.undelivered, early.undeliveredWithRows]).toEqual([1, undefined]);
});
