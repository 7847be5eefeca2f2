// How old the data on the page is. Each polled route and each list reports here, so that no page
// can show an old figure without its time.
import { createSignal, onSettled } from "solid-js";
import { aheadMilliseconds, now } from "./client.ts";

interface Source {
  /** When its data was received, in epoch milliseconds by this browser's clock. 0 if it has none. */
  readonly receivedAt: () => number;
  readonly hasFailed: () => boolean;
}

/** The slowest of the usual polls comes once a minute, and its request takes some time. */
const CURRENT_MILLISECONDS = 75_000;

const [sources, setSources] = createSignal<readonly Source[]>([]);

/** Counts a source as part of the page while the calling component exists. */
export function trackAge(source: Source): void {
  onSettled(() => {
    setSources((before) => [...before, source]);
    return () => setSources((before) => before.filter((other) => other !== source));
  });
}

const listShownSources = () => sources().filter(({ receivedAt }) => receivedAt() > 0);

/** When the oldest data on the page was received, by the API's clock. */
export function findOldestDataTime(): number | undefined {
  const times = listShownSources().map(({ receivedAt }) => receivedAt());
  return times.length > 0 ? Math.min(...times) + aheadMilliseconds() : undefined;
}

/** Whether the page shows data whose update has failed, is paused, or is rare because of its cost. */
export const hasOldData = (): boolean =>
  listShownSources().some(({ hasFailed }) => hasFailed()) ||
  now() - (findOldestDataTime() ?? Infinity) > CURRENT_MILLISECONDS;
