import type { Delivery, Step } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { measureWaits } from "./timeline-waits.ts";

const at = (seconds: number) => new Date(Date.UTC(2026, 4, 20) + seconds * 1_000).toISOString();
const step = (kind: "recorded" | "sent" | "parked" | "due", seconds: number): Step => ({
  kind,
  at: at(seconds),
});
const received: Step = { kind: "received", at: at(0), envelope: "plain" };
const action = (name: string, seconds: number, subscriber?: string): Step => ({
  kind: "action",
  at: at(seconds),
  action: name,
  actor: "hanako",
  subscriber,
});
const handled = (subscriber: string, seconds: number): Delivery => ({
  subscriber,
  state: "handled",
  at: at(seconds),
});

test.for<[string, (Step | Delivery)[], (number | undefined)[]]>([
  [
    "all subscribers wait from the sending, and an early one has not waited",
    [
      received,
      step("recorded", 2),
      step("sent", 62),
      handled("A", 61),
      handled("B", 65),
      handled("C", 66),
    ],
    [undefined, 2, 60, 0, 3, 4],
  ],
  [
    "the waits before and after a stop add up to the whole time",
    [step("recorded", 0), step("parked", 600), action("event.republish", 900), step("sent", 901)],
    [undefined, 600, undefined, 301],
  ],
  [
    "a sent event that is sent again waits from that action",
    [step("recorded", 0), step("sent", 1), action("event.republish", 900), step("sent", 970)],
    [undefined, 1, undefined, 70],
  ],
  [
    "a repeated handler waits from its own action",
    [step("sent", 1), action("subscriber.rerun", 900, "A"), handled("A", 902), handled("B", 903)],
    [undefined, undefined, 2, 902],
  ],
  [
    "a replay waits from its action, and has no wait if the action was stored too late",
    [
      step("sent", 1),
      action("subscriber.replay", 900, "A"),
      handled("A", 901),
      handled("B", 950),
      action("subscriber.replay", 951, "B"),
    ],
    [undefined, undefined, 1, undefined, undefined],
  ],
  [
    "a subscriber that has missed the first sending waits from the second",
    [step("sent", 1), action("event.republish", 900), step("sent", 901), handled("A", 903)],
    [undefined, undefined, 1, 2],
  ],
  ["a pending event is still waiting", [step("recorded", 10), step("due", 70)], [undefined, 990]],
  [
    "an earlier due time and a failing subscriber have no wait",
    [
      step("recorded", 0),
      step("due", 60),
      step("sent", 90),
      { subscriber: "A", state: "failed", at: at(99) },
    ],
    [undefined, undefined, 90, undefined],
  ],
])("%s", ([, entries, seconds]) => {
  expect(measureWaits(entries, Date.parse(at(1_000))).map((wait) => wait && wait / 1_000)).toEqual(
    seconds,
  );
});
