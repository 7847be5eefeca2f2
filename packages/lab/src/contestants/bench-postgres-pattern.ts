// The pattern written by hand on Postgres, which `bench/postgres.ts` compares with Todoke. It
// commits the receipt and the rows, then publishes, then marks the event as sent.
import { pool, writeRows } from "./bench-postgres-rows.ts";
import { createSequentialHandler, parseEventId, publish } from "./contestant.ts";

export const handler = createSequentialHandler(async (record) => {
  const key = [parseEventId(record)];
  const tx = await pool.connect();
  try {
    await tx.query("begin");
    const { rowCount: isNew } = await tx.query(
      "insert into inbox values ($1, false) on conflict do nothing",
      key,
    );
    if (isNew) await writeRows(tx, JSON.parse(record.body));
    await tx.query("commit");
    if (!isNew && (await tx.query("select from inbox where id = $1 and sent", key)).rowCount)
      return;
    await publish(record);
    await tx.query("update inbox set sent = true where id = $1", key);
  } catch (error) {
    await tx.query("rollback");
    throw error;
  } finally {
    tx.release();
  }
});
