import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { RequestedPause } from "../base/retry-after.ts";
import type { QueueRecord } from "../messages/message.ts";
import { setPauses } from "./pauses.ts";
import type { RetryPolicy } from "./policy.ts";

const NOW = Date.UTC(2027, 0, 1);
const DAY = 86_400;
const QUICK: RetryPolicy = { isQuick: true, pauseSeconds: 200, maxAttempts: 1_000 };
const PLAIN: RetryPolicy = { ...QUICK, isQuick: false };

interface Failed {
  readonly asks?: readonly (number | RequestedPause)[];
  readonly receives?: number;
  readonly ageSeconds?: number;
  readonly group?: string;
  /** SQS does not change its visibility. */
  readonly isRefused?: boolean;
}

const queueWith = (
  retentionSeconds: number,
  maxReceiveCount: number | string,
  visibility = 200,
) => ({
  VisibilityTimeout: `${visibility}`,
  MessageRetentionPeriod: `${retentionSeconds}`,
  RedrivePolicy: JSON.stringify({ maxReceiveCount }),
});
const QUEUE = queueWith(14 * DAY, 1_000);

/** @returns in seconds: what SQS was asked for, and when each message returns */
async function pause(messages: readonly Failed[], retryPolicy = QUICK, queue: object = QUEUE) {
  const changes: number[] = [];
  async function send({ input }: { input: { Entries?: Record<string, string>[] } }) {
    if (input.Entries === undefined) {
      if (queue instanceof Error) throw queue;
      return { Attributes: queue };
    }
    changes.push(...input.Entries.map((one) => Number(one.VisibilityTimeout)));
    return { Successful: input.Entries.filter((one) => one.ReceiptHandle !== "refused") };
  }
  const failed = messages.map(
    ({ receives = 1, ageSeconds = 0, group, isRefused }, index): QueueRecord => ({
      messageId: `m${index}`,
      receiptHandle: isRefused ? "refused" : "valid",
      body: "",
      eventSourceARN: `arn:aws:sqs:us-east-1:000000000000:events${group ? ".fifo" : ""}`,
      attributes: {
        ApproximateReceiveCount: `${receives}`,
        SentTimestamp: `${NOW - ageSeconds * 1_000}`,
        ...(group && { MessageGroupId: group }),
      },
      messageAttributes: {},
    }),
  );
  const requests = failed.flatMap((record, index) =>
    (messages[index]?.asks ?? []).map((one) => ({
      record,
      pause: typeof one === "number" ? { seconds: one } : one,
    })),
  );
  const pausing = { sqs: Object({ send }), retryPolicy, random: () => 0.5, clock: () => NOW };
  const { nextAt } = await setPauses({ receivedAt: NOW, failed, requests }, () => 30_000, pausing);
  return { changes, returns: failed.map((record) => (nextAt(record) - NOW) / 1_000) };
}

test.each<[string, Failed, number]>([
  ["a request above the quick pause counts", { asks: [30] }, 30],
  ["a request below it does not", { asks: [30], receives: 4 }, 45],
  ["a request is rounded up", { asks: [30.1] }, 31],
  ["a request is capped at 15 minutes", { asks: [Infinity] }, 900],
  ["a time counts from now", { asks: [{ at: NOW + 60_000 }] }, 60],
  ["a time in the past asks for nothing", { asks: [{ at: NOW - 60_000 }] }, 2],
  ["the longest request of a message counts", { asks: [10, 300, 20] }, 300],
])("%s", async (_, message, seconds) => {
  expect(await pause([message])).toEqual({ changes: [seconds], returns: [seconds] });
});

test("a request never shortens the visibility timeout", async () => {
  const both = [{ asks: [199] }, { asks: [201] }];
  expect(await pause(both, PLAIN)).toEqual({ changes: [201], returns: [200, 201] });
});

test("in a queue that the app has made, the usual pause is the queue's own", async () => {
  const assumed: RetryPolicy = { ...PLAIN, isAssumed: true };
  const long = await pause([{ asks: [300] }], assumed, queueWith(4 * DAY, 5, 600));
  expect(long).toEqual({ changes: [], returns: [600] });
  const short = await pause([{ asks: [60] }], assumed, queueWith(4 * DAY, "5", 30));
  expect(short).toEqual({ changes: [60], returns: [60] });
});

test("a FIFO group waits with its first message, and other groups do not", async () => {
  const { changes } = await pause([{ group: "a", asks: [600] }, { group: "a" }, { group: "b" }]);
  expect(changes).toEqual([600, 600, 2]);
});

test("if SQS refuses, a message returns as usual, unless another one holds its group", async () => {
  const refused = { asks: [600], isRefused: true };
  const { returns } = await pause([refused, { ...refused, group: "a" }, { group: "a" }]);
  expect(returns).toEqual([200, 600, 600]);
});

test.each<[string, object]>([
  ["has no dead-letter queue", { ...QUEUE, RedrivePolicy: undefined }],
  ["keeps messages too briefly", queueWith(2 * DAY, 1_000)],
  ["tells no settings", {}],
  ["cannot be read", new Error("AccessDenied")],
])("the pause is the usual one if the queue %s", async (_, queue) => {
  expect((await pause([{ asks: [600] }], QUICK, queue)).changes).toEqual([2]);
});

test("the receives must end a day before the 14 days, also those of the rest of a group", async () => {
  // After this pause, ten of 200 seconds are left.
  const last = { asks: [600], receives: 990, ageSeconds: 13 * DAY - 2_600 };
  expect((await pause([last])).changes).toEqual([600]);
  expect((await pause([{ ...last, asks: [601] }])).changes).toEqual([]);
  const behind = { ...last, asks: [], receives: 989, group: "a" };
  expect((await pause([{ ...last, group: "a" }, behind])).changes).toEqual([]);
});

test("whatever the app asks for, the receives are used up before SQS deletes the message", async () => {
  const runs = fc.record({
    isQuick: fc.boolean(),
    pauseSeconds: fc.integer({ min: 60, max: 1_000 }),
    maxAttempts: fc.integer({ min: 1, max: 30 }),
    spareSeconds: fc.nat(10_000),
    asks: fc.array(fc.nat(2_000), { minLength: 30, maxLength: 30 }),
  });
  const seen = new Set<string>();
  const property = fc.asyncProperty(runs, async ({ spareSeconds, asks, ...policy }) => {
    const { pauseSeconds, maxAttempts } = policy;
    const retentionSeconds = maxAttempts * pauseSeconds + spareSeconds;
    const queue = queueWith(retentionSeconds, maxAttempts, pauseSeconds);
    let ageSeconds = 0;
    for (const [index, ask] of asks.slice(0, maxAttempts).entries()) {
      const message = { asks: [ask], receives: index + 1, ageSeconds };
      const [seconds = 0] = (await pause([message], policy, queue)).returns;
      const usual = (policy.isQuick && [2, 5, 15, 45][index]) || pauseSeconds;
      const longer = Math.max(usual, Math.min(ask, 900));
      expect([usual, longer]).toContain(seconds);
      if (longer > usual) seen.add(seconds === longer ? "granted" : "declined");
      ageSeconds += seconds;
    }
    expect(ageSeconds).toBeLessThanOrEqual(retentionSeconds);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
  expect(seen).toEqual(new Set(["granted", "declined"]));
});
