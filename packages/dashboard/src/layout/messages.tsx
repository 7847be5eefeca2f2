import { useLocation } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { findOldestDataTime } from "../api/ages.ts";
import { now, reach } from "../api/client.ts";
import { refresh } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { Icon } from "../components/icon.tsx";
import { overview } from "../state/session.ts";
import { dismissToast, toasts } from "../state/toasts.ts";
import { moment, t } from "../text/text.ts";
import { keepOffControls } from "./toast-position.ts";

const toastIcons = { good: "check", warn: "warning", bad: "stop" } as const;

/**
 * The list of toasts. It is rendered even when empty: screen readers ignore a live region that
 * appears with its text.
 */
export function Toasts(): JSX.Element {
  return (
    <section
      ref={keepOffControls()}
      class="toasts"
      aria-label={t().frame.toasts}
      aria-live="polite"
    >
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
              onPress={() => dismissToast(toast)}
            />
          </div>
        )}
      </For>
    </section>
  );
}

/** Warnings that appear on every page. */
export function Banners(): JSX.Element {
  const route = useLocation();
  const dataTime = () => moment(findOldestDataTime() ?? now());
  // These two pages show the pause in their content.
  const sweeperPause = () =>
    !["/", "/sweeper"].includes(route.pathname) && overview.data?.sweeper.pause;
  const consumerState = () => route.pathname !== "/" && overview.data?.consumer?.state;
  return (
    <div class="banners">
      <Show when={reach.offline() || reach.silent()}>
        <div class="banner tone-bad" role="status">
          <Icon name="stop" />
          <p>{reach.offline() ? t().frame.offline(dataTime()) : t().frame.silent(dataTime())}</p>
          <Button icon="refresh" small onPress={refresh}>
            {t().common.retry}
          </Button>
        </div>
      </Show>
      <Show when={consumerState() !== "running" && consumerState()}>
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
      <Show when={sweeperPause()}>
        {(pause) => (
          <div class="banner tone-warn" role="status">
            <Icon name="pause" />
            <p>{t().frame.paused(pause().by, pause().reason)}</p>
            <a class="button button-plain button-small" href="/sweeper">
              {t().frame.toSweeper}
            </a>
          </div>
        )}
      </Show>
    </div>
  );
}
