import { useLocation, useNavigate } from "@solidjs/router";
import {
  createEffect,
  createSignal,
  ErrorBoundary,
  For,
  type JSX,
  on,
  onMount,
  Show,
} from "solid-js";
import { keepToken, reach, readToken } from "../api/client.ts";
import { paused, refresh } from "../api/live.ts";
import { Button, Empty, Icon, type IconName } from "../elements/elements.tsx";
import { Checkbox, Dialog, Segments } from "../forms/form.tsx";
import { choices, choose, settings } from "../settings/settings.ts";
import { createShortcuts, shortcuts } from "../state/keyboard.ts";
import { causePlaces, me, overview, shownDeadLetters } from "../state/session.ts";
import { dismiss, toasts } from "../state/toasts.ts";
import { clock, number, t } from "../text/text.ts";

// The navigation, banners and page head that every page shares.

/** The pages in the navigation. The shortcut is `g`, then `key`. */
const places = [
  { id: "overview", path: "/", key: "o" },
  { id: "events", path: "/events", key: "e" },
  { id: "letters", path: "/dead-letters", key: "d" },
  { id: "subscribers", path: "/subscribers", key: "u" },
  { id: "sweeper", path: "/sweeper", key: "s" },
  { id: "activity", path: "/activity", key: "a" },
  { id: "system", path: "/system", key: "y" },
  { id: "sandbox", path: "/sandbox", key: "b" },
] as const satisfies readonly { id: IconName; path: string; key: string }[];
type Place = (typeof places)[number];

/** The bar on a phone has room for four pages. The others are under "More". */
const IN_THE_BAR = 4;

const shownPlaces = () => places.filter(({ id }) => id !== "sandbox" || me.data?.sandbox);

/** The previous URL in this tab, or "". */
export let cameFrom = "";

export function Frame(props: { children?: JSX.Element }): JSX.Element {
  const route = useLocation();
  const navigate = useNavigate();
  const [open, setOpen] = createSignal<"settings" | "shortcuts" | "more">();
  const close = () => setOpen(undefined);
  // A dialog belongs to the page that it was opened on.
  createEffect(on(() => route.pathname, close, { defer: true }));
  createEffect(
    on(
      () => route.pathname + route.search,
      (_, before = "") => {
        cameFrom = before;
      },
    ),
  );
  createShortcuts(
    {
      keys: "/",
      group: "everywhere",
      label: () => t().frame.search,
      run: () => document.querySelector<HTMLElement>(".search input")?.focus(),
    },
    {
      keys: "?",
      group: "everywhere",
      label: () => t().frame.shortcuts.help,
      run: () => setOpen("shortcuts"),
    },
    { keys: ".", group: "everywhere", label: () => t().frame.refresh, run: refresh },
    ...places.map(({ id, key, path }) => ({
      keys: `g ${key}`,
      group: "go" as const,
      label: () => t().frame.places[id],
      run: () => navigate(path),
    })),
  );
  const foot = () => (
    <Foot onSettings={() => setOpen("settings")} onShortcuts={() => setOpen("shortcuts")} />
  );
  return (
    <div class="layout">
      <a class="skip" href="#main">
        {t().frame.skip}
      </a>
      <header class="side">
        <a class="brand" href="/">
          <Logo />
          <span>
            Todoke <span lang="ja">届け</span>
          </span>
        </a>
        <Search />
        <nav aria-label={t().frame.navigation}>
          <ul>
            <For each={shownPlaces()}>
              {(place, index) => (
                <li classList={{ "in-more": index() >= IN_THE_BAR }}>
                  <PlaceLink place={place} />
                </li>
              )}
            </For>
            <li class="more">
              <button type="button" class="place" onClick={() => setOpen("more")}>
                <Icon name="more" />
                <span>{t().frame.more}</span>
              </button>
            </li>
          </ul>
        </nav>
        <Toasts />
        {foot()}
      </header>
      <div class="page">
        <Banners />
        <main id="main" tabindex="-1">
          <ErrorBoundary fallback={(error, reset) => <Crashed error={error} reset={reset} />}>
            {props.children}
          </ErrorBoundary>
        </main>
      </div>
      <Show when={open() === "more"}>
        <Dialog title={t().frame.more} onClose={close}>
          <ul>
            <For each={shownPlaces().slice(IN_THE_BAR)}>
              {(place) => (
                <li>
                  <PlaceLink place={place} />
                </li>
              )}
            </For>
          </ul>
          {foot()}
        </Dialog>
      </Show>
      <Show when={open() === "settings"}>
        <SettingsDialog onClose={close} />
      </Show>
      <Show when={open() === "shortcuts"}>
        <ShortcutHelp onClose={close} />
      </Show>
    </div>
  );
}

export function Logo(): JSX.Element {
  return (
    <svg class="logo" viewBox="0 0 32 32" width="28" height="28" aria-hidden="true">
      <rect width="32" height="32" rx="8" />
      <path d="M11.1 10.6a8.4 8.4 0 1 1 0 10.8M4.6 16h9.2" />
      <circle cx="17.7" cy="16" r="3" />
    </svg>
  );
}

function Search(): JSX.Element {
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

function PlaceLink(props: { place: Place }): JSX.Element {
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
    ({ code, severity }) => severity !== "info" && causePlaces[code].split("?")[0] === path,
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

/** The user, the stage and the settings. */
function Foot(props: { onSettings: () => void; onShortcuts: () => void }): JSX.Element {
  return (
    <div class="foot">
      <Show when={me.data}>
        {(known) => (
          <div class="who">
            <Icon name="person" />
            <div>
              <p>{t().frame.signedIn(known().name, t().common.roles[known().role])}</p>
              <p class="quiet">
                {t().frame.stage(known().stage)}
                <Show when={known().read_only}> · {t().frame.readOnly}</Show>
              </p>
            </div>
          </div>
        )}
      </Show>
      <div class="line tools">
        <Button icon="settings" look="quiet" small onPress={props.onSettings}>
          {t().frame.settings.title}
        </Button>
        <Button
          icon="keyboard"
          look="quiet"
          small
          label={t().frame.shortcuts.title}
          onPress={props.onShortcuts}
        />
      </div>
    </div>
  );
}

const toastIcons = { good: "check", warn: "warning", bad: "stop" } as const;

/** Rendered even when empty: screen readers ignore a live region that appears with its text. */
function Toasts(): JSX.Element {
  return (
    <section class="toasts" aria-label={t().frame.toasts} aria-live="polite">
      <For each={toasts()}>
        {(toast) => (
          <div class={`toast tone-${toast.tone}`}>
            <Icon name={toastIcons[toast.tone]} />
            <p>{toast.text}</p>
            <Button
              icon="close"
              look="quiet"
              small
              label={t().common.close}
              onPress={() => dismiss(toast)}
            />
          </div>
        )}
      </For>
    </section>
  );
}

/** Warnings that appear on every page. */
function Banners(): JSX.Element {
  const route = useLocation();
  const since = () => clock(reach.answeredAt() ?? reach.silent()?.since ?? Date.now());
  // These two pages show the pause in their content.
  const pause = () => !["/", "/sweeper"].includes(route.pathname) && overview.data?.sweeper.pause;
  const consumer = () => route.pathname !== "/" && overview.data?.consumer?.state;
  return (
    <div class="banners">
      <Show when={reach.offline() || reach.silent()}>
        <div class="banner tone-bad" role="status">
          <Icon name="stop" />
          <p>{reach.offline() ? t().frame.offline(since()) : t().frame.silent(since())}</p>
          <Button icon="refresh" small onPress={refresh}>
            {t().common.retry}
          </Button>
        </div>
      </Show>
      <Show when={consumer() !== "running" && consumer()}>
        {(state) => (
          <div class="banner tone-warn" role="status">
            <Icon name="pause" />
            <p>{t().consumer.states[state()]}</p>
            <a class="button button-plain button-small" href="/">
              {t().frame.places.overview}
            </a>
          </div>
        )}
      </Show>
      <Show when={pause()}>
        {(known) => (
          <div class="banner tone-warn" role="status">
            <Icon name="pause" />
            <p>{t().frame.paused(known().by, known().reason)}</p>
            <a class="button button-plain button-small" href="/sweeper">
              {t().frame.toSweeper}
            </a>
          </div>
        )}
      </Show>
    </div>
  );
}

/** Shows a rendering error instead of a blank page. */
function Crashed(props: { error: unknown; reset: () => void }): JSX.Element {
  const route = useLocation();
  // Navigation clears the error, because other pages may work.
  createEffect(
    on(
      () => route.pathname,
      () => props.reset(),
      { defer: true },
    ),
  );
  onMount(() => console.error(props.error));
  return (
    <Empty
      kind="bad"
      title={t().frame.crashed}
      action={
        <Button icon="refresh" look="main" onPress={() => location.reload()}>
          {t().frame.reload}
        </Button>
      }
    >
      <p>{t().frame.crashedBody}</p>
      <p class="mono small">{String(props.error)}</p>
    </Empty>
  );
}

/** A page's heading, actions and live status. The heading gets the focus after navigation. */
export function PageHead(props: {
  title: string;
  /** Shown instead of `title`, for a heading with markup. */
  heading?: JSX.Element;
  above?: JSX.Element;
  beside?: JSX.Element;
  /** The page updates only on request, so it must not say "Live". */
  manual?: boolean;
  actions?: JSX.Element;
}): JSX.Element {
  let heading!: HTMLHeadingElement;
  createEffect(() => {
    document.title = `${props.title} – Todoke`;
  });
  // Screen readers do not notice navigation in a single-page app unless the focus moves.
  onMount(() => {
    const { activeElement } = document;
    if (activeElement === document.body || activeElement?.closest("nav, .search")) {
      heading.focus({ preventScroll: true });
    }
  });
  return (
    <div class="page-head">
      <div>
        {props.above}
        <div class="line page-head-title">
          <h1 ref={heading} tabindex="-1">
            {props.heading ?? props.title}
          </h1>
          {props.beside}
        </div>
      </div>
      <div class="line page-head-actions">
        {props.actions}
        <div class="line">
          <Show when={!props.manual}>
            <LiveSwitch />
          </Show>
          <Button icon="refresh" label={t().frame.refresh} look="quiet" onPress={refresh} />
        </div>
      </div>
    </div>
  );
}

/** Shows whether the page updates automatically, and turns that on or off. */
function LiveSwitch(): JSX.Element {
  const status = () => {
    if (reach.offline()) return "offline";
    if (reach.silent() || overview.error) return "silent";
    if (reach.slow()) return "slow";
    const why = paused();
    return why === undefined ? "on" : why === "off" ? "off" : "waiting";
  };
  const hint = () => {
    const { live } = t().frame;
    const at = reach.answeredAt();
    const answered = at === undefined ? "" : live.answered(clock(at));
    return [settings.live ? live.turnOff : live.turnOn, answered].filter(Boolean).join(" · ");
  };
  return (
    <button
      type="button"
      class={`live live-${status()}`}
      title={hint()}
      onClick={() => choose({ live: !settings.live })}
    >
      {t().frame.live[status()]}
      <span class="unseen">. {hint()}</span>
    </button>
  );
}

function SettingsDialog(props: { onClose: () => void }): JSX.Element {
  const words = () => t().frame.settings;
  return (
    <Dialog title={words().title} onClose={props.onClose}>
      <Segments
        label={words().theme}
        value={settings.theme}
        options={choices.theme.map((value) => ({ value, label: words().themes[value] }))}
        onChange={(theme) => choose({ theme })}
      />
      <Segments
        label={words().language}
        value={settings.language}
        // Not translated, so that users find their own language.
        options={[
          { value: "en", label: "English" },
          { value: "ja", label: "日本語" },
        ]}
        onChange={(language) => choose({ language })}
      />
      <Segments
        label={words().zone}
        value={settings.zone}
        options={choices.zone.map((value) => ({ value, label: words().zones[value] }))}
        onChange={(zone) => choose({ zone })}
      />
      <Checkbox
        checked={settings.live}
        hint={words().liveHint}
        onChange={(live) => choose({ live })}
      >
        {words().live}
      </Checkbox>
      <Checkbox
        checked={settings.shortcuts}
        hint={words().shortcutsHint}
        onChange={(on) => choose({ shortcuts: on })}
      >
        {t().frame.shortcuts.title}
      </Checkbox>
      <Show when={readToken()}>
        <div class="line dialog-actions">
          <Button
            onPress={() => {
              keepToken(null);
              // Reloading drops all data that was loaded with the token.
              location.reload();
            }}
          >
            {t().frame.signOut}
          </Button>
        </div>
      </Show>
    </Dialog>
  );
}

/** Lists the shortcuts of the current page. */
function ShortcutHelp(props: { onClose: () => void }): JSX.Element {
  const of = (group: string) => shortcuts().filter((shortcut) => shortcut.group === group);
  return (
    <Dialog title={t().frame.shortcuts.title} onClose={props.onClose}>
      <div class="keys">
        <For each={["everywhere", "list", "go"] as const}>
          {(group) => (
            <Show when={of(group).length > 0}>
              <section>
                <h3>{t().frame.shortcuts[group]}</h3>
                <dl>
                  <For each={of(group)}>
                    {({ keys, label }) => (
                      <div>
                        <dt>{label()}</dt>
                        <dd>
                          <For each={keys.split(" ")}>{(key) => <kbd>{key}</kbd>}</For>
                        </dd>
                      </div>
                    )}
                  </For>
                </dl>
              </section>
            </Show>
          )}
        </For>
      </div>
    </Dialog>
  );
}
