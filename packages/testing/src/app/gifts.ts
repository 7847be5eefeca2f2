import { setTimeout as wait } from "node:timers/promises";
import { defineEvent, NotYet, RetryAfter } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Entity } from "electrodb";
import * as z from "zod";

// An app whose events read rows, wait for each other, and are sent by a subscriber.

const Row = new Entity(
  {
    model: { service: "test", entity: "row", version: "1" },
    attributes: { id: { type: "string", required: true } },
    indexes: { byId: { pk: { field: "order_id", composite: ["id"] } } },
  },
  { table: "Orders" },
);

const seasonPlanned = defineEvent({
  type: "season.planned",
  schema: z.object({ id: z.string(), milliseconds: z.number().default(0) }),
  eventId: ({ id }) => `plan-${id}`,
  write: () => [],
  notify: (season) => ({ body: season }),
});

const seasonOpened = defineEvent({
  type: "season.opened",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  write: ({ id }) => [Row.create({ id })],
});

const giftReceived = defineEvent({
  type: "gift.received",
  schema: z.object({ id: z.string(), season: z.string() }),
  eventId: ({ id }) => id,
  load: async ({ season }, { get }) => {
    if (!(await get(Row, { id: season }))) throw new NotYet("The season does not exist");
  },
  write: ({ id }) => [Row.create({ id })],
});

const priceChanged = defineEvent({
  type: "price.changed",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  load: async ({ id }) => {
    if (id === "limited") throw new RetryAfter(300);
    throw new Error("The price API answered 503");
  },
  write: () => [],
});

export const consumer = createConsumer({
  ignore: ["ping", "line.*"],
  events: [seasonPlanned, seasonOpened, giftReceived, priceChanged],
});

export const opener = createSubscriber({
  name: "opener",
  inbox: "OpenerInbox",
  on: async ({ body }, { send }) => {
    const { id, milliseconds } = z.object({ id: z.string(), milliseconds: z.number() }).parse(body);
    if (id === "cancelled") throw new Error("The season is cancelled");
    await wait(milliseconds);
    await send(seasonOpened, { id });
  },
});
