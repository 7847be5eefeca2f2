// Tells the work that is done from the work that became dead letters, or undelivered. For the rule
// in progress.ts both are progress: a function that gives up is running, so it is not stalled. Nor
// is giving up a cause of its own, because each group of dead letters has its card and its alert.
import type * as c from "../../contract.ts";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { Facts } from "../facts.ts";
import { type JudgedQueue, judgeQueue, type Memory } from "./parts.ts";
import type { PartMemory } from "./progress.ts";
import { addToTally, type Tally } from "./rates.ts";

/** What the function itself has reported. */
interface GiveUps {
  /** Of the work of this minute and the one before, from 0 to 1. */
  readonly share: number;
  /** It gave up all of its latest work. */
  readonly isLatest: boolean;
  readonly memory?: Pick<PartMemory, "givenUp" | "hasGivenUp">;
}

/** SQS has moved these after too many receives, so no function has counted them. */
const MOVED: readonly string[] = ["too_many_receives", "subscriber_failed"];
/** SQS's counts can be a minute late, and samples can be a minute apart. */
const RECENT_MILLISECONDS = 2 * 60_000;

/** @param perMinute the rate of its counters, with the dead letters */
export function judgeConsumerQueue(facts: Facts, before: Memory, perMinute: number): JudgedQueue {
  const [queue] = facts.queues;
  const judged = judgeQueue(queue, before, perMinute);
  const groups = facts.groups.filter(({ kind }) => kind === "dead_letter");
  return withGiveUps(judged, queue, ofConsumer(facts, before[judged.key]), groups);
}

export function judgeSubscriberQueue(
  queue: QueueFacts,
  before: Memory,
  topic: Facts["topic"],
): JudgedQueue {
  const judged = judgeQueue(queue, before);
  const { groups = [] } = topic?.subscriptions.find((one) => one.queueArn === judged.key) ?? {};
  return withGiveUps(judged, queue, ofSubscriber(queue, before[judged.key]), groups);
}

/**
 * Takes what was given up out of a queue's rate, and says if nothing else has left the queue.
 *
 * @param groups its open dead letters, or undelivered notifications
 */
function withGiveUps(
  judged: JudgedQueue,
  { report, content }: QueueFacts,
  { share, isLatest, memory }: GiveUps,
  groups: readonly c.DeadLetterGroup[],
): JudgedQueue {
  if (content === undefined) return judged;
  const { progress } = judged;
  const rate = progress.finished_per_minute;
  const rateOf = (part: number) => rate && part && Math.max(1, Math.round(rate * part));
  const done = rateOf(1 - share);

  const moved = groups.filter(({ reason }) => MOVED.includes(reason));
  const movedAt = Math.max(...moved.map(({ last_at }) => Date.parse(last_at)));
  const finishedAt = Date.parse(progress.finished_at ?? "") || 0;
  // The progress of a function that reports nothing is a shorter queue, which a move also causes.
  const isSilent = report === undefined;
  const wasMovedLast = movedAt > finishedAt - (isSilent ? RECENT_MILLISECONDS : 0);
  const isNothingDone = !done && (isLatest || wasMovedLast);
  const isRecent = content.readAt - Math.max(movedAt, finishedAt) < RECENT_MILLISECONDS;
  const onlySeemsToFlow = progress.state === "flowing" && isNothingDone && isRecent;
  return {
    ...judged,
    ...(judged.memory && { memory: { ...judged.memory, ...memory } }),
    progress: {
      ...progress,
      finished_per_minute: done,
      given_up_per_minute: rateOf(share) || undefined,
      ...(isNothingDone && { gave_up_last: true }),
      ...(onlySeemsToFlow && (isSilent ? { state: "unknown" } : { giving_up: true })),
    },
  };
}

const doneIn = (one: c.Figures): number =>
  one.recorded + one.duplicates + one.superseded + one.ignored;

function ofConsumer({ minutes }: Facts, before: PartMemory | undefined): GiveUps {
  const recent = minutes.slice(-2);
  const givenUp = recent.reduce((sum, one) => sum + one.dead_lettered, 0);
  const done = recent.reduce((sum, one) => sum + doneIn(one), 0);
  const latest = minutes.findLast((one) => doneIn(one) + one.dead_lettered > 0);
  // The counters reach back ten minutes. A longer silence is no recovery either.
  const isLatest = latest ? doneIn(latest) === 0 : before?.hasGivenUp === true;
  const share = givenUp && givenUp / (givenUp + done);
  return { share, isLatest, memory: { hasGivenUp: isLatest || undefined } };
}

const countOf = ({ thisMinute, minuteBefore }: Tally): number => thisMinute + minuteBefore;

function ofSubscriber({ report, content }: QueueFacts, before: PartMemory | undefined): GiveUps {
  const { finished = 0, finished_at = 0, given_up = 0, gave_up_at } = report ?? {};
  if (given_up === 0 || content === undefined) return { share: 0, isLatest: false };
  const now = content.readAt;
  const isLatest = gave_up_at === finished_at;
  const none = before?.tally && { ...before.tally, total: 0, thisMinute: 0, minuteBefore: 0 };
  const givenUp = addToTally(before?.givenUp ?? none, given_up, finished_at, now);
  const all = countOf(addToTally(before?.tally, finished, finished_at, now));
  const share = all > 0 ? Math.min(1, countOf(givenUp) / all) : Number(isLatest);
  return { share, isLatest, memory: { givenUp } };
}
