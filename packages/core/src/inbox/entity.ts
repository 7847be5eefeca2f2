// The ElectroDB entities of the inbox table, and of a subscriber's inbox. The consumer imports only
// types from here: ElectroDB would add 250 KB to its bundle.
import { Entity, type EntityItem } from "electrodb";
import { senders } from "./row.ts";

const byId = {
  pk: { field: "event_id", composite: ["event_id"], template: "${event_id}", casing: "none" },
} as const;

/**
 * An inbox row: an event was recorded, and this is its notification. Attributes have the names of
 * the columns, so code, console and logs agree. Keys hold the producer's id unchanged (`casing:
 * "none"` and bare templates). By default ElectroDB would lower-case it, and two ids could become
 * one.
 *
 * The entities have no table and no client: see dynamodb/requests.ts.
 */
export const Inbox = new Entity({
  model: { service: "todoke", entity: "processed_event", version: "1" },
  attributes: {
    event_id: { type: "string", required: true },
    status: { type: ["pending", "sent"] as const, required: true },
    event_type: { type: "string", required: true },
    fingerprint: { type: "string", required: true },
    digest: { type: "string" },
    notification: {
      type: "map",
      properties: {
        subject: { type: "string" },
        body: { type: "string", required: true },
        attributes: { type: "any" },
      },
    },
    /**
     * The event has no notification. Its status is `sent` from the start, so that no version
     * publishes it.
     */
    no_notification: { type: "boolean" },
    recorded_at: { type: "string", required: true },
    due_at: { type: "string" },
    sent_at: { type: "string" },
    parked_at: { type: "string" },
    erased_at: { type: "string" },
    attempts: { type: "number", required: true },
    last_error: { type: "string" },
    sent_by: { type: senders },
    message_id: { type: "string" },
    source: {
      type: "map",
      properties: {
        envelope: { type: "string" },
        message_id: { type: "string" },
        group_id: { type: "string" },
        /** SQS's sequence number, on a FIFO queue. */
        sequence: { type: "string" },
        /** The event's position in its message. It is left out for the first. */
        position: { type: "number" },
        receive_count: { type: "number" },
        received_at: { type: "string" },
        trace_id: { type: "string" },
        /** Set if a subscriber has sent the event. See messages/caused-by.ts. */
        caused_by: { type: "string" },
      },
    },
    /** The keys of its business rows, so that the API can show them without the definition. */
    wrote: { type: "any" },
    /**
     * The event also wrote rows that `wrote` lacks: in Postgres, or in a table whose key is not
     * known.
     */
    wrote_more: { type: "boolean" },
    /** The timers that the event has set. The list stays when they are sent. */
    timers: { type: "any" },
    /** The row gets no TTL: `keepForever` is set, or the transaction had no room for a receipt. */
    keep: { type: "boolean" },
    ttl: { type: "number" },
    shard: { type: "string", required: true },
    /**
     * With `due_at`, the key of the index `pending`. A row is in that index only while it has this
     * column.
     */
    pending_shard: { type: "string" },
  },
  indexes: {
    byId,
    pending: {
      index: "pending",
      condition: (row: { pending_shard?: string }) => row.pending_shard !== undefined,
      pk: {
        field: "pending_shard",
        composite: ["pending_shard"],
        template: "${pending_shard}",
        casing: "none",
      },
      sk: { field: "due_at", composite: ["due_at"], template: "${due_at}", casing: "none" },
    },
    timeline: {
      index: "timeline",
      pk: { field: "shard", composite: ["shard"], template: "${shard}", casing: "none" },
      sk: {
        field: "recorded_at",
        composite: ["recorded_at"],
        template: "${recorded_at}",
        casing: "none",
      },
    },
  },
});

export type NewRow = EntityItem<typeof Inbox>;

/** See receipt.ts. */
export const Receipts = new Entity({
  model: { service: "todoke", entity: "receipt", version: "1" },
  attributes: {
    /** The `receiptKey`. With a template, ElectroDB would store the id in a second column. */
    event_id: { type: "string", required: true },
    event_type: { type: "string" },
    fingerprint: { type: "string" },
    digest: { type: "string" },
    recorded_at: { type: "string" },
    no_notification: { type: "boolean" },
    superseded: { type: "boolean" },
  },
  indexes: { byId },
});

export type StoredReceipt = EntityItem<typeof Receipts>;

/** A subscriber's claims and receipts. It has only the columns that subscriber-items.ts needs. */
export const SubscriberItems = new Entity({
  model: { service: "todoke", entity: "subscriber_item", version: "1" },
  attributes: {
    /** See subscriber/key.ts. */
    event_id: { type: "string", required: true },
    /** Epoch milliseconds. It is 0 in a released claim. */
    claimed_until: { type: "number" },
    /** It replaces `claimed_until` while the rows of `once` are, or may be, committed. */
    held_until: { type: "number" },
    /** Epoch milliseconds. It makes the item a receipt. */
    done_at: { type: "number" },
    remembered: { type: "string" },
    refusals: { type: "string" },
    /** Stored claims and receipts can have it. Nothing sets it, and the sweeper removes it. */
    ttl: { type: "number" },
  },
  indexes: { byId },
});
