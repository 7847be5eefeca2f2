import { ConditionalCheckFailedException, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { transact } from "@todoke/core/dynamodb/transaction";
import type { OperationsContext } from "../base/context.ts";
import { setColumns } from "../base/items.ts";
import { changeOpenJobs, IS_OPEN, type JobRow, jobKey, toJobRow } from "./rows.ts";

/** An operator has stopped the job, or another worker has taken it. */
export class LeaseLost extends Error {}

/** A step is not started with less time than this. */
export const STEP_MILLISECONDS = limits.stopStartingMilliseconds + 2_000;

/** One process that holds the lease of a job. */
export interface Worker {
  /** As it was last saved. */
  readonly job: JobRow;
  readonly context: OperationsContext;
  readonly timeLeft: TimeLeft;
  /** Waits until the job's rate allows the next `count` items. @returns false if time is too short */
  pace(count: number): Promise<boolean>;
  /** @throws LeaseLost */
  save(change: Partial<JobRow>): Promise<void>;
  end(state: "done" | "failed", error?: string): Promise<void>;
}

/** Leases a job for as long as this process can live. @returns undefined if it is taken or finished */
export async function leaseJob(
  id: string,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<Worker | undefined> {
  if (timeLeft() < STEP_MILLISECONDS) return undefined;
  const { dynamodb, clock, sleep } = context;
  const target = { TableName: context.tables.Ops, Key: jobKey(id) };
  const lease = isoTime(clock() + timeLeft() + 1_000);

  async function update(columns: ReturnType<typeof setColumns>, ConditionExpression: string) {
    try {
      const { Attributes = {} } = await dynamodb.send(
        new UpdateItemCommand({
          ...target,
          ...columns,
          ConditionExpression,
          ReturnValues: "ALL_NEW",
        }),
      );
      return toJobRow(Attributes);
    } catch (error) {
      if (error instanceof ConditionalCheckFailedException) return undefined;
      throw error;
    }
  }

  const leased = await update(
    setColumns({ lease_until: lease }, { ":now": isoTime(clock()) }),
    `${IS_OPEN} AND (attribute_not_exists(lease_until) OR lease_until <= :now)`,
  );
  if (leased === undefined) return undefined;
  let job = leased;
  let nextAt = Number.NEGATIVE_INFINITY;

  const worker: Worker = {
    get job() {
      return job;
    },
    context,
    timeLeft,
    async pace(count) {
      const wait = Math.max(0, nextAt - clock());
      if (timeLeft() < STEP_MILLISECONDS + wait) return false;
      if (wait > 0) await sleep(wait);
      // The job may have been stopped during a long wait.
      if (wait > 1_000) await worker.save({ lease_until: lease });
      nextAt = clock() + (1_000 * count) / job.rate_per_second;
      return true;
    },
    async save(change) {
      // A stopped job keeps its state, but still gets the progress that was made until then.
      const saved = await update(
        setColumns(change, { ":lease": lease }),
        `lease_until = :lease${change.state ? ` AND ${IS_OPEN}` : ""}`,
      );
      if (saved === undefined || saved.ended_at !== undefined) throw new LeaseLost();
      job = saved;
    },
    async end(state, error) {
      const Update = {
        ...target,
        ...setColumns({ state, error, ended_at: isoTime(clock()) }, { ":lease": lease }),
        ConditionExpression: `lease_until = :lease AND ${IS_OPEN}`,
      };
      const writes = [{ Update }, changeOpenJobs("DELETE", id, context)];
      const { kind } = await transact(dynamodb, writes, timeLeft);
      if (kind !== "committed") throw new Error(`The job could not be ended: ${kind}`);
    },
  };
  return worker;
}
