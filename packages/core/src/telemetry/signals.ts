// The signal is a row in Ops with the consumer's last failure to publish. Such an event is pending
// and has no retry row, so without the signal the overview would learn the error only from a sweep.
// Only failures write it, and no guarantee depends on it.
import { type DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { kinds } from "../ops/kinds.ts";
import { opsKey, opsTtl } from "../ops/store.ts";

/** A failure after this long a pause begins a new outage. */
const PAUSE_MILLISECONDS = (limits.visibilitySeconds + 60) * 1_000;
/** Keeps many consumers below the write limit of one row. */
const REPEAT_MILLISECONDS = 3_000;
const TIMEOUT_MILLISECONDS = 1_000;

export interface SignalTable {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name of Ops. */
  readonly tableName: string;
  readonly clock: Clock;
}

/** @returns the function that saves an error of SNS; it never throws */
export function createSnsSignal(table: SignalTable) {
  let savedAt = 0;
  return async (error: string, timeLeft: TimeLeft): Promise<void> => {
    const now = table.clock();
    if (Math.abs(now - savedAt) < REPEAT_MILLISECONDS || timeLeft() < 2 * TIMEOUT_MILLISECONDS)
      return;
    savedAt = now;
    await save(error, now, table).catch(() => {});
  };
}

async function save(error: string, now: number, { dynamodb, tableName }: SignalTable) {
  const row = kinds.consumerSignal.row("sns");
  const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
  const values = {
    ":error": printable(error, 500),
    ":now": isoTime(now),
    ":ttl": opsTtl(row, now),
  };
  const update = (since: string) =>
    dynamodb.send(
      new UpdateItemCommand({
        TableName: tableName,
        Key: opsKey(row),
        UpdateExpression: `SET #error = :error, failed_at = :now, #ttl = :ttl, since = ${since}`,
        ExpressionAttributeNames: { "#error": "error", "#ttl": "ttl" },
        ExpressionAttributeValues: toItem(values, "Ops"),
        ReturnValues: "ALL_OLD",
      }),
      { abortSignal },
    );
  const { Attributes } = await update("if_not_exists(since, :now)");
  if (now - Date.parse(Attributes?.failed_at?.S ?? "") > PAUSE_MILLISECONDS) await update(":now");
}
