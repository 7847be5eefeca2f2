import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { Entity } from "electrodb";
import { Resource } from "sst";

/** The business row of an order. `event_id` says which event wrote it. */
export const OrderRecord = new Entity(
  {
    model: { service: "orders", entity: "order_record", version: "1" },
    attributes: {
      order_id: { type: "string", required: true },
      event_id: { type: "string", required: true },
      customer_id: { type: "string", required: true },
      ordered_at: { type: "string", required: true },
      currency: { type: "string", required: true },
      total: { type: "number", required: true },
      ship_to: { type: "any", required: true },
      freight: { type: "number", required: true },
      lines: { type: "any", required: true },
      recorded_at: { type: "string", required: true },
    },
    indexes: {
      byId: {
        // Without `template` and `casing`, ElectroDB would prefix and lowercase the key.
        pk: { field: "order_id", composite: ["order_id"], template: "${order_id}", casing: "none" },
      },
    },
  },
  { client: new DynamoDBClient(), table: Resource.OrderRecords.name },
);
