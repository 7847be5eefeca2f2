import type { Locator, Page } from "playwright-core";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { heading, open, says, useBrowser } from "./visit.ts";

// What one sees first on the overview, without scrolling.

useSystem({ app: appWithMailer });
useBrowser();

const until = (isDone: () => unknown) => vi.waitUntil(isDone, 60_000);

const problems = (page: Page): Locator => page.locator(".problems");
const states = (page: Page): Locator => page.getByRole("main").getByRole("navigation");
const region = (page: Page, name: string | RegExp): Locator =>
  page.getByRole("region", { name, exact: true });
const blocksOf = (page: Page): Locator[] => [
  states(page),
  region(page, /TTL/),
  region(page, /^(Sweeper|スイーパー)$/),
];

async function edgesOf(element: Locator) {
  const { y = Number.NaN, height = Number.NaN } = (await element.boundingBox()) ?? {};
  return { top: y, bottom: y + height };
}

const bottomOfHead = async (page: Page) => (await edgesOf(page.locator(".page-head"))).bottom;

/** On a phone, the bar of the navigation covers the bottom of the screen. */
async function bottomOfScreen(page: Page): Promise<number> {
  const { width = 0, height = 0 } = page.viewportSize() ?? {};
  return width < 960 ? (await edgesOf(page.getByRole("navigation").first())).top : height;
}

const styleOf = (page: Page, selector: string, name: string) =>
  page.evaluate(`getComputedStyle(document.querySelector("${selector}"))["${name}"]`);

describe("without a problem", () => {
  beforeAll(async () => {
    await send([order("first")]);
    await recorded(1, "sent");
  });

  test.for([1_280, 390])("the states, the TTL and the sweeper are first: %i", async (width) => {
    const page = await open("/", { width });
    await says(heading(page), "No problems.");
    await says(region(page, "TTL"), "30 days");
    expect((await edgesOf(states(page))).top - (await bottomOfHead(page))).toBeLessThan(20);
    for (const block of blocksOf(page))
      expect((await edgesOf(block)).bottom).toBeLessThan(await bottomOfScreen(page));
    await says(page.locator("main .button-main"), /^ ?Show a recovery$/);
  });

  test("events that wait on purpose do not take their place", async () => {
    const causes = [{ code: "not_yet", severity: "info", count: 2, event_types: ["refund.asked"] }];
    const json = { ...(await act("GET", "/overview")), causes };
    const page = await open("/system");
    await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
    await page.goto("/");
    await says(problems(page), "refund.asked");
    const { top } = await edgesOf(problems(page));
    for (const block of blocksOf(page)) expect((await edgesOf(block)).bottom).toBeLessThan(top);
  });
});

describe("in a critical incident", () => {
  beforeAll(async () => {
    // The dead letter is a warning, and is older than the outage.
    await send([order("wrong", { currency: "yen" })]);
    await until(async () => (await act("GET", "/dead-letters")).count === 1);
    await act("PUT", "/sandbox", { sns_refuses: true });
    await send([order("stuck-1"), order("stuck-2")]);
    await recorded(2, "pending");
    await until(() => system.consumer.underWay === 0);
    await act("POST", "/sandbox/clock", { seconds: 900 });
    await until(async () => (await act("GET", "/overview")).causes[0].severity === "critical");
  });

  test.for([
    { width: 1_280, language: "en", theme: "light" },
    { width: 1_280, language: "ja", theme: "dark" },
    { width: 390, language: "en", theme: "dark" },
    { width: 390, language: "ja", theme: "light" },
  ] as const)("its card is the first thing one sees: $width, $language", async (looks) => {
    const page = await open("/", looks);
    const card = problems(page).getByRole("listitem").first();
    await says(card, /^ ?(Critical|重大) SNS.* ServiceUnavailable/);
    const { top, bottom } = await edgesOf(card);
    expect(top - (await bottomOfHead(page))).toBeLessThan(20);
    expect(bottom).toBeLessThan(await bottomOfScreen(page));
    expect(await page.evaluate("scrollY")).toBe(0);
    for (const block of blocksOf(page)) expect((await edgesOf(block)).top).toBeGreaterThan(bottom);

    // The heading and the only filled button have the card's colour.
    const colour = await styleOf(page, ".finding .pill", "background-color");
    expect(await styleOf(page, "h1 span", "color")).toBe(colour);
    expect(await styleOf(page, ".finding .button", "background-color")).toBe(colour);
    expect(await page.locator("main .button-main").count()).toBe(1);
  });
});
