import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import { batchGet, type TableClient } from "../dynamodb/get-items.ts";

/**
 * How often a message found a row missing, stored in the Ops table. SQS's receive count cannot tell:
 * an outage raises it too, and afterwards the waiting events arrive in any order.
 */
export interface MissingRows {
  /** @returns the count including this delivery; 0 if Ops does not answer, so that the event waits */
  count(messageId: string, timeLeft: TimeLeft): Promise<number>;
}

export const createMissingRows = (ops: TableClient, clock: Clock): MissingRows => ({
  async count(messageId, timeLeft) {
    const key = { kind: { S: "missing_row" }, id: { S: messageId } };
    const ttl = Math.floor(clock() / 1_000) + daysToSeconds(limits.queueRetentionDays);
    try {
      const abortSignal = abortBefore(timeLeft, limits.publishReserveMilliseconds);
      const [stored] = await batchGet(ops, [key], { abort: () => abortSignal });
      const receives = Number(stored?.receives?.N ?? 0) + 1;
      const Item = { ...key, receives: { N: String(receives) }, ttl: { N: String(ttl) } };
      await ops.dynamodb.send(new PutItemCommand({ TableName: ops.tableName, Item }), {
        abortSignal,
      });
      return receives;
    } catch {
      return 0;
    }
  },
});
