import type { Event } from "@todoke/operations/contract";
import * as fc from "fast-check";
import { createRoot } from "solid-js";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { clearCache, noteNavigation } from "../../api/cache.ts";
import { createList } from "../../api/list.ts";
import { refresh } from "../../api/live.ts";
import type { Position } from "../../api/position.ts";
import { createSelection } from "../../rows/selection.ts";
import { createChangeReader } from "./changes.ts";

// Drives the real list, its selection and the cache of finished events against a model of the API.
// Each request stays open until a step answers it, so the table can change at any point of a poll.

vi.hoisted(() => {
  // The browser globals that these modules use. A hidden page polls only when a step says so.
  vi.stubGlobal("document", { hidden: true, addEventListener() {} });
  vi.stubGlobal("addEventListener", () => {});
});

const PAGE = 4;
const START = Date.parse("2026-05-20T03:00:00Z");
const settle = () => new Promise(setImmediate);

/** `attempts` counts the changes of a row. `rank` orders the rows that share a time. */
type Row = Event & { recorded_at: string; due_at: string; rank: number };
const isSent = ({ state }: Row) => state === "sent";
const newestFirst = (row: Row) => 2 * START - Date.parse(row.recorded_at) + row.rank / 1_000;

interface Kind {
  matches(row: Row): boolean;
  keyOf(row: Row): number;
  readonly hasPeriods?: boolean;
  readonly cachesFinished?: boolean;
  readonly follows?: boolean;
  /** No index has the filter, so a page can be short or empty. */
  readonly scans?: boolean;
}

const KINDS: Record<string, Kind> = {
  "all events": { matches: () => true, keyOf: newestFirst, hasPeriods: true, cachesFinished: true },
  "sent events": { matches: isSent, keyOf: newestFirst, hasPeriods: true },
  "a filter without an index": {
    matches: isSent,
    keyOf: newestFirst,
    hasPeriods: true,
    scans: true,
  },
  "unsent events": {
    matches: (row) => !isSent(row),
    keyOf: (row) => Date.parse(row.due_at) - START + row.rank / 1_000,
  },
  "a log": { matches: () => true, keyOf: newestFirst, follows: true },
};

function createApi(kind: Kind) {
  const clock = { now: START };
  const rows = new Map<string, Row>();
  /** When each row last changed or was deleted. */
  const changedAt = new Map<string, number>();
  const open: ((isRefused: boolean) => void)[] = [];
  const time = (secondsAgo = 0) => new Date(clock.now - secondsAgo * 1_000).toISOString();
  const indexed = () =>
    [...rows.values()]
      .filter((row) => kind.scans || kind.matches(row))
      .toSorted((a, b) => kind.keyOf(a) - kind.keyOf(b));
  return {
    clock,
    rows,
    changedAt,
    open,
    indexed,
    insert(state: Row["state"], secondsAgo: number) {
      const rank = changedAt.size;
      const [event_id, at] = [`e${rank}`, time(secondsAgo)];
      const row = { event_id, state, attempts: 0, keep: false, recorded_at: at, due_at: at, rank };
      rows.set(event_id, row);
      changedAt.set(event_id, clock.now);
    },
    change(index: number, state: Row["state"] | "deleted") {
      const row = [...rows.values()][index % rows.size];
      if (row === undefined) return;
      const { event_id, attempts } = row;
      if (state === "deleted") rows.delete(event_id);
      else rows.set(event_id, { ...row, state, attempts: attempts + 1, due_at: time() });
      changedAt.set(event_id, clock.now);
    },
    /** Reads the table at once, and answers later. */
    load({
      cursor,
      from = "",
      to = "~",
    }: {
      cursor?: string | undefined;
      from?: string;
      to?: string;
    }) {
      const rest = indexed()
        .filter((row) => cursor === undefined || kind.keyOf(row) > Number(cursor))
        .filter(({ recorded_at }) => recorded_at >= from && recorded_at <= to);
      const items = structuredClone(rest.slice(0, PAGE).filter(kind.matches));
      const last = rest.length > PAGE ? rest[PAGE - 1] : undefined;
      const page = { items, next_cursor: last && String(kind.keyOf(last)), read_at: time() };
      const { promise, resolve, reject } = Promise.withResolvers<typeof page>();
      open.push((isRefused) => (isRefused ? reject(new Error("Throttled")) : resolve(page)));
      return promise;
    },
  };
}

function openPage(kind: Kind, api: ReturnType<typeof createApi>, how: "history" | "link") {
  noteNavigation(how);
  const changes = createChangeReader(() => api.clock.now);
  const fetchPage = (position: Position) =>
    kind.cachesFinished
      ? changes.read(position, api.load)
      : api.load({ ...position, ...position.period });
  return createRoot((close) => {
    const rows = createList<Event, "event_id">({
      name: "model",
      idField: "event_id",
      fetchPage,
      timeOf: kind.hasPeriods ? ({ recorded_at }) => recorded_at : undefined,
      follows: kind.follows ?? false,
    });
    const shownIds = () => rows.list.items.map(({ event_id }) => event_id);
    return { ...rows, shownIds, selection: createSelection(rows), changes, close };
  });
}

const index = fc.nat(30);
const step = <Name extends string, Fields>(
  weight: number,
  name: Name,
  fields: { [Key in keyof Fields]: fc.Arbitrary<Fields[Key]> },
) => ({ weight, arbitrary: fc.record(fields).map((values) => ({ name, ...values })) });
const unsentOrSent = fc.constantFrom("pending", "sent");
const steps = fc.array(
  fc.oneof(
    // A batch is recorded under the time of its start, which can be 30 seconds ago.
    step(4, "insert", { state: unsentOrSent, secondsAgo: fc.nat(30), count: fc.nat(6) }),
    step(4, "change", { index, state: fc.constantFrom("pending", "sent", "deleted") }),
    step(1, "change all", { state: fc.constantFrom("sent", "deleted") }),
    step(2, "wait", { seconds: fc.constantFrom(5, 40, 61) }),
    step(2, "cross", { index, button: fc.constantFrom("more", "show", "leave") }),
    step(6, "answer", { index, isRefused: fc.nat(9).map((digit) => digit === 0) }),
    step(4, "press", { button: fc.constantFrom("reload", "more", "more", "show", "refresh") }),
    step(3, "tick", { index }),
    step(2, "select", { what: fc.constantFrom("selectAllLoaded", "selectAllMatching", "clear") }),
    step(1, "leave and return", { how: fc.constantFrom("history", "link") }),
    step(4, "poll", {}),
  ),
  { maxLength: 60, size: "max" },
);
type Step = typeof steps extends fc.Arbitrary<(infer One)[]> ? One : never;

async function play(kind: Kind, initialRows: number, played: readonly Step[]): Promise<void> {
  clearCache();
  const api = createApi(kind);
  for (let age = 0; age < initialRows; age++) api.insert(age % 3 ? "sent" : "pending", 20 * age);
  let page = openPage(kind, api, "link");
  /** What the user has ticked, and has not seen leave the list since. */
  let ticked: Set<string> | "all" = new Set();
  /** After a press of the button, the rows may move. */
  let waitingShows = 0;

  const expectedSelection = () =>
    page.currentIds().filter((id) => ticked === "all" || ticked.has(id));
  function checkSelection(): void {
    const expected = expectedSelection();
    if (ticked !== "all" || expected.length === 0) ticked = new Set(expected);
    expect(page.selection.ids(), "the selection").toEqual(new Set(expected));
    expect(page.selection.isAllMatching()).toBe(ticked === "all");
    for (const id of page.selection.ids()) {
      expect([page.shownIds().includes(id), page.list.gone.includes(id)]).toEqual([true, false]);
    }
  }

  async function answer(at: number, isRefused: boolean): Promise<void> {
    const [shown, current, mayMove] = [page.shownIds(), page.currentIds(), waitingShows > 0];
    const versions = new Map(page.list.items.map((row) => [row.event_id, row.attempts]));
    api.open.splice(at % api.open.length, 1)[0]?.(isRefused);
    await settle();
    const after = page.shownIds();
    expect(new Set(after).size, "no row is there twice").toBe(after.length);
    for (const { event_id, attempts } of kind.cachesFinished ? [] : page.list.items) {
      expect(attempts, "no older answer wins").toBeGreaterThanOrEqual(versions.get(event_id) ?? 0);
    }
    if (kind.hasPeriods) {
      const times = page.list.items.map(({ recorded_at }) => recorded_at);
      expect(times, "the newest row is first").toEqual(times.toSorted().toReversed());
    }
    if (!kind.follows && !mayMove && current.length > 0 && after.length > 0) {
      expect(after.slice(0, shown.length), "no row moves").toEqual(shown);
    }
    checkSelection();
  }
  async function answerAll(): Promise<void> {
    await settle();
    while (api.open.length > 0) await answer(0, false);
  }

  function checkAgreement(): void {
    const { list } = page;
    const isYoung = (id: string) => api.clock.now - (api.changedAt.get(id) ?? 0) < 60_000;
    /** The cache may keep a finished row for a minute, whatever has become of it. */
    const mayBeOld = (row: Event) =>
      kind.cachesFinished && row.state === "sent" && isYoung(row.event_id);
    const listed = api.indexed().filter(kind.matches);
    for (const row of list.items.filter(({ event_id }) => !list.gone.includes(event_id))) {
      if (mayBeOld(row)) continue;
      expect(listed, "a row that looks current is current").toContainEqual(row);
    }
    const known = [...page.currentIds(), ...list.fresh];
    // Deleted rows that the cache still holds take up room on the pages.
    const deleted = [...api.changedAt.keys()].filter((id) => !api.rows.has(id) && isYoung(id));
    const polledPages = list.items.length === 0 ? 1 : list.pages;
    const room = polledPages * PAGE - (kind.cachesFinished ? deleted.length : 0);
    const loaded = api.indexed().slice(0, Math.max(0, room)).filter(kind.matches);
    for (const { event_id } of loaded) {
      expect(known, "a row of the loaded pages is shown or offered").toContain(event_id);
    }
    // A filter without matches polls only its first page.
    if (list.items.length > 0 && listed.some(({ event_id }) => !known.includes(event_id))) {
      const offers = list.next !== undefined || list.fresh.length + list.gone.length > 0;
      expect(offers, "a list that lacks a row offers something").toBe(true);
    }
    expect([page.isLoading(), list.error]).toEqual([false, undefined]);
  }

  async function run(next: Step): Promise<void> {
    switch (next.name) {
      case "insert":
        for (let made = 0; made < next.count; made++) api.insert(next.state, next.secondsAgo);
        return;
      case "change":
        return api.change(next.index, next.state);
      case "change all":
        for (let at = api.rows.size; at > 0; at--) api.change(at - 1, next.state);
        return;
      case "wait":
        api.clock.now += next.seconds * 1_000;
        return;
      case "answer":
        return answer(next.index, next.isRefused);
      case "cross":
        // A poll reads a row, the row changes, and a later request is answered first.
        await answerAll();
        await run({ name: "press", button: "reload" });
        await settle();
        api.change(next.index, api.indexed()[0]?.state ?? "sent");
        await run(
          next.button === "leave"
            ? { name: "leave and return", how: "history" }
            : { name: "press", button: next.button },
        );
        for (await settle(); api.open.length > 0; ) await answer(api.open.length - 1, false);
        return;
      case "press":
        if (next.button === "reload" || next.button === "more") return void page[next.button]();
        page.changes.forget();
        if (next.button === "refresh") return refresh();
        waitingShows += 1;
        return void page.show().then(() => waitingShows--);
      case "tick": {
        const id = page.shownIds()[next.index % page.list.items.length];
        if (id === undefined) return;
        ticked = new Set(expectedSelection()).symmetricDifference(new Set([id]));
        return page.selection.toggle(id);
      }
      case "select":
        if (page.currentIds().length === 0) return;
        ticked = {
          selectAllLoaded: new Set(page.currentIds()),
          selectAllMatching: "all" as const,
          clear: new Set<string>(),
        }[next.what];
        return page.selection[next.what]();
      case "leave and return": {
        const shown = page.shownIds();
        // The requests of the closed page stay open, and cross those of the new one.
        page.close();
        page = openPage(kind, api, next.how);
        expect(page.shownIds()).toEqual(next.how === "history" ? shown : []);
        return;
      }
      case "poll":
        await answerAll();
        void page.reload();
        await answerAll();
        return checkAgreement();
    }
  }

  try {
    for (const next of [...played, { name: "poll" } as const]) {
      await run(next);
      await settle();
      checkSelection();
    }
  } finally {
    page.close();
  }
}

test.each(Object.entries(KINDS))("%s: the list and its selection agree with the API", (_, kind) =>
  fc.assert(
    fc.asyncProperty(fc.nat(20), steps, (initialRows, played) => play(kind, initialRows, played)),
    { seed: 1, numRuns: 200 },
  ),
);

describe("rows that new ones push off the loaded pages", () => {
  /** Opens a list of events that are so many seconds old. Their ids count from `e0`. */
  async function openList(name: string, state: Row["state"], ages: readonly number[]) {
    const kind = KINDS[name] ?? expect.unreachable();
    const api = createApi(kind);
    for (const secondsAgo of ages) api.insert(state, secondsAgo);
    const page = openPage(kind, api, "link");
    onTestFinished(page.close);
    async function press(button: "reload" | "more") {
      api.clock.now += 60_000;
      void page[button]();
      for (await settle(); api.open.length > 0; await settle()) api.open.shift()?.(false);
    }
    await press("reload");
    const add = (count: number, newState: Row["state"], secondsAgo = 0) => {
      for (let made = 0; made < count; made++) api.insert(newState, secondsAgo);
    };
    return { ...page, api, press, add };
  }

  test.each(["all events", "sent events"])("%s: stay current, and so do the next", async (name) => {
    const { api, list, shownIds, press, add } = await openList(name, "sent", [1, 2, 3, 4, 5]);
    add(50, "sent");
    api.change(0, "sent");
    api.change(1, "deleted");
    await press("reload");
    expect(list).toMatchObject({ gone: ["e1"], fresh: { length: PAGE }, isFreshCapped: true });
    expect(list.items[0]).toMatchObject({ event_id: "e0", attempts: 1 });
    await press("more");
    expect(shownIds()).toEqual(["e0", "e1", "e2", "e3", "e4"]);
  });

  test("unsent events stay current if others are due earlier", async () => {
    const { list, press, add } = await openList("unsent events", "pending", [5, 4, 3, 2, 1]);
    add(3, "pending", 600);
    await press("reload");
    expect([list.gone, list.fresh]).toEqual([[], ["e5", "e6", "e7"]]);
  });

  test("a new match stays offered behind rows that do not match", async () => {
    const { list, press, add } = await openList("a filter without an index", "sent", [1]);
    add(1, "sent");
    await press("reload");
    add(10, "pending");
    await press("reload");
    expect([list.gone, list.fresh]).toEqual([[], ["e1"]]);
  });
});
