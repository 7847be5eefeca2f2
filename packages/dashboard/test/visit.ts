import { readFile } from "node:fs/promises";
import { setTimeout as wait } from "node:timers/promises";
import { shiftDate } from "@todoke/testing/shift-date";
import { type Browser, chromium, type Locator, type Page, type Request } from "playwright-core";
import { beforeAll, expect, inject, onTestFinished, vi } from "vitest";
import { clockOffset, web } from "./system.ts";

let browser: Browser;
const faults: string[] = [];
const unanswered = new WeakMap<Page, Set<Request>>();

/** Starts a browser for this test file. */
export function useBrowser(): void {
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: inject("chromium"), args: ["--no-sandbox"] });
    return async () => {
      await browser.close();
      expect(faults.splice(0)).toEqual([]);
    };
  });
}

export interface Looks {
  readonly width?: number;
  readonly theme?: "light" | "dark";
  readonly language?: "en" | "ja";
}

/**
 * Opens a page in a new browser context, and closes it when the test ends. An uncaught error or a
 * console error fails the test file.
 */
export async function open(
  path: string,
  { width = 1_440, theme = "light", language = "en" }: Looks = {},
): Promise<Page> {
  const isPhone = width < 600;
  const context = await browser.newContext({
    baseURL: web.url,
    viewport: { width, height: isPhone ? 844 : 768 },
    isMobile: isPhone,
    hasTouch: isPhone,
    colorScheme: theme,
    locale: language,
    timezoneId: "Asia/Tokyo",
  });
  onTestFinished(() => context.close());
  // Playwright's clock compares the browser's time with that of this process, so they must agree.
  await context.addInitScript(shiftDate, clockOffset);
  const page = await context.newPage();
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => faults.push(String(error)));
  page.on("console", (message) => {
    // Tests cause failed requests on purpose. Any other console error is a bug.
    const text = message.text();
    if (message.type() === "error" && !text.startsWith("Failed to load")) faults.push(text);
  });
  const requests = new Set<Request>();
  unanswered.set(page, requests);
  page.on("request", (request) => {
    if (request.isNavigationRequest()) requests.clear();
    if (request.method() === "GET") requests.add(request);
  });
  page.on("requestfinished", (request) => requests.delete(request));
  page.on("requestfailed", (request) => requests.delete(request));
  await page.clock.install();
  await page.goto(path);
  await heading(page).waitFor();
  return page;
}

/** The visible text of an element, on one line. */
export const textOf = async (element: Locator): Promise<string> =>
  (await element.allInnerTexts()).join(" ").replaceAll(/\s+/g, " ");

/** Waits until an element shows this text. */
export const says = (element: Locator, text: string | RegExp): Promise<void> =>
  expect.poll(() => textOf(element)).toMatch(text);

/** Like `says`, for a text that the page's own polling brings. Skips the pauses between polls. */
export async function updatesTo(element: Locator, text: string | RegExp): Promise<void> {
  const page = element.page();
  await vi.waitFor(
    async () => {
      try {
        expect(await textOf(element)).toMatch(text);
      } catch (error) {
        // A request in progress would time out.
        if (unanswered.get(page)?.size === 0) await page.clock.fastForward(5_000);
        throw error;
      }
    },
    { timeout: 60_000, interval: 300 },
  );
}

/** Waits until the page has no request in progress, and the answers have caused no further one. */
export async function settle(page: Page): Promise<void> {
  for (let quietChecks = 0; quietChecks < 3; ) {
    await wait(20);
    // The page answers this after it has worked on the responses that it has got.
    await page.evaluate("0");
    quietChecks = unanswered.get(page)?.size === 0 ? quietChecks + 1 : 0;
  }
}

/** Stops the page's timers, until `page.clock.resume()`. */
export async function pauseClock(page: Page): Promise<void> {
  const now = await page.evaluate<number>("Date.now()");
  // `pauseAt` throws if its time has passed, and a busy machine can outlast any margin.
  await page.clock.setFixedTime(now);
  await page.clock.pauseAt(now);
  // A fixed time would not follow `fastForward`.
  await page.clock.setSystemTime(now);
}

export const heading = (page: Page): Locator => page.locator("h1");

/** The overview's heading, and its reason: why the state is unknown, or the first problem's title. */
export const verdict = (page: Page): Locator =>
  page.locator("h1 .verdict, :not(:has(.tone-good)) > .why, .problem-card:first-child h2");

/** Unfolds all problems that the overview shows now. */
export async function unfoldProblems(page: Page): Promise<void> {
  // In one step, because a poll can remove a problem between two clicks.
  await page.evaluate(
    `document.querySelectorAll(".problems h2 [aria-expanded=false]").forEach((one) => one.click())`,
  );
}

/** Gives a reason in the open dialog, and submits it. */
export async function confirm(page: Page, reason: string, submit: string | RegExp): Promise<void> {
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Reason").fill(reason);
  await dialog.getByRole("button", { name: submit }).click();
  await dialog.waitFor({ state: "detached" });
}

/** Exports the first list of the page. @returns the lines of the file */
export async function exportCsv(page: Page): Promise<string[]> {
  const download = page.waitForEvent("download");
  await page.locator("button", { hasText: "Export CSV" }).first().click();
  return (await readFile(await (await download).path(), "utf8")).trimEnd().split("\r\n");
}
