import { of } from "./plural.ts";

export const actions = {
  "event.erase": "Erased an event's content",
  "dead_letters.erase": "Erased a dead letter's content",
  "undelivered.erase": "Erased an undelivered notification's content",
  "note.erase": "Erased a reason, an error or a guessed id",
  "remembered.erase": "Erased a subscriber's stored result",
  "refusal.erase": "Erased a subscriber's stored refusal",
  "timer.erase": "Erased one of an event's timers",
};

export const words = {
  erase: {
    title: "Personal data",
    find: "Find stored content",
    value: "Value",
    valueHint: "An email address, a name, a customer number or an event id. It is not logged.",
    start: "Find",
    searches: {
      running: "Searching…",
      paused: "The search is not complete.",
      done: "Search complete.",
    },
    nothing: "The value was not found in this component",
    hits: "Found",
    kinds: {
      event: "Event",
      dead_letter: "Dead letter",
      undelivered: "Undelivered notification",
      note: "Reason, error or guessed id",
      remembered: "Subscriber's stored result",
      refusal: "Subscriber's stored refusal",
      timer: "Timer",
    },
    states: {
      finished: "Finished",
      unfinished: "Not finished",
      queued: "Being redriven: search again later",
      erased: "Erased",
    },
    storedAgain:
      "Its message may still be in SQS. The next attempt then stores this text again, so search again when the event is finished.",
    inEventId: "The event id holds the value. The id cannot be erased.",
    selectFinished: (count: string) => `Select ${count} finished`,
    selectFirst: "Select what to erase.",
    submit: (count: string) => `Erase ${of(count, "item")}`,
    warning:
      "This cannot be undone. Erased items can no longer be sent again, redriven or restored. Activity keeps your reason, so do not put personal data in it.",
    consent: (count: string) => `Also give up ${of(count, "unfinished item")}`,
    consentHint:
      "A pending notification is never published. A timer never fires. An open dead letter is never processed. A subscriber that needs its stored result or refusal fails, and you must finish its work by hand.",
    consentFirst: "Confirm that you give up the unfinished items.",
    reasonExample: "Erasure request 1042",
    done: (count: string) => `Erased ${of(count, "item")}.`,
    already: (count: string) => `Already erased, perhaps by an earlier attempt: ${count}.`,
    gone: (count: string) =>
      `Not erased: ${count}, no longer stored. A timer that is gone has fired, so check the list for its event.`,
    mayHaveMore: "A request without an answer may have erased items.",
    notYet: (count: string) => `Still to erase: ${count}.`,
    changed: (count: string) => `Not erased: ${count}, changed since the search. Check the list.`,
    erasedAt: (time: string) => `The content was erased (${time}).`,
    otherComponents:
      "This search covers only one Todoke component. If your app has others, search in their dashboards too.",
    remainsTitle: "What remains",
    remains:
      "Event ids, hashes, your own tables, Postgres, messages in queues, backups, logs, and what subscribers have received. A resent event is still a duplicate. See docs/personal-data.md.",
  },
};
