import { expect, test } from "vitest";
import { mergeFollowUps } from "./follow-ups.ts";

const sent = (event_id: string, message_id: string) => ({
  event_id,
  event_type: "paid",
  message_id,
});

test("a follow-up keeps the id of its first message, which is also that of its dead letter", () => {
  const earlier = { sent: [sent("P-1", "m1")], sent_count: 1 };
  expect(mergeFollowUps(earlier, [sent("P-1", "m2"), sent("P-2", "m3")])).toEqual({
    sent: [sent("P-1", "m1"), sent("P-2", "m3")],
    sent_count: 2,
  });
});

test("an event that goes to two components is listed for each", () => {
  const both = [sent("P-1", "m1"), { ...sent("P-1", "m2"), component: "Ledger" }];
  const first = mergeFollowUps({ sent: [], sent_count: 0 }, both);
  expect(mergeFollowUps(first, both)).toEqual({ sent: both, sent_count: 2 });
});
