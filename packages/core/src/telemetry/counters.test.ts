import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import { toOpsTable } from "../ops/table.ts";
import { createCounters } from "./counters.ts";

/** One process that handles a single event at each step. @returns its writes to Ops */
async function writesFor(events: number, stepMilliseconds: number): Promise<number> {
  let [now, writes] = [0, 0];
  const dynamodb = new DynamoDBClient({ region: "us-east-1" });
  dynamodb.middlewareStack.add(
    () => async () => {
      writes += 1;
      return { output: { $metadata: {} }, response: {} };
    },
    { step: "initialize" },
  );
  const counters = createCounters({ ...toOpsTable(dynamodb, "Ops"), clock: () => now });
  for (let index = 0; index < events; index++, now += stepMilliseconds) {
    counters.add({ recorded: 1, sent_consumer: 1 });
    await counters.flushIfDue(() => 10_000);
  }
  return writes;
}

test("a short burst and slow traffic are saved with every event", async () => {
  expect(await writesFor(50, 1)).toBe(100);
  expect(await writesFor(200, 10_000)).toBe(400);
});

test("under load, a process saves about once a second", async () => {
  // 5,000 events in 50 seconds: the first 50 saves, 50 more, and 5 for the regained allowance.
  expect(await writesFor(5_000, 10)).toBeLessThanOrEqual(2 * 105);
});

/** Collects the update expressions of the counters. @param errorName every write fails with it */
function startCounters(errorName?: string) {
  const expressions: string[] = [];
  const time = { now: 0 };
  const dynamodb = new DynamoDBClient({ region: "us-east-1" });
  dynamodb.middlewareStack.add(
    () =>
      async ({ input }) => {
        expressions.push(Object(input).UpdateExpression);
        if (errorName) throw Object.assign(new Error("Refused"), { name: errorName });
        return { output: { $metadata: {} }, response: {} };
      },
    { step: "initialize" },
  );
  const counters = createCounters({ ...toOpsTable(dynamodb, "Ops"), clock: () => time.now });
  return { counters, expressions, time };
}

test.each([0, 1, 60, 120])("500 types add no write beside %i latencies", async (latencies) => {
  const writesWith = async (types: number) => {
    const { counters, expressions, time } = startCounters();
    time.now = 86_400_000;
    const typed = Array.from({ length: types }, (_, index) => `種別.${index}`).flatMap(
      (eventType) => (["recorded", "duplicates"] as const).map((as) => ({ eventType, as })),
    );
    const ignored = typed.map(({ eventType }, index) => ({
      eventType,
      byWildcard: index % 2 === 0,
      isSuspect: index % 3 === 0,
    }));
    counters.add(
      { recorded: 500, duplicates: 500, ignored: 1_000 },
      { isProgress: true, typed, ignored },
    );
    for (let index = 0; index < latencies; index++) {
      const recordedAt = new Date(time.now - 1_000 * 1.03 ** index).toISOString();
      counters.addLatency({ eventType: "sent", recordedAt });
    }
    await counters.flushIfDue(() => 10_000);
    // DynamoDB's limit.
    expect(Math.max(...expressions.map(({ length }) => length))).toBeLessThanOrEqual(4_096);
    return expressions.length;
  };
  expect([await writesWith(0), await writesWith(500)]).toEqual([2, 2]);
});

test.each([
  ["InternalServerError", 4],
  ["ValidationException", 2],
])("after %s, two flushes make %i writes", async (errorName, writes) => {
  const { counters, expressions, time } = startCounters(errorName);
  counters.add({ recorded: 1 });
  await counters.flushIfDue(() => 10_000);
  time.now += 10_000;
  await counters.flushIfDue(() => 10_000);
  expect(expressions).toHaveLength(writes);
});
