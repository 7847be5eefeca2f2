// The ElectroDB entities of the dead-letter table, for queries.ts. They are never used to write:
// items.ts builds the writes. So they declare only keys, and the columns that a query filters by.
import { Entity } from "electrodb";

const position = {
  field: "position",
  composite: ["position"],
  template: "${position}",
  casing: "none",
} as const;

export const DeadLetterEntity = new Entity({
  model: { service: "todoke", entity: "dead_letter", version: "1" },
  attributes: {
    message_id: { type: "string", required: true },
    /** The row's kind, status and shard, from `timeShard`. */
    time_shard: { type: "string", required: true },
    /** The row's group and shard, from `groupShard`. Only an open row has it. */
    group_shard: { type: "string" },
    event_id: { type: "string" },
    position: { type: "string", required: true },
    // Only the index `by_time` has the columns below.
    group: { type: "string" },
    reason: { type: "string" },
    event_type: { type: "string" },
    subscriber: { type: "string" },
    search_id: { type: "string" },
    search_text: { type: "string" },
    search_partial: { type: "boolean" },
  },
  indexes: {
    byId: {
      pk: {
        field: "pk",
        composite: ["message_id"],
        template: "message ${message_id}",
        casing: "none",
      },
      sk: { field: "sk", composite: [], template: "row", casing: "none" },
    },
    byTime: {
      index: "by_time",
      pk: {
        field: "time_shard",
        composite: ["time_shard"],
        template: "${time_shard}",
        casing: "none",
      },
      sk: position,
    },
    byGroup: {
      index: "by_group",
      pk: {
        field: "group_shard",
        composite: ["group_shard"],
        template: "${group_shard}",
        casing: "none",
      },
      sk: position,
    },
    byEvent: {
      index: "by_event",
      pk: { field: "event_id", composite: ["event_id"], template: "${event_id}", casing: "none" },
      sk: position,
    },
  },
});

/** See `GroupCounter`. */
export const GroupCounterEntity = new Entity({
  model: { service: "todoke", entity: "group_counter", version: "1" },
  attributes: {
    /** From `countersPartition`. */
    pk: { type: "string", required: true },
    /** From `groupShard`. */
    sk: { type: "string", required: true },
  },
  indexes: {
    byId: {
      pk: { field: "pk", composite: ["pk"], template: "${pk}", casing: "none" },
      sk: { field: "sk", composite: ["sk"], template: "${sk}", casing: "none" },
    },
  },
});
