import { isoTime } from "@todoke/core/base/time";
import {
  buildFailure,
  buildSentRow,
  buildStoppedRow,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import type { Page } from "playwright-core";
import { beforeEach, expect, test } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { confirm, open, pauseClock, says, textOf, updatesTo, useBrowser } from "./visit.ts";

// Pages that are open before the data changes. No test reloads one.

useSystem();
useBrowser();
beforeEach(() => system.reset());

const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));
const tabs = (page: Page) => page.getByRole("navigation", { name: "States" });
const currentRows = (page: Page) => page.locator("tbody tr:not(.gone)");
const offer = (page: Page) => page.locator(".fresh button");
const selectionBar = (page: Page) => page.getByRole("group", { name: "Selection" });
const refresh = (page: Page) =>
  page.getByRole("button", { name: "Refresh" }).dispatchEvent("click");

const putStopped = (ids: string[]) =>
  putRows(system.clients.dynamodb, "ProcessedEvents", ids.map(buildStoppedRow));

/** Submits the open dialog. @returns the job that it has started */
async function submitJob(page: Page, submit: RegExp) {
  const request = page.waitForRequest(
    (one) => one.url().endsWith("/jobs") && one.method() === "POST",
  );
  await confirm(page, "It is fixed", submit);
  return (await request).postDataJSON();
}

test("through two outages and their recovery, each open list agrees with its count", async () => {
  const paths = {
    Recorded: "/events",
    Pending: "/events?state=pending",
    Overdue: "/events?state=stale",
    Stopped: "/events?state=parked",
    Sent: "/events?state=sent",
    "Dead letters": "/dead-letters",
  };
  type Tab = keyof typeof paths;
  const pages = new Map<string, Page>();
  for (const [name, path] of Object.entries(paths)) pages.set(name, await open(path));

  /** Lets each page poll, and takes what it offers. */
  async function agree(counts: Partial<Record<Tab, number>>): Promise<void> {
    for (const [name, page] of pages) {
      const count = counts[name as Tab] ?? 0;
      await expect
        .poll(async () => {
          await page.clock.fastForward(20_000);
          await page.evaluate(`document.querySelector(".fresh button")?.click()`);
          const tab = await textOf(tabs(page).locator("[aria-current=page]"));
          const rows = await page.locator("tbody tr").count();
          return `${tab}: ${rows} rows, ${await currentRows(page).count()} current`;
        })
        .toBe(`${name} ${count}: ${count} rows, ${count} current`);
    }
    const expected = (["Overdue", "Pending", "Sent", "Stopped"] as const).flatMap((state) =>
      many(counts[state] ?? 0, () => state),
    );
    // Recorded has the same count before and after a job, so its last poll can be from before.
    const all = pages.get("Recorded") ?? expect.unreachable();
    await expect
      .poll(async () => {
        await all.clock.fastForward(20_000);
        return (await all.locator("tbody .cell-state").allInnerTexts()).toSorted();
      })
      .toEqual(expected);
  }
  let orders = 0;
  async function sendOrders(count: number): Promise<void> {
    await send(many(count, () => order(`order-${++orders}`)));
    await expect
      .poll(async () => (await act("GET", `/events/order-${orders}`)).event)
      .toBeDefined();
  }

  for (const outage of [0, 1]) {
    const Sent = 13 * outage;
    await act("PUT", "/sandbox", { sns_refuses: true });
    await sendOrders(4);
    await putStopped([`stopped-${outage}-a`]);
    await send([order(`invalid-${outage}-a`, { currency: "yen" })]);
    await recorded(4, "on_time");
    await agree({ Recorded: Sent + 5, Pending: 4, Stopped: 1, Sent, "Dead letters": 1 });

    system.moveClock(240);
    await sendOrders(3);
    await putStopped([`stopped-${outage}-b`, `stopped-${outage}-c`]);
    await send([order(`invalid-${outage}-b`, { currency: "yen" })]);
    await recorded(3, "on_time");
    system.moveClock(240);
    await agree({ Recorded: Sent + 10, Overdue: 7, Stopped: 3, Sent, "Dead letters": 2 });

    // These are sent at once, so the recovered events join Sent below them.
    await act("PUT", "/sandbox", { sns_refuses: false });
    await sendOrders(3);
    await agree({ Recorded: Sent + 13, Overdue: 7, Stopped: 3, Sent: Sent + 3, "Dead letters": 2 });

    await system.sweeper.run();
    const letters = { reason: "schema_failed" };
    await act("POST", "/jobs", { action: "dead_letters.discard", letters, reason: "Invalid" });
    const stopped = pages.get("Stopped") ?? expect.unreachable();
    await stopped.getByLabel("Select all loaded events").check();
    await stopped.getByRole("button", { name: "Send again …" }).click();
    const { events } = await submitJob(stopped, /^Send/);
    expect(events.event_ids.toSorted()).toEqual(
      ["a", "b", "c"].map((end) => `stopped-${outage}-${end}`),
    );
    await agree({ Recorded: Sent + 13, Sent: Sent + 13 });
  }
});

test("an action gets the rows that look selected, and none that has left the list", async () => {
  await putStopped(["a", "b", "c", "d"]);
  const page = await open("/events?state=parked");
  await page.getByLabel("Select a", { exact: true }).check();
  await page.getByLabel("Select b", { exact: true }).check();
  await act("POST", "/events/a/republish", { reason: "By a colleague" });
  await refresh(page);
  await says(page.locator("tr.gone"), "Out of date a ");
  await says(selectionBar(page), /^1 selected/);

  await page.getByLabel("Select all loaded events").check();
  await says(selectionBar(page), /^3 selected/);
  expect(await page.locator("tbody :checked").count()).toBe(3);
  await page.getByRole("button", { name: "Send again …" }).click();
  const { events } = await submitJob(page, /^Send/);
  expect(events.event_ids.toSorted()).toEqual(["b", "c", "d"]);
});

test("a list that has grown does not claim to end, and offers to select all that match", async () => {
  await putStopped(["a", "b", "c", "d"]);
  const page = await open("/events?state=parked");
  await says(page.locator(".list-foot"), "End of list");
  await putStopped(["e", "f", "g"]);
  await updatesTo(offer(page), "3 new – show");
  await says(page.locator(".list-foot"), "The list has new rows");
  await page.getByLabel("Select all loaded events").check();
  await page.getByRole("button", { name: "Select all 7 that match" }).click();
  await offer(page).click();
  await expect.poll(() => page.locator("tbody :checked").count()).toBe(7);
  await page.getByRole("button", { name: "Send again …" }).click();
  expect(await submitJob(page, /^Send/)).toMatchObject({
    events: { state: "parked" },
    confirmed: { count: 7 },
  });
});

test("a list that has not been polled for a minute says so", async () => {
  await putStopped(["a", "b"]);
  const page = await open("/events?state=parked");
  await page.getByLabel("Select a", { exact: true }).check();
  await act("POST", "/events/a/republish", { reason: "By a colleague" });
  await page.clock.fastForward(70_000);
  await says(offer(page), /^As of 12:\d\d\S* – update$/);
  await offer(page).click();
  await says(offer(page), "1 out of date");
  expect(await selectionBar(page).count()).toBe(0);
});

test("far down in a list, a job does not hide the heading or the button", async () => {
  await putStopped(many(60, (index) => `stopped-${index}`));
  const page = await open("/events?state=parked");
  for (const id of ["stopped-7", "stopped-8"])
    await page.getByLabel(`Select ${id}`, { exact: true }).check();
  await page.getByRole("button", { name: "Send again …" }).click();
  await confirm(page, "It is fixed", /^Send/);
  await says(offer(page), "2 out of date");
  await page.evaluate("scrollTo(0, 1500)");
  const jobs =
    (await page.getByRole("list", { name: "Jobs" }).boundingBox()) ?? expect.unreachable();
  for (const part of [offer(page), page.locator("thead")]) {
    await expect
      .poll(async () => (await part.boundingBox())?.y)
      .toBeGreaterThan(jobs.y + jobs.height - 1);
  }
});

test("Back restores the rows and their selection, and a link does not", async () => {
  await putStopped(["a", "b"]);
  const page = await open("/events?state=parked");
  await page.getByLabel("Select a", { exact: true }).check();
  await page.getByRole("link", { name: "b", exact: true }).click();
  await says(page.getByRole("main"), "Timeline");
  await page.route("**/api/v1/events?*", () => {});
  await page.goBack();
  await says(selectionBar(page), /^1 selected/);
  expect(await currentRows(page).count()).toBe(2);

  await tabs(page).getByRole("link", { name: "Sent" }).click();
  await tabs(page).getByRole("link", { name: "Stopped" }).click();
  await says(tabs(page).locator("[aria-current=page]"), "Stopped");
  expect([await currentRows(page).count(), await selectionBar(page).count()]).toEqual([0, 0]);
});

test("rows that new ones push off the loaded pages stay in place, and stay current", async () => {
  const { dynamodb } = system.clients;
  const earlier = isoTime(Date.now() - 3_600_000);
  await putRows(dynamodb, "ProcessedEvents", [
    { ...buildStoppedRow("first"), recorded_at: earlier },
  ]);
  const events = await open("/events");
  await says(currentRows(events), /^Stopped first /);
  await putRows(
    dynamodb,
    "ProcessedEvents",
    many(150, (index) => buildSentRow(`new-${index}`)),
  );
  await act("POST", "/events/first/republish", { reason: "By a colleague" });
  await updatesTo(currentRows(events), /^Sent first /);
  await says(offer(events), "100+ new – show");

  const letters = (name: string, count: number, at: number) =>
    many(count, (index) => ({ ...buildFailure(`${name}-${index}`), at: at + index }));
  const old = letters("old", 60, Date.now() - 60_000);
  await putFailures(dynamodb, old);
  const page = await open("/dead-letters");
  await page.getByRole("button", { name: "Load more" }).click();
  await page.getByLabel("Select old-0", { exact: true }).check();
  await page.getByLabel("Select old-1", { exact: true }).check();
  await pauseClock(page);
  await putFailures(dynamodb, letters("new", 150, Date.now()));
  const message_ids = [old[0]?.id];
  await act("POST", "/jobs", {
    action: "dead_letters.discard",
    letters: { message_ids },
    reason: "Invalid",
  });
  await refresh(page);
  await says(offer(page), "1 out of date");
  expect(await currentRows(page).count()).toBe(59);
  await page.clock.resume();
  await selectionBar(page).getByRole("button", { name: "Redrive 1" }).click();
  expect((await submitJob(page, /^Redrive/)).letters).toEqual({ message_ids: [old[1]?.id] });
});
