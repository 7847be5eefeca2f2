import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { endJob, type JobChange, leaseJob, saveJobProgress } from "@todoke/core/ops/jobs";
import type { OperationsContext } from "../base/context.ts";
import { type JobRow, toJobRow } from "./rows.ts";

/** An operator has stopped the job, or another worker has taken it. */
export class LeaseLost extends Error {}

/** A step is not started with less time than this. */
export const STEP_MILLISECONDS = limits.stopStartingMilliseconds + 2_000;

/** One process that holds the lease of a job. */
export interface Worker {
  /** The job, as it was last saved. */
  readonly job: JobRow;
  readonly context: OperationsContext;
  readonly timeLeft: TimeLeft;
  /** Waits until the job's rate allows the next `count` items. @returns false if time is too short */
  pace(count: number): Promise<boolean>;
  /** @throws LeaseLost */
  save(change: Partial<Pick<JobRow, keyof JobChange>>): Promise<void>;
  end(state: "done" | "failed", error?: string): Promise<void>;
}

/** Leases a job for as long as this process can live. @returns undefined if it is taken or finished */
export async function startWorker(
  id: string,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<Worker | undefined> {
  if (timeLeft() < STEP_MILLISECONDS) return undefined;
  const { clock, sleep } = context;
  const lease = { id, until: isoTime(clock() + timeLeft() + 1_000) };
  const leased = await leaseJob(lease, isoTime(clock()), context);
  if (leased === undefined) return undefined;
  let job = toJobRow(leased);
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
      if (wait > 1_000) await worker.save({ lease_until: lease.until });
      nextAt = clock() + (1_000 * count) / job.rate_per_second;
      return true;
    },
    async save(change) {
      const saved = await saveJobProgress(lease, change, context);
      if (saved === undefined || saved.ended_at !== undefined) throw new LeaseLost();
      job = toJobRow(saved);
    },
    end: (state, error) =>
      endJob(lease, { state, error, ended_at: isoTime(clock()) }, timeLeft, context),
  };
  return worker;
}
