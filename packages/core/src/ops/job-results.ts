// What a job did with each event or dead letter, and how often it had each outcome. The consumer
// writes the results of a redrive, so these rows are not ElectroDB entities.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { TimeLeft } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { addToCount } from "../dynamodb/expressions.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { transact } from "../dynamodb/transaction.ts";
import type { JobResultColumns, OutcomeCount } from "./columns.ts";
import { kinds } from "./kinds.ts";
import {
  computeOpsTtl,
  findOpsItems,
  putIfNew,
  queryAllOpsRows,
  queryOpsRows,
  toOpsItem,
  toOpsKey,
  updateOpsRow,
} from "./store.ts";
import type { OpsTable, Page, Paging, Stored } from "./table.ts";

export type JobResultRow = Stored<JobResultColumns>;

/** A result to count. Here `id` is the id of its job. */
type CountedResult = Omit<JobResultRow, "job_id">;

/** The `id` of a result. `kinds.jobResult` says what its parts are. */
export const jobResultId = (jobId: string, at: string, position: string): string =>
  kinds.jobResult(jobId).row(at, position).id;

const toResultItem = (result: JobResultRow): Item =>
  toOpsItem(kinds.jobResult(result.job_id).row(result.id), result, Date.parse(result.at));

/** A write that fails if the result exists. */
export const addJobResult = (tables: TableNames<"Ops">, result: JobResultRow): TransactWriteItem =>
  putIfNew(tables, toResultItem(result));

/**
 * Creates a result, or updates it. A result that {@link addJobResult} wrote keeps its other
 * columns, such as `before`.
 */
export const saveJobResult = ({ id, ...result }: JobResultRow, table: OpsTable): Promise<void> =>
  updateOpsRow(kinds.jobResult(result.job_id).row(id), result, Date.parse(result.at), table);

/** Stores new results and counts them, in one transaction. @throws if one exists, or DynamoDB fails */
export async function addCountedResults(
  results: readonly JobResultRow[],
  timeLeft: TimeLeft,
  { dynamodb, tables }: OpsTable,
): Promise<void> {
  const added = results.map((result) => ({ ...result, id: result.job_id }));
  const writes = [
    ...results.map((result) => addJobResult(tables, result)),
    ...outcomeWrites({ added }, 0, tables),
  ];
  const { kind } = await transact(dynamodb, writes, timeLeft);
  if (kind !== "committed") throw new Error(`The job's results could not be stored: ${kind}`);
}

/**
 * The writes that add results to the counts of their jobs, and take `replaced` ones away. Results
 * with the same job, outcome and detail share one write.
 *
 * @param shard an outcome's count is spread over several rows, and this chooses one
 */
export function outcomeWrites(
  {
    added,
    replaced = [],
  }: { added: readonly CountedResult[]; replaced?: readonly CountedResult[] },
  shard: number,
  tables: TableNames<"Ops">,
): TransactWriteItem[] {
  const counts = new Map<string, { job: CountedResult; delta: number }>();
  const count = (result: CountedResult, delta: number) => {
    const name = `${result.id} ${result.outcome} ${result.detail}`;
    counts.set(name, { job: result, delta: delta + (counts.get(name)?.delta ?? 0) });
  };
  for (const result of added) count(result, 1);
  for (const result of replaced) count(result, -1);
  return Array.from(counts.values(), ({ job, delta }) => {
    const { id, outcome, detail } = job;
    const row = kinds.jobOutcome(id).row(shard, outcome, detail);
    const update = addToCount(delta, {
      outcome,
      detail,
      ttl: computeOpsTtl(row, Date.parse(job.at)),
    });
    return { Update: { TableName: tables.Ops, Key: toOpsKey(row), ...update } };
  });
}

/** @returns those of the ids under which the job has a result */
export async function findJobResultIds(
  jobId: string,
  ids: readonly string[],
  table: OpsTable,
): Promise<Set<string>> {
  const keys = ids.map((id) => toOpsKey(kinds.jobResult(jobId).row(id)));
  const items = await findOpsItems(keys, table, { columns: ["id"] });
  return new Set(items.flatMap(({ id }) => id?.S ?? []));
}

/** In the order of their ids. */
export const listJobResults = (
  jobId: string,
  paging: Paging,
  table: OpsTable,
): Promise<Page<JobResultRow>> => queryOpsRows(kinds.jobResult(jobId), table, paging);

/** An outcome can have a count in each shard. */
export const listOutcomeCounts = (jobId: string, table: OpsTable): Promise<OutcomeCount[]> =>
  queryAllOpsRows(kinds.jobOutcome(jobId), table);
