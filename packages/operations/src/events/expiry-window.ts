// Where to find the events that expire soon. No index has the TTL, but nearly every event is sent
// as it is recorded, so its TTL follows from its place in the timeline.
import { DAY_MILLISECONDS, HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

const MILLISECONDS: Readonly<Record<c.ExpiresWithin, number>> = {
  hour: HOUR_MILLISECONDS,
  day: DAY_MILLISECONDS,
  week: 7 * DAY_MILLISECONDS,
};
/** Retention starts when an event is sent, which can be hours after it was recorded. */
const SENT_LATE_MILLISECONDS = DAY_MILLISECONDS;

export const getRetentionDays = (context: OperationsContext): number =>
  context.retentionDays ?? limits.defaultRetentionDays;

/**
 * The period in which the events that expire within this time were recorded.
 *
 * @param now epoch milliseconds
 */
export function computeExpiryWindow(
  within: c.ExpiresWithin,
  now: number,
  context: OperationsContext,
): { readonly from: string; readonly to: string } {
  const retentionStart = now - getRetentionDays(context) * DAY_MILLISECONDS;
  return {
    from: isoTime(retentionStart - SENT_LATE_MILLISECONDS),
    // A TTL is rounded down to whole seconds.
    to: isoTime(retentionStart + MILLISECONDS[within] + 999),
  };
}

/** False for a row that has already expired, and that DynamoDB has not deleted yet. */
export const expiresWithin = ({ ttl }: InboxRow, within: c.ExpiresWithin, now: number): boolean =>
  ttl !== undefined && ttl * 1_000 > now && ttl * 1_000 <= now + MILLISECONDS[within];
