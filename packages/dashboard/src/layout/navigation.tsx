import { useLocation, useNavigate } from "@solidjs/router";
import { causeTable } from "@todoke/operations/contract/causes";
import { type JSX, Show } from "solid-js";
import { Icon, type IconName } from "../components/icon.tsx";
import { me, overview } from "../state/session.ts";
import { t } from "../text/text.ts";

/** The pages in the navigation, called places. The shortcut of each is `g`, then `key`. */
export const places = [
  { id: "overview", path: "/", key: "o" },
  { id: "events", path: "/events", key: "e" },
  { id: "types", path: "/types", key: "t" },
  { id: "subscribers", path: "/subscribers", key: "u" },
  { id: "sweeper", path: "/sweeper", key: "s" },
  { id: "activity", path: "/activity", key: "a" },
  { id: "system", path: "/system", key: "y" },
  { id: "sandbox", path: "/sandbox", key: "b" },
] as const satisfies readonly { id: IconName; path: string; key: string }[];
type Place = (typeof places)[number];

/** The tabs of Events that have a path and a shortcut of their own. */
export const tabs = [
  { id: "retrying", path: "/retrying", key: "r" },
  { id: "letters", path: "/dead-letters", key: "d" },
] as const;

/** The path of the place that an address belongs to. */
function toPlacePath(address: string): string {
  const [first = ""] = /^\/[^/?]*/.exec(address) ?? [];
  return tabs.some(({ path }) => path === first) ? "/events" : first;
}

export const shownPlaces = () => places.filter(({ id }) => id !== "sandbox" || me.data?.sandbox);

export function Search(): JSX.Element {
  const navigate = useNavigate();
  let field!: HTMLInputElement;
  return (
    <search>
      <form
        class="search"
        onSubmit={(event) => {
          event.preventDefault();
          const text = field.value.trim();
          if (text === "") return;
          navigate(`/search?${new URLSearchParams({ text })}`);
          field.value = "";
          field.blur();
        }}
      >
        <Icon name="search" />
        <input
          ref={field}
          class="input"
          type="search"
          aria-label={t().frame.searchFor}
          placeholder={t().frame.search}
          autocomplete="off"
          spellcheck={false}
        />
      </form>
    </search>
  );
}

export function PlaceLink(props: { place: Place }): JSX.Element {
  const route = useLocation();
  const isCurrent = () => toPlacePath(route.pathname) === props.place.path;
  /** The most urgent problem that this page shows. */
  const problem = () =>
    props.place.path !== "/" &&
    overview.data?.causes.find(
      ({ code, severity }) =>
        severity !== "info" && toPlacePath(causeTable[code].page) === props.place.path,
    );
  return (
    <a class="place" href={props.place.path} aria-current={isCurrent() ? "page" : undefined}>
      <Icon name={props.place.id} />
      <span>{t().frame.places[props.place.id]}</span>
      <Show when={problem()}>
        {(cause) => (
          <span class={`badge badge-${cause().severity}`} title={t().frame.badge}>
            <span aria-hidden="true">!</span>
            <span class="unseen">({t().frame.badge})</span>
          </span>
        )}
      </Show>
    </a>
  );
}
