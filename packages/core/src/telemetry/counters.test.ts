import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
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
  const counters = createCounters({ dynamodb, tableName: "Ops", clock: () => now });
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
