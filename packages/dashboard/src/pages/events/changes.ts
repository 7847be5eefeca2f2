// A finished event seldom changes, and each row costs a read unit. So a poll asks only for the
// events that are new or unfinished, and the whole page is read once a minute.
import type { EventPage } from "@todoke/operations/contract";
import { isFinal } from "./filter.ts";

const WHOLE_PAGE_MILLISECONDS = 60_000;
/** `recorded_at` is the start of an event's batch, which can take 30 seconds. */
const OVERLAP_MILLISECONDS = 35_000;

/** With the API's time, because this device's clock may be wrong. */
type Page = EventPage & { readonly read_at: string };
export type Load = (query: {
  cursor?: string | undefined;
  from?: string;
  include?: "undelivered" | undefined;
}) => Promise<Page>;

/** For a list that has the newest event first. */
export function createChangeReader(now: () => number = Date.now) {
  let pages = new Map<string | undefined, { page: Page; wholeAt: number }>();
  return {
    /** The next read of each page is whole. A read in progress keeps nothing. */
    forget(): void {
      pages = new Map();
    },
    async read(cursor: string | undefined, load: Load): Promise<Page> {
      const [kept, at] = [pages, now()];
      const known = kept.get(cursor);
      if (known && Math.abs(at - known.wholeAt) < WHOLE_PAGE_MILLISECONDS) {
        const page = await readChanges(known.page, cursor, load);
        if (page) {
          kept.set(cursor, { ...known, page });
          return page;
        }
      }
      const page = await load({ cursor, include: "undelivered" });
      kept.set(cursor, { page, wholeAt: at });
      return page;
    },
  };
}

/** @returns undefined if the whole page must be read */
async function readChanges(
  before: Page,
  cursor: string | undefined,
  load: Load,
): Promise<Page | undefined> {
  const unfinished = before.items.filter(({ state }) => !isFinal(state));
  // No new event appears on a later page.
  if (cursor !== undefined) return unfinished.length === 0 ? before : undefined;
  const recent = new Date(Date.parse(before.read_at) - OVERLAP_MILLISECONDS).toISOString();
  const [from = recent] = [
    recent,
    ...unfinished.map(({ recorded_at = "" }) => recorded_at),
  ].toSorted();
  const older = before.items.filter(({ recorded_at = "" }) => recorded_at < from);
  if (older.length === 0) return undefined;
  const changes = await load({ from });
  // A reset of the sandbox moves the clock back.
  if (changes.next_cursor !== undefined || changes.read_at < from) return undefined;
  // The marks take nine more calls, so only a whole page has new ones.
  const known = new Map(before.items.map((one) => [one.event_id, one]));
  const newer = changes.items.map((one) => {
    const { undelivered_to, retried_by } = known.get(one.event_id) ?? {};
    return { ...one, undelivered_to, retried_by };
  });
  return { ...before, read_at: changes.read_at, items: [...newer, ...older] };
}
