import type { TimeLeft } from "../base/time.ts";
import { notificationBytes, sizeRefusal } from "../definition/notification.ts";
import type { Topic } from "../publishing/topic.ts";
import { type Refused, type Retry, refused, retry } from "../recording/outcome.ts";
import type { PreparedEvent } from "../recording/prepared-event.ts";
import type { ReceivedEvent } from "./content.ts";

/** Reads the topic's `MaximumMessageSize`. */
export type ReadSizeLimit = () => ReturnType<Topic["sizeLimit"]>;

/** All events of a batch share one answer. */
export function askOnce(topic: Pick<Topic, "sizeLimit">, timeLeft: TimeLeft): ReadSizeLimit {
  let answer: ReturnType<ReadSizeLimit> | undefined;
  return () => {
    answer ??= topic.sizeLimit(timeLeft);
    return answer;
  };
}

/** The lowest `MaximumMessageSize` that a topic can have. */
const FITS_ANY_TOPIC_BYTES = 1_024;

/** @returns undefined if the event's notification fits the topic. A small one needs no call to SNS. */
export async function topicOutcome(
  event: PreparedEvent,
  sizeLimit: ReadSizeLimit | undefined,
): Promise<Refused | Retry | undefined> {
  const bytes = event.notification ? notificationBytes(event, event.notification) : 0;
  if (bytes <= FITS_ANY_TOPIC_BYTES || sizeLimit === undefined) return undefined;
  const { maxBytes, error } = await sizeLimit();
  const refusal = sizeRefusal(bytes, maxBytes);
  if (refusal === undefined) return undefined;
  // If SNS did not answer, `maxBytes` is only a guess. An outage must not make a dead letter.
  return error === undefined ? refused(refusal) : retry("unavailable", error);
}

/** Refuses the prepared events whose notifications are too large for the topic. */
export const checkTopicLimit = (
  received: readonly ReceivedEvent[],
  sizeLimit: ReadSizeLimit,
): Promise<readonly ReceivedEvent[]> =>
  Promise.all(
    received.map(async (one): Promise<ReceivedEvent> => {
      if (one.content.kind !== "prepared") return one;
      const { event } = one.content;
      const { eventId, eventType } = event;
      const outcome = await topicOutcome(event, sizeLimit);
      if (outcome === undefined) return one;
      return outcome.kind === "refused"
        ? { ...one, content: { ...outcome, eventId, eventType, identified: event } }
        : { ...one, content: { ...outcome, eventId, eventType } };
    }),
  );
