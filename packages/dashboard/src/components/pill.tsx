import type { JSX } from "@solidjs/web";
import type { Progress } from "@todoke/operations/contract";
import { t } from "../text/text.ts";

/** Each tone has its own shape, so that it can be recognised without colour. */
const shapes = {
  calm: "M7 1.8a5.2 5.2 0 1 0 0 10.4A5.2 5.2 0 0 0 7 1.8z",
  warn: "M7 1.6 12.9 12H1.1zM7 5.6v2.6M7 10v.1",
  bad: "M4.6 1.8h4.8l2.8 2.8v4.8l-2.8 2.8H4.6L1.8 9.4V4.6zM7 4.4V7M7 9.4v.1",
  good: "m2.2 7.4 3.2 3.2 6.4-7",
  plain: "M7 5.4a1.6 1.6 0 1 0 0 3.2 1.6 1.6 0 0 0 0-3.2z",
  idle: "M3 7h8",
  unknown: "M4.6 4.6a2.4 2.4 0 1 1 3.6 2.1C7.4 7.2 7 7.6 7 8.6M7 11.5v.1",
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

export const progressTones = {
  idle: "idle",
  flowing: "good",
  recovering: "calm",
  givingUp: "warn",
  behind: "warn",
  stalled: "bad",
  critical: "bad",
  unknown: "unknown",
  /** Only the queue. */
  backlog: "warn",
  /** Only the consumer. */
  paused: "warn",
  notRunning: "warn",
  /** Only subscribers. `missing`: the subscription is gone. */
  missing: "bad",
  unmonitored: "idle",
} as const;

export type ShownState = keyof typeof progressTones;

export function toShownState({ state, giving_up, recovering }: Progress): ShownState {
  if (recovering) return "recovering";
  return giving_up ? "givingUp" : state;
}

/** The state of a stage of the pipeline, or of a subscriber. */
export function ProgressPill(props: { state: ShownState }): JSX.Element {
  return <Pill tone={progressTones[props.state]}>{t().pipeline.states[props.state]}</Pill>;
}
