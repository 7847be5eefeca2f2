// The matrix's subscriber that writes to Postgres.
import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { counterSchema } from "./counter-schema.ts";
import { raiseInPostgres } from "./sql-counter.ts";

export const handler = createSubscriber({
  name: "lab",
  inbox: "SubscriberInbox",
  on: ({ body }, { once }) => once(raiseInPostgres(counterSchema.parse(body).counter)),
});
