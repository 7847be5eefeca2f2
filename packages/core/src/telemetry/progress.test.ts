import { expect, test } from "vitest";
import { findBacklogSentTime, isLate } from "./progress.ts";

test.each([
  { queue: "events.fifo", receives: 1, seconds: 401, is: true },
  { queue: "events.fifo", receives: 1, seconds: 399, is: false },
  // It may have waited with NotYet.
  { queue: "events.fifo", receives: 2, seconds: 401, is: false },
  // It may have been sent with a delay.
  { queue: "events", receives: 1, seconds: 900, is: false },
])("receive $receives from $queue after $seconds s is late: $is", (one) => {
  const record = {
    messageId: "m-1",
    body: "",
    eventSourceARN: `arn:aws:sqs:us-east-1:000000000000:${one.queue}`,
    attributes: { ApproximateReceiveCount: String(one.receives), SentTimestamp: "0" },
    messageAttributes: {},
  };
  expect(isLate({ finished: [record], retrySeconds: 200 }, one.seconds * 1_000)).toBe(one.is);
});

test("a backlog is reported by its oldest first attempt, from 30 seconds on", () => {
  const record = (sentAt: number, receives: number) => ({
    messageId: "m-1",
    body: "",
    eventSourceARN: "arn:aws:sqs:us-east-1:000000000000:events",
    attributes: { ApproximateReceiveCount: String(receives), SentTimestamp: String(sentAt) },
    messageAttributes: {},
  });
  const finished = [record(1_000, 2), record(6_000, 1), record(5_000, 1)];
  const findAt = (now: number) => findBacklogSentTime({ finished, retrySeconds: 200 }, now);
  expect([findAt(35_000), findAt(35_001)]).toEqual([undefined, 5_000]);
});
