// How much waited in the pipeline over time. The sweeper takes one sample in each run.
import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { STEPS } from "@todoke/core/telemetry/counters";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

export const WAITING = "waiting";
export type WaitingSample = c.Metrics["waiting"][number];

/** A sample in which nothing waits is not stored. */
export async function saveWaiting(
  { pipeline, subscribers = [] }: c.Overview,
  { dynamodb, tables, clock }: OperationsContext,
): Promise<void> {
  const counts = {
    consumer: pipeline.consumer.waiting ?? 0,
    publishing: pipeline.publishing.waiting ?? 0,
    subscribers: subscribers.reduce((sum, { progress }) => sum + (progress?.waiting ?? 0), 0),
  };
  if (!Object.values(counts).some(Boolean)) return;
  const at = isoTime(clock());
  const ttl = Math.floor(clock() / 1_000) + daysToSeconds(STEPS.minute.ttlDays);
  const Item = toItem({ kind: WAITING, id: at, at, ...counts, ttl }, "Ops");
  await dynamodb.send(new PutItemCommand({ TableName: tables.Ops, Item }), {
    abortSignal: AbortSignal.timeout(1_000),
  });
}

/**
 * The highest sample of each period.
 *
 * @param periods their starts, ISO 8601
 */
export function waitingByPeriod(
  samples: readonly WaitingSample[],
  periods: readonly string[],
  idLength: number,
): WaitingSample[] {
  const byPeriod = Map.groupBy(samples, ({ at }) => at.slice(0, idLength));
  return periods.map((at) => {
    const most = (name: "consumer" | "publishing" | "subscribers") =>
      Math.max(0, ...(byPeriod.get(at.slice(0, idLength)) ?? []).map((sample) => sample[name]));
    return {
      at,
      consumer: most("consumer"),
      publishing: most("publishing"),
      subscribers: most("subscribers"),
    };
  });
}
