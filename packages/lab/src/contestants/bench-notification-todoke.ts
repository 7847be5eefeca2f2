import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";

// The consumer that `bench/notification-size.ts` measures. The payload names the table and has the
// notification's body, so that the bench decides their sizes.
const invoicePaid = defineEvent({
  type: "invoice.paid",
  schema: z.object({ id: z.string(), table: z.string(), body: z.string() }),
  eventId: ({ id }) => id,
  write: ({ id, table }) => [
    { Put: { TableName: table, Item: { pk: `$billing#invoiceid_${id}` } } },
  ],
  notify: ({ body }) => ({ subject: "Invoice paid", body }),
});

export const handler = createConsumer({ events: [invoicePaid] });
