import type { Overview } from "@todoke/api/contract";
import type { Card } from "./cards.ts";
import type { Format } from "./format.ts";

/** The first sentence: whether to act, then the problem with the largest effect. */
export function headingOf(overview: Overview, cards: readonly Card[], format: Format): string {
  const { state } = format.t().overview;
  const urgent = cards.find(({ cause }) => cause.severity !== "info");
  if (urgent) return state.act + summary(urgent, cards.length - 1, format);
  // The absence of errors is no evidence.
  if (overview.unanswered.length > 0) return state.unanswered(overview.unanswered.join(", "));
  const unknown = overview.subscribers?.find(({ progress }) => progress?.state === "unknown");
  if (unknown) return state.noProgress(unknown.name);
  if (cards[0]) return state.wait + summary(cards[0], cards.length - 1, format);
  return overview.is_new ? state.nothingYet : state.healthy;
}

/** What a pipeline without problems does. It is known for this minute and the one before. */
export function activityOf({ pipeline, event_queue }: Overview, format: Format): string {
  const { activity } = format.t().overview;
  const { consumer, publishing, recorded_per_minute, ignored_per_minute, last_event_at } = pipeline;
  if (recorded_per_minute > 0)
    return publishing.finished_per_minute ? activity.sending : activity.recording;
  if (event_queue?.recorded) return activity.onlyKnown;
  if (ignored_per_minute) return activity.ignoring;
  const hasWork = consumer.waiting || consumer.finished_per_minute || consumer.given_up_per_minute;
  if (hasWork || last_event_at === undefined) return activity.notRecording;
  return activity.silent(format.longDuration((format.now() - Date.parse(last_event_at)) / 1_000));
}

function summary({ title }: Card, others: number, { t, number }: Format): string {
  const { state } = t().overview;
  return state.sentence(title) + (others > 0 ? state.more(number(others)) : "");
}
