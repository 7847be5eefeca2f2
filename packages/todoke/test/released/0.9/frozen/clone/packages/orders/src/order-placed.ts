import { defineEvent } from "todoke";
import { Order, orderTotal, piecesOf } from "./order.ts";
import { OrderRecord } from "./order-record.ts";

/** An order that a customer placed: one row, one notification. */
export const orderPlaced = defineEvent({
  type: "order.placed",
  schema: Order,
  eventId: (order) => order.orderId,
  write: (order, { eventId, recordedAt }) => [
    OrderRecord.create({
      order_id: order.orderId,
      event_id: eventId,
      customer_id: order.customerId,
      ordered_at: order.orderedAt,
      currency: order.currency,
      total: orderTotal(order),
      ship_to: order.shipTo,
      freight: order.freight,
      lines: order.lines,
      recorded_at: recordedAt,
    }),
  ],
  notify: (order) => ({
    subject: "Order placed",
    body: {
      order_id: order.orderId,
      customer_id: order.customerId,
      total: orderTotal(order),
      currency: order.currency,
      pieces: piecesOf(order),
    },
    attributes: { currency: order.currency },
  }),
});
