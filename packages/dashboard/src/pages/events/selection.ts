// The events that the user has ticked in a list.
import { createSignal } from "solid-js";

/** Kept outside the components, so that the selection survives opening an event. */
const [stored, setStored] = createSignal<{
  readonly list: string;
  readonly ids: ReadonlySet<string>;
  readonly all: boolean;
}>({ list: "", ids: new Set(), all: false });

export interface Selection {
  ids(): ReadonlySet<string>;
  /** All events that match the filter are selected, including those not loaded yet. */
  isAllMatching(): boolean;
  set(ids: Iterable<string>): void;
  selectAllMatching(): void;
  toggle(id: string): void;
}

/** Only one list has a selection at a time. In each other list, the selection is empty. */
export function createSelection(listName: () => string): Selection {
  const current = () => (stored().list === listName() ? stored() : undefined);
  const ids = () => current()?.ids ?? new Set<string>();
  const store = (selectedIds: Iterable<string>, isAllMatching: boolean) =>
    setStored({ list: listName(), ids: new Set(selectedIds), all: isAllMatching });
  return {
    ids,
    isAllMatching: () => current()?.all ?? false,
    set: (selectedIds) => store(selectedIds, false),
    selectAllMatching: () => store(ids(), true),
    toggle: (id) => store(ids().symmetricDifference(new Set([id])), false),
  };
}
