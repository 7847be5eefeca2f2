import type { KnownReason, UndeliveredReason } from "@todoke/operations/contract";
import { of } from "./plural.ts";

export type ReasonWords<Reason extends string> = Readonly<
  Record<Reason, Readonly<Record<"title" | "means" | "action", string>>>
>;

// The tables in docs/dead-letters.md are generated from these reasons: see ../reasons.test.ts.
// If an action has several cases, begin each with "If". The docs show them as a list.

const reasons: ReasonWords<Exclude<KnownReason, UndeliveredReason>> = {
  not_json: {
    title: "Not JSON",
    means: "The body is not JSON. It may be truncated.",
    action:
      "Ask the producer to send it again, or correct it. For a form, base64 or gzip, add `decode` and redrive.",
  },
  not_an_object: {
    title: "Not an object",
    means: "The body is JSON, but not an object or an array of objects.",
    action: "Fix the producer, or correct the body.",
  },
  unreadable_envelope: {
    title: "Unreadable envelope",
    means:
      "The envelope is damaged, the message holds more than 2,000 events, or the decoded body exceeds 4 MiB. Or a webhook's request is unreadable or too large.",
    action: "Fix the producer, or correct the body.",
  },
  unknown_type: {
    title: "Unknown event type",
    means: "The consumer has no definition for this type.",
    action:
      "If the event is for this component, add its definition to `events` or its type to `aliases`, and redrive. If it is for another component, fix the sender's `to` or queue. Send the event again, and discard this one. If the payload's `type` field is not the event type, use `overrideType`. If you never need these events, add the type to `ignore`, which deletes them.",
  },
  schema_failed: {
    title: "Does not fit the schema",
    means: "A field is missing or invalid. The error names it.",
    action: "Fix the schema and redrive, correct the body, or ask the producer to resend.",
  },
  invalid_event_id: {
    title: "Invalid event id",
    means:
      "The id is missing, changes on each delivery, contains a text such as `null` or `undefined`, exceeds 1,024 bytes, or has a control character.",
    action: "Correct the body, or fix `eventId` and redrive. Recorded events must keep their ids.",
  },
  invalid_text: {
    title: "Invalid text",
    means: "The payload has text that is not valid Unicode, such as half of an emoji.",
    action: "Correct the body, and fix the producer.",
  },
  definition_failed: {
    title: "Our code failed on it",
    means:
      "A function of the event definition threw an error, or Todoke found a mistake in it. The error says which.",
    action: "Fix it, deploy, then redrive.",
  },
  notification_refused: {
    title: "Invalid notification",
    means: "SNS would refuse what `notify` returned, so the event was not recorded.",
    action: "Fix `notify`, then redrive.",
  },
  notification_too_large: {
    title: "Notification too large",
    means: "The notification exceeds the topic's size limit.",
    action: "Return less from `notify`, then redrive.",
  },
  row_too_large: {
    title: "Row too large",
    means: "A row exceeds 400 KB, or the event's rows exceed 4 MB together.",
    action: "Store less in `write`, then redrive.",
  },
  payload_mismatch: {
    title: "Same id, different data",
    means: "This id was sent twice with different data. The first was recorded, this one was not.",
    action:
      "Ask the producer which data is right. If they are two events, make `eventId` return a new id for this one only, and redrive. Recorded events must keep their ids. If only a retry counter differs, discard this one. Then leave the counter out of the comparison with `identity: (payload) => ({ ...Object(payload), attempt: null })`. Fields outside the payload are then not compared either.",
  },
  business_conflict: {
    title: "Business conflict",
    means:
      "A condition of a write or check failed. For example, another event has already created the row.",
    action: "Compare the event with the row. Discard it, or fix the data and redrive.",
  },
  row_missing: {
    title: "Row missing",
    means:
      "The event needs a row that does not exist. It probably arrived before the event that creates the row.",
    action: "Redrive it after the row exists.",
  },
  not_yet: {
    title: "Waited too long",
    means:
      "The definition threw `NotYet` until its waiting time was over (one hour by default), or until SQS could not keep it longer. The error says what it waited for.",
    action:
      "Check why that data is missing: its event may be a dead letter too. Redrive when the data is there, or discard this event.",
  },
  notification_missing: {
    title: "Stored notification missing",
    means:
      "Postgres has the event's rows and receipt. But its notification is neither in DynamoDB nor in `todoke_notifications`.",
    action:
      "If another stage uses the same database, give each stage its own, and redrive. If only this stage uses it, deploy a `notify` that uses only the payload, and redrive. The rows are not written again. If the rows are this stage's and no subscriber needs the notification, you can discard the event instead.",
  },
  given_up: {
    title: "Given up by the app",
    means: "The app threw `GiveUp`, so it is not retried automatically. The error says why.",
    action: "Fix the cause, then redrive. Or correct the body, or discard it.",
  },
  rolled_back: {
    title: "Rolled back by the producer",
    means:
      "The event was sent with `tx`, and the consumer found no commit of that transaction. Todoke discards such a dead letter automatically. If it is open, an operator or the sweeper has restored it.",
    action:
      "If the producer has rolled back, do nothing. If the consumer's `database` was the wrong one, fix it, then restore and redrive. A redrive checks the commit again, and discards an event that was really rolled back.",
  },
  commit_unknown: {
    title: "Commit cannot be checked",
    means:
      "The event was sent with `tx`, and the consumer cannot tell whether that transaction has committed.",
    action:
      "If the producer and the consumer use different `todoke_receipts` tables, fix the consumer's `database`, or copy the producer's rows to the consumer's table. Then redrive. If that is not possible, or the event is too old to check, look at your business rows. Discard an event that was rolled back. For a committed event, correct the body: keep only the value of its field `event`.",
  },
  write_refused: {
    title: "Write refused",
    means: "The database refused the write as invalid. The error says why.",
    action: "Fix `write` or the data, then redrive.",
  },
  ended_process: {
    title: "Crashed the consumer",
    means:
      "The consumer crashed at least five times on this message. Locally, `--crash` or the Sandbox's crashes can cause that.",
    action: "Read the consumer's log, fix the cause, then redrive.",
  },
  chain_too_long: {
    title: "Chain too long",
    means:
      "It is the 17th event of a chain in which each event has caused the next. That looks like a loop, so it was not recorded.",
    action:
      "If it is a loop, fix the sending subscriber, and discard the event. Otherwise redrive it, which starts the count again.",
  },
  delay_too_long: {
    title: "Delay too long",
    means:
      "The app threw `RetryAfter` with a delay for which SQS cannot keep the message. The error says why.",
    action:
      "Ask for a shorter delay, or use a timer for it. A redrive tries the event at once, so redrive it when it is due.",
  },
  too_many_receives: {
    title: "Too many receives",
    means: "SQS has stopped retrying the message after too many receives (1,000 by default).",
    action: "Check that the outage has ended, then redrive.",
  },
  paused_too_long: {
    title: "Paused too long",
    means:
      "The consumer was paused for so long that SQS would have deleted messages, so the sweeper has moved them here. The event itself is not at fault.",
    action:
      "Resume the consumer, then redrive all of them at once, which keeps their order on a FIFO queue. Timers wait until then.",
  },
};

const undeliveredReasons: ReasonWords<UndeliveredReason> = {
  subscriber_failed: {
    title: "The subscriber failed",
    means: "The subscriber failed on each attempt. The notification is not retried automatically.",
    action: "Fix the subscriber, then send the notification again.",
  },
  subscriber_gave_up: {
    title: "The subscriber gave up",
    means:
      "The subscriber threw `GiveUp`, asked for a delay that SQS cannot keep, or has a mistake in its code. It is not retried automatically. The error says why.",
    action: "Fix the cause, then send it again. Discard it if it is not needed.",
  },
  missed: {
    title: "Missed by the subscriber",
    means:
      "The subscriber has no receipt, and no message is left to retry. The cause can be a purged queue, a filter, a deleted subscription, a short rollback, or a wrapper that drops the handler's result.",
    action: "Use Send again. If the loss was intended, use Discard.",
  },
  handler_removed: {
    title: "The handler was removed",
    means: "The subscriber was retrying this notification, and a deploy has removed its handler.",
    action:
      "If the handler has not moved, deploy it again, and use Send again. If it has moved with guards, do the same, and keep its guard: the new subscriber skips these events. If it has moved without guards, use Send again on each event's page, and choose the new subscriber. Then discard them here. If the work is no longer needed, discard the notifications.",
  },
  delivery_failed: {
    title: "SNS could not deliver",
    means: "SNS could not reach the subscriber and gave up. It is not retried automatically.",
    action: "Check that the endpoint exists and that its policy allows SNS, then send it again.",
  },
};

/** By `error_case`, in place of the reason's texts, which would be wrong for it. */
const cases: ReasonWords<"other_timer"> = {
  other_timer: {
    title: "Same id, another timer",
    means:
      "A timer for another time has already used this event id. An id runs only once, so this timer's event was not recorded.",
    action:
      "A plain redrive is refused again. Add the time to the due event's payload as a new, optional field, and to its `eventId` if it is present. Deploy, then use Correct and redrive to add that field to this body. If this event must not run again, discard it.",
  },
};

/** For cards and alerts, in place of an action that lists several causes. */
const likely: Readonly<Record<string, string>> = {
  not_json: "Ask the producer to send it again as JSON, or correct the body.",
  unknown_type: "If this component should handle the type, register it, deploy, then redrive.",
  schema_failed: "Fix the schema and redrive. If the event is wrong, correct the body.",
  payload_mismatch:
    "The producer has used one id for different data. Ask which is right. If they are two events, this one needs its own id. Discard it only if it repeats the recorded one.",
  not_yet: "Find out why the data that it waited for is missing. Redrive after it has arrived.",
  notification_missing:
    "Another stage may use the same Postgres database. If so, give each its own, and redrive.",
  given_up: "Fix the cause, then redrive.",
  rolled_back: "Redrive it. That checks the commit again, and discards a real rollback.",
  commit_unknown:
    "The producer and the consumer must use the same table `todoke_receipts`. Fix the consumer's `database`, then redrive.",
};

/** By `error_case`. */
const byCase: Readonly<Record<string, string>> = {
  only_in_postgres:
    "Only Postgres knows this id, so another stage probably uses the same database. Give each its own, and redrive.",
  commit_too_old:
    "It is too old to check, so look at your own rows. For a commit, correct the body to the value of its field `event`. For a rollback, discard it.",
};

/** For follow-ups, by reason. */
const bySender: Readonly<Record<string, (name: string) => string>> = {
  payload_mismatch: (name) =>
    `The subscriber \`${name}\` has sent this follow-up with other data, probably in a retry. Make each attempt send the same data, for example with \`remember\`. Discard it only if it repeats the recorded one. A different event needs its own id.`,
  unknown_type: (name) =>
    `The subscriber \`${name}\` has sent this follow-up. If it is for another component, fix its \`to\`, send it there, and discard this one. Otherwise register the type, and redrive.`,
  schema_failed: (name) =>
    `The subscriber \`${name}\` has sent this follow-up, probably with another version of the schema. Deploy a schema that accepts it, then redrive.`,
  chain_too_long: (name) =>
    `The subscriber \`${name}\` has sent this follow-up. If it is in a loop, fix it, and discard this one. Otherwise redrive.`,
};

/** For the events of timers, by reason, in place of the advice about a producer. */
const forDueEvent: Readonly<Record<string, string>> = {
  payload_mismatch:
    "A timer has sent this event, and another event has used its id. If they are two events, give this one a new id, and redrive. Discard it only if it repeats the recorded one.",
  unknown_type:
    "A timer has sent this event, and a deploy has removed its type. Deploy its definition, or add the type to `aliases`, then redrive.",
  schema_failed:
    "A timer has sent this event, and the schema has changed since the timer was set. Deploy a schema that also accepts the old payload, then redrive.",
};

/** Labels in Activity, by the action of the audit row. */
export const actions = {
  "dead_letters.redrive": "Redrove dead letters",
  "dead_letters.correct": "Corrected a dead letter",
  "dead_letters.discard": "Discarded dead letters",
  "dead_letters.restore": "Restored dead letters",
  "undelivered.resend": "Sent undelivered notifications again",
  "undelivered.discard": "Discarded undelivered notifications",
  "undelivered.restore": "Restored undelivered notifications",
  "job.stop": "Stopped a job",
};

/** What happened to a dead letter instead, by the detail of the outcome `conflict`. */
const byOthers: Readonly<Record<string, string>> = {
  taken: "taken over by another job",
  resolved_by_job: "resolved by another job",
  resolved: "resolved meanwhile",
  discarded: "discarded by another job",
  restored: "restored by another job",
  failed_again: "failed again meanwhile, with another error",
};

const progress = (verb: string) => (done: string, total?: string) =>
  `${total && total !== done ? `${done} of ${total}` : done} ${verb}:`;

export const words = {
  deadLetters: {
    reasons,
    undeliveredReasons,
    cases,
    likely,
    byCase,
    bySender,
    forDueEvent,
    unconfirmed:
      "Open the link in the dead letter to confirm the SNS subscription, then discard it. A redrive does not help.",
    confirmSubscription: "Confirm the subscription",
    kinds: {
      dead_letter: "Dead letters",
      undelivered: "Undelivered notifications",
    },
    unlisted: (count: string) =>
      `Not listed yet: ${count}. The sweeper's next run reads them from the queue.`,
    noneYet: "Nothing is listed yet",
    none: {
      dead_letter: "No open dead letters",
      undelivered: "No undelivered notifications",
    },
    noneLeft: {
      dead_letter: "No dead letters are left in this list",
      undelivered: "No notifications are left in this list",
    },
    noMatch: {
      dead_letter: "No dead letter matches",
      undelivered: "No notification matches",
    },
    totals: {
      dead_letter: (count: string) => of(count, "dead letter"),
      undelivered: (count: string) => of(count, "notification"),
    },
    status: "Status",
    cause: "Cause",
    firstFailed: "First failed",
    firstFailedAt: (time: string) => `First failed at ${time}`,
    listed: "Listed",
    listedSince: (time: string) => `Listed since ${time}`,
    causes: "Causes",
    otherwise: " If that is not the cause: ",
    oneGroup: "One group",
    list: "List",
    ongoing: "Still happening",
    quiet: (time: string) => `No new failures in the last ${time}`,
    quietSinceDeploy: "No new failures since the deploy",
    redriveNow: (deploy: string) =>
      `No failure since the deploy of ${deploy}. If it has the fix, redrive.`,
    succeededMeanwhile: (count: string, from: string, to: string) =>
      `${count} of this type succeeded from ${from} to ${to}`,
    afterDeploy: (deploy: string) => `, after the deploy at ${deploy}`,
    latest: (time: string) => `Latest: ${time}`,
    standings: {
      erased: "Erased",
      open: "Open",
      queued: "Redriven, no result yet",
      resolved: "Resolved",
      resent: "Sent again. Its event's page says whether it was handled.",
      discarded: "Discarded",
      meanwhile: "Fixed elsewhere: this id has been recorded since",
      other_version: "Another version was recorded. This one was not.",
      other_version_sent: "Another version was sent. This one was not.",
      id_taken: "An event with this id was recorded. This message was not.",
    },
    fields: {
      event_type: "Event type",
      subscriber: "Subscriber",
      reason: "Reason code",
      message_id: "Message id",
      receive_count: "Receive count",
      version: "Todoke version",
      code_sha256: "Consumer's code (SHA-256)",
    },
    technical: "Technical details",
    guessed: "(guessed id)",
    guessedBody:
      "The id above is a guess: a field of the body that looks like an id. It may be another id, such as a customer's. Check the message.",
    recordedEvent: "Recorded event",
    eventWithGuessedId: "Event with the guessed id",
    message: "Message",
    originalBody: "Original body",
    correctedBody: "Corrected body",
    attributes: "Message attributes",
    bodyHidden: "Only operators can see the message.",
    bodyExpired: "The message was deleted after 30 days.",
    keptUntil: (time: string) => `The message is kept until ${time}.`,
    history: "History",
    steps: {
      failed: "Failed",
      redriven: "Redriven",
      corrected: "Corrected and redriven",
      discarded: "Discarded",
      restored: "Restored",
      erased: "Erased",
      recorded: "Recorded",
      already_recorded: "Skipped as a duplicate",
      superseded: "Superseded by a later event",
      ignored: "Ignored",
      split: "Split: each failed event is now its own dead letter",
      sent: "Sent again",
      handled: "Closed: the subscriber has handled this event",
    },
    correct: "Correct and redrive",
    check: "Check",
    checkFirst: "Check the message before you send it. The original is kept.",
    snsPayload: "Payload in the SNS envelope",
    wholeEnvelope: "The whole envelope",
    editEnvelope: "Edit the whole envelope",
    changes: "Changes from the original",
    warnings: {
      refused: "This body failed the check. If you send it, it will probably fail again.",
      unchecked: "This body could not be checked. If you send it, it may fail again.",
      notApplied: "This body would change nothing. If you send it, the dead letter may be closed.",
    },
    changedMeanwhile:
      "The dead letter has changed since you opened it. Your text is kept. If you send it again, it replaces the current message.",
    closedMeanwhile: "The dead letter was resolved or discarded, so it cannot be corrected.",
    draftLost: "Your earlier edit could not be restored. This is the current message.",
    rowsTicked: "This acts on the whole list. Clear the selection, or use the buttons of its bar.",
    changesByOthers: "Changes since you opened it",
    redrive: {
      by: (actor: string, at: string) => `Redriven by ${actor} (${at}).`,
      waiting: "The consumer has not processed it yet.",
      failed: (reason: string) => `It failed again: ${reason}.`,
      ended: (result: string) => `${result}.`,
    },
    sendAnyway: "Send it anyway",
    outOfOrder:
      "This is a FIFO queue. What you send now arrives out of order, after the later events of its message group.",
    rowsMayBeWritten: "If the app writes to Postgres, rows may already be committed.",
    rowsMayBeWrittenBody:
      "This is always so with “Stored notification missing”, and can happen after a crash or an outage. A discard leaves those rows, and publishes no notification. Look for the event id in todoke_receipts first.",
    discardCommitted:
      "Also discard those whose rows are probably in Postgres. Otherwise they stay open.",
    leavesNoReceipt:
      "A discard leaves no receipt, and does not undo Repeat handler. If you send these events again later, the handler runs.",
    verdicts: {
      valid: "Valid",
      ignored: "Would be ignored",
    },
    idTaken: "This id is already recorded, so this event will not be applied.",
    confirm: (phrase: string) => `To confirm, type exactly: ${phrase}`,
    dialogs: {
      "dead_letters.redrive": {
        verb: "Redrive",
        submit: (count: string) => `Redrive ${count}`,
        bodyForOne:
          "The consumer processes it again. No event is applied twice. If the cause is not fixed, it fails again.",
        body: "The consumer processes each dead letter again. No event is applied twice. If the cause is not fixed, they fail again.",
      },
      "dead_letters.discard": {
        verb: "Discard",
        submit: (count: string) => `Discard ${count}`,
        bodyForOne: "It will not be processed. You can restore it for 30 days, under Discarded.",
        body: "They will not be processed. You can restore them for 30 days, under Discarded.",
      },
      "dead_letters.restore": {
        verb: "Restore",
        submit: (count: string) => `Restore ${count}`,
        bodyForOne: "It becomes open again. Nothing is sent.",
        body: "They become open again. Nothing is sent.",
      },
    },
  },
  jobs: {
    title: "Jobs",
    results: "Results",
    result: "Result",
    noneYet: "No results yet",
    stop: "Stop",
    stopTitle: "Stop the job",
    stopped: "The job is stopped. What it has already done stays.",
    ended: (state: string, outcomes: string) => `${state}: ${outcomes}.`,
    leftFilter: "no longer matched the filter",
    nothingFound: "it found nothing to act on",
    noFilter: "All, without a filter",
    matchedAt: (at: string) => `Selected at ${at}. Later matches are left out.`,
    stopReason: "Stopped on the page",
    rate: "At most",
    perSecond: (events: string) => `${events} a second`,
    takes: (duration: string) => `At this rate, the job takes at least ${duration}.`,
    states: {
      running: "Running",
      watching: "Checking results (up to 2 min)",
      done: "Done",
      stopped: "Stopped",
      failed: "Failed",
    },
    succeeded: (count: string, total: string) => `${count} of ${total} succeeded`,
    processed: progress("processed"),
    redriven: progress("redriven"),
    outcome: {
      sent: "sent",
      still_pending: "still pending",
      already_sent: "already sent, skipped",
      not_found: "not found",
      nothing_to_publish: "skipped (no notification)",
      conflict: "changed by someone else",
      moved: "queued",
      recorded: "recorded",
      already_recorded: "duplicate",
      superseded: "superseded",
      ignored: "ignored",
      split: "split into new dead letters",
      came_back: "failed again",
      discarded: "discarded",
      needs_force: "left open, because of rows in Postgres",
      restored: "restored",
      expired: "expired",
      not_sent: "not sent",
    },
    byOthers,
    otherJob: "Open that job",
    of: (outcome: string, figure: string, reason?: string) =>
      `${figure} ${outcome}${reason ? ` (${reason})` : ""}`,
    list: ", ",
  },
};
