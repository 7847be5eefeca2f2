// The table of events for one filter, with its selection and the actions on selected events.
import type { EventFilter } from "@todoke/operations/contract";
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
import { now } from "../../api/client.ts";
import { createPollingHold } from "../../api/live.ts";
import { STEPS_WITHOUT_ASKING } from "../../api/steps.ts";
import { Button } from "../../components/button.tsx";
import { ListError, Skeleton } from "../../components/loaded.tsx";
import { Tick } from "../../forms/fields.tsx";
import { EventRow, EventTable } from "../../rows/event-row.tsx";
import { createRowKeys, createShortcuts } from "../../state/keyboard.ts";
import { hasRole } from "../../state/session.ts";
import { countText, number, t } from "../../text/text.ts";
import { RunAgainDialog } from "../activity/run-again.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";
import { createEventPages, type EventPagesOptions } from "./event-pages.ts";
import { toJobFilter } from "./filter.ts";
import { NoEvents } from "./no-events.tsx";
import { createSelection, type Selection } from "./selection.ts";
import type { Total } from "./total.ts";

/** The last opened event. Its row gets the focus when the user returns. */
let openedEventId: string | undefined;

/** The page creates a new list for each filter, so `name` and `filter` never change. */
export function EventList(
  props: EventPagesOptions & { total: Total | undefined; onRecount: () => void },
): JSX.Element {
  let panel!: HTMLDivElement;
  const { list, more, show, reload } = createEventPages(props, () => findFirstVisibleRow(panel));
  const isReady = () => list.next !== undefined && !list.loading && !list.error;
  const showChanges = () => {
    props.onRecount();
    props.changes.forget();
    void show();
  };

  const selection = createSelection(() => props.name);
  const hasSelection = () => selection.ids().size > 0;
  const areLoadedSelected = () =>
    list.items.length > 0 && selection.ids().size === list.items.length;
  createPollingHold("selecting", hasSelection);
  // "Select all that match" must name the number of events that it would act on.
  const mayNeedTotal = createMemo(areLoadedSelected);
  createEffect(on(mayNeedTotal, (isNeeded) => isNeeded && props.onRecount(), { defer: true }));
  const jobFilter = toJobFilter(props.filter);
  const canSelectAll = () =>
    jobFilter && areLoadedSelected() && list.next && !selection.isAllMatching();

  /** What the open dialog sends again: the event with this id, or the selection. */
  const [republishing, setRepublishing] = createSignal<string | "selection">();
  const [isRerunning, setRerunning] = createSignal(false);
  const dialogProps = () => ({
    events:
      selection.isAllMatching() && jobFilter
        ? withEndTime(jobFilter)
        : { event_ids: [...selection.ids()] },
    total: selection.isAllMatching() ? props.total : { count: selection.ids().size, capped: false },
    onSent: () => selection.set([]),
  });

  createRowKeys();
  createShortcuts({
    keys: "r",
    group: "list",
    label: () => t().sendAgain.open,
    run: () => {
      if (!hasRole("operator")) return;
      const row = document.activeElement?.closest<HTMLElement>("[data-row]");
      const event = list.items.find(({ event_id }) => event_id === row?.dataset.row);
      if (hasSelection()) setRepublishing("selection");
      else if (event && event.state !== "no_notification") setRepublishing(event.event_id);
    },
  });
  onMount(() => focusOpenedRow(panel));

  return (
    <>
      <div class="panel" ref={panel}>
        <Show
          when={!list.loaded || list.items.length > 0 || list.next !== undefined}
          fallback={<NoEvents filter={props.filter} />}
        >
          <ChangesButton newCount={list.fresh} goneCount={list.gone.length} onPress={showChanges} />
          <EventTable
            state={props.filter.state}
            selectAll={
              <Tick
                label={t().events.selectLoaded}
                checked={areLoadedSelected()}
                onChange={(isOn) =>
                  selection.set(isOn ? list.items.map(({ event_id }) => event_id) : [])
                }
              />
            }
          >
            <For each={list.items}>
              {(event) => (
                <EventRow
                  onFocus={() => {
                    openedEventId = event.event_id;
                  }}
                  state={props.filter.state}
                  event={event}
                  selected={selection.ids().has(event.event_id)}
                  gone={list.gone.includes(event.event_id)}
                  onSelect={() => selection.toggle(event.event_id)}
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
      <Show when={hasSelection()}>
        <SelectionBar
          selection={selection}
          total={props.total}
          canSelectAll={Boolean(canSelectAll())}
          canRunAgain={hasRole("admin") && (props.filter.state ?? "sent") === "sent"}
          onRunAgain={() => setRerunning(true)}
          onSendAgain={() => setRepublishing("selection")}
        />
      </Show>
      <Switch>
        <Match when={isRerunning()}>
          <RunAgainDialog {...dialogProps()} onClose={() => setRerunning(false)} />
        </Match>
        <Match when={republishing() === "selection"}>
          <SendAgainDialog {...dialogProps()} onClose={() => setRepublishing(undefined)} />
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

function findFirstVisibleRow(panel: HTMLElement): number {
  const rows = [...panel.querySelectorAll("tbody tr")];
  return rows.findIndex((row) => row.getBoundingClientRect().bottom > 0);
}

function focusOpenedRow(panel: HTMLElement): void {
  const rows = [...panel.querySelectorAll<HTMLElement>("[data-row]")];
  const openedRow = rows.find((row) => row.dataset.row === openedEventId);
  openedRow?.querySelector("a")?.focus({ preventScroll: true });
  openedEventId = undefined;
}

/** Adds an end time, because the API refuses an empty filter as a likely mistake. */
const withEndTime = (filter: EventFilter): EventFilter => ({
  ...filter,
  to: filter.to ?? new Date(now()).toISOString(),
});

/** Counts the rows that polls have found or lost. The table adds or removes them after a press. */
function ChangesButton(props: {
  newCount: number;
  goneCount: number;
  onPress: () => void;
}): JSX.Element {
  return (
    <div class="fresh" role="status">
      <Show when={props.newCount > 0 || props.goneCount > 0}>
        <Button icon="up" look="main" small onPress={props.onPress}>
          {props.newCount > 0
            ? t().events.fresh(
                props.newCount >= 100 ? t().common.atLeast("100") : number(props.newCount),
              )
            : t().events.gone(number(props.goneCount))}
        </Button>
      </Show>
    </div>
  );
}

function SelectionBar(props: {
  selection: Selection;
  /** Of all events that match the filter. */
  total: Total | undefined;
  canSelectAll: boolean;
  canRunAgain: boolean;
  onRunAgain: () => void;
  onSendAgain: () => void;
}): JSX.Element {
  return (
    <fieldset class="line selection" aria-label={t().events.selection}>
      <p>
        {props.selection.isAllMatching() && props.total
          ? t().events.selectedAll(countText(props.total))
          : t().events.selected(number(props.selection.ids().size))}
      </p>
      <Show when={props.canSelectAll ? props.total : undefined}>
        {(total) => (
          <Button look="quiet" onPress={() => props.selection.selectAllMatching()}>
            {t().events.selectAll(countText(total()))}
          </Button>
        )}
      </Show>
      <Button look="quiet" onPress={() => props.selection.set([])}>
        {t().events.clearSelection}
      </Button>
      <Show when={props.canRunAgain}>
        <Button look="caution" needs="admin" onPress={props.onRunAgain}>
          {t().runAgain.open}
        </Button>
      </Show>
      <Button icon="send" look="main" needs="operator" onPress={props.onSendAgain}>
        {t().sendAgain.open}
      </Button>
    </fieldset>
  );
}

const NEAR_PIXELS = 600;

/** Loads the next page when the end of the list is near, or when the button is pressed. */
function Foot(props: { more: boolean; ready: boolean; onNear: () => void }): JSX.Element {
  let foot!: HTMLParagraphElement;
  const loadIfNear = () => {
    const isNear = foot.getBoundingClientRect().top < innerHeight + NEAR_PIXELS;
    if (props.ready && isNear) props.onNear();
  };
  // After a short page, the end may still be near, and the next page loads too. With a filter for a
  // rare type, that could go on for very long. So it stops after some pages, until the user scrolls
  // or presses the button.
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
