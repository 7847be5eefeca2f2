import type { Cause } from "@todoke/operations/contract";

/** `unknown`: it can be either, or a later version has stored the warning. */
const effects = { lost: "lost", doubled: "doubled", unknown: "lost or doubled" };
export type Effect = keyof typeof effects;

/** Labels in Activity, by the action of the audit row. */
export const actions = { "lost_work.mark_fixed": "Marked lost work as fixed" };

export const words = {
  lostWork: {
    title: (name: string, type: string, effect: Effect) =>
      `${name} has ${effects[effect]} work${type && ` for ${type}`}`,
    warning: ({ warning = "" }: Cause): string => warning,
    advice: "Fix the code, correct the affected events, and mark this as fixed. ",
    renamed: "Then mark this as fixed. ",
    handlerRemoved:
      "If the handler has moved without guards, use Send again for only the skipped events, and choose the new subscriber. Otherwise deploy the handler again, with its guard if it had one, and use Send again. ",
    list: "The list has the events from the first warning to the last, and may also hold healthy ones. ",
    exactList: "All events with this warning are known, and only those are listed. ",
    fixFirst:
      "Deploy the fix first. Then select the events that are not repaired yet. A repaired event stays in this list, and its page shows the repair.",
    selectAll: "Select all",
    inexact: "Not all of its ids are stored. Show the events of that time.",
    closed: "This problem is no longer open",
    showAll: "This list lacks some of that time. Show all of it.",
    lastSeen: (at: string) => `It was last seen at ${at}. `,
    stays: (at: string) => `Shown until ${at}`,
    returned: "It has come back after it was marked as fixed. ",
    hasMarked: (at: string) =>
      `The count and the list still include what was marked, up to ${at}. `,
    mayRemain: "Todoke cannot tell whether the code and the rows have been corrected.",
    firstEvent: (id: string) => `First event: ${id}`,
    affected: (effect: Effect) => `This event has a warning of ${effects[effect]} work`,
    mayBeAffected: (effect: Effect) => `Work for this event may be ${effects[effect]}`,
    marked: "Marked as fixed: ",
    upTo: (at: string) => `up to ${at}`,
    mark: {
      open: "Mark as fixed …",
      title: "Mark this lost work as fixed",
      submit: "Mark as fixed",
      placeholder: "The fix is deployed, and the missing rows are written",
      body: (at: string) =>
        `This closes the warnings up to ${at}. It repairs nothing, and removes the link to the events, so repair them first. A later warning opens the problem again, with a new alert.`,
      done: "It is marked as fixed.",
      stillOpen: "There is a later warning, so the problem stays open.",
    },
  },
};
