import { queryOpsRows } from "@todoke/core/ops/store";
import { toOpsTable } from "@todoke/core/ops/table";
import { listRetryKinds } from "@todoke/core/retrying/rows";
import { giftsApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, onTestFinished, test, vi } from "vitest";
import { type App, defaultIdentity } from "../../src/base/app.ts";
import {
  buildConsumerRetries,
  buildSubscriberRetries,
  passTime,
} from "../../src/lambda/retries.ts";
import { sendMessages, toMessage } from "../../src/system/producer.ts";

/** As in `npm start`. */
const pauses = { quickRetries: true, redeliverySeconds: 1 };

test("a function gets the retries of a deploy, with the local pause", () => {
  const { Opener } = giftsApp.subscribers;
  const app: App = { ...giftsApp, subscribers: { Opener, Few: { ...Opener, maxAttempts: 3 } } };
  const all = (...given: Parameters<typeof buildConsumerRetries>) =>
    [
      buildConsumerRetries(...given),
      buildSubscriberRetries("Opener", ...given),
      buildSubscriberRetries("Few", ...given),
    ].map((policy) => Object.values(policy).join(" "));
  expect(all(app, pauses)).toEqual(["true 1 1000", "true 1 200", "false 1 3"]);
  const plain = ["false 1 1000", "false 1 200", "false 1 3"];
  expect(all({ ...app, quickRetries: false }, pauses)).toEqual(plain);
  // With --once, the functions also skip delays.
  expect(all(app, { ...pauses, quickRetries: false })).toEqual(plain.map((text) => `${text} true`));
  expect(all(app, { ...pauses, redeliverySeconds: undefined })).toEqual([
    "true 200 1000",
    "true 5420 200",
    "false 5420 3",
  ]);
});

test("the moved clock ends a pause of RetryAfter, and counts no quick retries for it", () => {
  const message = {
    receiptHandle: "",
    changedSeconds: () => 600,
    visibleAt: () => 0,
    shorten: vi.fn(),
    countReceives: vi.fn(),
  };
  passTime(message, 600, buildConsumerRetries(giftsApp, pauses));
  expect(message.shorten).toHaveBeenCalledWith(600_000);
  expect(message.countReceives).not.toHaveBeenCalled();
});

test("a quick pause is kept, the moved clock ends it, and later pauses are the local one", async () => {
  // The functions run in the app's region, and the ARNs of local queues have another.
  const identity = { ...defaultIdentity, region: "eu-central-1" };
  const app = { ...giftsApp, identity, subscribers: {} };
  const { system, stop } = await startWhole({ ...pauses, app });
  onTestFinished(stop);
  const { clients, messaging, consumer } = system;
  const receives: number[] = [];
  system.onOutcome(({ receive_count }) => receives.push(receive_count));
  /** In seconds: what SQS was told, and what the event's row says. */
  async function pauseAfter(receive: number) {
    await expect.poll(() => receives.at(-1), { interval: 10 }).toBeGreaterThanOrEqual(receive);
    await messaging.withShortPolls(consumer.pause());
    const ops = toOpsTable(clients.dynamodb, "Ops");
    const shards = await Promise.all(
      listRetryKinds("consumer").map((kind) => queryOpsRows(kind, ops)),
    );
    const [row] = shards.flatMap(({ rows }) => rows);
    const stated = (Date.parse(row?.next_at ?? "") - Date.parse(row?.last_at ?? "")) / 1_000;
    return { real: messaging.hiddenIn(messaging.events)[0]?.changedSeconds(), stated };
  }
  const move = (seconds: number) => {
    system.moveClock(seconds);
    consumer.resume();
  };

  const gift = { type: "gift.received", data: { id: "gift-1", season: "spring" } };
  await sendMessages(clients.sqs, messaging.events.url, [toMessage(JSON.stringify(gift))]);
  expect(await pauseAfter(1)).toEqual({ real: 2, stated: 2 });
  move(2);
  const second = await pauseAfter(2);
  expect(second.real).toBeGreaterThanOrEqual(4);
  expect(second.stated).toBe(second.real);

  system.moveClock(120);
  expect(messaging.inspect(messaging.events)).toMatchObject({ ready: 1, inflight: 0 });
  consumer.resume();
  const later = await pauseAfter(3);
  expect(receives.slice(0, 3)).toEqual([1, 2, 5]);
  expect(later.stated).toBeLessThanOrEqual(1);
});

test.each([
  ["is kept, also in an app without quick retries", true, 300],
  ["is replaced with --once", false, 1],
])("a pause of RetryAfter %s", async (_, quickRetries, seconds) => {
  const app = { ...giftsApp, subscribers: {}, quickRetries: false };
  const { system, stop } = await startWhole({ ...pauses, quickRetries, app });
  onTestFinished(stop);
  const { clients, messaging, consumer } = system;
  const failed = new Promise((resolve) => system.onOutcome(resolve));
  const price = { type: "price.changed", data: { id: "limited" } };
  await sendMessages(clients.sqs, messaging.events.url, [toMessage(JSON.stringify(price))]);
  await failed;
  await messaging.withShortPolls(consumer.pause());
  // A second may have passed, after which the message is no longer hidden.
  expect(messaging.hiddenIn(messaging.events)[0]?.changedSeconds() ?? 1).toBe(seconds);
});

test("with --once, the next delivery calls load() in spite of RetryAfter", async () => {
  const app = { ...giftsApp, subscribers: {} };
  const { system, stop } = await startWhole({ ...pauses, quickRetries: false, app });
  onTestFinished(stop);
  const reasons: unknown[] = [];
  system.onOutcome(({ why }) => reasons.push(why));
  const price = { type: "price.changed", data: { id: "limited" } };
  const { clients, messaging } = system;
  await sendMessages(clients.sqs, messaging.events.url, [toMessage(JSON.stringify(price))]);
  await expect.poll(() => reasons.slice(0, 2)).toEqual(["load_failed", "load_failed"]);
});

test("a moved clock does not give the message of a running function to another", async () => {
  const { system, stop } = await startWhole({ ...pauses, app: giftsApp });
  onTestFinished(stop);
  const { clients, messaging, subscribers } = system;
  const season = { type: "season.planned", data: { id: "spring", milliseconds: 60_000 } };
  await sendMessages(clients.sqs, messaging.events.url, [toMessage(JSON.stringify(season))]);
  await expect.poll(() => subscribers.Opener?.underWay).toBe(1);
  system.moveClock(86_400);
  const counts = Object.values(messaging.subscriberQueues).map(messaging.inspect);
  expect(counts).toMatchObject([{ ready: 0, inflight: 1 }]);
});
