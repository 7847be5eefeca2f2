import { useBeforeLeave, useLocation, useNavigate } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { createEffect, createSignal, Errored, For, onSettled, Show } from "solid-js";
import { noteNavigation } from "../api/cache.ts";
import { refresh } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { Icon } from "../components/icon.tsx";
import { Empty } from "../components/loaded.tsx";
import { Dialog } from "../forms/dialog.tsx";
import { DialogHost } from "../forms/dialog-host.tsx";
import { createShortcuts } from "../state/keyboard.ts";
import { me } from "../state/session.ts";
import { t } from "../text/text.ts";
import { SettingsDialog, ShortcutHelp } from "./dialogs.tsx";
import { Banners, Toasts } from "./messages.tsx";
import { MoreButton, PlaceLink, places, Search, shownPlaces, tabs } from "./navigation.tsx";

/** The bar on a phone has room for four pages. The others are under "More". */
const PAGES_IN_PHONE_BAR = 4;
const placesInMore = () => shownPlaces().slice(PAGES_IN_PHONE_BAR);

/** The previous URL in this tab, or "". */
export let previousUrl = "";

/** The layout around every page: the navigation, banners, toasts and global shortcuts. */
export function Frame(props: { children?: JSX.Element }): JSX.Element {
  const route = useLocation();
  const navigate = useNavigate();
  const [openDialog, setOpenDialog] = createSignal<"settings" | "shortcuts" | "more">();
  const close = () => setOpenDialog(undefined);
  // For Back and Forward, the router gives the distance in the history instead of a path.
  useBeforeLeave(({ to }) => noteNavigation(typeof to === "number" ? "history" : "link"));
  // A dialog belongs to the page that it was opened on.
  createEffect(
    () => route.pathname,
    () => void close(),
    { defer: true },
  );
  createEffect(
    () => route.pathname + route.search,
    (_, previous = "") => {
      previousUrl = previous;
    },
  );
  createShortcuts(
    {
      keys: "/",
      group: "everywhere",
      label: () => t().frame.search,
      run: () => {
        const field = document.querySelector<HTMLInputElement>(".search input");
        field?.focus();
        // Typing replaces the text of the last search.
        field?.select();
      },
    },
    {
      keys: "?",
      group: "everywhere",
      label: () => t().frame.shortcuts.help,
      run: () => setOpenDialog("shortcuts"),
    },
    { keys: ".", group: "everywhere", label: () => t().frame.refresh, run: refresh },
    ...[...places, ...tabs].map(({ id, key, path }) => ({
      keys: `g ${key}`,
      group: "go" as const,
      label: () => t().frame.places[id],
      run: () => navigate(path),
    })),
  );
  const foot = () => (
    <Foot
      onSettings={() => setOpenDialog("settings")}
      onShortcuts={() => setOpenDialog("shortcuts")}
    />
  );
  return (
    <div class="layout">
      {/* Without `aria-current`, the router would mark these two links as the current page. */}
      <a class="skip" href="#main" aria-current="false">
        {t().frame.skip}
      </a>
      <header class="side">
        <a class="brand" href="/" aria-current="false">
          <Logo />
          <span>
            Todoke <span lang="ja">届け</span>
            <Show when={me.data}>
              {(user) => <small class="brand-stage">{t().frame.stage(user().stage)}</small>}
            </Show>
          </span>
        </a>
        <Search />
        <Components />
        <nav aria-label={t().frame.navigation}>
          <ul>
            <For each={shownPlaces()}>
              {(place, index) => (
                <li class={{ "in-more": index() >= PAGES_IN_PHONE_BAR }}>
                  <PlaceLink place={place} />
                </li>
              )}
            </For>
            <li class="more">
              <MoreButton places={placesInMore()} onPress={() => setOpenDialog("more")} />
            </li>
          </ul>
        </nav>
        {foot()}
      </header>
      <Toasts />
      <div class="page">
        <Banners />
        <main id="main" tabindex="-1">
          <Errored fallback={(error, reset) => <CrashedPage error={error()} reset={reset} />}>
            {props.children}
            <DialogHost />
          </Errored>
        </main>
      </div>
      <Show when={openDialog() === "more"}>
        <Dialog title={t().frame.more} onClose={close}>
          <ul>
            <For each={placesInMore()}>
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
      <Show when={openDialog() === "settings"}>
        <SettingsDialog onClose={close} />
      </Show>
      <Show when={openDialog() === "shortcuts"}>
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

/**
 * The name of the Todoke component that this dashboard shows, and links to the dashboards of the
 * other components.
 */
function Components(): JSX.Element {
  return (
    <Show when={me.data?.component}>
      {(name) => (
        <dl class="components">
          <dt>{t().frame.component}</dt>
          <dd>
            <strong>{name()}</strong>
          </dd>
          <Show when={me.data?.other_dashboards?.length}>
            <dt>{t().frame.otherComponents}</dt>
          </Show>
          <For each={me.data?.other_dashboards}>
            {(other) => (
              <dd>
                <a href={other.url}>{other.component}</a>
              </dd>
            )}
          </For>
        </dl>
      )}
    </Show>
  );
}

/** The user, the stage and the settings. */
function Foot(props: { onSettings: () => void; onShortcuts: () => void }): JSX.Element {
  return (
    <div class="foot">
      <Show when={me.data}>
        {(user) => (
          <div class="who">
            <Icon name="person" />
            <div>
              <p>{t().frame.signedIn(user().name, t().common.roles[user().role])}</p>
              <p class="quiet">
                {t().frame.stage(user().stage)}
                <Show when={user().read_only}> · {t().frame.readOnly}</Show>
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

function CrashedPage(props: { error: unknown; reset: () => void }): JSX.Element {
  const route = useLocation();
  // Navigation clears the error, because other pages may work.
  createEffect(
    () => route.pathname,
    () => props.reset(),
    { defer: true },
  );
  return <Crashed error={props.error} />;
}

/** Shows a rendering error instead of a blank page. */
export function Crashed(props: { error: unknown }): JSX.Element {
  onSettled(() => console.error(props.error));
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
