import { expect, onTestFinished, test, vi } from "vitest";
import { InitFailed } from "../lambda/lambda.ts";
import { createFailurePrinter, createProblemPrinter } from "./terminal.ts";

test("an event that waits is not printed as a failure, and routine retries are not printed", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const print = createFailurePrinter("functions.log");
  const retry = {
    from: "consumer",
    service: "consumer",
    outcome: "given-back",
    message_id: "1",
    receive_count: 1,
  };
  const gift = { ...retry, event_type: "gift.received", event_id: "G-1" };
  print({ ...gift, why: "row_changed", error: "A row was changed" });
  print({ ...gift, service: "mailer", claimed: true, error: "Another copy has it" });
  print({ ...gift, why: "not_yet", error: "The season does not exist" });
  expect(write.mock.calls).toEqual([
    [expect.stringContaining("Waiting gift.received G-1: The season does not exist")],
  ]);
});

test("a rollback is printed in a plain line, and waiting for a commit is not", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const print = createFailurePrinter("functions.log");
  const message = { from: "consumer", service: "consumer", message_id: "1", receive_count: 1 };
  const order = { ...message, event_type: "order.placed", event_id: "O-1" };
  print({ ...order, outcome: "given-back", why: "not_committed" });
  print({ ...order, outcome: "rolled-back" });
  expect(write.mock.calls).toEqual([
    [expect.stringContaining("Rolled back order.placed O-1: the consumer's database has no")],
  ]);
});

test("a subscriber's GiveUp is printed with its event and cause", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const print = createFailurePrinter("functions.log");
  const message = { from: "subscriber-Mail", service: "mail", message_id: "1", receive_count: 1 };
  const order = { ...message, event_type: "order.placed", event_id: "O-1" };
  print({ ...order, outcome: "done" });
  print({ ...order, outcome: "given-up", error: "GiveUp: No such mailbox" });
  expect(write.mock.calls).toEqual([
    [expect.stringContaining("Subscriber mail gave up order.placed O-1: GiveUp: No such mailbox")],
  ]);
});

test("a function that cannot start is printed once, and again after a reload", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const cause = { errorType: "Error", errorMessage: "No key", stackTrace: [] };
  const print = createProblemPrinter();
  const fail = (number: number) => {
    const error = new InitFailed({ name: `consumer-${number}`, label: "consumer" }, cause);
    print(String(error), error);
  };
  fail(1);
  fail(2);
  print("Reloaded");
  fail(3);
  fail(4);
  expect(write).toHaveBeenCalledTimes(3);
});
