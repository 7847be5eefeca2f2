import { createSubscriber } from "@todoke/lambda/create-subscriber";

/**
 * A subscriber for tests, which fails on event ids that begin with "bounces". Its `name` differs
 * from the subscription's, "Mailer", as it may in any app.
 */
export const handler = createSubscriber({
  name: "order-mail",
  inbox: "MailerInbox",
  on: async ({ eventId }) => {
    if (eventId.startsWith("bounces")) throw new Error("The mailbox is full");
  },
});
