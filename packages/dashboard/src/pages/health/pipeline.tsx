import type { Overview } from "@todoke/api/contract";
import { createMemo, Index, type JSX, Show } from "solid-js";
import { Icon } from "../../elements/icon.tsx";
import { ProgressPill, progressTones } from "../../elements/pill.tsx";
import { number, t } from "../../text/text.ts";
import { asUnknown, hasProblem, type Mark, type Stage, stagesOf } from "./pipeline-stages.ts";

/** With more subscribers than this, those without a problem are folded into one row. */
const SUBSCRIBER_ROWS = 3;

/** The way of an event from the queue to each subscriber, and where events are stuck. */
export function Pipeline(props: { overview: Overview | undefined; isOld: boolean }): JSX.Element {
  const words = () => t().pipeline;
  const lastKnown = createMemo(() => stagesOf(props.overview));
  // The page computes `isOld` every second.
  const isOld = createMemo(() => props.isOld);
  const stages = createMemo(() => (isOld() ? asUnknown(lastKnown()) : lastKnown()));
  const rows = createMemo(() => {
    const { subscribers } = lastKnown();
    const rows = Math.max(SUBSCRIBER_ROWS - 1, subscribers.filter(hasProblem).length);
    // Folding one subscriber would save no room.
    return subscribers.length > rows + 1 ? rows : subscribers.length;
  });
  const folded = () => stages().subscribers.slice(rows());
  const foldedStates = () =>
    (["unknown", "flowing", "idle"] as const)
      .flatMap((state) => {
        const { length } = folded().filter((stage) => stage.state === state);
        return length > 0 ? words().inState(number(length), words().states[state]) : [];
      })
      .join(" · ");
  const hasNone = () => props.overview?.subscribers?.length === 0 && rows() === 0;
  return (
    <section class="pipeline" aria-label={words().title}>
      <ol class="stages">
        <Index each={stages().main}>{(stage) => <StageItem stage={stage()} />}</Index>
      </ol>
      <ul class="branches" aria-label={t().subscribers.title}>
        <Index each={stages().subscribers.slice(0, rows())}>
          {(stage) => <StageItem stage={stage()} />}
        </Index>
        <Show when={folded().length > 0}>
          <li class="branch-note">
            <details>
              <summary>
                {words().folded(number(folded().length))}{" "}
                <span class="quiet">{foldedStates()}</span>
              </summary>
              <ul>
                <Index each={folded()}>{(stage) => <StageItem stage={stage()} />}</Index>
              </ul>
            </details>
          </li>
        </Show>
        <Show when={stages().others.count > 0}>
          <li class="branch-note">
            <a href="/subscribers">
              {words().others(number(stages().others.count))}{" "}
              <MarkText mark={stages().others.mark} />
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

function StageItem(props: { stage: Stage }): JSX.Element {
  const state = () => props.stage.state;
  return (
    <li
      class={`stage stage-${state()} tone-${progressTones[state()]}`}
      classList={{ "stage-stuck": props.stage.isStuck }}
    >
      <a href={props.stage.href}>
        <span class="stage-name">
          <Icon name={props.stage.icon} />
          <span>{props.stage.name}</span>
        </span>{" "}
        <ProgressPill state={state()} />{" "}
        <span class="stage-figures">
          <span class="stage-waiting">{props.stage.waiting}</span>{" "}
          <span>{props.stage.inFlight}</span> <span>{props.stage.rate}</span>{" "}
          <MarkText mark={props.stage.mark} />
        </span>{" "}
        <Show when={props.stage.isStuck}>
          <strong class="stage-flag">{t().pipeline.stuck}</strong>
        </Show>
      </a>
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
        <span class={`stage-mark tone-${markLooks[mark().severity].tone}`}>
          <Icon name={markLooks[mark().severity].icon} size={13} />
          {t().pipeline.marks[mark().kind]}
        </span>
      )}
    </Show>
  );
}
