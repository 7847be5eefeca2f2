import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { RequestedPause } from "../base/retry-after.ts";
import type { QueueRecord } from "../messages/message.ts";
import { computeNotBefore, createDelayCheck } from "./delays.ts";
import { setPauses } from "./pauses.ts";
import type { RetryPolicy } from "./policy.ts";

const NOW = Date.UTC(2027, 0, 1);
const DAY = 86_400;
const QUICK: RetryPolicy = { isQuick: true, pauseSeconds: 200, maxAttempts: 1_000 };
const PLAIN: RetryPolicy = { ...QUICK, isQuick: false };

interface Failed {
  readonly asks?: readonly (number | RequestedPause)[];
  /** It waits with `NotYet` for this many more seconds. */
  readonly waits?: number;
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

/** @returns in seconds: what SQS was asked for, and when each message returns. `refusal` is that of a delay. */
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
  const delays = failed.flatMap((record, index) =>
    (messages[index]?.asks ?? []).map((one) => {
      const notBefore = computeNotBefore(typeof one === "number" ? { seconds: one } : one, NOW);
      return { record, notBefore, endsAt: Date.parse(notBefore) };
    }),
  );
  const waits = failed.flatMap((record, index) => {
    const seconds = messages[index]?.waits;
    return seconds === undefined ? [] : { record, endsAt: NOW + seconds * 1_000 };
  });
  const pausing = { sqs: Object({ send }), retryPolicy, random: () => 0.5, clock: () => NOW };
  const check = createDelayCheck(pausing, () => 30_000);
  const refusals = await Promise.all(
    delays.map(({ record, notBefore }) => check(record, notBefore)),
  );
  const { nextAt } = await setPauses(
    { receivedAt: NOW, failed, delays, waits },
    () => 30_000,
    pausing,
  );
  const returns = failed.map((record) => (nextAt(record) - NOW) / 1_000);
  return { changes, returns, refusal: refusals.find(Boolean) };
}

test.each<[string, Failed, number]>([
  ["a request above the quick pause counts", { asks: [30] }, 30],
  ["a request below it does not", { asks: [30], receives: 4 }, 45],
  ["a request is rounded up", { asks: [30.1] }, 31],
  ["a message is hidden for 11 hours at most", { asks: [DAY] }, 39_600],
  ["a wait of seven days keeps its quick retries", { waits: 7 * DAY, receives: 4 }, 45],
  ["then it spreads 986 pauses over its time", { waits: 7 * DAY, receives: 5 }, 613],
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
  ["tells no settings", {}],
  ["cannot be read", new Error("AccessDenied")],
])("the pause is the usual one, and nothing is refused, if the queue %s", async (_, queue) => {
  expect(await pause([{ asks: [20 * DAY] }], QUICK, queue)).toEqual({ changes: [2], returns: [2] });
});

test.each<[string, object]>([
  ["has no dead-letter queue", { ...queueWith(2 * DAY, 0), RedrivePolicy: undefined }],
  ["never uses up its receives", queueWith(2 * DAY, 1_000)],
])("only the delay itself must end in time if the queue %s", async (_, queue) => {
  expect(await pause([{ asks: [600] }], QUICK, queue)).toEqual({ changes: [600], returns: [600] });
  expect((await pause([{ asks: [2 * DAY] }], QUICK, queue)).refusal).toMatch(RETENTION);
});

const RETENTION = /too long, because SQS could delete the message .* Use a timer/;
const RECEIVES = /too long, because the message has too few receives left. Use a timer/;

test("the receives must end a day before the 14 days", async () => {
  // After this pause, ten of 200 seconds are left.
  const last = { asks: [600], receives: 990, ageSeconds: 13 * DAY - 2_600 };
  expect(await pause([last])).toEqual({ changes: [600], returns: [600] });
  const refused = await pause([{ ...last, asks: [601] }]);
  expect(refused).toMatchObject({ changes: [], refusal: expect.stringMatching(RETENTION) });
});

test("on FIFO, the messages behind it must still have time for all their receives", async () => {
  const first = { asks: [600], receives: 990, ageSeconds: 13 * DAY - 200_600, group: "a" };
  expect((await pause([first])).changes).toEqual([600]);
  expect((await pause([{ ...first, asks: [601] }])).refusal).toMatch(RETENTION);
});

test.each<[number | RequestedPause, RegExp | undefined]>([
  [10 * DAY, undefined],
  [11 * DAY, RETENTION],
  [Infinity, RETENTION],
  [{ at: 8.64e15 }, RETENTION],
])("with default settings, a delay of %o has the refusal %s", async (ask, refusal) => {
  expect((await pause([{ asks: [ask] }])).refusal).toEqual(
    refusal && expect.stringMatching(refusal),
  );
});

test("a day needs two early deliveries, and one for the attempt", async () => {
  const refusalAt = async (receives: number, ask: number) =>
    (await pause([{ asks: [ask], receives }], PLAIN, queueWith(14 * DAY, 5))).refusal;
  expect(await refusalAt(2, DAY)).toBeUndefined();
  expect(await refusalAt(3, DAY)).toMatch(RECEIVES);
  expect(await refusalAt(5, 201)).toMatch(RECEIVES);
  // SQS moves this one itself, as after any last attempt.
  expect(await refusalAt(5, 200)).toBeUndefined();
});

test("a delay is kept to its end or refused at once, and SQS never deletes the message", async () => {
  const runs = fc.record({
    isQuick: fc.boolean(),
    pauseSeconds: fc.integer({ min: 60, max: 1_000 }),
    maxAttempts: fc.integer({ min: 1, max: 30 }),
    spareSeconds: fc.nat(13 * DAY),
    asks: fc.array(fc.oneof(fc.nat(2_000), fc.nat(4 * DAY)), { minLength: 30, maxLength: 30 }),
  });
  const seen = new Set<string>();
  const property = fc.asyncProperty(runs, async ({ spareSeconds, asks, ...policy }) => {
    const { pauseSeconds, maxAttempts } = policy;
    const retentionSeconds = maxAttempts * pauseSeconds + spareSeconds;
    const queue = queueWith(retentionSeconds, maxAttempts, pauseSeconds);
    let [ageSeconds, dueAge] = [0, 0];
    for (const [index, ask] of asks.slice(0, maxAttempts).entries()) {
      const isEarly = ageSeconds < dueAge;
      if (!isEarly) dueAge = ageSeconds + ask;
      const message = { asks: [dueAge - ageSeconds], receives: index + 1, ageSeconds };
      const {
        returns: [seconds = 0],
        refusal,
      } = await pause([message], policy, queue);
      if (isEarly) expect(refusal, "the refusal of a granted delay").toBeUndefined();
      if (refusal) {
        seen.add(RECEIVES.test(refusal) ? "too few receives" : "too old");
        return;
      }
      if (isEarly) seen.add("early");
      const usual = (policy.isQuick && [2, 5, 15, 45][index]) || pauseSeconds;
      expect(seconds).toBe(Math.max(usual, Math.min(dueAge - ageSeconds, 39_600)));
      ageSeconds += seconds;
      expect(ageSeconds).toBeLessThanOrEqual(retentionSeconds);
    }
    expect(ageSeconds).toBeGreaterThanOrEqual(dueAge);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
  expect(seen).toEqual(new Set(["early", "too few receives", "too old"]));
});

test("the receives of a long wait last as long as SQS allows, and end before the retention", async () => {
  const runs = fc.record({
    maxAttempts: fc.integer({ min: 100, max: 150 }),
    waitSeconds: fc.nat(20 * DAY),
    // From this receive on, the event fails instead of waiting.
    failsFrom: fc.integer({ min: 1, max: 400 }),
    group: fc.constantFrom("", "a"),
  });
  const property = fc.asyncProperty(
    runs,
    async ({ maxAttempts, waitSeconds, failsFrom, group }) => {
      const [policy, queue] = [{ ...QUICK, maxAttempts }, queueWith(14 * DAY, maxAttempts)];
      let ageSeconds = 0;
      for (let receives = 1; receives <= maxAttempts; receives++) {
        const waits = receives < failsFrom && { waits: waitSeconds - ageSeconds };
        const { returns } = await pause([{ ...waits, receives, ageSeconds, group }], policy, queue);
        ageSeconds += returns[0] ?? 0;
        // Three tries are left to end the wait.
        if (receives === maxAttempts - 4 && failsFrom > maxAttempts)
          expect(ageSeconds).toBeGreaterThanOrEqual(Math.min(waitSeconds, 12.5 * DAY));
      }
      expect(ageSeconds).toBeLessThanOrEqual(13 * DAY);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});
