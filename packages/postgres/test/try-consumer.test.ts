import { defineEvent, GiveUp, NotYet } from "@todoke/core";
import { WriteRefused } from "@todoke/core/base/errors";
import { startPostgres } from "@todoke/testing/postgres/server";
import { Pool } from "pg";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";
import { tryConsumer } from "../../todoke/src/try/try-event.ts";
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
});

test("unknown options of transaction(), and of its function's errors, are dead letters", async () => {
  const postgres = await startPostgres();
  const pool = new Pool({ connectionString: postgres.url, max: 1 });
  onTestFinished(async () => {
    await pool.end();
    await postgres.stop();
  });
  const refuse = async (index: number) => {
    if (index === 0) throw new NotYet("No order", Object({ wait: 5 }));
    throw new WriteRefused("Sold out", Object({ final: false, cause: 1 }));
  };
  const paid = defineEvent({
    type: "paid",
    schema: z.object({ index: z.int() }),
    eventId: ({ index }) => index,
    write: ({ index }) =>
      transaction(
        pool,
        () => refuse(index),
        Object(index === 2 ? { isolation: "serializable" } : {}),
      ),
  });
  const messages = [0, 1, 2].map((index) => ({ body: { type: "paid", data: { index } } }));
  const { events } = await tryConsumer({ events: [paid] }, messages);
  expect(events).toMatchObject(
    [
      /NotYet\(\) .*: wait \(did you mean waitSeconds\?\).*try-consumer.test.ts/,
      /WriteRefused\(\) .*: final \(did you mean isFinal\?\).*try-consumer.test.ts/,
      /transaction\(\) .*: isolation \(did you mean isolationLevel\?\).*try-consumer.test.ts/,
    ].map((pattern) => ({ outcome: "refused", detail: expect.stringMatching(pattern) })),
  );
});
