// With the usual pauses, an event that waits with `NotYet` uses up its receives in about two days.
// A longer wait gets longer pauses, so that its receives last until its end. Times are epoch
// milliseconds.
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { RetryPolicy } from "./policy.ts";
import { computeLatestReturn, type QueueSettings } from "./queue-settings.ts";

/** These receives are not spread. They are for the last tries of the wait, and for its dead letter. */
const SPARE_RECEIVES = 10;

/**
 * Whether the wait must end now, although it has time left. One receive remains, for the case that
 * its dead letter cannot be stored.
 */
export const isOutOfReceives = (record: QueueRecord, { maxAttempts }: RetryPolicy): boolean =>
  receiveCount(record) >= maxAttempts - 1;

export function outlastsUsualPauses(
  record: QueueRecord,
  endsAt: number,
  now: number,
  { maxAttempts, pauseSeconds }: RetryPolicy,
): boolean {
  const receivesLeft = maxAttempts - SPARE_RECEIVES - receiveCount(record);
  return endsAt > now + receivesLeft * pauseSeconds * 1_000;
}

/** The latest time until which the receives can be spread. */
export const computeSpreadEnd = (record: QueueRecord, settings: QueueSettings): number =>
  computeLatestReturn(record, (settings.maxReceives ?? 0) - SPARE_RECEIVES, settings);

/**
 * Divides the rest of the wait by the receives that are left. Each delivery does that anew, so the
 * receives that an outage has taken make the later pauses longer.
 *
 * @returns the next pause in whole seconds; undefined if the visibility timeout is long enough
 */
export function spreadReceives(
  record: QueueRecord,
  endsAt: number,
  now: number,
  settings: QueueSettings,
): number | undefined {
  const { maxReceives = Infinity, visibilitySeconds } = settings;
  const pausesLeft = Math.max(1, maxReceives - SPARE_RECEIVES - receiveCount(record) + 1);
  const end = Math.min(endsAt, computeSpreadEnd(record, settings));
  const seconds = Math.floor((end - now) / 1_000 / pausesLeft);
  return seconds > visibilitySeconds ? seconds : undefined;
}
