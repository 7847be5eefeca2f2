import {
  buildFailure,
  buildRetry,
  buildSentRow,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import type { Locator } from "playwright-core";
import { beforeEach, describe, expect, test } from "vitest";
import { act, system, useSystem } from "./system.ts";
import { open, says, updatesTo, useBrowser } from "./visit.ts";

useSystem();
useBrowser();
beforeEach(() => system.reset());

const putSent = (ids: string[]) =>
  putRows(
    system.clients.dynamodb,
    "ProcessedEvents",
    ids.map((id) => buildSentRow(id)),
  );
const putDeadLetters = (ids: string[]) =>
  putFailures(
    system.clients.dynamodb,
    ids.map((id) => buildFailure(id)),
  );
const putRetrying = (ids: string[]) =>
  putRetries(
    system.clients.dynamodb,
    ids.map((id) => buildRetry(id)),
  );

const isCut = (element: Locator) => element.evaluate((one) => one.scrollWidth > one.clientWidth);
const boxOf = async (element: Locator) => (await element.boundingBox()) ?? expect.unreachable();

test.for([
  { path: "/events", put: putSent, length: 70 },
  { path: "/dead-letters", put: putDeadLetters, length: 70 },
  { path: "/retrying", put: putRetrying, length: 55 },
])("an id of $length characters is whole on a laptop: $path", async ({ path, put, length }) => {
  await put(["stripe:evt_".padEnd(length, "1Nq8")]);
  const row = (await open(path)).locator("tbody tr");
  await says(row, "stripe:evt_");
  expect(await isCut(row.locator(".cell-event_id .id"))).toBe(false);
  expect(await isCut(row.locator(".cell-event_type"))).toBe(false);
});

test("short ids leave the room to a long type", async () => {
  const event_type = "customer.subscription.pending_update_applied";
  await putRows(system.clients.dynamodb, "ProcessedEvents", [{ ...buildSentRow("a"), event_type }]);
  const cell = (await open("/events")).locator("tbody .cell-event_type");
  await says(cell, event_type);
  expect(await isCut(cell)).toBe(false);
});

/** Runs in the page. Lists the visible headings and controls that the button overlaps. */
const COVERED = `{
  const button = document.querySelector(".fresh button").getBoundingClientRect();
  [...document.querySelectorAll("main :is(thead th, .tick, button, select):not(.fresh *)")]
    .filter((one) => {
      if (getComputedStyle(one).clipPath !== "none") return false;
      const { left, right, top, bottom } = one.getBoundingClientRect();
      return left < button.right && right > button.left && top < button.bottom && bottom > button.top;
    })
    .map((one) => one.outerHTML);
}`;

describe.for([
  { width: 1_024, language: "en" },
  { width: 390, language: "ja" },
] as const)("at $width pixels", (looks) => {
  test.for([
    { path: "/events", put: putSent },
    { path: "/dead-letters", put: putDeadLetters },
    { path: "/retrying", put: putRetrying },
  ])("the button for new rows covers and moves nothing: $path", async ({ path, put }) => {
    await put(Array.from({ length: 30 }, (_, index) => `old-${index}`));
    const page = await open(path, looks);
    const [row, button] = [page.locator("tbody tr").first(), page.locator(".fresh button")];
    await says(row, "old-");
    // From the panel's top, because the causes above the dead letters change with a new one.
    const panel = page.locator(".panel:has(.list)").last();
    const offset = async () => (await boxOf(row)).y - (await boxOf(panel)).y;
    const before = await offset();

    await put(["new"]);
    await updatesTo(button, /1 new|新着 1/);
    expect(await offset()).toBeCloseTo(before);
    expect(await page.evaluate(COVERED)).toEqual([]);
    const { y, height } = await boxOf(button);
    expect(y + height).toBeLessThanOrEqual((await boxOf(row)).y);

    await page.evaluate("scrollTo(0, document.documentElement.scrollHeight)");
    expect((await boxOf(row)).y).toBeLessThan(0);
    expect((await boxOf(button)).y).toBeGreaterThanOrEqual(0);
    expect(await page.evaluate(COVERED)).toEqual([]);
  });
});

test("on a phone, the longest text of the button leaves the select-all box free", async () => {
  await putSent(Array.from({ length: 30 }, (_, index) => `old-${index}`));
  const page = await open("/events", { width: 390, language: "ja" });
  const [row, button] = [page.locator("tbody tr").first(), page.locator(".fresh button")];
  await says(row, "old-");
  const json = { items: (await act("GET", "/events")).items.slice(0, 1) };
  await page.route(/\/api\/v1\/events(\?|$)/, (route) => route.fulfill({ json }));
  await page.keyboard.press(".");
  await updatesTo(button, "29 件の状態が変わりました");
  expect(await page.evaluate(COVERED)).toEqual([]);
  const { y, height } = await boxOf(button);
  expect(y + height).toBeLessThanOrEqual((await boxOf(row)).y);
});
