// The look of each state of an event or a timer. Lists, counts, timelines and charts all take it
// from here.
import type { JSX } from "@solidjs/web";
import { t } from "../text/text.ts";
import { Pill, type Tone } from "./pill.tsx";

/**
 * Blue (`calm`) is on its way, amber (`warn`) is late or has failed, and red (`held`) is a
 * notification that no subscriber gets until an operator acts. The names are in `common.states`.
 */
export const stateTones = {
  retrying: "calm",
  dead_letter: "warn",
  discarded: "idle",
  duplicate: "plain",
  superseded: "idle",
  recorded: "plain",
  pending: "calm",
  stale: "warn",
  parked: "held",
  sent: "good",
  no_notification: "plain",
  undelivered: "warn",
  expired: "idle",
  scheduled: "calm",
  late: "warn",
  fired: "good",
  erased: "idle",
} as const satisfies Record<string, Tone>;

export type State = keyof typeof stateTones;

/** The name of a state beside a count, where a noun is plural. */
export function formatCountName(state: State): string {
  const { states, plurals } = t().common;
  return { ...states, ...plurals }[state];
}

/** @param props.children a text in place of the state's name, such as "Undelivered to Mail" */
export function StatePill(props: { state: State; children?: string }): JSX.Element {
  return (
    <Pill tone={stateTones[props.state]}>{props.children ?? t().common.states[props.state]}</Pill>
  );
}
