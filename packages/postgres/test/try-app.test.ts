import { defineEvent, timer } from "@todoke/core";
import { startPostgres } from "@todoke/testing/postgres/server";
import { Pool } from "pg";
import { afterAll, expect, test } from "vitest";
import * as z from "zod";
import { createSubscriber } from "../../lambda/src/create-subscriber.ts";
import { send } from "../../lambda/src/send.ts";
import { tryApp } from "../../todoke/src/try/try-app.ts";
import { database, transaction } from "../src/pg.ts";

const postgres = await startPostgres();
const pool = new Pool({ connectionString: postgres.url, max: 1 });
afterAll(async () => {
  await pool.end();
  await postgres.stop();
});
await postgres.query("create table entries (name text, at text)");

const now = new Date("2030-01-01T00:00:00Z");
const Month = z.object({ id: z.string(), month: z.int() });
const shape = {
  type: "billed" as const,
  schema: Month,
  eventId: ({ id, month }: z.infer<typeof Month>) => `${id}/${month}`,
};
const insert = (name: string, at = "") =>
  transaction(pool, (tx) => tx.query("insert into entries values ($1, $2)", [name, at]));
const billed = defineEvent({
  ...shape,
  write: ({ id, month }, { recordedAt }) => [
    ...insert(id, recordedAt),
    timer(new Date(Date.UTC(2030, month + 1)), shape, { id, month: month + 1 }),
  ],
  notify: (body) => ({ body }),
});
const readTimes = async (name: string) =>
  (await postgres.query(`select at from entries where name = '${name}' order by at`)).map(
    ({ at }) => at,
  );

test("a year with rows in Postgres has each month once, in the consumer and in a subscriber", async () => {
  const mail = createSubscriber<[typeof billed]>({
    on: { billed: ({ body }, { once }) => once(insert(`mail ${body.id}`)) },
  });
  await tryApp({ events: [billed], subscribers: [mail] }, { now }, async (app) => {
    await app.send(billed, { id: "year", month: 0 });
    await app.advanceTo(new Date("2030-12-31"));
  });
  const months = Array.from({ length: 12 }, (_, month) => new Date(Date.UTC(2030, month)).toJSON());
  expect(await readTimes("year")).toEqual(months);
  expect(await readTimes("mail year")).toHaveLength(12);
});

test("an event that is sent with tx runs only if that transaction commits", async () => {
  async function sendAnd(end: "commit" | "rollback"): Promise<void> {
    const tx = await pool.connect();
    await tx.query("begin");
    await send(billed, { id: end, month: 0 }, { tx });
    await tx.query(end);
    tx.release();
  }
  await tryApp({ events: [billed], database: database(pool) }, { now }, async (app) => {
    await sendAnd("commit");
    await sendAnd("rollback");
    await app.advanceTo(now);
    expect(app.events).toMatchObject([{ outcome: "recorded" }, { outcome: "rolled_back" }]);
  });
  expect([await readTimes("commit"), await readTimes("rollback")]).toEqual([[now.toJSON()], []]);
  await expect(tryApp({ events: [billed] }, { now }, () => sendAnd("commit"))).rejects.toThrow(
    "the consumer has no database",
  );
});
