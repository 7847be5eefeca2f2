import { existsSync, readFileSync } from "node:fs";
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";

// A consumer and a subscriber that fail as a test asks, through `useFaultyApp`. Each function reads
// its fault from the file `FAULT_FILE` when it starts.

const file = process.env.FAULT_FILE ?? "";
const fault = existsSync(file) ? readFileSync(file, "utf8") : "";

if (fault === "throws at its start") throw new ReferenceError("Stripe is not defined");

function injectFault(): void {
  if (fault === "exits") process.exit(1);
  if (fault === "throws") throw new RangeError("The mailbox of Yamada is full");
  // Without the wait, the loop would take the machine's CPU from the test.
  while (fault === "loops") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
}

export const consumer = createConsumer({
  typeOf: () => "order.placed",
  events: [
    defineEvent({
      type: "order.placed",
      schema: z.object({ number: z.number() }),
      eventId: ({ number }) => `order-${number}`,
      notify(body) {
        injectFault();
        return { body };
      },
    }),
  ],
});

export const mailer = createSubscriber({
  name: "mailer",
  inbox: "MailerInbox",
  on: async ({ eventId }, { once }) => {
    if (fault === `throws on ${eventId}`) throw new RangeError("The address is invalid");
    injectFault();
    if (fault === "writes")
      await once([{ Put: { TableName: "Orders", Item: { order_id: eventId } } }]);
  },
});
