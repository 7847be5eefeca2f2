import type { Subscriber } from "@todoke/operations/contract";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { useSystem } from "./system.ts";
import { type Looks, open, says, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

const since = "2026-05-20T03:00:00.000Z";
const usual = {
  protocol: "sqs",
  state: "ok",
  undelivered: 0,
  groups: [],
} satisfies Partial<Subscriber>;
const items: Subscriber[] = [
  {
    ...usual,
    name: "Warehouse",
    state: "failing",
    waiting: 12_771,
    undelivered: 3,
    progress: {
      state: "stalled",
      since,
      oldest_at: since,
      retrying: 12,
      arriving_per_minute: 1_261,
      finished_per_minute: 0,
      given_up_per_minute: 2,
    },
    failing: { since, failed_at: since, failures: 31, error: "Error: 429 from the API" },
  },
  {
    ...usual,
    name: "Mailer",
    waiting: 0,
    progress: { state: "idle", retrying: 0, arriving_per_minute: 0, finished_per_minute: 0 },
  },
  { ...usual, name: "Tax", progress: { state: "unknown" } },
  { ...usual, name: `another-${"app".repeat(30)}`, waiting: 4 },
];

const card = (page: Page, name: string) => page.getByRole("listitem").filter({ hasText: name });

async function openSubscribers(looks?: Looks): Promise<Page> {
  const page = await open("/system", looks);
  const json = { items, total: items.length };
  await page.route("**/api/v1/subscribers", (route) => route.fulfill({ json }));
  await page.goto("/subscribers");
  await card(page, "Warehouse").waitFor();
  return page;
}

test("each subscriber has the same figures, and one that is not known is not 0", async () => {
  const page = await openSubscribers();
  const figures = (name: string) => card(page, name).getByRole("definition");
  await says(
    card(page, "Warehouse").getByRole("term"),
    /^Waiting Oldest Retrying Undelivered New Done Given up$/,
  );
  await says(figures("Warehouse"), /^12,771 1\dm( \d+s)? 12 3 1,261\/min 0\/min 2\/min$/);
  await says(figures("Mailer"), /^0 – 0 0 0\/min 0\/min 0\/min$/);
  await says(figures("Tax"), /^– – – 0 – – –$/);
  await says(figures("another-app"), /^4 – – – – – –$/);
});

test("links, advice and errors are only where they apply", async () => {
  const page = await openSubscribers();
  const warehouse = card(page, "Warehouse");
  const pathOf = (name: string) => warehouse.getByRole("link", { name }).getAttribute("href");
  await says(warehouse, /Check its log\. 31 failed attempts, .* Error: 429 from the API/);
  expect(await pathOf("Retrying")).toMatch(/^\/retrying\?.*Warehouse$/);
  expect(await pathOf("Undelivered")).toBe("/dead-letters?kind=undelivered&subscriber=Warehouse");
  expect(await card(page, "Mailer").locator("a, p").count()).toBe(0);
});

test.for<Looks>([
  { width: 1_024, theme: "light", language: "en" },
  { width: 390, theme: "dark", language: "ja" },
])("the figures are aligned, accessible and fit $width pixels", async (looks) => {
  const page = await openSubscribers(looks);
  const findLeftEdges = (name: string) =>
    card(page, name)
      .getByRole("definition")
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().left));
  for (const name of ["Mailer", "Tax", "another-app"]) {
    expect(await findLeftEdges(name)).toEqual(await findLeftEdges("Warehouse"));
  }
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(looks.width);
  await page.evaluate(axe.source);
  const options = JSON.stringify({ rules: { "target-size": { enabled: true } } });
  const violations = `axe.run("main", ${options}).then((all) => all.violations)`;
  expect(await page.evaluate(violations)).toEqual([]);
});
