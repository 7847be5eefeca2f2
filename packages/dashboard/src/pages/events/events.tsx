import { useLocation, useNavigate } from "@solidjs/router";
import type { Event, EventFilter, EventPage } from "@todoke/operations/contract";
import {
  createEffect,
  createMemo,
  createSignal,
  For,
  type JSX,
  Match,
  on,
  onCleanup,
  onMount,
  Show,
  Switch,
} from "solid-js";
import { api, ask, askCount, now, until } from "../../api/client.ts";
import { createHold, createList, onRefresh, POLL_SECONDS } from "../../api/live.ts";
import { STEPS_WITHOUT_ASKING } from "../../api/steps.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { ListError, Skeleton } from "../../components/loaded.tsx";
import { Select, Tick } from "../../forms/fields.tsx";
import { csvColumns, EventRow, EventTable } from "../../rows/event-row.tsx";
import { ListBar } from "../../rows/list-bar.tsx";
import { recountInbox } from "../../rows/state-counts.tsx";
import { tabPath } from "../../rows/tabs.ts";
import { createRowKeys, createShortcuts } from "../../state/keyboard.ts";
import { has, overview, recountTabs } from "../../state/session.ts";
import { countText, moment, number, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { RunAgainDialog } from "../activity/run-again.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";
import { AffectedEvents } from "./affected-events.tsx";
import { createChangeReader, type Load } from "./changes.ts";
import {
  type Filter,
  isFinal,
  isNarrowed,
  isUnsent,
  pathOf,
  readFilter,
  senders,
  toJobFilter,
  toQuery,
} from "./filter.ts";
import { LostWorkNotes } from "./lost-work.tsx";
import { NoEvents } from "./no-events.tsx";
import { createTotal, type Total } from "./total.ts";

/** An older total is shown with its time. */
const CURRENT_MILLISECONDS = 20_000;

const senderText = ({ sent_by }: Filter): string | undefined =>
  sent_by && t().event.steps.sent(t().common.sentBy[sent_by]);

const subscriberRetries = (): number => overview.data?.retrying_by?.subscribers?.count ?? 0;

/** Retries take four calls for each subscriber, so they are read only if there are some. */
const marks = () => (subscriberRetries() > 0 ? "undelivered,retrying" : "undelivered");

/** The tabs of the events that have an inbox row. */
export function RecordedTab(): JSX.Element {
  const route = useLocation();
  return (
    <Show when={route.query.warning} fallback={<FilteredEvents />}>
      <AffectedEvents />
    </Show>
  );
}

function FilteredEvents(): JSX.Element {
  const route = useLocation();
  const navigate = useNavigate();
  // During navigation away, the location is already that of the next page.
  const search = createMemo<string>(
    (before) => (route.pathname === "/events" ? route.search : before),
    "",
  );
  const address = createMemo(() => pathOf(readFilter(search())));
  const filter = createMemo(on(address, () => readFilter(search())));
  const tab = createMemo(() => filter().state ?? "recorded");
  const change = (changes: Filter) =>
    navigate(pathOf({ ...filter(), ...changes }), { scroll: false });
  // Counting reads far more than the first page does, so it starts after that page has arrived.
  const [listed, setListed] = createSignal<{ name: string; page: EventPage }>();
  const firstPage = () => (listed()?.name === address() ? listed()?.page : undefined);
  const longList = createMemo(() => (firstPage()?.next_cursor ? filter() : undefined));
  const total = createMemo(() => {
    const known = longList();
    return known && createTotal(known);
  });
  const changes = createChangeReader();
  onRefresh(changes.forget);
  // A poll does not read finished events, and one of them has just got or lost its mark.
  createEffect(
    on(
      createMemo(() => `${overview.data?.undelivered} ${subscriberRetries()}`),
      changes.forget,
    ),
  );
  /** A list of one page needs no count. */
  const count = (): Total | undefined => {
    const page = firstPage();
    return page && !page.next_cursor
      ? { count: page.items.length, capped: false }
      : total()?.count();
  };
  /** The total of a long list is not polled. */
  const oldCountAt = () => {
    const at = Date.parse(count()?.read_at ?? "");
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
        unfiltered={isNarrowed(filter()) ? tabPath(tab()) : undefined}
        values={[senderText(filter())]}
        total={
          <>
            <Show when={count()}>
              {(known) => <span>{t().events.total(countText(known()), known().count)}</span>}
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
                columns={[...csvColumns, "undelivered_to", "retried_by"]}
                load={async (cursor, signal) => {
                  const query = {
                    ...toQuery(current),
                    cursor,
                    limit: 200,
                    include: "undelivered,retrying",
                  } as const;
                  const page = await ask(api.events.$get({ query }, until(signal)));
                  const items = page.items.map((one) => ({
                    ...one,
                    undelivered_to: one.undelivered_to?.join(", "),
                    retried_by: one.retried_by?.join(", "),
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
      </ListBar>
      <LostWorkNotes filter={filter()} />
      {/* Keyed: a job that has ended on one tab is not shown on the next. */}
      <Show keyed when={tab()}>
        {(_) => <JobsUnderWay about="event" onProgress={changes.forget} />}
      </Show>
      <Show keyed when={filter()}>
        {(current) => (
          <EventList
            name={pathOf(current)}
            filter={current}
            total={count()}
            changes={changes}
            onListed={(page) => setListed({ name: pathOf(current), page })}
            onRecount={() => total()?.recount()}
          />
        )}
      </Show>
    </>
  );
}

// The list

/** Kept outside the component, so that the selection survives opening an event. */
const [selection, setSelection] = createSignal<{
  readonly list: string;
  readonly ids: ReadonlySet<string>;
  /** All matching events are selected, including those not loaded yet. */
  readonly all: boolean;
}>({ list: "", ids: new Set(), all: false });

/** The last opened event. Its row gets the focus when the user returns. */
let opened: string | undefined;

/** With these filters, each poll reads finished rows again, or five times as many as it shows. */
const needsRows = (filter: Filter): boolean =>
  isNarrowed(filter) || (filter.state !== undefined && isFinal(filter.state));
const SLOW_POLL_SECONDS = 30;

function EventList(props: {
  name: string;
  filter: Filter;
  total: Total | undefined;
  changes: ReturnType<typeof createChangeReader>;
  onListed: (firstPage: EventPage) => void;
  onRecount: () => void;
}): JSX.Element {
  let panel!: HTMLDivElement;
  props.changes.forget();
  const isUnfiltered = !props.filter.state && !isNarrowed(props.filter);
  const query = toQuery(props.filter);
  const jobFilter = toJobFilter(props.filter);
  const { list, more, show, reload } = createList<Event>(
    `events ${props.name}`,
    async (cursor, signal) => {
      const load: Load = (more) => {
        const whole = { ...query, ...more, include: more.include && marks() } as const;
        return askCount(api.events.$get({ query: whole }, until(signal)));
      };
      const include = isUnsent(props.filter) ? undefined : "undelivered";
      const page = await (isUnfiltered
        ? props.changes.read(cursor, load)
        : load({ cursor, include }));
      if (cursor === undefined) props.onListed(page);
      return page;
    },
    ({ event_id }) => event_id,
    {
      drains: isUnsent(props.filter),
      // With a whole page of new events, a poll can change nothing on the first page.
      everySeconds: (_, fresh) =>
        needsRows(props.filter) || fresh >= 100 ? SLOW_POLL_SECONDS : POLL_SECONDS,
      seen: () => {
        const rows = [...panel.querySelectorAll("tbody tr")];
        return rows.findIndex((row) => row.getBoundingClientRect().bottom > 0);
      },
    },
  );
  // The overview can arrive after the list, whose next poll may be 30 seconds away.
  const markAgain = () => {
    props.changes.forget();
    void reload();
  };
  createEffect(on(createMemo(marks), markAgain, { defer: true }));
  const mine = () => (selection().list === props.name ? selection() : undefined);
  const ids = () => mine()?.ids ?? new Set<string>();
  const choose = (chosen: Iterable<string>, all = false) =>
    setSelection({ list: props.name, ids: new Set(chosen), all });
  const toggle = (id: string) => choose(ids().symmetricDifference(new Set([id])));
  const [republishing, setRepublishing] = createSignal<string | "selection">();
  const [isRerunning, setRerunning] = createSignal(false);
  const selected = () => ({
    events: mine()?.all && jobFilter ? everyOf(jobFilter) : { event_ids: [...ids()] },
    total: mine()?.all ? props.total : { count: ids().size, capped: false },
    onSent: () => choose([]),
  });
  createHold("selecting", () => ids().size > 0);
  createRowKeys();
  createShortcuts({
    keys: "r",
    group: "list",
    label: () => t().sendAgain.open,
    run: () => {
      if (!has("operator")) return;
      const row = document.activeElement?.closest<HTMLElement>("[data-row]");
      const event = list.items.find(({ event_id }) => event_id === row?.dataset.row);
      if (ids().size > 0) setRepublishing("selection");
      else if (event && event.state !== "no_notification") setRepublishing(event.event_id);
    },
  });
  onMount(() => {
    const row = [...panel.querySelectorAll<HTMLElement>("[data-row]")].find(
      (one) => one.dataset.row === opened,
    );
    row?.querySelector("a")?.focus({ preventScroll: true });
    opened = undefined;
  });
  const isReady = () => list.next !== undefined && !list.loading && !list.error;
  const allLoadedSelected = () => list.items.length > 0 && ids().size === list.items.length;
  // "Select all that match" must name the number of events that it would act on.
  const mayNeedTotal = createMemo(allLoadedSelected);
  createEffect(on(mayNeedTotal, (isNeeded) => isNeeded && props.onRecount(), { defer: true }));
  const offersAll = () => jobFilter && allLoadedSelected() && list.next && !mine()?.all;
  const showNew = () => {
    props.onRecount();
    props.changes.forget();
    void show();
  };
  return (
    <>
      <div class="panel" ref={panel}>
        <Show
          when={!list.loaded || list.items.length > 0 || list.next !== undefined}
          fallback={<NoEvents filter={props.filter} />}
        >
          <div class="fresh" role="status">
            <Show when={list.fresh > 0 || list.gone.length > 0}>
              <Button icon="up" look="main" small onPress={showNew}>
                {list.fresh > 0
                  ? t().events.fresh(
                      list.fresh >= 100 ? t().common.atLeast("100") : number(list.fresh),
                    )
                  : t().events.gone(number(list.gone.length))}
              </Button>
            </Show>
          </div>
          <EventTable
            state={props.filter.state}
            selectAll={
              <Tick
                label={t().events.selectLoaded}
                checked={allLoadedSelected()}
                onChange={(isOn) => choose(isOn ? list.items.map(idOf) : [])}
              />
            }
          >
            <For each={list.items}>
              {(event) => (
                <EventRow
                  onFocus={() => {
                    opened = event.event_id;
                  }}
                  state={props.filter.state}
                  event={event}
                  selected={ids().has(event.event_id)}
                  gone={list.gone.includes(event.event_id)}
                  onSelect={() => toggle(event.event_id)}
                />
              )}
            </For>
          </EventTable>
          <ListError list={list} onRetry={reload} />
          <Show when={list.loaded} fallback={<Skeleton lines={8} />}>
            <Foot more={list.next !== undefined} ready={isReady()} onNear={() => void more()} />
          </Show>
        </Show>
      </div>
      <Show when={ids().size > 0}>
        <fieldset class="line selection" aria-label={t().events.selection}>
          <p>
            {mine()?.all && props.total
              ? t().events.selectedAll(countText(props.total))
              : t().events.selected(number(ids().size))}
          </p>
          <Show when={offersAll() ? props.total : undefined}>
            {(total) => (
              <Button look="quiet" onPress={() => choose(ids(), true)}>
                {t().events.selectAll(countText(total()))}
              </Button>
            )}
          </Show>
          <Button look="quiet" onPress={() => choose([])}>
            {t().events.clearSelection}
          </Button>
          <Show when={has("admin") && (props.filter.state ?? "sent") === "sent"}>
            <Button look="caution" needs="admin" onPress={() => setRerunning(true)}>
              {t().runAgain.open}
            </Button>
          </Show>
          <Button
            icon="send"
            look="main"
            needs="operator"
            onPress={() => setRepublishing("selection")}
          >
            {t().sendAgain.open}
          </Button>
        </fieldset>
      </Show>
      <Switch>
        <Match when={isRerunning()}>
          <RunAgainDialog {...selected()} onClose={() => setRerunning(false)} />
        </Match>
        <Match when={republishing() === "selection"}>
          <SendAgainDialog {...selected()} onClose={() => setRepublishing(undefined)} />
        </Match>
        <Match when={list.items.find(({ event_id }) => event_id === republishing())}>
          {(event) => (
            <SendAgainDialog event={event()} onClose={() => setRepublishing(undefined)} />
          )}
        </Match>
      </Switch>
    </>
  );
}

const idOf = ({ event_id }: Event): string => event_id;

/** Adds an end time, because the API refuses an empty filter as a likely mistake. */
const everyOf = (filter: EventFilter): EventFilter => ({
  ...filter,
  to: filter.to ?? new Date(now()).toISOString(),
});

const NEAR_PIXELS = 600;

/** Loads the next page when the end of the list is near, or when the button is pressed. */
function Foot(props: { more: boolean; ready: boolean; onNear: () => void }): JSX.Element {
  let foot!: HTMLParagraphElement;
  const loadIfNear = () => {
    const isNear = foot.getBoundingClientRect().top < innerHeight + NEAR_PIXELS;
    if (props.ready && isNear) props.onNear();
  };
  // After a short page, the end may still be near. For a rare type, that can go on for very long.
  let steps = 0;
  const load = () => {
    steps = 0;
    props.onNear();
  };
  createEffect(
    () => props.ready && steps++ < STEPS_WITHOUT_ASKING && requestAnimationFrame(loadIfNear),
  );
  addEventListener("scroll", loadIfNear, { passive: true });
  onCleanup(() => removeEventListener("scroll", loadIfNear));
  return (
    <p ref={foot} class="list-foot">
      <Show when={props.more} fallback={<span class="quiet small">{t().common.end}</span>}>
        <Button busy={!props.ready} onPress={load}>
          {t().common.older}
        </Button>
      </Show>
    </p>
  );
}
