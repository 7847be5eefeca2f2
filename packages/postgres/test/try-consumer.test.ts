import { defineEvent, GiveUp, NotYet } from "@todoke/core";
import { startPostgres } from "@todoke/testing/postgres/server";
import { Pool } from "pg";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";
import { tryConsumer } from "../../todoke/src/try-event.ts";
import { transaction } from "../src/pg.ts";

test("event.thrown has the error of a SQL function and of notifyAfter", async () => {
  const postgres = await startPostgres();
  const pool = new Pool({ connectionString: postgres.url, max: 1 });
  onTestFinished(async () => {
    await pool.end();
    await postgres.stop();
  });
  const errors = [new GiveUp("Sold out"), new NotYet("No order"), new GiveUp("No address")];
  const paid = defineEvent({
    type: "paid",
    schema: z.object({ index: z.int() }),
    eventId: ({ index }) => index,
    write: ({ index }) =>
      transaction(pool, async () => {
        if (index < 2) throw errors[index];
      }),
    notifyAfter: () => {
      throw errors[2];
    },
  });
  const messages = [0, 1, 2].map((index) => ({ body: { type: "paid", data: { index } } }));
  const { events } = await tryConsumer({ events: [paid] }, messages);
  expect(events.map((event) => event.outcome === "refused" && event.thrown?.error)).toEqual(errors);
}, 120_000);
