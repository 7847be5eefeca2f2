import type { Figures, Metrics } from "@todoke/operations/contract";
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { act, order, recorded, send, useSystem } from "./system.ts";
import { type Looks, open, pauseClock, says, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

beforeAll(async () => {
  await send([order("first")]);
  await recorded(1, "sent");
});

/** 12:00 in the browser's time zone, plus some seconds. */
const at = (seconds: number): string =>
  new Date(Date.UTC(2026, 4, 20, 3, 0, seconds)).toISOString();

const nothing: Figures = {
  recorded: 0,
  no_notification: 0,
  duplicates: 0,
  superseded: 0,
  dead_lettered: 0,
  ignored: 0,
  given_back: 0,
  failed_dynamodb: 0,
  failed_postgres: 0,
  left_pending: 0,
  sent_consumer: 0,
  sent_redelivery: 0,
  sent_sweeper: 0,
  sent_operator: 0,
};

/** Four minutes with a deploy. SNS refuses in the second, and the sweeper catches up in the fourth. */
const metrics: Metrics = {
  from: at(0),
  to: at(239),
  step: "minute",
  points: [
    { ...nothing, at: at(0), recorded: 1_000, sent_consumer: 1_000, p50_ms: 20, p95_ms: 40 },
    { ...nothing, at: at(60), recorded: 1_000, left_pending: 1_000 },
    { ...nothing, at: at(120), dead_lettered: 1 },
    {
      ...nothing,
      at: at(180),
      recorded: 1_000,
      sent_consumer: 1_000,
      sent_sweeper: 1_000,
      p50_ms: 900,
      p95_ms: 120_000,
    },
  ],
  total: {
    ...nothing,
    recorded: 3_000,
    sent_consumer: 2_000,
    sent_sweeper: 1_000,
    dead_lettered: 1,
  },
  latency: { count: 0 },
  latency_by_type: [],
  deploys: [{ at: at(90), code_sha256: "a" }],
  runs: [],
  waiting: [],
};

async function openCharts(looks?: Looks, json = metrics): Promise<Page> {
  const page = await open("/system", looks);
  await page.route("**/api/v1/metrics?*", (route) => route.fulfill({ json }));
  await page.goto("/");
  return page;
}

async function boxOf(element: Locator) {
  const box = await element.boundingBox();
  if (box === null) throw new Error("the element is not visible");
  return { ...box, bottom: box.y + box.height };
}

test("counts are stacked bars with a shade each, and a deploy is a mark below them", async () => {
  const page = await openCharts();
  const chart = page.getByRole("region", { name: "Recorded and sent" });
  await says(chart, "Total Recorded 3,000 Sent by consumer 2,000 Sent by sweeper 1,000");
  const bar = chart.locator(".bar").last();
  const [consumer, sweeper] = [bar.locator(".fill-solid"), bar.locator(".fill-striped")];
  const [whole, lower, upper] = await Promise.all([boxOf(bar), boxOf(consumer), boxOf(sweeper)]);
  expect(lower.height).toBeCloseTo(whole.height / 2, 0);
  expect(upper.bottom).toBeCloseTo(lower.y, 0);
  expect(upper.y).toBeCloseTo(whole.y, 0);
  const backgroundOf = (series: string) =>
    page.evaluate(`getComputedStyle(document.querySelector(".bar ${series}")).background`);
  expect(await backgroundOf(".fill-striped")).not.toBe(await backgroundOf(".fill-solid"));
  expect(await page.getByText("Last deploy").count()).toBe(1);

  const deploy = await boxOf(chart.getByRole("img").locator(".mark-deploy"));
  const second = await boxOf(chart.locator(".bar").nth(1));
  expect(deploy.y).toBeGreaterThanOrEqual(whole.bottom);
  expect(deploy.x + deploy.width / 2).toBeCloseTo(second.x + second.width / 2, 0);

  // One dead letter beside 1,000 other events.
  expect((await boxOf(page.locator(".bar .fill-above"))).height).toBeGreaterThanOrEqual(2);
});

test("dead letters stand above Recorded, because they are not recorded", async () => {
  const counts = { ...nothing, recorded: 60, sent_consumer: 20, dead_lettered: 30 };
  const page = await openCharts(
    {},
    { ...metrics, points: [{ ...counts, at: at(0) }], total: counts },
  );
  const recorded = await boxOf(page.locator(".bar .fill-behind"));
  const letters = await boxOf(page.locator(".bar .fill-above"));
  expect(letters.bottom).toBeLessThanOrEqual(recorded.y);
  expect(letters.y).toBeGreaterThanOrEqual((await boxOf(page.locator(".bar"))).y);
});

test("a minute in which nothing was sent has no time to send, which is not a zero", async () => {
  const chart = (await openCharts()).getByRole("region", { name: "Time to send" });
  await says(chart, "12:03 95th percentile 2m Median 900 ms");
  await chart.getByRole("button", { name: "As a table" }).click();
  const cells = await chart.locator("tbody td").allTextContents();
  expect(cells.join(" ")).toBe("2m 900 ms – – – – 40 ms 20 ms");
});

test("there are two charts, and one without figures is a line of text", async () => {
  const full = await openCharts();
  await expect.poll(() => full.locator(".plot").count()).toBe(2);
  const points = [{ ...nothing, at: at(0), recorded: 5 }];
  const unsent = await openCharts({}, { ...metrics, points });
  await says(unsent.getByRole("main"), "Time to send: nothing in this time range.");
  expect(await unsent.locator(".plot").count()).toBe(1);
});

test("on a phone, a tap on a bar shows its figures", async () => {
  const page = await openCharts({ width: 390 });
  const chart = page.getByRole("region", { name: "Recorded and sent" });
  await chart.locator(".bar").nth(2).tap();
  await says(chart.locator(".legend"), /^12:02 Recorded 0 .* Dead letters 1/);
});

test.for([
  [2, "5 minutes", 6],
  [10, "15 minutes", 16],
  [20, "1 hour", 61],
] as const)("with data of %i minutes, the range is %s", async ([minutes, range, bars]) => {
  const page = await open("/system");
  const times = Array.from({ length: 61 }, (_, minute) => at(minute * 60));
  const json: Metrics = {
    ...metrics,
    to: at(3_630),
    points: times.map((at, index) => ({ ...nothing, at, recorded: index > 60 - minutes ? 1 : 0 })),
    runs: times
      .slice(-minutes)
      .map((started_at) => ({ started_at, remaining: 0, oldest_pending_seconds: 0 })),
    deploys: [],
  };
  await page.route("**/api/v1/metrics?*", (route) => route.fulfill({ json }));
  await page.goto("/");
  const chart = page.getByRole("region", { name: "Recorded and sent" });
  await expect.poll(() => chart.locator(".bar").count()).toBe(bars);
  expect(await page.getByRole("radio", { name: range, exact: true }).isChecked()).toBe(true);
});

test("a chosen range stays, and has one bar for each minute", async () => {
  const page = await open("/");
  await page.getByText("15 minutes").click();
  await page.getByRole("link", { name: "System", exact: true }).click();
  await page.getByRole("link", { name: "Overview" }).click();
  const bars = page.getByRole("region", { name: "Recorded and sent" }).locator(".bar");
  // The current minute has a bar too. The next one may begin during the request.
  await expect.poll(() => bars.count()).toBeOneOf([16, 17]);
});

test("the heading of events without a notification does not read like an outage", async () => {
  const overview = await act("GET", "/overview");
  const publishing = { state: "idle", finished_per_minute: 0 };
  const pipeline = { ...overview.pipeline, publishing, recorded_per_minute: 3 };
  const page = await open("/system");
  const json = { ...overview, causes: [], unanswered: [], pipeline };
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.goto("/");
  await says(page.locator(".page-head-title"), /^No problems\. Events are being recorded\.$/);
});

test.for([31, -31])("the charts load if this device's clock is %i days off", async (days) => {
  const page = await open("/system");
  const statuses: number[] = [];
  page.on("response", (response) => {
    if (response.url().includes("/metrics")) statuses.push(response.status());
  });
  const moveClock = async () =>
    page.clock.setSystemTime((await page.evaluate<number>("Date.now()")) + days * 86_400_000);
  await moveClock();
  // Any earlier response would tell the page the API's time.
  const metricsRequested = page.waitForRequest(/metrics/);
  await page.route("**/api/v1/**", (route) => metricsRequested.then(() => route.continue()));
  await page.goto("/");
  await page.getByRole("region", { name: "Recorded and sent" }).waitFor();
  // No response has told the page of this move yet.
  await pauseClock(page);
  await moveClock();
  const answered = page.waitForResponse(/metrics\?from=/);
  await page.getByText("15 minutes").click();
  await answered;
  expect(new Set(statuses)).toEqual(new Set([200]));
});
