import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import type { EventInMessage } from "../dead-letters/send.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { batchGet, type TableClient } from "../dynamodb/get-items.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

/**
 * How often an event found a row missing or threw `NotYet`, stored in the Ops table. SQS's receive count
 * and time cannot tell: an outage raises them too, and afterwards the waiting events arrive in any order.
 */
export interface MissingRows {
  /**
   * Counts this delivery. It never throws.
   *
   * @returns a wait for each event, in the order given. It is 0 if Ops does not answer, so that the
   *   event waits.
   */
  count(waiting: readonly Waiting[], timeLeft: TimeLeft): Promise<readonly Wait[]>;
}

interface Waiting {
  readonly event: EventInMessage;
  readonly reason: "row_missing" | "not_yet";
}

interface Wait {
  readonly receives: number;
  /** Since the first of them. */
  readonly seconds: number;
}

const NOT_COUNTED: Wait = { receives: 0, seconds: 0 };

/** Each event of a message has its own count: on FIFO, the second is first tried when the first is done. */
function keyOf({ event: { record, body, occurrence }, reason }: Waiting) {
  const element = occurrence === undefined ? "" : ` ${occurrence} ${sha256Hex(body)}`;
  const kind = reason === "row_missing" ? "missing_row" : reason;
  return { kind: { S: kind }, id: { S: record.messageId + element } };
}

export function createMissingRows(ops: TableClient, clock: Clock): MissingRows {
  const { dynamodb, tableName: TableName } = ops;
  return {
    async count(waiting, timeLeft) {
      const keys = waiting.map(keyOf);
      const now = clock();
      const ttl = Math.floor(now / 1_000) + daysToSeconds(limits.queueRetentionDays);
      const abort = () => abortBefore(timeLeft, limits.publishReserveMilliseconds);
      const items = await batchGet(ops, keys, { abort }).catch(() => undefined);
      if (items === undefined) return keys.map(() => NOT_COUNTED);
      const earlier = new Map(items.map((item) => [`${item.kind?.S} ${item.id?.S}`, item]));

      async function countOne(key: ReturnType<typeof keyOf>): Promise<Wait> {
        const stored = earlier.get(`${key.kind.S} ${key.id.S}`);
        const receives = Number(stored?.receives?.N ?? 0) + 1;
        const since = Number(stored?.since?.N ?? now);
        const Item = { ...key, ...toItem({ receives, since, ttl }, TableName) };
        await dynamodb.send(new PutItemCommand({ TableName, Item }), { abortSignal: abort() });
        return { receives, seconds: Math.max(0, now - since) / 1_000 };
      }
      return pMap(keys, (key) => countOne(key).catch(() => NOT_COUNTED), {
        concurrency: limits.concurrency,
      });
    },
  };
}
