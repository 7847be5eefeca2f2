import type { QueueReader } from "@todoke/core/ops/kinds";
import type { HealthContext } from "../../base/context.ts";
import { withReadDeadline } from "../../base/deadline.ts";
import { countMessages } from "../../base/queues.ts";
import type { QueueContent, QueueFacts } from "../../retrying/queue-facts.ts";
import { NO_RETRIES, readAllRetries } from "../../retrying/rows.ts";
import { judgeQueue, type Memory } from "../rules/parts.ts";
import type { Sources } from "./sources.ts";

/**
 * Reads a queue's counts, the age of its oldest message, and the rows of its retrying events. For
 * an empty queue, only the counts are read. The age would be out of date, because CloudWatch is
 * minutes late. Any rows would be out of date too.
 *
 * @param reader undefined for the queue of another app
 */
export async function readQueueContent(
  queueUrl: string,
  reader: QueueReader | undefined,
  { readRetries }: Sources,
  context: HealthContext,
): Promise<QueueContent> {
  const { waiting, delayed, in_flight } = await countMessages(queueUrl, context);
  const isEmpty = waiting + in_flight === 0;
  const onReadError = (error: unknown) => {
    context.logFallback?.("retry rows not read", error);
    return { ...NO_RETRIES, isUnread: true } as const;
  };
  const [measured, retries] = await Promise.all([
    isEmpty ? undefined : context.oldestMessage?.(queueUrl).catch(() => undefined),
    // Without the retry rows, the messages look like any others that are not finished.
    isEmpty || !reader ? NO_RETRIES : readRetries(reader).catch(onReadError),
  ]);
  const oldest = measured?.ageSeconds ? measured : undefined;
  const noneBefore = measured?.at;
  return { readAt: context.clock(), waiting, delayed, in_flight, oldest, noneBefore, retries };
}

/** Reads all retrying events of a queue whose state depends on them. */
export async function completeQueue(
  queue: QueueFacts,
  memory: Memory,
  { cache }: Sources,
  context: HealthContext,
): Promise<QueueFacts> {
  const { content, subscriber } = queue;
  if (content === undefined || !judgeQueue(queue, memory).needsAllRetries) return queue;
  const reader = subscriber ? { queueArn: subscriber.queueArn } : "consumer";
  const retries = await withReadDeadline(readAllRetries(reader, cache, context));
  return { ...queue, content: { ...content, retries } };
}
