// What all pages share: the search box, dialogs, errors, toasts, and the head and the bar on a phone.
import { buildFailure, buildSentRow, putFailures, putRows } from "@todoke/testing/fill";
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { act, appWithMailer, system, useSystem } from "./system.ts";
import {
  confirm,
  heading,
  open,
  pauseClock,
  says,
  textOf,
  updatesTo,
  useBrowser,
} from "./visit.ts";

useSystem({ app: appWithMailer });
useBrowser();
beforeAll(() => putRows(system.clients.dynamodb, "ProcessedEvents", [buildSentRow("sent-1")]));

async function boxOf(element: Locator) {
  const box = await element.boundingBox();
  if (box === null) throw new Error("The element is not visible.");
  return box;
}

test("the search box has the text of the search page, and is empty on other pages", async () => {
  const page = await open("/system");
  const box = page.getByRole("searchbox");
  const holds = (text: string) => expect.poll(() => box.inputValue()).toBe(text);
  await box.fill("注文 & 7");
  await box.press("Enter");
  await says(heading(page), "Search");
  await holds("注文 & 7");
  await page.reload();
  await holds("注文 & 7");
  await page.getByRole("link", { name: "Activity" }).click();
  await holds("");
  await page.goBack();
  await holds("注文 & 7");

  // The next search replaces the text. An exact id opens its event.
  await page.keyboard.press("/");
  await page.keyboard.type("sent-1");
  await holds("sent-1");
  await page.keyboard.press("Enter");
  await says(heading(page), "sent-1");
  await holds("");
});

test("an error shows the API's code as code, and other backticks unchanged", async () => {
  const page = await open("/system");
  const unchanged = ["An odd ` mark", "No a`b and c`d", 'Unknown key: "a `b` c"', "`one` and `"];
  const json = {
    title: "",
    status: 400,
    code: "invalid_request",
    detail: "This component's `subscribe` has made no subscriber.",
    issues: [
      { path: "`key`", message: "Needs `from`." },
      ...unchanged.map((message) => ({ path: "id", message })),
    ],
  };
  await page.route("**/api/v1/activity*", (route) =>
    route.fulfill({ status: 400, contentType: "application/problem+json", json }),
  );
  await page.getByRole("link", { name: "Activity" }).click();
  const alert = page.getByRole("alert");
  await says(alert, "This component's subscribe has made no subscriber. `key`: Needs from.");
  expect(await alert.locator("code").allTextContents()).toEqual(["subscribe", "from"]);
  expect(await textOf(alert)).toContain(unchanged.map((text) => `id: ${text}`).join(" "));
});

test.for(["Control", "Meta"])("%s+Enter submits a dialog, unless it is blocked", async (key) => {
  const failure = buildFailure(`by-${key}`);
  await putFailures(system.clients.dynamodb, [failure]);
  const page = await open(`/dead-letters/${failure.id}`);
  const reasons: unknown[] = [];
  page.on("request", (request) => {
    if (request.method() === "POST") reasons.push(request.postDataJSON().reason);
  });
  await page.getByRole("button", { name: "Discard" }).click();
  const dialog = page.getByRole("dialog");
  const reason = dialog.getByLabel("Reason");
  await reason.fill("Without the phrase");
  await reason.press(`${key}+Enter`);

  await dialog.getByLabel("type exactly").fill("discard");
  await reason.fill("While an IME composes");
  await reason.dispatchEvent("keydown", { key: "Enter", ctrlKey: true, isComposing: true });
  await reason.fill("While it asks whether to close");
  await reason.press("Escape");
  await reason.press(`${key}+Enter`);
  await dialog.getByRole("button", { name: "Keep writing" }).click();

  await reason.fill("By keyboard");
  await reason.press(`${key}+Enter`);
  await dialog.waitFor({ state: "detached" });
  expect(reasons).toEqual(["By keyboard"]);
});

/** Runs in the page. Lists the buttons that the toasts overlap. */
const COVERED = `{
  const toasts = document.querySelector(".toasts").getBoundingClientRect();
  [...document.querySelectorAll(":is(button, .button):not(.toasts *)")]
    .filter((button) => {
      const { left, right, top, bottom } = button.getBoundingClientRect();
      return left < toasts.right && right > toasts.left && top < toasts.bottom && bottom > toasts.top;
    })
    .map((button) => button.textContent);
}`;

async function expectToastInView(page: Page): Promise<void> {
  await expect.poll(() => page.evaluate(COVERED)).toEqual([]);
  const [toast, main] = [await boxOf(page.locator(".toast")), await boxOf(page.getByRole("main"))];
  expect(toast.width).toBeGreaterThan(400);
  expect(toast.x + toast.width / 2).toBeCloseTo(main.x + main.width / 2, -1);
  expect(toast.y).toBeGreaterThan(0);
  expect(toast.y + toast.height).toBeLessThan(768);
}

test.for([1_440, 1_024])("a toast is wide, central and off the buttons: %i", async (width) => {
  await act("POST", "/sweeper/pause", { reason: "The subscriber moves" });
  const page = await open("/sweeper", { width });
  await page.getByRole("button", { name: "Resume" }).click();
  // The toast stays while the clock stands still.
  await pauseClock(page);
  await confirm(page, "It has moved", "Resume");
  await says(page.locator(".toast"), "The sweeper has resumed.");
  await expectToastInView(page);
  expect((await boxOf(page.locator(".toast"))).y).toBeLessThan(200);
  // The Sandbox has buttons all over the page.
  await page.getByRole("link", { name: "Sandbox" }).click();
  await page.getByRole("button", { name: "Create a stopped event" }).waitFor();
  for (const top of [0, 100, 200, 300]) {
    await page.evaluate(`scrollTo(0, ${top})`);
    await expectToastInView(page);
  }
});

test("on a phone, More is marked on its pages, and has their most urgent badge", async () => {
  const page = await open("/types", { width: 390 });
  const current = page.locator(".side nav [aria-current]:not([aria-current=false]):visible");
  await says(current, "Types");
  for (const path of ["/sweeper", "/activity", "/system", "/sandbox", "/personal-data"]) {
    await page.goto(path);
    await says(current, /^More/);
  }

  const overview = await act("GET", "/overview");
  const badge = page.getByRole("button", { name: /^More/ }).locator(".badge");
  const showCause = async (code: string) => {
    const json = { ...overview, causes: [{ code, severity: "critical" }] };
    await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
    await page.goto("/types");
    await page.locator(".side nav .badge-critical:visible").waitFor();
  };
  await showCause("dead_letters");
  expect(await badge.count()).toBe(0);
  await showCause("task_failing");
  await says(badge, "needs attention");
});

test.for([
  { language: "en", name: "Export CSV" },
  { language: "ja", name: "CSV" },
] as const)("on a phone, the export is beside the heading: $language", async (looks) => {
  const page = await open("/system", { ...looks, width: 390 });
  for (const path of ["/types", "/subscribers", "/activity"]) {
    await page.goto(path);
    const head = page.locator(".page-head");
    const button = await boxOf(head.getByRole("button", { name: looks.name }));
    const live = await boxOf(head.locator(".live"));
    expect(button.y + button.height / 2, path).toBeCloseTo(live.y + live.height / 2, 0);
    expect((await boxOf(head)).height, path).toBeLessThan(70);
  }
});

test("a place and a tab stay marked at each of their addresses", async () => {
  const page = await open("/types");
  const marked = () => page.locator("[aria-current=page]:not(tbody *)");
  await page.locator(".side").getByRole("link", { name: "Events" }).click();
  await says(marked(), /^Events Recorded[^A-Za-z]*$/);
  await page.getByLabel("Type", { exact: true }).fill("order.placed");
  await page.keyboard.press("Enter");
  await page.waitForURL(/event_type/);
  await says(marked(), /^Events Recorded[^A-Za-z]*$/);
  await page.locator(".counts").getByRole("link", { name: "Dead letters" }).click();
  await says(marked(), /^Events Dead letters[^A-Za-z]*$/);
});

test("an id is decoded once, also with a percent sign or a slash", async () => {
  const id = "100%/a%2Fb 注文";
  for (const path of ["/events", "/dead-letters"]) {
    const page = await open(`${path}/${encodeURIComponent(id)}`);
    expect(await textOf(heading(page))).toBe(id);
  }
});

test("suggestions that arrive late keep the typed text", async () => {
  const page = await open("/events");
  const typed = Promise.withResolvers<void>();
  await page.route("**/api/v1/event-types*", async (route) => {
    await typed.promise;
    await route.fulfill({ json: { event_types: ["order.placed"] } });
  });
  const field = page.locator(".list-type input");
  await field.fill("order.pl");
  typed.resolve();
  await page.locator("datalist option").waitFor({ state: "attached" });
  expect(await field.inputValue()).toBe("order.pl");
});

test("a slider follows the pointer before it is released", async () => {
  const page = await open("/sandbox");
  const slider = page.getByRole("slider").first();
  await slider.hover();
  await page.mouse.down();
  await expect.poll(() => slider.getAttribute("aria-valuetext")).toBe("50%");
  expect(await slider.inputValue()).toBe("0.5");
});

test("a cause of a newer API leaves the navigation usable", async () => {
  const page = await open("/types");
  const causes = ["from_a_newer_api", "dead_letters"].map((code) => ({
    code,
    severity: "critical",
  }));
  const json = { ...(await act("GET", "/overview")), causes };
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await updatesTo(page.locator(".side nav"), "needs attention");
});

test("a rendering error outside the page is shown, and does not freeze the dashboard", async () => {
  const page = await open("/types");
  // The page logs the error, which would fail this file.
  await page.evaluate("console.error = () => {}");
  const json = { ...(await act("GET", "/overview")), causes: null };
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await updatesTo(page.getByRole("main"), "This page has failed");
  await page.unrouteAll();
  await updatesTo(page.locator(".side"), "Overview");
});
