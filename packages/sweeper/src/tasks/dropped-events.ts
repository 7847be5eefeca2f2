// The sweeper's task "dropped events". The consumer drops an event that was sent with `tx` if it
// finds no commit of the producer's transaction. If that happened to many events, and the consumer
// now finds commits again, perhaps its database was wrong and has been fixed. The dropped events
// would expire unnoticed, so they are redriven once. Real rollbacks are discarded again.
//
// On FIFO, a redrive would apply an event after later ones of its group: a cancelled order would
// become paid. So on FIFO the events are only restored. They then alert as open dead letters, and
// an operator decides.
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { queryRows } from "@todoke/core/dead-letters/queries";
import { bodyTtl, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { endRecheck, readRollbacks } from "@todoke/core/telemetry/rollbacks";
import type { OperationsContext } from "@todoke/operations/base/context";
import { createJob } from "@todoke/operations/jobs/jobs";

const SWEEPER = { name: "sweeper", role: "operator" } as const;
const REASON = "The consumer finds commits again, so dropped events are checked once more";
const FIFO_REASON =
  "The consumer finds commits again, so these events may have been dropped by mistake. A redrive applies them after later ones";
const ROWS_PER_RUN = 500;
const MIN_MILLISECONDS = 20_000;

/**
 * The consumer asks for the recheck by storing the period in which it has dropped events. Once that
 * period is over, this starts one job that restores them. Except on FIFO, a second job redrives
 * them. The request is removed when no event is left.
 *
 * If the process dies between the two jobs, the dead letters stay open. They then alert, and do not
 * expire.
 */
export async function recheckDroppedEvents(
  context: OperationsContext,
  timeLeft: TimeLeft,
): Promise<void> {
  const { recheck_from: from, recheck_to: to } =
    (await readRollbacks(context, { isConsistent: false })) ?? {};
  if (from === undefined || to === undefined || to >= isoTime(context.clock())) return;
  const message_ids = await findDropped(from, to, context);
  if (message_ids.length === 0) await endRecheck(to, context);
  else if (timeLeft() > MIN_MILLISECONDS) {
    const isFifo = context.queues.events.endsWith(".fifo");
    const reason = isFifo ? FIFO_REASON : REASON;
    const job = { letters: { message_ids }, reason, rate_per_second: 200 };
    const startJob = (action: "dead_letters.restore" | "dead_letters.redrive") =>
      createJob({ ...job, action }, SWEEPER, undefined, timeLeft, context);
    await startJob("dead_letters.restore");
    if (!isFifo) await startJob("dead_letters.redrive");
  }
}

/** @returns the ids of the oldest dropped events that were not checked again yet */
async function findDropped(from: string, to: string, context: OperationsContext) {
  const filter = {
    kind: "dead_letter",
    status: "discarded",
    reason: "rolled_back",
    from,
    to,
  } as const;
  // An event that was checked again and dropped again has a `failed_at` after `to`. A row also
  // stays discarded if an operator has discarded it, or if its body has expired.
  const isUnchecked = (row: DeadLetterRow) =>
    row.failed_at <= to &&
    row.history.at(-1)?.actor === undefined &&
    (bodyTtl(row) ?? 0) * 1_000 > context.clock();
  const rows: DeadLetterRow[] = [];
  let cursor: string | undefined;
  do {
    const page = await queryRows(filter, { limit: 200, cursor, oldestFirst: true }, context);
    rows.push(...page.rows.filter(isUnchecked));
    cursor = page.next_cursor;
  } while (cursor !== undefined && rows.length < ROWS_PER_RUN);
  return rows.slice(0, ROWS_PER_RUN).map(({ message_id }) => message_id);
}
