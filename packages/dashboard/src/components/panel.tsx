import type { JSX } from "@solidjs/web";
import { children, createUniqueId, Show } from "solid-js";
import { Icon } from "./icon.tsx";
import { Pill, type Tone } from "./pill.tsx";

/** A titled section, and a landmark for screen readers. */
export function Panel(props: {
  title: string;
  note?: JSX.Element;
  actions?: JSX.Element;
  /** The body has no padding. */
  flush?: boolean;
  children: JSX.Element;
}): JSX.Element {
  const id = createUniqueId();
  // Resolved once: each read of a JSX property creates its components again.
  const actions = children(() => props.actions);
  return (
    <section class={["panel", { "panel-flush": props.flush === true }]} aria-labelledby={id}>
      <header class="line panel-head">
        <h2 id={id}>{props.title}</h2>
        <Show when={props.note}>
          <span class="panel-note">{props.note}</span>
        </Show>
        <Show when={actions()}>
          <div class="panel-actions">{actions()}</div>
        </Show>
      </header>
      <div class="panel-body">{props.children}</div>
    </section>
  );
}

/** Names and values, side by side where there is room. */
export function Facts(props: { children: JSX.Element }): JSX.Element {
  return <dl class="facts">{props.children}</dl>;
}

export function Fact(props: { name: string; children: JSX.Element }): JSX.Element {
  return (
    <div>
      <dt>{props.name}</dt>
      <dd>{props.children}</dd>
    </div>
  );
}

/** A figure with a name above and a note below, in a `dl`. */
export function Figure(props: {
  name: string;
  children: JSX.Element;
  note?: JSX.Element;
  /** The list that this figure counts. */
  href?: string | undefined;
}): JSX.Element {
  return (
    <div class="figure">
      <dt>
        <Show when={props.href} fallback={props.name}>
          <a href={props.href}>
            {props.name}
            <Icon name="next" size={12} />
          </a>
        </Show>
      </dt>
      <dd>
        <span class="figure-value">{props.children}</span>
        <Show when={props.note}>
          <span class="figure-note">{props.note}</span>
        </Show>
      </dd>
    </div>
  );
}

/** A card for one problem or check, with its status and its action. */
export function Finding(props: {
  tone: Tone;
  /** The text of the status label. */
  standing: string;
  title: JSX.Element;
  children?: JSX.Element;
  action?: JSX.Element;
}): JSX.Element {
  return (
    <li class={`finding tone-${props.tone}`}>
      <Pill tone={props.tone}>{props.standing}</Pill>
      <div>
        <h2>{props.title}</h2>
        {props.children}
      </div>
      {props.action}
    </li>
  );
}
