import type { EventDetail } from "@todoke/operations/contract";

/**
 * After an action on its dead letter, the API also answers for an event that was never recorded.
 * Like an expired event, it has no inbox row.
 *
 * @returns the state of such an event, or undefined for any other
 */
export function findUnrecordedState(
  detail: EventDetail | undefined,
): "dead_letter" | "discarded" | undefined {
  if (detail === undefined || detail.event || detail.receipt) return undefined;
  const has = (wanted: "open" | "discarded") =>
    detail.dead_letters.some(({ kind, status }) => kind === "dead_letter" && status === wanted);
  if (has("open")) return "dead_letter";
  return has("discarded") ? "discarded" : undefined;
}
