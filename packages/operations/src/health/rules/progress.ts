// The state of each part of the pipeline: the consumer, the publishing, a subscriber. The first row
// that is true decides. The "backlog" is the unfinished work that does not wait on purpose.
//
// | state   | measured                                                                           |
// | ------- | ---------------------------------------------------------------------------------- |
// | stalled | Some of the backlog has waited for a whole timeout, and nothing was finished.      |
// | behind  | A message, a failure, or a backlog without progress is older than `behindSeconds`. |
// | behind  | The backlog keeps growing.                                                         |
// | flowing | There is a backlog, or work was finished lately.                                   |
// | idle    | None of these.                                                                     |
//
// Pauses of `RetryAfter`, a single failing message, and work that other work has overtaken are no
// stall. A stall of a function that reports nothing is `unknown` until a message is old.
// docs/adr/0021-progress.md has the reasons. Times are epoch milliseconds.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type * as c from "../../contract.ts";
import { computeRates, findGrowthStart, RATE_MILLISECONDS } from "./growth.ts";
import { findBacklogAge, type PartMemory } from "./part-memory.ts";
import { computeTallyRate } from "./rates.ts";
import { isOverdue, selectFailedRows, summarizeFailures } from "./retries.ts";
import { isOlderThanAttempt, type Limits, type Sample } from "./samples.ts";

/**
 * @param memory the result of `observeSample` for this sample
 * @param finishedPerMinute for a sample without `finished`
 */
export function judgeProgress(
  memory: PartMemory,
  sample: Sample,
  partLimits: Limits,
  finishedPerMinute?: number,
): c.Progress {
  const { at: now, waiting: backlog, finishedAt } = memory;
  const oldest = findBacklogAge(sample.oldest, memory);
  const isOld = isOlderThanAttempt(oldest, partLimits);
  const stalledSince = memory.stuck?.hasOutlastedTimeout ? memory.stuck.since : undefined;
  const lateSince = findLateStart(memory, { ...sample, oldest }, partLimits);
  const growingSince = findGrowthStart(memory);
  const chooseState = (): c.Progress["state"] => {
    // The queue of a silent function can grow while it works, so only an old message proves a stall.
    if (stalledSince !== undefined) return sample.mayBeSilent && !isOld ? "unknown" : "stalled";
    if (lateSince !== undefined || growingSince !== undefined) return "behind";
    // A queue that is read at once is empty at most moments.
    const hasWorked =
      computeRates(memory, sample, finishedPerMinute).finished_per_minute ||
      now - finishedAt < RATE_MILLISECONDS;
    return backlog > 0 || hasWorked ? "flowing" : "idle";
  };
  const state = chooseState();

  // The function finishes work, and no row says why so much waits. Some of it may be crashing.
  const isSlow =
    backlog > limits.batchSize && isOld && !sample.isFailing && sample.open.pauses.length === 0;
  const talliedRate =
    memory.tally && sample.finished !== undefined ? computeTallyRate(memory.tally) : undefined;
  return {
    state,
    slow: (state === "flowing" && isSlow) || undefined,
    waiting: sample.waiting,
    backlog,
    caught_up: memory.pile === undefined,
    growing_since: toIsoTime(growingSince),
    oldest_at: toIsoTime(findEarliest(oldest?.at, lateSince, stalledSince)),
    since: state === "stalled" ? toIsoTime(stalledSince) : undefined,
    finished_at: toIsoTime(finishedAt),
    ...computeRates(memory, sample, finishedPerMinute ?? talliedRate),
    // The average would still include the time before the stall.
    ...(state === "stalled" && { finished_per_minute: 0 }),
  };
}

/** Since when work has waited, if that is longer than `behindSeconds`. */
function findLateStart({ quiet }: PartMemory, { at, oldest, open }: Sample, partLimits: Limits) {
  const { behindSeconds } = partLimits;
  const overdue = selectFailedRows(open.all).filter((row) => isOverdue(row, behindSeconds, at));
  return findEarliest(
    oldest && oldest.ageSeconds > behindSeconds ? oldest.at : undefined,
    overdue.length > 0 ? Date.parse(summarizeFailures(overdue).since) : undefined,
    quiet && at - quiet.since > behindSeconds * 1_000 ? quiet.since : undefined,
  );
}

const findEarliest = (...times: (number | undefined)[]): number | undefined =>
  times.filter((time) => time !== undefined).toSorted((a, b) => a - b)[0];

const toIsoTime = (time: number | undefined): string | undefined =>
  time ? isoTime(time) : undefined;
