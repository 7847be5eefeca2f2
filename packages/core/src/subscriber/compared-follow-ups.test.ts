import { expect, test } from "vitest";
import { ComparedFollowUps } from "./compared-follow-ups.ts";

test.each([
  ["the same ids", "a1 a2", 2, "a2 a1", undefined],
  ["fewer", "a1 a2", 2, "a1", undefined],
  ["more", "a1", 1, "a2 a1", undefined],
  ["a new one of another type", "a1", 1, "b2", undefined],
  ["a new one in place of an earlier one", "a1 b1", 2, "a2 b1", "a"],
  ["one that may be among the unlisted", "a1", 2, "a2", undefined],
  ["more new ones than are unlisted", "a1", 2, "a3 a4", "a"],
])("a retry that sends %s", (_, earlier, sent_count, own, type) => {
  const sent = earlier
    .split(" ")
    .map((id) => ({ event_id: id, event_type: id.charAt(0), message_id: "m" }));
  const compared = new ComparedFollowUps({
    sentBefore: { sent, sent_count },
    hasResult: false,
    mayChangeIds: false,
  });
  compared.note(
    own.split(" ").map((id) => ({ eventId: id, eventType: id.charAt(0) })),
    false,
  );
  expect(compared.findContradiction()).toEqual(type && { kind: "changed-id", type });
});
