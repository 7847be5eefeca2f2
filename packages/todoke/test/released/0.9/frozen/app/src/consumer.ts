import { Pool } from "pg";
import { createConsumer, defineEvent, timer } from "todoke";
import { transaction } from "todoke/pg";
import { Due, dayPassed, holdExpired, holdPlaced, parcelPacked } from "./events.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

/** A timer beside rows in Postgres. The table has no key, so a second insert would show. */
const planStarted = defineEvent({
  type: "plan.started",
  schema: Due,
  eventId: ({ id }) => id,
  write: ({ id, at }) => [...transaction(pool, (tx) => tx.query("insert into plans (id) values ($1)", [id])), timer(new Date(at), holdExpired, { id, at })],
});

export const handler = createConsumer({ events: [holdPlaced, holdExpired, dayPassed, parcelPacked, planStarted] });
