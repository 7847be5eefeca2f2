import { join } from "node:path";
import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import type { System } from "@todoke/local/system/system";
import type { Web } from "@todoke/local/web/web";
import { type Browser, chromium, type Locator, type Page } from "playwright-core";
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

/** Starts a browser and a local system for this test file. The sweeper runs every two seconds. */
export function startSystemAndBrowser(
  options: Partial<Parameters<typeof startWhole>[0]> = {},
): void {
  beforeAll(async () => {
    const page = Promise.resolve(inject("page"));
    const whole = await startWhole({ page, sweepIntervalSeconds: 2, ...options });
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

/** Sends messages to one of the system's queues. */
export async function send(
  bodies: readonly string[],
  queue: "events" | "deadLetters" = "events",
): Promise<void> {
  for (let at = 0; at < bodies.length; at += 10) {
    const Entries = bodies.slice(at, at + 10).map((MessageBody, index) => ({
      Id: String(index),
      MessageBody,
    }));
    const QueueUrl = system.messaging[queue].url;
    await system.clients.sqs.send(new SendMessageBatchCommand({ QueueUrl, Entries }));
  }
}

/** Waits until exactly this many events are recorded, optionally in one state. */
export const recorded = (count: number, state = ""): Promise<void> =>
  vi.waitFor(
    async () => {
      const answer = await act("GET", `/event-count${state && `?state=${state}`}`);
      expect(answer.count).toBe(count);
    },
    { timeout: 20_000, interval: 100 },
  );

/** The visible text of an element, on one line. */
export const textOf = async (element: Locator): Promise<string> =>
  (await element.allInnerTexts()).join(" ").replaceAll(/\s+/g, " ");

/** Waits until an element shows this text. */
export const says = (element: Locator, text: string | RegExp): Promise<void> =>
  expect
    .poll(() => textOf(element))
    .toMatch(typeof text === "string" ? new RegExp(RegExp.escape(text)) : text);

export const heading = (page: Page): Locator => page.locator("h1");
