import { setTimeout as wait } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { toOpsTable } from "../ops/table.ts";
import { createRetryRows, listRetryKinds, toRetryRow } from "./rows.ts";

const time = "2026-05-20T00:00:00.000Z";
const updates = (count: number, more = {}) =>
  Array.from({ length: count }, (_, index) => ({
    row: toRetryRow("consumer", `m${index}`),
    columns: {
      message_id: `m${index}`,
      reason: "unavailable" as const,
      attempts: 1,
      last_at: time,
      next_at: time,
      deadline: time,
      expires_at: time,
      ...more,
    },
  }));

function start(send = vi.fn(async (_: { input: object }) => ({})), clock = () => 0) {
  const rows = createRetryRows({ ...toOpsTable({ send } as never, "Ops"), clock });
  return { send, rows };
}
const timeLeft = () => 30_000;

test("an instance writes 3,000 rows a minute, and after that only waits and pauses", async () => {
  let now = 0;
  const { send, rows } = start(undefined, () => now);
  const waits = [...updates(2, { waits: 1 }), ...updates(3, { reason: "not_yet" })];
  await rows.save([...updates(3_100), ...waits, ...updates(4, { paused_until: time })], timeLeft);
  expect(send).toHaveBeenCalledTimes(3_009);
  now = 60_000;
  await rows.save(updates(1), timeLeft);
  expect(send).toHaveBeenCalledTimes(3_010);
});

test("no write starts after one has failed, or in the last half second", async () => {
  const { send, rows } = start(
    vi.fn(() => wait(5).then(() => Promise.reject(new Error("throttled")))),
  );
  await rows.save(updates(100), timeLeft);
  expect(send).toHaveBeenCalledTimes(10);
  await rows.remove([toRetryRow("consumer", "m")], () => 500);
  expect(send).toHaveBeenCalledTimes(10);
});

test.each(["", "x".repeat(1_025)])("an id that no index takes is left out", async (event_id) => {
  const { send, rows } = start();
  await rows.save(updates(1, { event_id }), timeLeft);
  expect(JSON.stringify(send.mock.calls[0]?.[0].input)).not.toContain("event_id");
});

test("rows are spread over all partitions that the API reads, and keep their place", () => {
  const used = new Set(updates(100).map(({ row }) => row.kind));
  expect([...used].sort()).toEqual(listRetryKinds("consumer").map(({ kind }) => kind));
  // The SHA-256 of "abc" begins with 0xba.
  expect(toRetryRow("consumer", "abc").kind).toBe("retry 2");
});
