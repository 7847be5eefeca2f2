import { createRoot } from "solid-js";
import { afterEach, expect, test, vi } from "vitest";
import { boostPolling, refresh } from "../../api/live.ts";
import { createChangeReader } from "./changes.ts";
import { createEventPages } from "./event-pages.ts";
import type { Filter } from "./filter.ts";

// What an open list of events reads, with the real timing of its polls and a model of the API.

const api = vi.hoisted(() => {
  vi.useFakeTimers({ now: Date.parse("2026-05-20T03:00:00Z") });
  // The browser globals that these modules use.
  vi.stubGlobal("document", { hidden: false, addEventListener() {} });
  vi.stubGlobal("addEventListener", () => {});
  const model = { events: [] as { recorded_at: string; event_type: string }[], rowsRead: 0 };
  vi.stubGlobal("fetch", async (url: string) => {
    const { pathname, searchParams: query } = new URL(url, "http://localhost");
    if (!pathname.endsWith("/events")) return Response.json({});
    const start = Number(query.get("cursor"));
    const recent = model.events.filter(
      ({ recorded_at }) => recorded_at >= (query.get("from") ?? ""),
    );
    const read = recent.slice(start, start + 100);
    model.rowsRead += read.length;
    const items = read.filter(
      ({ event_type }) => event_type === (query.get("event_type") ?? event_type),
    );
    const next_cursor = recent.length > start + 100 ? String(start + 100) : undefined;
    return Response.json({ items, next_cursor });
  });
  return model;
});

let close = () => {};
afterEach(() => close());

/** Opens a list of 2,000 events, and loads so many of its pages. */
async function openList(filter: Filter, pages: number) {
  close();
  api.events = Array.from({ length: 2_000 }, (_, index) => ({
    event_id: `order-${index}`,
    event_type: "order.placed",
    state: filter.state ?? "sent",
    recorded_at: new Date(Date.now() - 3_600_000 - index).toISOString(),
  }));
  const rows = createRoot((dispose) => {
    close = dispose;
    return createEventPages({ name: "list", filter, changes: createChangeReader(), onListed() {} });
  });
  await vi.advanceTimersByTimeAsync(0);
  for (let loaded = 1; loaded < pages; loaded++) await rows.more();
  expect(rows.list.pages).toBe(pages);
  return rows;
}

async function countRowsRead(seconds: number): Promise<number> {
  api.rowsRead = 0;
  await vi.advanceTimersByTimeAsync(seconds * 1_000);
  return api.rowsRead;
}

test.each([
  [{}, 2_000],
  [{ state: "sent" }, 4_000],
  [{ state: "parked" }, 24_000],
] as const)(
  "ten pages of %o read no more in ten minutes than two: %i rows",
  async (filter, rows) => {
    for (const pages of [2, 3, 10]) {
      await openList(filter, pages);
      const read = await countRowsRead(601);
      expect(read, `${pages} pages`).toBeLessThanOrEqual(rows);
      expect(read, `${pages} pages`).toBeGreaterThanOrEqual(0.9 * rows);
    }
  },
);

test("the fast polls after an action get rarer too", async () => {
  for (const pages of [2, 10]) {
    await openList({ state: "parked" }, pages);
    boostPolling();
    await countRowsRead(0);
    expect(await countRowsRead(10.5), `${pages} pages`).toBe(2_000);
    await countRowsRead(60);
  }
});

test("a filter without matches polls its first page, and Refresh reads all", async () => {
  const { list } = await openList({ event_type: "order.paid" }, 20);
  Object.assign(api.events[1_500] ?? {}, { event_type: "order.paid" });
  expect(await countRowsRead(61)).toBe(200);
  expect([list.items.length, list.next]).toEqual([0, undefined]);
  refresh();
  await countRowsRead(0);
  expect(list.items).toMatchObject([{ event_id: "order-1500" }]);
});
