// How far a subscriber is checked for missed notifications, in words.
import type { MissedCheck } from "@todoke/operations/contract";
import type { Format } from "./format.ts";

type States = readonly MissedCheck["state"][];

/** The page imports only types from the server. A test keeps these equal to core's limits. */
const LIMITS = { missedAfterSeconds: 1_200, maxOpenMissed: 10_000 };

const NOT_CHECKED: States = [
  "own_filter",
  "filter_denied",
  "several_names",
  "other_inbox",
  "external",
];
const NEED_ACTION: States = ["behind", "too_many", "failed", "filter_denied"];

export const needsAction = ({ state }: MissedCheck): boolean => NEED_ACTION.includes(state);

/** The text marks code with backticks. */
export function describeMissedCheck(
  { state, checked_to }: MissedCheck,
  { t, moment, longDuration, number }: Format,
): string {
  const words = t().missed;
  const delay = longDuration(LIMITS.missedAfterSeconds);
  const why = words.states({ delay, most: number(LIMITS.maxOpenMissed) })[state];
  if (NOT_CHECKED.includes(state)) return words.notChecked + why;
  return (checked_to ? words.checkedTo(moment(checked_to)) : words.notYet) + why;
}

/** Why a healthy check is never up to date. */
export const explainMissedCheck = ({ t, longDuration }: Format): string =>
  t().missed.how(longDuration(LIMITS.missedAfterSeconds));
