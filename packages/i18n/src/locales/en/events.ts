import { of } from "./plural.ts";

/** Labels in Activity, by the action of the audit row. */
export const actions = {
  "event.republish": "Sent again to all",
  "events.mark_applied": "Marked events as applied",
  "event.unpark": "Restarted retries",
};

export const words = {
  counts: {
    label: "States",
    about: "about",
    notRecorded: "Not recorded",
    atSubscribers: "At subscribers",
    overlap: "may include recorded events",
    redriven: (count: string) => `includes ${count} redriven from Dead letters`,
  },
  events: {
    total: (figure: string, count: number) => (count === 1 ? "1 event" : `${figure} events`),
    columns: {
      state: "Status",
      event_id: "Event id",
      event_type: "Type",
      recorded_at: "Recorded",
      due_at: "Due",
      note: "Note",
      attempts: "Attempts",
      last_error: "Last error",
      sent_by: "Sent by",
      ttl: "Expires",
    },
    never: "never",
    noTtl: "no TTL yet",
    filters: {
      label: "Filters",
      all: "All",
      filtered: "Filtered:",
      sentAt: "Time sent",
      ranges: {
        any: "Any time",
        hour: "Last hour",
        day: "Last 24 hours",
        week: "Last 7 days",
        custom: "Custom …",
      },
      expiry: { hour: "Within an hour", day: "Within 24 hours", week: "Within 7 days" },
      bounds: { from: "From", to: "To" },
      since: (at: string) => `Since ${at}`,
      until: (at: string) => `Until ${at}`,
      clear: "Clear filters",
      from: "Recorded from",
      to: "Until",
      zone: (zone: string) => `Time zone ${zone}`,
    },
    fresh: (events: string) => `${events} new – show`,
    gone: (events: string) => `${events} out of date – reload`,
    listAt: (at: string) => `Updated ${at}`,
    oldList: (at: string) => `As of ${at} – update`,
    lacksRows: "The list has new rows. Use the button above it to show them.",
    expiryNote:
      "Oldest first. An event can be missing if it was sent more than a day after it was recorded, or before retentionDays was changed.",
    select: (id: string) => `Select ${id}`,
    selectLoaded: "Select all loaded events",
    selection: "Selection",
    selected: (events: string) => `${events} selected`,
    selectAll: (events: string) => `Select all ${events} that match`,
    selectedAll: (events: string) => `All ${events} matching events selected`,
    counting: "Counting the matching events …",
    clearSelection: "Clear",
    empty: {
      nothingYet: "No events yet",
      noMatch: "No event matches",
      pending: "Nothing is pending",
      stale: "Nothing is overdue",
      parked: "Nothing is stopped",
      sent: "Nothing has been sent",
      no_notification: "Every event has a notification",
      allOverdue: "Every pending event is overdue",
      showOverdue: (events: string) => `Show ${events} overdue`,
      sendOne: "Send a message to the event queue. Its event appears here within seconds.",
    },
    outOfDate: "Out of date",
    totalAt: (at: string) => `as of ${at}`,
    countMore: "Continue counting",
  },
  search: {
    progress: (events: string, deadLetters: string) =>
      `Searched so far: ${of(events, "event")}, ${of(deadLetters, "dead letter")}.`,
    stopped: "The search is not finished.",
    done: (events: string, deadLetters: string) =>
      `Searched ${of(events, "event")} (ids, DynamoDB keys, notifications) and ${of(deadLetters, "dead letter")}.`,
    doneWithIds: (events: string, deadLetters: string) =>
      `Searched the ids of ${of(events, "event")} and ${of(deadLetters, "dead letter")}.`,
    wholeId: "Expired or superseded events and closed dead letters need their whole id.",
    more: "Continue searching",
    notSearched: "Not searched",
    gaps: {
      no_notification: (events: string) =>
        `The content of ${of(events, "event")} without a notification: it is not stored.`,
      keys_missing: (events: string) =>
        `The rows that ${of(events, "event")} wrote to Postgres or to an unknown table: their keys are not stored.`,
      erased: (events: string) => `The content of ${of(events, "erased event")}.`,
      retrying: (events: string) =>
        `The content of ${of(events, "retrying event")}: only ids, waits, errors and groups are searched.`,
      role: "Keys, notifications, errors and bodies: viewers search only ids.",
      queue: (messages: string) =>
        `${of(messages, "message")} in the event queue, except for what Retrying shows.`,
      queueUnknown: "The event queue: SQS did not say how many messages wait.",
      retryingCapped: "Some retrying events: their list is too long.",
      subscribersUnknown: "Events that subscribers retry: SNS or SQS did not answer.",
      stopped: {
        events: "The remaining events.",
        deadLetters: "The remaining dead letters.",
        retrying: "Retrying events.",
      },
    },
    followUps:
      "Open an event to see the events that it caused, also those that search cannot find.",
    askOperator:
      "The event may be a dead letter: one that fails the schema has its id only in its body. Ask an operator to search for it.",
    nothing: "Nothing was found",
    nothingSoFar: "No match in what could be searched",
    scope:
      "The producer's message is not stored. A recorded event is found by its id, its message group, the key of a row in DynamoDB, or a value in its notification.",
    superseded: (at: string) =>
      `was superseded on ${at}: a later event had already written its row. It wrote and published nothing.`,
    expired: (at: string) =>
      `was recorded on ${at}. Its details have expired. If it arrives again, it is skipped as a duplicate.`,
    marked: (at: string) =>
      `was marked as applied on ${at}. If it arrives, it is skipped as a duplicate.`,
    deadLetters: "Dead letters and undelivered notifications",
  },
  event: {
    timeline: "Timeline",
    expiredBody:
      "The details of this event have expired: DynamoDB deleted its inbox row. Its business rows are not affected.",
    unrecordedBody: "This event is not recorded. Its dead letter is listed below.",
    marked: "Marked as applied",
    markedBody:
      "This id was on a list of events that another program has applied. Todoke has written and published nothing for it. If it arrives, it is skipped as a duplicate.",
    missing: "This event is not recorded",
    missingBody: "It may still wait in the event queue, be a dead letter, or have a different id.",
    searchIt: "Search everywhere for this id",
    restart: "Restart retries …",
    steps: {
      received: "Queued in SQS",
      receives: (times: string) => `delivered ${times} times`,
      sent: (by?: string) => (by ? `Sent by ${by}` : "Sent"),
      attempts: (attempts: number) => (attempts === 1 ? "1 attempt" : `${attempts} attempts`),
      final: "Its definition made none, so nothing is published and no subscriber gets it.",
      due: "Next attempt by the sweeper",
      wasDue: "Retry overdue",
      expires: "Expires",
      waited: (time: string) => `waited ${time}`,
      waiting: (time: string) => `waiting for ${time}`,
      ofMany: "Part of a job",
    },
    delivery: {
      handled: (name: string) => `${name} handled it`,
      handling: (name: string) => `${name} is handling it`,
      undelivered: (name: string) => `Undelivered to ${name}`,
      not_seen: (name: string) => `${name} has no record of it`,
      untracked: (name: string) => `${name}: no failure reported`,
      reopened: (name: string) => `${name} will run it again`,
      added_later: (name: string) => `${name} was added after it was sent`,
    },
    deliveryNote: {
      handled: "",
      handling: "",
      failed:
        "SQS redelivers it. After too many failures, or after GiveUp, it becomes undelivered.",
      undelivered: "It is not sent again automatically.",
      not_seen:
        "It may still be in the subscriber's queue, or be missed and not found yet. Or the subscriber did not take this type when it was sent, or keeps no receipts.",
      untracked: "SNS does not confirm single deliveries to this subscriber.",
    },
    notSeen: {
      reopened: "A job has removed its receipt, and the handler has not started again yet.",
      added_later: "It gets this event only if you send it again.",
      types_unknown:
        "It may skip this type. To read its types, the API's role needs sns:GetSubscriptionAttributes.",
    },
    skipping: (names: string, why: string) => `This type is skipped by ${names} (${why}).`,
    skipReasons: { no_handler: "no handler", not_in_types: "not in types" },
    openUndelivered: "Open the undelivered notification",
    subscribersUnknown: "Subscribers unknown",
    noSubscribers: "The topic has no subscribers",
    loadRow: "Load this row",
    published: "What was published",
    toBePublished: "What will be published",
    nothingToPublish: "This inbox row has no notification.",
    subject: "Subject",
    body: "Body",
    rows: "Business rows",
    noRows: "This event wrote no business rows in DynamoDB. Rows in Postgres are not shown here.",
    rowGone: "This row no longer exists.",
    unreadable: "Its table could not be read.",
    raw: "Inbox row in DynamoDB",
    ttl: {
      title: "TTL",
      none: "No TTL yet",
      noneWhy: "A pending event never expires. The TTL is set when it is sent.",
      kept: "Never expires",
      keptWhy:
        "This inbox row is kept permanently, for example because its event type sets keepForever.",
      left: (when: string) => `Expires ${when}`,
      passed: (when: string) => `Expired ${when}`,
      background: "DynamoDB deletes expired rows in the background, which may take days.",
      afterwards: "The receipt stays. If the event arrives again later, it is still recognised.",
    },
    facts: {
      title: "Source",
      event_type: "Type",
      message_id: "SQS message id",
      group_id: "Message group",
      trace_id: "X-Ray trace",
      sns_message_id: "SNS message id",
      logs: "Log lines",
    },
    restarting: {
      title: "Restart retries for this event",
      submit: "Restart retries",
      body: "The sweeper tries again from its next run, up to 10 more times.",
      done: "The sweeper will retry this event.",
    },
  },
};
