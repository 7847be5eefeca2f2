import type { JSX } from "@solidjs/web";
import { Icon } from "../components/icon.tsx";
import { previousUrl } from "./frame.tsx";

const toPath = (url: string): string | undefined => url.split("?")[0];

/**
 * The link above a heading, to the list that the page belongs to. If the user came from that list,
 * it goes back in the history, to keep the list's filter and position.
 */
export function BackLink(props: { href: string; children: JSX.Element }): JSX.Element {
  function goBack(event: MouseEvent): void {
    const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey;
    if (opensElsewhere || toPath(previousUrl) !== toPath(props.href)) return;
    event.preventDefault();
    history.back();
  }
  return (
    <a class="above" href={props.href} onClick={goBack}>
      <Icon name="previous" size={14} />
      {props.children}
    </a>
  );
}
