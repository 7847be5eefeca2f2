import type { CardFacts } from "./facts.ts";

/**
 * How much work a cause concerns, with its unit.
 *
 * @returns undefined if that is not known, or if the title has it
 */
export function formatCauseCount({
  cause,
  overview,
  format,
  its,
  pending,
}: CardFacts): string | undefined {
  const { units } = format.t().overview;
  const { event_queue: queue } = overview;
  const formatWithUnit = (unit: keyof typeof units, count: number | undefined) =>
    count === undefined ? undefined : units[unit](format.number(count));
  /** The card's button opens the tab Overdue, which lacks the other unsent events. */
  function formatIfPartIsOverdue(): string | undefined {
    const { stale, pending: unsent } = overview.backlog;
    const isPart = stale.count > 0 && stale.count < unsent.count;
    return isPart ? units.overdue(format.countText(stale)) : undefined;
  }
  switch (cause.code) {
    case "not_recording":
    case "consumer_behind":
    case "consumer_slow":
    case "consumer_paused":
    case "dev_not_running":
    case "awaiting_retry":
      return formatWithUnit("waiting", queue && queue.waiting + queue.in_flight);
    case "subscriber_stalled":
    case "subscriber_failing":
    case "subscriber_behind":
    case "subscriber_slow":
    case "sent_again":
      return formatWithUnit("waiting", its?.waiting);
    case "not_announcing":
      return formatIfPartIsOverdue() ?? units.unsent(pending);
    case "catching_up":
      return formatIfPartIsOverdue();
    case "sweeper_late":
    case "sweeper_failing":
    case "sweeper_paused":
      return units.unsent(pending);
    case "load_failing":
    case "no_database":
    case "commit_unknown":
    case "type_ignored":
      return formatWithUnit("events", cause.count);
    case "webhook_refused":
      return formatWithUnit("requests", cause.count);
    case "lost_work":
      return formatWithUnit("warnings", cause.count);
    case "not_yet":
      return cause.severity === "info" ? formatWithUnit("events", cause.count) : undefined;
    default:
      return undefined;
  }
}
