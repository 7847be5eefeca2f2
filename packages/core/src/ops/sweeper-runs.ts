// The runs of the sweeper. Times are ISO 8601.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import { CustomAttributeType, Entity, type EntityItem } from "electrodb";
import { limits } from "../base/limits.ts";
import { queryAll } from "../dynamodb/pages.ts";
import { type CallOptions, toInput } from "../dynamodb/requests.ts";
import { countAll, keyOfKind, queryNewest, sendPut } from "./entities.ts";
import { computeTtl, toRow } from "./store.ts";
import type { OpsTable, Page, Paging, TimeRange } from "./table.ts";

/**
 * - `done`: every due row was tried.
 * - `out_of_time`: the next run continues.
 * - `topic_fault`: nothing can be published.
 * - `paused`: an operator paused the sweeper.
 * - `failed`: a table did not answer.
 */
export type SweepEnd = "done" | "out_of_time" | "topic_fault" | "paused" | "failed";

/** All counts are numbers of rows. */
export const SweepRunEntity = new Entity({
  model: { service: "todoke", entity: "run", version: "1" },
  attributes: {
    /** The start in ISO 8601 and a random suffix, so ids sort by time. */
    id: { type: "string", required: true },
    trigger: { type: ["schedule", "operator"] as const, required: true },
    /** `running` with an old `started_at`: the run was killed, and these are its counts so far. */
    status: { type: CustomAttributeType<"running" | SweepEnd>("string"), required: true },
    started_at: { type: "string", required: true },
    duration_ms: { type: "number", required: true },
    /** Due rows that were read. */
    scanned: { type: "number", required: true },
    claimed: { type: "number", required: true },
    sent: { type: "number", required: true },
    /**
     * The event ids of the first few rows in `sent`. Missing if the run sent none. Other stored
     * runs can lack it too.
     */
    sent_ids: { type: "list", items: { type: "string" } },
    /** Attempts that failed. These rows are retried. */
    failed: { type: "number", required: true },
    /** Rows that this run stopped. */
    parked: { type: "number", required: true },
    /** Due rows that are left. It is a lower bound if there was no time to count them. */
    remaining: { type: "number", required: true },
    /** Age in seconds of the oldest row that this run leaves pending; 0 when it leaves none. */
    oldest_pending_seconds: { type: "number", required: true },
    /** All rows that are stopped at the end of the run. Missing if they were not counted. */
    parked_now: { type: "number" },
    /** The timers that a scheduled run has sent. Missing if it sent none. Stored runs can lack it too. */
    timers_sent: { type: "number" },
    /** Why the run ended early, or the last error of a row. */
    error: { type: "string" },
    ttl: { type: "number" },
  },
  indexes: { byId: keyOfKind("run") },
});

export type SweepRun = Readonly<Omit<EntityItem<typeof SweepRunEntity>, "ttl">>;

/** Writes a run, or overwrites it with its progress. @param now epoch milliseconds */
export function saveRun(
  run: SweepRun,
  now: number,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> {
  const ttl = computeTtl(limits.sweepRunTtlDays, now);
  return sendPut(SweepRunEntity.put({ ...run, ttl }), table, options);
}

/** Newest first. */
export const listRuns = (paging: Paging, table: OpsTable): Promise<Page<SweepRun>> =>
  queryNewest(SweepRunEntity, paging, table);

export const countRuns = (table: OpsTable): Promise<number> => countAll(SweepRunEntity, table);

/**
 * The query for the runs that have started in a range. An id is a time and a suffix, and `~` sorts
 * after every suffix.
 */
const buildRunsQuery = ({ from, to }: TimeRange, { tables }: OpsTable) =>
  toInput(SweepRunEntity.query.byId({}).between({ id: from }, { id: `${to}~` }), tables.Ops);

/** All runs that have started in a range, oldest first. It is eventually consistent. */
export async function listRunsIn(range: TimeRange, table: OpsTable): Promise<SweepRun[]> {
  const { items } = await queryAll(buildRunsQuery(range, table), table.dynamodb);
  return items.map(toRow<SweepRun>);
}

/** The last `limit` runs of {@link listRunsIn}, with one call. */
export async function listLastRunsIn(
  range: TimeRange,
  limit: number,
  table: OpsTable,
): Promise<SweepRun[]> {
  const query = { ...buildRunsQuery(range, table), ScanIndexForward: false, Limit: limit };
  const { Items = [] } = await table.dynamodb.send(new QueryCommand(query));
  return Items.map(toRow<SweepRun>).toReversed();
}
