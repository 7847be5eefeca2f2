// The sweeper's task "paused queue". SQS deletes a message at the end of the queue's retention,
// without any notice. So while the consumer's event source mapping is disabled, this task watches
// the age of the messages, and moves them to dead letters in time.
import { isDeepStrictEqual } from "node:util";
import { GetEventSourceMappingCommand } from "@aws-sdk/client-lambda";
import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import { readConsumerPause } from "@todoke/core/ops/consumer-pause";
import { readSweeperState, savePausedQueue } from "@todoke/core/ops/sweeper-state";
import type { ConsumerFunction, OperationsContext } from "@todoke/operations/base/context";
import { countMessages } from "@todoke/operations/base/queues";
import type { SweeperOptions } from "../../options.ts";
import { NOT_RUN } from "../../runner/run-tasks.ts";
import type { OverviewReading } from "../overview.ts";
import { moveToDeadLetters } from "./move.ts";
import { probeDelete, probeReceive } from "./permissions.ts";
import { judgePause } from "./rule.ts";

/** Lambda allows an account only 15 such calls a second, so not each batch makes one. */
const MAPPING_MILLISECONDS = 1_000;

type Options = Pick<SweeperOptions, "operations" | "oldestMessage" | "log">;

/**
 * While the consumer runs, this makes no call. A stopped `sst dev` leaves the mapping enabled, so it
 * is no pause.
 *
 * @param reading undefined if the overview could not be read. The task then works without it.
 * @throws if a call fails, or the role lacks a permission that the move will need
 */
export async function watchPausedQueue(
  reading: OverviewReading | undefined,
  timeLeft: TimeLeft,
  options: Options,
): Promise<typeof NOT_RUN | undefined> {
  const { operations: context, log } = options;
  const { consumer, sqs, queues } = context;
  if (consumer === undefined) return undefined;
  const flag = reading ? reading.facts.sweeper.flag : await readSweeperState(context);
  const before = flag?.paused_queue;
  if (before === undefined && reading?.facts.consumer?.state === "running") return undefined;

  // Only Lambda's state counts. An operator can disable the mapping without the API, and Lambda can
  // refuse a request to resume.
  const { State, LastModified } = await readMapping(consumer, timeLeft);
  const callOptions = () => ({ abortSignal: abortBefore(timeLeft, 1_000) });
  if (State === "Enabled") {
    if (before) await savePausedQueue(undefined, context, callOptions());
    return undefined;
  }
  // Any other state is about to change. A deploy passes through `Updating`, and keeps the pause.
  if (State !== "Disabled") return NOT_RUN;

  const measuring = options.oldestMessage?.(queues.events);
  const [{ waiting, in_flight }, retentionSeconds, oldest] = await Promise.all([
    countMessages(queues.events, context),
    readRetentionSeconds(timeLeft, context),
    measuring?.catch(() => undefined),
  ]);
  const sentTimes = [...(oldest ? [oldest.at] : []), ...listSentTimes(reading)];
  const now = context.clock();
  const depth = waiting + in_flight;
  const changedAt = LastModified?.getTime() ?? now;
  const facts = { now, changedAt, retentionSeconds, isEmpty: depth === 0, sentTimes };
  const state = judgePause(before, facts);
  if (!isDeepStrictEqual(state, before)) await savePausedQueue(state, context, callOptions());

  if (!state.is_moving || depth === 0) {
    // A missing permission must alert now, and not days later, when the messages are about to go.
    for (const probe of [probeReceive, probeDelete]) await probe(sqs, queues.events, callOptions());
    // So must a failure of CloudWatch, without which an old message can seem young.
    if (depth > 0) await measuring;
    return undefined;
  }
  let moved = 0;
  const onMoved = (count: number) => {
    moved += count;
  };
  const isStillPaused = await createPauseCheck(consumer, timeLeft, context);
  try {
    await moveToDeadLetters({ depth, isStillPaused, onMoved }, timeLeft, context);
    return undefined;
  } finally {
    if (moved > 0) log("WARN", "events moved to dead letters", { task: "paused queue", moved });
  }
}

const readMapping = ({ lambda, mapping: UUID }: ConsumerFunction, timeLeft: TimeLeft) =>
  lambda.send(new GetEventSourceMappingCommand({ UUID }), {
    abortSignal: abortBefore(timeLeft, 1_000),
  });

/** The app may have made the queue itself, and can change its retention at any time. */
async function readRetentionSeconds(
  timeLeft: TimeLeft,
  { sqs, queues }: OperationsContext,
): Promise<number> {
  const command = new GetQueueAttributesCommand({
    QueueUrl: queues.events,
    AttributeNames: ["MessageRetentionPeriod"],
  });
  const { Attributes } = await sqs.send(command, { abortSignal: abortBefore(timeLeft, 1_000) });
  const seconds = Number(Attributes?.MessageRetentionPeriod);
  if (Number.isNaN(seconds)) throw new Error("SQS did not return the queue's retention");
  return seconds;
}

/**
 * On a standard queue, CloudWatch leaves out a message that was received three times. Such a message
 * has a retry row, unless the consumer has crashed or could not start, and that shows as a stall.
 */
function listSentTimes(reading: OverviewReading | undefined): number[] {
  const retryRows = reading?.facts.queues[0].content?.retries.rows ?? [];
  const stalledSince = reading?.overview.pipeline.consumer.since;
  const times = [
    stalledSince,
    ...retryRows.flatMap(({ sent_at, first_at }) => [sent_at, first_at]),
  ];
  return times.filter((time) => time !== undefined).map(Date.parse);
}

/** @returns a check that notices a resume through the API at once, and any other within a second */
async function createPauseCheck(
  consumer: ConsumerFunction,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<() => Promise<boolean>> {
  const readRequestId = async () => (await readConsumerPause(context))?.audit_id;
  const requestId = await readRequestId();
  const ask = () => ({ timeLeft: timeLeft(), mapping: readMapping(consumer, timeLeft) });
  let last: ReturnType<typeof ask> | undefined;
  return async () => {
    if ((await readRequestId()) !== requestId) return false;
    if (last === undefined || last.timeLeft - timeLeft() >= MAPPING_MILLISECONDS) last = ask();
    return (await last.mapping).State === "Disabled";
  };
}
