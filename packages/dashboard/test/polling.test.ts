import { setTimeout as wait } from "node:timers/promises";
import { isoTime } from "@todoke/core/base/time";
import { pass } from "@todoke/local/faults/gateway";
import {
  buildFailure,
  buildRetry,
  buildSentRow,
  putFailures,
  putManyRetries,
  putRows,
} from "@todoke/testing/fill";
import { countRowsRead } from "@todoke/testing/rows-read";
import type { Page, Request } from "playwright-core";
import { expect, test } from "vitest";
import { POLLS } from "../../lab/src/bench/polls.ts";
import { system, useSystem } from "./system.ts";
import { open, pauseClock, says, useBrowser } from "./visit.ts";

useSystem();
useBrowser();

let events = 0;

/** Adds sent events, and a quarter as many audit rows, sweeper runs and dead letters. */
async function fill(count: number): Promise<void> {
  const { dynamodb } = system.clients;
  const numbers = Array.from({ length: count }, () => ++events);
  await putRows(
    dynamodb,
    "ProcessedEvents",
    numbers.map((number) => buildSentRow(`order-${number}`)),
  );
  const some = numbers.slice(0, count / 4);
  await putFailures(
    dynamodb,
    some.map((number) => buildFailure(`invalid-${number}`)),
  );
  const rows = some.flatMap((number) => {
    const at = isoTime(Date.now() - 86_400_000 + number);
    const counts = { scanned: 0, claimed: 0, sent: 0, failed: 0, parked: 0, remaining: 0 };
    const run = { trigger: "schedule", status: "done", duration_ms: 1, oldest_pending_seconds: 0 };
    return [
      { kind: "audit", id: `${at}-${number}`, at, action: "sweeper.run", actor: "hanako" },
      { kind: "run", id: `${at}#${number}`, started_at: at, ...run, ...counts },
    ];
  });
  await putRows(dynamodb, "Ops", rows);
}

/** Opens a page and stops its clock, so that it polls only in `skip`. */
async function watch(path: string, loaded: string | RegExp) {
  const page = await open("/system");
  const running = new Set<Request>();
  const asked: string[] = [];
  page.on("request", (request) => {
    if (request.isNavigationRequest()) running.clear();
    running.add(request);
    asked.push(request.url().replace(/.*\/api\/v1/, ""));
  });
  page.on("requestfinished", (request) => running.delete(request));
  page.on("requestfailed", (request) => running.delete(request));
  const settle = async () => {
    for (let before = -1; running.size > 0 || before !== asked.length; await wait(300)) {
      before = asked.length;
    }
  };
  await page.goto(path);
  await page.getByRole("main").getByText(loaded).first().waitFor();
  await pauseClock(page);
  await page.clock.fastForward(4_000);
  await settle();
  return {
    page,
    /** @returns the requests that the page makes in this time, and the items that they read */
    async skip(milliseconds: number) {
      let items = 0;
      asked.length = 0;
      const stop = system.gateway.onCall((call) => {
        items += countRowsRead(call);
        return pass;
      });
      await page.clock.fastForward(milliseconds);
      await settle();
      stop();
      return { items, asked: [...asked] };
    },
  };
}

test.each([
  ["/", "No events yet", POLLS.overview],
  ["/events", "1 event", POLLS.events],
])("%s makes the requests whose cost the manual gives", async (path, loaded, expected) => {
  if (path === "/events") {
    const row = buildSentRow(`order-${++events}`, undefined, Date.now() - 60_000);
    await putRows(system.clients.dynamodb, "ProcessedEvents", [row]);
  }
  const { skip } = await watch(path, loaded);
  await skip(600_000);
  const requests: Record<string, number> = {};
  for (let seconds = 0; seconds < 60; seconds += 5) {
    for (const url of (await skip(5_000)).asked) {
      const route = url
        .replace(/from=[^&]*&/, "")
        .replace(/from=.*/, "from=RECENT")
        .replace(/\?$/, "");
      requests[route] = (requests[route] ?? 0) + 1;
    }
  }
  expect(requests).toEqual(expected);
});

/** Each with the text that ends its loading. */
const PAGES = {
  "/events": /\d,\d{3} events/,
  "/dead-letters?from=2020-01-01T00:00:00.000Z": /invalid-\d/,
  "/activity": /in total/,
};

async function itemsOfOnePoll(): Promise<Record<string, number>> {
  const items: Record<string, number> = {};
  for (const [path, loaded] of Object.entries(PAGES)) {
    const { page, skip } = await watch(path, loaded);
    // It reads every key of a small inbox, which would hide a list that grows. The API tests its bound.
    await page.route("**/api/v1/event-summary", (route) => route.fulfill({ json: {} }));
    // Everything is due once, so that all pauses begin now.
    await skip(600_000);
    // Events reads its whole page once a minute.
    items[path] = (await skip(path === "/events" ? 61_000 : 11_000)).items;
    await page.close();
  }
  return items;
}

test("an open page reads no more when the tables are twice as large", async () => {
  await fill(1_000);
  const small = await itemsOfOnePoll();
  expect(small["/events"]).toBeGreaterThan(100);
  await fill(1_000);
  const large = await itemsOfOnePoll();
  // A shard of the small table may hold less than a query's limit.
  const grown = Object.keys(PAGES).filter((path) => (large[path] ?? 0) > (small[path] ?? 0) * 1.1);
  expect(grown, JSON.stringify({ small, large })).toEqual([]);
});

test("a filter that matches nothing reads the table once, and then polls its first page", async () => {
  const { skip } = await watch("/events?event_type=never.sent", "No event matches");
  // The next page would be loaded in a later frame.
  const asked = [...(await skip(31_000)).asked, ...(await skip(1_000)).asked];
  expect(asked.filter((path) => path.includes("never.sent"))).toEqual([
    "/events?event_type=never.sent&include=undelivered",
  ]);
});

test("the list of retrying events waits five seconds per thousand rows", async () => {
  const expires_at = "2999-01-01T00:00:00.000Z";
  const retries = Array.from({ length: 3_000 }, (_, index) =>
    buildRetry(`r-${index}`, { expires_at }),
  );
  await putManyRetries(system.clients.dynamodb, retries);
  // The filter matches none, and the API still reads them all.
  const { skip } = await watch("/retrying?type=never.sent", "No event matches");
  await skip(600_000);
  expect((await skip(14_000)).asked.join()).not.toContain("/retrying");
  expect((await skip(2_000)).asked.join()).toContain("/retrying");
});

test("the figures by type wait as long for the retrying events that they read", async () => {
  const { page, skip } = await watch("/types", "3,000");
  await says(page.getByRole("main"), "Large counts are from");
  await skip(600_000);
  expect((await skip(14_000)).asked.join()).not.toContain("/type-figures");
  expect((await skip(3_000)).asked.join()).toContain("/type-figures");
});

test("a search is not repeated", async () => {
  const { skip } = await watch("/search?text=C-7", "their whole id");
  expect((await skip(3_600_000)).asked.toSorted()).toEqual(["/me", "/overview?counts=cached"]);
});

test("the total is counted again when the user shows new events or selects all", async () => {
  const { page, skip } = await watch("/events", `${events.toLocaleString("en")} events`);
  const main = page.getByRole("main");
  await fill(4);
  expect((await skip(3_600_000)).asked.join()).not.toContain("/event-count");
  await page.clock.resume();
  await page.getByRole("button", { name: "4 new – show" }).click();
  await says(main, `${events.toLocaleString("en")} events`);
  await fill(4);
  await page.getByRole("checkbox", { name: "Select all loaded events" }).check();
  await says(main, `Select all ${events.toLocaleString("en")} that match`);
});

test("an old total says when it was counted", async () => {
  const { page, skip } = await watch("/events", `${events.toLocaleString("en")} events`);
  system.moveClock(30);
  await skip(30_000);
  await says(page.getByRole("main"), /events as of \d\d:\d\d/);
});

/** A headless browser shows all its tabs. */
const setHidden = (page: Page, isHidden: boolean) =>
  page.evaluate(`
    Object.defineProperty(document, "hidden", { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  `);

test("a hidden tab does not poll, and catches up when it is shown", async () => {
  const { page, skip } = await watch("/", "Pending");
  await setHidden(page, true);
  expect(await skip(3_600_000)).toEqual({ items: 0, asked: [] });
  await setHidden(page, false);
  expect((await skip(1_000)).asked).toContain("/overview?counts=cached");
});
