// Toasts float at the top of the page's column. They take no room in the layout, because rows and
// buttons would move when a toast disappears. No fixed place is free of buttons on every page and
// at every scroll position, so the place is measured.
import { createEffect } from "solid-js";
import { toasts } from "../state/toasts.ts";

const BUTTONS = "button, .button";
/** The heading is among them, because the state beside it often shows what the action has changed. */
const CONTROLS = `${BUTTONS}, input, select, textarea, summary, nav a, .banner, .page-head-title > *`;
const GAP_PIXELS = 8;

/**
 * A `ref` that sets `--top` of the toasts' element to the highest place where it covers no control,
 * or on a full page, no button. The element stays there until one comes under it.
 */
export function keepOffControls(): (element: HTMLElement) => void {
  let element!: HTMLElement;
  let top = GAP_PIXELS;
  function findFreeTop(selector: string): number | undefined {
    const { left, right, height } = element.getBoundingClientRect();
    const boxes = [...document.querySelectorAll(`.page :is(${selector}):not(dialog *)`)]
      .map((control) => control.getBoundingClientRect())
      .filter((box) => box.left < right && box.right > left && box.bottom > 0);
    const isFree = (y: number) =>
      y + height < innerHeight && boxes.every((box) => box.bottom <= y || box.top >= y + height);
    const belowBoxes = boxes.map((box) => box.bottom + GAP_PIXELS).sort((a, b) => a - b);
    return [top, GAP_PIXELS, ...belowBoxes].find(isFree);
  }
  function place(): void {
    top = findFreeTop(CONTROLS) ?? findFreeTop(BUTTONS) ?? GAP_PIXELS;
    element.style.setProperty("--top", `${top}px`);
  }
  createEffect(toasts, ({ length }) => {
    if (length === 0) {
      top = GAP_PIXELS;
      return;
    }
    place();
    const observer = new MutationObserver(place);
    observer.observe(document.body, { childList: true, subtree: true, attributeFilter: ["open"] });
    const listening = new AbortController();
    for (const type of ["scroll", "resize"]) {
      addEventListener(type, place, { passive: true, signal: listening.signal });
    }
    return () => {
      observer.disconnect();
      listening.abort();
    };
  });
  return (toastList) => {
    element = toastList;
  };
}
