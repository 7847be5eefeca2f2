// The matrix's consumer with `notifyAfter`. Its notification has the number that Postgres generated
// for the row.
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { counterSchema } from "./counter-schema.ts";
import { raiseInPostgres } from "./sql-counter.ts";

export const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  write: ({ counter }) => raiseInPostgres(counter),
  notifyAfter: (number) => ({ body: { number } }),
});

export const handler = createConsumer({ events: [counterRaised] });
