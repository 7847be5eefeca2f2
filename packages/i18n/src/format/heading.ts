import type { Overview } from "@todoke/operations/contract";
import type { Card } from "./cards.ts";
import type { Format } from "./format.ts";

/**
 * The overview's heading, which says whether to act. If a problem is the reason, its card explains
 * it.
 */
export interface Heading {
  readonly verdict: string;
  /** Why the state is unknown. */
  readonly why?: string | undefined;
  /** There is no problem, and no doubt about that. */
  readonly isHealthy?: true;
}

export function chooseOverviewHeading(
  overview: Overview,
  cards: readonly Card[],
  { t }: Format,
): Heading {
  const { state } = t().overview;
  if (cards.some(({ cause }) => cause.severity !== "info")) return { verdict: state.act };
  // If a service does not answer, the absence of errors proves nothing.
  if (overview.unanswered.length > 0) {
    return { verdict: state.unknown, why: state.unanswered(overview.unanswered.join(", ")) };
  }
  const unknown = overview.subscribers?.find(({ progress }) => progress?.state === "unknown");
  if (unknown) {
    // If notifications wait, the queue was read. The subscriber has then never run, or is not made
    // with `createSubscriber`.
    const why = unknown.progress?.waiting ? state.silent : state.noProgress;
    return { verdict: state.unknown, why: why(unknown.name) };
  }
  if (cards.length > 0) return { verdict: state.wait };
  if (overview.is_new) return { verdict: state.nothingYet };
  return { verdict: state.healthy, isHealthy: true };
}

/** What a pipeline without problems has done in this minute and the one before. */
export function describePipelineActivity(
  { pipeline, event_queue }: Overview,
  format: Format,
): string {
  const { activity } = format.t().overview;
  const { consumer, publishing, recorded_per_minute, ignored_per_minute, last_event_at } = pipeline;
  if (recorded_per_minute > 0)
    return publishing.finished_per_minute ? activity.sending : activity.recording;
  // Unlike `recorded_per_minute`, this count includes duplicates.
  if (event_queue?.recorded) return activity.onlyKnown;
  if (ignored_per_minute) return activity.ignoring;
  const hasWork = consumer.waiting || consumer.finished_per_minute || consumer.given_up_per_minute;
  if (hasWork || last_event_at === undefined) return activity.notRecording;
  return activity.silent(format.longDuration((format.now() - Date.parse(last_event_at)) / 1_000));
}
