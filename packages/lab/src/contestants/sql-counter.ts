import { transaction } from "@todoke/postgres/pg";
import type { SqlTransaction } from "@todoke/postgres/write";
import { Pool } from "pg";

const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 1 });

/**
 * Adds 1 to a row without a condition, so that a second effect is visible. The result is the
 * number that Postgres generated for the row.
 */
export const raiseInPostgres = (counter: string): SqlTransaction<number> =>
  transaction(pool, async (tx) => {
    const { rows } = await tx.query(
      "insert into counters values ($1, 1) on conflict (id) do update set total = counters.total + 1 returning number",
      [counter],
    );
    return Number(rows[0]?.number);
  });
