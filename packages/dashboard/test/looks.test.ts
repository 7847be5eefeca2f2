import { awsPauses } from "@todoke/testing/app/whole";
import { buildUndelivered, putFailures } from "@todoke/testing/fill";
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, test, vi } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { open, says, updatesTo, useBrowser } from "./visit.ts";

// Each state has one name and one colour. The tests compare what the browser has painted.

useSystem({ app: appWithMailer, ...awsPauses, onProblem() {} });
useBrowser();

const until = (isDone: () => unknown) => vi.waitUntil(isDone, 60_000);
const MARKUP = "<img src=x onerror=alert(1)>";
let deadLetterId: string;
let stoppedId: string;

async function sendStuck(id: string): Promise<void> {
  await act("PUT", "/sandbox", { sns_refuses: true });
  await send([order(id)]);
  await until(async () =>
    (await act("GET", `/events?state=pending`)).items.some(
      ({ event_id }: { event_id: string }) => event_id === id,
    ),
  );
  await until(() => system.consumer.underWay === 0);
  await act("PUT", "/sandbox", { sns_refuses: false });
}

beforeAll(async () => {
  await sendStuck("recovered");
  await act("POST", "/sandbox/clock", { seconds: 120 });
  await send([
    order("quick"),
    order("bounces-1"),
    order("bounces-2"),
    order("wrong", { currency: MARKUP }),
  ]);
  await recorded(4, "sent");
  for (const id of ["recovered", "quick"])
    await until(
      async () => (await act("GET", `/events/${id}/deliveries`)).items[0].state === "handled",
    );
  await until(async () => (await act("GET", "/dead-letters/list")).total === 1);
  deadLetterId = (await act("GET", "/dead-letters/list")).items[0].message_id;
  stoppedId = (await act("POST", "/sandbox/park", {})).event_id;
  await sendStuck("overdue");
  system.moveClock(90);
  await putFailures(system.clients.dynamodb, [buildUndelivered("bounces-2")]);
});

async function paintOf(element: Locator, property = "color"): Promise<string> {
  await element.first().waitFor();
  const read = `(element) => getComputedStyle(element).getPropertyValue("${property}")`;
  // The tests have no types for the browser's globals.
  return element.first().evaluate(new Function(`return ${read}`)());
}

const pill = (page: Page, name: string) =>
  page.locator("main .pill").filter({ hasText: new RegExp(`^${name}$`) });
const count = (page: Page, name: string) =>
  page
    .getByRole("main")
    .getByRole("link", { name: new RegExp(`^${name} [1-9]`) })
    .locator("strong");
const stepMark = (page: Page, hasText: string) =>
  page.locator(".step", { hasText }).locator(".step-mark");
const swatch = (page: Page, hasText: string) =>
  page.locator(".legend-item", { hasText }).locator(".swatch");

async function visit(page: Page, path: string): Promise<Page> {
  await page.goto(path);
  return page;
}

test.for([
  { name: "Retrying", plural: "Retrying", list: "/retrying", inTypes: "/retrying" },
  { name: "Dead letter", plural: "Dead letters", list: "/dead-letters", inTypes: "/dead-letters" },
  {
    name: "Undelivered",
    plural: "Undelivered",
    list: "/dead-letters?kind=undelivered",
    inTypes: "kind=undelivered",
  },
  { name: "Overdue", plural: "Overdue", list: "/events?state=stale" },
  { name: "Stopped", plural: "Stopped", list: "/events?state=parked" },
])("$name has one colour in its rows, its tab, the overview and Types", async (state) => {
  const page = await open(state.list);
  const colour = await paintOf(pill(page, state.name));
  expect(await paintOf(count(page, state.plural))).toBe(colour);
  expect(await paintOf(count(await visit(page, "/"), state.plural))).toBe(colour);
  if (state.inTypes === undefined) return;
  await page.goto("/types");
  expect(await paintOf(page.locator(`.type-row a[href*="${state.inTypes}"] .pill`))).toBe(colour);
});

test("a dead letter looks the same on its page and in the chart", async () => {
  const page = await open("/dead-letters");
  const colour = await paintOf(pill(page, "Dead letter"));
  await page.goto(`/dead-letters/${deadLetterId}`);
  expect(await paintOf(pill(page, "Dead letter"))).toBe(colour);
  await page.goto("/");
  await updatesTo(page.locator(".legend"), "Dead letters 1");
  expect(await paintOf(swatch(page, "Dead letters"), "box-shadow")).toContain(colour);
});

test("Sent has one colour, also beside an undelivered notification and in the chart", async () => {
  const page = await open("/events/quick");
  const colour = await paintOf(pill(page, "Sent"));
  await page.goto("/events/bounces-2");
  const undelivered = await paintOf(pill(page, "Undelivered to Mailer"));
  expect(undelivered).not.toBe(colour);
  expect(await paintOf(pill(page, "Undelivered"))).toBe(undelivered);
  expect(await paintOf(stepMark(page, "Undelivered to Mailer"))).toBe(undelivered);
  expect(await paintOf(pill(page, "Sent"))).toBe(colour);
  expect(await paintOf(stepMark(page, "Sent by"))).toBe(colour);
  expect(await paintOf(count(await visit(page, "/events"), "Sent"))).toBe(colour);
  await page.goto("/");
  const total = page.getByRole("link", { name: /^[1-9] sent at least once/ });
  expect(await paintOf(total.locator("strong"))).toBe(colour);
  for (const series of ["Sent by consumer", "Sent by sweeper"])
    expect(await paintOf(swatch(page, series), "box-shadow")).toContain(colour);
});

test("a stopped event's timeline has the name and the colour of its state", async () => {
  const page = await open(`/events/${stoppedId}`);
  expect(await paintOf(stepMark(page, "Stopped"))).toBe(await paintOf(pill(page, "Stopped")));
  await page.goto("/");
  await says(
    page.locator(".problem-card", { hasText: "stopped for 1 event" }),
    "Publishing failed too often, or SNS refused the notification.",
  );
});

test("in Japanese, Pending is not named like all unsent events", async () => {
  const page = await open("/", { language: "ja" });
  await says(page.locator(".pipeline"), /送信待ち 0 .* 送信遅れ 1 .* 送信停止 1 /);
});

test("a recovery is the long bar of its timeline, and a healthy event has none", async () => {
  const listBars = (page: Page) =>
    page.evaluate<number[]>(
      `[...document.querySelectorAll(".step-wait")].map((wait) => parseFloat(getComputedStyle(wait, "::before").width))`,
    );
  const page = await open("/events/recovered");
  await says(page.locator(".step", { hasText: "Sent by sweeper" }), /waited \dm/);
  await says(page.locator(".step", { hasText: "Mailer handled it" }), /waited/);
  const [recording = 0, sending = 0, handling = 0] = await listBars(page);
  expect(sending).toBe(192);
  expect(Math.max(recording, handling)).toBeLessThan(sending / 2);

  const quick = await open("/events/quick");
  await says(quick.locator(".step", { hasText: "Mailer handled it" }), /waited/);
  expect(Math.max(...(await listBars(quick)))).toBeLessThan(sending);
});

test("an overdue event's timeline shows how long it has been waiting", async () => {
  const page = await open("/events/overdue");
  await says(page.locator(".step", { hasText: "overdue" }), /waiting for \d+m/);
});

test("JSON has colours, and markup in it stays text", async () => {
  const page = await open(`/dead-letters/${deadLetterId}`);
  const body = page.locator("pre").first();
  const parts = [
    body.getByText('"currency"'),
    body.getByText(MARKUP),
    body.locator(".json-literal"),
  ];
  const colours = await Promise.all([body, ...parts].map((part) => paintOf(part)));
  expect(new Set(colours).size).toBe(4);
  expect(await page.locator("main img").count()).toBe(0);
  expect(JSON.parse((await body.textContent()) ?? "")).toEqual(
    JSON.parse(order("wrong", { currency: MARKUP })),
  );
});
