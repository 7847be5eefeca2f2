import { createSubscriber } from "@todoke/lambda/create-subscriber";
import { Pool } from "pg";
import { transaction } from "../src/pg.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

/** The table has no unique id, so a second effect is visible. */
export const handler = createSubscriber({
  name: "books",
  inbox: "BooksInbox",
  on: ({ eventId }, { once }) =>
    once(transaction(pool, (tx) => tx.query("insert into booked (id) values ($1)", [eventId]))),
});
