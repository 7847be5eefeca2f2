// The app of the test of a subscriber's steps. Each write adds to a count or inserts a row without a
// key, so a second effect shows.
import { defineEvent } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Pool } from "pg";
import * as z from "zod";
import { transaction } from "../src/pg.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

const count = (name: string) => ({
  Update: {
    TableName: "Counts",
    Key: { name },
    UpdateExpression: "ADD times :one",
    ExpressionAttributeValues: { ":one": 1 },
  },
});

const Order = z.object({ id: z.string(), database: z.enum(["DynamoDB", "Postgres"]) });

const defineOrder = <Type extends string>(type: Type) =>
  defineEvent({ type, schema: Order, eventId: ({ id }) => id, notify: (body) => ({ body }) });

const orderSeen = defineEvent({
  type: "order.seen",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => `${id}/seen`,
  write: ({ id }) => [count(`${id}/seen`)],
});

/** A copy with another label would be a dead letter. */
const labelBought = defineEvent({
  type: "label.bought",
  schema: z.object({ id: z.string(), label: z.string() }),
  eventId: ({ id }) => `${id}/label`,
  write: ({ id }) => [count(`${id}/label`)],
});

export const consumer = createConsumer({
  events: [defineOrder("order.placed"), defineOrder("order.rushed"), orderSeen, labelBought],
});

async function callOutside(service: "mail" | "shop", id: string): Promise<string> {
  const response = await fetch(`${process.env.OUTSIDE_URL}/${service}/${id}`, { method: "POST" });
  if (!response.ok) throw new Error(`The ${service} service answered ${response.status}`);
  return response.text();
}

export const subscriber = createSubscriber({
  async on({ body }, { once, remember, send }) {
    const { id, database } = Order.parse(body);
    await send(orderSeen, { id });
    await once(
      database === "DynamoDB"
        ? [count(`${id}/booked`)]
        : transaction(pool, (tx) => tx.query("insert into booked values ($1)", [id])),
    );
    await callOutside("mail", id);
    const label = await remember(() => callOutside("shop", id));
    await send(labelBought, { id, label });
  },
});
