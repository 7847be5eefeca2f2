import type { JSX } from "@solidjs/web";
import { Show, untrack } from "solid-js";
import { Button } from "../../components/button.tsx";
import { Empty, ListError, Skeleton } from "../../components/loaded.tsx";
import { OpenLinkedDeadLetter } from "../../rows/chain.tsx";
import { createTimerList } from "../../rows/timer-list.ts";
import { hasRole } from "../../state/session.ts";
import { t } from "../../text/text.ts";
import { EventTimers } from "./event-timers.tsx";

/** The page of an id that is not recorded. It shows the timers that will send this event, if any wait. */
export function MissingEvent(props: { id: string }): JSX.Element {
  const { list, reload, more, isLoading } = createTimerList({ event_id: untrack(() => props.id) });
  return (
    <>
      <Show when={list.items.length === 0 && (list.loaded || list.error)}>
        <NotFound id={props.id} />
      </Show>
      <Show when={list.items.length > 0}>
        <p>{t().timers.notDue}</p>
        <EventTimers withSetter timers={list.items} />
      </Show>
      <ListError list={list} onRetry={reload} />
      <Show when={!list.loaded && !list.error}>
        <Skeleton />
      </Show>
      <Show when={list.next}>
        <p class="line quiet">
          {t().search.stopped}
          <Button small busy={isLoading()} onPress={() => void more()}>
            {t().search.more}
          </Button>
        </p>
      </Show>
    </>
  );
}

function NotFound(props: { id: string }): JSX.Element {
  return (
    <Empty
      kind="noMatch"
      title={t().event.missing}
      action={
        <a class="button button-main" href={`/search?${new URLSearchParams({ text: props.id })}`}>
          {t().event.searchIt}
        </a>
      }
    >
      <OpenLinkedDeadLetter />
      <p>{t().event.missingBody}</p>
      <Show when={!hasRole("operator")}>
        <p>{t().search.askOperator}</p>
      </Show>
    </Empty>
  );
}
