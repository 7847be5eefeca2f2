import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { buildRetry, buildUndelivered, putFailures, putRetries } from "@todoke/testing/fill";
import axe, { type ElementContext, type Result, type RunOptions } from "axe-core";
import type { Page, Route } from "playwright-core";
import { beforeAll, expect, inject, test, vi } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import { confirm, heading, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

useSystem({ app: appWithMailer });
useBrowser();

const paths = [
  ...["/", "/events", "/events/sent-1", "/dead-letters", "/sweeper", "/activity", "/system"],
  ...["/personal-data", "/types", "/retrying", "/retrying?type=none", "/events/unsent-1"],
  ...[
    "/events?state=pending",
    "/events?state=parked",
    "/events?state=stale",
    "/events?state=no_notification",
    "/events?state=sent&event_type=order.placed",
  ],
  ...["/subscribers", "/dead-letters?kind=undelivered", "/sandbox", "/search?text=sent"],
];

/** Events in each state, retries, dead letters, an undelivered notification, an action and a job. */
beforeAll(async () => {
  await send([order("sent-1"), order("sent-2"), order("wrong", { currency: "yen" })]);
  await recorded(2, "sent");
  await act("POST", "/events/sent-1/republish", { reason: "Lost somewhere", force: true });
  await send([order("sent-1", { freight: 1 })]);
  // The sweeper would close an undelivered notification that is older than the subscriber's receipt.
  const deliveries = () => act("GET", "/events/sent-2/deliveries");
  await vi.waitUntil(async () => (await deliveries()).items[0].state === "handled", 60_000);
  await putFailures(system.clients.dynamodb, [buildUndelivered("sent-2")]);
  const inGroup = { message_group_id: "K-0815", expires_at: "2999-01-01T00:00:00.000Z" };
  await putRetries(system.clients.dynamodb, [
    buildRetry("unsent-1", inGroup),
    buildRetry("unsent-2", { ...inGroup, reason: "behind_a_failure", error: undefined }),
  ]);
  await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 2, 60_000);
  const { items } = await act("GET", "/dead-letters/list");
  const events = { event_ids: ["sent-1"] };
  const job = await act("POST", "/jobs", { action: "event.republish", events, reason: "Ticket 7" });
  paths.splice(1, 0, `/dead-letters/${items[0].message_id}`, `/jobs/${job.id}`);
  await act("POST", "/sandbox/park", {});
  await act("PUT", "/sandbox", { sns_refuses: true });
  await send([order("waits-1"), order("waits-2")]);
  await recorded(2, "pending");
  // An idle run, and one that fails on overdue events.
  await system.sweeper.run();
  await act("POST", "/sandbox/clock", { seconds: 61 });
});

/** Navigates as a link does, without reloading. */
const go = async (page: Page, path: string) => {
  const to = JSON.stringify(path);
  await page.evaluate(`history.pushState(null, "", ${to}); dispatchEvent(new Event("popstate"))`);
};

function refuse(route: Route, status: number, code: string): Promise<void> {
  const json = { title: "", status, code, request_id: "request-1" };
  return route.fulfill({ status, contentType: "application/problem+json", json });
}

const failRequests = (page: Page) =>
  page.route("**/api/v1/**", (route) => refuse(route, 503, "unavailable"));

test.for([1_280, 1_024, 390])(
  "a row has its state and when it expires: %i pixels",
  async (width) => {
    const row = (await open("/events?state=sent", { width })).locator('[data-row="sent-2"]');
    await says(row, /^ ?Sent .* in (29|30)d/);
  },
);

test.for(["/", "/subscribers"])(
  "a phone has the live status beside the heading: %s",
  async (path) => {
    const phone = await open(path, { width: 390 });
    await says(heading(phone), /needed|Subscribers/);
    const [title, live] = await Promise.all(
      [heading(phone), phone.locator(".live")].map((one) => one.boundingBox()),
    );
    expect(live?.y).toBeLessThan((title?.y ?? 0) + (title?.height ?? 0));
  },
);

test("offline, slow and failed requests each have their own message, and the page recovers", async () => {
  const page = await open("/system");
  await page.context().setOffline(true);
  for (const path of paths) {
    await go(page, path);
    await says(page.getByRole("status"), "This device is offline");
    expect(await textOf(page.getByRole("main"))).not.toContain("This page has failed");
  }
  await page.context().setOffline(false);
  await says(page.getByRole("main"), /Sent sent-1/);
  expect(await page.getByText("This device is offline").count()).toBe(0);

  await failRequests(page);
  await go(page, "/activity");
  await says(page.getByRole("alert"), /is unavailable.*request-1/);
  await page.unroute("**/api/v1/**");
  await updatesTo(page.getByRole("main"), "Lost somewhere");

  const held = Promise.withResolvers<Route>();
  await page.route("**/api/v1/search?*", held.resolve, { times: 1 });
  await go(page, "/search?text=wai");
  const search = await held.promise;
  await page.clock.fastForward(6_000);
  await says(page.getByRole("main"), "The API is slow");
  await search.continue();
  await says(page.getByRole("main"), "waits-1");
});

test("a user signs in with a token, and typed text survives a second sign-in", async () => {
  const page = await open("/system");
  let known = "todoke_first";
  const hashes: (string | undefined)[] = [];
  await page.route("**/api/v1/**", async (route) => {
    const headers = route.request().headers();
    const body = route.request().postData();
    if (headers["x-ops-token"] !== known) return refuse(route, 401, "not_authenticated");
    // CloudFront would refuse a body whose hash is not that of its header.
    const hash = createHash("sha256").update(body ?? "");
    if (body !== null) hashes.push(headers["x-amz-content-sha256"], hash.digest("hex"));
    return route.continue();
  });
  const enter = async (token: string) => {
    await page.getByLabel("Token").fill(token);
    await page.getByRole("button", { name: "Sign in" }).click();
  };
  await page.goto("/events/sent-2");
  await enter("todoke_wrong");
  await says(page.getByRole("alert"), "The API does not know this token.");
  await enter("todoke_first");
  await page.getByRole("button", { name: "Send again …" }).click();
  await page.getByLabel("Reason").fill("Half a sentence");
  await expect.poll(() => page.getByLabel("To whom").inputValue()).toBe("Mailer");
  await page.getByLabel("To whom").selectOption("All subscribers");
  await says(page.locator(".whom"), "Mailer: skips it");

  known = "todoke_second";
  await page.getByRole("checkbox").check();
  await page.getByRole("button", { name: "Send again", exact: true }).click();
  await enter("todoke_second");
  await page.getByRole("button", { name: "Send again …" }).click();
  expect(await page.getByLabel("Reason").inputValue()).toBe("Half a sentence");
  await expect.poll(() => page.getByLabel("To whom").inputValue()).toBe("Mailer");
  await page.getByLabel("To whom").selectOption("All subscribers");
  await says(page.locator(".whom"), "Mailer: skips it");
  await page.getByRole("checkbox").check();
  hashes.length = 0; // The preview is a POST too.
  await page.getByRole("button", { name: "Send again", exact: true }).click();
  await says(page.getByRole("main"), "Half a sentence");
  expect(hashes).toHaveLength(2);
  expect(hashes[0]).toBe(hashes[1]);
});

test("the overview says since when the API has not answered", async () => {
  const page = await open("/");
  await says(heading(page), /need/);
  await page.route("**/api/v1/**", (route) => route.abort());
  await updatesTo(verdict(page), /The API has not answered since \d\d:\d\d:\d\d\./);
});

test("a page sends its requests in parallel", async () => {
  const page = await open("/system");
  const requested = new Set<string>();
  // No request is answered, so none can have waited for another.
  await page.route("**/api/v1/**", (route) => {
    requested.add(new URL(route.request().url()).pathname.slice("/api/v1".length));
  });
  await page.goto("/events");
  const all = ["/events", "/jobs", "/me", "/overview"];
  await expect.poll(() => [...requested]).toEqual(expect.arrayContaining(all));
  // Only the total waits for the list, which it would otherwise slow down.
  expect([...requested]).not.toContain("/event-count");
  // The types are read when their field is used.
  expect([...requested]).not.toContain("/event-types");
  await page.getByLabel("Type", { exact: true }).focus();
  await expect.poll(() => [...requested]).toContain("/event-types");
});

test("an error stays while its request is retried, and a refresh meanwhile is not lost", async () => {
  const page = await open("/");
  await page.route("**/api/v1/system/checks", (route) => refuse(route, 503, "unavailable"));
  await go(page, "/system");
  await says(page.getByRole("alert"), "is unavailable");
  const retry = Promise.withResolvers<Route>();
  await page.route("**/api/v1/system/checks", retry.resolve, { times: 1 });
  const route = await retry.promise;
  expect.soft(await textOf(page.getByRole("alert"))).toContain("is unavailable");
  await page.keyboard.press(".");
  const again = page.waitForRequest("**/api/v1/system/checks");
  await route.continue();
  await again;
});

// Only a deployed stage has this cause. The API's part is in todoke/test/sst-dev.test.ts.
test.each([
  ["en", "Action needed. sst dev is not running", "Start sst dev"],
  ["ja", "対応が必要です。 sst dev が起動していません", "sst dev を起動するか"],
] as const)("a stopped sst dev is named with its remedy: %s", async (language, title, remedy) => {
  const causes = [{ code: "dev_not_running", severity: "warning" }];
  const json = { ...(await act("GET", "/overview")), causes };
  const page = await open("/", { language });
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await updatesTo(verdict(page), title);
  await says(page.getByRole("main"), remedy);
});

test("the script and either language are below 160 KB with gzip", async () => {
  const folder = join(inject("page"), "assets");
  const scripts = readdirSync(folder).filter((name) => name.endsWith(".js"));
  for (const otherLanguage of ["en-", "ja-"]) {
    const loaded = scripts.filter((name) => !name.startsWith(otherLanguage));
    const sizes = loaded.map((name) => gzipSync(readFileSync(join(folder, name))).length);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(160_000);
  }
  const page = await open("/system");
  const script = await page.locator("script[type=module]").getAttribute("src");
  const { headers } = await fetch(new URL(script ?? "", page.url()));
  expect(headers.get("content-encoding")).toMatch(/gzip|br/);
});

test("a failed refresh shows one small error, and the charts stay in place", async () => {
  const page = await open("/");
  const chart = page.getByRole("img", { name: /^Recorded/ });
  const figures = page.locator(".chart-controls");
  const distance = async () =>
    ((await chart.boundingBox())?.y ?? 0) - ((await figures.boundingBox())?.y ?? 0);
  const before = await distance();
  await failRequests(page);
  await page.getByRole("button", { name: "Refresh" }).click();
  const alert = page.getByRole("alert");
  await says(alert, /is unavailable.*request-1.*Try again/);
  await says(page.locator(".live"), "No answer");
  expect((await alert.boundingBox())?.height).toBeLessThan(50);
  expect(await distance()).toBe(before);
});

test("the overview's chart has every send", async () => {
  const page = await open("/");
  const chart = page.getByRole("region", { name: "Recorded and sent" });
  await chart.getByRole("button", { name: "As a table" }).click();
  const unfinished = await page.getByText("so far").count();
  expect(unfinished).toBeGreaterThan(0);
  // By their headings, because a column is left out while its count is 0.
  const headings = await chart.getByRole("columnheader").allTextContents();
  const cells = await chart.locator("tbody :is(th, td)").allTextContents();
  const sends = cells.filter((_, index) => headings[index % headings.length]?.startsWith("Sent"));
  // The chart also has the sends that an operator repeated.
  const { sent_operator } = (await act("GET", "/metrics")).total;
  const { sent_last_day } = await act("GET", "/event-summary");
  expect(sends.reduce((sum, cell) => sum + Number(cell), 0)).toBe(sent_last_day + sent_operator);
});

test("at 1,024 pixels the navigation is a column, and a toast covers no button", async () => {
  await act("POST", "/sweeper/pause", { reason: "The subscriber moves" });
  const page = await open("/events", { width: 1_024 });
  const long = `order-${"0".repeat(200)}-the-end`;
  await page.route(/\/api\/v1\/events(\?|$)/, async (route) => {
    const { items } = await act("GET", "/events");
    const old = { event_id: long, recorded_at: "2019-12-31T12:00:00.000Z" };
    await route.fulfill({ json: { items: [{ ...items[0], ...old }, ...items.slice(1)] } });
  });
  await page.reload();
  const row = page.getByRole("row", { name: /the-end/ });
  expect((await page.getByRole("link", { name: "Sandbox" }).boundingBox())?.x).toBeLessThan(100);
  const id = row.locator("bdi");
  const cell = row.getByRole("rowheader");
  const rightOf = async (one: typeof id) => {
    const { x = 0, width = 0 } = (await one.boundingBox()) ?? {};
    return x + width;
  };
  // A long id is cut at its beginning, so its end is inside the cell.
  expect(await rightOf(id)).toBeLessThanOrEqual(await rightOf(cell));
  const date = row.locator("time").first();
  await says(date, "Dec 31, 2019");
  expect(await rightOf(date)).toBeLessThanOrEqual(await rightOf(row.locator(".cell-time")));

  await page.context().setOffline(true);
  const banners = page.locator(".banner");
  await says(banners, /This device is offline.*local paused the sweeper/);
  const boxes = await Promise.all([0, 1].map((index) => banners.nth(index).boundingBox()));
  expect(boxes[0]?.y).toBe(boxes[1]?.y);
  await page.context().setOffline(false);

  await page.getByRole("link", { name: /^Sweeper/ }).click();
  await page.getByRole("button", { name: "Resume" }).click();
  await confirm(page, "It has moved", "Resume");
  await says(page.getByRole("region", { name: "Results of actions" }), "The sweeper has resumed.");
  // A trial click fails if another element covers the button.
  await page.getByRole("main").getByRole("button", { name: "Pause" }).waitFor();
  // The toast's own button disappears with it.
  const buttons = page.locator("button:visible:not(.toasts *)");
  expect(await page.locator(".toasts button").count()).toBeGreaterThan(0);
  for (const button of await buttons.all()) await button.click({ trial: true });
});

test("on a phone, the select-all box is in line with the boxes of the rows", async () => {
  const boxes = (await open("/events", { width: 390 })).getByRole("checkbox");
  const row = await boxes.nth(1).boundingBox();
  expect((await boxes.first().boundingBox())?.x).toBeCloseTo(row?.x ?? 0, 0);
});

/** Runs in the page. Lists labels that are cut off, and tables that scroll sideways. */
const CUT_OFF = `[...document.querySelectorAll(".pill, .badge, .place, thead th, .cell-ttl, .counts a, .stage-states a, .table-scroll")]
  .filter((one) => {
    if (!one.checkVisibility() || (innerWidth < 960 && one.closest("thead"))) return false;
    const frame = one.parentElement.closest("td, .panel, body").getBoundingClientRect();
    return one.scrollWidth > one.clientWidth + 1 || one.getBoundingClientRect().right > frame.right + 1;
  })
  .map((one) => one.textContent.slice(0, 60))`;

/** Runs in the page. Leaves out errors and payloads, which are shown unchanged. */
const OWN_TEXT = `{
  const main = document.querySelector("main").cloneNode(true);
  for (const one of main.querySelectorAll(".error, .cell-note[title], .mono, code, pre")) one.remove();
  main.textContent;
}`;

/** What axe finds, in both themes. */
async function violationsIn(page: Page, where: ElementContext) {
  const check = async (colorScheme: "light" | "dark", options: RunOptions) => {
    await page.emulateMedia({ colorScheme });
    const args = JSON.stringify([where, { resultTypes: ["violations"], ...options }]);
    const found = await page.evaluate<Result[]>(
      `axe.run(...${args}).then((all) => all.violations)`,
    );
    return found.map(({ id, nodes }) => [colorScheme, id, nodes[0]?.html]);
  };
  return [
    ...(await check("dark", { runOnly: ["color-contrast"] })),
    // This rule of WCAG 2.2 is off by default.
    ...(await check("light", { rules: { "target-size": { enabled: true } } })),
  ];
}

test.for([
  { language: "en", width: 1_440 },
  { language: "ja", width: 390 },
] as const)("every page is accessible, translated and not cut off: $language", async (looks) => {
  const page = await open("/", looks);
  await page.evaluate(axe.source);
  expect.soft(await violationsIn(page, { exclude: ["main"] })).toEqual([]);
  // Five rows of each table are enough.
  const main = { include: ["main"], exclude: ["tbody > tr:nth-child(n + 6)"] };
  const otherWidths = [1_440, 1_024, 390].filter((width) => width !== looks.width);
  for (const path of paths) {
    await go(page, path);
    await expect.poll(() => page.locator(".skeleton, [aria-busy=true]").count()).toBe(0);
    for (const width of [...otherWidths, looks.width]) {
      await page.setViewportSize({ width, height: 844 });
      const where = `${path} at ${width}`;
      expect.soft(await page.evaluate(CUT_OFF), where).toEqual([]);
      expect.soft(await page.evaluate("document.documentElement.scrollWidth"), where).toBe(width);
    }
    expect.soft(await violationsIn(page, main), path).toEqual([]);
    if (looks.language === "en") continue;
    // Product names are Latin in both languages. Three lower-case words are a sentence.
    expect.soft(await page.evaluate(OWN_TEXT), path).not.toMatch(/\b[a-z]+ [a-z]+ [a-z]+\b/);
  }
});
