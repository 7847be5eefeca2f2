import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { startLedger } from "@todoke/local/system/ledger";
import axe, { type Result } from "axe-core";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { heading, open, pauseClock, says, updatesTo, useBrowser } from "./visit.ts";

useBrowser();

const demoOf = (page: Page) => page.getByRole("region", { name: "Simulate a stuck notification" });
const statusOf = (page: Page) => demoOf(page).getByRole("status");
const start = (page: Page) => demoOf(page).getByRole("button").click();
const doneSteps = (page: Page) => statusOf(page).locator(".done > strong").allInnerTexts();

async function rowOf(eventId: string) {
  const Key = { event_id: { S: eventId } };
  const get = new GetItemCommand({ TableName: "ProcessedEvents", Key, ConsistentRead: true });
  return (await system.clients.dynamodb.send(get)).Item ?? {};
}

/** Starts the demo, and stops the page's time while the event is pending. @returns the event's id */
async function startUntilPending(page: Page): Promise<string> {
  await pauseClock(page);
  await start(page);
  await says(
    statusOf(page),
    /^SNS refuses .* The row stays pending It has no TTL.* Pending No TTL The sweeper republishes it/,
  );
  expect(await doneSteps(page)).toEqual(["SNS refuses", "The row stays pending"]);
  const eventId = await statusOf(page).getByRole("link").innerText();
  const row = await rowOf(eventId);
  expect(row.status).toEqual({ S: "pending" });
  expect(row).not.toHaveProperty("ttl");
  return eventId;
}

async function endReading(page: Page): Promise<void> {
  await page.clock.fastForward(5_000);
  await page.clock.resume();
}

async function expectRecovery(page: Page, eventId: string): Promise<void> {
  await endReading(page);
  await says(statusOf(page), /Pending No TTL.* Sent TTL .*\d.* Sent by sweeper/);
  expect(await doneSteps(page)).toHaveLength(3);
  expect(await rowOf(eventId)).toMatchObject({
    status: { S: "sent" },
    sent_by: { S: "sweeper" },
    ttl: { N: expect.any(String) },
  });
  const { causes } = await act("GET", "/overview");
  expect(causes.filter(({ severity }: { severity: string }) => severity !== "info")).toEqual([]);
}

/** Collects the outcomes of the consumer and the subscriber from now on. */
function watchOutcomes() {
  const lines: { outcome: string; event_id?: string }[] = [];
  onTestFinished(system.onOutcome((line) => lines.push(line)));
  return (wanted: string) =>
    lines.filter(({ outcome }) => outcome === wanted).map(({ event_id }) => event_id);
}

/** Presses "Create a stopped event" while events of the user are first in the queue. */
async function expectOnlyDemoEventStopped(): Promise<void> {
  const page = await open("/sandbox");
  await system.messaging.withShortPolls(system.consumer.pause());
  // More than a batch, and the batch of the Sandbox's event is the slowest.
  const ids = Array.from({ length: 30 }, (_, index) => `mine-${index}`);
  await send(ids.map((id) => order(id)));
  const slow = system.faults.add({
    operation: "TransactWriteItems",
    match: ({ body }) => body.includes("DEMO-"),
    fault: { kind: "delay", milliseconds: 500 },
  });
  onTestFinished(slow.remove);
  await page.getByRole("button", { name: "Create a stopped event" }).click();
  await expect.poll(() => system.messaging.inspect(system.messaging.events).ready).toBe(31);
  system.consumer.resume();
  await says(page.locator(".toast"), /^DEMO-\S+ is stopped/);
  await recorded(1, "parked");
  for (const id of ids)
    await expect.poll(() => rowOf(id)).toMatchObject({ sent_by: { S: "consumer" } });
}

describe("an app with demo events", () => {
  useSystem({ app: appWithMailer });

  test("on an empty overview, it is not the main button", async () => {
    const page = await open("/");
    await says(page.getByRole("main"), /No events yet.*Simulate a stuck notification/);
    expect(await page.locator("main .button-main").count()).toBe(0);
  });

  test("one click leaves one event pending among others, and the sweeper sends it", async () => {
    const idsWith = watchOutcomes();
    const page = await open("/");
    // A backlog, so that the refused notification shares its batch with others.
    await system.consumer.pause();
    await act("POST", "/sandbox/events", { count: 15, duplicate_share: 1 });
    const queued = () => system.messaging.inspect(system.messaging.events).ready;
    const backlog = queued();
    const [eventId] = await Promise.all([
      startUntilPending(page),
      expect.poll(queued).toBeGreaterThan(backlog).then(system.consumer.resume),
    ]);
    await recorded(15, "sent");
    expect(new Set(idsWith("left-pending"))).toEqual(new Set([eventId]));

    await system.sweeper.run();
    expect((await rowOf(eventId)).status).toEqual({ S: "pending" });

    await expectRecovery(page, eventId);
    expect((await act("GET", "/sandbox")).clock_ahead_seconds).toBeLessThanOrEqual(60);
    await expect.poll(() => idsWith("done").filter((id) => id === eventId)).toEqual([eventId]);
  });

  test("the running demo is accessible, fits a phone, and can be repeated", async () => {
    const page = await open("/", { width: 390 });
    await page.evaluate(axe.source);
    await start(page);
    await says(statusOf(page), "Pending No TTL");
    const check = `axe.run(".recovery").then((all) => all.violations)`;
    expect(await page.evaluate<Result[]>(check)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
    await says(statusOf(page), "Sent by sweeper");
    await expectRecovery(page, await startUntilPending(page));
  });

  test("the card of the stuck notification does not move the steps", async () => {
    const page = await open("/");
    await updatesTo(heading(page), "No problems.");
    await says(page.getByRole("main"), /30 days.*Recovered in the last hour \d/);
    const top = () => page.evaluate(`document.querySelector(".recovery").offsetTop`);
    const before = await top();
    const eventId = await startUntilPending(page);
    await expect.poll(async () => (await act("GET", "/overview")).causes).not.toEqual([]);
    await page.getByRole("button", { name: "Refresh" }).click();
    await says(page.getByRole("list", { name: "Problems" }), "1 not sent");
    expect(await top()).toBe(before);
    await expectRecovery(page, eventId);
  });

  test("a paused sweeper is named, before and during the demo, and the clock stays", async () => {
    const { clock_ahead_seconds } = await act("GET", "/sandbox");
    const page = await open("/");
    const eventId = await startUntilPending(page);
    await act("POST", "/sweeper/pause", { reason: "A test" });
    await endReading(page);
    await says(statusOf(page), /Pending No TTL .* Resume the sweeper first/);
    await start(page);
    await says(statusOf(page), /^Resume the sweeper first/);
    expect(await act("GET", "/sandbox")).toMatchObject({ clock_ahead_seconds });
    await act("POST", "/sweeper/resume", { reason: "A test" });
    await act("POST", "/sandbox/recover", { event_id: eventId });
  });

  test("a fault and a paused consumer are named", async () => {
    const page = await open("/");
    await act("PUT", "/sandbox", { sns_refuses: true });
    await start(page);
    await says(statusOf(page), /^Clear all faults/);
    await act("PUT", "/sandbox", { sns_refuses: false });
    await act("POST", "/consumer/pause", { reason: "A test" });
    await start(page);
    await says(statusOf(page), /^Resume the consumer/);
    // Lambda refuses a resume while it is still pausing.
    await expect.poll(async () => (await act("GET", "/overview")).consumer.state).toBe("paused");
    await act("POST", "/consumer/resume", { reason: "A test" });
  });

  test("if the consumer records nothing, the demo ends and says so", async () => {
    const page = await open("/");
    const rule = system.faults.add({
      operation: "TransactWriteItems",
      fault: { kind: "throttle" },
    });
    await start(page);
    await says(statusOf(page), "The consumer recorded no event");
    const idsWith = watchOutcomes();
    rule.remove();
    await expect.poll(() => idsWith("sent")).toHaveLength(1);
  });

  test("the sandbox stops its own event, and none of the user", async () => {
    await expectOnlyDemoEventStopped();
    // The later tests expect no problem.
    await system.reset();
  });

  test("if an operator sends the event first, the demo says so", async () => {
    const page = await open("/");
    const eventId = await startUntilPending(page);
    await act("POST", `/events/${eventId}/republish`, { reason: "A test" });
    await endReading(page);
    await says(statusOf(page), "Sent by operator");
  });

  test("closing the page leaves no fault, and the sweeper still sends the event", async () => {
    const page = await open("/");
    const eventId = await startUntilPending(page);
    await page.close();
    await send([order("after")]);
    await expect.poll(async () => (await rowOf("after")).sent_by).toEqual({ S: "consumer" });
    await act("POST", "/sandbox/clock", { seconds: 60 });
    await expect.poll(async () => (await rowOf(eventId)).sent_by).toEqual({ S: "sweeper" });
  });
});

describe("an app without demo events", () => {
  const { demo: _, ...app } = appWithMailer;
  useSystem({ app });

  test("it waits for an event, and then republishes the newest one", async () => {
    const ledger = startLedger(system);
    const idsWith = watchOutcomes();
    const page = await open("/");
    await says(heading(page), "No events yet.");
    await demoOf(page).waitFor({ state: "detached" });
    expect(await act("POST", "/sandbox/refuse", {})).toMatchObject({ obstacle: "no_event" });
    await send([order("older")]);
    await recorded(1, "sent");
    await send([order("100%-𠮷")]);
    await recorded(2, "sent");
    await updatesTo(demoOf(page), "Subscribers without receipts can get a copy");

    expect(await startUntilPending(page)).toBe("100%-𠮷");
    await expectRecovery(page, "100%-𠮷");
    await expect.poll(() => idsWith("skipped")).toEqual(["100%-𠮷"]);
    expect(idsWith("done").toSorted()).toEqual(["100%-𠮷", "older"]);
    expect(await ledger.close()).toMatchObject({
      recorded: 2,
      writtenTwice: 0,
      handledTwice: 0,
      pending: 0,
      lost: 0,
    });
    expect((await act("GET", "/activity")).items).toContainEqual(
      expect.objectContaining({ action: "event.republish", reason: "Recovery demo" }),
    );
  });

  test.each(["park", "events"])("POST /sandbox/%s says that there is no demo", async (path) => {
    const answer = act("POST", `/sandbox/${path}`, { count: 1 });
    await expect(answer).rejects.toThrow("This app has no demo events");
  });
});

describe("a FIFO app", () => {
  useSystem({ app: appWithMailer, fifo: true });

  test("the sweeper sends the event, although SQS redelivers what the consumer cannot publish", async () => {
    const page = await open("/");
    await expectRecovery(page, await startUntilPending(page));
  });

  test("the sandbox stops its own event, and none of the user", async () => {
    await expectOnlyDemoEventStopped();
  });
});
