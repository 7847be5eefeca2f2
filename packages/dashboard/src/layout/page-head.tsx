import type { JSX } from "@solidjs/web";
import { createEffect, onSettled, Show } from "solid-js";
import { findOldestDataTime, hasOldData } from "../api/ages.ts";
import { reach } from "../api/client.ts";
import { paused, refresh } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { settings, updateSettings } from "../settings/settings.ts";
import { me, overview } from "../state/session.ts";
import { clock, moment, t } from "../text/text.ts";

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
  createEffect(
    () => [props.title, me.data?.component, "Todoke"].filter(Boolean).join(" – "),
    (title) => {
      document.title = title;
    },
  );
  // Screen readers do not notice navigation in a single-page app unless the focus moves.
  onSettled(() => {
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
        <div class="line page-head-status">
          <Show when={!props.manual}>
            <LiveSwitch />
          </Show>
          <Button icon="refresh" label={t().frame.refresh} look="quiet" onPress={refresh} />
          <Show when={!props.manual && hasOldData() && findOldestDataTime()}>
            {(at) => <p class="data-time">{t().frame.live.asOf(moment(at()))}</p>}
          </Show>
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
    const pauseReason = paused();
    return pauseReason === undefined ? "on" : pauseReason === "off" ? "off" : "waiting";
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
      onClick={() => updateSettings({ live: !settings.live })}
    >
      {t().frame.live[status()]}
      <span class="unseen">. {hint()}</span>
    </button>
  );
}
