// A consumer that is connected to another database than the producer finds no commit, and drops every
// event that was sent with `tx`. One event cannot show that. So a row in Ops counts the rollbacks since
// the last commit. No guarantee depends on it.
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import type { RollbackColumns } from "../ops/columns.ts";
import { flags } from "../ops/kinds.ts";
import { opsItem, opsKey, opsTableOf, putOpsItem } from "../ops/store.ts";
import type { SignalTable } from "./signals.ts";

/** So many calls of `send` in a row. An app can roll back a few times before it commits. */
const MANY = 5;
/** An instance saves at most one commit in this time. */
const REPEAT_MILLISECONDS = 10_000;
const TIMEOUT_MILLISECONDS = 1_000;

/** @returns the time of the first rollback, if there were many and no commit */
export const allRolledBackSince = (row: RollbackColumns | undefined): string | undefined =>
  (row?.stamps?.size ?? 0) >= MANY ? row?.since : undefined;

/** The stamps of one batch. */
export interface Ended {
  readonly committed: readonly string[];
  readonly rolledBack: readonly string[];
}

/** @returns the function that saves a batch's result; it never throws */
export function createRollbackCounter({ dynamodb, tableName, clock }: SignalTable) {
  let commitSavedAt = 0;
  const options = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });

  async function saveCommit(now: number): Promise<void> {
    if (Math.abs(now - commitSavedAt) < REPEAT_MILLISECONDS) return;
    const item = opsItem(flags.rollbacks, { committed_at: isoTime(now) }, now);
    await putOpsItem(item, opsTableOf(dynamodb, tableName), options());
    commitSavedAt = now;
  }

  /** Shortly after a saved commit, a rollback does not count: a later commit may not be saved. */
  async function saveRollbacks(stamps: readonly string[], now: number): Promise<void> {
    const values = {
      ":stamps": new Set(stamps.slice(0, MANY)),
      ":many": MANY,
      ":now": isoTime(now),
      ":earlier": isoTime(now - REPEAT_MILLISECONDS),
    };
    const update = new UpdateItemCommand({
      TableName: tableName,
      Key: opsKey(flags.rollbacks),
      UpdateExpression: "ADD stamps :stamps SET since = if_not_exists(since, :now)",
      ConditionExpression:
        "(attribute_not_exists(committed_at) OR committed_at < :earlier) AND (attribute_not_exists(stamps) OR size(stamps) < :many)",
      ExpressionAttributeValues: toItem(values, "Ops"),
    });
    await dynamodb.send(update, options());
  }

  return async ({ committed, rolledBack }: Ended, timeLeft: TimeLeft): Promise<void> => {
    if (timeLeft() < 2 * TIMEOUT_MILLISECONDS) return;
    if (committed.length > 0) await saveCommit(clock()).catch(() => undefined);
    else if (rolledBack.length > 0) await saveRollbacks(rolledBack, clock()).catch(() => undefined);
  };
}
