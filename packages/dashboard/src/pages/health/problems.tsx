import { causeTable } from "@todoke/api/contract/causes";
import { Index, type JSX, Show } from "solid-js";
import { Icon } from "../../elements/icon.tsx";
import { Finding } from "../../elements/panel.tsx";
import { WithCode } from "../../rows/dead-letter-table.tsx";
import type { Card } from "../../sentences/cards.ts";
import { overview } from "../../state/session.ts";
import { t } from "../../text/text.ts";
import { ConsumerSwitch } from "./consumer-switch.tsx";

export const severityTones = { critical: "bad", warning: "warn", info: "calm" } as const;

export const needsAction = ({ cause }: Card): boolean => cause.severity !== "info";

/** Events wait on purpose, and still have time. */
export const isWait = ({ code, severity }: Card["cause"]): boolean =>
  causeTable[code].isWait === true && severity === "info";

/** One card for each problem. Only the most urgent one has a filled button. */
export function Problems(props: { cards: readonly Card[] }): JSX.Element {
  return (
    <ul class="panel findings problems" aria-label={t().overview.problems}>
      <Index each={props.cards}>
        {(card, index) => (
          <CardItem card={card()} look={index === 0 && needsAction(card()) ? "main" : "plain"} />
        )}
      </Index>
    </ul>
  );
}

function standingOf(cause: Card["cause"]): string {
  const { code, severity, error } = cause;
  const words = t().overview;
  if (isWait(cause)) return words.waiting;
  // An error of the app may never pass, however often it is retried.
  const isRetried = severity === "info" && error !== undefined && code !== "not_announcing";
  return isRetried ? words.retrying : words.severity[severity];
}

function CardItem(props: { card: Card; look: "main" | "plain" }): JSX.Element {
  const cause = () => props.card.cause;
  const canResume = () =>
    cause().code === "consumer_paused" && /^paus/.test(overview.data?.consumer?.state ?? "");
  const notes = () => props.card.notes.filter(Boolean).join(" · ");
  return (
    <Finding
      tone={severityTones[cause().severity]}
      standing={standingOf(cause())}
      title={props.card.title}
      action={
        <Show when={!canResume()} fallback={<ConsumerSwitch action="resume" look={props.look} />}>
          <Show when={props.card.button}>
            <a class={`button button-${props.look}`} href={props.card.href}>
              {props.card.button}
              <Icon name="next" size={14} />
            </a>
          </Show>
        </Show>
      }
    >
      <Show when={props.card.error}>
        <code class="cause-error">{props.card.error}</code>
      </Show>
      <p>{props.card.effect}</p>
      <p class="remedy">
        <WithCode text={props.card.advice} />
      </p>
      <Show when={notes()}>
        <p class="quiet small">{notes()}</p>
      </Show>
    </Finding>
  );
}
