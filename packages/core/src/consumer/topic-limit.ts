import type { Refusal } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import { notificationBytes, sizeRefusal } from "../definition/notification.ts";
import type { Topic } from "../publishing/topic.ts";
import type { PreparedEvent } from "../recording/record.ts";

/** Reads the topic's `MaximumMessageSize`. */
export type SizeLimit = () => ReturnType<Topic["sizeLimit"]>;

/** All events of a batch share one answer. */
export function askOnce(topic: Pick<Topic, "sizeLimit">, timeLeft: TimeLeft): SizeLimit {
  let answer: ReturnType<SizeLimit> | undefined;
  return () => {
    answer ??= topic.sizeLimit(timeLeft);
    return answer;
  };
}

/** The lowest `MaximumMessageSize` that a topic can have. */
const FITS_ANY_TOPIC_BYTES = 1_024;

type TopicOutcome =
  | ({ readonly kind: "refused" } & Refusal)
  | { readonly kind: "given-back"; readonly why: "unavailable"; readonly error: string };

/** @returns undefined if the event's notification fits the topic. A small one needs no call to SNS. */
export async function topicOutcome(
  event: PreparedEvent,
  sizeLimit: SizeLimit | undefined,
): Promise<TopicOutcome | undefined> {
  const bytes = event.notification ? notificationBytes(event, event.notification) : 0;
  if (bytes <= FITS_ANY_TOPIC_BYTES || sizeLimit === undefined) return undefined;
  const { maxBytes, error } = await sizeLimit();
  const refusal = sizeRefusal(bytes, maxBytes);
  if (refusal === undefined) return undefined;
  return error === undefined
    ? { kind: "refused", ...refusal }
    : { kind: "given-back", why: "unavailable", error };
}
