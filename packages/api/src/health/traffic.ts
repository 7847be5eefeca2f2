// What arrives when nothing is recorded: no event at all, or only ignored ones.
import { isoTime } from "@todoke/core/base/time";
import { kinds } from "@todoke/core/ops/kinds";
import { listNewest } from "../activity/activity.ts";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { listRows } from "../events/events.ts";
import type { Retry } from "../retrying/rows.ts";
import { readFigures } from "./metrics.ts";

type Minutes = c.Metrics["points"];

const MINUTE_MILLISECONDS = 60_000;
const HOUR_MILLISECONDS = 60 * MINUTE_MILLISECONDS;
/** After a deploy, Lambda can run the old code for a few more seconds. */
const ROLLOUT_MILLISECONDS = 10_000;
/** Some apps ignore most events. With fewer missing than this, the others may just not have come. */
const MISSING_EVENTS = 10;

const handledIn = (one: c.Figures): number =>
  one.recorded + one.duplicates + one.superseded + one.dead_lettered;

/**
 * The end of the last minute in which the consumer had an event, or of the last hour if the
 * minutes have expired. It reads nothing while events arrive.
 *
 * @param minutes the last ones, oldest first
 */
export async function readLastEventAt(
  minutes: Minutes,
  context: OperationsContext,
): Promise<string | undefined> {
  const endOf = (start: string, milliseconds: number) =>
    isoTime(Math.min(context.clock(), Date.parse(start) + milliseconds));
  const recent = minutes.findLast((one) => handledIn(one) + one.ignored + one.given_back > 0);
  if (recent) return endOf(recent.at, MINUTE_MILLISECONDS);
  const [minute] = (await listNewest(kinds.minute, { limit: 1 }, context)).rows;
  if (minute) return endOf(`${minute.id.slice(0, 16)}:00Z`, MINUTE_MILLISECONDS);
  const [hour] = (await listNewest(kinds.hour, { limit: 1 }, context)).rows;
  return hour && endOf(`${hour.id.slice(0, 13)}:00:00Z`, HOUR_MILLISECONDS);
}

interface Evidence {
  /** The last ones, oldest first. */
  readonly minutes: Minutes;
  /** Of the consumer's retrying events. */
  readonly rows: readonly Retry[];
  readonly deployedAt: string | undefined;
}

/**
 * Finds a deploy that ignores the events which were recorded before it. SQS deletes ignored
 * messages, so they are lost. It reads nothing while events are recorded, or none is ignored.
 *
 * @returns the time of that deploy
 */
export async function readIgnoresSince(
  { minutes, rows, deployedAt }: Evidence,
  cache: Cache,
  context: OperationsContext,
): Promise<string | undefined> {
  if (deployedAt === undefined) return undefined;
  const deploy = Date.parse(deployedAt);
  const after = minutes.filter(({ at }) => Date.parse(at) > deploy + ROLLOUT_MILLISECONDS);
  const ignored = after.reduce((sum, one) => sum + one.ignored, 0);
  if (ignored < MISSING_EVENTS || after.some((one) => handledIn(one) > 0)) return undefined;
  // An event that fails or waits is not ignored. No counter has the waits, and an outage has no rows.
  const hasRetries =
    after.some((one) => one.given_back > 0) ||
    rows.some(({ first_at }) => Date.parse(first_at) > deploy + ROLLOUT_MILLISECONDS);
  if (hasRetries) return undefined;
  const share = await cache(
    `recorded share before ${deployedAt}`,
    async () => {
      const [newest] = (await listRows({}, { limit: 1 }, context.clock(), context)).rows;
      if (Date.parse(newest?.recorded_at ?? "") > deploy + ROLLOUT_MILLISECONDS) return 0;
      const { total } = await readFigures("minute", deploy - HOUR_MILLISECONDS, deploy, context);
      return total.recorded / Math.max(1, total.recorded + total.ignored);
    },
    () => MINUTE_MILLISECONDS,
  );
  return ignored * share >= MISSING_EVENTS ? deployedAt : undefined;
}
