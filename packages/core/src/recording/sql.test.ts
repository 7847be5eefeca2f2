import { expect, test, vi } from "vitest";
import { watchTransactions } from "../hooks/unused-transactions.ts";
import { type SqlWrite, splitWrites, withSql } from "./sql.ts";

const postgres = {
  commitSql: vi.fn(),
  recheckDatabases: async () => ({ error: "down" }),
  deleteOldNotifications: vi.fn(),
};
const write: SqlWrite = {
  params: () => ({}),
  database: {},
  wrap: vi.fn(),
  createSqlRecorder: vi.fn(() => postgres),
};
const timeLeft = () => 30_000;

test("a transaction is never combined with other writes, and counts as used", () => {
  const unused = new Set([write]);
  expect(watchTransactions(unused, () => splitWrites([write]))).toMatchObject({
    business: [],
    sqlWrite: write,
  });
  expect(unused.size).toBe(0);
  expect(() => splitWrites([{ params: () => ({}) }, write])).toThrow("together");
});

test("the first event with SQL brings the recorder for Postgres, which is then kept", async () => {
  const recorder = withSql({} as never, {} as never);
  expect(await recorder.recheckDatabases(timeLeft)).toBeUndefined();
  const groups = [[{ prepared: {} }], [{ prepared: { sql: { write } } }]] as never;
  await recorder.commitSql(groups, timeLeft);
  await recorder.commitSql(groups, timeLeft);
  expect(postgres.commitSql).toHaveBeenCalledTimes(2);
  expect(write.createSqlRecorder).toHaveBeenCalledOnce();
  expect(await recorder.recheckDatabases(timeLeft)).toEqual({ error: "down" });
});
