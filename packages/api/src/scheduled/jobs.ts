import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { errorText } from "@todoke/core/base/errors";
import type { TimeLeft } from "@todoke/core/base/time";
import type { OperationsContext } from "../base/context.ts";
import { runJob } from "../jobs/jobs.ts";
import { OPEN_JOBS_KEY } from "../jobs/rows.ts";

/**
 * Continues all unfinished jobs, each for its share of the time. Two calls at once are harmless.
 *
 * @returns the error, if there was one. It never throws.
 */
export async function runJobs(
  context: OperationsContext,
  timeLeft: TimeLeft,
): Promise<string | undefined> {
  try {
    const { Item } = await context.dynamodb.send(
      new GetItemCommand({ TableName: context.tables.Ops, Key: OPEN_JOBS_KEY }),
    );
    const open = (Item?.open?.SS ?? []).toSorted();
    for (const [index, id] of open.entries()) {
      const end = timeLeft() - timeLeft() / (open.length - index);
      await runJob(id, () => timeLeft() - end, context);
    }
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}
