// SQS for a function that reads a queue. Lambda receives and deletes its messages, so the function
// needs a client only after a failure, and a cold start does not load it.
import type { SQSClient } from "@aws-sdk/client-sqs";
import { abortBefore, type TimeLeft } from "../base/time.ts";

/** A client, or a function that loads it when it is first needed. */
export type LazySqs = SQSClient | (() => Promise<SQSClient>);

export async function loadSqs(sqs: LazySqs) {
  const { ChangeMessageVisibilityBatchCommand, GetQueueAttributesCommand } = await import(
    "@aws-sdk/client-sqs"
  );
  return {
    client: typeof sqs === "function" ? await sqs() : sqs,
    commands: { ChangeMessageVisibilityBatchCommand, GetQueueAttributesCommand },
  };
}

const TIMEOUT_MILLISECONDS = 2_000;
/** The Lambda function needs this time to return its result. */
const RESERVE_MILLISECONDS = 500;

export const hasTimeForCall = (timeLeft: TimeLeft): boolean => timeLeft() > RESERVE_MILLISECONDS;

export const createCallSignal = (timeLeft: TimeLeft): AbortSignal =>
  abortBefore(() => Math.min(timeLeft() - RESERVE_MILLISECONDS, TIMEOUT_MILLISECONDS), 0);

/** Lambda names the queue only by its ARN. The client sends to its own endpoint, not to this host. */
export function toQueueUrl(queueArn: string): string {
  const [, partition, , region, account, name] = queueArn.split(":");
  const domain = partition === "aws-cn" ? "amazonaws.com.cn" : "amazonaws.com";
  return `https://sqs.${region}.${domain}/${account}/${name}`;
}
