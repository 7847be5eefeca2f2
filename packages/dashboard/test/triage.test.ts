import { buildSentRow, putRows } from "@todoke/testing/fill";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { confirm, heading, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

test("an order is found by the beginning of its id and republished, and keeps its history", async () => {
  await send([order("order-77")]);
  await recorded(1, "sent");
  const page = await open("/system");
  await page.keyboard.press("/");
  await page.keyboard.type("order-7");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "order-77" }).click();
  const timeline = page.getByRole("region", { name: "Timeline" });
  await says(timeline, /Recorded.*Sent by consumer/);
  await says(page.getByRole("region", { name: "Business rows" }), /Orders order-77/);

  await page.keyboard.press("r");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Reason").fill("The subscriber lost it");
  const submit = dialog.getByRole("button", { name: "Send again" });
  expect(await submit.getAttribute("aria-disabled")).toBe("true");
  await dialog.getByRole("checkbox").check();
  await submit.click();
  await says(
    timeline,
    /Sent by consumer.*Sent again to all local: The subscriber lost it.*Sent by operator/,
  );
});

// Before the tests with many events, which would all have to be deleted.
test("an expired event shows when it was recorded, and its manual actions", async () => {
  await act("POST", "/sandbox/clock", { seconds: 31 * 86_400 });
  const page = await open("/events/order-77");
  const main = page.getByRole("main");
  await says(main, /Expired.*The details of this event have expired.*Recorded.*Sent again to all/);
  expect(await textOf(main)).not.toContain("wrote no business rows");
});

test("the list works by keyboard, and going back returns to the same row", async () => {
  await act("PUT", "/sandbox", { sns_refuses: true });
  await send(Array.from({ length: 150 }, (_, index) => order(`waits-${index}`)));
  await recorded(150, "pending");
  const page = await open("/events?state=pending");
  const rows = page.locator("tbody tr");
  await expect.poll(() => rows.count()).toBe(100);
  await page.keyboard.type("j".repeat(95));
  // The next page loads automatically.
  await expect.poll(() => rows.count()).toBe(150);
  await page.keyboard.type("j".repeat(25));
  const focused = page.locator(":focus");
  const id = await textOf(focused);
  const { y: place } = (await focused.boundingBox()) ?? {};
  await page.keyboard.press("Enter");
  await says(heading(page), id);

  await page.goBack();
  await expect.poll(() => textOf(focused)).toBe(id);
  expect((await focused.boundingBox())?.y).toBeCloseTo(place ?? 0, -1);
  expect(page.url()).toMatch(/\/events\?state=pending$/);

  await page.keyboard.press("x");
  await page.keyboard.press("r");
  await page.keyboard.type("SNS is back");
  await page.keyboard.press("Escape");
  await says(page.getByRole("alert"), "You have unsent text.");
  await act("PUT", "/sandbox", { sns_refuses: false });
});

test("rows do not move while they are read", async () => {
  const page = await open("/events");
  const first = page.locator("tbody tr").first();
  await says(first, "waits");
  const id = await textOf(first.locator("a"));
  await send([order("newcomer-1"), order("newcomer-2")]);
  await recorded(152);
  // One poll is enough.
  await page.clock.fastForward(5_000);
  await says(page.getByRole("status"), "2 new – show");
  expect(await textOf(first.locator("a"))).toBe(id);
  await page.getByRole("button", { name: "2 new – show" }).click();
  await says(first, /newcomer/);
});

test("an id shows its invisible characters, and an event without business rows expires too", async () => {
  const upload = (key: string) =>
    JSON.stringify({
      Records: [
        {
          eventSource: "aws:s3",
          eventName: "ObjectCreated:Put",
          eventVersion: "2.1",
          s3: { bucket: { name: "documents" }, object: { key, sequencer: "1" } },
        },
      ],
    });
  await send([upload("in\u200bvoice.pdf"), upload("invoice.pdf")]);
  await recorded(154);
  const page = await open(`/events/${encodeURIComponent("in\u200bvoice.pdf#1")}`);
  await says(heading(page), "inU+200Bvoice.pdf#1");
  await says(page.getByRole("region", { name: "TTL" }), /Expires.*The receipt stays/);
  await says(page.getByRole("region", { name: "Business rows" }), "wrote no business rows");
});

const stateOf = async (id: string) => (await act("GET", `/events/${id}`)).event.state;

test("the sandbox sends pasted messages, and an invalid one becomes a dead letter", async () => {
  const page = await open("/sandbox");
  const messages = page.getByRole("textbox", { name: "Messages" });
  await messages.fill(JSON.stringify(JSON.parse(order("pasted")), undefined, 2));
  await page.getByRole("button", { name: "Send 1 message" }).click();
  await expect.poll(() => stateOf("pasted")).toBe("sent");
  await messages.fill(`${order("of-two")}\n{ "orderId": "of-tw\n`);
  await page.getByRole("button", { name: "Send 2 messages" }).click();
  await expect.poll(() => stateOf("of-two")).toBe("sent");
  await updatesTo(page.getByRole("navigation", { name: "States" }), "Dead letters 1 ");
  await page.getByRole("link", { name: "Dead letters" }).click();
  await updatesTo(page.getByRole("main"), "Not JSON");
});

test("an operator restarts retries for a stopped event", async () => {
  const page = await open("/sandbox");
  await page.getByRole("button", { name: "Create a stopped event" }).click();
  const toasts = page.getByRole("region", { name: "Results of actions" });
  await says(toasts, /DEMO-\S+ is stopped/);
  await page.getByRole("link", { name: "Stopped" }).click();
  await page.getByRole("row", { name: "Stopped" }).getByRole("link").click();
  await page.getByRole("button", { name: "Restart retries …" }).click();
  await confirm(page, "The topic was fixed", "Restart retries");
  await system.sweeper.run();
  const timeline = page.getByRole("region", { name: "Timeline" });
  await says(
    timeline,
    /Stopped 1 attempt.*Restarted retries local: The topic was fixed.*Sent by sweeper/,
  );
});

test("a republished row stays in the list and no longer says Stopped", async () => {
  await act("POST", "/sandbox/park", {});
  await act("POST", "/sandbox/park", {});
  const page = await open("/events?state=parked");
  const row = page.locator("tbody tr").nth(1);
  await says(row, "Stopped");
  await row.getByRole("checkbox").check();
  await page.getByRole("button", { name: "Send again …" }).click();
  await confirm(page, "The topic was fixed", "Send again");
  await says(row.locator(".cell-state"), /^Out of date$/);
});

describe("personal data", () => {
  beforeAll(() => system.reset());

  const EMAIL = "hanako@example.com";
  const hers = (id: string, change: object = {}) => order(id, { customerId: EMAIL, ...change });

  test("an admin erases what was confirmed, and a pending notification only with consent", async () => {
    // More than one request takes.
    const rows = Array.from({ length: 26 }, (_, index) => buildSentRow(`sent-${index}`, EMAIL));
    await putRows(system.clients.dynamodb, "ProcessedEvents", rows);
    await act("PUT", "/sandbox", { sns_refuses: true });
    await send([hers("waits"), hers("wrong", { currency: "yen" })]);
    await recorded(1, "pending");
    await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 1, 60_000);

    const page = await open("/system");
    const urls: string[] = [];
    page.on("request", (request) => urls.push(request.url()));
    const [main, dialog] = [page.getByRole("main"), page.getByRole("dialog")];
    await page.getByRole("link", { name: "Personal data" }).click();
    await page.getByLabel("Value", { exact: true }).fill(EMAIL);
    await page.keyboard.press("Enter");
    await says(main, /Search complete.*28 in total/);
    await page.getByRole("button", { name: "Select 26 finished" }).click();
    await page.getByRole("button", { name: "Erase 26 items" }).click();
    const submit = dialog.getByRole("button", { name: /^Erase/ });
    await dialog.getByLabel("Reason").fill("Request 1042");
    expect(await submit.isDisabled()).toBe(true);
    await dialog.getByLabel("type exactly").fill("erase 26");
    // A colleague makes one of them pending after it was confirmed as finished.
    await act("POST", "/events/sent-3/republish", { reason: "Lost somewhere", force: true });
    await submit.click();
    await says(page.locator("body"), "Erased 25 items. Not erased: 1");
    await says(main, /Search complete.*3 in total/);

    for (const box of await main.getByRole("checkbox").all()) await box.check();
    await page.getByRole("button", { name: "Erase 3 items" }).click();
    await dialog.getByLabel("Reason").fill("Request 1042");
    await dialog.getByLabel("type exactly").fill("erase 3");
    expect(await submit.isDisabled()).toBe(true);
    await dialog.getByLabel("Also give up 3 unfinished items").check();
    await submit.click();
    await says(main, "The value was not found");
    expect([...urls, page.url()].join()).not.toContain("hanako");

    await page.goto("/events/waits");
    await says(main, "The content was erased");
    expect(await textOf(main)).not.toContain("Send again");
    await page.goto("/activity");
    const entry = main.getByRole("listitem").filter({ hasText: "Erased a dead letter's content" });
    await entry.getByRole("link").click();
    await says(main, /The content was erased.*Erased by local “Request 1042”/);
  });
});
