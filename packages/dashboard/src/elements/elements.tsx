import type { EventState, Role } from "@todoke/api/contract";
import {
  children,
  createSignal,
  createUniqueId,
  For,
  type JSX,
  Match,
  onCleanup,
  onMount,
  Show,
  Switch,
} from "solid-js";
import { Refused, reach, Unanswered } from "../api/client.ts";
import { type Polled, refresh } from "../api/live.ts";
import { me, refusalFor } from "../state/session.ts";
import { age, fullMoment, moment, relative, t } from "../text/text.ts";

/** SVG paths on a 16 × 16 grid, drawn in the current text colour. */
const icons = {
  overview: "M2.5 9.5h3v4h-3zM6.5 5.5h3v8h-3zM10.5 2.5h3v11h-3z",
  events: "M2.5 4h11M2.5 8h11M2.5 12h7",
  letters: "M2 5.5 8 2l6 3.5v7H2zM2 5.5l6 4 6-4M5.5 3.6 8 5M10.5 3.6 8 5",
  sweeper: "M13.5 8A5.5 5.5 0 1 1 11.6 3.8M13.5 2v3h-3M8 5v3l2 1.5",
  activity: "M5 3.5h8.5M5 8h8.5M5 12.5h8.5M2.3 3.5h.4M2.3 8h.4M2.3 12.5h.4",
  system: "M1.5 8.5h3L6.5 4l3 8 2-3.5h3",
  sandbox: "M6 2v4L2.5 13h11L10 6V2M4.8 2h6.4M4.5 9.5h7",
  search: "M7 12A5 5 0 1 0 7 2a5 5 0 0 0 0 10zM10.7 10.7 14 14",
  refresh: "M13.5 8A5.5 5.5 0 1 1 11.6 3.8M13.5 2v3h-3",
  close: "m3.5 3.5 9 9M12.5 3.5l-9 9",
  check: "m3 8.5 3.3 3.3L13 4.8",
  copy: "M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3",
  settings: "M2.5 4.5h5M11 4.5h2.5M2.5 11.5H5M8.5 11.5h5M9.2 2.7v3.6M6.8 9.7v3.6",
  more: "M3 8h.2M8 8h.2M13 8h.2",
  next: "m6 3.5 4.5 4.5L6 12.5",
  previous: "M10 3.5 5.5 8l4.5 4.5",
  up: "M8 13V3M3.5 7.5 8 3l4.5 4.5",
  download: "M8 2v8.5M4.5 7 8 10.5 11.5 7M2.5 13.5h11",
  subscribers: "M2 8h4.5M6.5 8 10 3.5h4M6.5 8H14M6.5 8l3.5 4.5h4",
  warning: "M8 2 1.5 13.5h13zM8 6.5v3M8 11.6v.2",
  stop: "M5.2 2h5.6L14 5.2v5.6L10.8 14H5.2L2 10.8V5.2zM8 5v3.5M8 10.8v.2",
  info: "M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 7.3V11M8 5v.2",
  pause: "M5.5 3v10M10.5 3v10",
  play: "M4.5 2.8v10.4L13 8z",
  send: "M2 8h11M9 4l4 4-4 4",
  keyboard: "M1.5 4h13v8.5h-13zM4 7h.2M6.7 7h.2M9.3 7h.2M12 7h.2M5 10h6",
  person: "M8 8a2.8 2.8 0 1 0 0-5.6A2.8 2.8 0 0 0 8 8zM2.8 13.8a5.2 5.2 0 0 1 10.4 0",
  clock: "M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 4.7V8l2.2 1.6",
  external: "M6.5 3.5h-4v10h10v-4M9 2.5h4.5V7M13.5 2.5 7.5 8.5",
  table: "M2 3h12v10H2zM2 6.5h12M6.5 6.5V13",
  chart: "M2 2v12h12M4.5 10.5 7.5 7l2.5 2L14 4.5",
} as const;
export type IconName = keyof typeof icons;

/** Decorative: screen readers read the text beside it. */
export function Icon(props: { name: IconName; size?: number }): JSX.Element {
  const size = () => props.size ?? 16;
  return (
    <svg class="icon" viewBox="0 0 16 16" width={size()} height={size()} aria-hidden="true">
      <path d={icons[props.name]} />
    </svg>
  );
}

export interface ButtonProps {
  readonly onPress: () => void;
  readonly children?: JSX.Element;
  readonly icon?: IconName | undefined;
  /** The accessible name of a button that has only an icon. */
  readonly label?: string;
  readonly look?: "plain" | "main" | "danger" | "quiet" | undefined;
  readonly small?: boolean;
  readonly busy?: boolean;
  /** The lowest role that may press it. */
  readonly needs?: Role;
  /** Why it cannot be pressed. Unlike a disabled button, it stays focusable and shows this reason. */
  readonly refusal?: string | undefined;
  readonly expanded?: boolean;
}

export function Button(props: ButtonProps): JSX.Element {
  const id = createUniqueId();
  const why = () =>
    (props.needs && refusalFor(props.needs)) ??
    props.refusal ??
    (props.busy ? t().common.busy : undefined);
  return (
    <>
      <button
        type="button"
        class={`button button-${props.look ?? "plain"}`}
        classList={{
          "button-small": props.small === true,
          "button-icon": props.children === undefined,
        }}
        aria-disabled={why() === undefined ? undefined : "true"}
        aria-describedby={why() === undefined ? undefined : id}
        aria-label={props.label}
        aria-expanded={props.expanded}
        aria-busy={props.busy}
        title={why() ?? props.label}
        onClick={() => why() === undefined && props.onPress()}
      >
        <Show when={props.icon}>{(icon) => <Icon name={icon()} />}</Show>
        {props.children}
      </button>
      <Show when={why()}>
        <span class="unseen" id={id}>
          {why()}
        </span>
      </Show>
    </>
  );
}

// States

/** Each tone has its own shape, so that it can be recognised without colour. */
const shapes = {
  calm: "M7 1.8a5.2 5.2 0 1 0 0 10.4A5.2 5.2 0 0 0 7 1.8z",
  warn: "M7 1.6 12.9 12H1.1zM7 5.6v2.6M7 10v.1",
  bad: "M4.6 1.8h4.8l2.8 2.8v4.8l-2.8 2.8H4.6L1.8 9.4V4.6zM7 4.4V7M7 9.4v.1",
  good: "m2.2 7.4 3.2 3.2 6.4-7",
  idle: "M3 7h8",
  held: "M2 2h10v10H2zM5.5 4.8v4.4M8.5 4.8v4.4",
} as const;
export type Tone = keyof typeof shapes;

/** A status label. */
export function Pill(props: { tone: Tone; title?: string; children: JSX.Element }): JSX.Element {
  return (
    <span class={`pill tone-${props.tone}`} title={props.title}>
      <svg viewBox="0 0 14 14" width="12" height="12" aria-hidden="true">
        <path d={shapes[props.tone]} />
      </svg>
      {props.children}
    </span>
  );
}

const tones = { pending: "calm", stale: "warn", parked: "held", sent: "good" } as const;

export function StatePill(props: { state: EventState | undefined }): JSX.Element {
  return (
    <Pill tone={props.state ? tones[props.state] : "idle"}>
      {props.state ? t().common.states[props.state] : t().common.notRecorded}
    </Pill>
  );
}

// Surfaces

/** A titled section, and a landmark for screen readers. */
export function Panel(props: {
  title: string;
  note?: JSX.Element;
  actions?: JSX.Element;
  flush?: boolean;
  children: JSX.Element;
}): JSX.Element {
  const id = createUniqueId();
  // Resolved once: each read of a JSX property creates its components again.
  const actions = children(() => props.actions);
  return (
    <section class="panel" classList={{ "panel-flush": props.flush === true }} aria-labelledby={id}>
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

/** A row of figures, each with a name above and a note below. */
export function Figures(props: { label: string; children: JSX.Element }): JSX.Element {
  return (
    <section aria-label={props.label}>
      <dl class="figures panel">{props.children}</dl>
    </section>
  );
}

export function Figure(props: {
  name: string;
  children: JSX.Element;
  note?: JSX.Element;
  /** The list that this figure counts. */
  href?: string;
  tone?: "warn" | "bad" | undefined;
}): JSX.Element {
  return (
    <div class={`figure tone-${props.tone}`}>
      <dt>
        <Show when={props.href} fallback={props.name}>
          <a href={props.href}>{props.name}</a>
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

/**
 * A table. On a phone, a table with more than three columns shows each row as a card.
 *
 * @param props.texts how many columns, from the first, hold text; the others hold figures
 */
export function Table(props: {
  label: string;
  columns: readonly string[];
  texts: number;
  children: JSX.Element;
}): JSX.Element {
  // A card shows each column's name beside its value. The stylesheet reads them from here.
  const labels = () =>
    Object.fromEntries(
      props.columns.map((name, index) => [`--label-${index + 1}`, JSON.stringify(name)]),
    );
  return (
    // Not a region: the panel around it already is one, with the same name.
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for controls
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <div role="group" class="table-scroll" aria-label={props.label} tabindex="0">
      <table classList={{ cards: props.columns.length > 3 }} style={labels()}>
        <thead>
          <tr>
            <For each={props.columns}>
              {(name, index) => (
                <th scope="col" classList={{ number: index() >= props.texts }}>
                  {name}
                </th>
              )}
            </For>
          </tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </div>
  );
}

/** The "Load more" button of a list, or a note that the list is complete. */
export function More(props: {
  more: boolean;
  busy?: boolean;
  onMore: () => void;
  end?: string;
}): JSX.Element {
  return (
    <p class="list-foot">
      <Show
        when={props.more}
        fallback={<span class="quiet small">{props.end ?? t().common.end}</span>}
      >
        <Button busy={props.busy === true} onPress={() => props.onMore()}>
          {t().common.older}
        </Button>
      </Show>
    </p>
  );
}

// Times and ids

/** A time in short form. The tooltip has the full time. */
export function Moment(props: {
  at: string | undefined;
  as?: "relative" | "nearly" | "age";
}): JSX.Element {
  const format = (at: string) => {
    if (props.as === "age") return age(at);
    return props.as ? relative(at, props.as === "nearly" ? 1 : 2) : moment(at);
  };
  return (
    <Show when={props.at} fallback={<span class="quiet">{t().common.none}</span>}>
      {(at) => (
        <time datetime={at()} title={fullMoment(at())}>
          {format(at())}
        </time>
      )}
    </Show>
  );
}

/**
 * Invisible characters and those that change the text direction: control and zero-width characters,
 * unusual spaces, and a space at either end.
 */
const HIDDEN = /([\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]|(?! )\p{Zs}|^ | $)/u;

const codeOf = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;

/**
 * Shows an id with its invisible characters, so that different ids look different. A long id is cut
 * at its beginning, because most ids differ at the end.
 */
export function Id(props: { text: string; whole?: boolean; copy?: boolean }): JSX.Element {
  return (
    <>
      <span class="id" classList={{ "id-whole": props.whole === true }} title={props.text}>
        <bdi dir="ltr">
          <For each={props.text.split(HIDDEN)}>
            {(part, index) => (
              <Show when={index() % 2 === 1} fallback={part}>
                <span class="hidden-character">{codeOf(part)}</span>
              </Show>
            )}
          </For>
        </bdi>
      </span>
      <Show when={props.copy}>
        <Copy text={props.text} />
      </Show>
    </>
  );
}

export function EventLink(props: { id: string; whole?: boolean }): JSX.Element {
  return (
    <a href={`/events/${encodeURIComponent(props.id)}`}>
      <Id text={props.id} whole={props.whole === true} />
    </a>
  );
}

export function Copy(props: { text: string }): JSX.Element {
  const [copied, setCopied] = createSignal(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  onCleanup(() => clearTimeout(timer));
  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(props.text);
    } catch {
      return; // The clipboard needs HTTPS. The user can still select the text.
    }
    setCopied(true);
    clearTimeout(timer);
    timer = setTimeout(() => setCopied(false), 2_000);
  }
  return (
    <>
      <button
        type="button"
        class="copy"
        aria-label={`${t().common.copy}: ${props.text.slice(0, 100)}`}
        title={copied() ? t().common.copied : t().common.copy}
        onClick={() => void copy()}
      >
        <Icon name={copied() ? "check" : "copy"} size={13} />
      </button>
      <span class="unseen" role="status">
        {copied() ? t().common.copied : ""}
      </span>
    </>
  );
}

/** Preformatted text with a copy button. */
export function CodeBlock(props: { label: JSX.Element; text: string }): JSX.Element {
  return (
    <figure class="code">
      <figcaption>
        <span>{props.label}</span>
        <Copy text={props.text} />
      </figcaption>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard */}
      <pre tabindex="0">{props.text}</pre>
    </figure>
  );
}

// Empty, loading and error states

const drawings = {
  // A dot on its way to an open ring.
  nothing: "M58 22a20 20 0 1 1 0 28M6 36h8M20 36h8M34 36h8M42 36a3 3 0 1 0 6 0 3 3 0 0 0-6 0",
  // A magnifying glass over an empty line.
  noMatch: "M56 54a20 20 0 1 0-.1 0zM70 49l12 12M46 34h20M6 24h18M6 36h14M6 48h18",
  // A padlock.
  forbidden: "M32 34h32v24H32zM38 34V24a10 10 0 0 1 20 0v10M48 44v5M10 58h14M72 58h14",
  // A check mark in a ring.
  good: "M48 14a22 22 0 1 0 .1 0zM38 37l7 7 14-15M8 36h10M78 36h10",
  // A line that stops short of a ring.
  bad: "M62 22a20 20 0 1 1 0 28M6 36h22M36 29l14 14M50 29 36 43",
} as const;

/** An empty state, with a drawing for each kind of reason. */
export function Empty(props: {
  kind: keyof typeof drawings;
  /** Omit it if the page's heading says the same. */
  title?: string;
  children?: JSX.Element;
  action?: JSX.Element;
}): JSX.Element {
  return (
    <div class="empty">
      <svg class={`drawing tone-${props.kind}`} viewBox="-4 0 104 72" aria-hidden="true">
        <ellipse cx="48" cy="38" rx="44" ry="32" />
        <path d={drawings[props.kind]} />
      </svg>
      <Show when={props.title}>{(title) => <h2>{title()}</h2>}</Show>
      <div class="empty-words">{props.children}</div>
      {props.action}
    </div>
  );
}

/** Placeholder lines while content loads, with a note if the API is slow. */
export function Skeleton(props: { lines?: number }): JSX.Element {
  return (
    <div class="skeleton" role="status">
      <span classList={{ unseen: !reach.slow() }}>
        {reach.slow() ? t().common.slow : t().common.loading}
      </span>
      <For each={Array.from({ length: props.lines ?? 3 })}>
        {() => <span class="skeleton-line" />}
      </For>
    </div>
  );
}

/** An inline error: the cause, the request id for the log, and a retry button. */
export function ProblemNote(props: { error: unknown; onRetry?: () => void }): JSX.Element {
  const problem = () => (props.error instanceof Refused ? props.error.problem : undefined);
  const cause = () => {
    const { problems } = t();
    if (props.error instanceof Unanswered) return problems[props.error.failure];
    // A newer API may have codes that this page does not know.
    return problems[problem()?.code ?? "other"] ?? problems.other;
  };
  const detail = () => {
    const { detail: text, issues = [] } = problem() ?? {};
    const lines = [text, ...issues.map(({ path, message }) => `${path}: ${message}`)];
    if (props.error instanceof Refused || props.error instanceof Unanswered) {
      return lines.filter(Boolean).join("\n");
    }
    return String(props.error);
  };
  return (
    <div class="problem" role="alert">
      <Icon name="stop" />
      <p>
        <strong>{cause()}</strong>
        <Show when={problem()?.role}>
          {(role) => <> {t().problems.needs(t().common.roles[role()])}</>}
        </Show>{" "}
        <Show when={detail()}>{(text) => <span class="problem-detail">{text()} </span>}</Show>
        <Show when={problem()?.request_id}>
          {(id) => (
            <span class="quiet">
              {t().problems.requestId} <Id whole copy text={id()} />
            </span>
          )}
        </Show>
      </p>
      <Show when={props.onRetry}>
        {(retry) => (
          <Button icon="refresh" small onPress={() => retry()()}>
            {t().common.retry}
          </Button>
        )}
      </Show>
    </div>
  );
}

const [refreshErrors, setRefreshErrors] = createSignal<readonly string[]>([]);

/**
 * The error of a failed refresh. It takes no room in the layout, so the content does not move. An
 * outage fails all requests of a page, and only the first error is shown.
 */
function RefreshError(props: { error: unknown }): JSX.Element {
  const id = createUniqueId();
  onMount(() => setRefreshErrors((before) => [...before, id]));
  onCleanup(() => setRefreshErrors((before) => before.filter((other) => other !== id)));
  return (
    <Show when={refreshErrors()[0] === id}>
      <div class="refresh-error">
        <ProblemNote error={props.error} onRetry={refresh} />
      </div>
    </Show>
  );
}

/** The error of a list, if it has one. Rows that are already shown stay in place. */
export function ListError(props: {
  list: { readonly loaded: boolean; readonly error: unknown };
  onRetry: () => void;
}): JSX.Element {
  return (
    <Show when={props.list.error}>
      <Show when={!props.list.loaded} fallback={<RefreshError error={props.list.error} />}>
        <ProblemNote error={props.list.error} onRetry={props.onRetry} />
      </Show>
    </Show>
  );
}

/** Replaces content that needs a higher role. */
export function NotAllowed(props: { needs: Role | undefined }): JSX.Element {
  const { roles } = t().common;
  return (
    <Empty kind="forbidden" title={t().common.notAllowed}>
      <p>
        {t().common.needsRole(roles[props.needs ?? "viewer"], roles[me.data?.role ?? "viewer"])}
      </p>
    </Empty>
  );
}

const isForbidden = (error: unknown): error is Refused =>
  error instanceof Refused && error.problem.code === "forbidden";

/**
 * Renders an answer, a placeholder while it loads, or the error. If a later request fails, the old
 * answer stays in place.
 */
export function Loaded<T extends object>(props: {
  of: Polled<T>;
  children: (answer: () => T) => JSX.Element;
}): JSX.Element {
  const note = () => <ProblemNote error={props.of.error} onRetry={() => void props.of.ask()} />;
  return (
    <Switch fallback={<Skeleton />}>
      <Match when={props.of.data}>
        {(answer) => (
          <>
            <Show when={props.of.error instanceof Refused}>
              <RefreshError error={props.of.error} />
            </Show>
            {props.children(answer)}
          </>
        )}
      </Match>
      <Match when={isForbidden(props.of.error) && props.of.error}>
        {(error) => <NotAllowed needs={error().problem.role} />}
      </Match>
      <Match when={props.of.error}>{note()}</Match>
    </Switch>
  );
}
