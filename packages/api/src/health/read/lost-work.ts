import { isOpen } from "@todoke/core/telemetry/lost-work-row";
import type { Cache } from "../../base/cache.ts";
import type { HealthContext } from "../../base/context.ts";
import { within } from "../../base/deadline.ts";
import { readReceipts } from "../../events/events.ts";
import type { LostWork } from "../facts.ts";
import { READ_TIMEOUT_MILLISECONDS } from "./sources.ts";

const CACHE_MILLISECONDS = 10 * 60_000;

/**
 * Adds when the first event of each open problem was recorded. The sweeper or an operator can have
 * published it much later. It never throws: the problem must also show without that time.
 */
export async function withRecordedTimes(
  rows: readonly LostWork[],
  cache: Cache,
  context: HealthContext,
): Promise<readonly LostWork[]> {
  const open = rows.filter((row) => isOpen(row, context.clock()));
  const ids = [...new Set(open.flatMap(({ first_event_id }) => first_event_id ?? []))];
  if (ids.length === 0) return rows;
  const receipts = await cache(
    `first lost ${JSON.stringify(ids)}`,
    () => within(READ_TIMEOUT_MILLISECONDS, "DynamoDB", readReceipts(ids, context)),
    () => CACHE_MILLISECONDS,
  ).catch(() => []);
  return rows.map((row) => ({
    ...row,
    firstRecordedAt: receipts.find(({ event_id }) => event_id === row.first_event_id)?.recorded_at,
  }));
}
