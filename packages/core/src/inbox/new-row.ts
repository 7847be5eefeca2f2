import { limits } from "../base/limits.ts";
import { isoTime } from "../base/time.ts";
import type { Notification } from "../definition/notification.ts";
import { findCausedByText } from "../messages/caused-by.ts";
import type { Fingerprinted } from "../messages/fingerprint.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { NewRow } from "./entity.ts";
import { receivedAtOf, shardOf } from "./row.ts";

/** Where and when the consumer has found an event. */
export interface Arrival {
  readonly record: QueueRecord;
  /** The event's position in its message, from 0. */
  readonly position: number;
  /** Epoch milliseconds. */
  readonly now: number;
}

interface NewEvent extends Omit<Fingerprinted, "mismatch"> {
  readonly eventId: string;
  readonly notification: Notification | undefined;
}

/**
 * A new inbox row is pending. The consumer is about to publish it, so it is due for the sweeper only
 * after that consumer must have ended. Without a notification, the row is final at once.
 */
export function createInboxRow(
  event: NewEvent,
  envelope: string,
  { record, position, now }: Arrival,
): NewRow {
  const received_at = receivedAtOf(record);
  const caused_by = findCausedByText(record);
  const shard = shardOf(event.eventId);
  const { MessageGroupId, SequenceNumber, AWSTraceHeader } = record.attributes;
  return {
    event_id: event.eventId,
    event_type: event.eventType,
    fingerprint: event.fingerprint,
    digest: event.digest,
    recorded_at: isoTime(now),
    source: {
      envelope,
      message_id: record.messageId,
      receive_count: receiveCount(record),
      ...(received_at === undefined ? {} : { received_at }),
      ...(MessageGroupId === undefined ? {} : { group_id: MessageGroupId }),
      ...(SequenceNumber === undefined ? {} : { sequence: SequenceNumber }),
      ...(MessageGroupId === undefined || position === 0 ? {} : { position }),
      ...(AWSTraceHeader === undefined ? {} : { trace_id: AWSTraceHeader }),
      ...(caused_by === undefined ? {} : { caused_by }),
    },
    shard,
    ...(event.notification
      ? {
          status: "pending" as const,
          notification: { ...event.notification },
          attempts: 1,
          due_at: isoTime(now + limits.sweepGraceSeconds * 1_000),
          pending_shard: shard,
        }
      : { status: "sent" as const, no_notification: true, attempts: 0 }),
  };
}
