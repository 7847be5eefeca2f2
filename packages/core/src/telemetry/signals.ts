// The signal is a row in Ops with the consumer's last failure to publish. Such an event is pending
// and has no retry row, so without the signal the overview would learn the error only from a sweep.
// Only failures write it, and no guarantee depends on it.
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import type { Signal } from "../ops/columns.ts";
import { kinds } from "../ops/kinds.ts";
import { computeOpsTtl, getOpsRow } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { createThrottle, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";

/** A failure after this long a pause begins a new outage. */
const PAUSE_MILLISECONDS = (limits.visibilitySeconds + 60) * 1_000;
/** Keeps many consumers below the write limit of one row. */
const REPEAT_MILLISECONDS = 3_000;

/** @returns the function that saves an error of SNS; it never throws */
export function createSnsSignal(table: OpsTable) {
  const throttle = createThrottle(table.clock, 2 * TIMEOUT_MILLISECONDS, REPEAT_MILLISECONDS);
  return (error: string, timeLeft: TimeLeft): Promise<void> =>
    throttle(timeLeft, (now) => saveSignal(error, now, table));
}

async function saveSignal(error: string, now: number, table: OpsTable) {
  const row = kinds.consumerSignal.row("sns");
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const values = {
    ":error": printable(error, 500),
    ":now": isoTime(now),
    ":ttl": computeOpsTtl(row, now),
  };
  const update = (since: string) =>
    updateReport(
      table,
      row,
      {
        UpdateExpression: `SET #error = :error, failed_at = :now, #ttl = :ttl, since = ${since}`,
        ExpressionAttributeNames: { "#error": "error", "#ttl": "ttl" },
        values,
        ReturnValues: "ALL_OLD",
      },
      abortSignal,
    );
  // The first update keeps `since`. If the failure before this one was long ago, the second starts
  // a new outage.
  const { Attributes } = await update("if_not_exists(since, :now)");
  if (now - Date.parse(Attributes?.failed_at?.S ?? "") > PAUSE_MILLISECONDS) await update(":now");
}

export const readSnsSignal = (table: OpsTable): Promise<Signal | undefined> =>
  getOpsRow(kinds.consumerSignal.row("sns"), table);
