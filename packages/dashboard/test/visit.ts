import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import type { System } from "@todoke/local/system/system";
import type { Web } from "@todoke/local/web/web";
import { type Browser, chromium, type Locator, type Page, type Request } from "playwright-core";
import { beforeAll, expect, inject, onTestFinished, vi } from "vitest";
import { order as orderOf } from "../../core/test/domain.ts";
import { app } from "../../local/test/app/app.ts";
import { startWhole } from "../../local/test/app/whole.ts";

export const appWithMailer = {
  ...app,
  subscribers: {
    Mailer: { module: join(import.meta.dirname, "../../local/test/app/order-mailer.ts") },
  },
};

/** The running system of this test file. */
export let system: System;
let web: Web;
let browser: Browser;
const faults: string[] = [];
const unanswered = new WeakMap<Page, Set<Request>>();

/** Starts a browser and a local system for this test file. Tests run the sweeper themselves. */
export function startSystemAndBrowser(
  options: Partial<Parameters<typeof startWhole>[0]> = {},
): void {
  beforeAll(async () => {
    const page = Promise.resolve(inject("page"));
    const whole = await startWhole({ page, sweepIntervalSeconds: 600, ...options });
    ({ system, web } = whole);
    browser = await chromium.launch({ executablePath: inject("chromium"), args: ["--no-sandbox"] });
    return async () => {
      await browser.close();
      await whole.stop();
      expect(faults).toEqual([]);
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
  const page = await context.newPage();
  page.setDefaultTimeout(15_000);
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

/** Calls the API directly. */
// biome-ignore lint/suspicious/noExplicitAny: tests assert the shape of each answer.
export async function act(method: string, path: string, body?: object): Promise<any> {
  const response = await fetch(`${web.url}/api/v1${path}`, {
    method,
    ...(body && { body: JSON.stringify(body), headers: { "content-type": "application/json" } }),
  });
  const answer = await response.json();
  if (!response.ok) throw new Error(JSON.stringify(answer));
  return answer;
}

/** Injects or clears faults. */
export const sandbox = (change: object): Promise<unknown> => act("PUT", "/sandbox", change);

export const order = (orderId: string, change: object = {}): string =>
  JSON.stringify(orderOf(orderId, change));

/** Sends messages to the event queue. */
export async function send(bodies: readonly string[]): Promise<void> {
  await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
}

/** Waits until exactly this many events are recorded, optionally in one state. */
export async function recorded(count: number, state = ""): Promise<void> {
  const path = `/event-count${state && `?state=${state}`}`;
  const check = async () => expect((await act("GET", path)).count).toBe(count);
  // A count queries every shard. Polling it often would slow the consumer down.
  await vi.waitFor(check, { timeout: 20_000, interval: 400 });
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
    { timeout: 30_000, interval: 300 },
  );
}

export const heading = (page: Page): Locator => page.locator("h1");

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
