// Decides which notifications cannot still be in a subscriber's queue.
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import type * as c from "../contract.ts";
import type { QueueFacts } from "../retrying/queue-facts.ts";
import { type CheckedEvent, MISSED_AFTER_MILLISECONDS } from "./rule.ts";

/** The least time between two looks at a queue. SQS's counts can be a minute late. */
const SECOND_LOOK_MILLISECONDS = 90_000;

/**
 * Sets `clear_to`: each notification that was sent until then has left the queue. Two looks at the
 * queue must agree on that time, because one look can miss a message. SQS's counts are approximate,
 * and a message that failed during an outage has no retry row until its next attempt.
 */
export function lookAtQueue(
  check: Check,
  queue: QueueFacts,
  progress: c.Progress | undefined,
  now: number,
): Check {
  const oldest = findOldestSentTime(queue, progress, now);
  if (oldest === undefined) return { ...check, look: undefined, clear_to: undefined };
  // The margin covers a queue's delay, SNS's delivery and SQS's late counts.
  const to = oldest - MISSED_AFTER_MILLISECONDS;
  const { look, clear_to = 0 } = check;
  // A look between the two can only move both times back.
  if (look && now < look.due_at) {
    return {
      ...check,
      look: { ...look, to: Math.min(look.to, to) },
      clear_to: Math.min(clear_to, to),
    };
  }
  // This look confirms the earlier one, and is the first of the next two.
  const due_at =
    now + SECOND_LOOK_MILLISECONDS + (isEmpty(queue) ? 0 : queue.visibilitySeconds * 1_000);
  return { ...check, look: { to, due_at }, clear_to: Math.min(look?.to ?? 0, to) };
}

const isEmpty = ({ content }: QueueFacts): boolean =>
  content?.waiting === 0 && content.in_flight === 0;

/** @returns when the oldest message was sent at the earliest, or undefined if that is unknown */
function findOldestSentTime(queue: QueueFacts, progress: c.Progress | undefined, now: number) {
  if (isEmpty(queue)) return now;
  const { retries, noneBefore, waiting = 0, delayed = 0, in_flight = 0 } = queue.content ?? {};
  if (noneBefore === undefined || !retries || retries.isUnread) return undefined;
  // A function that cannot start writes no retry rows.
  if (!progress || ["stalled", "unknown"].includes(progress.state)) return undefined;
  const oldest = retries.rows.reduce(
    (time, { first_at, sent_at = first_at }) => Math.min(time, Date.parse(sent_at)),
    Math.min(now, noneBefore),
  );
  // Only a standard queue moves a failing message to its back, which takes it out of the age. On FIFO,
  // messages wait behind a retry in normal work, so the conditions below might never hold.
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-available-cloudwatch-metrics.html
  if (queue.isFifo) return oldest;
  // CloudWatch leaves a message out of the age from its third receive. Its retry row shows it, but
  // expires if the next attempt is late, as in a backlog.
  if (!progress.caught_up || retries.isCapped) return undefined;
  // So a few such messages can be in neither the age nor the rows. That is possible if more
  // messages wait than the subscriber finishes in a minute, or if it finishes none, and some in
  // flight have no row.
  const rate = progress.finished_per_minute ?? 0;
  if (waiting - delayed > rate || (rate === 0 && in_flight > retries.rows.length)) return undefined;
  return oldest;
}

/** @returns why a notification without a receipt can still get one, or undefined if it cannot */
export function findWaitReason({ clear_to = 0 }: Check, { sentAt }: Pick<CheckedEvent, "sentAt">) {
  if (sentAt === undefined) return "pending";
  return sentAt > clear_to ? "queue" : undefined;
}
