import { defineEvent, NotYet } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Entity } from "electrodb";
import * as z from "zod";

// An app in which one order leads to more events:
//
//   order.placed
//   ├ stock.reserved       no notification, and its id does not hold the order's
//   └ payment.requested
//     ├ invoice.issued     waits for tax.set
//     ├ points.granted     a dead letter
//     └ coupon.issued      a dead letter without an id, because the consumer lacks the type

const Row = new Entity(
  {
    model: { service: "test", entity: "row", version: "1" },
    attributes: { id: { type: "string", required: true } },
    indexes: {
      byId: { pk: { field: "order_id", composite: ["id"], template: "${id}", casing: "none" } },
    },
  },
  { table: "Orders" },
);

const Order = z.object({
  customerId: z.string(),
  orderId: z.string(),
  /** How many reservations it needs. */
  lines: z.number().default(1),
});

const numberOf = (orderId: string) => orderId.replace("O-", "");

const orderPlaced = defineEvent({
  type: "order.placed",
  schema: Order,
  eventId: ({ orderId }) => `placed-${orderId}`,
  write: ({ orderId }) => [Row.create({ id: orderId })],
  notify: (order) => ({ body: { order } }),
});

const stockReserved = defineEvent({
  type: "stock.reserved",
  schema: z.object({ orderId: z.string(), line: z.number() }),
  eventId: ({ orderId, line }) => `R${numberOf(orderId)}-${line}`,
  write: ({ orderId, line }) => [Row.create({ id: `stock/${orderId}/${line}` })],
});

const paymentRequested = defineEvent({
  type: "payment.requested",
  schema: Order,
  eventId: ({ orderId }) => `payment-${orderId}`,
  notify: (order) => ({ body: { order } }),
});

const taxSet = defineEvent({
  type: "tax.set",
  schema: z.object({}),
  eventId: () => "tax",
  write: () => [Row.create({ id: "tax" })],
});

const invoiceIssued = defineEvent({
  type: "invoice.issued",
  schema: Order,
  eventId: ({ orderId }) => `invoice-${orderId}`,
  load: async (_, { get }) => {
    if (!(await get(Row, { id: "tax" }))) throw new NotYet("The tax rate is not set");
  },
  write: ({ orderId }) => [Row.create({ id: `invoice/${orderId}` })],
});

const pointsGranted = defineEvent({
  type: "points.granted",
  schema: Order,
  eventId: ({ orderId }) => `points-${orderId}`,
  write: () => {
    throw new Error("The points table is missing");
  },
});

const couponIssued = defineEvent({
  type: "coupon.issued",
  schema: Order,
  eventId: ({ orderId }) => `coupon-${orderId}`,
  write: () => [],
});

const events = [orderPlaced, stockReserved, paymentRequested, taxSet, invoiceIssued, pointsGranted];

export const consumer = createConsumer({ events });

export const fulfilment = createSubscriber<typeof events>({
  name: "fulfilment",
  inbox: "FulfilmentInbox",
  on: {
    "order.placed": async ({ body: { order } }, { send, once }) => {
      const { orderId, lines } = order;
      const reservations = Array.from({ length: lines }, (_, at) => ({ orderId, line: at + 1 }));
      await send(stockReserved, reservations);
      await send(paymentRequested, order);
      await once([Row.create({ id: `fulfilment/${orderId}` })]);
    },
    "payment.requested": async ({ body: { order } }, { send }) => {
      await send(invoiceIssued, order);
      await send(pointsGranted, order);
      await send(couponIssued, order);
    },
  },
});

export const mail = createSubscriber<typeof events>({
  name: "mail",
  inbox: "MailInbox",
  on: {
    "order.placed": async ({ body: { order } }) => {
      if (order.customerId === "C-bounces") throw new Error("The mail server answered 451");
    },
  },
});

export const audit = createSubscriber({ name: "audit", inbox: "AuditInbox", on: async () => {} });
