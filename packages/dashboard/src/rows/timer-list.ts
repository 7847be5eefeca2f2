import type { Count, Timer } from "@todoke/operations/contract";
import { api, now, sendRequest, withAbortSignal } from "../api/client.ts";
import { createList, type List } from "../api/list.ts";
import { POLL_SECONDS } from "../api/live.ts";
import { STEPS_WITHOUT_ASKING } from "../api/steps.ts";

export type TimerFilter = Partial<Record<"event_id" | "id_prefix" | "type", string | undefined>>;

/** Two events can set timers with one id. */
export const toTimerKey = ({ event_id, set_by }: Timer): string => `${event_id}\t${set_by}`;

/** Without a filter the first page is short, so that the runs below it stay in view. */
const FIRST_ROWS = 10;
const PAGE_ROWS = 100;
/** A page that has any timer is shown after this time, even if it is not full. */
const FILL_MILLISECONDS = 300;

/**
 * The waiting timers, earliest first. A filter can read all timers, so its list is polled only while
 * one of its timers is due.
 *
 * @param onTotal gets the count of all waiting timers
 */
export function createTimerList(
  filter: TimerFilter,
  onTotal?: (total: Count) => void,
): List<Timer & { readonly key: string }> {
  const isFiltered = Object.values(filter).some(Boolean);
  return createList<Timer & { readonly key: string }, "key">({
    // The timers of one id have their messages, which a colleague may erase. So they are not restored.
    name: `timers ${filter.event_id ? Math.random() : JSON.stringify(filter)}`,
    idField: "key",
    follows: true,
    everySeconds: ({ items: [first] }) =>
      !isFiltered || (first && Date.parse(first.due_at) <= now()) ? POLL_SECONDS : undefined,
    async fetchPage({ cursor }, signal) {
      const rows = isFiltered || cursor ? PAGE_ROWS : FIRST_ROWS;
      const startedAt = performance.now();
      const items: Timer[] = [];
      let next_cursor = cursor;
      // With a filter, a response can be empty although later ones have timers.
      for (let step = 0; step < STEPS_WITHOUT_ASKING; step++) {
        const query = { ...filter, cursor: next_cursor, limit: String(rows - items.length) };
        const page = await sendRequest(api.sweeper.timers.$get({ query }, withAbortSignal(signal)));
        onTotal?.(page.total);
        items.push(...page.items);
        next_cursor = page.next_cursor;
        const isSlow = items.length > 0 && performance.now() - startedAt > FILL_MILLISECONDS;
        if (next_cursor === undefined || items.length === rows || isSlow) break;
      }
      return { items: items.map((timer) => ({ ...timer, key: toTimerKey(timer) })), next_cursor };
    },
  });
}
