import { expect, onTestFinished, test, vi } from "vitest";
import { printFailures, printProblems } from "./terminal.ts";

test("an event that waits is not printed as a failure, and a changed row is not printed", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const print = printFailures("functions.log");
  const retry = { service: "consumer", outcome: "given-back", message_id: "1", receive_count: 1 };
  const gift = { ...retry, event_type: "gift.received", event_id: "G-1" };
  print({ ...gift, why: "row_changed", error: "A row was changed" });
  print({ ...gift, why: "not_yet", error: "The season does not exist" });
  expect(write.mock.calls).toEqual([
    [expect.stringContaining("Waiting gift.received G-1: The season does not exist")],
  ]);
});

test("a function that cannot start is printed once, and again after a reload", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const failed = (number: number) => `InitFailed: consumer-${number} cannot start`;
  [failed(1), failed(2), "Reloaded", failed(3), failed(4)].forEach(printProblems());
  expect(write).toHaveBeenCalledTimes(3);
});
