// The page Events, for recorded events: its filters, its total and its export, around the list.
import { useLocation, useNavigate } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { EventPage } from "@todoke/operations/contract";
import { createEffect, createMemo, createSignal, Show, untrack } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../../api/client.ts";
import { onRefresh } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Select } from "../../forms/fields.tsx";
import { eventCsvColumns, withExpiresAt } from "../../rows/event-row.tsx";
import { ListBar } from "../../rows/list-bar.tsx";
import { recountInbox, shownSummary } from "../../rows/summary.ts";
import { countTab } from "../../rows/tab-counts.ts";
import { buildTabPath } from "../../rows/tabs.ts";
import { overview, recountTabs } from "../../state/session.ts";
import { countText, moment, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { AffectedEvents } from "./affected-events.tsx";
import { createChangeReader } from "./changes.ts";
import { EventList } from "./event-list.tsx";
import { countSubscriberRetries } from "./event-pages.ts";
import {
  expiryRanges,
  type Filter,
  isNarrowed,
  isUnsent,
  parseEventFilter,
  senders,
  toEventListPath,
  toEventQuery,
} from "./filter.ts";
import { LostWorkNotes } from "./lost-work.tsx";
import { createEventTotal, type Total } from "./total.ts";

/** An older total is shown with its time. */
const CURRENT_MILLISECONDS = 20_000;

const describeSender = ({ sent_by }: Filter): string | undefined =>
  sent_by && t().event.steps.sent(t().common.sentBy[sent_by]);

const describeExpiry = ({ expires_within }: Filter): string | undefined =>
  expires_within && `${t().events.columns.ttl}: ${t().events.filters.expiry[expires_within]}`;

/** The tabs of the events that have an inbox row. */
export function RecordedTab(): JSX.Element {
  const route = useLocation();
  return (
    // With `?warning=`, the tab shows the events that a warning about lost work names.
    <Show when={route.query.warning} fallback={<FilteredEvents />}>
      <AffectedEvents />
    </Show>
  );
}

function FilteredEvents(): JSX.Element {
  const route = useLocation();
  const navigate = useNavigate();
  // During navigation away, the location is already that of the next page.
  const search = createMemo<string>((previous = "") =>
    route.pathname === "/events" ? route.search : previous,
  );
  const filter = createMemo(() => parseEventFilter(search()), {
    equals: (a, b) => toEventListPath(a) === toEventListPath(b),
  });
  const listPath = createMemo(() => toEventListPath(filter()));
  const tab = createMemo(() => filter().state ?? "recorded");
  const change = (changes: Filter) =>
    navigate(toEventListPath({ ...filter(), ...changes }), { scroll: false });
  // Counting reads far more than the first page does, so it starts after that page has arrived.
  const [listed, setListed] = createSignal<{
    name: string;
    page: EventPage & { read_at: string };
  }>();
  const firstPage = () => (listed()?.name === listPath() ? listed()?.page : undefined);
  const filterOfLongList = createMemo(() => (firstPage()?.next_cursor ? filter() : undefined));
  const total = createMemo(() => {
    const countedFilter = filterOfLongList();
    return countedFilter && createEventTotal(countedFilter);
  });
  const pageCache = createChangeReader();
  onRefresh(pageCache.forget);
  // A poll does not read finished events again. If these counts change, one of those has become
  // undelivered or is retried, or no longer is. So the next poll must read all.
  createEffect(
    createMemo(() => `${overview.data?.undelivered} ${countSubscriberRetries()}`),
    pageCache.forget,
  );
  /** A list of one page needs no count. */
  const count = (): Total | undefined => {
    const page = firstPage();
    return page && !page.next_cursor
      ? { count: page.items.length, capped: false, read_at: page.read_at }
      : total()?.count();
  };
  // The total of a long list is not polled, but the count of its tab is. So that count replaces the
  // total when it changes, until the list is counted again.
  const tabCount = createMemo(() => {
    const counted = countTab(tab(), { overview: overview.data, summary: shownSummary() });
    const isCounted = counted && !counted.capped && (!counted.isEstimate || isUnsent(filter()));
    return isCounted && !isNarrowed(filter()) ? counted.count : undefined;
  });
  const tabCountAtTotal = createMemo(() => {
    total()?.count();
    return untrack(tabCount);
  });
  const newerCount = () => {
    const latest = tabCount();
    const hasChanged = total()?.count() && latest !== undefined && latest !== tabCountAtTotal();
    return hasChanged ? { count: latest, capped: false } : undefined;
  };
  const shownCount = () => newerCount() ?? count();
  const oldCountAt = () => {
    if (newerCount()) return overview.data?.counted_at && moment(overview.data.counted_at);
    const at = Date.parse(total()?.count()?.read_at ?? "");
    return now() - at > CURRENT_MILLISECONDS && moment(at);
  };
  recountTabs(() => (isUnsent(filter()) ? firstPage()?.items.length : undefined));
  recountInbox(() => (isNarrowed(filter()) ? undefined : count()?.count));
  const words = () => t().events;
  return (
    <>
      <ListBar
        filter={filter()}
        onChange={change}
        timeLabel={filter().sent_by ? words().filters.sentAt : words().columns.recorded_at}
        unfiltered={isNarrowed(filter()) ? buildTabPath(tab()) : undefined}
        values={[describeSender(filter()), describeExpiry(filter())]}
        total={
          <>
            <Show when={shownCount()}>
              {(shown) => <span>{t().events.total(countText(shown()), shown().count)}</span>}
            </Show>
            <Show when={oldCountAt()}>{(at) => <span> {t().events.totalAt(at())}</span>}</Show>
            <Show when={total()?.isPaused()}>
              <Button small onPress={() => total()?.resume()}>
                {t().events.countMore}
              </Button>
            </Show>
          </>
        }
        actions={
          // Keyed: changing the filter cancels a running export.
          <Show keyed when={filter()}>
            {(current) => (
              <ExportButton
                name="events"
                columns={[...eventCsvColumns, "undelivered_to", "retried_by", "expires_at"]}
                load={async (cursor, signal) => {
                  const query = {
                    ...toEventQuery(current),
                    cursor,
                    limit: "1000",
                    include: "undelivered,retrying",
                  } as const;
                  const page = await sendRequest(
                    api.events.$get({ query }, withAbortSignal(signal)),
                  );
                  const items = page.items.map((event) => ({
                    ...withExpiresAt(event),
                    undelivered_to: event.undelivered_to?.join(", "),
                    retried_by: event.retried_by?.join(", "),
                  }));
                  return { ...page, items };
                }}
              />
            )}
          </Show>
        }
      >
        <Show when={tab() === "sent"}>
          <Select
            label={words().columns.sent_by}
            value={filter().sent_by ?? ""}
            options={[
              { value: "", label: words().filters.all },
              ...senders.map((value) => ({ value, label: t().common.sentBy[value] })),
            ]}
            onChange={(sender) => change({ sent_by: sender || undefined })}
          />
        </Show>
        <Show when={!isUnsent(filter())}>
          <Select
            label={words().columns.ttl}
            value={filter().expires_within ?? ""}
            options={[
              { value: "", label: words().filters.all },
              ...expiryRanges.map((value) => ({ value, label: words().filters.expiry[value] })),
            ]}
            onChange={(range) => change({ expires_within: range || undefined })}
          />
        </Show>
      </ListBar>
      <Show when={filter().expires_within}>
        <p class="quiet small list-note">{words().expiryNote}</p>
      </Show>
      <LostWorkNotes filter={filter()} />
      {/* Keyed: a job that has ended on one tab is not shown on the next. */}
      <Show keyed when={tab()}>
        {(_) => <JobsUnderWay about="event" onProgress={pageCache.forget} />}
      </Show>
      <Show keyed when={filter()}>
        {(current) => (
          <EventList
            name={toEventListPath(current)}
            filter={current}
            total={shownCount()}
            changes={pageCache}
            onListed={(page) => setListed({ name: toEventListPath(current), page })}
            onRecount={() => total()?.recount()}
          />
        )}
      </Show>
    </>
  );
}
