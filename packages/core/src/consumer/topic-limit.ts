import type { TimeLeft } from "../base/time.ts";
import { notificationBytes, sizeRefusal } from "../definition/notification.ts";
import type { Topic } from "../publishing/topic.ts";
import { type Refused, type Retry, refused, retry } from "../recording/outcome.ts";
import type { Prepared, PreparedEvent } from "../recording/prepared-event.ts";
import type { Decided, ReceivedEvent } from "./content.ts";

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
async function topicOutcome(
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

/** @returns the event, without its trace if only that is over the limit, or why it does not fit */
export async function fitTopic(
  decided: Decided,
  sizeLimit: ReadSizeLimit | undefined,
): Promise<Prepared | Refused | Retry> {
  const outcome = await topicOutcome(decided.event, sizeLimit);
  if (outcome === undefined) return decided;
  const plain = decided.withoutTrace?.();
  return plain?.kind === "prepared" ? fitTopic(plain, sizeLimit) : outcome;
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
      const outcome = await fitTopic(one.content, sizeLimit);
      if (outcome.kind === "prepared") return { ...one, content: outcome };
      return outcome.kind === "refused"
        ? { ...one, content: { ...outcome, eventId, eventType, identified: event } }
        : { ...one, content: { ...outcome, eventId, eventType } };
    }),
  );
