import { createMemo } from "solid-js";
import { api, sendCountRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { createSteps } from "../../api/steps.ts";
import { type Filter, toEventListPath, toEventQuery } from "./filter.ts";

export interface Total {
  readonly count: number;
  readonly capped: boolean;
  /** When the API began to count. Undefined for events that the user has picked. */
  readonly read_at?: string;
}

/** A count of several steps is expensive, so a refresh repeats it only after this time. */
const RECOUNT_MILLISECONDS = 300_000;

/**
 * Counts the events that match a filter, in steps. The count is capped (a lower bound) until the
 * last step has responded. Counting reads every key, so it is not polled: only the user's actions
 * repeat it.
 */
export function createEventTotal(filter: Filter) {
  const fetchStep = (cursor: string | undefined, signal: AbortSignal) =>
    sendCountRequest(
      api["event-count"].$get(
        { query: { ...toEventQuery(filter), cursor } },
        withAbortSignal(signal),
      ),
    );
  let latest: (Awaited<ReturnType<typeof fetchStep>> & { readonly at: number }) | undefined;
  const first = createPolled(
    `count ${toEventListPath(filter)}`,
    async (signal) => {
      if (!latest?.capped || Date.now() - latest.at > RECOUNT_MILLISECONDS) {
        latest = { ...(await fetchStep(undefined, signal)), at: Date.now() };
      }
      return { ...latest };
    },
    "once",
  );
  const rest = createMemo(() => {
    // Reading `at` starts the steps again after each recount.
    const start = first.data?.at && first.data.next_cursor;
    return start ? createSteps((cursor, signal) => fetchStep(cursor ?? start, signal)) : undefined;
  });
  return {
    count(): Total | undefined {
      if (first.data === undefined) return undefined;
      const { count, capped } = rest()?.answers().at(-1) ?? first.data;
      return { count, capped, read_at: first.data.read_at };
    },
    isPaused: () => rest()?.state() === "paused",
    resume: () => rest()?.resume(),
    recount() {
      latest = undefined;
      void first.ask();
    },
  };
}
