import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { expect, test, vi } from "vitest";
import { toOpsTable } from "../ops/table.ts";
import { createThrottle } from "./reporting.ts";
import { createRollbackCounter } from "./rollbacks.ts";

test("a report needs its pause and enough time, and an urgent one needs only the time", async () => {
  let now = 0;
  const throttle = createThrottle(() => now, 1_200, 2_000);
  const isRun = async (at: number, left: number, isUrgent = false) => {
    now = at;
    const report = vi.fn().mockRejectedValue(new Error("Ops is down"));
    await throttle(() => left, report, isUrgent);
    return report.mock.calls.length > 0;
  };
  expect(await isRun(10_000, 1_199, true)).toBe(false);
  expect(await isRun(10_000, 1_200)).toBe(true);
  expect(await isRun(11_999, 1_200)).toBe(false);
  expect(await isRun(12_000, 1_200)).toBe(true);
  expect(await isRun(12_001, 1_200, true)).toBe(true);
  expect(await isRun(5_000, 1_200), "after the clock was moved back").toBe(true);
});

test("the pause between commits begins only when one is saved", async () => {
  const dynamodb = new DynamoDBClient();
  const send = vi.spyOn(dynamodb, "send").mockResolvedValue();
  send.mockRejectedValueOnce(new Error("Ops is down"));
  const count = createRollbackCounter({ ...toOpsTable(dynamodb, "Ops"), clock: () => 60_000 });
  for (const transaction of ["fails", "is saved", "is skipped"])
    await count({ committed: [transaction], rolledBack: [] }, () => 30_000);
  expect(send).toHaveBeenCalledTimes(2);
});
