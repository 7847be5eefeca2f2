import { toTimerItem } from "@todoke/core/inbox/timer";
import { remindersApp } from "@todoke/testing/app/app";
import { putRows } from "@todoke/testing/fill";
import { buildReminders } from "@todoke/testing/reminders";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { beforeEach, expect, test } from "vitest";
import { act, recorded, send, system, useSystem } from "./system.ts";
import { confirm, heading, type Looks, open, says, updatesTo, useBrowser } from "./visit.ts";

useSystem({ app: remindersApp });
useBrowser();
beforeEach(() => system.reset());

const NOTE = "<b>hanako@example.com</b>";
const main = (page: Page) => page.getByRole("main");

/** It is 12:10 in Tokyo on 20 May. */
async function setTimers(): Promise<void> {
  const soon = { id: "soon", at: Date.parse("2026-05-20T13:00:00+09:00") };
  const later = { id: "later", at: Date.parse("2026-06-20T09:00:00+09:00"), note: NOTE };
  await send([JSON.stringify(buildReminders("booking-1", later, soon))]);
  await recorded(1);
}

test("an open page Sweeper shows the next timers while there are any", async () => {
  const page = await open("/sweeper");
  await says(main(page), "Runs");
  const timers = page.getByRole("group", { name: "Timers" });
  expect(await timers.count()).toBe(0);

  await setTimers();
  await updatesTo(timers, /soon Scheduled 13:00:00 in \d+m reminder.due booking-1 later Scheduled/);
  await says(main(page), "2 in total");
  await act("POST", "/sandbox/clock", { seconds: 3_600 });
  await updatesTo(main(page), "1 in total");

  await timers.getByRole("link", { name: "booking-1" }).click();
  await says(heading(page), "booking-1");
  await says(timers, /soon Fired .* later Scheduled/);
  await page.getByText("Timer messages").click();
  await says(main(page), NOTE);
  expect(await timers.getByRole("link").allInnerTexts()).toEqual(["soon", "later"]);
  await recorded(2);
  await timers.getByRole("link", { name: "soon" }).click();
  await says(page.locator(".chain"), /booking-1 .* soon/);
});

test("the page Sweeper lists all timers, and filters them by id and by type", async () => {
  const at = Date.parse("2026-06-20T09:00:00+09:00");
  const reminders = Array.from({ length: 120 }, (_, index) => ({
    id: `invoice/C-${index}`,
    at: at + index * 60_000,
  }));
  const sets = [reminders.slice(0, 60), reminders.slice(60)];
  await send(sets.map((set, index) => JSON.stringify(buildReminders(`set-${index}`, ...set))));
  await recorded(2);
  const page = await open("/sweeper");
  const panel = page.getByRole("region", { name: "Timers" });
  const listed = () => panel.getByRole("rowheader").allInnerTexts();
  await says(panel, "120 in total");
  for (const count of [10, 110]) {
    await expect.poll(listed).toHaveLength(count);
    await panel.getByRole("button", { name: "Load more" }).click();
  }
  await says(panel, "End of list.");
  expect(await listed()).toEqual(reminders.map(({ id }) => id));

  await panel.getByLabel("Id begins with").fill(" invoice/C-119");
  await page.keyboard.press("Enter");
  await expect.poll(listed).toEqual(["invoice/C-119"]);
  await panel.getByLabel("Type").fill("other.type");
  await page.keyboard.press("Enter");
  await says(panel, "No waiting timer matches");
  await page.goto("/sweeper?type=reminder.due");
  await expect.poll(listed).toHaveLength(100);
});

test("search and the page of an id show a timer whose setting event has expired, until it fires", async () => {
  const at = Date.parse("2026-07-20T09:00:00+09:00");
  await send([
    JSON.stringify(buildReminders("started/C-7", { id: "invoice/C-7", at, note: NOTE })),
  ]);
  await recorded(1);
  await act("POST", "/sandbox/clock", { seconds: 40 * 86_400 });
  await recorded(0);
  const page = await open("/search?text=c-7");
  const timers = page.getByRole("group", { name: "Timers" });
  await timers.getByRole("link", { name: "invoice/C-7" }).click();
  await says(main(page), "A timer will send it.");
  await says(timers, /invoice\/C-7 Scheduled Jul 20.* reminder.due started\/C-7/);
  await page.getByText("Timer messages").click();
  await says(main(page), NOTE);
  await page.evaluate(axe.source);
  expect(await page.evaluate('axe.run("main").then((all) => all.violations)')).toEqual([]);
  await act("POST", "/sandbox/clock", { seconds: 30 * 86_400 });
  await updatesTo(main(page), "Sent by consumer");
});

test("the sandbox passes through 19 days, and the runs say which have sent timers", async () => {
  const everyMilliseconds = 3 * 86_400_000;
  const first = { id: "dunning", at: Date.parse("2001-01-01"), repeats: 2, everyMilliseconds };
  await send([JSON.stringify(buildReminders("set", first))]);
  await recorded(1);
  const page = await open("/sweeper");
  await says(main(page), /dunning\/2 Scheduled Jan 1, 2001 set for a past time/);
  await page.goto("/sandbox");
  await page.getByLabel("Days").fill("19");
  await page.getByRole("button", { name: "+ 19 days" }).click();
  await says(page.locator("body"), "The clock was advanced");
  await updatesTo(main(page), "19d ahead of this machine");
  await recorded(4);
  await page.goto("/sweeper");
  await says(main(page), /(Sent 1 timer\..*){3}/);
});

test("the overview and the page Sweeper show the timers that a deploy has broken", async () => {
  const timer = { eventId: "old", eventType: "trial.ended", group: "" };
  const due = {
    ...timer,
    dueAt: "2026-06-20T00:00:00.000Z",
    body: '{"type":"trial.ended","data":{}}',
  };
  const item = toTimerItem(due, { event_id: "set", event_type: "trial.started" });
  await putRows(system.clients.dynamodb, "ProcessedEvents", [item]);
  await act("POST", "/sandbox/clock", { seconds: 60 });
  await system.sweeper.idle();
  const page = await open("/");
  const card =
    /Waiting timers of trial.ended will become dead letters.*is not registered.*1 timer\. The first is due: Jun 20/;
  await says(main(page), card);
  await page.locator(".problems").getByRole("link").click();
  await says(page.getByRole("group", { name: "Timers" }), "old Scheduled");
  await says(main(page), card);
  expect(await page.getByLabel("Type").inputValue()).toBe("trial.ended");
});

test("late timers are a problem on the overview, and are marked on the page Sweeper", async () => {
  await setTimers();
  system.faults.add({
    operation: "SendMessageBatch",
    caller: "sweeper",
    fault: { kind: "refuse" },
  });
  for (const seconds of [3_600, 301]) {
    system.moveClock(seconds);
    await system.sweeper.run();
  }
  const page = await open("/");
  await says(main(page), "The sweeper's task “timers” keeps failing");
  await page.goto("/sweeper");
  await says(page.getByRole("group", { name: "Timers" }), /soon Late .* later Scheduled/);
  system.faults.clear();
});

test("after a long pause, the resume dialog warns of the order, and timers wait for the redrive", async () => {
  await setTimers();
  await act("POST", "/consumer/pause", { reason: "Maintenance" });
  await expect.poll(async () => (await act("GET", "/consumer")).state).toBe("paused");
  await send([JSON.stringify(buildReminders("booking-2"))]);
  system.moveClock(11 * 86_400);
  await system.sweeper.run();
  const page = await open("/");
  await page.getByRole("button", { name: "Resume the consumer" }).click();
  await says(page.getByRole("dialog"), /moved 1 message to dead letters.*newer events overtake/);
  await confirm(page, "Fixed", "Resume");
  await expect.poll(async () => (await act("GET", "/consumer")).state).toBe("running");
  await system.sweeper.run();
  await page.goto("/sweeper");
  await says(main(page), /Timers are waiting.*Redrive the group “Paused too long”/);
});

test("the overview, the page Sweeper and the setting event say that timers wait, and why", async () => {
  await setTimers();
  await act("POST", "/consumer/pause", { reason: "Maintenance" });
  await act("POST", "/sandbox/clock", { seconds: 3_600 });
  await system.sweeper.idle();
  const page = await open("/");
  for (const path of ["/", "/sweeper", "/events/booking-1"]) {
    await page.goto(path);
    await says(main(page), /Timers are waiting.*The consumer was paused/);
  }
  await says(main(page), "The first has been due since 13:00:00");
  await page.evaluate(axe.source);
  expect(await page.evaluate('axe.run("main").then((all) => all.violations)')).toEqual([]);

  await act("POST", "/consumer/resume", { reason: "Maintenance is over" });
  await system.sweeper.run();
  await page.goto("/sweeper");
  await says(main(page), "1 in total");
  expect(await main(page).innerText()).not.toContain("Timers are waiting");
});

test("an admin finds a timer by its payload, and gives it up", async () => {
  await setTimers();
  const page = await open("/personal-data");
  await page.getByLabel("Value", { exact: true }).fill("hanako@example.com");
  await page.keyboard.press("Enter");
  await says(main(page), "Search complete");
  await page.getByRole("checkbox", { name: "Timer later" }).check();
  await page.getByRole("button", { name: "Erase 1 item" }).click();
  await page.getByRole("checkbox", { name: /give up 1 unfinished/ }).check();
  await page.getByLabel(/To confirm, type/).fill("erase 1");
  await confirm(page, "Request 1042", "Erase 1 item");
  await says(page.locator("body"), "Erased 1 item.");
  await page.goto("/events/booking-1");
  await says(page.getByRole("group", { name: "Timers" }), "later Erased");
  await says(main(page), "Erased one of an event's timers");
});

test("a timer that fires while the dialog is open does not count as erased", async () => {
  await setTimers();
  const page = await open("/personal-data");
  await page.getByLabel("Value", { exact: true }).fill("soon");
  await page.keyboard.press("Enter");
  await says(main(page), "Search complete");
  await page.getByRole("checkbox", { name: "Timer soon" }).check();
  await page.getByRole("button", { name: "Erase 1 item" }).click();
  await page.getByRole("checkbox", { name: /give up 1 unfinished/ }).check();
  await page.getByLabel(/To confirm, type/).fill("erase 1");
  await act("POST", "/sandbox/clock", { seconds: 3_600 });
  await recorded(2);
  await confirm(page, "Request 1042", "Erase 1 item");
  await says(page.locator(".toast.tone-warn"), /^Erased 0 items\. Not erased: 1, .* has fired/);
});

test.for<Looks>([{ width: 1_440 }, { width: 390, theme: "dark", language: "ja" }])(
  "the timers fit, and axe finds nothing: %o",
  async (looks) => {
    await setTimers();
    for (const path of ["/sweeper", "/events/booking-1"]) {
      const page = await open(path, looks);
      await says(main(page), "reminder.due");
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(looks.width);
      await page.evaluate(axe.source);
      expect(await page.evaluate('axe.run("main").then((all) => all.violations)')).toEqual([]);
    }
  },
);

test("a long id does not squeeze the other columns", async () => {
  const at = Date.parse("2026-06-20T09:00:00+09:00");
  const id = "rsv_0f8fad5b_d9cb_469f_a165_70867728950e/2026-06-20T09:00:00.000+09:00";
  await send([JSON.stringify(buildReminders(`placed/${id}`, { id: `expired/${id}`, at }))]);
  await recorded(1);
  const page = await open("/sweeper", { width: 1_360 });
  const dueEvent = page.getByRole("group", { name: "Timers" }).getByRole("rowheader");
  expect((await dueEvent.boundingBox())?.width).toBeGreaterThan(250);
});
