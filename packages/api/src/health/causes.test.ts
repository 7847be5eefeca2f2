import { expect, test } from "vitest";
import { causesOf, type Facts } from "./causes.ts";

test.each([
  { seconds: 300, hasRetried: false, codes: ["not_recording"] },
  { seconds: 300, hasRetried: true, codes: [] },
  { seconds: 800, hasRetried: true, codes: ["not_recording"] },
])(
  "one message of $seconds seconds, retried: $hasRetried, gives $codes",
  ({ seconds, hasRetried, codes }) => {
    // Only the facts of a quiet system that `causesOf` reads.
    const facts = {
      now: seconds * 1_000,
      hasRetried,
      event_queue: {
        waiting: 0,
        in_flight: 1,
        recorded: 0,
        refused: 0,
        oldest_at: "1970-01-01T00:00:00Z",
      },
      outages: [],
      definitionSignals: [],
      recovered: new Map(),
      backlog: { parked: { count: 0 } },
      sweeper: { state: "on_schedule" },
    } as unknown as Facts;
    expect(causesOf(facts).map(({ code }) => code)).toEqual(codes);
  },
);
