import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readJobResults } from "./rows.ts";

const RECORDED_OUTCOMES: readonly c.JobOutcome[] = ["recorded", "already_recorded", "superseded"];
const FINAL_RESULT_MILLISECONDS = 3_600_000;

/**
 * The dead letter of a correction, and the event that the corrected body has become. Only the job's
 * result knows that event, because a correction can change the event id.
 */
export async function readCorrection(
  jobId: string,
  cache: Cache,
  context: OperationsContext,
): Promise<Pick<c.AuditEntry, "target" | "event_id">> {
  const [result] = await cache(
    `correction ${jobId}`,
    async () => (await readJobResults(jobId, { limit: 1 }, context)).rows,
    ([first]) => (first === undefined || first.outcome === "moved" ? 0 : FINAL_RESULT_MILLISECONDS),
  );
  const isRecorded =
    result && RECORDED_OUTCOMES.includes(result.outcome) && !result.event_id_guessed;
  return { target: result?.message_id, event_id: isRecorded ? result.event_id : undefined };
}
