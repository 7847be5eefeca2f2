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

const fetchCountStep = (filter: Filter, cursor: string | undefined, signal: AbortSignal) =>
  sendCountRequest(
    api["event-count"].$get(
      { query: { ...toEventQuery(filter), cursor } },
      withAbortSignal(signal),
    ),
  );

export type FreshCount = ReturnType<typeof createFreshCount>;

/** Counts once, for an action on all events that match. `total` is undefined until the count is complete. */
export function createFreshCount(filter: Filter) {
  const steps = createSteps((cursor, signal) => fetchCountStep(filter, cursor, signal));
  function total(): Total | undefined {
    const [first, last] = [steps.answers()[0], steps.answers().at(-1)];
    if (steps.state() !== "done" || !first || !last) return undefined;
    return { count: last.count, capped: last.capped, read_at: first.read_at };
  }
  return { ...steps, total };
}

/**
 * Counts the events that match a filter, in steps. The count is capped (a lower bound) until the
 * last step has responded. Counting reads every key, so it is not polled: only the user's actions
 * repeat it.
 */
export function createEventTotal(filter: Filter) {
  const fetchStep = (cursor: string | undefined, signal: AbortSignal) =>
    fetchCountStep(filter, cursor, signal);
  let cachedFirstStep:
    | (Awaited<ReturnType<typeof fetchStep>> & { readonly at: number })
    | undefined;
  const firstStep = createPolled(
    `count ${toEventListPath(filter)}`,
    async (signal) => {
      if (!cachedFirstStep?.capped || Date.now() - cachedFirstStep.at > RECOUNT_MILLISECONDS) {
        cachedFirstStep = { ...(await fetchStep(undefined, signal)), at: Date.now() };
      }
      return { ...cachedFirstStep };
    },
    "once",
  );
  const laterSteps = createMemo(() => {
    // Reading `at` starts the steps again after each recount.
    const startCursor = firstStep.data?.at && firstStep.data.next_cursor;
    return startCursor
      ? createSteps((cursor, signal) => fetchStep(cursor ?? startCursor, signal))
      : undefined;
  });
  return {
    count(): Total | undefined {
      if (firstStep.data === undefined) return undefined;
      const { count, capped } = laterSteps()?.answers().at(-1) ?? firstStep.data;
      return { count, capped, read_at: firstStep.data.read_at };
    },
    isPaused: () => laterSteps()?.state() === "paused",
    resume: () => laterSteps()?.resume(),
    recount() {
      cachedFirstStep = undefined;
      void firstStep.ask();
    },
  };
}
