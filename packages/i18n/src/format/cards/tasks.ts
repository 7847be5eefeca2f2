// The overview's cards for the sweeper's tasks: one that keeps failing, and timers that wait or
// are broken.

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

function describeBrokenTimers(cause: Cause, { t, number, moment }: Format): Wording {
  const { reason = "", count = 0, deadline = "", event_types: [type = ""] = [] } = cause;
  const words = t().timers.broken;
  const common = {
    effect: words.effect(number(count), moment(deadline)),
    button: t().timers.title,
    href: `/sweeper?${new URLSearchParams({ type })}`,
  };
  if (reason === "ignored_by_name")
    return { ...common, title: words.ignored(type), advice: words.named };
  if (reason === "ignored")
    return {
      ...common,
      title: words.ignored(type),
      advice: words.handle,
      afterwards: words.lost,
    };
  return {
    ...common,
    title: words.refused(type),
    advice: words.accept,
    errorHint: cause.error === undefined ? words.errorHint : undefined,
  };
}

export const taskCards = {
  timers_broken: ({ cause, overview, format, lastDeploy }: CardFacts): Wording => ({
    ...describeBrokenTimers(cause, format),
    ...((cause.failed_at ?? "") < (overview.deployed_at ?? "") && {
      advice: format.t().timers.broken.redeployed,
    }),
    notes: [cause.reason, lastDeploy],
  }),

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
