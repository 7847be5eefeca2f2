import { createRegistry, defineEvent } from "@todoke/core/definition/event";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { Entity } from "electrodb";
import * as z from "zod";
import { createQueueRecord, type RecordOptions } from "./queue-record.ts";

// The tests' own domain, so that they do not depend on the repository's example.

/** 2026-05-20T00:00:00.000Z: the time at which everything in these suites happens. */
export const now = 1_779_235_200_000;
export const recordedAt = "2026-05-20T00:00:00.000Z";
/** recordedAt plus the sweeper's grace period of 60 s. */
export const dueAt = "2026-05-20T00:01:00.000Z";
/** recordedAt in epoch seconds, plus 30 days. */
export const ttlWhenSent = 1_779_235_200 + 2_592_000;

export const tables = {
  Orders: { fields: { order_id: "string" }, primaryIndex: { hashKey: "order_id" } },
} as const satisfies Tables;

const OrderRow = new Entity(
  {
    model: { service: "test", entity: "order", version: "1" },
    attributes: {
      order_id: { type: "string", required: true },
      event_id: { type: "string", required: true },
      total: { type: "number" },
      freight: { type: "number" },
      ship_to: { type: "any" },
      filler: { type: "string" },
    },
    indexes: {
      byId: {
        pk: { field: "order_id", composite: ["order_id"], template: "${order_id}", casing: "none" },
      },
    },
  },
  { table: "Orders" },
);

const Order = z.object({
  orderId: z.string().min(1),
  customerId: z.string(),
  currency: z.string().regex(/^[A-Z]{3}$/, "is not a currency"),
  shipTo: z.object({ city: z.string(), country: z.string() }),
  freight: z.number(),
  lines: z.array(z.object({ quantity: z.number(), unitPrice: z.number() })).min(1),
});

const orderPlaced = defineEvent({
  type: "order.placed",
  schema: Order,
  eventId: (order) => order.orderId,
  write: (order, { eventId }) => [
    OrderRow.create({
      order_id: order.orderId,
      event_id: eventId,
      total: computeTotal(order),
      freight: order.freight,
      ship_to: order.shipTo,
    }),
  ],
  notify: (order) => ({
    subject: "Order placed",
    body: {
      order_id: order.orderId,
      customer_id: order.customerId,
      total: computeTotal(order),
      currency: order.currency,
    },
    attributes: { currency: order.currency },
  }),
});

const computeTotal = ({ lines, freight }: z.infer<typeof Order>) =>
  lines.reduce((sum, line) => sum + line.quantity * line.unitPrice, freight);

/** An order of one line: 2 × 1,800 and 550 freight, 4,150 yen in all. */
export const buildOrder = (orderId: string, changes: object = {}) => ({
  orderId,
  customerId: "C-42",
  currency: "JPY",
  shipTo: { city: "札幌市", country: "JP" },
  freight: 550,
  lines: [{ productId: "茶-01", quantity: 2, unitPrice: 1800 }],
  ...changes,
});

const Upload = z.object({
  s3: z.object({ object: z.object({ key: z.string(), sequencer: z.string() }) }),
});

const uploaded = defineEvent({
  type: "s3.ObjectCreated",
  schema: Upload,
  eventId: ({ s3: { object } }) => `${object.key}#${object.sequencer}`,
  notify: ({ s3: { object } }) => ({ body: { key: object.key } }),
});

/** Adds to a row that many events share, and creates none. */
const counted = defineEvent({
  type: "counted",
  schema: z.object({ id: z.string(), counter: z.string(), by: z.number() }),
  eventId: ({ id }) => id,
  write: ({ counter, by }) => [OrderRow.update({ order_id: counter }).add({ total: by })],
  notify: ({ by }) => ({ body: { by } }),
});

export const buildCountedBody = (id: string, counter: string, by: number) => ({
  type: "counted",
  data: { id, counter, by },
});

/** Changes a row that must be there. */
const moved = defineEvent({
  type: "moved",
  schema: z.object({ id: z.string(), orderId: z.string(), freight: z.number() }),
  eventId: ({ id }) => id,
  write: ({ orderId, freight }) => [OrderRow.patch({ order_id: orderId }).set({ freight })],
  notify: () => ({}),
});

const Probe = z.object({
  id: z.string().optional(),
  /** The order row to write. The default is the event's id. */
  orderId: z.string().optional(),
  note: z.string().default(""),
  /** Characters of the notification's body, and of the row. */
  bodySize: z.number().optional(),
  rowSize: z.number().default(0),
  subject: z.string().optional(),
  city: z.string().optional(),
  /** The function of the definition that throws, with `note` in its message. */
  breaks: z.enum(["eventId", "notify", "write", "params"]).optional(),
  /** Writes its row twice. */
  twice: z.boolean().optional(),
  /** Puts this into its row. */
  at: z.coerce.date().optional(),
});

type Probe = z.infer<typeof Probe>;

const breakAt = ({ breaks, note }: Probe, part: Probe["breaks"]): void => {
  if (breaks === part) throw new Error(`cannot do ${note}`);
};

/** An event type whose payload selects a fault. */
const probe = defineEvent({
  type: "probe",
  schema: Probe,
  eventId: (payload) => {
    breakAt(payload, "eventId");
    return payload.id;
  },
  write: (payload, { eventId }) => {
    breakAt(payload, "write");
    const write = { params: () => buildPutParams(payload, eventId) };
    return payload.twice ? [write, write] : [write];
  },
  notify: (payload) => {
    breakAt(payload, "notify");
    return {
      ...(payload.subject === undefined ? {} : { subject: payload.subject }),
      ...(payload.bodySize === undefined ? {} : { body: "x".repeat(payload.bodySize) }),
      ...(payload.city === undefined ? {} : { attributes: { city: payload.city } }),
    };
  },
});

function buildPutParams(payload: Probe, eventId: string) {
  breakAt(payload, "params");
  return {
    TableName: "Orders",
    Item: {
      order_id: payload.orderId ?? eventId,
      event_id: eventId,
      filler: "x".repeat(payload.rowSize),
      ...(payload.at === undefined ? {} : { at: payload.at }),
    },
    ConditionExpression: "attribute_not_exists(order_id)",
  };
}

/** The body of a probe's message. */
export const buildProbeBody = (data: z.input<typeof Probe>) => ({ type: "probe", data });

/** Another event type with the same payload. */
const probeAgain = { ...probe, type: "probe.again" };

export const events = [orderPlaced, uploaded, counted, moved, probe, probeAgain];
export const typeOf = () => "order.placed";
export const registry = createRegistry(events, { typeOf });

let messageCount = 0;

/** A message with an id of its own. */
export const buildMessage = (body: string | object, options: RecordOptions = {}) =>
  createQueueRecord(body, { messageId: `message-${++messageCount}`, ...options });
