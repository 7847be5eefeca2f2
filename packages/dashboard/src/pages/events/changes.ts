// A finished event seldom changes, and each row costs a read unit. So a poll asks only for the
// events that are new or unfinished, and the whole page is read once a minute.
import type { EventPage } from "@todoke/operations/contract";
import { isFirstPage, type Position } from "../../api/position.ts";
import { isFinal } from "./filter.ts";

export const WHOLE_PAGE_SECONDS = 60;
/** `recorded_at` is the start of an event's batch, which can take 30 seconds. */
const OVERLAP_MILLISECONDS = 35_000;

/** `read_at` is the API's time, because this device's clock may be wrong. */
type Page = EventPage & { readonly read_at: string };
export type Load = (query: {
  cursor?: string | undefined;
  from?: string;
  to?: string;
  include?: "undelivered" | undefined;
}) => Promise<Page>;

/**
 * Reads the pages of the event list for a poll, and caches them. The list must have the newest
 * event first.
 */
export function createChangeReader(now: () => number = Date.now) {
  let pages = new Map<string, { page: Page; wholeAt: number }>();
  return {
    /**
     * Clears the cache, so that the next read of each page is whole. A read that is in progress
     * does not fill the new cache.
     */
    forget(): void {
      pages = new Map();
    },
    async read(position: Position, load: Load): Promise<Page> {
      const [cache, at, key] = [pages, now(), JSON.stringify(position)];
      const cached = cache.get(key);
      if (cached && Math.abs(at - cached.wholeAt) < WHOLE_PAGE_SECONDS * 1_000) {
        const page = await readChanges(cached.page, position, load);
        if (page) {
          cache.set(key, { ...cached, page });
          return page;
        }
      }
      // If more than a page of events is recent, those of a slow batch can land on a later page.
      // The first page is read whole in that case, so the later ones are too.
      if (isFirstPage(position)) cache.clear();
      const { cursor, period } = position;
      const page = await load({ cursor, ...period, include: "undelivered" });
      cache.set(key, { page, wholeAt: at });
      return page;
    },
  };
}

/** @returns undefined if the whole page must be read */
async function readChanges(
  previous: Page,
  position: Position,
  load: Load,
): Promise<Page | undefined> {
  const unfinished = previous.items.filter(({ state }) => !isFinal(state));
  // While the first page is cached, no new event appears on a later one.
  if (!isFirstPage(position)) return unfinished.length === 0 ? previous : undefined;
  const recent = new Date(Date.parse(previous.read_at) - OVERLAP_MILLISECONDS).toISOString();
  // Read again from the earliest of these times. The events before it are finished, and are kept.
  const [from = recent] = [
    recent,
    ...unfinished.map(({ recorded_at = "" }) => recorded_at),
  ].toSorted();
  const older = previous.items.filter(({ recorded_at = "" }) => recorded_at < from);
  if (older.length === 0) return undefined;
  const changes = await load({ from });
  // A reset of the sandbox moves the clock back.
  if (changes.next_cursor !== undefined || changes.read_at < from) return undefined;
  // `undelivered_to` and `retried_by` take nine more calls, so they are refreshed only when the
  // whole page is read.
  const previousById = new Map(previous.items.map((event) => [event.event_id, event]));
  const newer = changes.items.map((event) => {
    const { undelivered_to, retried_by } = previousById.get(event.event_id) ?? {};
    return { ...event, undelivered_to, retried_by };
  });
  return { ...previous, read_at: changes.read_at, items: [...newer, ...older] };
}
