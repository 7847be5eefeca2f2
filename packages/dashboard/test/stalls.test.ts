import { ListSubscriptionsByTopicCommand, UnsubscribeCommand } from "@aws-sdk/client-sns";
import { isSubscriber } from "@todoke/local/lambda/functions";
import { countQueuedMessages, useFaultyApp } from "@todoke/testing/app/faulty-app";
import type { Page } from "playwright-core";
import { afterEach, expect, test, vi } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { open, textOf, unfoldProblems, updatesTo, useBrowser, verdict } from "./visit.ts";

// Faults that report no error, and errors that are no problem. The clock skips the timeouts.

const { app, setFault, sendOrders, nextEventId } = useFaultyApp();
useSystem({ app, onProblem() {} });
useBrowser();
afterEach(() => system.faults.clear());

const problems = (page: Page) => page.getByRole("list", { name: "Problems" });
const healthy = /^No problems\.$/;

const drained = (name: "consumer" | "mailer") =>
  vi.waitFor(() => expect(countQueuedMessages(system, name)).toBe(0), {
    timeout: 60_000,
    interval: 200,
  });

/** Lets the function's timeout pass between two samples, and the minute that SQS's counts can be late. */
async function passTimeout(): Promise<void> {
  await act("GET", "/overview");
  system.clock.advance(95_000);
}

test("a subscriber whose module throws is stalled, until it has finished something", async () => {
  await sendOrders(system, 1);
  await drained("consumer");
  await drained("mailer");
  const page = await open("/");
  await updatesTo(verdict(page), healthy);
  await setFault(system, "mailer", "throws at its start");
  await sendOrders(system, 30);
  await drained("consumer");
  await passTimeout();
  await updatesTo(verdict(page), "Action needed. Mailer is stalled");
  await updatesTo(
    problems(page),
    /Nothing was finished since \d\d:.*30 notifications wait in its queue/,
  );
  await setFault(system, "mailer", "");
  await drained("mailer");
  await updatesTo(verdict(page), healthy);
});

test("conflicts of a subscriber are no problem, neither while they last nor afterwards", async () => {
  await setFault(system, "mailer", "writes");
  const fault = { kind: "transaction-conflict" } as const;
  const conflicts = system.faults.add({
    operation: "TransactWriteItems",
    caller: isSubscriber,
    fault,
  });
  const failed = new Promise((resolve) =>
    system.onOutcome(({ outcome }) => outcome === "given-back" && resolve(outcome)),
  );
  // The time passes before the attempt. Its row would not outlast it, and the silence would be a stall.
  await system.subscribers.Mailer?.pause();
  await sendOrders(system, 1);
  await drained("consumer");
  await passTimeout();
  system.subscribers.Mailer?.resume();
  await failed;
  const retrying = async () => (await act("GET", "/retrying")).items;
  await expect.poll(retrying).toMatchObject([{ reason: "transaction_conflict" }]);
  const page = await open("/");
  await updatesTo(verdict(page), /\w\.$/);
  expect(await textOf(verdict(page))).toMatch(healthy);
  conflicts.remove();
  await drained("mailer");
  expect((await act("GET", "/overview")).causes).toEqual([]);
});

test("one failing notification is retried, and is over when its retry succeeds", async () => {
  await setFault(system, "mailer", `throws on ${nextEventId()}`);
  await sendOrders(system, 5);
  const page = await open("/");
  await updatesTo(
    problems(page),
    /Retrying.*RangeError: The address is invalid.*1 notification waits/,
  );
  await passTimeout();
  await page.reload();
  await updatesTo(verdict(page), /Mailer/);
  expect(await textOf(verdict(page))).toMatch(/^No action needed yet\. Mailer /);

  await setFault(system, "mailer", "");
  await drained("mailer");
  // A waiting message must not bring the old failure back.
  await system.subscribers.Mailer?.pause();
  await sendOrders(system, 1);
  await drained("consumer");
  await updatesTo(verdict(page), healthy);
  system.subscribers.Mailer?.resume();
  await drained("mailer");
});

test("an outage of SNS comes before dead letters, and invalid JSON is not blamed on a deploy", async () => {
  await system.sweeper.run();
  system.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: () => true },
  });
  await send(["{half", '{"number":"x"}']);
  await sendOrders(system, 2);
  const page = await open("/");
  await updatesTo(problems(page), /1 message failed.*SNS has refused/);
  await updatesTo(verdict(page), /^Action needed\. 1 /);
  await unfoldProblems(page);
  const cards = await problems(page).getByRole("listitem").allInnerTexts();
  expect(cards.at(-1)).toContain("SNS has refused");
  expect(cards.find((card) => card.includes("not JSON"))).not.toContain("deploy of");
  system.faults.clear();
  system.clock.advance(61_000);
  await system.sweeper.run();
  await drained("mailer");
});

test("a consumer that exits in notify() is stalled, although crashes become dead letters", async () => {
  await system.sweeper.run();
  const page = await open("/");
  await setFault(system, "consumer", "exits");
  await sendOrders(system, 107);
  await passTimeout();
  await updatesTo(verdict(page), /^Action needed\. The consumer is stalled/);
  await updatesTo(problems(page), /\d+ messages wait in the queue\. The function probably crashes/);
  await setFault(system, "consumer", "");
  await drained("consumer");
  await updatesTo(problems(page), /^(?!.*stalled)/);
});

test("after a resume, the consumer has time to start before it counts as stalled", async () => {
  await act("POST", "/consumer/pause", { reason: "Wrong totals" });
  await expect.poll(async () => (await act("GET", "/consumer")).state).toBe("paused");
  await sendOrders(system, 30);
  await passTimeout();
  // As Lambda, which reports the mapping as enabled before it delivers.
  const resume = vi.spyOn(system.consumer, "resume").mockImplementation(() => {});
  await act("POST", "/consumer/resume", { reason: "Fixed" });
  const page = await open("/");
  await updatesTo(problems(page), /Recovers by itself The consumer is being resumed/);
  system.clock.advance(91_000);
  await updatesTo(verdict(page), /^Action needed\. The consumer is stalled/);
  resume.mockRestore();
  system.consumer.resume();
  await drained("consumer");
});

test("a subscriber whose subscription was deleted is named", async () => {
  const { clients, messaging } = system;
  const list = new ListSubscriptionsByTopicCommand({ TopicArn: messaging.topicArn });
  const { Subscriptions = [] } = await clients.sns.send(list);
  const { SubscriptionArn } =
    Subscriptions.find(({ Endpoint }) => Endpoint?.endsWith("Mailer")) ?? {};
  await clients.sns.send(new UnsubscribeCommand({ SubscriptionArn }));
  await updatesTo(verdict(await open("/")), /^Action needed\. Mailer has lost its subscription/);
});
