// The sweeper's tasks that keep failing.

import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/** AWS's names of a refused permission. */
const DENIED = /AccessDenied|Authorization/;

export const taskCards = {
  task_failing({ cause, format, buttons, sinceNote, latest }: CardFacts): Wording {
    const { reason: name = "", error = "" } = cause;
    const words = format.t().sweeper.tasks;
    const effects: Readonly<Record<string, string>> = words.effects;
    return {
      title: words.title(name),
      effect: effects[name] ?? "",
      advice: DENIED.test(error) ? words.denied : words.advice,
      ...(name === "jobs" && { afterwards: words.checkJobs }),
      notes: [sinceNote, latest],
      sinceNote,
      button: buttons.sweeper,
    };
  },
};
