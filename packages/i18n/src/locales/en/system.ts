import { of } from "./plural.ts";

const facts: Readonly<Record<string, string>> = {
  confirmed: "Confirmed",
  awaiting_confirmation: "Awaiting confirmation",
  state: "State",
  missed_runs: "Missed runs",
  failing_tasks: "Failing tasks",
  interval_seconds: "Every",
  examined: "Rows checked",
  with_ttl: "With a TTL",
  ahead_seconds: "Ahead by",
};

const values: Readonly<Record<string, string>> = {
  on_schedule: "on schedule",
  late: "late",
  failing: "failing",
  paused: "paused",
  never_ran: "has not run yet",
};

/** Labels in Activity, by the action of the audit row. */
export const actions = {
  "consumer.pause": "Paused the consumer",
  "consumer.resume": "Resumed the consumer",
};

export const words = {
  consumer: {
    deployed: "Deployed",
    states: {
      running: "The consumer is enabled",
      pausing: "The consumer is being paused",
      paused: "The consumer is paused",
      resuming: "The consumer is being resumed",
    },
    pause: {
      title: "Pause the consumer",
      submit: "Pause",
      placeholder: "The last deploy writes wrong totals",
      body: "Lambda stops delivering messages, which can take about a minute. They wait in the queue, and timers wait until the consumer has caught up. A deploy keeps the pause, unless it switches to another queue.",
      done: "The pause was requested.",
    },
    resume: {
      title: "Resume the consumer",
      submit: "Resume",
      placeholder: "The fix is deployed",
      body: "The code that is deployed now processes all waiting messages.",
      moved: (count: string) =>
        `The pause was long, so the sweeper has moved ${of(count, "message")} to dead letters. Redrive the group “Paused too long” as soon as the consumer runs. Until then, timers wait, and newer events overtake these, even on a FIFO queue.`,
      done: "Resuming was requested.",
    },
  },
  subscribers: {
    title: "Subscribers",
    none: "The topic has no subscribers.",
    unconfirmed: "Not confirmed",
    since: "Stalled since",
    arriving: "New",
    finished: "Done",
    perMinute: (count: string) => `${count}/min`,
    stalled: "Notifications wait in its queue, and it finishes none. Check its log.",
    missing: "Its subscription is gone, so it gets no new notifications.",
    noFigures: "The figures of its queue are missing or old, so its state is not known.",
    notOwn: "It was not made with subscribe(), so its progress is not known.",
    notes: {
      never_published: (type: string) => `It has a handler for ${type}, which is never published.`,
      no_handler: (type: string) => `It has ${type} in its types, and no handler for it.`,
    },
    onlyTypes: (types: string) => `It gets only these types: ${types}`,
    waiting: "Waiting",
    oldest: "Oldest",
    noQueue: "It has no queue that the API can read, so its backlog is not known.",
    failures: (count: string, last: string) => `${of(count, "failed attempt")}, the latest ${last}`,
  },
  system: {
    checks: "Checks",
    results: {
      ok: "OK",
      note: "Note",
      warning: "Warning",
      failure: "Failure",
      unknown: "Unknown",
    },
    remedy: "What to do:",
    noAnswer: "AWS did not answer, or the API lacks a permission. Try again.",
    of: {
      subscriptions: {
        title: "Subscriptions",
        why: "A subscription receives notifications only after it is confirmed.",
        note: "The topic has no subscribers yet.",
        remedy: "Open the confirmation link that SNS sent to the subscriber.",
      },
      schedule: {
        title: "The sweeper's schedule and tasks",
        why: "The sweeper publishes what the consumer could not.",
        note: "It has not run yet, or an operator has paused it.",
        remedy: "The page Sweeper has its errors. If it does not run, enable its schedule.",
      },
      pending_ttl: {
        title: "No TTL on pending rows",
        why: "Pending events must never expire.",
        note: "",
        remedy:
          "DynamoDB would delete these rows before they are published. Remove their ttl attribute, and find out who set it.",
      },
      clock: {
        title: "The API's clock",
        why: "It is used for times in rows and for signing requests.",
        note: "",
        remedy:
          "AWS refuses signatures that are five minutes off. On Lambda, contact AWS Support if it stays wrong. Elsewhere, set the clock by NTP.",
      },
    },
    facts,
    values,
    environment: {
      title: "This stage",
      stage: "Stage",
      version: "Todoke version",
      authentication: "Authentication",
      modes: {
        none: "None: the API answers its own machine only",
        token: "Tokens, one for each person",
        jwt: "JWT of an identity provider",
      },
      clock: "This device's clock",
      agrees: "Same as the server",
      differs: (by: string, isBehind: boolean) =>
        `${by} ${isBehind ? "behind" : "ahead of"} the server; ages use the server's clock`,
    },
  },
};
