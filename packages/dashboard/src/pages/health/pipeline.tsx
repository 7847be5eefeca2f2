import type { Overview } from "@todoke/operations/contract";
import { createMemo, Index, type JSX, Show } from "solid-js";
import { Icon } from "../../components/icon.tsx";
import { ProgressPill, progressTones } from "../../components/pill.tsx";
import { number, t } from "../../text/text.ts";
import {
  asUnknown,
  buildPipelineParts,
  hasProblem,
  type Mark,
  type Part,
} from "./pipeline-parts.ts";

/** With more subscribers than this, those without a problem are folded into one row. */
const SUBSCRIBER_ROWS = 3;

/** The path of an event from the consumer to each subscriber, and where events are stuck. */
export function Pipeline(props: { overview: Overview | undefined; isOld: boolean }): JSX.Element {
  const words = () => t().pipeline;
  const lastKnown = createMemo(() => buildPipelineParts(props.overview));
  // The page computes `isOld` every second.
  const isOld = createMemo(() => props.isOld);
  const parts = createMemo(() => (isOld() ? asUnknown(lastKnown()) : lastKnown()));
  const rowCount = createMemo(() => {
    const { subscribers } = lastKnown();
    const unfoldedCount = Math.max(SUBSCRIBER_ROWS - 1, subscribers.filter(hasProblem).length);
    // Folding one subscriber would save no room.
    return subscribers.length > unfoldedCount + 1 ? unfoldedCount : subscribers.length;
  });
  const folded = () => parts().subscribers.slice(rowCount());
  const hasNone = () => props.overview?.subscribers?.length === 0 && rowCount() === 0;
  return (
    <section class="pipeline" aria-label={words().title}>
      <ol class="parts">
        <Index each={parts().main}>{(part) => <PartItem part={part()} />}</Index>
      </ol>
      <ul class="branches" aria-label={t().subscribers.title}>
        <Index each={parts().subscribers.slice(0, rowCount())}>
          {(part) => <PartItem part={part()} />}
        </Index>
        <Show when={folded().length > 0}>
          <li class="branch-note">
            <details>
              <summary>{words().folded(number(folded().length))}</summary>
              <ul>
                <Index each={folded()}>{(part) => <PartItem part={part()} />}</Index>
              </ul>
            </details>
          </li>
        </Show>
        <Show when={parts().others.count > 0}>
          <li class="branch-note">
            <a href="/subscribers">
              {words().others(number(parts().others.count))} <MarkText mark={parts().others.mark} />
            </a>
          </li>
        </Show>
        <Show when={props.overview?.subscribers === undefined || hasNone()}>
          <li class="branch-note">
            <a href="/subscribers">{hasNone() ? words().noSubscribers : words().notKnown}</a>
          </li>
        </Show>
      </ul>
    </section>
  );
}

function PartItem(props: { part: Part }): JSX.Element {
  const state = () => props.part.state;
  return (
    <li
      class={`part part-${state()} tone-${progressTones[state()]}`}
      classList={{ "part-stuck": props.part.isStuck }}
    >
      <a href={props.part.href}>
        <span class="part-name">
          <Icon name={props.part.icon} />
          <span>{props.part.name}</span>
        </span>{" "}
        <ProgressPill state={state()} />{" "}
        <span class="part-figures">
          <span class="part-waiting">{props.part.waiting}</span> <span>{props.part.arriving}</span>{" "}
          <span>{props.part.rate}</span> <span>{props.part.givenUp}</span>{" "}
          <MarkText mark={props.part.mark} />
        </span>{" "}
        <Show when={props.part.isStuck}>
          <strong class="part-flag">{t().pipeline.stuck}</strong>
        </Show>
      </a>
      <Show when={props.part.retrying}>
        {(retrying) => (
          <div class="part-retrying">
            <a href={retrying().href}>{retrying().text}</a>
          </div>
        )}
      </Show>
    </li>
  );
}

const markLooks = {
  critical: { tone: "bad", icon: "stop" },
  warning: { tone: "warn", icon: "warning" },
  info: { tone: "calm", icon: "info" },
} as const;

function MarkText(props: { mark: Mark | undefined }): JSX.Element {
  return (
    <Show when={props.mark}>
      {(mark) => (
        <span class={`part-mark tone-${markLooks[mark().severity].tone}`}>
          <Icon name={markLooks[mark().severity].icon} size={13} />
          {t().pipeline.marks[mark().kind]}
        </span>
      )}
    </Show>
  );
}
