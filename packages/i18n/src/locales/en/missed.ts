import type { MissedCheck } from "@todoke/operations/contract";

/** The limits of the check, as text. */
type Limits = Readonly<Record<"delay" | "most", string>>;

const states = ({ delay, most }: Limits): Readonly<Record<MissedCheck["state"], string>> => ({
  checked: "",
  starting: `The check begins when events are ${delay} old.`,
  pending: "The check waits for an event that is not sent yet, and then continues.",
  queue: "The check waits for a notification that may still be in a queue, and then continues.",
  behind: "The check is behind, and skips nothing. If this lasts, see the last runs under Sweeper.",
  too_many: `The check has stopped at ${most} open ones. Send them again or discard them, and it continues.`,
  failed:
    "The last check failed, and is retried. If this lasts, search the sweeper's log for `receipts not checked`.",
  own_filter: "Its subscription has a filter of its own. To have it checked, use only `types`.",
  filter_denied: "Allow `sns:GetSubscriptionAttributes` in the sweeper's role.",
  not_run: "The check begins when it has finished a notification with `createSubscriber`.",
  several_names: "Its function has several subscribers, or its `name` has changed.",
  other_inbox: "To have it checked, use the inbox that `subscribe` has made for it.",
  external: "It was not made with this component's `subscribe`.",
});

const guess =
  "Todoke only guesses that these events were wanted. If so, use Send again. If you meant to skip them, or another subscriber has done the work, use Discard.";

export const words = {
  missed: {
    checkedTo: (at: string) => `Checked for missed notifications up to ${at}. `,
    notYet: "Not checked for missed notifications yet. ",
    notChecked: "Not checked for missed notifications. ",
    states,
    how: (delay: string) =>
      `The check for missed notifications follows ${delay} behind, or more while no events arrive. It covers only this component's events.`,
    cases: {
      handler_late: {
        title: "Missed before its handler came",
        means:
          "The handler was deployed after the first events of this type. The count can grow for half an hour.",
        action: guess,
      },
      handler_back: {
        title: "Missed while its handler was off",
        means:
          "The subscriber did not take this type for a while, and then took it again. The count can grow for half an hour.",
        action: guess,
      },
      missed_again: {
        title: "Sent again, and still not handled",
        means: "After Send again, the subscriber still has no receipt.",
        action:
          "Fix the cause first: check that the handler is deployed, and that nothing else empties the queue. Then use Send again.",
      },
      rerun_missed: {
        title: "Repeat handler did not finish",
        means: "Repeat handler has removed the receipt, and the subscriber has no new one.",
        action:
          "Check that the handler is deployed, and that nothing else empties the queue. Then use Send again. Discard does not restore the receipt, so sending the event later repeats the work.",
      },
      rerun_expired: {
        title: "Repeat handler did not finish, and the event has expired",
        means:
          "Repeat handler has removed the receipt, and the subscriber has no new one. The event has expired, so it cannot be sent.",
        action: "Do the handler's work by hand, then use Discard.",
      },
    },
    recordedAt: (at: string) => `Event recorded at ${at}`,
    found: "Found",
    foundAt: (at: string) => `Found at ${at}`,
    lastFound: (when: string) => `Last found: ${when}`,
    inTimeline: "It was missed earlier, and found at this time. ",
  },
};
