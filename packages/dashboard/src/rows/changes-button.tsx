import { type JSX, Show } from "solid-js";
import type { ListState } from "../api/list.ts";
import { Button } from "../components/button.tsx";
import { countText, number, t } from "../text/text.ts";

/** Counts the rows that polls have found or lost. The table adds or removes them after a press. */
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
  function show(): void {
    scrollTo({ top: 0 });
    void props.onShow();
  }
  return (
    <div class="fresh" role="status">
      <Show when={label()}>
        <Button icon="up" look="main" small onPress={show}>
          {label()}
        </Button>
      </Show>
    </div>
  );
}
