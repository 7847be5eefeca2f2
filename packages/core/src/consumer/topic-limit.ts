// Checks each notification against the size limit of the SNS topic, before its event is recorded.
import type { TimeLeft } from "../base/time.ts";
import { notificationBytes, sizeRefusal } from "../definition/notification.ts";
import type { Topic } from "../publishing/topic.ts";
import { createRetry, type Refused, type Retry, toRefused } from "../recording/outcome.ts";
import type { Prepared, PreparedEvent } from "../recording/prepared-event.ts";
import type { Decided, ReceivedEvent } from "./content.ts";

/** Reads the topic's `MaximumMessageSize`. */
export type ReadSizeLimit = () => ReturnType<Topic["sizeLimit"]>;

/** Reads the limit at most once, so that all events of a batch share one call to SNS. */
export function cacheSizeLimit(topic: Pick<Topic, "sizeLimit">, timeLeft: TimeLeft): ReadSizeLimit {
  let response: ReturnType<ReadSizeLimit> | undefined;
  return () => {
    response ??= topic.sizeLimit(timeLeft);
    return response;
  };
}

/** The lowest `MaximumMessageSize` that a topic can have. */
const FITS_ANY_TOPIC_BYTES = 1_024;

const countNotificationBytes = (event: PreparedEvent): number =>
  event.notification ? notificationBytes(event, event.notification) : 0;

/**
 * Checks one event's notification against the limit. A small notification needs no call to SNS.
 *
 * @returns the event, or why it does not fit. If only its trace or its depth is over the limit, the
 *   event is returned without them.
 */
export async function fitTopic(
  decided: Decided,
  sizeLimit: ReadSizeLimit | undefined,
): Promise<Prepared | Refused | Retry> {
  const bytes = countNotificationBytes(decided.event);
  if (bytes <= FITS_ANY_TOPIC_BYTES || sizeLimit === undefined) return decided;
  const { maxBytes, error } = await sizeLimit();
  const smaller = bytes > maxBytes ? decided.within?.(maxBytes) : undefined;
  const fitted = smaller?.kind === "prepared" ? smaller : decided;
  const refusal = sizeRefusal(countNotificationBytes(fitted.event), maxBytes);
  if (refusal === undefined) return fitted;
  // If SNS did not answer, `maxBytes` is only a guess. An outage must not make a dead letter.
  return error === undefined ? toRefused(refusal) : createRetry("unavailable", error);
}

export const checkTopicLimit = (
  received: readonly ReceivedEvent[],
  sizeLimit: ReadSizeLimit,
): Promise<readonly ReceivedEvent[]> =>
  Promise.all(
    received.map(async (receivedEvent): Promise<ReceivedEvent> => {
      if (receivedEvent.content.kind !== "prepared") return receivedEvent;
      const { event } = receivedEvent.content;
      const { eventId, eventType } = event;
      const outcome = await fitTopic(receivedEvent.content, sizeLimit);
      if (outcome.kind === "prepared") return { ...receivedEvent, content: outcome };
      // An earlier delivery may have recorded the event. With `identified`, it then counts as a
      // duplicate, and not as refused.
      return outcome.kind === "refused"
        ? { ...receivedEvent, content: { ...outcome, eventId, eventType, identified: event } }
        : { ...receivedEvent, content: { ...outcome, eventId, eventType } };
    }),
  );
