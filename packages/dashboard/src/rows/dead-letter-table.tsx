import type { DeadLetter, DeadLetterGroup } from "@todoke/api/contract";
import { For, type JSX, Show } from "solid-js";
import { Pill, type Tone } from "../elements/pill.tsx";
import { Id, Moment } from "../elements/values.tsx";
import { Tick } from "../forms/fields.tsx";
import { moment, t } from "../text/text.ts";

export const deadLetterPath = (id: string): string => `/dead-letters/${encodeURIComponent(id)}`;

const reasonTexts = (reason: string) =>
  t().deadLetters.reasons[reason] ?? t().deadLetters.undeliveredReasons[reason];

export const reasonTitle = (reason: string): string => reasonTexts(reason)?.title ?? reason;

type Advised = Pick<DeadLetterGroup, "reason" | "error" | "quiet_since_deploy_at">;

/** What a reason means and what to do. The texts mark code with backticks, as in the docs. */
export function adviceText({ reason, error, quiet_since_deploy_at }: Advised): string {
  if (error?.startsWith("SNS subscription is not confirmed")) return t().deadLetters.unconfirmed;
  if (quiet_since_deploy_at) return t().deadLetters.redriveNow(moment(quiet_since_deploy_at));
  const texts = reasonTexts(reason);
  return texts ? `${texts.means} ${texts.action}` : "";
}

export function Advice(props: Advised): JSX.Element {
  return (
    <p class="quiet small">
      <For each={adviceText(props).split("`")}>
        {(part, index) => (index() % 2 ? <code>{part}</code> : part)}
      </For>
    </p>
  );
}

const tones = {
  open: "warn",
  queued: "calm",
  resolved: "good",
  discarded: "idle",
  meanwhile: "good",
  other_version: "warn",
  other_version_sent: "warn",
  id_taken: "warn",
} as const satisfies Record<string, Tone>;

function standingOf({ kind, status, queued, recorded, state }: DeadLetter): keyof typeof tones {
  if (queued) return "queued";
  if (recorded === "other_version" && state === "sent") return "other_version_sent";
  return recorded ?? (kind === "dead_letter" && status === "open" && state ? "id_taken" : status);
}

export function DeadLetterPill(props: { of: DeadLetter }): JSX.Element {
  return (
    <Pill tone={tones[standingOf(props.of)]}>
      {t().deadLetters.standings[standingOf(props.of)]}
    </Pill>
  );
}

/** Dead letters and undelivered notifications, each with a link to its page. */
export function DeadLetterTable(props: {
  letters: readonly DeadLetter[];
  /** Ids of rows that have left the list since it was loaded. */
  gone?: readonly string[];
  selected?: ReadonlySet<string>;
  onSelect?: ((id: string) => void) | undefined;
}): JSX.Element {
  return (
    <ul>
      <For each={props.letters}>
        {(one) => (
          <li
            class="row dead-letter"
            classList={{ selected: props.selected?.has(one.message_id) }}
            data-row={one.message_id}
          >
            <Show when={props.onSelect}>
              <Tick
                label={t().events.select(one.event_id ?? one.message_id)}
                checked={props.selected?.has(one.message_id) === true}
                onChange={() => props.onSelect?.(one.message_id)}
              />
            </Show>
            <div>
              <p class="line">
                <a href={deadLetterPath(one.message_id)}>
                  <Id whole text={one.event_id ?? one.message_id} />
                </a>
                <Show
                  when={props.gone?.includes(one.message_id)}
                  fallback={<DeadLetterPill of={one} />}
                >
                  <Pill tone="idle">{t().deadLetters.changed}</Pill>
                </Show>
                <span class="quiet small">
                  {one.subscriber} {one.event_type} <Moment at={one.failed_at} />
                </span>
              </p>
              <p class="small">
                <strong>{reasonTitle(one.reason)}</strong> {one.detail}
              </p>
            </div>
          </li>
        )}
      </For>
    </ul>
  );
}
