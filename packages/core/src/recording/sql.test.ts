import { expect, test, vi } from "vitest";
import { watchTransactions } from "../hooks/unused-transactions.ts";
import { type SqlWrite, splitWrites, withSql } from "./sql.ts";

const postgres = {
  record: vi.fn(),
  recheckDatabases: async () => ({ error: "down" }),
  deleteOldNotifications: vi.fn(),
};
const write: SqlWrite = { params: () => ({}), createSqlRecorder: vi.fn(() => postgres) };
const timeLeft = () => 30_000;

test("a transaction is never combined with other writes, and counts as used", () => {
  const unused = new Set([write]);
  expect(watchTransactions(unused, () => splitWrites([write], String))).toMatchObject({
    business: [],
    sql: { write },
  });
  expect(unused.size).toBe(0);
  expect(() => splitWrites([{ params: () => ({}) }, write], String)).toThrow("together");
});

test("an event with SQL is never recorded in DynamoDB alone", async () => {
  const inbox = { record: vi.fn() };
  const recorder = withSql(inbox as never, {} as never);
  expect(await recorder.recheckDatabases(timeLeft)).toBeUndefined();
  for (const sql of [undefined, { write }, { write }])
    await recorder.record([[{}], [{ sql }]] as never, timeLeft);
  expect(inbox.record).toHaveBeenCalledOnce();
  expect(postgres.record).toHaveBeenCalledTimes(2);
  expect(write.createSqlRecorder).toHaveBeenCalledOnce();
  expect(await recorder.recheckDatabases(timeLeft)).toEqual({ error: "down" });
});
