// How far back a job can reach. An expired event leaves no entry in the timeline, so a selection by time
// cannot count it. Each `now` is epoch milliseconds.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

/**
 * @returns the time before which events have expired, if the selection begins before that. Only
 * sent events expire.
 */
export function findRetentionEnd(
  { from = "", state = "sent", event_ids }: c.ReplayEvents,
  now: number,
  { retentionDays = limits.defaultRetentionDays }: OperationsContext,
): string | undefined {
  const end = isoTime(now - daysToSeconds(retentionDays) * 1_000);
  return event_ids === undefined && state === "sent" && from < end ? end : undefined;
}

/**
 * Like `findRetentionEnd`, for a job or its preview. Without `force`, a republish takes no sent
 * event.
 */
export function findJobRetentionEnd(
  request: c.JobBody | c.JobPreviewBody,
  now: number,
  context: OperationsContext,
): string | undefined {
  if (!("events" in request) || ("force" in request && !request.force)) return undefined;
  return findRetentionEnd(request.events, now, context);
}
