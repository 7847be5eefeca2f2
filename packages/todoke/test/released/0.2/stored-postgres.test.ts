// Opens the receipts that version 0.2 has stored in Postgres. DynamoDB is empty, so only they know the events.

import { afterAll, beforeAll, expect, test } from "vitest";
import { expectStatus, useApp } from "../harness/app.ts";
import type { Json } from "../harness/frozen.ts";
import { loadPostgres } from "../harness/stored.ts";
import { createSystem, WITH_DATABASE } from "../harness/system.ts";

const app = useApp("0.2");
const books = createSystem(app);
const { send, query, resultOf, letterOf } = books;

beforeAll(async () => {
  await books.start("Books", ...WITH_DATABASE);
  await loadPostgres(books);
});
afterAll(books.stop);

const booked = (name: string, client: string) => ({
  type: "booked",
  action: "open",
  data: { id: `${name} ${client}`, client, yen: 19.99, note: "が𠮷" },
});

/** Each of these clients wrote one event of each name. */
const eventsOf = (name: string) =>
  ["drizzle", "kysely", "postgres", "pg", "prisma"].map((client) => booked(name, client));

/** Sends events. Each must then have one row from the consumer, and one from the subscriber. */
async function applyOnce(...events: Json[]) {
  await send(...events);
  const ids: string[] = events.map(({ data }) => data.id);
  for (const id of ids) await resultOf("fees", id);
  const rows = await query("select id, count(*)::int from entries group by id");
  const counts = Object.fromEntries(rows.map(({ id, count }) => [id, count]));
  for (const id of ids) expect([counts[id], counts[`fee ${id}`]], id).toEqual([1, 1]);
}

test("events with a stored receipt are not applied again, also with reordered fields", async () => {
  const reversed = (object: Json) => Object.fromEntries(Object.entries(object).toReversed());
  const reordered = eventsOf("注文'2").map((event) =>
    reversed({ ...event, data: reversed(event.data) }),
  );
  await applyOnce(...eventsOf("1"), ...reordered);
});

test("a new event is written once, with the stored table", async () => {
  await applyOnce(booked("new", "pg"), booked("new", "pg"));
});

test("other content under a stored id is refused, in the payload and outside it", async () => {
  const { data, ...envelope } = booked("3", "pg");
  await send(
    { ...envelope, data: { ...data, client: "kysely" } },
    { ...booked("3", "drizzle"), action: "close" },
  );
  for (const id of ["3 pg", "3 drizzle"])
    expect(await letterOf(id), id).toMatchObject({ reason: "payload_mismatch" });
});

test("the output of todoke sql keeps the stored receipts", async () => {
  await query(expectStatus(0, await app.todoke(["sql"])));
  await applyOnce(booked("3", "prisma"));
});
