// Merges the pages that a list has read with the rows that it shows. The functions are pure, and
// list.ts does the reads.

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

export type ListChange<Item> = Partial<ListState<Item>> & Pick<ListState<Item>, "items">;

export interface RowKeys<Item> {
  idOf(item: Item): string;
  /** Set if the list has the newest row first. */
  readonly timeOf: ((item: Item) => string | undefined) | undefined;
}

export const isNewer = <Item>(a: Item, b: Item, { timeOf }: RowKeys<Item>): boolean =>
  (timeOf?.(a) ?? "") > (timeOf?.(b) ?? "");

export const indexById = <Item>(pages: readonly ListPage<Item>[], { idOf }: RowKeys<Item>) =>
  new Map(pages.flatMap(({ items }) => items).map((item) => [idOf(item), item]));

export const replaceRows = <Item>(
  pages: readonly ListPage<Item>[],
  keys: RowKeys<Item>,
): ListChange<Item> => ({
  items: [...indexById(pages, keys).values()],
  gone: [],
  fresh: [],
  isFreshCapped: false,
  pages: pages.length,
  next: pages.at(-1)?.next_cursor,
  total: pages[0]?.total,
});

/**
 * @param pages read from the top
 * @param pushedOut has the shown rows that new ones have pushed off those pages
 * @returns undefined if the pages should replace all rows
 */
export function mergePoll<Item>(
  list: Readonly<ListState<Item>>,
  pages: readonly ListPage<Item>[],
  pushedOut: readonly ListPage<Item>[],
  keys: RowKeys<Item>,
): ListChange<Item> | undefined {
  const answer = indexById(pages, keys);
  const next = pages.at(-1)?.next_cursor;
  const latest = indexById([...pushedOut, ...pages], keys);
  const shownIds = new Set(list.items.map(keys.idOf));
  const gone = [...shownIds].filter((id) => !latest.has(id));
  // If all rows are gone, the answer replaces them. But the user must have seen them as gone
  // before other rows take their place, or a click could hit the wrong one.
  const cannotMislead = answer.size === 0 || list.gone.length === shownIds.size;
  if (gone.length === shownIds.size && cannotMislead) return undefined;

  const unshown = [...answer.keys()].filter((id) => !shownIds.has(id));
  // With a filter, rows that do not match can push the offered ones off the loaded pages.
  const fresh = unshown.length === 0 && keys.timeOf && next ? list.fresh : unshown;
  return {
    items: list.items.map((item) => latest.get(keys.idOf(item)) ?? item),
    gone,
    fresh,
    isFreshCapped: Boolean(next) && fresh.includes([...answer.keys()].at(-1) ?? ""),
    pages: pages.length,
    // With new rows, the answer does not end where the shown rows do.
    next: fresh.length === 0 ? next : list.next,
    total: pages[0]?.total,
  };
}

export function mergeNextPage<Item>(
  list: Readonly<ListState<Item>>,
  page: ListPage<Item>,
  keys: RowKeys<Item>,
): ListChange<Item> {
  // A row that belongs above the last shown one is offered, so that the order stays right.
  const [shown, last] = [indexById([list], keys), list.items.at(-1)];
  const { above = [], rest = [] } = Object.groupBy(page.items, (item) =>
    last && !shown.has(keys.idOf(item)) && isNewer(item, last, keys) ? "above" : "rest",
  );
  const added = indexById([{ items: rest }], keys);
  return {
    // A row that is already shown keeps its place.
    items: [...new Map([...shown, ...added]).values()],
    gone: list.gone.filter((id) => !added.has(id)),
    fresh: [...new Set([...list.fresh, ...above.map(keys.idOf)])].filter((id) => !added.has(id)),
    pages: list.pages + 1,
    next: page.next_cursor,
  };
}
