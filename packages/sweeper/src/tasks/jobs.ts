import type { TimeLeft } from "@todoke/core/base/time";
import { listOpenJobIds } from "@todoke/core/ops/jobs";
import type { OperationsContext } from "@todoke/operations/base/context";
import { runJob } from "@todoke/operations/jobs/jobs";

/**
 * Continues all unfinished jobs, each for its share of the time. Two calls at once are harmless.
 *
 * @returns the error of a job that has made no progress
 */
export async function runJobs(
  context: OperationsContext,
  timeLeft: TimeLeft,
): Promise<string | undefined> {
  const open = await listOpenJobIds(context, { isConsistent: false });
  let error: string | undefined;
  for (const [index, id] of open.entries()) {
    const reservedForLaterJobs = timeLeft() - timeLeft() / (open.length - index);
    error = (await runJob(id, () => timeLeft() - reservedForLaterJobs, context)) ?? error;
  }
  return error;
}
