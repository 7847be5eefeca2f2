import { randomUUID } from "node:crypto";
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Entity } from "electrodb";
import * as z from "zod";

// The consumer of expiry.system.test.ts. None of its writes would fail if it were applied a second time.

const Row = new Entity(
  {
    model: { service: "test", entity: "row", version: "1" },
    attributes: {
      id: { type: "string", required: true },
      eventId: { type: "string" },
      yen: { type: "number" },
      closedAt: { type: "string" },
    },
    indexes: {
      byId: { pk: { field: "id", composite: ["id"], template: "${id}", casing: "none" } },
    },
  },
  { table: "Rows" },
);

const priceSet = defineEvent({
  type: "price.set",
  schema: z.object({ id: z.string(), yen: z.int() }),
  eventId: ({ id }) => id,
  write: ({ yen }, { eventId }) => [
    Row.create({ id: `ticket-${randomUUID()}`, eventId }),
    Row.put({ id: "price", eventId, yen }).where((is, { notExists }) => notExists(is.closedAt)),
    Row.update({ id: "total" }).add({ yen }),
  ],
  notify: () => ({ body: "hanako@example.com" }),
});

export const handler = createConsumer({
  events: [priceSet, { ...priceSet, type: "price.kept", keepForever: true }],
});
