import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import type { OperationsContext } from "./context.ts";

/** SQS's approximate counts. */
interface QueueCounts {
  readonly waiting: number;
  /** The part of `waiting` that SQS does not deliver yet. */
  readonly delayed: number;
  /** Received, and not deleted yet. */
  readonly in_flight: number;
  readonly visibilitySeconds: number;
}

/**
 * Without a timeout, each call to a service that hangs would keep one of the client's 50
 * connections.
 */
const TIMEOUT_MILLISECONDS = 10_000;

export async function countMessages(
  QueueUrl: string,
  { sqs }: Pick<OperationsContext, "sqs">,
): Promise<QueueCounts> {
  const AttributeNames = [
    "ApproximateNumberOfMessages",
    "ApproximateNumberOfMessagesDelayed",
    "ApproximateNumberOfMessagesNotVisible",
    "VisibilityTimeout",
  ] as const;
  const { Attributes = {} } = await sqs.send(
    new GetQueueAttributesCommand({ QueueUrl, AttributeNames: [...AttributeNames] }),
    { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) },
  );
  const [ready = 0, delayed = 0, hidden = 0, visibilitySeconds = 0] = AttributeNames.map((name) =>
    Number(Attributes[name] ?? 0),
  );
  return { waiting: ready + delayed, delayed, in_flight: hidden, visibilitySeconds };
}
