import type { Delivery, Step } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { mergeTimeline } from "./timeline-order.ts";

const at = (second: number) => `2026-05-20T03:00:0${second}.000Z`;

test("a replay stands between the subscribers that handled the event before and after it", () => {
  const steps: Step[] = [
    { kind: "recorded", at: at(0) },
    { kind: "sent", at: at(2) },
    { kind: "action", at: at(6), action: "subscriber.replay", actor: "hanako" },
  ];
  const deliveries: Delivery[] = [
    { subscriber: "Audit", state: "handled", at: at(7) },
    { subscriber: "Failing", state: "failed", at: at(3) },
    { subscriber: "Mail", state: "handled", at: at(4) },
    { subscriber: "Quick", state: "handled", at: at(1) },
  ];
  const names = mergeTimeline(steps, deliveries).map((one) =>
    "kind" in one ? one.kind : one.subscriber,
  );
  expect(names).toEqual(["recorded", "sent", "Quick", "Mail", "action", "Audit", "Failing"]);
});

test("a delivery follows its own Repeat handler, also if it has finished before the job", () => {
  const sent = { kind: "sent", at: at(1) } as const;
  const rerun = {
    kind: "action",
    at: at(5),
    action: "subscriber.rerun",
    actor: "hanako",
    subscriber: "Mail",
  } as const;
  const mail = { subscriber: "Mail", state: "handled", at: at(4) } as const;
  const audit = { ...mail, subscriber: "Audit" };
  expect(mergeTimeline([sent, rerun], [mail, audit])).toEqual([sent, audit, rerun, mail]);
});
