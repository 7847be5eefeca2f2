import { isoTime } from "@todoke/core/base/time";
import { stoppedPartition } from "@todoke/core/inbox/row";
import { remindersApp } from "@todoke/testing/app/app";
import {
  buildFailure,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import { buildReminders } from "@todoke/testing/reminders";
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { act, appWithMailer, recorded, send, system, useSystem } from "./system.ts";
import { exportCsv, open, pauseClock, settle, textOf, useBrowser } from "./visit.ts";

// Follows every figure that is a link, on every page, and compares it with its list and that list's
// CSV. The figures are found in the pages, so a new one joins the test by itself.

useSystem({ app: { ...remindersApp, subscribers: appWithMailer.subscribers } });
useBrowser();

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const ago = (milliseconds: number) => system.clock.now() - milliseconds;
const put = (rows: Record<string, unknown>[]) =>
  putRows(system.clients.dynamodb, "ProcessedEvents", rows);
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

const sentRow = (id: string, age: number) => buildSentRow(id, "C-42", ago(age));
function pendingRow(id: string, dueAt: number) {
  const { sent_at, sent_by, message_id, ttl, ...row } = sentRow(id, 2 * DAY);
  return { ...row, status: "pending", pending_shard: row.shard, due_at: isoTime(dueAt) };
}
function stoppedRow(id: string) {
  const row = pendingRow(id, ago(DAY));
  return { ...row, pending_shard: stoppedPartition(row.shard), parked_at: row.due_at };
}

async function fillInbox(): Promise<void> {
  await put([
    ...many(4, (index) => sentRow(`expiring-${index}`, 29.5 * DAY)),
    ...many(3, (index) => ({
      ...sentRow(`late-${index}`, 29.5 * DAY),
      recorded_at: isoTime(ago(33 * DAY)),
    })),
    ...many(2, (index) => sentRow(`expired-${index}`, 30.5 * DAY)),
    { ...sentRow("kept", 29.5 * DAY), keep: true, ttl: undefined },
    // The mailer fails on this one.
    pendingRow("bounces", ago(HOUR)),
    pendingRow("stuck", ago(HOUR)),
  ]);
  const timers = [0, 0, DAY].map((delay, index) => ({ id: `timer-${index}`, at: ago(-delay) }));
  const booking = buildReminders("booking", ...timers);
  const waits = { type: "waits.forever", data: {} };
  await send([booking, waits, { type: "reminders.set", data: {} }].map((it) => JSON.stringify(it)));
  await recorded(13);
  await send([JSON.stringify(booking)]);
  await system.sweeper.run();
  await recorded(15);
  for (const id of ["expiring-0", "late-0", "bounces"]) {
    await act("POST", `/events/${id}/republish`, { reason: "A partner lost it", force: true });
  }
  // A run names only ten of the events that it has sent.
  await put(many(12, (index) => pendingRow(`recovered-${index}`, ago(HOUR))));
  await system.sweeper.run();
  await put([
    ...many(5, (index) => pendingRow(`overdue-${index}`, ago(HOUR))),
    ...many(2, (index) => pendingRow(`pending-${index}`, ago(-HOUR))),
    ...many(3, (index) => stoppedRow(`stopped-${index}`)),
  ]);
  await putFailures(system.clients.dynamodb, [
    ...many(4, (index) => buildFailure(`invalid-${index}`)),
    { ...buildFailure("invalid last week"), at: ago(8 * DAY) },
    ...many(2, (index) => buildUndelivered(`recovered-${index}`)),
    { ...buildUndelivered("recovered-2"), subscriber: "Audit", eventType: "order.paid" },
  ]);
  await expect
    .poll(async () => (await act("GET", "/overview")).retrying_by)
    .toMatchObject({ consumer: { count: 1 }, subscribers: { count: 2 } });
}

interface Link {
  readonly path: string;
  readonly text: string;
  /** Undefined if the link has no figure. */
  readonly figure: number | undefined;
}

/** A figure is the first number in a link, or in the box that the link is for. */
function readLinks(anchors: Locator): Promise<Link[]> {
  return anchors.evaluateAll((elements) =>
    elements.map((anchor) => {
      const box = anchor.closest(".figure, .problem-card, h3") ?? anchor;
      const values = ".count-value, .figure-value, .count, .problem-count:not(:empty)";
      const value = box.querySelector(values) ?? box.querySelector("h2") ?? box;
      const words = [value, ...value.querySelectorAll("*")]
        .filter((element) => !element.closest("time, .id"))
        .flatMap((element) => [...element.childNodes])
        .flatMap((node) => (node.nodeName === "#text" ? (node.textContent?.split(" ") ?? []) : []));
      const number = words.find((word) => /^[\d,]*\d$/.test(word));
      // "and 2 more" follows the events that it leaves out.
      const named = /^and \d+ more$/.test(anchor.textContent ?? "")
        ? (anchor.parentElement?.querySelectorAll(".id").length ?? 0)
        : 0;
      return {
        path: anchor.getAttribute("href") ?? "",
        text: (box.querySelector("h2") ?? box).textContent?.trim() ?? "",
        figure: number === undefined ? undefined : Number(number.replaceAll(",", "")) + named,
      };
    }),
  );
}

const toRoute = (path: string) => path.replace(/\?.*/, "").replace(/(?<=.)\/.+/, "/ID");

/** The pages on which a figure is the sum of a column, and not the number of rows. */
const SUMMED_COLUMNS: Readonly<Record<string, string>> = {
  "/types": "duplicates",
  "/subscribers": "waiting",
};
const LISTS = ["/events", "/dead-letters", "/retrying"];

/** What the open page has of the figure that leads to it. */
async function measure(page: Page, path: string): Promise<Record<string, number>> {
  const [header = "", ...lines] = await exportCsv(page);
  const column = SUMMED_COLUMNS[toRoute(path)];
  if (column) {
    const index = header.split(",").indexOf(`"${column}"`);
    return { csv: lines.reduce((sum, line) => sum + Number(line.split(",")[index]), 0) };
  }
  const total = /\d+/.exec(await textOf(page.locator(".list-total p")))?.[0];
  const rows = await page.locator("main .list tbody tr").count();
  return { total: Number(total), rows, csv: lines.length };
}

/** Follows a link as the router does, which is much faster than loading the page. */
async function follow(page: Page, path: string): Promise<void> {
  await page.locator("body").evaluate((body, href) => {
    const link = Object.assign(body.ownerDocument.createElement("a"), { href });
    body.append(link);
    link.click();
    link.remove();
  }, path);
  await settle(page);
}

test("each figure that is a link agrees with its list, and with that list's CSV", async () => {
  await fillInbox();
  const page = await open("/system");
  await pauseClock(page);
  const figures: (Link & { readonly on: string })[] = [];
  const measured = new Map<string, Record<string, number>>();
  // The loop also visits the paths that it adds: each figure's, and one of each other route.
  const paths = new Set(["/", "/search?text=waiting"]);
  for (const path of paths) {
    await follow(page, path);
    const route = toRoute(path);
    if (LISTS.includes(route) || route in SUMMED_COLUMNS) {
      measured.set(path, await measure(page, path));
    }
    // The tabs count without the filter, which their links keep. The list's total then says "Filtered".
    const isFiltered = (await textOf(page.locator(".list-total"))).includes("Filtered");
    const anchors = page.locator(`a[href^="/"]:not([target]${isFiltered ? ", .counts a" : ""})`);
    for (const link of await readLinks(anchors)) {
      const isKnown = paths.values().some((other) => toRoute(other) === toRoute(link.path));
      // The link to one event or dead letter is not that of a figure, although it can have digits.
      const isFigure = link.figure !== undefined && !toRoute(link.path).endsWith("/ID");
      if (isFigure) figures.push({ ...link, on: path });
      if (isFigure || !isKnown) paths.add(link.path);
    }
  }

  const disagreements = figures.flatMap(({ on, text, path, figure }) => {
    const found = measured.get(path);
    const agrees = found && Object.values(found).every((count) => count === figure);
    return agrees ? [] : `${on}: "${text}" opens ${path}, which has ${JSON.stringify(found)}`;
  });
  expect(disagreements).toEqual([]);

  // A test that has found no figures, or only zeros, would prove nothing.
  const counted = figures.filter(({ figure }) => figure);
  expect(counted.map(({ on }) => toRoute(on))).toEqual(
    expect.arrayContaining([...LISTS, "/", "/types", "/subscribers", "/sweeper"]),
  );
  expect(new Set(counted.map(({ path }) => path)).size).toBeGreaterThan(25);

  await follow(page, "/events?expires_within=day");
  const [header, ...lines] = await exportCsv(page);
  expect(header).toMatch(/,"ttl","undelivered_to","retried_by","expires_at"$/);
  expect(lines.map((line) => line.split(",")[0])).toEqual(
    ["late-1", "late-2", "expiring-1", "expiring-2", "expiring-3"].map((id) => `"${id}"`),
  );
  expect(lines[0]).toMatch(/,17792\d{5},,,"2026-05-20T15:1\d:\d\d\.000Z"$/);
});
