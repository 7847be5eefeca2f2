// The end of a batch with failures, for the consumer and for subscribers: the failed messages get
// their pause, each retrying event gets its row, and the rows of finished events are removed.

import type { ErrorFacts } from "../base/error-facts.ts";
import { NotYet, RetryAfter, type Thrown } from "../base/errors.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { readLabel } from "../messages/attributes.ts";
import { findCausedByText } from "../messages/caused-by.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import type { RetryColumns, WaitColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { type Pauses, type Pausing, setPauses } from "./pauses.ts";
import { sumLaterPauseSeconds } from "./policy.ts";
import type { RetryRows, RetryUpdate } from "./rows.ts";

/** An event that this delivery has not finished. */
export interface RetryingEvent extends Pick<RetryColumns, "reason" | "dependency" | "error"> {
  readonly row: OpsRow<RetryColumns>;
  readonly record: QueueRecord;
  readonly eventId: string | undefined;
  readonly eventType: string | undefined;
  /** The name of the subscriber, if it had a handler for the event's type. */
  readonly wantedBy?: string | undefined;
  readonly facts?: ErrorFacts | undefined;
  readonly thrown?: Thrown | undefined;
  /** Set if `RetryAfter` delays it. See delays.ts. */
  readonly notBefore?: string | undefined;
  /** This delivery came before `notBefore`, so it was no attempt. */
  readonly isEarly?: boolean | undefined;
  /** Set if the consumer has counted a wait. `endsAt` is epoch milliseconds. */
  readonly wait?: { readonly columns: WaitColumns; readonly endsAt: number } | undefined;
}

export interface EndOfBatch {
  /** Epoch milliseconds. SQS counts an unchanged pause from the receive. */
  readonly receivedAt: number;
  /** The messages that SQS must deliver again, in their order. */
  readonly failed: readonly QueueRecord[];
  readonly retrying: readonly RetryingEvent[];
  /** The rows of finished events that an earlier delivery may have left retrying. */
  readonly finishedRows: readonly OpsRow[];
}

export interface Retrying extends Pausing {
  /** Undefined for a subscriber that has no link to Ops. */
  readonly retryRows: RetryRows | undefined;
}

/**
 * Sets the pauses, and updates the retry rows. It never throws, and changes no result. An ordinary
 * batch makes no call.
 */
export async function retryLater(
  { receivedAt, failed, retrying, finishedRows }: EndOfBatch,
  timeLeft: TimeLeft,
  context: Retrying,
): Promise<void> {
  const { retryRows } = context;
  const pauseAndSave = async () => {
    const delays = retrying.flatMap(({ record, notBefore }) =>
      notBefore === undefined ? [] : { record, endsAt: Date.parse(notBefore) },
    );
    const waits = retrying.flatMap(({ record, reason, wait }) =>
      wait && reason === "not_yet" ? { record, endsAt: wait.endsAt } : [],
    );
    // The pauses are set first, because a row must say when its event is really redelivered.
    const pauses = await setPauses({ receivedAt, failed, delays, waits }, timeLeft, context);
    const updates = retrying.map((event) => toUpdate(event, pauses));
    await retryRows?.save(updates, timeLeft);
  };
  await Promise.all([pauseAndSave(), retryRows?.remove(finishedRows, timeLeft)]);
}

const isAppFailure = (reason: RetryingEvent["reason"]): boolean =>
  reason === "load_failed" || reason === "handler_failed";

function toUpdate(
  { row, record, reason, thrown, wait, notBefore, ...event }: RetryingEvent,
  { now, policy, ...pauses }: Pauses,
): RetryUpdate {
  const nextAt = pauses.nextAt(record);
  const attemptAt = Math.max(nextAt, notBefore === undefined ? 0 : Date.parse(notBefore));
  const attempts = receiveCount(record) || 1;
  const sentAt = Number(record.attributes.SentTimestamp);
  const sqsGivesUpAt = Math.max(
    attemptAt + sumLaterPauseSeconds(attempts, policy) * 1_000,
    pauses.spreadEnd(record) ?? 0,
  );
  const waitEndsSooner = wait?.columns.wait_reason === reason && wait.endsAt < sqsGivesUpAt;
  // The row expires this long after the next attempt is due, unless that attempt renews it. The
  // attempt can start late, and can run for the function's timeout, which is a sixth of the usual
  // pause. This margin covers both.
  const graceSeconds = 60 + policy.pauseSeconds / 2;
  // The app has asked for a pause. The row says so even if the message gets only the usual pause:
  // from the fifth attempt on, that is longer than most requested pauses.
  const isPaused =
    isAppFailure(reason) && (notBefore !== undefined || thrown?.error instanceof RetryAfter);
  // The rest of a delay can be shorter than the usual pause, and is still a part of that delay.
  const isGranted = notBefore !== undefined && (event.isEarly || pauses.isDelayed(record));
  const columns = {
    message_id: record.messageId,
    event_id: event.eventId,
    event_type: event.eventType,
    wanted_by: event.wantedBy,
    caused_by: findCausedByText(record),
    redriven: readLabel(record.messageAttributes) !== undefined || undefined,
    message_group_id: messageGroupOf(record),
    reason,
    dependency: event.dependency,
    error: event.error,
    waits_for: thrown?.error instanceof NotYet ? String(thrown.error.message) : undefined,
    attempts,
    sent_at: sentAt > 0 ? isoTime(sentAt) : undefined,
    last_at: isoTime(now),
    next_at: isoTime(nextAt),
    paused_until: isPaused ? isoTime(nextAt) : undefined,
    not_before: notBefore,
    granted_until: isGranted ? isoTime(attemptAt) : undefined,
    deadline: isoTime(waitEndsSooner ? Math.max(wait.endsAt, nextAt) : sqsGivesUpAt),
    expires_at: isoTime(nextAt + graceSeconds * 1_000),
    ...wait?.columns,
  };
  // Empty facts are stored too. Without the column, they would be searched for in the error's text.
  return { row, columns, facts: event.facts ?? {} };
}
