import { event } from "../harness/system.ts";

export const deposit = (id: string, more?: object) =>
  event("deposit.made", { id, yen: 500, ...more });
export const gift = (id: string, season: string) => event("gift.received", { id, season });
export const season = (name: string, size: number) =>
  event("season.opened", { season: name, size });
export const booked = (id: string, client = "pg", more?: object) =>
  event("booked", { id, client, ...more });
export const clients = ["drizzle", "kysely", "postgres", "pg", "prisma"];
