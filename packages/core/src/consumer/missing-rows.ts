import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { batchGet, type TableClient } from "../dynamodb/get-items.ts";

/**
 * How often a message found a row missing, stored in the Ops table. SQS's receive count and time cannot
 * tell: an outage raises them too, and afterwards the waiting events arrive in any order.
 *
 * Each count includes this delivery. It is 0 if Ops does not answer, so that the event waits.
 */
export interface MissingRows {
  /** For a write that found no row. */
  count(messageId: string, timeLeft: TimeLeft): Promise<number>;
  /** For a definition that threw `NotYet`. */
  countNotYet(messageId: string, timeLeft: TimeLeft): Promise<Wait>;
}

interface Wait {
  readonly receives: number;
  /** Since the first of them. */
  readonly seconds: number;
}

export function createMissingRows(ops: TableClient, clock: Clock): MissingRows {
  async function count(kind: string, messageId: string, timeLeft: TimeLeft): Promise<Wait> {
    const key = { kind: { S: kind }, id: { S: messageId } };
    const now = clock();
    const ttl = Math.floor(now / 1_000) + daysToSeconds(limits.queueRetentionDays);
    try {
      const abortSignal = abortBefore(timeLeft, limits.publishReserveMilliseconds);
      const [stored] = await batchGet(ops, [key], { abort: () => abortSignal });
      const receives = Number(stored?.receives?.N ?? 0) + 1;
      const since = Number(stored?.since?.N ?? now);
      const Item = { ...key, ...toItem({ receives, since, ttl }, ops.tableName) };
      await ops.dynamodb.send(new PutItemCommand({ TableName: ops.tableName, Item }), {
        abortSignal,
      });
      return { receives, seconds: (now - since) / 1_000 };
    } catch {
      return { receives: 0, seconds: 0 };
    }
  }
  return {
    count: async (messageId, timeLeft) =>
      (await count("missing_row", messageId, timeLeft)).receives,
    countNotYet: (messageId, timeLeft) => count("not_yet", messageId, timeLeft),
  };
}
