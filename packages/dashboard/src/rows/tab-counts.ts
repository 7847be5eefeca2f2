// The count of each tab of Events, from the overview and the summary.
import type { Count, EventSummary, Overview } from "@todoke/operations/contract";
import { number, t } from "../text/text.ts";
import type { Tab } from "./tabs.ts";

export interface CountSources {
  readonly overview: Overview | undefined;
  readonly summary: EventSummary | undefined;
}

export interface TabCount extends Count {
  readonly isEstimate?: boolean;
  /** Which of its events are also in another count. */
  readonly overlaps?: readonly string[];
}

/** The API takes only counts of at least this size from its cache, so smaller counts are exact. */
const LARGE_COUNT = 100;

export const toExactCount = (count: number | undefined): Count | undefined =>
  count === undefined ? undefined : { count, capped: false };

/**
 * A count of which a part may not have been read. It is then a lower bound, and 0 says nothing.
 */
export function toPartialCount(count: number | undefined, lacksPart = false): Count | undefined {
  if (!lacksPart) return toExactCount(count);
  return count ? { count, capped: true } : undefined;
}

export function countTab(tab: Tab, sources: CountSources): TabCount | undefined {
  const count = readCounts(sources)[tab];
  return (
    count && {
      ...count,
      isEstimate: isEstimate(tab, count, sources),
      overlaps: tab === "retrying" ? describeRetryingOverlaps(count, sources) : [],
    }
  );
}

/** Most apps have no events without a notification, so that count is shown only if they have. */
export const mayHaveNoNotification = ({ summary }: CountSources): boolean =>
  summary?.inbox !== undefined && summary.inbox.no_notification?.count !== 0;

function readCounts({ overview, summary }: CountSources): Record<Tab, Count | undefined> {
  const { pending, stale, parked } = overview?.backlog ?? {};
  // A small inbox has all its counts in one response, so that they add up to Recorded.
  const unsent = summary?.inbox?.unsent;
  return {
    retrying: overview?.retrying_by?.consumer,
    letters: toExactCount(overview?.dead_letters?.count),
    recorded: summary?.inbox?.recorded,
    // The API's `pending` includes the overdue events.
    pending:
      toExactCount(unsent?.on_time) ??
      (pending && stale && { ...pending, count: Math.max(0, pending.count - stale.count) }),
    stale: toExactCount(unsent?.stale) ?? stale,
    parked: toExactCount(unsent?.parked) ?? parked,
    sent: summary?.inbox?.sent,
    no_notification: summary?.inbox?.no_notification,
    subscribersRetrying: overview?.retrying_by?.subscribers,
    // A notification is in the undelivered queue before it has a row.
    undelivered: toPartialCount(overview?.undelivered, overview?.unanswered.includes("SQS")),
  };
}

function isEstimate(
  tab: Tab,
  { count, capped }: Count,
  { overview, summary }: CountSources,
): boolean {
  if (capped || tab === "letters" || tab === "undelivered") return false;
  // The summary has these counts, and in a small inbox also the unsent ones.
  if (tab === "recorded" || tab === "sent" || tab === "no_notification")
    return !summary?.inbox?.exact;
  const isUnsent = tab === "pending" || tab === "stale" || tab === "parked";
  if (isUnsent && summary?.inbox?.unsent) return false;
  // Pending is the difference of two counts. Those can be large estimates although the difference
  // is small.
  const counted = tab === "pending" && count > 0 ? overview?.backlog.pending.count : count;
  return overview?.counted_at !== undefined && (counted ?? 0) >= LARGE_COUNT;
}

function describeRetryingOverlaps({ count }: Count, { overview }: CountSources): string[] {
  const words = t().counts;
  // On FIFO, the consumer also retries an event that it has recorded and could not publish.
  const mayBeRecorded = overview?.fifo && count > 0 && overview.backlog.pending.count > 0;
  // A redriven dead letter stays open until the consumer has processed it.
  const redriven = overview?.dead_letters?.count && overview.retrying_by?.redriven;
  return [
    ...(mayBeRecorded ? [words.overlap] : []),
    ...(redriven ? [words.redriven(number(redriven))] : []),
  ];
}
