import type { RetryReason } from "@todoke/operations/contract";
import { of } from "./plural.ts";

const reasons: Readonly<Record<RetryReason, string>> = {
  not_yet: "Waits on purpose (NotYet)",
  row_missing: "Waits for a missing row",
  not_committed: "Waits for the producer's commit",
  no_database: "The consumer lacks the option database",
  commit_unknown: "The producer has another database or schema",
  behind_a_failure: "Waits behind an earlier event",
  claimed: "Another process is handling a copy",
  load_failed: "load() failed",
  handler_failed: "The handler failed",
  row_changed: "Its rows keep changing",
  transaction_conflict: "Other events write the same row",
  throttled: "The database is throttling",
  unavailable: "The database is unavailable",
  out_of_time: "The function ran out of time",
  not_published: "Recorded, but not published",
  not_marked: "Published, but not marked as sent",
  not_dead_lettered: "Its dead letter was not stored",
};

export const words = {
  retrying: {
    reasons,
    postgres: "Postgres is unavailable",
    transaction: "transaction() failed",
    storedRows: {
      committed: "The rows of `once()` are committed. A retry does not write them again.",
      maybe_committed:
        "The rows of `once()` may be committed. A retry writes them only if Postgres lacks them.",
    },
    onceRepeated:
      "The handler has called `once()` twice, so it can never finish. Only the first call's rows are committed. Finish the work by hand, and discard the notification.",
    earlierAttempt: {
      refusal: {
        kept: "A refusal is stored. `once()` throws it in each attempt, also after “Send again”. If the handler has declined something, fix the later step that fails. If not, throw `NotYet` right after the refusal.",
        kept_for_fallback:
          "A refusal is stored. It is kept until Postgres has committed or refused the handler's fallback. Postgres must be available, and the handler must call that fallback again.",
        removed:
          "`once()` threw the stored refusal of an earlier attempt. That refusal is now removed, so the next attempt tries the rows again.",
        erased:
          "Its stored refusal was erased, so it can never finish. Finish the work by hand, and discard the notification when it is undelivered.",
      },
      result:
        "`remember()` returned the stored result of an earlier attempt, and does not call again. Fix the later step that fails. Or remove the attribute `remembered` from the notification's item in the subscriber's inbox, which repeats the call.",
      ofAny: (text: string) =>
        ` For at least one notification (check each before you act): ${text}`,
    },
    consumer: "Consumer",
    columns: {
      reason: "Cause",
      first: "First attempt",
      next: "Next attempt",
      deadline: "Deadline",
    },
    reader: "Handled by",
    group: "Message group",
    unread: "Message",
    dueNow: "due now",
    holdsGroup: "Holds back its message group",
    behind: "Behind",
    legend:
      "The longest wait is first. At its deadline, an event becomes a dead letter, or undelivered at a subscriber.",
    nothing: "Nothing is retrying",
    queuesEmpty: "No message is waiting in a queue.",
    noneListed: "No retrying event is listed",
    whenListed:
      "An event is listed after an attempt has failed or has chosen to wait. It is missing if the function has not run, if the consumer has crashed or timed out, or if DynamoDB has refused its row.",
    inQueue: (reader: string, messages: string, inFlight: string) =>
      `${reader}: ${of(messages, "message is", "messages are")} in the queue, ${inFlight} of them in flight.`,
    queueUnknown: (reader: string) => `${reader}: SQS did not give the number of messages.`,
    toOverview: "Open the overview",
    incomplete: "This list may be incomplete",
    gaps: {
      dynamodb: "DynamoDB refuses the consumer's writes, so it may not store what it retries.",
      stalled: (reader: string) =>
        `${reader} is stalled. An attempt that crashes or times out may not be listed.`,
      paused: "The consumer is paused. Its events leave this list, and return when it resumes.",
      capped: (reader: string) =>
        `${reader} has more rows than one request reads. Search still finds each event by its whole id.`,
      unlisted: (reader: string, inFlight: string, listed: string) =>
        `${reader}: SQS has ${inFlight} messages in flight, and this list has ${listed}. The others are being processed, or their attempts have stored nothing.`,
      subscribers: "SNS or SQS does not answer, so the subscribers' events are missing.",
    },
    notRecorded: "This event is not recorded yet",
    notRecordedBody: "It is retrying: SQS has its message, and will deliver it again.",
    atSubscriber: (name: string) => `${name} is retrying it`,
    showAll: "Show all",
    text: "Text",
  },
};
