import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import type { EventInMessage } from "../dead-letters/send.ts";
import { batchGet, type TableClient } from "../dynamodb/get-items.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import { kinds } from "../ops/kinds.ts";
import { opsItem, opsKey, opsTableOf, putOpsItem, readOpsItem } from "../ops/store.ts";

/**
 * How often an event found a row missing or threw `NotYet`, stored in the Ops table.
 *
 * SQS's receive count and the message's age cannot tell. Suppose that an order and its payment wait
 * during an outage. Afterwards both have many receives, and the payment may arrive first. It would
 * become a dead letter on its first real try.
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

/**
 * Each event of a message has its own count. On FIFO, the second event is not tried while the first
 * waits. With one count for both, the first would use up the tries of the second.
 */
function rowOf({ event: { record, body, occurrence }, reason }: Waiting) {
  const kind = reason === "row_missing" ? kinds.missingRow : kinds.notYet;
  const element = occurrence === undefined ? undefined : { occurrence, hash: sha256Hex(body) };
  return kind.row(record.messageId, element);
}

export function createMissingRows(ops: TableClient, clock: Clock): MissingRows {
  const table = opsTableOf(ops.dynamodb, ops.tableName);
  return {
    async count(waiting, timeLeft) {
      const rows = waiting.map(rowOf);
      const now = clock();
      const abort = () => abortBefore(timeLeft, limits.publishReserveMilliseconds);
      const items = await batchGet(ops, rows.map(opsKey), { abort }).catch(() => undefined);
      if (items === undefined) return rows.map(() => NOT_COUNTED);
      const earlier = new Map(items.map((item) => [`${item.kind?.S} ${item.id?.S}`, item]));

      async function countOne(row: ReturnType<typeof rowOf>): Promise<Wait> {
        const item = earlier.get(`${row.kind} ${row.id}`);
        const stored = item && readOpsItem(row, item);
        const receives = (stored?.receives ?? 0) + 1;
        const since = stored?.since ?? now;
        await putOpsItem(opsItem(row, { receives, since }, now), table, { abortSignal: abort() });
        return { receives, seconds: Math.max(0, now - since) / 1_000 };
      }
      return pMap(rows, (row) => countOne(row).catch(() => NOT_COUNTED), {
        concurrency: limits.concurrency,
      });
    },
  };
}
