import { of } from "./plural.ts";

export const actions = { "subscriber.replay": "Sent again to one subscriber" };

export const words = {
  sendAgain: {
    open: "Send again …",
    title: "Send again",
    submit: (count: string) => `Send ${count} again`,
    toWhom: "To whom",
    all: "All subscribers",
    own: "The subscriber that did not get it",
    fixed: "An undelivered notification goes only to its own subscriber.",
    pending: "An event that is not sent yet can only go to all subscribers.",
    onlyUndelivered: "Only the undelivered notifications",
    kept: (days: string) => `Events expire ${of(days, "day")} after they were sent.`,
    expiredBefore: (at: string) =>
      `Events that were sent before ${at} may have expired. Expired events are not included.`,
    doneTwice:
      "If the handler has moved without a guard, its work is done twice, even with once().",
    former: {
      receipts: (name: string) => `${name} no longer has the handler, and has already handled:`,
      unfinished: (name: string) =>
        `${name} no longer has the handler. It has not finished these, but may have committed their rows:`,
      removed: (name: string) => `${name} was removed, and may have handled:`,
      unreadable: (name: string) =>
        `${name} has no handler now, and its inbox could not be read. It may have handled:`,
    },
    howToMove:
      "If that was the same work, leave those events out. See docs/procedures.md#if-a-handler-has-moved-without-these-steps.",
    consent: "Publish again what is already sent",
    consentFirst: "Tick the box to publish it again.",
    noPreview: "It is unknown who will get it.",
    byLastRun:
      "This follows each subscriber's last run. If you have changed its name since, it handles the event again.",
    nothing: "There is nothing to send.",
    chooseTypes: "Choose the types to send.",
    hadNoHandler: "No handler in its last run. Tick it if you have deployed one since.",
    noSubscriber: "No subscriber is expected to handle it.",
    needsHandler: "Check that the handler is deployed.",
    forecasts: {
      gets: "gets it",
      unchecked: "gets a copy; its receipts cannot be checked",
      handled: "skips it because it has a receipt",
      filtered: "does not take this type",
      no_handler:
        "gets it, and handles it only if a deploy has added the handler since its last run",
      unconfirmed: "does not get it; the subscription is not confirmed",
      no_queue:
        "no queue is known: send the event to all, or discard this if the subscriber was removed",
      erased: "content erased",
      no_notification: "no notification",
      pending: "not published yet, so it can only go to all",
      already_sent: "already sent",
      not_found: "expired or unknown",
      closed: "no longer undelivered",
    },
    notSent: "Not sent",
    /** In a job's results, where they differ from the forecast. */
    causes: {
      handled: "already handled",
      no_handler: "but skipped: no handler for this type",
      handler_unknown: "result unknown: it had no handler for this type when it last ran",
      event_expired: "the event has expired: do its work by hand, then discard it",
      access_denied: "the queue's policy must allow Todoke's API and sweeper",
      refused: "SQS refused it: check the queue's maximum message size",
    },
    done: "Sent. SNS accepted the notification.",
    stillPending: (error: string) =>
      `Publishing failed. The event stays pending, and the sweeper retries. ${error}`,
    to: (subscriber: string) => `To ${subscriber}`,
    skipped: "skipped",
  },
};
