import { markedReceipt } from "@todoke/core/inbox/receipt";
import { buildSentRow, buildUndelivered, putFailures, putRows } from "@todoke/testing/fill";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { exportCsv, heading, open, pauseClock, says, textOf, useBrowser } from "./visit.ts";

useSystem({ app: appWithMailer });
useBrowser();

async function search(page: Page, text: string) {
  await page.getByRole("searchbox").fill(text);
  await page.keyboard.press("Enter");
  return page.getByRole("main");
}

test("an order that still waits in the queue is not called missing, and 214 messages wait", async () => {
  await system.consumer.pause();
  await send(Array.from({ length: 214 }, () => order("10532")));
  const page = await open("/system");
  const main = await search(page, "order 10532");
  await says(main, /No match in what could be.*Not searched 214 messages in the event queue/);
  expect(await textOf(main)).not.toContain("Nothing was found");

  system.consumer.resume();
  await recorded(1, "sent");
  await page.getByRole("button", { name: "Refresh" }).click();
  await says(page.getByRole("region", { name: "Events" }), /1 in total.*Sent 10532/);
  await search(page, "10532");
  await says(heading(page), "10532");
});

test("a viewer is told that bodies were not searched, and sees the stage on a phone", async () => {
  const page = await open("/system", { width: 390 });
  const me = await act("GET", "/me");
  await page.route("**/api/v1/me", (route) => route.fulfill({ json: { ...me, role: "viewer" } }));
  const found = { ...(await act("GET", "/search?text=20999")), waiting: 3 };
  await page.route("**/api/v1/search?*", (route) => route.fulfill({ json: found }));
  await page.reload();
  await says(page.getByRole("banner"), "Stage: local");
  const main = await search(page, "order 20999");
  await says(main, /Searched the ids.*Ask an operator.*viewers search only ids.*3 messages/);
  expect(await textOf(main)).not.toContain("Nothing was found");
});

test("a dead letter is found while a colleague has the dead letters open", async () => {
  await send([order("10600", { customerId: "K-0815", currency: "yen" })]);
  const colleague = await open("/dead-letters");
  await says(colleague.getByRole("main"), "10600");
  const page = await open("/system");
  for (const text of ["#10600", "customer K-0815"]) {
    const [main] = await Promise.all([
      search(page, text),
      colleague.reload(),
      act("POST", "/dead-letters/look", {}),
    ]);
    await says(main, new RegExp(`${text}.*need their whole id.*1 in total.*10600`));
  }
  await says(colleague.getByRole("main"), "10600");
});

test("the timeline follows an event to its subscriber", async () => {
  const page = await open("/events/10532");
  const timeline = page.getByRole("region", { name: "Timeline" });
  await says(timeline, /Queued in SQS.*Recorded.*Sent by.*Mailer handled it.*Expires/);

  await send([order("bounces-1")]);
  await recorded(2, "sent");
  const deliveries = async () => (await act("GET", "/events/bounces-1/deliveries")).items;
  await expect.poll(deliveries).toMatchObject([{ subscriber: "Mailer", state: "failed" }]);
  await system.subscribers.Mailer?.pause();
  await putFailures(system.clients.dynamodb, [buildUndelivered("bounces-1")]);
  await page.goto("/events/bounces-1");
  await says(timeline, /Undelivered to Mailer.*The mailbox is full/);
  await page.getByRole("link", { name: "Open the undelivered notification" }).click();
  await page.waitForURL(/dead-letters\/.+/);
});

// Before the tests with many events, which would all have to be deleted.
test("a search for an expired event says when it was recorded", async () => {
  const { recorded_at } = (await act("GET", "/events/10532")).event;
  const time = new Date(recorded_at).toLocaleTimeString("en-GB", { timeZone: "Asia/Tokyo" });
  await act("POST", "/sandbox/clock", { seconds: 35 * 86_400 });
  const main = await search(await open("/system"), "#10532");
  await says(main, new RegExp(`10532 was recorded on .*${time}.* Its details have expired`));
});

test("an id that was marked as applied does not look recorded or expired", async () => {
  await putRows(system.clients.dynamodb, "ProcessedEvents", [
    markedReceipt("old-7", "2026-05-20T03:00:00.000Z"),
  ]);
  const main = await search(await open("/system"), "old-7");
  await says(main, /old-7 was marked as applied on .*2026/);
  await main.getByRole("link", { name: "old-7" }).click();
  await says(main, /Marked as applied.*another program has applied.*Marked as applied/);
  expect(await textOf(main)).not.toMatch(/Expired|Recorded|subscriber/);
});

test("first hits appear before the search ends, and it continues after an error", async () => {
  const now = system.clock.now();
  // One shard, so that 450 rows need several steps.
  const rows = Array.from({ length: 450 }, (_, index) => ({
    ...buildSentRow(`00${index}`, index % 100 === 0 ? "K-4711" : "C-1", now - index * 1_000),
    shard: "03",
  }));
  await putRows(system.clients.dynamodb, "ProcessedEvents", rows);
  const page = await open("/system");
  // After a failed request, the page would repeat the whole search by itself.
  await pauseClock(page);
  const laterSteps = /search\/events.*cursor/;
  await page.route(laterSteps, (route) => route.abort());
  const main = await search(page, "K-4711");
  await says(
    main,
    /not finished. Searched so far: 3\d events.*1\+ in total.*Sent 000.*The remaining events/,
  );
  await page.getByRole("progressbar").waitFor();
  await page.unroute(laterSteps);
  await page.getByRole("alert").getByRole("button", { name: "Try again" }).click();
  await says(main, /Searched 450 events.* 5 in total/);
  expect(await textOf(main)).not.toContain("Not searched");
  await page.clock.resume();
  expect(await exportCsv(page)).toHaveLength(6);
});

test("a list has an exact total, and its export has every row as text", async () => {
  await send([order("=1+1"), order("注文-1")]);
  await recorded(452);
  const page = await open("/events?event_type=order.placed");
  await says(page.getByRole("main"), "452 events");
  const [header, ...ids] = (await exportCsv(page)).map((line) => line.split(",")[0]);
  expect(header).toBe('\uFEFF"event_id"');
  expect([ids.length, new Set(ids).size]).toEqual([452, 452]);
  expect(ids).toEqual(expect.arrayContaining([`"'=1+1"`, `"'00449"`, '"注文-1"']));

  await act("POST", "/sweeper/run", { reason: "@channel 確認" });
  await page.goto("/activity");
  await says(page.getByRole("main"), "1 in total");
  expect((await exportCsv(page))[1]).toContain(`"sweeper.run","local","'@channel 確認"`);
  await page.goto("/sweeper");
  await says(page.getByRole("main"), "manual");
  expect((await exportCsv(page)).join()).toContain('"operator"');
});
