import type { Count, EventSummary, Overview } from "@todoke/operations/contract";
import { createEffect, createMemo, createSignal, For, type JSX, on, Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../api/client.ts";
import { createPolled } from "../api/live.ts";
import { overview } from "../state/session.ts";
import { countText, number, t } from "../text/text.ts";
import type { ListFilter } from "./list-filter.ts";
import { buildTabPath, formatTabName, type Tab } from "./tabs.ts";

/**
 * The tone of each tab while its count is above 0. `letters` are dead letters, `stale` events are
 * overdue, and `parked` ones are stopped.
 */
const TONES: Readonly<Record<Tab, string>> = {
  retrying: "calm",
  letters: "warn",
  recorded: "plain",
  pending: "calm",
  stale: "warn",
  parked: "bad",
  sent: "plain",
  no_notification: "plain",
  subscribersRetrying: "calm",
  undelivered: "warn",
};

/** The API takes only counts of at least this size from its cache, so smaller counts are exact. */
const LARGE_COUNT = 100;

const isUnsentTab = (tab: Tab): boolean => tab === "pending" || tab === "stale" || tab === "parked";

const [listedTotal, setListedTotal] = createSignal<number>();

/** For a list of inbox rows. When its total changes, the summary is read again. */
export function recountInbox(total: () => number | undefined): void {
  createEffect(() => total() === undefined || setListedTotal(total()));
}

/**
 * Polls the counts of the inbox.
 *
 * @returns an accessor for the last response, which gives undefined after an error
 */
export function pollSummary(everySeconds: number): () => EventSummary | undefined {
  const summary = createPolled(
    "summary",
    (signal) => sendRequest(api["event-summary"].$get({}, withAbortSignal(signal))),
    everySeconds,
  );
  const recount = () => summary.data?.inbox?.exact && void summary.ask();
  createEffect(on(listedTotal, recount, { defer: true }));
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
  createEffect(
    on(
      () => overview.at,
      () => isBacklogOutdated() && recount(),
      { defer: true },
    ),
  );
  return () => (summary.error ? undefined : summary.data);
}

type Counts = Readonly<Record<Tab, Count | undefined>>;

function toTabCounts(
  overviewData: Overview | undefined,
  summary: EventSummary | undefined,
): Counts {
  const toExactCount = (count: number | undefined) =>
    count === undefined ? undefined : { count, capped: false };
  const { pending, stale, parked } = overviewData?.backlog ?? {};
  // A small inbox has all its counts in one response, so that they add up to Recorded.
  const unsent = summary?.inbox?.unsent;
  return {
    retrying: overviewData?.retrying_by?.consumer,
    letters: toExactCount(overviewData?.dead_letters?.count),
    recorded: summary?.inbox?.recorded,
    // The API's `pending` includes the overdue events.
    pending:
      toExactCount(unsent?.on_time) ??
      (pending && stale && { ...pending, count: Math.max(0, pending.count - stale.count) }),
    stale: toExactCount(unsent?.stale) ?? stale,
    parked: toExactCount(unsent?.parked) ?? parked,
    sent: summary?.inbox?.sent,
    no_notification: summary?.inbox?.no_notification,
    subscribersRetrying: overviewData?.retrying_by?.subscribers,
    undelivered: toExactCount(overviewData?.undelivered),
  };
}

/**
 * One count for each state, as a link to its list. An event is in one count of the first two groups.
 * The third counts notifications, one for each subscriber. A count that is not known is never shown as 0.
 */
export function StateCounts(props: {
  overview: Overview | undefined;
  summary: EventSummary | undefined;
  /** On the page Events, where the counts are tabs: the tabs whose rows the list shows. */
  current?: readonly Tab[];
  /** On the page Events: the filter that the links keep. */
  filter?: ListFilter;
}): JSX.Element {
  const words = () => t().counts;
  const counts = createMemo(() => toTabCounts(props.overview, props.summary));
  const isEstimate = (tab: Tab, { count, capped }: Count) => {
    if (capped || tab === "letters" || tab === "undelivered") return false;
    // The summary has the counts of the plain tabs, and in a small inbox also the unsent ones.
    if (TONES[tab] === "plain") return !props.summary?.inbox?.exact;
    if (isUnsentTab(tab) && props.summary?.inbox?.unsent) return false;
    // Pending is the difference of two counts. Those can be large estimates although the difference
    // is small.
    const counted = tab === "pending" && count > 0 ? props.overview?.backlog.pending.count : count;
    return props.overview?.counted_at !== undefined && (counted ?? 0) >= LARGE_COUNT;
  };
  /** On FIFO, the consumer also retries an event that it has recorded and could not publish. */
  const mayOverlap = () =>
    props.overview?.fifo && counts().retrying?.count && props.overview.backlog.pending.count;
  /** A redriven dead letter stays open until the consumer has processed it. */
  const redriven = () => counts().letters?.count && props.overview?.retrying_by?.redriven;
  /** Most apps have no events without a notification, so that tab is shown only when it is needed. */
  const showsNoNotification = () =>
    props.current?.includes("no_notification") ||
    (props.summary?.inbox && counts().no_notification?.count !== 0);
  const renderLink = (tab: Tab) => (
    <a
      href={buildTabPath(tab, props.filter)}
      class={`tone-${counts()[tab]?.count ? TONES[tab] : "idle"}`}
      aria-current={props.current?.includes(tab) ? "page" : undefined}
    >
      <span>{formatTabName(tab)}</span>{" "}
      <strong>
        <Show when={counts()[tab]} fallback={t().common.none}>
          {(tabCount) => (
            <>
              <small>{isEstimate(tab, tabCount()) && words().about}</small> {countText(tabCount())}
            </>
          )}
        </Show>
      </strong>
      <Show when={tab === "retrying" && mayOverlap()}>
        <small> {words().overlap}</small>
      </Show>
      <Show when={tab === "retrying" && redriven()}>
        {(count) => <small> {words().redriven(number(count()))}</small>}
      </Show>
    </a>
  );
  return (
    <nav class="panel counts" aria-label={words().label}>
      <fieldset aria-label={words().notRecorded}>
        <p>{words().notRecorded}</p>
        {renderLink("retrying")}
        {renderLink("letters")}
      </fieldset>
      <fieldset class="counts-inbox" aria-label={formatTabName("recorded")}>
        <For each={["recorded", "pending", "stale", "parked", "sent"] as const}>{renderLink}</For>
        <Show when={showsNoNotification()}>{renderLink("no_notification")}</Show>
      </fieldset>
      <fieldset aria-label={words().atSubscribers}>
        <p>{words().atSubscribers}</p>
        {renderLink("subscribersRetrying")}
        {renderLink("undelivered")}
      </fieldset>
    </nav>
  );
}
