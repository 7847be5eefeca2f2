import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import * as z from "zod";

// Handlers with and without a bug, for tests that deploy one after the other.

export const consumer = (hasBug: boolean) =>
  createConsumer({
    typeOf: () => "order.placed",
    ignore: ["ping"],
    events: [
      defineEvent({
        type: "order.placed",
        schema: z.object({ number: z.number() }),
        eventId: ({ number }) => `order-${number}`,
        notify({ number }) {
          if (hasBug && number % 3 === 0) throw new TypeError("The address is missing");
          return { body: { number } };
        },
      }),
    ],
  });

export const mailer = (hasBug: boolean) =>
  createSubscriber({
    name: "mailer",
    inbox: "MailerInbox",
    on: async () => {
      if (hasBug) throw new RangeError("The mailbox is full");
    },
  });
