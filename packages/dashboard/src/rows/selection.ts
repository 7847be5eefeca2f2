// The rows that the user has ticked in a list. Only a row that is shown, and is not gone, can be
// selected. Back and Forward restore a selection together with its rows.
import { createEffect, createMemo, createSignal } from "solid-js";
import { restoreOrCreate } from "../api/cache.ts";
import type { List } from "../api/list.ts";
import { createPollingHold } from "../api/live.ts";

export interface Selection {
  /** The rows that look selected. */
  ids(): ReadonlySet<string>;
  /** Each row that can be selected is, and there is at least one. */
  areAllLoaded(): boolean;
  /** All events that match the filter are selected, including those not loaded yet. */
  isAllMatching(): boolean;
  toggle(id: string): void;
  selectAllLoaded(): void;
  selectAllMatching(): void;
  clear(): void;
}

const NONE: ReadonlySet<string> = new Set();

type Ticked = ReadonlySet<string> | "all matching";

const pickSelected = (ticked: Ticked, selectable: ReadonlySet<string>): ReadonlySet<string> =>
  ticked === "all matching" ? selectable : ticked.intersection(selectable);

/** Polling pauses while a row is selected. */
export function createSelection(rows: Pick<List<unknown>, "name" | "currentIds">): Selection {
  const [ticked, setTicked] = restoreOrCreate(`selection ${rows.name}`, () =>
    createSignal<Ticked>(NONE),
  );
  const selectable = createMemo(() => new Set(rows.currentIds()));
  const ids = createMemo(() => pickSelected(ticked(), selectable()));
  // A row that has left the list must not come back ticked, for example in the next outage.
  createEffect(selectable, (current) => {
    setTicked((before) =>
      before === "all matching" && current.size > 0 ? before : pickSelected(before, current),
    );
  });
  createPollingHold("selecting", () => ids().size > 0);
  return {
    ids,
    areAllLoaded: () => ids().size > 0 && ids().size === selectable().size,
    isAllMatching: () => ticked() === "all matching",
    toggle: (id) =>
      setTicked((before) =>
        pickSelected(before, selectable())
          .symmetricDifference(new Set([id]))
          .intersection(selectable()),
      ),
    selectAllLoaded: () => setTicked(selectable()),
    selectAllMatching: () => setTicked("all matching"),
    clear: () => setTicked(NONE),
  };
}
