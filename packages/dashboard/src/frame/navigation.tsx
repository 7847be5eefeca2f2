import { useLocation, useNavigate } from "@solidjs/router";
import { causeTable } from "@todoke/api/contract/causes";
import { type JSX, Show } from "solid-js";
import { Icon, type IconName } from "../elements/icon.tsx";
import { me, overview, shownDeadLetters } from "../state/session.ts";
import { number, t } from "../text/text.ts";

/** The pages in the navigation. The shortcut is `g`, then `key`. */
export const places = [
  { id: "overview", path: "/", key: "o" },
  { id: "events", path: "/events", key: "e" },
  { id: "retrying", path: "/retrying", key: "r" },
  { id: "letters", path: "/dead-letters", key: "d" },
  { id: "types", path: "/types", key: "t" },
  { id: "subscribers", path: "/subscribers", key: "u" },
  { id: "sweeper", path: "/sweeper", key: "s" },
  { id: "activity", path: "/activity", key: "a" },
  { id: "system", path: "/system", key: "y" },
  { id: "sandbox", path: "/sandbox", key: "b" },
] as const satisfies readonly { id: IconName; path: string; key: string }[];
type Place = (typeof places)[number];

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
  const isHere = () =>
    route.pathname === props.place.path ||
    (props.place.path !== "/" && route.pathname.startsWith(`${props.place.path}/`));
  const badge = () => badgeOf(props.place);
  return (
    <a class="place" href={props.place.path} aria-current={isHere() ? "page" : undefined}>
      <Icon name={props.place.id} />
      <span>{t().frame.places[props.place.id]}</span>
      <Show when={badge()}>
        {(known) => (
          <span class={`badge badge-${known().severity}`} title={known().meaning}>
            <span aria-hidden="true">{known().text}</span>
            <span class="unseen">({known().meaning})</span>
          </span>
        )}
      </Show>
    </a>
  );
}

/** The badge of a page that has a problem to show. */
function badgeOf({ path }: Place) {
  const { causes = [], backlog, dead_letters } = overview.data ?? {};
  const here = causes.find(
    ({ code, severity }) => severity !== "info" && causeTable[code].page.split("?")[0] === path,
  );
  if (here === undefined || path === "/") return undefined;
  const counts: Partial<Record<string, number | undefined>> = {
    parked: backlog?.parked.count,
    dead_letters: shownDeadLetters() ?? dead_letters?.count,
  };
  const count = counts[here.code];
  if (count === 0) return undefined;
  const text =
    count === undefined ? "!" : count > 999 ? `${Math.floor(count / 1_000)}k` : number(count);
  return { text, meaning: t().frame.badge(text), severity: here.severity };
}
