import { event } from "../harness/system.ts";

export const deposit = (id: string, more?: object) =>
  event("deposit.made", { id, yen: 500, ...more });
export const gift = (id: string, season: string) => event("gift.received", { id, season });
export const season = (name: string, size: number) =>
  event("season.opened", { season: name, size });
export const order = (id: string) => event("order.paid", { id });
export const booked = (id: string, client = "pg", more?: object) =>
  event("booked", { id, client, ...more });
export const clients = ["drizzle", "kysely", "postgres", "pg", "prisma"];

/** The app's own table in Postgres. */
export const entriesTable = `create table entries (
  entry serial primary key,
  event text not null,
  lot text,
  level text not null default current_setting('transaction_isolation')
);`;
