import { expect, test } from "vitest";
import { createPublisher } from "./publisher.ts";

test("a group stops at its first failure, and only acknowledged notifications are marked", async () => {
  const calls: string[] = [];
  const answer =
    (failing: string, failure: string, usual: string) => async (all: { eventId: string }[]) => {
      calls.push(all.map(({ eventId }) => eventId).join(""));
      return all.map(({ eventId }) => ({ kind: eventId === failing ? failure : usual }));
    };
  const topic = { publish: answer("a", "unknown", "acknowledged") };
  const backlog = { markSent: answer("c", "failed", "condition-failed") };
  const groups = ["", "ab", "cd"].map((ids) => [...ids].map((eventId) => ({ eventId })));
  const outcomes = await createPublisher({ topic, backlog } as never).publish(
    groups as never,
    () => 30_000,
  );
  expect(calls).toEqual(["ac", "d", "cd"]);
  expect([...outcomes.values()].map(({ kind }) => kind)).toEqual([
    "unknown",
    "behind",
    "unmarked",
    "sent",
  ]);
});
