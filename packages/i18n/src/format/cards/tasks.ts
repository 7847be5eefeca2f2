// The overview's cards for the sweeper's tasks: one that keeps failing, and timers that wait.

import type { Cause } from "@todoke/operations/contract";
import type { Format } from "../format.ts";
import type { Card, Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/** AWS's names of a refused permission. */
const DENIED = /AccessDenied|Authorization/;

/** Takes no overview, because the task that reads the overview can fail too. */
export function buildTaskCard(cause: Cause, { t, moment, relative }: Format): Card {
  const { reason: name = "", error = "", since = "", failed_at = "" } = cause;
  const { cards, buttons } = t().overview;
  const words = t().sweeper.tasks;
  const effects: Readonly<Record<string, string>> = words.effects;
  const sinceNote = cards.since(moment(since));
  return {
    cause,
    title: words.title(name),
    effect: effects[name] ?? "",
    error: error === "Error" ? undefined : error,
    errorHint: undefined,
    advice: DENIED.test(error) ? words.denied : words.advice,
    ...(name === "jobs" && { afterwards: words.checkJobs }),
    notes: [sinceNote, cards.latest(relative(failed_at, 1))],
    sinceNote,
    button: buttons.sweeper,
    href: "/sweeper",
  };
}

export const taskCards = {
  task_failing: ({ cause, format }: CardFacts): Card => buildTaskCard(cause, format),

  timers_waiting({ overview, format, buttons, since }: CardFacts): Wording {
    const { reason = "unknown" } = overview.sweeper.timers_waiting ?? {};
    const words = format.t().timers.waiting;
    return {
      title: words.title,
      effect: words.since(since),
      advice: words.reasons[reason],
      button: buttons.sweeper,
    };
  },
};
