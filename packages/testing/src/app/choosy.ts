// The subscribers of `choosyApp` in app.ts. Each handles only some event types.
import type { NotificationHandler } from "@todoke/core/subscriber/subscriber";
import { createSubscriber } from "@todoke/lambda/create-subscriber";

const handle: NotificationHandler = async ({ eventId }) => {
  if (eventId.startsWith("bounces")) throw new Error("The mailbox of hanako is full");
};

/** It has no `types`, so it gets every notification, and skips those without a handler. */
export const mail = createSubscriber({
  name: "mail",
  inbox: "MailInbox",
  on: { "order.placed": handle },
});

/** Its `types` lack "moved". */
export const audit = createSubscriber({
  name: "audit",
  inbox: "AuditInbox",
  on: { counted: handle, moved: handle },
});
