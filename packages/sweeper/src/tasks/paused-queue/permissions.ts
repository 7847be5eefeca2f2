// Tests whether the sweeper may take messages from the event queue, without taking one. Each
// request is invalid, so SQS refuses it: for its content if the role has the permission, and as
// denied if not.
import {
  DeleteMessageBatchCommand,
  ReceiveMessageCommand,
  type SQSClient,
} from "@aws-sdk/client-sqs";
import { errorName } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";

/** @throws SQS's error, if it denies the call */
export type QueueProbe = (
  sqs: SQSClient,
  queueUrl: string,
  options: { readonly abortSignal: AbortSignal },
) => Promise<void>;

export const probeReceive: QueueProbe = async (sqs, QueueUrl, options) => {
  const MaxNumberOfMessages = limits.queueBatchEntries + 1;
  const command = new ReceiveMessageCommand({ QueueUrl, MaxNumberOfMessages });
  await sqs.send(command, options).catch(throwIfDenied);
};

export const probeDelete: QueueProbe = async (sqs, QueueUrl, options) => {
  const command = new DeleteMessageBatchCommand({ QueueUrl, Entries: [] });
  await sqs.send(command, options).catch(throwIfDenied);
};

/** An outage says nothing about the permission, and the sweeper's other calls report it. */
function throwIfDenied(error: unknown): void {
  if (errorName(error).startsWith("AccessDenied")) throw error;
}
