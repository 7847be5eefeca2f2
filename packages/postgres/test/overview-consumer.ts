import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Pool } from "pg";
import * as z from "zod";
import { transaction } from "../src/pg.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

export const handler = createConsumer({
  events: [
    defineEvent({
      type: "invoice.paid",
      schema: z.object({ invoiceId: z.string() }),
      eventId: ({ invoiceId }) => invoiceId,
      write: () => transaction(pool, (tx) => tx.query("select 1")),
      notify: (body) => ({ body }),
    }),
  ],
});
