// Notices a consumer that is connected to the wrong Postgres. A producer can send an event inside
// its transaction (`send` with `tx`). The consumer drops the event as rolled back if it finds no
// commit.
//
// A physical copy of a server, such as a branch, looks like the original. A consumer that is
// connected to such a copy finds no commit, and drops every such event. One event cannot show that.
// So a row in Ops counts the rollbacks since the last commit.

import { isoTime, type TimeLeft } from "../base/time.ts";
import { isWritten } from "../dynamodb/conditions.ts";
import type { RollbackColumns } from "../ops/columns.ts";
import { flags } from "../ops/kinds.ts";
import { getOpsRow } from "../ops/store.ts";
import type { GetOptions, OpsTable } from "../ops/table.ts";
import { createThrottle, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";

/** This many rollbacks in a row are a problem. An app can roll back a few times before it commits. */
const MANY = 5;
/** An instance saves at most one commit in this time. */
const REPEAT_MILLISECONDS = 10_000;
/** After a deploy, instances with the old database can still finish their batches. */
const ROLLOUT_MILLISECONDS = 60_000;

const HAS_FEW = "(attribute_not_exists(stamps) OR size(stamps) < :many)";

/** @returns the time of the first rollback, if there were many and no commit */
export const findRollbackStreakStart = (row: RollbackColumns | undefined): string | undefined =>
  (row?.stamps?.size ?? 0) >= MANY ? row?.since : undefined;

/** The producers' transactions that sent the events of one batch. */
export interface Ended {
  readonly committed: readonly string[];
  readonly rolledBack: readonly string[];
}

/** @returns the function that saves a batch's result; it never throws */
export function createRollbackCounter(table: OpsTable) {
  // Saving a commit can take two calls.
  const neededMilliseconds = 3 * TIMEOUT_MILLISECONDS;
  const throttleRollbacks = createThrottle(table.clock, neededMilliseconds);
  const throttleCommits = createThrottle(table.clock, neededMilliseconds, REPEAT_MILLISECONDS);
  // If a commit could not be saved, the next one is saved even within `REPEAT_MILLISECONDS`.
  let hasUnsavedCommit = false;
  const reportCommit = async (now: number) => {
    hasUnsavedCommit = true;
    await saveCommit(now, table);
    hasUnsavedCommit = false;
  };
  return ({ committed, rolledBack }: Ended, timeLeft: TimeLeft): Promise<void> =>
    committed.length > 0
      ? throttleCommits(timeLeft, reportCommit, hasUnsavedCommit)
      : throttleRollbacks(timeLeft, (now) => saveRollbacks(rolledBack, now, table));
}

/**
 * Adds rollbacks to the row, until it has `MANY`. Shortly after a saved commit, a rollback does not
 * count: an instance saves at most one commit in `REPEAT_MILLISECONDS`, so a later commit may not
 * have been saved.
 *
 * If no commit was saved yet, `committed_at` becomes 1970, so that a later recheck has a start.
 */
async function saveRollbacks(
  transactions: readonly string[],
  now: number,
  table: OpsTable,
): Promise<void> {
  if (transactions.length === 0) return;
  await updateRollbacks(table, {
    change:
      "ADD stamps :stamps SET since = if_not_exists(since, :now), committed_at = if_not_exists(committed_at, :never)",
    condition: `(attribute_not_exists(committed_at) OR committed_at < :earlier) AND ${HAS_FEW}`,
    values: {
      ":stamps": new Set(transactions.slice(0, MANY)),
      ":many": MANY,
      ":now": isoTime(now),
      ":never": isoTime(0),
      ":earlier": isoTime(now - REPEAT_MILLISECONDS),
    },
  });
}

/**
 * Saves a commit, which ends the count of rollbacks. If there were many, the same write asks the
 * sweeper to check the events again that were dropped between `recheck_from` and `recheck_to`. So
 * the problem never ends without that recheck.
 */
async function saveCommit(now: number, table: OpsTable): Promise<void> {
  const hadFewRollbacks = await updateRollbacks(table, {
    change: "SET committed_at = :now REMOVE stamps, since",
    condition: HAS_FEW,
    values: { ":now": isoTime(now), ":many": MANY },
  });
  if (hadFewRollbacks) return;
  await updateRollbacks(table, {
    change:
      "SET recheck_from = if_not_exists(recheck_from, committed_at), recheck_to = :to, committed_at = :now REMOVE stamps, since",
    condition: "attribute_exists(stamps)",
    values: { ":now": isoTime(now), ":to": isoTime(now + ROLLOUT_MILLISECONDS) },
  });
}

/**
 * Removes the request for a recheck.
 *
 * @param to `recheck_to` as it was read. If more events were dropped since, the request stays.
 */
export async function endRecheck(to: string, table: OpsTable): Promise<void> {
  await updateRollbacks(table, {
    change: "REMOVE recheck_from, recheck_to",
    condition: "recheck_to = :to",
    values: { ":to": to },
  });
}

interface Update {
  readonly change: string;
  readonly condition: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** @returns false if the condition has failed */
async function updateRollbacks(
  table: OpsTable,
  { change, condition, values }: Update,
): Promise<boolean> {
  const update = { UpdateExpression: change, ConditionExpression: condition, values };
  return isWritten(updateReport(table, flags.rollbacks, update));
}

export const readRollbacks = (
  table: OpsTable,
  options?: GetOptions,
): Promise<RollbackColumns | undefined> => getOpsRow(flags.rollbacks, table, options);
