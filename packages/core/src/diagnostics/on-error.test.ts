import { afterEach, expect, test, vi } from "vitest";
import { NotYet } from "../base/errors.ts";
import { assertOnError, type OnError, reportErrors } from "./on-error.ts";

afterEach(() => void vi.useRealTimers());

const failed = (error: unknown, willRetry = true) => ({
  thrown: { error },
  eventId: "e1",
  eventType: "paid",
  willRetry,
});

async function warningsOf(onError: OnError, milliseconds = 30_000) {
  const warn = vi.fn();
  await reportErrors([failed(new RangeError("Yamada"))], onError, () => milliseconds, warn);
  return warn.mock.calls.flat();
}

test("NotYet is reported only when its wait is over", async () => {
  const onError = vi.fn();
  const [waiting, over] = [new NotYet("waiting"), new NotYet("over")];
  await reportErrors([failed(waiting), failed(over, false)], onError, () => 30_000, undefined);
  expect(onError.mock.calls).toEqual([
    [over, { eventId: "e1", eventType: "paid", willRetry: false }],
  ]);
});

test.each<[string, OnError]>([
  ["rejects", (error) => Promise.reject(error)],
  [
    "throws",
    (error) => {
      throw error;
    },
  ],
])("if onError %s, the warning does not quote the error", async (_, onError) => {
  expect(await warningsOf(onError)).toEqual([
    { code: "on_error_failed", cause: expect.stringMatching(/^RangeError \(at \S+\)$/) },
  ]);
});

test.each([
  [30_000, 3_000],
  [1_500, 500],
])("with %d ms left, an onError that hangs gets %d ms", async (left, given) => {
  vi.useFakeTimers();
  const done = vi.fn();
  void warningsOf(() => new Promise(() => {}), left).then(done);
  await vi.advanceTimersByTimeAsync(given - 1);
  expect(done).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(done).toHaveBeenCalledWith([{ code: "on_error_slow" }]);
});

test("a value that is no function is refused", () => {
  expect(() => assertOnError({ captureException() {} })).toThrow("onError is not a function");
});
