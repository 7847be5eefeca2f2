// The app of the test of waiting timers. A hold is in Postgres, and ends as paid or as expired. A
// payment that comes after the expiry is refunded, which shows that a timer has overtaken it.
import { defineEvent, NotYet, timer } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Pool } from "pg";
import * as z from "zod";
import { transaction } from "../src/pg.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });
// The test's outage closes idle connections.
pool.on("error", () => {});

const Named = z.object({ id: z.string() });
const Hold = Named.extend({ until: z.iso.datetime() });

const holdExpired = defineEvent({
  type: "hold.expired",
  schema: Hold,
  eventId: ({ id, until }) => `expired/${id}/${until}`,
  write: ({ id }) =>
    transaction(pool, (tx) =>
      tx.query("update holds set state = state || ' expired' where id = $1 and state <> 'paid'", [
        id,
      ]),
    ),
});

const holdPlaced = defineEvent({
  type: "hold.placed",
  schema: Hold,
  eventId: ({ id }) => `placed/${id}`,
  write: ({ id, until }) => [
    ...transaction(pool, (tx) => tx.query("insert into holds values ($1, 'held')", [id])),
    timer(new Date(until), holdExpired, { id, until }),
  ],
});

const holdPaid = defineEvent({
  type: "hold.paid",
  schema: Named,
  eventId: ({ id }) => `paid/${id}`,
  // No transaction has begun when this read fails.
  load: async ({ id }) => void (id.startsWith("read") && (await pool.query("select 1"))),
  write: ({ id }) =>
    transaction(pool, (tx) =>
      tx.query(
        "update holds set state = case state when 'held' then 'paid' else 'refunded' end where id = $1",
        [id],
      ),
    ),
});

/** The other traffic. It needs only DynamoDB. */
const pageViewed = defineEvent({
  type: "page.viewed",
  schema: Named,
  eventId: ({ id }) => `viewed/${id}`,
  load({ id }) {
    if (id === "waits") throw new NotYet("the customer");
    if (id === "throws") throw new Error("This event always fails");
    if (id === "crashes") process.kill(process.pid, "SIGKILL");
  },
});

export const handler = createConsumer({ events: [holdExpired, holdPlaced, holdPaid, pageViewed] });
