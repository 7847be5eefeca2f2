import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { aheadMilliseconds, now } from "../api/client.ts";
import type { ListState } from "../api/list.ts";
import { refresh } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { clock, countText, number, t } from "../text/text.ts";

/** A little more than the longest pause between the polls of a short list of events. */
const CURRENT_MILLISECONDS = 65_000;

/**
 * Counts the rows that polls have found or lost. The table adds or removes them after a press.
 * Without changes, it says when the last poll was. If that is old, because the list is long or
 * polling is paused, it offers an update.
 */
export function ChangesButton(props: {
  list: Readonly<ListState<unknown>>;
  onShow: () => Promise<void>;
}): JSX.Element {
  const label = () => {
    const { gone, fresh, isFreshCapped } = props.list;
    // While a list drains, the rows that move up from its next page are not new to the user.
    if (gone.length > 0) return t().events.gone(number(gone.length));
    const count = countText({ count: fresh.length, capped: isFreshCapped });
    return fresh.length > 0 && t().events.fresh(count);
  };
  const polledAt = () => props.list.polledAt + aheadMilliseconds();
  const isOld = () => props.list.loaded && now() - polledAt() > CURRENT_MILLISECONDS;
  function show(): void {
    scrollTo({ top: 0 });
    void props.onShow();
  }
  return (
    <div class="fresh">
      <div role="status">
        <Show when={label()}>
          <Button icon="up" look="main" small onPress={show}>
            {label()}
          </Button>
        </Show>
        <Show when={!label() && isOld()}>
          <Button icon="refresh" small onPress={refresh}>
            {t().events.oldList(clock(polledAt()))}
          </Button>
        </Show>
      </div>
      {/* Outside the status, or a screen reader would announce every poll. */}
      <Show when={props.list.loaded && !label() && !isOld()}>
        <p>{t().events.listAt(clock(polledAt()))}</p>
      </Show>
    </div>
  );
}
