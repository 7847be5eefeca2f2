import { expect, test } from "vitest";
import { hasQuickRetries, parseDeliveryOptions, toDeliverySettings } from "./delivery.ts";

function deliveryFor(args: object) {
  const options = parseDeliveryOptions(args);
  return typeof options === "string" ? options : Object.values(toDeliverySettings(options));
}

test.each([
  [{}, [30, 200, 10, 200]],
  [{ maxAttempts: 1_000 }, [30, 200, 10, 1_000]],
  [{ timeout: "10 seconds", maxAttempts: 1 }, [10, 80, 1, 1]],
  [{ timeout: "1 minute" }, [60, 380, 1, 200]],
  [{ timeout: "1.5 minutes" }, [90, 560, 1, 200]],
  [{ timeout: "15 minutes", maxAttempts: 207 }, [900, 5_420, 1, 207]],
])("%j gives timeout, visibility, batch size and attempts", (args, expected) => {
  expect(deliveryFor(args)).toEqual(expected);
});

test.each(["9 seconds", "901 seconds", "10.5 seconds", "1 hour", "2m", "", 120, null, {}])(
  "the timeout %j is refused",
  (timeout) => expect(deliveryFor({ timeout })).toMatch(/^timeout is .*"15 minutes"/),
);

test.each([0, 1_001, 2.5, "3", null])("maxAttempts %j is refused", (maxAttempts) => {
  expect(deliveryFor({ maxAttempts })).toMatch(/^maxAttempts is .*1 to 1000/);
});

test("attempts that outlast the message are refused", () => {
  expect(deliveryFor({ timeout: "15 minutes", maxAttempts: 208 })).toMatch(/14 days.*207 or less/);
});

test.each([
  [{}, undefined, 200, true],
  [{ timeoutSeconds: 900 }, true, 100, true],
  [{}, true, 99, false],
  [{ maxAttempts: 1_000 }, true, 1_000, false],
  [{}, false, 200, false],
  [{ quickRetries: false }, true, 200, false],
  [{ quickRetries: true, maxAttempts: 3 }, false, 3, true],
])("%j, with %s on the component and %d receives, has quick retries: %s", (...row) => {
  const [options, ofComponent, receives, expected] = row;
  expect(hasQuickRetries(options, ofComponent, receives)).toBe(expected);
});

test.each(["false", 0, null, {}])("quickRetries %j is refused", (quickRetries) => {
  expect(deliveryFor({ quickRetries })).toMatch(/^quickRetries is .*Use true or false/);
});
