import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { HeldSends } from "./held-sends.ts";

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
  const held = new HeldSends({ sent, sent_count });
  held.note(own.split(" ").map((id) => ({ eventId: id, eventType: id.charAt(0) })));
  expect(held.findChangedType()).toBe(type);
});

test("sends that the handler has started together leave together, and awaited ones in order", async () => {
  const held = new HeldSends();
  const log: string[] = [];
  const hold = (name: string) =>
    held.hold(async () => {
      log.push(`${name} starts`);
      await setTimeout(1);
      log.push(`${name} ends`);
    });
  await Promise.all([hold("a"), hold("b")]);
  await hold("c");
  expect(log).toEqual([]);
  await held.release();
  expect(log).toEqual(["a starts", "b starts", "a ends", "b ends", "c starts", "c ends"]);
});
