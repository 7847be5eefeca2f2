import { existsSync, readFileSync, rmSync } from "node:fs";
import { defineEvent, NotYet } from "@todoke/core";
import { limits } from "@todoke/core/base/limits";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Entity } from "electrodb";
import * as z from "zod";

// A shop whose payments wait for their orders. Each call reads its fault from the file `FAULT_FILE`.

export type ShopFault =
  "orders exit" | "the price API fails" | "the mailer fails" | "time is up" | "none";

const file = process.env.FAULT_FILE ?? "";
const hasFault = (fault: ShopFault) => existsSync(file) && readFileSync(file, "utf8") === fault;

const Row = new Entity(
  {
    model: { service: "test", entity: "row", version: "1" },
    attributes: { id: { type: "string", required: true }, sold: { type: "number" } },
    indexes: { byId: { pk: { field: "order_id", composite: ["id"] } } },
  },
  { table: "Orders" },
);

const schema = z.object({ number: z.number() });

const orderPlaced = defineEvent({
  type: "order.placed",
  schema,
  eventId: ({ number }) => `order-${number}`,
  write: ({ number }) => [Row.create({ id: `order-${number}` })],
  notify(body) {
    if (hasFault("orders exit")) process.exit(1);
    return { body };
  },
});

const paymentReceived = defineEvent({
  type: "payment.received",
  schema,
  eventId: ({ number }) => `payment-${number}`,
  load: async ({ number }, { get }) => {
    if (!(await get(Row, { id: `order-${number}` }))) throw new NotYet("The order of Yamada");
  },
  write: () => [],
});

const priceChanged = defineEvent({
  type: "price.changed",
  schema,
  eventId: ({ number }) => `price-${number}`,
  load: async () => {
    if (hasFault("the price API fails")) throw new Error("The price API answered 503");
  },
  write: () => [],
});

const itemSold = defineEvent({
  type: "item.sold",
  schema,
  eventId: ({ number }) => `sale-${number}`,
  write: () => [Row.update({ id: "bestseller" }).add({ sold: 1 })],
});

const others = [paymentReceived, priceChanged, itemSold];

/** The consumers that a test can deploy. */
export const versions = {
  good: () => createConsumer({ events: [orderPlaced, ...others] }),
  withoutOrders: () => createConsumer({ events: others }),
  ignoresAll: () => createConsumer({ events: [orderPlaced, ...others], ignore: () => true }),
};

const good = versions.good();

/** Conflicts are retried until the invocation's time is up. With that fault, a test need not wait. */
export const consumer: typeof good = async (event, context) => {
  const getRemainingTimeInMillis = () =>
    hasFault("time is up")
      ? limits.stopStartingMilliseconds + limits.publishReserveMilliseconds - 1
      : context.getRemainingTimeInMillis();
  const result = await good(event, { ...context, getRemainingTimeInMillis });
  if (hasFault("time is up")) rmSync(file);
  return result;
};

export const mailer = createSubscriber({
  name: "mailer",
  inbox: "MailerInbox",
  on: async () => {
    if (hasFault("the mailer fails")) throw new RangeError("The mailbox is full");
  },
});
