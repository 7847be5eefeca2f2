// The process that plays an operator in the matrix.
import { operations } from "@todoke/lambda/operations";
import type { JobBody } from "@todoke/operations/contract";
import { createJob } from "@todoke/operations/jobs/jobs";
import type { Context } from "./contestant.ts";

/** Starts a job as the API does, without HTTP and authentication. */
export async function handler(job: JobBody, context: Context): Promise<void> {
  await startJob(job, operations, () => context.getRemainingTimeInMillis());
}

/**
 * Starts a job. A redrive would poll for its results until its time is up, so the first poll sets
 * the time left to 0.
 */
export async function startJob(
  job: JobBody,
  context: typeof operations,
  timeLeft: () => number,
): Promise<void> {
  let isPolling = false;
  const sleep = async (milliseconds: number) => {
    if (milliseconds >= POLL_MILLISECONDS) isPolling = true;
    else await context.sleep(milliseconds);
  };
  const caller = { name: "lab", role: "admin" } as const;
  await createJob(job, caller, undefined, () => (isPolling ? 0 : timeLeft()), {
    ...context,
    sleep,
  });
}

/** A sleep of at least this length is taken for a poll. */
const POLL_MILLISECONDS = 500;
