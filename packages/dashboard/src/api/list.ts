// A paged list that is polled. Its rows never move by themselves, so that a click cannot hit the
// wrong row.
//
// Each poll reads the loaded pages from the top, and that answer is the only truth. A shown row
// that it lacks is gone. A row of it that is not shown is new, and waits until `show` is called.
import { createSignal, createStore, onCleanup, reconcile } from "solid-js";
import { trackAge } from "./ages.ts";
import { restoreOrCreate } from "./cache.ts";
import { createPolling, onRefresh, POLL_SECONDS } from "./live.ts";
import type { Position } from "./position.ts";

export interface ListPage<Item> {
  readonly items: readonly Item[];
  readonly next_cursor?: string | undefined;
  readonly total?: number | undefined;
}

export interface ListState<Item> {
  /** The shown rows, each with its latest values. */
  items: readonly Item[];
  /** Ids of shown rows that the last poll lacks. */
  gone: readonly string[];
  /** Ids of rows of the last poll that are not shown. */
  fresh: readonly string[];
  /** The last poll has ended in new rows, so there may be more of them. */
  isFreshCapped: boolean;
  /** How many pages are loaded. */
  pages: number;
  /** The cursor of the page that follows the shown rows. */
  next: string | undefined;
  /** As the first page last reported it. */
  total: number | undefined;
  /** When a poll last answered, in epoch milliseconds by this browser's clock. */
  polledAt: number;
  loaded: boolean;
  error: unknown;
}

export interface ListOptions<Item, IdField> {
  /** Lists of one name restore each other's rows. */
  readonly name: string;
  readonly idField: IdField;
  readonly fetchPage: (position: Position, signal: AbortSignal) => Promise<ListPage<Item>>;
  /**
   * For a list with the newest row first: the time by which it is sorted. With it, a poll
   * finds the shown rows again, however many new ones have pushed them off the loaded pages.
   */
  readonly timeOf?: ((item: Item) => string | undefined) | undefined;
  /** For a log, which has no selection: each answer is shown at once. */
  readonly follows?: boolean;
  /** The pause between polls of up to two pages. Undefined: it polls only on `refresh`. */
  readonly everySeconds?: (list: Readonly<ListState<Item>>) => number | undefined;
}

export interface List<Item> {
  readonly name: string;
  readonly list: Readonly<ListState<Item>>;
  /** The ids of the shown rows that are not gone. */
  currentIds(): string[];
  /** Whether `more` or `show` waits for the API. */
  isLoading(): boolean;
  /** Polls now. */
  reload(): Promise<void>;
  /** Adds the next page. */
  more(): Promise<void>;
  /** Replaces all rows with the current first page. */
  show(): Promise<void>;
}

/** Beyond so many pages, polls get rarer, so that a list reads no more rows in a minute. */
export const PAGES_AT_FULL_RATE = 2;

export function createList<Item extends Record<IdField, string>, IdField extends string>(
  options: ListOptions<Item, IdField>,
): List<Item> {
  const { name, idField, timeOf, everySeconds = () => POLL_SECONDS } = options;
  const idOf = (item: Item): string => item[idField];
  const isNewer = (a: Item, b: Item) => (timeOf?.(a) ?? "") > (timeOf?.(b) ?? "");
  const indexById = (pages: readonly ListPage<Item>[]) =>
    new Map(pages.flatMap(({ items }) => items.map((item) => [idOf(item), item])));
  const [list, setList] = restoreOrCreate(`list ${name}`, () =>
    createStore<ListState<Item>>({
      items: [],
      gone: [],
      fresh: [],
      isFreshCapped: false,
      pages: 1,
      next: undefined,
      total: undefined,
      polledAt: 0,
      loaded: false,
      error: undefined,
    }),
  );
  const currentItems = () => {
    const gone = new Set(list.gone);
    return list.items.filter((item) => !gone.has(idOf(item)));
  };
  const controller = new AbortController();
  onCleanup(() => controller.abort());

  /** Reads up to `count` pages, one after another. */
  async function readPages(start: Position, count: number): Promise<ListPage<Item>[]> {
    const pages: ListPage<Item>[] = [];
    let position = start;
    while (true) {
      const page = await options.fetchPage(position, controller.signal);
      // Another list may have restored the store meanwhile.
      controller.signal.throwIfAborted();
      pages.push(page);
      if (pages.length >= count || page.next_cursor === undefined) return pages;
      position = { ...start, cursor: page.next_cursor };
    }
  }

  /**
   * Looks for the shown rows that an answer lacks, because new rows may only have pushed them off
   * the loaded pages.
   *
   * @param cursor of the page after the answer
   */
  async function readPushedOut(answer: ReadonlyMap<string, Item>, cursor: string) {
    const missing = currentItems().filter((item) => !answer.has(idOf(item)));
    if (timeOf === undefined) return missing.length > 0 ? readPages({ cursor }, 1) : [];
    // A row that is newer than the answer's last one has left the list. A filter can leave the answer empty.
    const lastOfAnswer = [...answer.values()].at(-1);
    const times = missing
      .filter((item) => !lastOfAnswer || !isNewer(item, lastOfAnswer))
      .flatMap((item) => timeOf(item) ?? [])
      .toSorted();
    const [from, to] = [times.at(0), times.at(-1)];
    // One page more, because the period can have further rows of its first and last millisecond.
    return from && to ? readPages({ period: { from, to } }, list.pages + 1) : [];
  }

  function update({ items, ...rest }: Partial<ListState<Item>> & { items: readonly Item[] }): void {
    setList((draft) => {
      // A row keeps its element, and so its focus.
      reconcile(items, idField)(draft.items);
      Object.assign(draft, rest, { loaded: true, error: undefined });
    });
  }

  const [pushedOutPages, setPushedOutPages] = createSignal(0);

  /** @param merged undefined if the pages replace all rows */
  function showPages(pages: readonly ListPage<Item>[], merged?: MergedRows<Item>): void {
    if (!merged) setPushedOutPages(0);
    update({
      items: [...indexById(pages).values()],
      gone: [],
      fresh: [],
      isFreshCapped: false,
      pages: pages.length,
      next: pages.at(-1)?.next_cursor,
      total: pages[0]?.total,
      polledAt: Date.now(),
      ...merged,
    });
  }

  /** A filter without matches can have loaded the whole table, which no poll may read again. */
  const countPolledPages = () => (list.items.length === 0 ? 1 : list.pages);
  let readsAllPagesOnce = false;
  onRefresh(() => {
    readsAllPagesOnce = true;
  });

  async function poll(): Promise<void> {
    const count = readsAllPagesOnce ? list.pages : countPolledPages();
    readsAllPagesOnce = false;
    const pages = await readPages({}, count);
    const answer = indexById(pages);
    const next = pages.at(-1)?.next_cursor;
    // The first page of a filter without matches says nothing about its other pages.
    if (count < list.pages && answer.size === 0 && next) {
      return update({ items: [], polledAt: Date.now() });
    }

    const pushedOut = next ? await readPushedOut(answer, next) : [];
    setPushedOutPages(pushedOut.length);
    const latest = indexById([...pushedOut, ...pages]);
    showPages(pages, mergePoll(list, [...answer.keys()], latest, next, options));
  }

  async function addPage(): Promise<void> {
    if (list.next === undefined) return;
    const pages = await readPages({ cursor: list.next }, 1);
    // A row that belongs above the last shown one is offered, so that the order stays right.
    const [shown, last] = [indexById([list]), list.items.at(-1)];
    const { above = [], rest = [] } = Object.groupBy(indexById(pages).values(), (item) =>
      last && !shown.has(idOf(item)) && isNewer(item, last) ? "above" : "rest",
    );
    const added = indexById([{ items: rest }]);
    update({
      // A row that is already shown keeps its place.
      items: [...new Map([...shown, ...added]).values()],
      gone: list.gone.filter((id) => !added.has(id)),
      fresh: [...new Set([...list.fresh, ...above.map(idOf)])].filter((id) => !added.has(id)),
      pages: list.pages + 1,
      next: pages[0]?.next_cursor,
    });
  }

  /** Only one read runs at a time, so an older answer never overwrites a newer one. */
  let lastRead = Promise.resolve();
  function enqueue(read: () => Promise<void>): Promise<void> {
    lastRead = lastRead.then(read).catch((error: unknown) => {
      if (controller.signal.aborted) return;
      setList((draft) => {
        draft.error = error;
      });
    });
    return lastRead;
  }

  const [waitingReads, setWaitingReads] = createSignal(0);
  async function load(read: () => Promise<void>): Promise<void> {
    setWaitingReads((count) => count + 1);
    await enqueue(read);
    setWaitingReads((count) => count - 1);
  }
  const isLoading = () => waitingReads() > 0;
  const hasFailed = () => list.error !== undefined;
  trackAge({ receivedAt: () => list.polledAt, hasFailed });

  return {
    name,
    list,
    currentIds: () => currentItems().map(idOf),
    isLoading,
    reload: createPolling(() => enqueue(poll), {
      everySeconds: () => everySeconds(list),
      hasFailed,
      slowdown: () => Math.max(1, (countPolledPages() + pushedOutPages()) / PAGES_AT_FULL_RATE),
    }),
    more: async () => (isLoading() ? undefined : load(addPage)),
    show: () => load(async () => showPages(await readPages({}, 1))),
  };
}

type MergedRows<Item> = Pick<
  ListState<Item>,
  "items" | "gone" | "fresh" | "isFreshCapped" | "next"
>;

/**
 * Merges a poll with the shown rows. `ids` are those of its pages from the top, and `latest` also has
 * the rows that were pushed off them.
 *
 * @returns undefined if the poll should replace all rows
 */
function mergePoll<Item extends Record<IdField, string>, IdField extends string>(
  list: Readonly<ListState<Item>>,
  ids: readonly string[],
  latest: ReadonlyMap<string, Item>,
  next: string | undefined,
  { idField, timeOf, follows }: ListOptions<Item, IdField>,
): MergedRows<Item> | undefined {
  const shownIds = new Set<string>(list.items.map((item) => item[idField]));
  const gone = [...shownIds].filter((id) => !latest.has(id));
  // If all rows are gone, the answer replaces them. But the user must have seen them as gone
  // before other rows take their place, or a click could hit the wrong one.
  const cannotMislead = ids.length === 0 || list.gone.length === shownIds.size;
  if ((gone.length === shownIds.size && cannotMislead) || follows) return undefined;

  const unshown = ids.filter((id) => !shownIds.has(id));
  // With a filter, rows that do not match can push the offered ones off the loaded pages.
  const fresh = unshown.length === 0 && timeOf && next ? list.fresh : unshown;
  return {
    items: list.items.map((item) => latest.get(item[idField]) ?? item),
    gone,
    fresh,
    isFreshCapped: Boolean(next) && fresh.includes(ids.at(-1) ?? ""),
    // With new rows, the answer does not end where the shown rows do.
    next: fresh.length === 0 ? next : list.next,
  };
}
