import type { Cause, Overview } from "@todoke/operations/contract";
import { describeEarlierAttemptOfAny } from "../earlier-attempt.ts";
import type { Format } from "../format.ts";
import { describeHeldGroups } from "../held-groups.ts";

/** The path of the page that lists the events which the consumer, or a subscriber, retries. */
export function buildRetryingPath(
  subscriber: string | undefined,
  filter: Readonly<Partial<Record<"reason" | "type" | "group", string | undefined>>> = {},
): string {
  const query = new URLSearchParams({
    reader: subscriber ? `subscriber:${subscriber}` : "consumer",
  });
  for (const [name, value] of Object.entries(filter)) if (value) query.set(name, value);
  return `/retrying?${query}`;
}

/** If the last failure is older than this, the page does not claim that a service still fails. */
const CURRENT_MILLISECONDS = 25_000;

export type CardFacts = ReturnType<typeof buildCardFacts>;

/** A cause, with the figures and phrases that several cards use. */
export function buildCardFacts(cause: Cause, overview: Overview, format: Format) {
  const { t, moment, relative, duration, number, countText } = format;
  const { backlog, event_queue: queue, deployed_at } = overview;
  const { cards, buttons } = t().overview;
  const since = cause.since ? moment(cause.since) : "";
  const subscriber = cause.subscriber ?? "";
  const its = overview.subscribers?.find(({ name }) => name === subscriber);
  const progress = cause.subscriber ? its?.progress : overview.pipeline.consumer;
  const held = describeHeldGroups(cause, progress, format);
  return {
    cause,
    overview,
    format,
    cards,
    buttons,
    since,
    subscriber,
    /** The overview's entry for the cause's subscriber. */
    its,
    progress,
    /** A text about the FIFO groups that the cause holds back, or "". */
    held,
    /** The cause's age. */
    waited: duration((format.now() - Date.parse(cause.since ?? "")) / 1_000 || 0, 1),
    pending: countText(backlog.pending),
    queued: queue ? cards.queued(number(queue.waiting + queue.in_flight)) : "",
    types: cause.event_types?.join(", ") ?? "",
    latest: cause.failed_at && cards.latest(relative(cause.failed_at, 1)),
    lastDeploy: deployed_at && cards.lastDeploy(moment(deployed_at)),
    sinceNote: since && cards.since(since),
    groupsWait: overview.fifo && !held ? cards.fifo.groupsWait : "",
    earlierAttempt: describeEarlierAttemptOfAny(cause, format),
    /**
     * Whether the list of retrying events has the cause's events. Messages that crash the consumer,
     * or that it has not received, are in no list. Only its log can name them.
     */
    isListed: Boolean(progress?.retrying && (cause.error || cause.reason)),
    toRetrying: (filter?: Parameters<typeof buildRetryingPath>[1]) => ({
      button: buttons.retrying,
      href: buildRetryingPath(cause.subscriber, filter),
    }),
    outageTitle: (titleWhileFailing: string, name: string) =>
      !cause.failed_at || format.now() - Date.parse(cause.failed_at) < CURRENT_MILLISECONDS
        ? titleWhileFailing
        : cards.lastFailed(name, moment(cause.failed_at)),
  };
}
