import { remindersApp } from "@todoke/testing/app/app";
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
  expect(await timers.getByRole("link").allInnerTexts()).toEqual(["soon"]);
  await recorded(2);
  await timers.getByRole("link", { name: "soon" }).click();
  await says(page.locator(".chain"), /booking-1 .* soon/);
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
