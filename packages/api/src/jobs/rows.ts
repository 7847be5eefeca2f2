import { QueryCommand, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { type Item, toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import { type Entry, kindQuery } from "../activity/activity.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { queryAll, sumOf } from "../dead-letters/query.ts";

// A job in Ops, by kind: `job` is its state, `choice` its request, `job ID` one result per event.
// Jobs on dead letters also have counters, `outcomes ID`: see core's dead-letters/items.ts.

export interface JobRow extends c.Job {
  /** Where the next worker continues. */
  readonly cursor?: string | undefined;
  /** How far the search has come for dead letters that others took first. */
  readonly missed?: {
    readonly list: number;
    readonly read: number;
    readonly cursor?: string | undefined;
  };
  readonly progress_at: string;
  /** Until then, no other worker takes the job. */
  readonly lease_until?: string | undefined;
}

export interface ResultRow extends Entry, Omit<c.JobResult, keyof Entry> {
  readonly event_id_guessed?: boolean;
}

export const jobKey = (id: string): Item => ({ kind: { S: "job" }, id: { S: id } });
export const IS_OPEN = "attribute_not_exists(ended_at)";

/** One row holds the ids of all unfinished jobs, so that a minute without jobs costs one read. */
export const OPEN_JOBS_KEY = toItem({ kind: "flag", id: "jobs" }, "Ops");

export const changeOpenJobs = (
  verb: "ADD" | "DELETE",
  id: string,
  { tables }: OperationsContext,
): TransactWriteItem => ({
  Update: {
    TableName: tables.Ops,
    Key: OPEN_JOBS_KEY,
    UpdateExpression: `${verb} #open :job`,
    ExpressionAttributeNames: { "#open": "open" },
    ExpressionAttributeValues: { ":job": { SS: [id] } },
  },
});

// Only `newJobWrites` and the worker write these items.
export const toJobRow = (item: Item): JobRow => toPlain(item) as unknown as JobRow;

/** A job's results in order. Without a limit: as many as one query returns. */
export async function readResults(
  id: string,
  { limit, cursor }: { readonly limit?: number; readonly cursor?: string | undefined },
  context: OperationsContext,
): Promise<{ rows: ResultRow[]; next_cursor: string | undefined }> {
  const kind = `job ${id}`;
  const { Items = [], LastEvaluatedKey } = await context.dynamodb.send(
    new QueryCommand({
      ...kindQuery(kind, context),
      // One more shows whether there is a next page.
      Limit: limit && limit + 1,
      ExclusiveStartKey: cursor ? toItem({ kind, id: cursor }, "Ops") : undefined,
    }),
  );
  // Only results have this kind.
  const rows = Items.slice(0, limit).map((item) => toPlain(item) as unknown as ResultRow);
  const hasMore = LastEvaluatedKey !== undefined || rows.length < Items.length;
  return { rows, next_cursor: hasMore ? rows.at(-1)?.id : undefined };
}

type Outcomes = c.Job["outcomes"];

/** Adds up equal outcomes, the largest count first. */
export function mergeOutcomes(outcomes: Outcomes): Outcomes {
  return [...Map.groupBy(outcomes, ({ outcome, detail }) => `${outcome} ${detail}`).values()]
    .flatMap((some) =>
      some.slice(0, 1).map(({ outcome, detail }) => ({ outcome, detail, count: sumOf(some) })),
    )
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
}

/** A job's current outcomes. Those of a redrive change even after its end: the consumer writes them. */
export async function readOutcomes(job: JobRow, context: OperationsContext): Promise<Outcomes> {
  if (job.action === "event.republish") return job.outcomes;
  const { items } = await queryAll(kindQuery(`outcomes ${job.id}`, context), context);
  // Only `jobWrites` writes these items.
  const counted = items.map((item) => toPlain(item) as Outcomes[number]);
  // Version 0.1 counted on the job's row.
  return mergeOutcomes([...job.outcomes, ...counted]);
}

export const hasQueued = (outcomes: Outcomes): boolean =>
  outcomes.some(({ outcome }) => outcome === "moved");
