// Whether the dead letters of a long pause are back in the event queue. Timers wait for them.
import { PAUSED_TOO_LONG } from "@todoke/core/base/reasons";
import { queryRows } from "@todoke/core/dead-letters/queries";
import type { DeadLetterTable } from "@todoke/core/dead-letters/table";
import type * as c from "../../contract.ts";

/** With more open rows, their redrive is taken to be unfinished. */
const MOST_ROWS = 100;

/**
 * A dead letter stays open until the consumer has finished its redrive, which can wait for days.
 * This makes no call if no such dead letter is open.
 *
 * @returns when the last of them was redriven, in epoch milliseconds. Undefined if one was not
 */
export async function readPauseRedriveTime(
  { reasons }: c.DeadLetters,
  table: DeadLetterTable,
): Promise<number | undefined> {
  const count = reasons.find(({ reason }) => reason === PAUSED_TOO_LONG)?.count ?? 0;
  if (count === 0 || count > MOST_ROWS) return undefined;
  const filter = { kind: "dead_letter", status: "open", reason: PAUSED_TOO_LONG } as const;
  const { rows } = await queryRows(filter, { limit: MOST_ROWS }, table);
  const times = rows.flatMap(({ job }) => (job?.outcome === "moved" ? Date.parse(job.at) : []));
  // The index can lack a new row, and the counters cannot.
  return times.length === Math.max(count, rows.length) ? Math.max(...times) : undefined;
}
