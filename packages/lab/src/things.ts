import type { Tables } from "@todoke/core/dynamodb/tables";
import { Entity } from "electrodb";

/** The table of the lab's business rows: created things, counters and names. */
export const tables = {
  Things: { fields: { id: "string" }, primaryIndex: { hashKey: "id" } },
} as const satisfies Tables;

export const Thing = new Entity(
  {
    model: { service: "lab", entity: "thing", version: "1" },
    attributes: {
      id: { type: "string", required: true },
      event_id: { type: "string" },
      note: { type: "string" },
      // Totals can exceed 2^53, and ElectroDB's `number` refuses a bigint.
      total: { type: "any" },
      name: { type: "string" },
      named_at: { type: "number" },
      number: { type: "number" },
      first_sale: { type: "string" },
      last_sale: { type: "string" },
    },
    indexes: {
      byId: { pk: { field: "id", composite: ["id"], template: "${id}", casing: "none" } },
    },
  },
  { table: "Things" },
);
