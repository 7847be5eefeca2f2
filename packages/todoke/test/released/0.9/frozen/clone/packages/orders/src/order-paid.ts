import { defineEvent } from "todoke";
import * as z from "zod";
import { Order } from "./order.ts";

/** The shop's webhook says that an order was paid. It writes no row and is only published. */
export const orderPaid = defineEvent({
  // The webhook's name, and then the `type` of the request's body.
  type: "shop.order.paid",
  schema: z.object({ data: z.object({ orderId: Order.shape.orderId, yen: z.int().positive() }) }),
  // "shop/", and then the header `webhook-id`.
  eventId: (_, { id }) => id,
  notify: ({ data }) => ({
    subject: "Order paid",
    body: { order_id: data.orderId, yen: data.yen },
  }),
});
