// A poll can remove a row or a card together with its buttons, for example when a colleague has
// handled it. A dialog inside that row would vanish with the user's input, as if it had worked. So
// such a button shows its dialog here, above the page.
import { useLocation } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { createEffect, createSignal, onSettled, Show, untrack } from "solid-js";

type Render = (close: () => void) => JSX.Element;

const [shown, setShown] = createSignal<{ readonly render: Render }>();
const close = (): void => void setShown(undefined);

/** @param render must use only values that were read before, because its caller may be gone */
export const showDialog = (render: Render): void => void setShown({ render });

export function DialogHost(): JSX.Element {
  const route = useLocation();
  // A dialog belongs to the page that it was opened on.
  createEffect(() => route.pathname + route.search, close, { defer: true });
  onSettled(() => () => queueMicrotask(close));
  return (
    <Show keyed when={shown()}>
      {({ render }) => untrack(() => render(close))}
    </Show>
  );
}
