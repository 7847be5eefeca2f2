// The app of the test of timers. Each event adds to a count or inserts a row without a key, so a
// second effect shows.
import { defineEvent, GiveUp, timer, unlessSuperseded } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import { Pool } from "pg";
import * as z from "zod";
import { transaction } from "../src/pg.ts";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

const Named = z.object({ id: z.string() });
const Timed = Named.extend({ until: z.iso.datetime() });

const count = (name: string) => ({
  Update: {
    TableName: "Counts",
    Key: { name },
    UpdateExpression: "ADD times :one",
    ExpressionAttributeValues: { ":one": 1 },
  },
});
const putIfNew = (name: string) => ({
  Put: {
    TableName: "Counts",
    Item: { name, times: 1 },
    ConditionExpression: "attribute_not_exists(times)",
  },
});

// Rows in DynamoDB

const holdExpired = defineEvent({
  type: "hold.expired",
  schema: Named,
  eventId: ({ id }) => `expired/${id}`,
  write({ id }) {
    if (id === "stuck") throw new GiveUp("This hold cannot expire");
    return [count(`expired/${id}`)];
  },
});

/** It is refused if its seat is taken. */
const holdPlaced = defineEvent({
  type: "hold.placed",
  schema: Timed.extend({ seat: z.string() }),
  eventId: ({ id }) => `placed/${id}`,
  write: ({ id, seat, until }) => [
    putIfNew(`seat/${seat}`),
    timer(new Date(until), holdExpired, { id }),
  ],
});

/** It is superseded if its seat is taken. Its timer has the same id as that of `holdPlaced`. */
const seatAdded = defineEvent({
  type: "seat.added",
  schema: Timed.extend({ seat: z.string() }),
  eventId: ({ id, seat }) => `added/${id}/${seat}`,
  write: ({ id, seat, until }) => [
    unlessSuperseded(putIfNew(`seat/${seat}`)),
    timer(new Date(until), holdExpired, { id }),
  ],
});

// Rows in Postgres

const paymentDue = defineEvent({
  type: "payment.due",
  schema: Named,
  eventId: ({ id }) => `payment/${id}`,
  write: ({ id }) => transaction(pool, (tx) => tx.query("insert into reminders values ($1)", [id])),
});

const orderPlaced = defineEvent({
  type: "order.placed",
  schema: Timed,
  eventId: ({ id }) => `order/${id}`,
  write: ({ id, until }) => [
    ...transaction(pool, async (tx) => {
      await tx.query("insert into orders values ($1)", [id]);
      if (id === "sold-out") throw new GiveUp("No stock");
    }),
    timer(new Date(until), paymentDue, { id }),
  ],
});

/** Each delivery computes another time, and all its timers have the same id. */
const trialStarted = defineEvent({
  type: "trial.started",
  schema: Named,
  eventId: ({ id }) => `trial/${id}`,
  write: ({ id }, { recordedAt }) => [
    ...transaction(pool, (tx) => tx.query("insert into orders values ($1)", [id])),
    timer(new Date(Date.parse(recordedAt) + 86_400_000), paymentDue, { id: "trial" }),
  ],
});

// A timer that sets the next one

/** A definition cannot name itself in its own initializer, so its timer takes this shape. */
const renewal = {
  type: "plan.renewed",
  schema: z.object({ month: z.int(), at: z.iso.datetime() }),
  eventId: ({ month }: { month: number }) => `renewal/${month}`,
} as const;

const planRenewed = defineEvent({
  ...renewal,
  write({ month, at }) {
    const next = new Date(Date.parse(at) + 30 * 86_400_000);
    return [count("renewals"), timer(next, renewal, { month: month + 1, at: next.toISOString() })];
  },
});

export const handler = createConsumer({
  events: [holdExpired, holdPlaced, seatAdded, paymentDue, orderPlaced, trialStarted, planRenewed],
});
