// The rows of jobs. job-results.ts has their results. Times are ISO 8601. Where the API defines the
// values, a column is a string.

import { type TransactWriteItem, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { CustomAttributeType, Entity, type EntityItem } from "electrodb";
import { limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { toPlain } from "../dynamodb/attribute-value.ts";
import { ignoreFailedCondition } from "../dynamodb/conditions.ts";
import { type Operation, toInput, toPut } from "../dynamodb/requests.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { transact } from "../dynamodb/transaction.ts";
import type { OutcomeCount } from "./columns.ts";
import {
  countAll,
  keyOfFlag,
  keyOfKind,
  queryNewest,
  type Row,
  toKey,
  withoutUndefined,
} from "./entities.ts";
import { kinds } from "./kinds.ts";
import { computeTtl, findOpsItems, getRowByKey, toOpsItem, toOpsKey, toRow } from "./store.ts";
import type { GetOptions, OpsTable, Page, Paging } from "./table.ts";

interface SearchPosition {
  /** The index of the dead-letter list. There is one list for each status. */
  readonly list: number;
  /** How many rows were read from that list. */
  readonly read: number;
  readonly cursor?: string | undefined;
}

export const JobEntity = new Entity({
  model: { service: "todoke", entity: "job", version: "1" },
  attributes: {
    id: { type: "string", required: true },
    action: { type: "string", required: true },
    /** Only of a replay: the subscriber, and the request's types and times. */
    replay: { type: CustomAttributeType<{ readonly subscriber: string }>("any") },
    /** The filter or the common cause of what was selected. Stored jobs can lack it. */
    selection: { type: CustomAttributeType<{ readonly matched_at?: string | undefined }>("any") },
    /** The replay runs handled notifications again. */
    is_rerun: { type: "boolean" },
    /** The selection begins before this time, at which the retention ended. */
    expired_before: { type: "string" },
    actor: { type: "string", required: true },
    reason: { type: "string" },
    rate_per_second: { type: "number", required: true },
    state: { type: "string", required: true },
    created_at: { type: "string", required: true },
    progress_at: { type: "string", required: true },
    ended_at: { type: "string" },
    total: { type: "number" },
    /** Of a job that republishes. Other jobs count in rows of `jobOutcome`. */
    outcomes: { type: CustomAttributeType<readonly OutcomeCount[]>("any"), required: true },
    error: { type: "string" },
    /** Where the next worker continues. */
    cursor: { type: "string" },
    /**
     * In its last step, a job searches for selected dead letters that others took before it reached
     * them. This is how far that search has come.
     */
    missed: { type: CustomAttributeType<SearchPosition>("any") },
    /** Until then, no other worker takes the job. */
    lease_until: { type: "string" },
    ttl: { type: "number" },
  },
  indexes: { byId: keyOfKind("job") },
});

export type Job = Row<EntityItem<typeof JobEntity>>;

/** The ids of all unfinished jobs, so that a minute without jobs costs one read. */
export const OpenJobsEntity = new Entity({
  model: { service: "todoke", entity: "open_jobs", version: "1" },
  attributes: {
    open: { type: "set", items: "string" },
  },
  indexes: { byId: keyOfFlag("jobs") },
});

/** The writes that create a job, for its audit entry's transaction. @param request see `kinds.jobRequest` */
export function addJob(
  tables: TableNames<"Ops">,
  job: Job,
  request: { readonly action: string },
): TransactWriteItem[] {
  const now = Date.parse(job.created_at);
  const ttl = computeTtl(limits.auditTtlDays, now);
  return [
    { Put: toPut(JobEntity.put(withoutUndefined({ ...job, ttl })), tables.Ops) },
    { Put: { TableName: tables.Ops, Item: toOpsItem(kinds.jobRequest.row(job.id), request, now) } },
    { Update: toInput(OpenJobsEntity.update({}).add({ open: [job.id] }), tables.Ops) },
  ];
}

/** The writes that stop a job, for the audit entry's transaction. They fail if it has ended. */
export function markJobStopped(
  tables: TableNames<"Ops">,
  id: string,
  at: string,
): TransactWriteItem[] {
  const stop = JobEntity.update({ id })
    .set({ state: "stopped", ended_at: at })
    .where(({ ended_at }, { notExists }) => notExists(ended_at));
  return [{ Update: toInput(stop, tables.Ops) }, removeFromOpen(tables, id)];
}

const removeFromOpen = (tables: TableNames<"Ops">, id: string): TransactWriteItem => ({
  Update: toInput(OpenJobsEntity.update({}).delete({ open: [id] }), tables.Ops),
});

/**
 * One worker's exclusive use of a job. The end time also distinguishes the lease from that of
 * another worker.
 */
export interface JobLease {
  readonly id: string;
  readonly until: string;
}

/** @returns undefined if the job has ended, or another worker has it */
export function leaseJob(
  { id, until }: JobLease,
  now: string,
  table: OpsTable,
): Promise<Job | undefined> {
  const update = JobEntity.update({ id })
    .set({ lease_until: until })
    .where(({ ended_at, lease_until }, { lte, notExists }) => {
      const isFree = `${notExists(lease_until)} OR ${lte(lease_until, now)}`;
      return `${notExists(ended_at)} AND (${isFree})`;
    });
  return updateJob(update, table);
}

/** A column that is undefined keeps its value. */
export type JobChange = Partial<Omit<Job, "id">>;

/** @returns the job after the change, or undefined if nothing was saved */
export const saveJobProgress = (
  lease: JobLease,
  change: JobChange,
  table: OpsTable,
): Promise<Job | undefined> => updateJob(buildLeasedUpdate(lease, change), table);

/** @throws if the lease is lost, the job was stopped, or DynamoDB fails */
export async function endJob(
  lease: JobLease,
  end: Pick<Job, "state" | "error"> & { readonly ended_at: string },
  timeLeft: TimeLeft,
  { dynamodb, tables }: OpsTable,
): Promise<void> {
  const Update = toInput(buildLeasedUpdate(lease, end), tables.Ops);
  const { kind } = await transact(
    dynamodb,
    [{ Update }, removeFromOpen(tables, lease.id)],
    timeLeft,
  );
  if (kind !== "committed") throw new Error(`The job could not be ended: ${kind}`);
}

/**
 * An update that applies only while the lease is held. A stopped job keeps its state, but still
 * gets the progress that was made until then.
 */
const buildLeasedUpdate = ({ id, until }: JobLease, change: JobChange): Operation =>
  JobEntity.update({ id })
    .set(withoutUndefined(change))
    .where(({ lease_until, ended_at }, { eq, notExists }) => {
      const isHeld = eq(lease_until, until);
      return change.state ? `${isHeld} AND ${notExists(ended_at)}` : isHeld;
    });

async function updateJob(
  update: Operation,
  { dynamodb, tables }: OpsTable,
): Promise<Job | undefined> {
  const command = new UpdateItemCommand({
    ...toInput(update, tables.Ops),
    ReturnValues: "ALL_NEW",
  });
  const response = await dynamodb.send(command).catch(ignoreFailedCondition);
  return response && toRow<Job>(response.Attributes ?? {});
}

/** @returns the jobs that exist, in no order */
export async function findJobs(ids: readonly string[], table: OpsTable): Promise<Job[]> {
  const keys = ids.map((id) => toKey(JobEntity.get({ id })));
  return (await findOpsItems(keys, table)).map(toRow<Job>);
}

/** @returns what {@link addJob} got, or an empty object if the job is unknown */
export async function readJobRequest(
  id: string,
  table: OpsTable,
): Promise<Record<string, unknown>> {
  const [item = {}] = await findOpsItems([toOpsKey(kinds.jobRequest.row(id))], table);
  return toPlain(item);
}

export const listNewestJobs = (paging: Paging, table: OpsTable): Promise<Page<Job>> =>
  queryNewest(JobEntity, paging, table);

export const countJobs = (table: OpsTable): Promise<number> => countAll(JobEntity, table);

/** Oldest first. */
export async function listOpenJobIds(table: OpsTable, options?: GetOptions): Promise<string[]> {
  const row = await getRowByKey<EntityItem<typeof OpenJobsEntity>>(
    toKey(OpenJobsEntity.get({})),
    table,
    options,
  );
  // The entity's type says array, and the SDK returns a Set.
  return Array.from(row?.open ?? []).toSorted();
}
