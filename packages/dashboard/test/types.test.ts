import { toCounterPeriod } from "@todoke/core/telemetry/periods";
import { giftsApp } from "@todoke/testing/app/app";
import {
  buildFailure,
  buildUndelivered,
  putCounters,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import axe from "axe-core";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { act, recorded, send, system, useSystem } from "./system.ts";
import { confirm, exportCsv, open, says, textOf, updatesTo, useBrowser, verdict } from "./visit.ts";

useSystem({ app: giftsApp });
useBrowser();

const QUIET = "請求書#月次 & more";
const event = (type: string, data: object) => JSON.stringify({ type, data });

beforeAll(async () => {
  await putCounters(system.clients.dynamodb, Date.now() - 3 * 86_400_000, [QUIET], 5);
  await send([event("season.opened", { id: "spring" }), event("season.opened", { id: "summer" })]);
  await recorded(2);
  await send([
    event("season.opened", { id: "spring" }),
    event("season.opened", {}),
    event("price.changed", { id: "tea" }),
    event("random.8f3a", {}),
  ]);
  await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 2, 60_000);
});

test("each type has its figures, and they lead to lists with the same totals", async () => {
  const page = await open("/");
  const main = page.getByRole("main");
  const row = (type: string) => page.getByRole("row", { name: new RegExp(`^${type}`) });
  await page.getByRole("navigation").getByRole("link", { name: "Types" }).click();
  await updatesTo(row("season.opened"), /:\d\d 2 1 1 0 0 0$/);
  await updatesTo(row("price.changed"), / 0 0 0 1 0 0$/);
  await says(row("random.8f3a"), /Not registered 0 0 1 0 0 0$/);
  await says(row(QUIET), /Quiet 0 0 0 0 0 0$/);
  expect(await exportCsv(page)).toContainEqual(
    expect.stringMatching(/^"season.opened",2,1,1,0,0,"20/),
  );

  const follow = async (type: string, name: string, text: RegExp) => {
    await row(type).getByRole("link", { name, exact: true }).click();
    await says(main, text);
    await page.goBack();
  };
  await follow("season.opened", "season.opened", / 2 events Clear filters/);
  await follow("season.opened", "2", / 2 events Clear filters/);
  await follow("season.opened", "1", / 1 dead letter Clear filters/);
  await follow("price.changed", "1", /Handled by.* 1 event Clear filters/);
  await row(QUIET).getByRole("link").click();
  expect(new URL(page.url()).searchParams.get("event_type")).toBe(QUIET);
  expect(new URL(page.url()).searchParams.has("to")).toBe(true);
});

test("range and order are in the URL, and a changed figure moves no row", async () => {
  const page = await open("/types?order=failures");
  const names = page.getByRole("rowheader");
  await says(names, `price.changed random.8f3a season.opened ${QUIET}`);
  await putFailures(
    system.clients.dynamodb,
    ["A", "B"].map((id) => ({ ...buildFailure(id), eventType: QUIET })),
  );
  await updatesTo(page.getByRole("row").last(), /more .* Quiet 0 0 2 0 0 0$/);

  await page.getByText("Longest quiet").click();
  await says(names, `${QUIET} season.opened price.changed random.8f3a`);
  await page.getByText("7 days").click();
  await says(page.getByRole("row").nth(1), /May 17, 12:\d\d 5 0 2 0 0 0$/);
  expect(new URL(page.url()).search).toBe("?order=silence&range=week");
});

test("a type that fails only in a subscriber is first, and leads to its notifications", async () => {
  const mails = ["A", "B", "C"].map((id) => ({
    ...buildUndelivered(id),
    eventType: "user.invited",
  }));
  await putFailures(system.clients.dynamodb, [...mails, buildUndelivered("D")]);
  const page = await open("/types?order=failures");
  const first = page.getByRole("row").nth(1);
  await says(first, /^user.invited .*0 0 0 0 3 0$/);
  await first.getByRole("link", { name: "3", exact: true }).click();
  await says(page.getByRole("main"), /3 notifications.*The mailbox is full/);
});

test("ignored types are counted, and have no link to an empty list", async () => {
  await send([event("line.follow", {}), event("line.follow", { again: true }), event("ping", {})]);
  const page = await open("/types");
  const row = (name: string) => page.getByRole("row", { name });
  await updatesTo(row("line.follow"), /Ignored, not stored 0 0 0 0 0 2 2 by wildcard$/);
  await updatesTo(row("ping"), /Ignored, not stored 0 0 0 0 0 1$/);
  expect(await row("line.follow").getByRole("link").count()).toBe(0);
  expect(await exportCsv(page)).toContainEqual(expect.stringMatching(/^"line.follow",0,.*,2,2,$/));

  await send(Array.from({ length: 70 }, (_, index) => event(`line.invented${index}`, {})));
  await updatesTo(page.getByRole("main"), /Too many types are ignored/);
  const phone = await open("/types", { width: 390, language: "ja" });
  await says(phone.getByRole("row", { name: "line.follow" }), /保存なし.*うちワイルドカード 2$/);
  expect(await phone.evaluate("document.documentElement.scrollWidth")).toBe(390);
});

test("Types and the charts say so if their counts are an estimate, and only then", async () => {
  const [types, overview] = [await open("/types"), await open("/")];
  await says(overview.getByRole("main"), /queue counts can be a minute late/);
  await says(types.getByRole("main"), /season.opened/);
  for (const page of [types, overview])
    expect(await textOf(page.getByRole("main"))).not.toContain("an estimate");
  // As version 0.9 has stored them.
  const rows = (["minute", "hour"] as const).map((kind) => ({
    kind,
    id: toCounterPeriod(kind, system.clock.now()),
    duplicates: 1,
  }));
  await putRows(system.clients.dynamodb, "Ops", rows);
  await updatesTo(types.getByRole("main"), /These counts are an estimate/);
  await says((await open("/")).getByRole("main"), /The charts are an estimate/);
});

describe("unknown types", () => {
  const ODD = '=<b>a & "b"</b>. c ';
  const repeat = (length: number, body: (index: number) => string) =>
    Array.from({ length }, (_, index) => body(index));

  beforeAll(async () => {
    await system.reset();
    await send([
      ...repeat(6, (id) => event("order.lost", { id })),
      ...repeat(4, (id) => event(ODD, { id })),
      ...repeat(21, (index) => event(`random.${10 + index}`, {})),
      ...repeat(5, (id) => `{"type":"season.opened","data":{"id":${id}`),
      event("season.opened", {}),
    ]);
    await vi.waitUntil(async () => (await act("GET", "/dead-letters")).count === 37, 60_000);
  });

  test("each figure of dead letters agrees with its list and with that list's CSV", async () => {
    const page = await open("/types");
    const main = page.getByRole("main");
    await says(main, /Other unregistered types .* Type not known/);
    expect(await page.getByText("Not registered", { exact: true }).count()).toBe(20);
    expect((await exportCsv(page)).slice(-2)).toEqual([
      expect.stringMatching(/^(""|),0,0,3,.*"unknown"$/),
      expect.stringMatching(/^(""|),0,0,5,.*"missing"$/),
    ]);
    const figures = [
      ["order.lost", 6, '"order.lost"'],
      [ODD.trim(), 4, `"'=<b>a & ""b""</b>. c "`],
      ["Other unregistered types", 3, /"random\.(28|29|30)"/],
      ["Type not known", 5, '"not_json"'],
    ] as const;
    for (const [name, count, inEachLine] of figures) {
      const row = page.getByRole("row").filter({ hasText: name });
      await row.getByRole("link", { name: String(count), exact: true }).click();
      await says(main, `Filtered: ${count} dead letters`);
      await expect.poll(() => page.locator("[data-row]").count()).toBe(count);
      const [, ...lines] = await exportCsv(page);
      expect(lines).toEqual(Array(count).fill(expect.stringMatching(toPattern(inEachLine))));
      await page.goBack();
    }
  });

  const toPattern = (text: string | RegExp) =>
    typeof text === "string" ? new RegExp(text.replaceAll(".", "\\.")) : text;

  test("an action on the other types takes exactly their list, and a typed name finds its own", async () => {
    const page = await open("/types");
    const main = page.getByRole("main");
    await page.getByRole("row", { name: "Other unregistered types" }).getByRole("link").click();
    await says(main, "Filtered: 3 dead letters");
    await page.evaluate(axe.source);
    expect(await page.evaluate("axe.run().then((all) => all.violations)")).toEqual([]);
    await page.getByRole("button", { name: /^Discard 3/ }).click();
    await page.getByLabel("type exactly").fill("discard 3");
    await confirm(page, "Noise", /^Discard 3/);
    await expect.poll(async () => (await act("GET", "/dead-letters")).count).toBe(34);
    await page.getByLabel("Status").selectOption("Discarded");
    await expect
      .poll(async () => (await page.locator("td.cell-event_type").allInnerTexts()).toSorted())
      .toEqual(["random.28", "random.29", "random.30"]);

    await page.goto("/activity");
    await says(main, /Discarded dead letters.*Unregistered types/);

    await page.goto("/dead-letters");
    await page.getByLabel("Type", { exact: true }).fill("order.lost");
    await page.keyboard.press("Enter");
    await says(main, /Filtered: 6 dead letters.*order.lost · Unknown event type 6/);
  });
});

describe("events without a notification, and events that wait", () => {
  beforeAll(() => system.reset());

  const sendEvent = (type: string, data: object) => send([event(type, data)]);

  test("an event without a notification has a state of its own, and cannot be sent again", async () => {
    await sendEvent("season.opened", { id: "spring" });
    await recorded(1, "no_notification");
    const page = await open("/events?state=no_notification");
    const main = page.getByRole("main");
    await says(main, /1 event.*No notification spring/);
    const pill = page.locator("td .pill");
    expect(await pill.evaluate((one) => one.scrollWidth - one.clientWidth), "cut off").toBe(0);
    expect((await exportCsv(page))[1]).toMatch(/^"spring","no_notification",/);

    await page.getByRole("link", { name: "spring" }).click();
    await says(main, /Recorded.*No notification.*nothing is published.*Expires.*Business rows/);
    expect(await textOf(main)).not.toMatch(/Send again|Sent|be published|Opener/);

    await page.goto("/");
    await updatesTo(main, /No problems.* 0 sent at least once .* No notification 1 /);
    await says(page.locator(".plot .legend").first(), "No notification");
  });

  test("the overview is calm about waiting events, and says that a failing load is retried", async () => {
    const page = await open("/");
    const problems = page.getByRole("list", { name: "Problems" });
    await sendEvent("gift.received", { id: "gift-1", season: "summer" });
    await updatesTo(verdict(page), /^No action needed yet\. Events of type gift.received wait /);
    await says(problems, /Waiting.*The season does not exist/);

    await sendEvent("price.changed", { id: "price-1" });
    await updatesTo(
      verdict(page),
      /^No action needed yet\. load\(\) of price.changed has been failing/,
    );
    await says(problems, /Retrying.*The price API answered 503.*other events continue/);
  });
});
