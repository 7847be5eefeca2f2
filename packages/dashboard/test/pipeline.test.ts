import type { Cause, Overview, Progress, Subscriber } from "@todoke/operations/contract";
import axe from "axe-core";
import type { Locator, Page } from "playwright-core";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { act, appWithMailer, order, recorded, send, system, useSystem } from "./system.ts";
import {
  heading,
  type Looks,
  open,
  pauseClock,
  says,
  textOf,
  updatesTo,
  useBrowser,
} from "./visit.ts";

// The tests of operations show when a stage has which state. Most tests here give the page its answer.

useSystem({ app: appWithMailer });
useBrowser();

let real: Overview;
beforeAll(async () => {
  await send([order("first")]);
  await recorded(1, "sent");
  real = await act("GET", "/overview");
});

const since = "2026-05-20T03:00:00.000Z";
const idle: Progress = { state: "idle", waiting: 0, finished_per_minute: 0 };
const flowing: Progress = {
  state: "flowing",
  waiting: 2,
  arriving_per_minute: 61,
  finished_per_minute: 60,
};
const stalled: Progress = {
  state: "stalled",
  waiting: 771,
  since,
  oldest_at: since,
  arriving_per_minute: 61,
  finished_per_minute: 0,
};
const pipeline = { consumer: flowing, publishing: flowing, recorded_per_minute: 59 };
const stalledConsumer = { consumer: stalled, publishing: idle, recorded_per_minute: 0 };

const subscriber = (name: string, progress?: Progress, more?: Partial<Subscriber>): Subscriber => ({
  name,
  protocol: "sqs",
  state: "ok",
  undelivered: 0,
  groups: [],
  ...(progress && { progress, waiting: progress.waiting }),
  ...more,
});

const cause = (code: Cause["code"], more?: Partial<Cause>): Cause => ({
  code,
  severity: "warning",
  since,
  ...more,
});

/** Opens the overview of a healthy system with two subscribers, with these changes. */
async function openWith(change: Partial<Overview>, looks?: Looks): Promise<Page> {
  const subscribers = [subscriber("Mailer", flowing), subscriber("Warehouse", idle)];
  const event_queue = { waiting: 1, in_flight: 1, recorded: 0, refused: 0 };
  const json = { ...real, causes: [], pipeline, subscribers, event_queue, ...change };
  const list = { items: json.subscribers, total: json.subscribers?.length };
  const page = await open("/system", looks);
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.route("**/api/v1/subscribers", (route) => route.fulfill({ json: list }));
  await page.goto("/");
  await page.locator(".chart-controls").waitFor();
  return page;
}

const picture = (page: Page): Locator => page.locator(".pipeline");
const stages = (page: Page): Locator => picture(page).locator("> li");
const stage = (page: Page, name: string): Locator =>
  stages(page).filter({ has: page.getByRole("heading", { name }) });
const stuck = (page: Page): Locator => stages(page).filter({ hasText: "Stuck here" });
const healthOf = (page: Page) => textsOf(picture(page).locator(".stage-head .pill"));
const subscriberNames = (page: Page) => textsOf(stage(page, "Subscribers").getByRole("listitem"));

/** The text of each visible link or item. */
const textsOf = async (all: Locator): Promise<string[]> =>
  Promise.all((await all.all()).map(async (one) => (await textOf(one)).trim()));

/** The bar of the navigation covers the bottom of a phone's screen. */
async function expectOnFirstScreen(element: Locator): Promise<void> {
  const box = await element.boundingBox();
  const bar = await element.page().getByRole("navigation").first().boundingBox();
  expect(Number(box?.y) + Number(box?.height)).toBeLessThan(Number(bar?.y));
}

test("each stage has its figure, its health and its states, and each count leads to its list", async () => {
  const mail = subscriber("ops@example.com", undefined, { protocol: "email", state: "unknown" });
  const subscribers = [subscriber("Warehouse", idle), mail, subscriber("Mailer", flowing)];
  const page = await openWith({ subscribers: [...subscribers, subscriber("another-app")] });
  await says(picture(page), /1 sent at least once/);
  expect(await textsOf(stages(page))).toEqual([
    "Queue SQS Flowing 2 waiting 61 new/min Retrying 0 SQS redelivers",
    "Transaction Flowing 1 recorded exactly once 60 done/min " +
      "Duplicates 0 skipped, last hour Dead letters 0 cannot be recorded",
    "Notification SNS Flowing 1 sent at least once 60 sent/min " +
      "Pending 0 not sent yet Overdue 0 sweeper retries Stopped 0 retries ended",
    "Subscribers Flowing 2 waiting Mailer Flowing · 2 waiting Warehouse Idle " +
      "2 other subscriptions, not monitored Retrying 0 handler runs again Undelivered 0 retries ended",
  ]);
  const links = await page.getByRole("region", { name: "Pipeline" }).getByRole("link").all();
  expect(await Promise.all(links.map((link) => link.getAttribute("href")))).toEqual([
    "/retrying?reader=consumer",
    ...["/system", "/events", "/types?range=hour", "/dead-letters"],
    ...["/events?state=pending", "/events?state=sent"],
    ...["/events?state=pending", "/events?state=stale", "/events?state=parked"],
    ...["/subscribers", "/subscribers"],
    ...["/retrying?reader=subscribers", "/dead-letters?kind=undelivered"],
  ]);
});

test("a skipped duplicate is counted, and Types has the same figure", async () => {
  await send([order("first")]);
  const page = await open("/");
  const duplicates = picture(page).getByRole("link", { name: /^Duplicates/ });
  await updatesTo(duplicates, "Duplicates 1 skipped, last hour");
  await says(picture(page), "1 recorded exactly once");
  await page.getByText("24 hours", { exact: true }).click();
  await says(duplicates, "Duplicates 1 skipped, last 24 h");
  await duplicates.click();
  await says(page.locator(".type-row"), /^order.placed \S+ 1 1 0 0 0 0$/);
});

test("the pipeline needs no request of its own", async () => {
  const page = await open("/system");
  const paths = new Set<string>();
  page.on("request", (request) => paths.add(new URL(request.url()).pathname));
  await page.goto("/");
  await says(picture(page), /Duplicates \d.* \d sent/);
  await says(page.getByRole("main"), "30 days");
  const ofApi = [...paths].filter((path) => path.startsWith("/api/")).toSorted();
  expect(ofApi.map((path) => path.replace("/api/v1", ""))).toEqual([
    "/event-expiry",
    "/event-summary",
    "/me",
    "/metrics",
    "/overview",
    "/sandbox",
  ]);
});

const paused = {
  state: "paused",
  pause: { by: "hanako", at: since, reason: "Ticket `7`" },
} as const;

test.for<[string, Partial<Overview>, string[]]>([
  [
    "a pause, after the consumer has just worked",
    { consumer: paused, causes: [cause("consumer_paused")] },
    ["Backlog", "Paused", "Flowing", "Flowing"],
  ],
  [
    "a long pause",
    { consumer: paused, pipeline: stalledConsumer, causes: [cause("consumer_paused")] },
    ["Backlog", "Paused", "Idle", "Flowing"],
  ],
  [
    "a stopped sst dev",
    { pipeline: { ...pipeline, consumer: idle }, causes: [cause("dev_not_running")] },
    ["Idle", "Not running", "Flowing", "Flowing"],
  ],
  [
    "stopped events",
    { causes: [cause("parked", { severity: "critical" })] },
    ["Flowing", "Flowing", "Critical", "Flowing"],
  ],
  [
    "queues that cannot be read",
    { pipeline: { ...pipeline, consumer: { state: "unknown" } }, subscribers: undefined },
    ["Unknown", "Unknown", "Flowing", "Unknown"],
  ],
  [
    "only another app's subscription",
    { subscribers: [subscriber("another-app")] },
    ["Flowing", "Flowing", "Flowing", "Not monitored"],
  ],
])("each stage has one health: %s", async ([, change, expected]) => {
  const page = await openWith(change);
  expect(await healthOf(page)).toEqual(expected);
  expect(await picture(page).locator(".stage-mark, .stage-flag").count()).toBe(0);
});

test("no stage looks healthy beside its critical problem", async () => {
  const page = await openWith({
    causes: [
      cause("not_recording", { severity: "critical", source: "consumer" }),
      cause("sweeper_late", { severity: "critical" }),
      cause("subscriber_failing", { severity: "critical", subscriber: "Mailer" }),
    ],
  });
  expect(await healthOf(page)).toEqual(["Backlog", "Critical", "Critical", "Critical"]);
  expect(await textsOf(page.locator(".stage-mark"))).toEqual(["Errors", "Sweeper late"]);
  expect((await subscriberNames(page))[0]).toBe("Mailer Critical · Errors · 2 waiting");
});

test("work that is retried after an error is not shown as flowing, on either page", async () => {
  const failing = { failures: 3, since, failed_at: since, error: "RangeError" };
  const page = await openWith({
    subscribers: [subscriber("Mailer", flowing, { state: "failing", failing })],
    causes: [
      cause("not_announcing", { severity: "info", source: "sns" }),
      cause("subscriber_failing", { severity: "info", subscriber: "Mailer" }),
    ],
  });
  expect(await healthOf(page)).toEqual(["Flowing", "Flowing", "Retrying", "Retrying"]);
  await picture(page).getByRole("link", { name: "Subscribers" }).click();
  await says(page.locator(".finding .pill.tone-calm"), "Retrying Errors");
});

test("a queue that cannot be read is not shown as empty", async () => {
  const tax = subscriber("Tax", { state: "unknown" });
  const some = await openWith({ subscribers: [subscriber("Mailer", flowing), tax] });
  await says(stage(some, "Subscribers"), /^Subscribers Unknown 2\+ waiting/);
  const consumer = { state: "unknown" } as const;
  const none = await openWith({ subscribers: [tax], pipeline: { ...pipeline, consumer } });
  await says(picture(none), /^Queue SQS Unknown – waiting .* Subscribers Unknown – waiting/);
});

test.for<[string, Partial<Overview>]>([
  ["Transaction", { pipeline: stalledConsumer, causes: [cause("not_recording")] }],
  [
    "Transaction",
    { pipeline: stalledConsumer, causes: [cause("not_recording", { source: "lambda" })] },
  ],
  [
    "Transaction",
    { pipeline: stalledConsumer, causes: [cause("not_recording", { source: "postgres" })] },
  ],
  ["Notification SNS", { pipeline: { ...pipeline, publishing: stalled } }],
  // A FIFO queue during an outage of SNS.
  [
    "Notification SNS",
    {
      pipeline: { ...stalledConsumer, publishing: stalled },
      causes: [cause("not_announcing", { source: "sns" })],
    },
  ],
  ["Subscribers", { subscribers: [subscriber("Mailer", stalled), subscriber("Warehouse", idle)] }],
])("only the place where events are stuck is marked: %s", async ([name, change]) => {
  const page = await openWith(change);
  expect(await textsOf(stuck(page))).toEqual([expect.stringMatching(`^${name} Stalled`)]);
});

test("a consumer that is stalled without an error is not marked with one", async () => {
  const page = await openWith({ pipeline: stalledConsumer, causes: [cause("not_recording")] });
  await says(stage(page, "Queue"), "Backlog 771 waiting 61 new/min");
  await says(stuck(page), /^Transaction Stalled Stuck here .* 0 done\/min Duplicates/);
});

test("a stage that has a problem but makes progress has a mark", async () => {
  const page = await openWith({
    causes: [
      cause("not_recording", { source: "dynamodb" }),
      cause("sweeper_paused"),
      cause("subscriber_failing", { subscriber: "Warehouse" }),
      cause("subscriber_missing", { subscriber: "Billing" }),
      cause("undelivered"),
    ],
    subscribers: [
      subscriber("Mailer", flowing),
      subscriber("Warehouse", flowing),
      subscriber("another-app", undefined, { undelivered: 3 }),
    ],
  });
  await says(stage(page, "Transaction"), /^Transaction Flowing .* 60 done\/min Errors Duplicates/);
  await says(stage(page, "Notification"), /SNS Flowing .* 60 sent\/min Sweeper paused Pending/);
  expect(await subscriberNames(page)).toEqual([
    "Billing Not subscribed",
    "Warehouse Errors · 2 waiting",
    "Mailer Flowing · 2 waiting",
    "1 other subscription, not monitored Undelivered",
  ]);
});

test.for(["en", "ja"] as const)(
  "on a phone, the verdict and its card fit the first screen, before the picture: %s",
  async (language) => {
    const causes = [cause("not_recording", { severity: "critical", source: "dynamodb" })];
    const page = await openWith({ pipeline: stalledConsumer, causes }, { width: 390, language });
    // What Safari's own bars leave of such a phone.
    await page.setViewportSize({ width: 390, height: 664 });
    const card = page.locator(".problem-card");
    await expectOnFirstScreen(card);
    const boxes = await Promise.all(
      [heading(page), card, picture(page)].map((one) => one.boundingBox()),
    );
    const tops = boxes.map((box) => Number(box?.y));
    expect(tops).toEqual(tops.toSorted((a, b) => a - b));
  },
);

describe("six problems", () => {
  const causes = [
    cause("not_recording", {
      severity: "critical",
      source: "dynamodb",
      error: "ThrottlingException: Throughput exceeds the current capacity of your table",
      event_types: ["order.placed"],
    }),
    cause("webhook_refused", { webhook: "stripe", reason: "wrong_signature", count: 14 }),
    cause("subscriber_failing", { subscriber: "Mailer", error: "RangeError: No such address" }),
    cause("load_failing", { event_types: ["price.changed"], count: 1_200 }),
    cause("type_missed", {
      subscriber: "Warehouse",
      event_types: ["order.paid"],
      since: undefined,
    }),
    cause("consumer_paused"),
  ];
  const toggles = (page: Page, expanded: boolean): Locator =>
    page.locator(".problems h2").getByRole("button", { expanded });

  test.for([
    { language: "en", theme: "light" },
    { language: "ja", theme: "dark" },
  ] as const)(
    "they fit a laptop with the pipeline, and are accessible: $language",
    async (looks) => {
      const page = await openWith({ causes }, looks);
      await says(heading(page), /^(Action needed\. 6 problems|対応が必要です。 問題 6 件)$/);
      await page.evaluate(axe.source);
      const options = JSON.stringify({ rules: { "target-size": { enabled: true } } });
      // What a browser's own bars leave of 1366 × 768 and 1280 × 720.
      for (const [width, height] of [
        [1_366, 650],
        [1_280, 600],
        [390, 844],
      ] as const) {
        await page.setViewportSize({ width, height });
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
        const violations = `axe.run("h1, .problems, .pipeline", ${options}).then((all) => all.violations)`;
        expect(await page.evaluate(violations)).toEqual([]);
        const box = await picture(page).boundingBox();
        if (width > 390) expect(Number(box?.y) + Number(box?.height)).toBeLessThan(height);
      }
    },
  );

  test.for(["en", "ja"] as const)(
    "with five of them, the TTL and the sweeper fit 1440 × 900: %s",
    async (language) => {
      const names = ["Billing", "Mailer", "Search", "Stock", "Warehouse"];
      const subscribers = names.map((name) => subscriber(name, flowing));
      const page = await openWith({ causes: causes.slice(0, 5), subscribers }, { language });
      await page.setViewportSize({ width: 1_440, height: 900 });
      await says(page.locator(".overview-figures"), /30 (days|日)/);
      const box = await page.locator(".overview-figures").boundingBox();
      expect(Number(box?.y) + Number(box?.height)).toBeLessThan(900);
    },
  );

  test("a folded one has its cause on its line, and only the critical one is filled", async () => {
    const page = await openWith({ causes, consumer: paused });
    expect(await textsOf(page.locator(".problem-cause"))).toEqual([
      "Reason: Ticket `7`",
      expect.stringMatching(/^Compare its secret with the provider's/),
      expect.stringMatching(/^It wants .*, which no definition has/),
      expect.stringMatching(/^SQS retries these events/),
      "RangeError: No such address",
    ]);
    const fills = await page.evaluate<string[]>(
      `[...document.querySelectorAll(".problem-card")].map((card) => getComputedStyle(card).backgroundColor)`,
    );
    const isFilled = fills.map((fill) => fill !== "rgba(0, 0, 0, 0)");
    expect(isFilled).toEqual([true, false, false, false, false, false]);
  });

  test.for([
    ["leaves out a wait", cause("not_yet", { severity: "info" }), "6"],
    [
      "says that dead letters without a card can be more",
      cause("dead_letters", { count: 9 }),
      "7+",
    ],
  ] as const)("their count %s", async ([, another, count]) => {
    const page = await openWith({ causes: [...causes, another] });
    await expect.poll(() => page.locator(".problem-card").count()).toBe(7);
    expect(await textOf(heading(page))).toBe(`Action needed. ${count} problems`);
  });

  test("each has one line, and keeps its fold and the focus when the order changes", async () => {
    const page = await openWith({ causes });
    const line = (hasText: string) => page.locator(".problem-card").filter({ hasText });
    await says(
      line("Mailer"),
      /since 12:00:00 RangeError: No such address 2 waiting for \d+m Open Subscribers ?$/,
    );
    await says(line("Warehouse"), /misses order.paid events It wants .* Open Subscribers ?$/);
    expect(await textsOf(toggles(page, true))).toEqual([expect.stringMatching(/^DynamoDB/)]);
    await line("DynamoDB").getByRole("button").press("Space");
    await line("stripe").getByRole("button").press("Enter");
    await says(line("stripe"), "Compare its secret");

    const later = causes.map((one) =>
      one.webhook ? { ...one, severity: "info", count: 15 } : one,
    );
    await page.route("**/api/v1/overview?*", (route) =>
      route.fulfill({ json: { ...real, causes: later } }),
    );
    await updatesTo(page.locator(".problem-card").last(), /stripe.*15 requests/);
    expect(await textsOf(toggles(page, true))).toEqual([expect.stringContaining("stripe")]);
    expect(await textOf(page.locator(":focus"))).toContain("stripe");
    expect(await toggles(page, false).count()).toBe(5);
  });
});

test("a pause does not hide a critical problem", async () => {
  const outage = cause("not_announcing", { severity: "critical", source: "sns" });
  const page = await openWith({ consumer: paused, causes: [cause("consumer_paused"), outage] });
  await says(page.locator("h1 .tone-bad"), "Action needed.");
  await says(page.locator(".problem-card").first(), /^ ?Critical SNS/);
});

test("of twelve subscribers, those with a problem are named and the others are counted", async () => {
  const long = "WarehouseInventoryReservationSynchronizerForTheKansaiRegion";
  const subscribers = [
    ...Array.from("ABCDEFGH", (letter) => subscriber(`Shop${letter}`, flowing)),
    subscriber("Tax", { state: "unknown" }),
    subscriber("Vouchers", flowing),
    subscriber("Wallet", { ...flowing, state: "behind" }),
    subscriber(long, stalled),
  ];
  const causes = [cause("subscriber_failing", { subscriber: "Vouchers" })];
  const page = await openWith({ subscribers, causes }, { width: 390 });
  const names = (await subscriberNames(page)).map((text) => text.split(" ")[0]);
  expect(names).toEqual([long, "Wallet", "Tax", "Vouchers", "8"]);
  expect(await page.getByRole("link", { name: "8 more" }).getAttribute("href")).toBe(
    "/subscribers",
  );
  await page.evaluate(axe.source);
  const options = JSON.stringify({ rules: { "target-size": { enabled: true } } });
  for (const [width, colorScheme] of [
    [320, "light"],
    [1_024, "light"],
    [1_280, "dark"],
  ] as const) {
    await page.setViewportSize({ width, height: 844 });
    await page.emulateMedia({ colorScheme });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
    const violations = `axe.run(".pipeline", ${options}).then((all) => all.violations)`;
    expect(await page.evaluate(violations)).toEqual([]);
  }
});

test("when the API stops answering, every state is unknown", async () => {
  const shops = Array.from("ABCDEFGH", (letter) => subscriber(`Shop${letter}`, flowing));
  const page = await openWith({ subscribers: [subscriber("Mailer", stalled), ...shops] });
  await page.route("**/api/v1/**", (route) => route.abort());
  await updatesTo(picture(page), /^Queue SQS Unknown – waiting Retrying/);
  expect(await healthOf(page)).toEqual(["Unknown", "Unknown", "Unknown", "Unknown"]);
  expect(await subscriberNames(page)).toEqual([
    "Mailer Unknown",
    "ShopA Unknown",
    "ShopB Unknown",
    "ShopC Unknown",
    "5 more",
  ]);
});

test("the Subscribers page has stalled ones first, with the states of the picture", async () => {
  const page = await openWith({
    causes: [cause("subscriber_missing", { subscriber: "Billing" })],
    subscribers: [
      subscriber("another-app"),
      subscriber("Mailer", flowing),
      subscriber("Points", idle, { state: "undelivered", undelivered: 3 }),
      subscriber("Tax", { state: "unknown" }),
      subscriber("Wallet", { ...flowing, state: "behind" }),
      subscriber("Warehouse", stalled),
    ],
  });
  await picture(page).getByRole("link", { name: "Subscribers" }).click();
  const items = page.locator(".findings").getByRole("listitem");
  await says(items, "another-app");
  expect(await textsOf(items)).toEqual(
    [
      /^Not subscribed Billing /,
      /^Stalled Warehouse Stalled since 12:00:00 Waiting 771 .* New 61\/min Done 0\/min /,
      /^Behind Wallet /,
      /^Idle Points Undelivered /,
      /^Unknown Tax /,
      /^Flowing Mailer /,
      /^Not monitored another-app /,
    ].map((text) => expect.stringMatching(text)),
  );
});

test("a real outage of SNS marks the stage Notification", async () => {
  const outage = system.faults.add({
    operation: "PublishBatch",
    fault: { kind: "fail-entries", entries: () => true },
  });
  onTestFinished(() => outage.remove());
  await send([order("waits-1"), order("waits-2"), order("waits-3")]);
  await recorded(3, "pending");
  await expect.poll(() => system.consumer.underWay).toBe(0);
  await act("GET", "/overview");
  system.clock.advance(3 * 60_000);
  await system.sweeper.run();
  const page = await open("/");
  await updatesTo(picture(page), /Notification SNS Retrying .* Overdue 3 /);
  await says(page.getByRole("main"), /^(?!.*(Stalled|Stuck here)).*No action needed yet/);
  system.clock.advance(3 * 60_000);
  await system.sweeper.run();
  await updatesTo(page.getByRole("main"), /Action needed/);
  await updatesTo(stuck(page), /^Notification SNS Stalled .* Overdue 3 /);
  await stuck(page).getByRole("link", { name: "Notification" }).click();
  await says(page.getByRole("navigation", { name: "States" }), "Pending 0 Overdue 3");
  await says(page.getByRole("main"), /Show 3 overdue| 3 events/);
});

describe("the first screen, without scrolling", () => {
  beforeAll(() => system.reset());

  const until = (isDone: () => unknown) => vi.waitUntil(isDone, 60_000);

  const problems = (page: Page): Locator => page.locator(".problems");
  const region = (page: Page, name: string | RegExp): Locator =>
    page.getByRole("region", { name, exact: true });
  const blocksOf = (page: Page): Locator[] => [
    picture(page),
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

  test("an empty system leads to the Sandbox", async () => {
    const page = await open("/");
    await page.getByRole("link", { name: "Send one in the Sandbox" }).click();
    await says(heading(page), "Sandbox");
  });

  test("the first event is counted with the overview's next answer", async () => {
    const page = await open("/");
    await says(picture(page), " 0 recorded");
    await pauseClock(page);
    await send([order("first")]);
    await until(async () => (await act("GET", "/overview")).pipeline.recorded_per_minute > 0);
    // The summary's own poll is 15 seconds away.
    await page.clock.fastForward(6_000);
    await says(picture(page), " 1 recorded");
  });

  describe("without a problem", () => {
    beforeAll(async () => {
      await send([order("first")]);
      await recorded(1, "sent");
    });

    test.for([1_280, 390])("the pipeline, the TTL and the sweeper are first: %i", async (width) => {
      const page = await open("/", { width });
      await says(heading(page), "No problems.");
      await says(region(page, "TTL"), "30 days");
      expect((await edgesOf(picture(page))).top - (await bottomOfHead(page))).toBeLessThan(20);
      for (const block of blocksOf(page))
        expect((await edgesOf(block)).bottom).toBeLessThan(await bottomOfScreen(page));
      await says(page.locator("main .button-main"), /^ ?Simulate a stuck notification$/);
    });

    test("events that wait on purpose do not take their place", async () => {
      const causes = [
        { code: "not_yet", severity: "info", count: 2, event_types: ["refund.asked"] },
      ];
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
      for (const block of blocksOf(page))
        expect((await edgesOf(block)).top).toBeGreaterThan(bottom);

      // The heading and the only filled button have the card's colour.
      const colour = await styleOf(page, ".problem-card .pill", "background-color");
      expect(await styleOf(page, "h1 span", "color")).toBe(colour);
      expect(await styleOf(page, ".problem-card .button", "background-color")).toBe(colour);
      expect(await page.locator("main .button-main").count()).toBe(1);
    });
  });
});
