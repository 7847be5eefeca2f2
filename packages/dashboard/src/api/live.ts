import {
  createEffect,
  createMemo,
  createRoot,
  createSignal,
  createStore,
  onCleanup,
  reconcile,
  untrack,
} from "solid-js";
import { settings } from "../settings/settings.ts";
import { trackAge } from "./ages.ts";
import { restoreOrCreate } from "./cache.ts";
import { reach, signedOut } from "./client.ts";

// Polling. `createPolled` polls one route, and list.ts uses `createPolling` for a paged list.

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

const forgetters = new Set<() => void>();

/** Reloads everything that is shown. */
export function refresh(): void {
  for (const forget of forgetters) forget();
  setRefreshes((before) => before + 1);
}

/** Calls `forget` when the user reloads or acts. It runs before the polls of that reload. */
export function onRefresh(forget: () => void): void {
  forgetters.add(forget);
  onCleanup(() => forgetters.delete(forget));
}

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
  createEffect(when, (isHeld) => {
    if (!isHeld) return;
    setHolds((before) => [...before, reason]);
    return () => setHolds((before) => before.toSpliced(before.indexOf(reason), 1));
  });
}

createRoot(() => {
  // Reload when the network is back or the user has signed in.
  createEffect(
    () => !reach.offline() && !signedOut(),
    (canAsk) => {
      if (canAsk) refresh();
    },
    { defer: true },
  );
});

interface Schedule {
  /** Undefined: only on `refresh`. */
  readonly everySeconds: () => number | undefined;
  /** If so, the work is retried even while polling is paused. */
  readonly hasFailed: () => boolean;
  /** Multiplies each pause, also the short ones after an action or an error. */
  readonly slowdown?: () => number;
  /** Only a hidden tab pauses it. */
  readonly ignoresPauses?: boolean;
}

/** Calls `work` at once, and again some seconds after it has ended, never twice at a time. */
export function createPolling(
  work: () => Promise<void>,
  { everySeconds, hasFailed, slowdown = () => 1, ignoresPauses }: Schedule,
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
        // An effect can start the work, which reads the state of that moment.
        await untrack(work);
      }
      working = undefined;
      setEndedAt(Date.now());
    })();
    return working;
  }
  const seconds = createMemo(() => {
    if (hasFailed() || reach.silent()) return visible() ? RETRY_SECONDS : undefined;
    const isPaused = ignoresPauses ? !visible() : paused();
    if (isPaused || everySeconds() === undefined) return undefined;
    return boosted() ? BOOSTED_SECONDS : everySeconds();
  });
  createEffect(
    () => {
      const [ended, wait] = [endedAt(), seconds()];
      if (ended === undefined || wait === undefined) return undefined;
      return ended + wait * slowdown() * 1_000;
    },
    (dueAt) => {
      if (dueAt === undefined) return;
      const timer = setTimeout(run, Math.max(100, dueAt - Date.now()));
      return () => clearTimeout(timer);
    },
  );
  createEffect(refreshes, () => void run());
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
  /** Drops the last response. */
  forget(): void;
}

/**
 * Polls one route. Each response is merged into the previous one, so that only changes are
 * rendered.
 *
 * @param name under which Back and Forward restore the last response. Undefined for one that has a
 *   payload, because a colleague may erase that meanwhile.
 * @param options.isHeartbeat the response has no figures, and is polled whenever the tab is visible
 */
export function createPolled<T extends object>(
  name: string | undefined,
  fetchData: (signal: AbortSignal) => Promise<T>,
  everySeconds: number | "once" | ((response: T | undefined) => number) = POLL_SECONDS,
  { isHeartbeat = false } = {},
): Polled<T> {
  const create = () =>
    createStore<PollState<T>>({ data: undefined, error: undefined, asking: false, at: 0 });
  const [state, setState] = name === undefined ? create() : restoreOrCreate(name, create);
  const controller = new AbortController();
  onCleanup(() => controller.abort());
  const change = (changes: Partial<PollState<T>>) =>
    setState((draft) => void Object.assign(draft, changes));
  const take = (data: T) =>
    setState(reconcile({ data, error: undefined, asking: false, at: Date.now() }));
  const hasFailed = () => state.error !== undefined;
  const run = createPolling(
    async () => {
      change({ asking: true });
      try {
        take(await fetchData(controller.signal));
      } catch (error) {
        if (!controller.signal.aborted) change({ error, asking: false });
      }
    },
    {
      everySeconds() {
        if (typeof everySeconds === "function") return everySeconds(state.data);
        return everySeconds === "once" ? undefined : everySeconds;
      },
      hasFailed,
      ignoresPauses: isHeartbeat,
    },
  );
  if (everySeconds !== "once" && !isHeartbeat) trackAge({ receivedAt: () => state.at, hasFailed });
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
    forget: () => change({ data: undefined, at: 0 }),
  };
}
