// Test data: events of every kind that concern the order O-1001. Only the first event has O-1001 as
// its event id.
import { defineEvent, unlessSuperseded } from "@todoke/core";
import type { WriteInput } from "@todoke/core/definition/business-write";
import { createRegistry } from "@todoke/core/definition/event";
import { type ConsumerHost, wireConsumer } from "@todoke/core/wiring/consumer";
import { transaction } from "@todoke/postgres/pg";
import { Pool } from "pg";
import * as z from "zod";
import { buildMessage, buildOrder, tables, events as usual } from "./domain.ts";
import { buildRetry, putRetries } from "./fill.ts";
import { startPostgres } from "./postgres/server.ts";

const schema = z.object({ customerId: z.string(), id: z.string(), orderId: z.string() });
type Write = (payload: z.infer<typeof schema>) => WriteInput[];

/** An event type without a notification. */
const defineQuietEvent = (type: string, write: Write) =>
  defineEvent({ type, schema, eventId: ({ id }) => id, write });

const table = {
  fields: { pk: "string", sk: "string" },
  primaryIndex: { hashKey: "pk", rangeKey: "sk" },
} as const;
export const storyTables = { ...tables, Parcels: table, Labels: table };

const TableName = "Parcels";
const buildKey = (orderId: string, sk: string) => ({ pk: `ORDER#${orderId}`, sk });

const defineStoryEvents = (pool: Pool) => [
  ...usual,
  defineQuietEvent("parcel.packed", ({ orderId }) => [
    { Put: { TableName, Item: buildKey(orderId, "PARCEL") } },
  ]),
  defineQuietEvent("stock.reserved", ({ orderId }) => [
    {
      Update: {
        TableName,
        Key: { pk: "STOCK", sk: `order_${orderId.toLowerCase()}` },
        UpdateExpression: "SET reserved = :yes",
        ExpressionAttributeValues: { ":yes": true },
      },
    },
  ]),
  defineQuietEvent("cart.emptied", ({ orderId }) => [
    { Delete: { TableName, Key: buildKey(orderId, "CART") } },
  ]),
  defineQuietEvent("parcel.repacked", ({ orderId }) => [
    unlessSuperseded({
      Put: {
        TableName,
        Item: buildKey(orderId, "PARCEL"),
        ConditionExpression: "attribute_not_exists(pk)",
      },
    }),
  ]),
  // The consumer does not know the key of this table.
  defineQuietEvent("label.printed", ({ orderId }) => [
    { Put: { TableName: "Labels", Item: buildKey(orderId, "LABEL") } },
  ]),
  defineEvent({
    type: "points.granted",
    schema,
    eventId: ({ id }) => id,
    write: ({ orderId }) =>
      transaction(pool, (tx) => tx.query("insert into points values ($1)", [orderId])),
  }),
  defineEvent({
    type: "order.refunded",
    schema: z.object({ orderId: z.string(), yen: z.number() }),
    eventId: ({ orderId }) => `refund-${orderId}`,
    write: () => [],
  }),
];

const createBody = (type: string, id: string) => ({
  type,
  data: { customerId: "C-42", id, orderId: "O-1001" },
});

/** Lets a real consumer handle the story's events, on DynamoDB and on Postgres. */
export async function processOrderStory(host: Omit<ConsumerHost, "registry">): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const postgres = await startPostgres();
  cleanup.defer(postgres.stop);
  await postgres.query("create table points (order_id text)");
  const pool = new Pool({ connectionString: postgres.url, max: 1 });
  cleanup.defer(() => pool.end());

  const consumer = wireConsumer({
    ...host,
    registry: createRegistry(defineStoryEvents(pool)),
    tableKeys: { Orders: ["order_id"], Parcels: ["pk", "sk"] },
  });
  const bodies = [
    { type: "order.placed", data: buildOrder("O-1001") },
    createBody("parcel.packed", "packed-1"),
    createBody("stock.reserved", "reserved-1"),
    createBody("cart.emptied", "emptied-1"),
    createBody("parcel.repacked", "superseded-1"),
    createBody("label.printed", "label-1"),
    createBody("points.granted", "points-1"),
    createBody("points.granted", "points-for-O-1001-again"),
    // Two dead letters. In both, the customer's id comes before the order's. Only `order.refunded`
    // has a definition.
    { type: "order.refunded", data: { customerId: "C-42", orderId: "O-1001", yen: "all" } },
    { type: "order.rated", data: { customerId: "C-42", orderId: "O-1001" } },
  ];
  for (const body of bodies) await consumer.process([buildMessage(body)], () => 60_000);
  const at = host.clock();
  await putRetries(host.dynamodb, [
    buildRetry("pay-O-1001", {}, { at }),
    buildRetry("pay-7", {}, { at }),
  ]);
}
