// Why a subscriber's inbox has no row for an event. A subscriber stores nothing for an event that it
// skips, so that it can still handle that event later.
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { readSubscriberReport } from "@todoke/core/ops/subscribers";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import type { OperationsContext } from "../base/context.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { reportsNoHandler } from "../jobs/replay-handlers.ts";

export interface PublishedEvent {
  readonly type: string;
  /** Epoch milliseconds. */
  readonly recordedAt: number;
  /** When it was last published, in epoch milliseconds. NaN if it is pending, or that is unknown. */
  readonly sentAt: number;
  /** Only its receipt is left, which lacks the time of sending. */
  readonly isExpired: boolean;
}

/** @returns undefined if no reason is known, as for a notification that is still in the queue */
export async function findNotSeenReason(
  event: PublishedEvent,
  subscription: Subscription,
  context: OperationsContext,
): Promise<c.Delivery["reason"]> {
  if (subscription.types?.includes(event.type) === false) return "not_in_types";
  const [hasNoHandler, createdAt] = await Promise.all([
    lacksHandler(event, subscription, context),
    readCreationTime(subscription, context),
  ]);
  if (hasNoHandler) return "no_handler";
  if (createdAt > event.sentAt) return "added_later";
  if (event.isExpired && createdAt > event.recordedAt) return "added_after_recording";
  return subscription.isFilterDenied ? "types_unknown" : undefined;
}

async function lacksHandler(
  { type, recordedAt }: PublishedEvent,
  { endpoint }: Subscription,
  context: OperationsContext,
): Promise<boolean> {
  const report = await readSubscriberReport(endpoint, context);
  const { handlers_at = 0 } = report ?? {};
  // The subscriber's function reports its handlers as it works, and each process pauses for
  // `REPEAT_MILLISECONDS` between reports. A report from before the event may be from older code.
  // Suppose that a deploy adds the handler and cannot start. It reports nothing, and the
  // notification waits in the queue. That must not look like a skip.
  const isCurrent = handlers_at >= recordedAt - REPEAT_MILLISECONDS;
  return isCurrent && reportsNoHandler(report ?? {}, type);
}

/** @returns epoch milliseconds, or NaN if SQS does not answer. The other evidence is still useful. */
const readCreationTime = ({ queueUrl: QueueUrl }: Subscription, { sqs }: OperationsContext) =>
  sqs.send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ["CreatedTimestamp"] })).then(
    ({ Attributes }) => Number(Attributes?.CreatedTimestamp) * 1_000,
    () => Number.NaN,
  );
