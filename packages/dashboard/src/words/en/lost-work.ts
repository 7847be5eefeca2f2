import type { Cause } from "@todoke/api/contract";

/** Labels in Activity, by the action of the audit row. */
export const actions = { "lost_work.mark_fixed": "Marked lost work as fixed" };

export const words = {
  lostWork: {
    title: (name: string, type: string) =>
      `${name} has lost or doubled work${type && ` for ${type}`}`,
    warning: ({ warning = "" }: Cause): string => warning,
    advice: "Fix the code, correct the affected events, and mark this as fixed. ",
    renamed: "Then mark this as fixed. ",
    handlerRemoved:
      "Deploy the handler again only if no other subscriber has taken over its work, and then use Send again. If it has moved, replay only the skipped events to the new subscriber. ",
    list: "The list has the events from the first warning to the last, and may also hold healthy ones. ",
    showAll: "This list lacks some of that time. Show all of it.",
    lastSeen: (at: string) => `It was last seen at ${at}. `,
    stays: (at: string) => `Shown until ${at}`,
    returned: "It has come back after it was marked as fixed. ",
    hasMarked: (at: string) =>
      `The count and the list still include what was marked, up to ${at}. `,
    mayRemain: "Todoke cannot tell whether the code and the rows have been corrected.",
    firstEvent: (id: string) => `First event: ${id}`,
    affected: "This event has a warning of lost or doubled work",
    mayBeAffected: "Work for this event may be lost or doubled",
    marked: "Marked as fixed: ",
    upTo: (at: string) => `up to ${at}`,
    mark: {
      open: "Mark as fixed …",
      title: "Mark this lost work as fixed",
      submit: "Mark as fixed",
      placeholder: "The fix is deployed, and the missing rows are written",
      body: (at: string) =>
        `This closes the warnings up to ${at}. It changes no rows, so correct them first. A later warning opens the problem again, with a new alert.`,
      done: "It is marked as fixed.",
      stillOpen: "There is a later warning, so the problem stays open.",
    },
  },
};
