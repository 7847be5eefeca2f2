import { useLocation, useNavigate } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { Found, Receipt } from "@todoke/operations/contract";
import { createEffect, createMemo, createSignal, For, Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { createSteps } from "../../api/steps.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded, ProblemNote } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { More } from "../../components/table.tsx";
import { EventLink, Id } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { DeadLetterTable } from "../../rows/dead-letter-table.tsx";
import { EventRow, EventTable, eventCsvColumns, withExpiresAt } from "../../rows/event-row.tsx";
import { RetryingTable } from "../../rows/retrying-table.tsx";
import { toTimerKey } from "../../rows/timer-list.ts";
import { TimerTable } from "../../rows/timer-table.tsx";
import { createRowKeys } from "../../state/keyboard.ts";
import { hasRole } from "../../state/session.ts";
import { countText, fullMoment, number, t } from "../../text/text.ts";
import {
  listHiddenContent,
  listSearchGaps,
  SearchGaps,
  type SearchProgress,
} from "./search-gaps.tsx";

/**
 * Searches events, timers, dead letters and retrying events for a text. The exact id of an event opens that
 * event, unless the URL has the parameter `all`.
 *
 * First, one request looks the text up as an id or a key (`LookUp`). Then four searches go through
 * the events, the timers, the dead letters and the retrying events, in parallel (`Results`).
 */
export function SearchPage(): JSX.Element {
  const route = useLocation();
  // During navigation away, the location is already that of the next page.
  const query = createMemo<URLSearchParams>((previous = new URLSearchParams()) =>
    route.pathname === "/search" ? new URLSearchParams(route.search) : previous,
  );
  const text = () => query().get("text")?.trim() ?? "";
  return (
    <>
      <PageHead
        manual
        title={t().frame.search}
        beside={
          <span class="quiet">
            <Id whole text={text()} />
          </span>
        }
      />
      <Show keyed when={text()} fallback={<Empty kind="noMatch" title={t().frame.searchFor} />}>
        {(searchText) => <LookUp text={searchText} opensExact={!query().has("all")} />}
      </Show>
    </>
  );
}

function LookUp(props: { text: string; opensExact: boolean }): JSX.Element {
  const navigate = useNavigate();
  const lookup = createPolled(
    undefined,
    (signal) =>
      sendRequest(api.search.$get({ query: { text: props.text } }, withAbortSignal(signal))),
    "once",
  );
  const opensEvent = () => props.opensExact && lookup.data?.exact;
  createEffect(
    () => opensEvent() && `/events/${encodeURIComponent(props.text)}`,
    (path) => {
      if (path) navigate(path, { replace: true });
    },
  );
  createRowKeys();
  return (
    <Loaded of={lookup}>
      {(found) => (
        // Keyed by the time of the response: a refresh repeats the whole search.
        <Show keyed when={!opensEvent() && lookup.at}>
          <Results text={props.text} found={found()} />
        </Show>
      )}
    </Loaded>
  );
}

/** Keeps the first of each id, so that later hits never move a row that is already shown. */
function uniqueBy<Item>(items: readonly Item[], getId: (item: Item) => string): Item[] {
  return [...Map.groupBy(items, getId).values()].flatMap((duplicates) => duplicates.slice(0, 1));
}

const formatRecordedAt = ({ recorded_at }: Receipt): string =>
  recorded_at ? fullMoment(recorded_at) : t().common.unknown;

/** Shows the hits of the lookup at once, and adds those of the other searches as they arrive. */
function Results(props: { text: string; found: Found }): JSX.Element {
  const words = () => t().search;
  const { text } = props;
  const eventSearch = createSteps((cursor, signal) =>
    sendRequest(api.search.events.$get({ query: { text, cursor } }, withAbortSignal(signal))),
  );
  const deadLetterSearch = createSteps((cursor, signal) =>
    sendRequest(
      api.search["dead-letters"].$get({ query: { text, cursor } }, withAbortSignal(signal)),
    ),
  );
  const timerSearch = createSteps((cursor, signal) =>
    sendRequest(api.search.timers.$get({ query: { text, cursor } }, withAbortSignal(signal))),
  );
  const retryingSearch = createSteps(async (_, signal) => {
    const query = { text, limit: String(ROWS_AT_ONCE) };
    // One page is enough. The Retrying page has the others.
    const page = await sendRequest(api.retrying.$get({ query }, withAbortSignal(signal)));
    return { ...page, next_cursor: undefined };
  });
  // Only the progress bar needs the count, so it must not delay the first hits.
  const hasBegun = createMemo(() => eventSearch.answers().length > 0);
  const eventCount = createMemo(() =>
    hasBegun()
      ? createPolled(
          "events to search",
          (signal) => sendRequest(api["event-count"].$get({ query: {} }, withAbortSignal(signal))),
          "once",
        )
      : undefined,
  );
  const events = createMemo(() =>
    uniqueBy(
      [...props.found.events, ...eventSearch.answers().flatMap(({ items }) => items)],
      ({ event_id }) => event_id,
    ),
  );
  const deadLetters = createMemo(() =>
    uniqueBy(
      [
        ...props.found.letters,
        ...props.found.closed_letters,
        ...deadLetterSearch.answers().flatMap(({ items }) => items),
      ],
      ({ message_id }) => message_id,
    ),
  );
  const retrying = createMemo(() =>
    uniqueBy(
      [...props.found.retrying, ...retryingSearch.answers().flatMap(({ items }) => items)],
      ({ id }) => id,
    ),
  );
  const timers = createMemo(() =>
    uniqueBy(
      [...props.found.timers, ...timerSearch.answers().flatMap(({ items }) => items)],
      toTimerKey,
    ).toSorted((a, b) => a.due_at.localeCompare(b.due_at)),
  );
  const retryingTotal = () => Math.max(retrying().length, retryingSearch.answers()[0]?.total ?? 0);

  const searches = [eventSearch, deadLetterSearch, retryingSearch, timerSearch];
  const isDone = () => searches.every(({ state }) => state() === "done");
  const isPaused = () => searches.some(({ state }) => state() === "paused");
  const resume = () => {
    for (const search of searches) search.resume();
  };
  const scannedEvents = () => eventSearch.answers().at(-1)?.scanned ?? 0;
  const scannedDeadLetters = () => deadLetterSearch.answers().at(-1)?.scanned ?? 0;
  /** Undefined while unknown, and if there are too many events to count with one request. */
  const rowsToSearch = () => {
    const counted = eventCount()?.data;
    return counted?.capped === false
      ? counted.count + (deadLetterSearch.answers()[0]?.total ?? 0)
      : undefined;
  };
  const isEmpty = () =>
    [
      events(),
      timers(),
      retrying(),
      deadLetters(),
      props.found.expired,
      props.found.superseded,
    ].every(({ length }) => length === 0);
  const parts = {
    events: eventSearch,
    deadLetters: deadLetterSearch,
    retrying: retryingSearch,
    timers: timerSearch,
  };
  const progress = (): SearchProgress => ({
    found: props.found,
    eventSteps: eventSearch.answers(),
    retrying: retryingSearch.answers()[0],
    stopped: (["events", "deadLetters", "retrying", "timers"] as const).filter(
      (part) => parts[part].state() === "paused",
    ),
  });
  const gaps = createMemo(() => listSearchGaps(progress()));
  // The summary never says "complete": receipts are in no index, so expired events cannot be
  // counted.
  const summary = () => {
    const done = hasRole("operator") ? words().done : words().doneWithIds;
    return `${done(number(scannedEvents()), number(scannedDeadLetters()))} ${words().wholeId}`;
  };
  return (
    <>
      <p
        class="line quiet small search-progress"
        role="status"
        aria-busy={isDone() || isPaused() ? "false" : "true"}
      >
        <Show when={!isDone()} fallback={summary()}>
          <Show when={isPaused()}>{words().stopped} </Show>
          {words().progress(number(scannedEvents()), number(scannedDeadLetters()))}
          <Show when={rowsToSearch()}>
            {(max) => (
              <progress
                aria-label={t().frame.search}
                max={max()}
                value={scannedEvents() + scannedDeadLetters()}
              />
            )}
          </Show>
        </Show>
      </p>
      <Show when={isPaused()}>
        <Show
          when={searches.map(({ error }) => error()).find(Boolean)}
          fallback={
            <p>
              <Button onPress={resume}>{words().more}</Button>
            </p>
          }
        >
          {(error) => <ProblemNote error={error()} onRetry={resume} />}
        </Show>
      </Show>
      <Show when={isDone() && isEmpty()}>
        <Empty kind="noMatch" title={gaps().length > 0 ? words().nothingSoFar : words().nothing}>
          <p>{hasRole("operator") ? words().scope : words().askOperator}</p>
        </Empty>
      </Show>
      <For each={props.found.expired}>
        {(receipt) => (
          <p class="panel row">
            <EventLink whole id={receipt.event_id} />{" "}
            {words()[receipt.marked ? "marked" : "expired"](formatRecordedAt(receipt))}
          </p>
        )}
      </For>
      <For each={props.found.superseded}>
        {(receipt) => (
          <p class="panel row">
            <Id whole text={receipt.event_id} /> {words().superseded(formatRecordedAt(receipt))}
          </p>
        )}
      </For>
      <Show when={retrying().length > 0}>
        <Panel
          flush
          title={t().frame.places.retrying}
          note={t().common.total(
            countText({ count: retryingTotal(), capped: retryingSearch.state() !== "done" }),
          )}
          actions={
            <a class="small" href={`/retrying?${new URLSearchParams({ text })}`}>
              {t().retrying.showAll}
            </a>
          }
        >
          <RetryingTable events={retrying()} />
        </Panel>
      </Show>
      <Hits title={t().timers.title} items={timers()} complete={timerSearch.state() === "done"}>
        {(shown) => <TimerTable withSetter timers={shown()} />}
      </Hits>
      <Hits
        title={t().frame.places.events}
        items={events()}
        complete={eventSearch.state() === "done"}
        exportButton={() => (
          <ExportButton
            name="found-events"
            columns={[...eventCsvColumns, "expires_at"]}
            load={async () => ({ items: events().map(withExpiresAt) })}
          />
        )}
      >
        {(shown) => (
          <EventTable>
            <For each={shown()}>
              {(event) => <EventRow event={event} selected={false} gone={false} />}
            </For>
          </EventTable>
        )}
      </Hits>
      <Hits
        title={words().deadLetters}
        items={deadLetters()}
        complete={deadLetterSearch.state() === "done"}
        exportButton={() => (
          <ExportButton
            name="found-dead-letters"
            columns={[
              "message_id",
              "kind",
              "status",
              "event_id",
              "event_type",
              "subscriber",
              "reason",
              "detail",
              "failed_at",
              "event_id_guessed",
            ]}
            load={async () => ({ items: deadLetters() })}
          />
        )}
      >
        {(shown) => <DeadLetterTable letters={shown()} />}
      </Hits>
      <SearchGaps gaps={gaps()} />
      <Show when={events().length > 0 && listHiddenContent(progress()).length > 0}>
        <p class="quiet small">{words().followUps}</p>
      </Show>
    </>
  );
}

const ROWS_AT_ONCE = 50;

/** One kind of hit. The total is exact, and the export is offered, once its search is complete. */
function Hits<Item>(props: {
  title: string;
  items: readonly Item[];
  complete: boolean;
  exportButton?: () => JSX.Element;
  children: (shown: () => Item[]) => JSX.Element;
}): JSX.Element {
  const [limit, setLimit] = createSignal(ROWS_AT_ONCE);
  const total = () => countText({ count: props.items.length, capped: !props.complete });
  return (
    <Show when={props.items.length > 0}>
      <Panel
        flush
        title={props.title}
        note={t().common.total(total())}
        actions={props.complete && props.exportButton?.()}
      >
        {props.children(() => props.items.slice(0, limit()))}
        <Show when={props.items.length > limit()}>
          <More more onMore={() => setLimit(limit() + ROWS_AT_ONCE)} />
        </Show>
      </Panel>
    </Show>
  );
}
