// Polls the counts of the inbox, and reads them again when a list or the overview disagrees.
import type { EventSummary } from "@todoke/operations/contract";
import { createEffect, createSignal, untrack } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../api/client.ts";
import { createPolled } from "../api/live.ts";
import { overview } from "../state/session.ts";

const [listedTotal, setListedTotal] = createSignal<number>();

const [shownSummary, setShownSummary] = createSignal<EventSummary>();

/** The summary that the open page has polled. */
export { shownSummary };

/** For a list of inbox rows. When its total changes, the summary is read again. */
export function recountInbox(total: () => number | undefined): void {
  createEffect(total, (count) => {
    if (count !== undefined) setListedTotal(count);
  });
}

/** @returns an accessor for the last response, which gives undefined after an error */
export function pollSummary(everySeconds: number): () => EventSummary | undefined {
  const summary = createPolled(
    "summary",
    (signal) => sendRequest(api["event-summary"].$get({}, withAbortSignal(signal))),
    everySeconds,
  );
  function recount(): void {
    if (summary.data?.inbox?.exact) void summary.ask();
  }
  createEffect(listedTotal, () => untrack(recount), { defer: true });
  // The overview is polled more often, so it is the first to notice that the backlog has changed.
  function isBacklogOutdated(): boolean {
    const [backlog, unsent] = [overview.data?.backlog, summary.data?.inbox?.unsent];
    if (backlog === undefined || unsent === undefined) return false;
    return (
      backlog.pending.count !== unsent.on_time + unsent.stale ||
      backlog.stale.count !== unsent.stale ||
      backlog.parked.count !== unsent.parked
    );
  }
  const missesFirstEvents = () =>
    summary.data?.inbox?.recorded.count === 0 &&
    Boolean(overview.data?.pipeline.recorded_per_minute);
  createEffect(
    () => overview.at,
    () =>
      untrack(() => {
        if (isBacklogOutdated() || missesFirstEvents()) recount();
      }),
    { defer: true },
  );
  const current = () => (summary.error ? undefined : summary.data);
  createEffect(current, (data) => void setShownSummary(data));
  return current;
}
