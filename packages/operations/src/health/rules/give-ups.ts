// Separates the work that a function has done from the work that it gave up, which became dead
// letters or undelivered notifications. For the rule in progress.ts both are progress: a function
// that gives up is running, so it is not stalled. Giving up is no cause of its own either, because
// each group of dead letters has its own card and alert.
import type * as c from "../../contract.ts";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { Facts } from "../facts.ts";
import type { PartMemory } from "./part-memory.ts";
import { type JudgedQueue, judgeQueue, type Memory } from "./parts.ts";
import { addToTally, type Tally } from "./rates.ts";

/** What the function itself has reported. */
interface GiveUps {
  /** The share that was given up, from 0 to 1, of the work of this minute and the one before. */
  readonly share: number;
  /** The function gave up all of its latest work. */
  readonly isLatest: boolean;
  /** What the next sample needs: a subscriber's tally of give-ups, or the consumer's `isLatest`. */
  readonly memory?: Pick<PartMemory, "givenUp" | "hasGivenUp">;
}

/**
 * The reasons of messages that SQS has moved after too many receives. No function has counted
 * those.
 */
const MOVED_BY_SQS: readonly string[] = ["too_many_receives", "subscriber_failed"];
/** SQS's counts can be a minute late, and samples can be a minute apart. */
const RECENT_MILLISECONDS = 2 * 60_000;

/** @param perMinute the consumer's rate from its counters, dead letters included */
export function judgeConsumerQueue(facts: Facts, before: Memory, perMinute: number): JudgedQueue {
  const [queue] = facts.queues;
  const judged = judgeQueue(queue, before, perMinute);
  const groups = facts.groups.filter(({ kind }) => kind === "dead_letter");
  return withGiveUps(judged, queue, computeConsumerGiveUps(facts, before[judged.key]), groups);
}

export function judgeSubscriberQueue(
  queue: QueueFacts,
  before: Memory,
  topic: Facts["topic"],
): JudgedQueue {
  const judged = judgeQueue(queue, before);
  const { groups = [] } =
    topic?.subscriptions.find((subscription) => subscription.queueArn === judged.key) ?? {};
  return withGiveUps(judged, queue, computeSubscriberGiveUps(queue, before[judged.key]), groups);
}

/**
 * Takes what was given up out of a queue's rate. Sets `gave_up_last` if the function does no other
 * work, and its latest messages were given up, or moved to the dead-letter queue by SQS.
 *
 * @param groups the queue's open dead letters, or undelivered notifications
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
  // An unknown rate stays unknown, and 0 stays 0. Any other result is at least 1.
  const scaleRate = (fraction: number) =>
    rate && fraction && Math.max(1, Math.round(rate * fraction));
  const doneRate = scaleRate(1 - share);

  const movedGroups = groups.filter(({ reason }) => MOVED_BY_SQS.includes(reason));
  const movedAt = Math.max(...movedGroups.map(({ last_at }) => Date.parse(last_at)));
  const finishedAt = Date.parse(progress.finished_at ?? "") || 0;
  // Whether SQS has moved a message after the last progress. If a function reports nothing, a
  // shorter queue counts as its progress, and a move makes the queue shorter. So for such a
  // function, a move shortly before that progress counts too.
  const isSilent = report === undefined;
  const wasMovedLast = movedAt > finishedAt - (isSilent ? RECENT_MILLISECONDS : 0);
  const isNothingDone = !doneRate && (isLatest || wasMovedLast);
  const isRecent = content.readAt - Math.max(movedAt, finishedAt) < RECENT_MILLISECONDS;
  // The queue counts as flowing, but what has just left it was all given up or moved.
  const onlySeemsToFlow = progress.state === "flowing" && isNothingDone && isRecent;
  return {
    ...judged,
    ...(judged.memory && { memory: { ...judged.memory, ...memory } }),
    progress: {
      ...progress,
      finished_per_minute: doneRate,
      given_up_per_minute: scaleRate(share) || undefined,
      ...(isNothingDone && { gave_up_last: true }),
      ...(onlySeemsToFlow && (isSilent ? { state: "unknown" } : { giving_up: true })),
    },
  };
}

const countDone = (figures: c.Figures): number =>
  figures.recorded + figures.duplicates + figures.superseded + figures.ignored;

function computeConsumerGiveUps({ minutes }: Facts, before: PartMemory | undefined): GiveUps {
  const recent = minutes.slice(-2);
  const givenUp = recent.reduce((sum, minute) => sum + minute.dead_lettered, 0);
  const done = recent.reduce((sum, minute) => sum + countDone(minute), 0);
  const latest = minutes.findLast((minute) => countDone(minute) + minute.dead_lettered > 0);
  // The counters reach back ten minutes. If they show no work, nothing says that the consumer has
  // recovered, so the previous answer stays.
  const isLatest = latest ? countDone(latest) === 0 : before?.hasGivenUp === true;
  const share = givenUp && givenUp / (givenUp + done);
  return { share, isLatest, memory: { hasGivenUp: isLatest || undefined } };
}

const sumTally = ({ thisMinute, minuteBefore }: Tally): number => thisMinute + minuteBefore;

function computeSubscriberGiveUps(
  { report, content }: QueueFacts,
  before: PartMemory | undefined,
): GiveUps {
  const { finished = 0, finished_at = 0, given_up = 0, gave_up_at } = report ?? {};
  if (given_up === 0 || content === undefined) return { share: 0, isLatest: false };
  const now = content.readAt;
  const isLatest = gave_up_at === finished_at;
  // At the first give-up there is no tally of give-ups yet, so one starts from 0 at the previous
  // sample.
  const emptyTally = before?.tally && { ...before.tally, total: 0, thisMinute: 0, minuteBefore: 0 };
  const givenUp = addToTally(before?.givenUp ?? emptyTally, given_up, finished_at, now);
  const finishedCount = sumTally(addToTally(before?.tally, finished, finished_at, now));
  // Without work in those two minutes, the latest batch decides: the share is 1 or 0.
  const share =
    finishedCount > 0 ? Math.min(1, sumTally(givenUp) / finishedCount) : Number(isLatest);
  return { share, isLatest, memory: { givenUp } };
}
