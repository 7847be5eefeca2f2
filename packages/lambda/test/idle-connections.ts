// The app's functions in idle-connections.long.test.ts. They have no client of their own.
import { randomUUID } from "node:crypto";
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { send } from "@todoke/lambda/send";
import * as z from "zod";

const booked = defineEvent({
  type: "booked",
  schema: z.object({ id: z.string() }),
  eventId: ({ id }) => id,
  write: () => [],
  notify: ({ id }) => ({ body: { id } }),
});

export const consumer = createConsumer({ events: [booked] });
export const subscriber = createSubscriber({
  name: "mailer",
  inbox: "MailerInbox",
  on: async () => {},
});
export const producer = () => send(booked, { id: randomUUID() });
