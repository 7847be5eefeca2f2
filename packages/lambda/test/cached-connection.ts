// A subscriber and a consumer whose code caches a connection that never reconnects.
import { connect, type Socket } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { defineEvent } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";

let socket: Socket | undefined;

/** The id says what else happens. */
async function lookUp(id: string): Promise<void> {
  socket ??= connect(Number(process.env.RATES_PORT), "127.0.0.1");
  if (socket.destroyed) throw new Error("Not connected");
  if (id.startsWith("throws")) throw new Error("No such rate");
  if (id.startsWith("timer")) {
    setTimeout(() => {
      throw new Error("No statistics");
    });
    await wait(20);
  }
}

export const subscriber = createSubscriber({
  name: "rates",
  inbox: "RatesInbox",
  on: ({ eventId }) => lookUp(eventId),
});

const rateAsked = defineEvent({
  type: "rate.asked",
  schema: {
    "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) },
  },
  eventId: (payload) => String(Object(payload).id),
  load: (_, { eventId }) => (eventId.startsWith("write") ? undefined : lookUp(eventId)),
  // As the function of a transaction would.
  write: () => {
    if (socket?.destroyed) throw new Error("Not connected");
    return [];
  },
});

export const consumer = createConsumer({ events: [rateAsked] });
