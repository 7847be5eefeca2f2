import type { TimeLeft } from "@todoke/core/base/time";
import { flags } from "@todoke/core/ops/kinds";
import { getOpsRow } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import { runJob } from "../jobs/jobs.ts";

/** Continues all unfinished jobs, each for its share of the time. Two calls at once are harmless. */
export async function runJobs(context: OperationsContext, timeLeft: TimeLeft): Promise<void> {
  const flag = await getOpsRow(flags.openJobs, context, { isConsistent: false });
  const open = [...(flag?.open ?? [])].toSorted();
  for (const [index, id] of open.entries()) {
    const end = timeLeft() - timeLeft() / (open.length - index);
    await runJob(id, () => timeLeft() - end, context);
  }
}
