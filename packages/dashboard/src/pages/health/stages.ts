// Decides the health of each stage of the pipeline, and of each subscriber. `pipeline.tsx` draws them.
import type { Cause, Overview } from "@todoke/operations/contract";
import { type CauseRow, causeTable } from "@todoke/operations/contract/causes";
import { type ShownState, toShownState } from "../../components/pill.tsx";
import {
  chooseMark,
  type Health,
  isAbout,
  isCalm,
  isCritical,
  judgeSubscriber,
  type Mark,
  withCauses,
} from "../../rows/health.ts";

export interface SubscriberHealth extends Health {
  readonly name: string;
  readonly waiting?: number | undefined;
}

export interface Stages {
  readonly queue: Health;
  readonly transaction: Health;
  readonly notification: Health;
  /** That of the subscriber that is doing worst. */
  readonly subscribers: Health;
  /** Subscribers with a problem come first. */
  readonly each: readonly SubscriberHealth[];
  /** How many of them have a problem, or had one in the last answer. */
  readonly problemCount: number;
  /** Subscriptions that report no progress, such as email or another app's queue. */
  readonly others: { readonly count: number; readonly mark?: Mark | undefined };
}

const UNKNOWN: Health = { state: "unknown" };

/** Every stage is unknown. The subscribers of an earlier answer keep their names and their order. */
export const toUnknownStages = (earlier?: Stages): Stages => ({
  queue: UNKNOWN,
  transaction: UNKNOWN,
  notification: UNKNOWN,
  subscribers: UNKNOWN,
  each: earlier?.each.map(({ name }) => ({ name, ...UNKNOWN })) ?? [],
  problemCount: earlier?.problemCount ?? 0,
  others: { count: earlier?.others.count ?? 0 },
});

export function judgeStages(overview: Overview): Stages {
  const transaction = judgeTransaction(overview);
  const publishing = toShownState(overview.pipeline.publishing);
  const each = judgeEachSubscriber(overview);
  const unmonitored = overview.subscribers?.filter(({ progress }) => !progress) ?? [];
  const causesOfOthers = overview.causes.filter((cause) =>
    unmonitored.some((subscriber) => isAbout(cause, subscriber)),
  );
  return {
    queue: { state: judgeQueue(overview, transaction.state) },
    transaction,
    notification: withCauses(
      { state: publishing, isStuck: publishing === "stalled" },
      findCausesAt("topic", overview),
      overview,
    ),
    subscribers: judgeAllSubscribers(each, overview),
    each,
    problemCount: each.filter((health) => !isCalm(health) || health.mark).length,
    others: { count: unmonitored.length, mark: chooseMark(causesOfOthers, overview) },
  };
}

/** SQS has no faults of its own to report. The queue's state says whether messages leave it in time. */
function judgeQueue({ pipeline, causes }: Overview, transaction: ShownState): ShownState {
  const { consumer } = pipeline;
  if (consumer.waiting === undefined || consumer.state === "unknown") return "unknown";
  if (consumer.recovering) return "recovering";
  if (consumer.state === "behind" || consumer.state === "stalled") return "backlog";
  const isOff = transaction === "paused" || transaction === "notRunning";
  const isFailing = causes.some((cause) => cause.code === "not_recording" && isCritical(cause));
  if (!isOff && !isFailing) return consumer.state;
  return consumer.waiting > 0 ? "backlog" : "idle";
}

function judgeTransaction(overview: Overview): Health {
  const { consumer, publishing } = overview.pipeline;
  const causes = findCausesAt("consumer", overview);
  // The progress still counts the minutes before the consumer was turned off.
  if (overview.consumer?.state === "paused") {
    const otherCauses = causes.filter(({ code }) => code !== "consumer_paused");
    return withCauses({ state: "paused" }, otherCauses, overview);
  }
  if (causes.some(({ code }) => code === "dev_not_running")) return { state: "notRunning" };
  // On a FIFO queue, an outage of SNS stalls the consumer too. The consumer then has no cause of
  // its own.
  const isHeldBack =
    publishing.state === "stalled" && causes.every(({ code }) => causeTable[code].isOfSingleEvents);
  const state = toShownState(consumer);
  return withCauses({ state, isStuck: state === "stalled" && !isHeldBack }, causes, overview);
}

function findCausesAt(part: CauseRow["part"], { causes }: Overview): Cause[] {
  return causes.filter(
    ({ code, subscriber }) => subscriber === undefined && causeTable[code].part === part,
  );
}

/** The states of a subscriber with a problem, the worst first. */
const PROBLEM_ORDER: readonly ShownState[] = [
  "stalled",
  "missing",
  "critical",
  "givingUp",
  "behind",
  "recovering",
  "unknown",
];

/** The lowest rank is first. Idle and flowing have one rank, so that healthy subscribers keep their order. */
function rankSubscriber(health: Health): number {
  if (!isCalm(health)) return PROBLEM_ORDER.indexOf(health.state);
  return PROBLEM_ORDER.length + (health.mark ? 0 : 1);
}

function judgeEachSubscriber(overview: Overview): SubscriberHealth[] {
  const { subscribers = [], causes } = overview;
  const monitored = subscribers.flatMap((subscriber) => {
    const { name, progress } = subscriber;
    if (progress === undefined) return [];
    return { ...judgeSubscriber(subscriber, overview), name, waiting: progress.waiting };
  });
  const missing = causes
    .filter(({ code }) => code === "subscriber_missing")
    .map(({ subscriber: name = "" }): SubscriberHealth => ({ name, state: "missing" }));
  return [...monitored, ...missing].toSorted(
    (a, b) => rankSubscriber(a) - rankSubscriber(b) || a.name.localeCompare(b.name),
  );
}

function judgeAllSubscribers(each: readonly SubscriberHealth[], { subscribers }: Overview): Health {
  if (subscribers === undefined) return UNKNOWN;
  const [worst] = each;
  if (worst === undefined) return { state: subscribers.length > 0 ? "unmonitored" : "idle" };
  if (!isCalm(worst)) return { state: worst.state, isStuck: worst.isStuck === true };
  return { state: each.some(({ state }) => state === "flowing") ? "flowing" : "idle" };
}
