import { of } from "./plural.ts";

export const words = {
  sandbox: {
    notHere: "This stage has no sandbox",
    notHereBody:
      "Only the local system has a sandbox. Run npm start, or npx todoke start in your app.",
    outOfRange: (max: string) => `A whole number from 1 to ${max}`,
    recovery: {
      button: "Simulate a stuck notification",
      what: "Demo: SNS refuses one notification, and the sweeper republishes it.",
      republishes:
        "Demo: the newest event becomes pending again, and the sweeper republishes it. Subscribers without receipts can get a copy.",
      noTtl: "No TTL",
      steps: {
        refused: {
          title: "SNS refuses",
          text: "The event and its business rows are recorded, but its notification does not go out.",
        },
        pending: {
          title: "The row stays pending",
          text: "It has no TTL, so DynamoDB cannot delete it before it is sent.",
        },
        swept: {
          title: "The sweeper republishes it",
          text: "This scheduled function republishes overdue events, and only then sets their TTL.",
        },
      },
      moving: "The clock advances until it is due …",
      notSent: "The sweeper has not sent it.",
      obstacles: {
        faults: "Clear all faults first.",
        no_event: "Send one event with a notification first.",
        sweeper_paused: "Resume the sweeper first.",
        consumer_paused: "Resume the consumer first.",
        not_recorded: "The consumer recorded no event.",
        busy: "A function is still running.",
      },
    },
    stop: {
      button: "Create a stopped event",
      done: (id: string) => `${id} is stopped, as if publishing had failed 10 times.`,
    },
    send: {
      title: "Send events",
      count: "How many",
      duplicates: "Sent twice",
      duplicatesHint: "Simulates a producer's retry. Each event is still recorded once.",
      malformed: "Malformed",
      malformedHint: "Truncated, of an unknown type, or without an id. They become dead letters.",
      submit: (events: string) => `Send ${of(events, "event")}`,
      done: (messages: string, duplicates: string, malformed: string) =>
        `${of(messages, "message")} in the queue: ${duplicates} twice, ${malformed} malformed.`,
      demo: "Send demo events continuously",
      demoHint: "About two a second, some of them twice.",
    },
    own: {
      title: "Send your own",
      label: "Messages",
      hint: "One JSON message, or one on each line, as your producer sends them. Invalid events become dead letters.",
      none: "Type or paste a message first",
      submit: (messages: string) => `Send ${of(messages, "message")}`,
      done: (messages: string) => `${of(messages, "message")} in the queue.`,
    },
    faults: {
      title: "Faults",
      clearAll: "Clear all faults",
      sns_refuses: "SNS refuses everything",
      sns_refusesHint: "Recorded events stay pending until you clear this fault.",
      dynamodb_refuses: "DynamoDB refuses every transaction",
      dynamodb_refusesHint: "No event is recorded. SQS redelivers the messages.",
      failing_subscriber: "Failing subscriber",
      failing_subscriberHint:
        "Its new notifications are retried, and are undelivered within a minute.",
      crash_share: "Crashes",
      crash_shareHint: (killed: string) =>
        `Kills the consumer after recording, and subscribers at any step. ${of(killed, "process", "processes")} killed so far.`,
      ofBatches: (share: string) => `${share} of the batches`,
      slow_publish_ms: "Slow SNS",
      slow_publish_msHint: "Adds this delay to each publish call.",
      conflict_share: "Transaction conflicts",
      conflict_shareHint: "DynamoDB cancels the transaction with a conflict. The consumer retries.",
      ofTransactions: (share: string) => `${share} of the transactions`,
    },
    clock: {
      title: "Clock",
      ahead: (by: string) => `${by} ahead of this machine`,
      addMinutes: "+ 2 minutes",
      addDays: (days: string) => `+ ${of(days, "day")}`,
      days: "Days",
      jump: "Jump, as in an outage",
      jumpHint: "Nothing runs on the way. The timers that were due are sent together at the end.",
      hint: "The clock stops at each timer on the way, until its work is done. Inbox rows of sent events expire after 30 days by default. Their receipts stay.",
      done: (rows: string) => `The clock was advanced; ${of(rows, "expired row")} deleted.`,
    },
    reset: {
      title: "Reset the system",
      button: "Reset …",
      body: "Deletes all events, messages and activity, clears all faults and resets the clock.",
      consent: "Yes, delete everything",
      submit: "Reset",
      done: "The system is empty again.",
    },
  },
};
