import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import axe, { type AxeResults, type ElementContext, type RunOptions } from "axe-core";
import type { Page } from "playwright-core";
import { beforeAll, expect, inject, test, vi } from "vitest";
import { putFailures, undelivered } from "../../api/test/fill.ts";
import {
  act,
  appWithMailer,
  heading,
  open,
  order,
  recorded,
  sandbox,
  says,
  send,
  startSystemAndBrowser,
  system,
  textOf,
} from "./visit.ts";

startSystemAndBrowser({ app: appWithMailer });

const paths = [
  ...["/", "/events", "/events/sent-1", "/dead-letters", "/sweeper", "/activity", "/system"],
  ...["/subscribers", "/dead-letters?kind=undelivered", "/sandbox", "/search?text=sent"],
];

/** Events in each state, dead letters, an undelivered notification, an action and a job. */
beforeAll(async () => {
  await send([order("sent-1"), order("sent-2"), order("wrong", { currency: "yen" })]);
  await recorded(2, "sent");
  await act("POST", "/events/sent-1/republish", { reason: "Lost somewhere", force: true });
  await send([order("sent-1", { freight: 1 })]);
  await putFailures(system.clients.dynamodb, [undelivered("sent-2")]);
  await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 2, 20_000);
  const { items } = await act("GET", "/dead-letters/list");
  const events = { event_ids: ["sent-1"] };
  const job = await act("POST", "/jobs", { action: "event.republish", events, reason: "Ticket 7" });
  paths.splice(1, 0, `/dead-letters/${items[0].message_id}`, `/jobs/${job.id}`);
  await act("POST", "/sandbox/park", {});
  await sandbox({ sns_refuses: true });
  await send([order("waits-1"), order("waits-2")]);
  await recorded(2, "pending");
});

/** Navigates as a link does, without reloading. */
const go = async (page: Page, path: string) => {
  const to = JSON.stringify(path);
  await page.evaluate(`history.pushState(null, "", ${to}); dispatchEvent(new Event("popstate"))`);
};

async function load(page: Page, path: string): Promise<void> {
  await go(page, path);
  await expect.poll(() => page.locator(".skeleton, [aria-busy=true]").count()).toBe(0);
}

async function failRequests(page: Page): Promise<void> {
  const problem = { title: "", status: 503, code: "unavailable", request_id: "request-1" };
  const contentType = "application/problem+json";
  await page.route("**/api/v1/**", (route) =>
    route.fulfill({ status: 503, contentType, body: JSON.stringify(problem) }),
  );
}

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
  await says(page.getByRole("main"), "Lost somewhere");

  await page.route("**/api/v1/search?*", async (route) => {
    await new Promise((answer) => setTimeout(answer, 6_000));
    await route.continue();
  });
  await go(page, "/search?text=wai");
  await says(page.getByRole("main"), "The API is slow");
  await says(page.getByRole("main"), "waits-1");
});

test("a user signs in with a token, and typed text survives a second sign-in", async () => {
  const page = await open("/system");
  let known = "todoke_first";
  const hashes: (string | undefined)[] = [];
  await page.route("**/api/v1/**", async (route) => {
    const headers = route.request().headers();
    const body = route.request().postData();
    if (headers["x-ops-token"] !== known) {
      const problem = { title: "", status: 401, code: "not_authenticated", request_id: "1" };
      const contentType = "application/problem+json";
      return route.fulfill({ status: 401, contentType, body: JSON.stringify(problem) });
    }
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
  await page.getByRole("button", { name: "Republish …" }).click();
  await page.getByLabel("Reason").fill("Half a sentence");

  known = "todoke_second";
  await page.getByRole("checkbox").check();
  await page.getByRole("button", { name: "Republish", exact: true }).click();
  await enter("todoke_second");
  expect(await page.getByLabel("Reason").inputValue()).toBe("Half a sentence");
  await page.getByRole("button", { name: "Republish", exact: true }).click();
  await says(page.getByRole("main"), "Half a sentence");
  expect(hashes).toHaveLength(2);
  expect(hashes[0]).toBe(hashes[1]);
});

test("the overview says since when the API has not answered", async () => {
  const page = await open("/");
  await says(heading(page), /need/);
  await page.route("**/api/v1/**", (route) => route.abort());
  await says(heading(page), /The API has not answered since \d\d:\d\d:\d\d\./);
});

test("a page sends its requests in parallel", async () => {
  const page = await open("/system");
  const requested = new Set<string>();
  // No request is answered, so none can have waited for another.
  await page.route("**/api/v1/**", (route) => {
    requested.add(new URL(route.request().url()).pathname.slice("/api/v1".length));
  });
  await page.goto("/events");
  const all = ["/event-types", "/events", "/jobs", "/me", "/overview"];
  await expect.poll(() => [...requested]).toEqual(expect.arrayContaining(all));
  // Only the total waits for the list, which it would otherwise slow down.
  expect([...requested]).not.toContain("/event-count");
});

test("the script and either language are below 80 KB with gzip", async () => {
  const folder = join(inject("page"), "assets");
  const scripts = readdirSync(folder).filter((name) => name.endsWith(".js"));
  for (const otherLanguage of ["en-", "ja-"]) {
    const loaded = scripts.filter((name) => !name.startsWith(otherLanguage));
    const sizes = loaded.map((name) => gzipSync(readFileSync(join(folder, name))).length);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(80_000);
  }
  const page = await open("/system");
  const script = await page.locator("script[type=module]").getAttribute("src");
  const { headers } = await fetch(new URL(script ?? "", page.url()));
  expect(headers.get("content-encoding")).toMatch(/gzip|br/);
});

test("a failed refresh shows one small error, and the charts stay in place", async () => {
  const page = await open("/");
  const chart = page.getByRole("img", { name: /^Recorded/ });
  const figures = page.getByRole("region", { name: "Figures" });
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

test("the overview's figures agree with its chart and with the lists that they link to", async () => {
  const page = await open("/");
  const lines = page
    .getByRole("img", { name: /^Recorded/ })
    .locator("path.line:not(.series-deploy)");
  const points = (await lines.first().getAttribute("d"))?.split("L") ?? [];
  const figures = page.getByRole("region", { name: "Figures" });
  await says(figures, /Pending [23] .*Stopped 1 .*Dead letters 2/);
  const figure = async (name: string) =>
    Number(new RegExp(`${name} (\\d+)`).exec(await textOf(figures))?.[1]);
  const pending = await figure("Pending");
  const sent = await figure("Sent in an hour");
  await page.getByRole("button", { name: "As a table" }).first().click();
  const unfinished = await page.getByText("so far").count();
  expect(unfinished).toBeGreaterThan(0);
  // The line includes an unfinished minute only if it rises. In SVG, y grows downwards.
  const finished = (await page.locator(".chart-table tbody tr").count()) - unfinished;
  const [previousY = 0, lastY = 0] = points.slice(-2).map((point) => Number(point.split(" ")[1]));
  if (points.length > finished) expect(lastY).toBeLessThan(previousY);
  else expect(points).toHaveLength(finished);
  const cells = await page.locator(".chart-table tbody td:not(:nth-child(2))").allTextContents();
  expect(cells.reduce((sum, cell) => sum + Number(cell), 0)).toBe(sent);
  await figures.getByRole("link", { name: "Pending" }).click();
  await says(page.getByRole("main"), `${pending} events`);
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
  expect(await rightOf(date)).toBeLessThanOrEqual(await rightOf(row.locator(".cell-recorded_at")));

  await page.context().setOffline(true);
  const banners = page.locator(".banner");
  await says(banners, /This device is offline.*local paused the sweeper/);
  const boxes = await Promise.all([0, 1].map((index) => banners.nth(index).boundingBox()));
  expect(boxes[0]?.y).toBe(boxes[1]?.y);
  await page.context().setOffline(false);

  await page.getByRole("link", { name: /^Sweeper/ }).click();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByLabel("Reason").fill("It has moved");
  await page.getByRole("dialog").getByRole("button", { name: "Resume" }).click();
  await says(page.getByRole("region", { name: "Results of actions" }), "The sweeper has resumed.");
  // A trial click fails if another element covers the button.
  await page.getByRole("main").getByRole("button", { name: "Pause" }).waitFor();
  // The toast's own button disappears with it.
  const buttons = page.locator("button:visible:not(.toasts *)");
  expect(await page.locator(".toasts button").count()).toBeGreaterThan(0);
  for (const button of await buttons.all()) await button.click({ trial: true });
});

/** Runs in the page. Lists labels that are cut off, and tables that scroll sideways. */
const CUT_OFF = `[...document.querySelectorAll(".pill, .badge, .place, thead th, .cell-sent_by, .table-scroll")]
  .filter((one) => {
    if (!one.checkVisibility() || (innerWidth < 960 && one.closest("thead"))) return false;
    const frame = one.parentElement.closest("td, .panel, body").getBoundingClientRect();
    return one.scrollWidth > one.clientWidth + 1 || one.getBoundingClientRect().right > frame.right + 1;
  })
  .map((one) => one.textContent.slice(0, 60))`;

test.each(["en", "ja"] as const)(
  "no page is cut off at any width: %s",
  async (language) => {
    const page = await open("/", { language });
    for (const path of paths) {
      await load(page, path);
      for (const width of [1_440, 1_024, 390]) {
        await page.setViewportSize({ width, height: 844 });
        const where = `${path} at ${width}`;
        expect.soft(await page.evaluate(CUT_OFF), where).toEqual([]);
        expect.soft(await page.evaluate("document.documentElement.scrollWidth"), where).toBe(width);
      }
    }
  },
  120_000,
);

test("on a phone, the select-all box is in line with the boxes of the rows", async () => {
  const boxes = (await open("/events", { width: 390 })).getByRole("checkbox");
  const row = await boxes.nth(1).boundingBox();
  expect((await boxes.first().boundingBox())?.x).toBeCloseTo(row?.x ?? 0, 0);
});

test("no Japanese page has an English sentence of ours", async () => {
  const page = await open("/", { language: "ja" });
  for (const path of paths) {
    await load(page, path);
    // Errors and payloads are shown unchanged.
    const text = await page.evaluate<string>(`{
      const main = document.querySelector("main").cloneNode(true);
      for (const one of main.querySelectorAll(".error, .cell-last_error, .dead-letter p.small, .mono, code, pre")) one.remove();
      main.textContent;
    }`);
    // Product names are Latin in both languages. Three lower-case words are a sentence.
    expect.soft(text.match(/\b[a-z]+ [a-z]+ [a-z]+\b/g) ?? [], path).toEqual([]);
  }
});

test.each([
  { language: "en", width: 1_440 },
  { language: "ja", width: 390 },
] as const)(
  "axe finds no violation on any page in either theme: $language",
  async (looks) => {
    const page = await open("/", looks);
    await page.evaluate(axe.source);
    const check = async (where: ElementContext, options: RunOptions) => {
      const run = [where, { resultTypes: ["violations"], ...options }].map((x) =>
        JSON.stringify(x),
      );
      const { violations } = await page.evaluate<AxeResults>(`axe.run(${run})`);
      return violations.map(({ id, nodes }) => [id, nodes[0]?.html]);
    };
    const checkBothThemes = async (where: ElementContext) => {
      // This rule of WCAG 2.2 is off by default.
      const found = await check(where, { rules: { "target-size": { enabled: true } } });
      await page.emulateMedia({ colorScheme: "dark" });
      found.push(...(await check(where, { runOnly: ["color-contrast"] })));
      await page.emulateMedia({ colorScheme: "light" });
      return found;
    };
    expect.soft(await checkBothThemes({ exclude: ["main"] })).toEqual([]);
    // Five rows of each table are enough.
    const main = { include: ["main"], exclude: ["tbody > tr:nth-child(n + 6)"] };
    for (const path of paths) {
      await load(page, path);
      expect.soft(await checkBothThemes(main), path).toEqual([]);
    }
  },
  180_000,
);
