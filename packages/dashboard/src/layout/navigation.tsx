import { useLocation, useNavigate } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { causeTable } from "@todoke/operations/contract/causes";
import { createEffect, createMemo, Show } from "solid-js";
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

/** The search box. It has the text of the search page, and is emptied on any other page. */
export function Search(): JSX.Element {
  const navigate = useNavigate();
  const route = useLocation();
  let field!: HTMLInputElement;
  const path = createMemo(() => route.pathname);
  const searchedText = createMemo(() =>
    path() === "/search" ? (new URLSearchParams(route.search).get("text") ?? "") : "",
  );
  createEffect(
    () => [path(), searchedText()],
    ([, text]) => {
      field.value = text;
    },
  );
  return (
    <search>
      <form
        class="search"
        onSubmit={(event) => {
          event.preventDefault();
          const text = field.value.trim();
          if (text === "") return;
          navigate(`/search?${new URLSearchParams({ text })}`);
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
          spellcheck="false"
        />
      </form>
    </search>
  );
}

export function PlaceLink(props: { place: Place }): JSX.Element {
  const route = useLocation();
  const isCurrent = () => toPlacePath(route.pathname) === props.place.path;
  return (
    // Without "false", the router would take over `aria-current`. It knows only one address of a place.
    <a class="place" href={props.place.path} aria-current={isCurrent() ? "page" : "false"}>
      <Icon name={props.place.id} />
      <span>{t().frame.places[props.place.id]}</span>
      <Badge places={[props.place]} />
    </a>
  );
}

/** The pages outside the navigation that are reached from a place under "More". */
const PATHS_BEHIND_MORE = ["/jobs", "/personal-data"];

/** On a phone, it stands for the places that do not fit the bar: it has their mark and their badge. */
export function MoreButton(props: { places: readonly Place[]; onPress: () => void }): JSX.Element {
  const route = useLocation();
  const isCurrent = () =>
    [...props.places.map(({ path }) => path), ...PATHS_BEHIND_MORE].includes(
      toPlacePath(route.pathname),
    );
  return (
    <button
      type="button"
      class="place"
      aria-current={isCurrent() ? "true" : undefined}
      onClick={() => props.onPress()}
    >
      <Icon name="more" />
      <span>{t().frame.more}</span>
      <Badge places={props.places} />
    </button>
  );
}

/** Marks the most urgent problem that these places show. The overview shows all, and has no badge. */
function Badge(props: { places: readonly Place[] }): JSX.Element {
  const problem = () =>
    overview.data?.causes.find(
      ({ code, severity }) =>
        severity !== "info" &&
        // A newer API may have causes that this page does not know.
        code in causeTable &&
        props.places.some(
          ({ path }) => path !== "/" && path === toPlacePath(causeTable[code].page),
        ),
    );
  return (
    <Show when={problem()}>
      {(cause) => (
        <span class={`badge badge-${cause().severity}`} title={t().frame.badge}>
          <span aria-hidden="true">!</span>
          <span class="unseen">({t().frame.badge})</span>
        </span>
      )}
    </Show>
  );
}
