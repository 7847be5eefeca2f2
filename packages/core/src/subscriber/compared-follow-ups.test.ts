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
    path: undefined,
    hasResult: false,
    mayChangeIds: false,
  });
  compared.note(
    own.split(" ").map((id) => ({ eventId: id, eventType: id.charAt(0) })),
    { part: "before_once", mayBeMisled: true },
  );
  const contradiction = { kind: "changed-id", type, isFinal: false };
  expect(compared.findContradiction()).toEqual(type && contradiction);
});

test("after a commit, as many new events pass as the claim does not list", () => {
  const compared = new ComparedFollowUps({
    sentBefore: { sent: [], sent_count: 2 },
    path: { completePart: "before_once" },
    hasResult: false,
    mayChangeIds: false,
  });
  const send = (eventType: string, eventId: string) =>
    compared.note([{ eventId, eventType }], { part: "before_once", mayBeMisled: true });
  for (const id of ["1", "2", "1"]) send("paid", id);
  expect([compared.hasDoubt, compared.findContradiction()]).toEqual([false, undefined]);
  send("declined", "1");
  expect(compared.findContradiction()).toMatchObject({ kind: "other-path", type: "declined" });
});
