// A physical copy of a server, such as a branch, looks like the original. A consumer that is connected to
// one finds no commit, and drops every event that was sent with `tx`. One event cannot show that. So a row
// in Ops counts the rollbacks since the last commit.
import { ConditionalCheckFailedException, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import type { RollbackColumns } from "../ops/columns.ts";
import { flags } from "../ops/kinds.ts";
import { type OpsTable, opsKey, opsTableOf } from "../ops/store.ts";
import type { SignalTable } from "./signals.ts";

/** So many transactions in a row. An app can roll back a few times before it commits. */
const MANY = 5;
/** An instance saves at most one commit in this time. */
const REPEAT_MILLISECONDS = 10_000;
/** After a deploy, instances with the old database can still finish their batches. */
const ROLLOUT_MILLISECONDS = 60_000;
const TIMEOUT_MILLISECONDS = 1_000;

const HAS_FEW = "(attribute_not_exists(stamps) OR size(stamps) < :many)";

/** @returns the time of the first rollback, if there were many and no commit */
export const allRolledBackSince = (row: RollbackColumns | undefined): string | undefined =>
  (row?.stamps?.size ?? 0) >= MANY ? row?.since : undefined;

/** The transactions of one batch. */
export interface Ended {
  readonly committed: readonly string[];
  readonly rolledBack: readonly string[];
}

/** @returns the function that saves a batch's result; it never throws */
export function createRollbackCounter({ dynamodb, tableName, clock }: SignalTable) {
  const table = opsTableOf(dynamodb, tableName);
  let commitSavedAt = 0;
  return async ({ committed, rolledBack }: Ended, timeLeft: TimeLeft): Promise<void> => {
    if (timeLeft() < 3 * TIMEOUT_MILLISECONDS) return;
    const now = clock();
    try {
      if (committed.length === 0) return await saveRollbacks(rolledBack, now, table);
      if (Math.abs(now - commitSavedAt) < REPEAT_MILLISECONDS) return;
      await saveCommit(now, table);
      commitSavedAt = now;
    } catch {
      // The next batch tries again.
    }
  };
}

/** Shortly after a saved commit, a rollback does not count: a later commit may not be saved. */
async function saveRollbacks(
  transactions: readonly string[],
  now: number,
  table: OpsTable,
): Promise<void> {
  if (transactions.length === 0) return;
  await update(table, {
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

/** After many rollbacks, the same write asks for the second check. So the problem never ends without it. */
async function saveCommit(now: number, table: OpsTable): Promise<void> {
  const hadFew = await update(table, {
    change: "SET committed_at = :now REMOVE stamps, since",
    condition: HAS_FEW,
    values: { ":now": isoTime(now), ":many": MANY },
  });
  if (hadFew) return;
  await update(table, {
    change:
      "SET recheck_from = if_not_exists(recheck_from, committed_at), recheck_to = :to, committed_at = :now REMOVE stamps, since",
    condition: "attribute_exists(stamps)",
    values: { ":now": isoTime(now), ":to": isoTime(now + ROLLOUT_MILLISECONDS) },
  });
}

/** @param to as it was read. If more events were dropped since, the request stays. */
export async function endRecheck(to: string, table: OpsTable): Promise<void> {
  await update(table, {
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
async function update(
  { dynamodb, tables }: OpsTable,
  { change, condition, values }: Update,
): Promise<boolean> {
  const command = new UpdateItemCommand({
    TableName: tables.Ops,
    Key: opsKey(flags.rollbacks),
    UpdateExpression: change,
    ConditionExpression: condition,
    ExpressionAttributeValues: toItem(values, "Ops"),
  });
  try {
    await dynamodb.send(command, { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
    return true;
  } catch (error) {
    if (error instanceof ConditionalCheckFailedException) return false;
    throw error;
  }
}
