import { defineEvent, mergeable } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Entity } from "electrodb";
import * as z from "zod";

// An app whose orders each create a row, and add to one total in the same table.

const indexes = {
  byId: {
    pk: { field: "order_id", composite: ["order_id"], template: "${order_id}", casing: "none" },
  },
} as const;

const Sale = new Entity(
  {
    model: { service: "test", entity: "sale", version: "1" },
    attributes: { order_id: { type: "string", required: true }, dollars: { type: "number" } },
    indexes,
  },
  { table: "Orders" },
);

const Total = new Entity(
  {
    model: { service: "test", entity: "total", version: "1" },
    attributes: {
      order_id: { type: "string", required: true },
      dollars: { type: "number" },
      orders: { type: "number" },
    },
    indexes,
  },
  { table: "Orders" },
);

const Order = z.object({
  orderId: z.string(),
  freight: z.number(),
  lines: z.array(z.object({ quantity: z.int(), unitPrice: z.number(), discount: z.number() })),
});

const toHundredths = (number: number) => Math.round(number * 100);

/** Goods and freight. It calculates with whole numbers, so that half a cent is always rounded up. */
function computeDollars({ lines, freight }: z.infer<typeof Order>): number {
  const goods = lines.reduce(
    (sum, { quantity, unitPrice, discount }) =>
      sum + quantity * toHundredths(unitPrice) * (100 - toHundredths(discount)),
    0,
  );
  return (Math.round(goods / 100) + toHundredths(freight)) / 100;
}

const orderPlaced = defineEvent({
  type: "order.placed",
  schema: Order,
  eventId: ({ orderId }) => orderId,
  write: (order) => [
    Sale.create({ order_id: order.orderId, dollars: computeDollars(order) }),
    mergeable(
      Total.update({ order_id: "total" }).add({ dollars: computeDollars(order), orders: 1 }),
    ),
  ],
  notify: (order) => ({ body: { dollars: computeDollars(order) } }),
});

export const handler = createConsumer({ events: [orderPlaced], typeOf: () => orderPlaced.type });
