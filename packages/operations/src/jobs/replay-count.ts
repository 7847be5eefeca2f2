// Counts by type what a replay would send and skip.
import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { queryShards } from "../events/timeline.ts";
import { countEqual } from "./forecast.ts";
import { findReplayTarget } from "./replay-target.ts";
import { judgeReplay, type Verdict } from "./replay-verdicts.ts";
import { findRetentionEnd } from "./retention.ts";
import { selectEventsInOrder } from "./select-events.ts";
import { chooseEarlierTime } from "./selection.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

/** The cursor of a count: the period that is still to be read. */
const Rest = z.object({ from: Instant, to: Instant });
const PAGES_PER_STEP = 10;

/** One step of counting what a replay would send and skip. @throws ApiProblem */
export async function countReplay(
  query: c.ReplayCountQuery & c.ReplayEvents,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.ReplayCount> {
  const now = context.clock();
  const target = await findReplayTarget(query.subscriber, context);
  const rest = decodeCursor(query.cursor, Rest);
  const to = rest?.to ?? chooseEarlierTime(isoTime(now), query.to);
  const readPage = await selectEventsInOrder({ ...query, to }, isoTime(now), context);
  const verdicts: Verdict[] = [];
  let from = rest?.from;
  for (let pages = 0; pages < PAGES_PER_STEP; pages++) {
    const page = await readPage(from);
    verdicts.push(...(await judgeReplay(page.rows, now, target, context)));
    from = page.next;
    if (from === undefined || timeLeft() < 3 * STEP_MILLISECONDS) break;
  }
  const oldest = (await queryShards({}, 1, context)).flatMap(({ entries }) => entries);
  return {
    items: countEqual(
      verdicts.map(({ eventType, skip, ifSent }) => ({
        event_type: eventType,
        // The cast is safe, because `judgeReplay` gives no reason of a rerun.
        skip: skip as c.ReplaySkip | undefined,
        had_no_handler: (!skip && ifSent === "no_handler") || undefined,
      })),
    ),
    to,
    oldest_at: oldest.map(({ time }) => time).toSorted()[0],
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    expired_before: findRetentionEnd(query, now, context),
    next_cursor: from && encodeCursor({ from, to }),
  };
}
