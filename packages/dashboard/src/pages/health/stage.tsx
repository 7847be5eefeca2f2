import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { Icon } from "../../components/icon.tsx";
import { ProgressPill, progressTones } from "../../components/pill.tsx";
import { type Health, type Mark, markLooks } from "../../rows/health.ts";
import { t, type Words } from "../../text/text.ts";

/** One box of the pipeline. Its children stand below its total. */
export function Stage(props: {
  name: keyof Words["pipeline"]["stages"];
  /** The AWS service. The transaction has none, because it can be in DynamoDB or in Postgres. */
  service?: string;
  /** The page with its details. */
  href?: string;
  health: Health;
  total: JSX.Element;
  states: JSX.Element;
  children: JSX.Element;
}): JSX.Element {
  const name = () => t().pipeline.stages[props.name];
  return (
    <li
      class={[
        `panel stage tone-${progressTones[props.health.state]}`,
        { "stage-stuck": props.health.isStuck },
      ]}
    >
      <div class="stage-head">
        <Icon name={props.name} />
        <h2>
          <Show when={props.href} fallback={name()}>
            <a href={props.href}>{name()}</a>
          </Show>
        </h2>
        <Show when={props.service}>
          <small>{props.service}</small>
        </Show>
        <ProgressPill state={props.health.state} />
        <Show when={props.health.isStuck}>
          <strong class="stage-flag">{t().pipeline.stuck}</strong>
        </Show>
      </div>
      <p class="stage-total">{props.total}</p>
      <div class="stage-details">{props.children}</div>
      <div class="stage-states">{props.states}</div>
    </li>
  );
}

export const formatMark = ({ kind }: Mark): string =>
  kind === "undelivered" ? t().common.states.undelivered : t().pipeline.marks[kind];

export function MarkText(props: { mark: Mark | undefined }): JSX.Element {
  return (
    <Show when={props.mark}>
      {(mark) => (
        <span class={`stage-mark tone-${markLooks[mark().severity].tone}`}>
          <Icon name={markLooks[mark().severity].icon} size={13} />
          {formatMark(mark())}
        </span>
      )}
    </Show>
  );
}
