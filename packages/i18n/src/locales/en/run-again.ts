import type { RerunSkip } from "@todoke/operations/contract";

export const actions = { "subscriber.rerun": "Repeated a handler" };

const skips: Readonly<Record<RerunSkip | "pending", string>> = {
  used_once: "the handler has called once()",
  used_remember: "the handler has called remember()",
  steps_unknown:
    "the handler may have called once() or remember(), in an attempt that crashed, timed out or ran with an older Todoke",
  not_handled: "not handled by this subscriber",
  handled_later: "handled after the selection was made",
  not_confirmed: "changed after the selection was made",
  handler_gone: "the subscriber had no handler for this type when it last ran",
  receipts_unknown:
    "its receipts cannot be checked, because the function has several subscribers, uses another inbox or has not run yet",
  pending: "not published yet",
};

export const words = {
  runAgain: {
    open: "Repeat handler …",
    title: "Repeat handler",
    submit: (count: string) => `Repeat ${count}`,
    subscriber: "Subscriber",
    choose: "Choose a subscriber",
    repeats:
      "The whole handler runs again. Emails and other calls are repeated. So are writes with your app's own client.",
    sameKey:
      "The idempotency key stays the same, so a service that has seen it may ignore the call.",
    wrongRows:
      "If the handler has called once() or remember() for an event, it is not run again. Wrong rows need a correcting event. See docs/procedures.md#repair-after-a-bug.",
    noPreview: "It is unknown what would run.",
    nothing: "There is nothing to repeat.",
    chooseTypes: "Choose the types to repeat.",
    runs: "Runs again",
    ranBefore: (count: string) =>
      `An earlier job has already run ${count} of the selected events again. This job repeats that work.`,
    notRun: (why: string) => `Not run: ${why}`,
    skips,
    queued: "queued to run again",
    instead: "Did a handler succeed without doing its work? An admin can repeat it.",
    whyNot: (names: string) => `Why is Repeat handler not offered for ${names}?`,
    starts: (count: number) => `Started ${count} times, including Repeat handler`,
  },
};
