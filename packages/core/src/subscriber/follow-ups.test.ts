import { expect, test } from "vitest";
import { findTypesWithChangedIds, mergeFollowUps } from "./follow-ups.ts";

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

test.each([
  ["the same ids", "a1 a2", 2, "a2 a1", []],
  ["fewer", "a1 a2", 2, "a1", []],
  ["more", "a1", 1, "a1 a2", []],
  ["a new one of another type", "a1", 1, "b2", []],
  ["a new one in place of an earlier one", "a1 b1", 2, "a2 b1", ["a"]],
  ["one that may be among the unlisted", "a1", 2, "a2", []],
  ["more new ones than are unlisted", "a1", 2, "a3 a4", ["a"]],
])("a retry that sends %s", (_, earlier, sent_count, own, types) => {
  const named = (ids: string) =>
    ids.split(" ").map((id) => ({ event_id: id, event_type: id.charAt(0), message_id: "m" }));
  expect(findTypesWithChangedIds({ sent: named(earlier), sent_count }, named(own))).toEqual(types);
});

test("an event that goes to two components is listed for each", () => {
  const both = [sent("P-1", "m1"), { ...sent("P-1", "m2"), component: "Ledger" }];
  const first = mergeFollowUps({ sent: [], sent_count: 0 }, both);
  expect(mergeFollowUps(first, both)).toEqual({ sent: both, sent_count: 2 });
});
