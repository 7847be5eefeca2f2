import { crc32 } from "node:zlib";
import { isJsonObject } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { isoTime } from "../base/time.ts";
import type { Notification } from "../definition/notification.ts";
import { type Item, toPlain } from "../dynamodb/attribute-value.ts";
import type { QueueRecord } from "../messages/message.ts";

/** The values of `sent_by`. */
export const senders = ["consumer", "redelivery", "sweeper", "operator"] as const;
export type Sender = (typeof senders)[number];

/**
 * What ElectroDB adds to each row of `Inbox`. The consumer writes its rows without ElectroDB, whose
 * validation would cost CPU time for every event.
 */
export const ENTITY_COLUMNS = { __edb_e__: "processed_event", __edb_v__: "1" } as const;

/** A business row that an event wrote: its table as deployed, and its key. */
export interface WrittenRow {
  readonly table: string;
  readonly key: Readonly<Record<string, unknown>>;
}

/** A timer in the inbox row of the event that has set it. Id and type are those of the due event. */
export interface ListedTimer {
  readonly event_id: string;
  readonly event_type: string;
  readonly due_at: string;
}

/**
 * An inbox row as it is read. Another program may have written it, with only an id and a status, so
 * a missing or invalid column is undefined and never an error. Times are ISO 8601 in UTC; `ttl` is
 * in epoch seconds.
 */
export interface InboxRow {
  readonly event_id: string;
  /** Any stored value other than `sent` is read as `pending`. */
  readonly status: "pending" | "sent";
  readonly event_type: string | undefined;
  readonly fingerprint: string | undefined;
  readonly digest: string | undefined;
  readonly notification: Notification | undefined;
  /** The event has no notification. Its `status` is `sent`, although nothing was published. */
  readonly no_notification: boolean;
  readonly recorded_at: string | undefined;
  readonly due_at: string | undefined;
  readonly sent_at: string | undefined;
  /** When its retries were stopped. */
  readonly parked_at: string | undefined;
  /** An admin has removed the notification and all other content. */
  readonly erased_at?: string | undefined;
  /** Publish attempts that were started. */
  readonly attempts: number;
  /** Why the last attempt failed. Missing during an attempt and after a crash. */
  readonly last_error: string | undefined;
  readonly sent_by: Sender | undefined;
  /** The id that SNS gave the last notification. A pending row has one only after a republish. */
  readonly message_id: string | undefined;
  readonly source: {
    readonly envelope: string | undefined;
    readonly message_id: string | undefined;
    readonly group_id: string | undefined;
    readonly sequence: string | undefined;
    /** The event's position in its FIFO message, if it is not the first. */
    readonly position?: number | undefined;
    readonly receive_count: number | undefined;
    /** When SQS received the message from the producer. */
    readonly received_at: string | undefined;
    readonly trace_id: string | undefined;
    readonly caused_by?: string | undefined;
  };
  readonly wrote: readonly WrittenRow[];
  /** The event also wrote rows whose keys are not stored. */
  readonly wrote_more?: true;
  readonly timers?: readonly ListedTimer[];
  /** The row never expires. */
  readonly keep: boolean;
  readonly ttl: number | undefined;
  readonly pending_shard: string | undefined;
}

export function receivedAtOf({ attributes }: QueueRecord): string | undefined {
  const sent = Number(attributes.SentTimestamp);
  return sent > 0 ? isoTime(sent) : undefined;
}

export function readRow(item: Item): InboxRow {
  const row = toPlain(item);
  const source = isJsonObject(row.source) ? row.source : {};
  return {
    event_id: asText(row.event_id) ?? "",
    status: row.status === "sent" ? "sent" : "pending",
    event_type: asText(row.event_type),
    fingerprint: asText(row.fingerprint),
    digest: asText(row.digest),
    notification: isNotification(row.notification) ? row.notification : undefined,
    no_notification: row.no_notification === true,
    recorded_at: asText(row.recorded_at),
    due_at: asText(row.due_at),
    sent_at: asText(row.sent_at),
    parked_at: asText(row.parked_at),
    erased_at: asText(row.erased_at),
    attempts: asNumber(row.attempts) ?? 0,
    last_error: asText(row.last_error),
    sent_by: senders.find((sender) => sender === row.sent_by),
    message_id: asText(row.message_id),
    source: {
      envelope: asText(source.envelope),
      message_id: asText(source.message_id),
      group_id: asText(source.group_id),
      sequence: asText(source.sequence),
      position: asNumber(source.position),
      receive_count: asNumber(source.receive_count),
      received_at: asText(source.received_at),
      trace_id: asText(source.trace_id),
      caused_by: asText(source.caused_by),
    },
    wrote: Array.isArray(row.wrote) ? row.wrote.filter(isWrittenRow) : [],
    ...(row.wrote_more === true && { wrote_more: true }),
    ...(Array.isArray(row.timers) && { timers: row.timers.filter(isListedTimer) }),
    // A row without `shard` is another program's. It is not in the timeline index, so the migration
    // never gives it a receipt. Unless it has a TTL already, it must therefore never expire.
    keep: row.keep === true || (row.shard === undefined && row.ttl === undefined),
    ttl: asNumber(row.ttl),
    pending_shard: asText(row.pending_shard),
  };
}

const asText = (value: unknown): string | undefined =>
  typeof value === "string" ? value : undefined;

const asNumber = (value: unknown): number | undefined =>
  typeof value === "number" ? value : undefined;

const isNotification = (value: unknown): value is Notification =>
  isJsonObject(value) &&
  typeof value.body === "string" &&
  (value.subject === undefined || typeof value.subject === "string") &&
  (value.attributes === undefined ||
    (isJsonObject(value.attributes) &&
      Object.values(value.attributes).every((attribute) => typeof attribute === "string")));

const isWrittenRow = (value: unknown): value is WrittenRow =>
  isJsonObject(value) && typeof value.table === "string" && isJsonObject(value.key);

const isListedTimer = (value: unknown): value is ListedTimer =>
  isJsonObject(value) &&
  [value.event_id, value.event_type, value.due_at].every((field) => typeof field === "string");

/**
 * The partition of both indexes in which an event is listed. CRC-32 spreads even consecutive ids
 * evenly. Stored rows depend on this function, so it must never change.
 *
 * @returns "00" to "15"
 */
export const shardOf = (eventId: string): string => formatShard(crc32(eventId) % limits.shardCount);

export const allShards = (): readonly string[] =>
  Array.from({ length: limits.shardCount }, (_, index) => formatShard(index));

const formatShard = (index: number): string => String(index).padStart(2, "0");

/** The partition of the `pending` index for a shard's stopped rows. The sweeper only counts them. */
export const stoppedPartition = (shard: string): string => `parked-${shard}`;
