// Todoke's tables are closed to the roles of Supabase's public API.
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { notificationsTable } from "../src/notifications.ts";
import { receiptsTable } from "../src/receipts.ts";
import { type Client, openPg } from "./clients.ts";
import { invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

const TABLES = "todoke_receipts, todoke_notifications";

let world: SqlWorld;
let client: Client;
beforeAll(async () => {
  world = await startSqlWorld();
  client = openPg(world.postgres.url);
  await world.postgres.query(`create role anon; create role authenticated; create role visitors;
    grant visitors to anon;
    alter default privileges in schema public grant all on tables to anon, authenticated`);
});
beforeEach(async () => {
  await world.postgres.query(`drop table ${TABLES}; ${receiptsTable} ${notificationsTable}`);
  await world.reset();
});
afterAll(async () => {
  await client?.end();
  await world?.stop();
});

const consumer = () => world.consumer((one) => client.pay(one));
const RLS = "alter table todoke_receipts enable row level security";

test("closed tables: `todoke sql` revokes the default privileges of both public roles", async () => {
  for (const role of ["anon", "authenticated"])
    for (const statement of ["delete from todoke_receipts", "table todoke_notifications"])
      await expect(world.postgres.query(`set local role ${role}; ${statement}`)).rejects.toThrow(
        "permission denied",
      );
  expect(summarizeOutcomes(await consumer()([invoice()]))).toEqual(["sent"]);
});

test.each([
  [
    `grant all on ${TABLES} to anon, authenticated`,
    "revoke all on todoke_notifications from anon, authenticated; revoke all on todoke_receipts from anon, authenticated",
  ],
  ["grant delete on todoke_receipts to anon", "revoke all on todoke_receipts from anon"],
  [
    "grant select (notification) on todoke_notifications to authenticated",
    "revoke all on todoke_notifications from authenticated",
  ],
  [
    "grant select on todoke_receipts to public",
    "revoke all on todoke_receipts from anon, authenticated, public",
  ],
  [
    "grant insert on todoke_receipts to visitors",
    "revoke all on todoke_receipts from anon, visitors",
  ],
  [
    `grant all on todoke_receipts to anon; ${RLS}; create policy everyone on todoke_receipts using (true)`,
    "revoke all on todoke_receipts from anon",
  ],
])("events wait after %j, until the printed statement has run", async (grant, revoke) => {
  await world.postgres.query(grant);
  const deliver = consumer();
  const batch = [invoice(), invoice()];
  const outcomes = await deliver(batch);
  expect(outcomes).toMatchObject([{ why: "unavailable" }, { why: "unavailable" }]);
  expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
  const printed = Object(outcomes[0]).error.split("run: ")[1];
  expect(printed).toBe(revoke);
  await world.postgres.query(printed);
  expect(summarizeOutcomes(await deliver(batch))).toEqual(["sent", "sent"]);
});

test.each([
  ["row-level security", RLS],
  [
    "a policy for another role",
    `${RLS}; create policy own on todoke_receipts to postgres using (true)`,
  ],
])("a table that %s has closed is accepted", async (_, statement) => {
  await world.postgres.query(`grant all on todoke_receipts to anon, authenticated; ${statement}`);
  expect(summarizeOutcomes(await consumer()([invoice()]))).toEqual(["sent"]);
});

test("a table in a private schema is closed, and the error names the schema once it is open", async () => {
  await world.postgres.query(`create schema "Private"; create table "Private".todoke_receipts (like todoke_receipts including all);
    grant all on "Private".todoke_receipts to anon`);
  await client.outside('set search_path = "Private", public');
  const deliver = consumer();
  const closed = await deliver([invoice()]);
  await world.postgres.query('grant usage on schema "Private" to anon');
  const open = await deliver([invoice()]);
  await client.outside("reset search_path");
  expect([...closed, ...open]).toMatchObject([
    { kind: "sent" },
    { error: expect.stringContaining('revoke all on "Private".todoke_receipts from anon') },
  ]);
});
