import { setupMessage } from "@todoke/core/messages/message";
import { expect, test } from "vitest";
import { isUnconfirmedSubscription, throwerOf } from "./stored-errors.ts";

test("the page recognises the consumer's error about an unconfirmed subscription", () => {
  const body = { Type: "SubscriptionConfirmation", SubscribeURL: "https://sns.example/" };
  const refused = setupMessage({ body });
  expect(refused?.kind === "refused" && isUnconfirmedSubscription(refused.detail)).toBe(true);
  expect(isUnconfirmedSubscription('"order.paid" is not registered')).toBe(false);
});

test.each([
  ["notify() failed: TypeError: No name (at src/events.ts:#)", "notify() failed: TypeError"],
  ["notify() threw TypeError: No name", "notify() threw TypeError"],
  ["total: expected a number, got nothing", undefined],
])("the thrower of %s", (error, thrower) => {
  expect(throwerOf(error)).toBe(thrower);
});
