import { isLostWorkOpen } from "@todoke/core/telemetry/lost-work-row";
import type { Cache } from "../../base/cache.ts";
import type { HealthContext } from "../../base/context.ts";
import { READ_TIMEOUT_MILLISECONDS, withDeadline } from "../../base/deadline.ts";
import { readReceipts } from "../../events/events.ts";
import type { LostWork } from "../facts.ts";

const CACHE_MILLISECONDS = 10 * 60_000;

/**
 * Each row is a problem of lost work, and names some events. For each open problem, this adds the
 * times at which its events were recorded. The sweeper or an operator can have published them much
 * later. Never throws, because the problem must also show without those times.
 */
export function addRecordedTimes(
  rows: readonly LostWork[],
  cache: Cache,
  context: HealthContext,
): Promise<readonly LostWork[]> {
  return Promise.all(
    rows.map(async (row) => {
      const ids = [...new Set([row.first_event_id ?? [], row.event_ids ?? []].flat())];
      if (ids.length === 0 || !isLostWorkOpen(row, context.clock())) return row;
      const receipts = await cache(
        `lost events ${JSON.stringify(ids)}`,
        () => withDeadline(READ_TIMEOUT_MILLISECONDS, "DynamoDB", readReceipts(ids, context)),
        () => CACHE_MILLISECONDS,
      ).catch(() => []);
      const times = receipts.map(({ event_id, recorded_at }) => [event_id, recorded_at]);
      return { ...row, recordedAt: Object.fromEntries(times) };
    }),
  );
}
