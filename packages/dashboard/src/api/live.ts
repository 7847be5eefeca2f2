import {
  createComputed,
  createEffect,
  createMemo,
  createRoot,
  createSignal,
  on,
  onCleanup,
} from "solid-js";
import { createStore, reconcile, unwrap } from "solid-js/store";
import { settings } from "../settings/settings.ts";
import { reach, signedOut } from "./client.ts";

// Polling, and the cache of the API's responses. `createPolled` polls one route, and `createList` a
// paged list.

export const POLL_SECONDS = 5;
const ROWS_PER_SECOND = 20;
const BOOSTED_SECONDS = 1;
const BOOST_LASTS_MILLISECONDS = 15_000;
/** After a failed request, even if live updates are off. */
const RETRY_SECONDS = 3;

const [visible, setVisible] = createSignal(!document.hidden);
document.addEventListener("visibilitychange", () => setVisible(!document.hidden));
/** The reasons that pause polling at present: a dialog is open, or rows are selected. */
const [holds, setHolds] = createSignal<readonly ("dialog" | "selecting")[]>([]);
const [boosted, setBoosted] = createSignal(false);
const [refreshes, setRefreshes] = createSignal(0);
let boostEnds: ReturnType<typeof setTimeout> | undefined;

/** Why polling is paused, if it is. */
export function paused(): "off" | "hidden" | "dialog" | "selecting" | undefined {
  if (!settings.live) return "off";
  if (!visible()) return "hidden";
  return holds().includes("dialog") ? "dialog" : holds()[0];
}

/**
 * The pause between two polls of a route that counts its rows. It grows with them, so that an open
 * page reads the same number of rows in an hour, however many there are.
 */
export const computePollSeconds = (rows = 0): number =>
  Math.max(POLL_SECONDS, rows / ROWS_PER_SECOND);

/** Reloads everything that is shown. */
export const refresh = (): void => void setRefreshes((before) => before + 1);

/** Calls `forget` when the user reloads or acts. It runs before the polls of that reload. */
export const onRefresh = (forget: () => void): void => createComputed(on(refreshes, forget));

/** Polls faster for a while, so that the effect of an action appears quickly. */
export function boostPolling(): void {
  refresh();
  clearTimeout(boostEnds);
  setBoosted(true);
  boostEnds = setTimeout(() => setBoosted(false), BOOST_LASTS_MILLISECONDS);
}

/** Pauses polling while `when` is true and the component is mounted. */
export function createPollingHold(
  reason: "dialog" | "selecting",
  when: () => boolean = () => true,
): void {
  createEffect(() => {
    if (!when()) return;
    setHolds((before) => [...before, reason]);
    onCleanup(() => {
      const at = holds().indexOf(reason);
      setHolds((before) => before.toSpliced(at, 1));
    });
  });
}

createRoot(() => {
  // Reload when the network is back or the user has signed in.
  createEffect(
    on(
      [reach.offline, signedOut],
      ([isOffline, isSignedOut]) => isOffline || isSignedOut || refresh(),
      { defer: true },
    ),
  );
});

/**
 * Calls `work` at once, and again some seconds after it has ended, never twice at a time.
 *
 * @param everySeconds undefined: only on `refresh`
 * @param hasFailed if so, `work` is retried even while polling is paused
 */
function createPolling(
  work: () => Promise<void>,
  everySeconds: () => number | undefined,
  hasFailed: () => boolean,
): () => Promise<void> {
  const [endedAt, setEndedAt] = createSignal<number>();
  let working: Promise<void> | undefined;
  let isRunRequested = false;
  /** A request in progress may have started before an action, so another one follows it. */
  async function run(): Promise<void> {
    isRunRequested = true;
    working ??= (async () => {
      setEndedAt(undefined);
      while (isRunRequested) {
        isRunRequested = false;
        await work();
      }
      working = undefined;
      setEndedAt(Date.now());
    })();
    return working;
  }
  const seconds = createMemo(() => {
    if (hasFailed() || reach.silent()) return visible() ? RETRY_SECONDS : undefined;
    if (paused() || everySeconds() === undefined) return undefined;
    return boosted() ? BOOSTED_SECONDS : everySeconds();
  });
  createEffect(() => {
    const [ended, wait] = [endedAt(), seconds()];
    if (ended === undefined || wait === undefined) return;
    const timer = setTimeout(run, Math.max(100, ended + wait * 1_000 - Date.now()));
    onCleanup(() => clearTimeout(timer));
  });
  createEffect(on(refreshes, () => void run()));
  return run;
}

interface PollState<T> {
  data: T | undefined;
  /** The error of the last request. An earlier response stays in `data`. */
  error: unknown;
  asking: boolean;
  /** The time of the last response, in epoch milliseconds by this browser's clock. */
  at: number;
}

/** The last response and the state of the request. Shown with `<Loaded>`. */
export interface Polled<T> extends Readonly<PollState<T>> {
  readonly ask: () => Promise<void>;
  /** Stores a response that a write has returned. */
  take(response: T): void;
}

/**
 * A page that is opened again shows its last response until the new one arrives. The store that was
 * used last is at the end of the map, and those at its start are dropped.
 */
const cachedStores = new Map<string, unknown>();
const MAX_CACHED_STORES = 30;

function getOrCreateStore<T>(name: string, create: () => T): T {
  // Stores that are cached under one name have the same type.
  const store = (cachedStores.get(name) as T | undefined) ?? create();
  cachedStores.delete(name);
  cachedStores.set(name, store);
  for (const old of [...cachedStores.keys()].slice(0, -MAX_CACHED_STORES)) cachedStores.delete(old);
  return store;
}

/**
 * Polls one route. Each response is merged into the previous one, so that only changes are
 * rendered.
 */
export function createPolled<T extends object>(
  name: string,
  fetchData: (signal: AbortSignal) => Promise<T>,
  everySeconds: number | "once" | ((response: T | undefined) => number) = POLL_SECONDS,
): Polled<T> {
  const [state, setState] = getOrCreateStore(name, () =>
    createStore<PollState<T>>({ data: undefined, error: undefined, asking: false, at: 0 }),
  );
  const controller = new AbortController();
  onCleanup(() => controller.abort());
  // Solid's setter types cannot be resolved for a generic T.
  const take = (response: T) =>
    setState(
      reconcile({
        data: response,
        error: undefined,
        asking: false,
        at: Date.now(),
      } as PollState<T>),
    );
  const run = createPolling(
    async () => {
      setState("asking", true);
      try {
        take(await fetchData(controller.signal));
      } catch (error) {
        if (!controller.signal.aborted) setState({ error, asking: false });
      }
    },
    () => {
      if (typeof everySeconds === "function") return everySeconds(state.data);
      return everySeconds === "once" ? undefined : everySeconds;
    },
    () => state.error !== undefined,
  );
  return {
    get data() {
      return state.data;
    },
    get error() {
      return state.error;
    },
    get asking() {
      return state.asking;
    },
    get at() {
      return state.at;
    },
    ask: run,
    take,
  };
}

interface PageOf<Item> {
  readonly items: readonly Item[];
  readonly next_cursor?: string | undefined;
  readonly total?: number | undefined;
}

interface List<Item> {
  items: Item[];
  /** The first index and the cursor of each loaded page. */
  pages: { at: number; cursor: string | undefined }[];
  next: string | undefined;
  /** As the first page last reported it. */
  total: number | undefined;
  /** How many newer items are not shown yet. */
  fresh: number;
  /** Ids of shown items that no longer belong in the list. */
  gone: string[];
  loaded: boolean;
  loading: boolean;
  error: unknown;
}

/**
 * A paged list whose rows never move by themselves, so that a click cannot hit the wrong row.
 * Polling updates rows in place. New rows are only counted until `show` is called.
 *
 * @param fetchPage loads one page; without a cursor, the first
 * @param options.seen the index of the first visible row, whose page is polled too
 * @param options.prepends for logs: new rows appear at once, at the top
 * @param options.drains rows leave this list when they are resolved
 * @param options.everySeconds by the list's total and its new rows; undefined: only on `refresh`
 */
export function createList<Item extends object>(
  name: string,
  fetchPage: (cursor: string | undefined, signal: AbortSignal) => Promise<PageOf<Item>>,
  idOf: (item: Item) => string,
  options: {
    readonly prepends?: boolean;
    readonly drains?: boolean;
    readonly seen?: () => number;
    readonly everySeconds?: (total: number | undefined, fresh: number) => number | undefined;
  } = {},
) {
  const createEmptyList = (): List<Item> => ({
    items: [],
    pages: [],
    next: undefined,
    total: undefined,
    fresh: 0,
    gone: [],
    loaded: false,
    loading: false,
    error: undefined,
  });
  const [list, setList] = getOrCreateStore(name, () => createStore(createEmptyList()));
  const controller = new AbortController();
  onCleanup(() => controller.abort());
  const restartList = ({ items, next_cursor }: PageOf<Item>) =>
    setList({
      ...createEmptyList(),
      items: [...items],
      pages: [{ at: 0, cursor: undefined }],
      next: next_cursor,
      loaded: true,
    });

  /**
   * Updates the shown rows from a reloaded page, and notes which rows have gone. For the first
   * page, it also counts or prepends the new rows.
   *
   * @param index of the page in `list.pages`
   */
  function applyReloadedPage(index: number, { items: reloaded, next_cursor }: PageOf<Item>): void {
    const shownIds = new Set(list.items.map(idOf));
    const reloadedById = new Map(reloaded.map((item) => [idOf(item), item]));
    for (const [at, item] of list.items.entries()) {
      const newer = reloadedById.get(idOf(item));
      // Solid's setter types cannot be resolved for a generic Item.
      if (newer) setList("items", at, reconcile(newer) as never);
    }
    const end = list.pages[index + 1]?.at ?? list.items.length;
    const pageIds = list.items.slice(list.pages[index]?.at, end).map(idOf);
    if (options.drains) {
      // A shown row that the reloaded page lacks has gone. But if there is a next page, the rows
      // after the last one that is still here may have moved to it, so they do not count. If no
      // shown row is still here, all have gone.
      const lastKeptIndex = pageIds.findLastIndex((id) => reloadedById.has(id));
      const gone = pageIds
        .slice(0, lastKeptIndex < 0 || !next_cursor ? undefined : lastKeptIndex)
        .filter((id) => !reloadedById.has(id));
      const goneOnOtherPages = list.gone.filter((id) => !pageIds.includes(id));
      setList("gone", [...goneOnOtherPages, ...gone]);
    }
    if (index > 0) return;
    const firstShownIndex = reloaded.findIndex((item) => shownIds.has(idOf(item)));
    const fresh = firstShownIndex < 0 ? reloaded : reloaded.slice(0, firstShownIndex);
    if (!options.prepends) setList("fresh", options.drains ? 0 : fresh.length);
    else if (fresh.length > 0) {
      setList("items", (before) => [...fresh, ...unwrap(before)]);
      // Each later page now starts further down. In Solid's setter, `{}` selects all elements.
      setList("pages", {}, "at", (at) => (at === 0 ? 0 : at + fresh.length));
    }
  }

  const run = createPolling(
    async () => {
      try {
        const firstPage = await fetchPage(undefined, controller.signal);
        // If more than a page is new, a log would have a gap, so it starts again.
        const overlaps = firstPage.items.some((item) =>
          list.items.some((shownItem) => idOf(shownItem) === idOf(item)),
        );
        // An empty list starts again from this page, so that its first rows appear at once. But a
        // filter can leave pages empty. If further pages are loaded and the first is still empty,
        // starting again would read them all at each poll.
        const restartsEmptyList =
          list.items.length === 0 && (list.pages.length < 2 || firstPage.items.length > 0);
        if (!list.loaded || restartsEmptyList || (options.prepends && !overlaps))
          restartList(firstPage);
        else applyReloadedPage(0, firstPage);
        setList("total", firstPage.total);
        const visiblePageIndex = list.pages.findLastIndex(
          ({ at }) => at <= (options.seen?.() ?? 0),
        );
        const cursor = list.pages[visiblePageIndex]?.cursor;
        if (cursor) applyReloadedPage(visiblePageIndex, await fetchPage(cursor, controller.signal));
        setList("error", undefined);
      } catch (error) {
        if (!controller.signal.aborted) setList({ error });
      }
    },
    () => (options.everySeconds ? options.everySeconds(list.total, list.fresh) : POLL_SECONDS),
    () => list.error !== undefined,
  );

  return {
    /** In the order of loading, each with its current values. */
    list,
    reload: run,
    /** Loads the next page. */
    async more(): Promise<void> {
      const { next } = list;
      if (next === undefined || list.loading) return;
      setList({ loading: true, error: undefined });
      try {
        const page = await fetchPage(next, controller.signal);
        // The list was reloaded meanwhile.
        if (list.next !== next) return;
        const shownIds = new Set(list.items.map(idOf));
        const items = page.items.filter((item) => !shownIds.has(idOf(item)));
        setList({
          items: [...unwrap(list.items), ...items],
          pages: [...list.pages, { at: list.items.length, cursor: next }],
          next: page.next_cursor,
        });
      } catch (error) {
        if (!controller.signal.aborted) setList({ error });
      }
      setList({ loading: false });
    },
    /** Reloads the list from its first page. */
    async show(): Promise<void> {
      setList(createEmptyList());
      await run();
    },
  };
}
