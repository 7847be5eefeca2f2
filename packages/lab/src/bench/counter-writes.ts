import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { toOpsTable } from "@todoke/core/ops/table";
import { createCounters } from "@todoke/core/telemetry/counters";

const EVENTS = 3_600;

/**
 * How often a process writes the dashboard's counters if it gets one event in each second of an hour.
 * That depends on the time, so the counters run on a virtual clock, and their calls are only counted.
 */
export async function countCounterWritesPerEvent(): Promise<number> {
  let writes = 0;
  const dynamodb = new DynamoDBClient();
  dynamodb.send = async () => {
    writes += 1;
    return {};
  };
  let now = 0;
  const counters = createCounters({ ...toOpsTable(dynamodb, "Ops"), clock: () => now });
  const eventType = "counter.raised";
  for (let second = 0; second < EVENTS; second++) {
    now = second * 1_000;
    counters.add(
      { recorded: 1, sent_consumer: 1 },
      { isProgress: true, typed: [{ eventType, as: "recorded" }] },
    );
    counters.addLatency({ eventType, recordedAt: isoTime(now) });
    const error = await counters.flushIfDue(() => 30_000);
    if (error) throw new Error(error);
  }
  return writes / EVENTS;
}
