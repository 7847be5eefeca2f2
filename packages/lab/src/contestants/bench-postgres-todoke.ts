// Todoke's consumer on Postgres. `bench/postgres.ts` compares it with `bench-postgres-pattern.ts`.
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { transaction } from "@todoke/postgres/pg";
import { pool, writeRows } from "./bench-postgres-rows.ts";
import { counterSchema } from "./counter-schema.ts";

const counterRaised = defineEvent({
  type: "counter.raised",
  schema: counterSchema,
  eventId: ({ id }) => id,
  write: (event) => transaction(pool, (tx) => writeRows(tx, event)),
  notify: ({ by }) => ({ body: { by } }),
});

export const handler = createConsumer({ events: [counterRaised] });
