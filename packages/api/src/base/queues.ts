import { GetQueueAttributesCommand } from "@aws-sdk/client-sqs";
import type { OperationsContext } from "./context.ts";

/** SQS's approximate counts. `in_flight`: received, and not deleted yet. */
export async function countMessages(
  QueueUrl: string,
  { sqs }: Pick<OperationsContext, "sqs">,
): Promise<{ readonly waiting: number; readonly in_flight: number }> {
  const AttributeNames = [
    "ApproximateNumberOfMessages",
    "ApproximateNumberOfMessagesDelayed",
    "ApproximateNumberOfMessagesNotVisible",
  ] as const;
  const { Attributes = {} } = await sqs.send(
    new GetQueueAttributesCommand({ QueueUrl, AttributeNames: [...AttributeNames] }),
  );
  const [ready = 0, delayed = 0, hidden = 0] = AttributeNames.map((name) =>
    Number(Attributes[name] ?? 0),
  );
  return { waiting: ready + delayed, in_flight: hidden };
}
