// What the timeline says about an event at one subscriber.
import type { Delivery, RetryingEvent, Step } from "@todoke/operations/contract";
import { hasFailed, retryReasonText } from "../../rows/retrying-table.tsx";
import { t } from "../../text/text.ts";
import { isRerunOf } from "./timeline-order.ts";

export interface DeliveryView {
  readonly tone: "idle" | "good" | "warn" | "bad" | "accent";
  readonly title: string;
  readonly note: string;
  readonly at: string | undefined;
  readonly error: string | undefined;
}

const TONES: Readonly<Record<Delivery["state"], DeliveryView["tone"]>> = {
  handled: "good",
  handling: "accent",
  failed: "warn",
  undelivered: "bad",
  not_seen: "idle",
  untracked: "idle",
};

/** Each copy of a notification has a row of its own. One that fails says more than one that waits. */
function retryOf({ subscriber }: Delivery, retries: readonly RetryingEvent[]) {
  const own = retries.filter(({ reader }) => reader === `subscriber:${subscriber}`);
  return own.find(hasFailed) ?? own[0];
}

/** A retry is evidence that the subscriber has got the notification, whatever its types are now. */
export const isSkipped = (delivery: Delivery, retries: readonly RetryingEvent[]): boolean =>
  (delivery.reason === "not_in_types" || delivery.reason === "no_handler") &&
  retryOf(delivery, retries) === undefined;

export function describeDelivery(
  delivery: Delivery,
  retries: readonly RetryingEvent[],
  steps: readonly Step[] = [],
): DeliveryView {
  const { subscriber, state, reason, attempts, at, detail } = delivery;
  const words = t().event;
  const retry = retryOf(delivery, retries);
  // The inbox cannot tell a failure from a wait on purpose, and a retry row can.
  if (retry && ["failed", "not_seen", "untracked"].includes(state)) {
    return {
      tone: hasFailed(retry) ? "warn" : "accent",
      title: t().retrying.atSubscriber(subscriber),
      note: `${retryReasonText(retry)} · ${words.steps.attempts(retry.attempts)}`,
      at: retry.last_at,
      error: retry.error,
    };
  }
  if (reason === "reopened") {
    const title = words.delivery.reopened(subscriber);
    return { tone: "accent", title, note: words.notSeen.reopened, at, error: undefined };
  }
  // After Repeat handler, "2 attempts" would suggest that the first one has failed.
  const wasRerun = attempts !== 1 && steps.some((step) => isRerunOf(delivery, step));
  const countText = wasRerun ? t().runAgain.starts : words.steps.attempts;
  const found = delivery.missed ? t().missed.inTimeline : "";
  const isAddedLater = reason === "added_later";
  const note =
    isAddedLater || reason === "types_unknown" ? words.notSeen[reason] : words.deliveryNote[state];
  return {
    tone: TONES[state],
    title: words.delivery[isAddedLater ? reason : state](subscriber),
    note: [attempts && countText(attempts), found + note].filter(Boolean).join(" · "),
    at,
    // While the handler runs again, the error of its last attempt stays.
    error: state === "handling" ? retry?.error : detail,
  };
}
