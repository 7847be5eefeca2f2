import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { Entity } from "electrodb";
import { Resource } from "sst";
import type { NotificationHandlers } from "todoke/subscriber";
import type { events } from "./index.ts";

/** How many pieces of a product are reserved: one row that many orders touch. */
export const Stock = new Entity(
  {
    model: { service: "stock", entity: "stock", version: "1" },
    attributes: {
      product_id: { type: "string", required: true },
      reserved: { type: "number" },
    },
    indexes: {
      byId: {
        pk: {
          field: "product_id",
          composite: ["product_id"],
          template: "${product_id}",
          casing: "none",
        },
      },
    },
  },
  { client: new DynamoDBClient(), table: Resource.Stock.name },
);

/** The example subscriber: it reserves the pieces of each order once. */
export const on: NotificationHandlers<typeof events> = {
  "order.placed": ({ body }, { once }) =>
    once(
      Object.entries(body.pieces).map(([product_id, pieces]) =>
        Stock.update({ product_id }).add({ reserved: pieces }),
      ),
    ),
};
