// What a page shows in place of its data: while it loads, when it is empty, or after an error.

import type { JSX } from "@solidjs/web";
import type { Role } from "@todoke/operations/contract";
import { createSignal, createUniqueId, Match, onSettled, Repeat, Show, Switch } from "solid-js";
import { Refused, reach, Unanswered } from "../api/client.ts";
import { type Polled, refresh } from "../api/live.ts";
import { me } from "../state/session.ts";
import { describeError } from "../text/errors.ts";
import { t } from "../text/text.ts";
import { Button } from "./button.tsx";
import { Icon } from "./icon.tsx";
import { Id, WithCode } from "./values.tsx";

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
      <span class={{ unseen: !reach.slow() }}>
        {reach.slow() ? t().common.slow : t().common.loading}
      </span>
      <Repeat count={props.lines ?? 3}>{() => <span class="skeleton-line" />}</Repeat>
    </div>
  );
}

/** A name in backticks that stands as a word of its own, as the API's sentences have it. */
const CODE_NAME = /(?<=^|[\s(])`[\w.:-]+`(?=$|[\s.,:;)])/g;
const QUOTED = /"[^"]*"/g;

/**
 * A sentence of the API. It can quote what a user has typed, and an id can contain backticks. So it
 * is shown unchanged unless each backtick belongs to a name outside quotation marks.
 */
function ApiText(props: { text: string }): JSX.Element {
  const marksOnlyCode = () =>
    !props.text.replaceAll(CODE_NAME, "").includes("`") &&
    !props.text.match(QUOTED)?.some((quoted) => quoted.includes("`"));
  return (
    <Show when={marksOnlyCode()} fallback={props.text}>
      <WithCode text={props.text} />
    </Show>
  );
}

/** An inline error: the cause, the request id for the log, and a retry button. */
export function ProblemNote(props: { error: unknown; onRetry?: () => void }): JSX.Element {
  const problem = () => (props.error instanceof Refused ? props.error.problem : undefined);
  const detail = () => {
    if (!(props.error instanceof Refused || props.error instanceof Unanswered)) {
      return String(props.error);
    }
    const { detail: text, issues = [] } = problem() ?? {};
    // A path can be a key of the user's own JSON, so it is never formatted.
    const lines = [
      ...(text ? [<ApiText text={text} />] : []),
      ...issues.map(({ path, message }) => [`${path}: `, <ApiText text={message} />]),
    ];
    return lines.length > 0 && lines.map((line, index) => [index > 0 && "\n", line]);
  };
  return (
    <div class="problem" role="alert">
      <Icon name="stop" />
      <p>
        <strong>{describeError(props.error)}</strong>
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

/** The ids of the mounted `RefreshError` components, oldest first. */
const [refreshErrors, setRefreshErrors] = createSignal<readonly string[]>([]);

/**
 * The error of a failed refresh. It takes no room in the layout, so the content does not move. An
 * outage fails all requests of a page, and only the first error is shown.
 */
function RefreshError(props: { error: unknown }): JSX.Element {
  const id = createUniqueId();
  onSettled(() => {
    setRefreshErrors((ids) => [...ids, id]);
    return () => setRefreshErrors((ids) => ids.filter((other) => other !== id));
  });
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

export function NotAllowed(props: { needs: Role | undefined }): JSX.Element {
  const nameOf = (role: Role = "viewer") => t().common.roles[role];
  return (
    <Empty kind="forbidden" title={t().common.notAllowed}>
      <p>{t().common.needsRole(nameOf(props.needs), nameOf(me.data?.role))}</p>
    </Empty>
  );
}

const isForbidden = (error: unknown): error is Refused =>
  error instanceof Refused && error.problem.code === "forbidden";

/**
 * Renders the data of a polled request, a placeholder while it loads, or the error. If a later
 * request fails, the old data stays in place.
 */
export function Loaded<T extends object>(props: {
  of: Polled<T>;
  children: (data: () => T) => JSX.Element;
}): JSX.Element {
  const note = () => <ProblemNote error={props.of.error} onRetry={() => void props.of.ask()} />;
  return (
    <Switch fallback={<Skeleton />}>
      <Match when={props.of.data}>
        {(data) => (
          <>
            <Show when={props.of.error instanceof Refused}>
              <RefreshError error={props.of.error} />
            </Show>
            {props.children(data)}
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
