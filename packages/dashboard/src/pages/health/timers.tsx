import { useLocation, useNavigate } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { Count } from "@todoke/operations/contract";
import { createMemo, createSignal, Show } from "solid-js";
import { ListError, Skeleton } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { More } from "../../components/table.tsx";
import { TextField } from "../../forms/fields.tsx";
import { toQueryString } from "../../rows/list-filter.ts";
import { createTimerList, type TimerFilter } from "../../rows/timer-list.ts";
import { TimerTable } from "../../rows/timer-table.tsx";
import { countText, t } from "../../text/text.ts";

function parseFilter(search: string): TimerFilter {
  const params = new URLSearchParams(search);
  return { id_prefix: params.get("id_prefix") || undefined, type: params.get("type") || undefined };
}

/** All waiting timers. The filter is in the URL. An app without timers gets no panel. */
export function Timers(): JSX.Element {
  const route = useLocation();
  const navigate = useNavigate();
  // During navigation away, the location is already that of the next page.
  const search = createMemo<string>((previous = "") =>
    route.pathname === "/sweeper" ? toQueryString(parseFilter(route.search)) : previous,
  );
  const filter = () => parseFilter(search());
  const [total, setTotal] = createSignal<Count>();
  const timers = createMemo(() => createTimerList(filter(), setTotal));
  const list = () => timers().list;
  const change = (name: keyof TimerFilter) => (text: string) =>
    navigate(`/sweeper${toQueryString({ ...filter(), [name]: text.trim() })}`, { scroll: false });
  const formatTotal = (count: Count | undefined) => count && t().common.total(countText(count));
  return (
    <Show when={search() || total()?.count || list().items.length > 0 || list().error}>
      <Panel flush title={t().timers.title} note={search() ? undefined : formatTotal(total())}>
        <div class="list-filters row">
          <TextField
            label={t().timers.idPrefix}
            value={filter().id_prefix ?? ""}
            onChange={change("id_prefix")}
          />
          <TextField
            label={t().timers.type}
            value={filter().type ?? ""}
            onChange={change("type")}
          />
          <Show when={search()}>
            <a class="button button-quiet button-small" href="/sweeper">
              {t().events.filters.clear}
            </a>
          </Show>
        </div>
        <ListError list={list()} onRetry={() => void timers().reload()} />
        <Show when={list().loaded} fallback={list().error ? undefined : <Skeleton />}>
          <Show when={list().items.length > 0}>
            <TimerTable withSetter timers={list().items} />
          </Show>
          <More
            more={list().next !== undefined}
            busy={timers().isLoading()}
            onMore={() => void timers().more()}
            end={list().items.length > 0 ? t().common.end : t().timers.none}
          />
        </Show>
      </Panel>
    </Show>
  );
}
