// The matrix's consumer that writes to Postgres.
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { counterSchema } from "./counter-schema.ts";
import { raiseInPostgres } from "./sql-counter.ts";

export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  write: ({ counter }) => raiseInPostgres(counter),
  notify: ({ by }) => ({ body: { by } }),
});

export const handler = createConsumer({ events: [counterRaised] });
