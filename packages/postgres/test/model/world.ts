import pg from "pg";
import { afterAll, beforeAll } from "vitest";
import { type SqlWorld, startSqlWorld } from "../world.ts";
import { PURSES_TABLE } from "./purses.ts";

/** The engines of this test file, and the app's connection to Postgres. */
export let world: SqlWorld;
export let pool: pg.Pool;

export function useModelWorld(): void {
  beforeAll(async () => {
    // Its topic and its dead-letter queue accept messages with and without a group.
    world = await startSqlWorld({ fifo: true });
    await world.postgres.query(PURSES_TABLE);
    pool = new pg.Pool({ connectionString: world.relay.url, max: 1 });
    pool.on("error", () => undefined);
  });
  afterAll(async () => {
    await pool?.end();
    await world?.stop();
  });
}
