import { setupMessage } from "@todoke/core/messages/message";
import { expect, test } from "vitest";
import { isUnconfirmedSubscription } from "./stored-errors.ts";

test("the page recognises the consumer's error about an unconfirmed subscription", () => {
  const body = { Type: "SubscriptionConfirmation", SubscribeURL: "https://sns.example/" };
  const refused = setupMessage({ body });
  expect(refused?.kind === "refused" && isUnconfirmedSubscription(refused.detail)).toBe(true);
  expect(isUnconfirmedSubscription('"order.paid" is not registered')).toBe(false);
});
