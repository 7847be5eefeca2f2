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

function summary({ title }: Card, others: number, { t, number }: Format): string {
  const { state } = t().overview;
  return state.sentence(title) + (others > 0 ? state.more(number(others)) : "");
}
