import { DynamoDBClient, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { PublishCommand, SNSClient } from "@aws-sdk/client-sns";
import type { QueueRecord } from "@todoke/core/messages/message";

// The contestants other than Todoke share this code. They read the same messages, make the same
// write and publish the event's id.

export const dynamodb = new DynamoDBClient();
export const sns = new SNSClient();

/** Lambda's partial batch response: the messages that SQS must deliver again. */
export interface BatchAnswer {
  readonly batchItemFailures: { readonly itemIdentifier: string }[];
}

/** The part of Lambda's context that the lab uses. */
export interface Context {
  getRemainingTimeInMillis(): number;
}

export interface Batch {
  readonly Records: readonly QueueRecord[];
}

/** The producer's id of an event. */
export const parseEventId = ({ body }: Pick<QueueRecord, "body">): string =>
  // The lab's producer always sends this field.
  (JSON.parse(body) as { readonly id: string }).id;

/**
 * Builds the update that adds 1 to a row. A repeated addition is visible afterwards; a repeated Put
 * would not be.
 */
export const buildCounterUpdate = ({ body }: Pick<QueueRecord, "body">) => ({
  TableName: "Things",
  // The lab's producer always sends this field.
  Key: { id: { S: (JSON.parse(body) as { readonly counter: string }).counter } },
  UpdateExpression: "ADD #total :one",
  ExpressionAttributeNames: { "#total": "total" },
  ExpressionAttributeValues: { ":one": { N: "1" } },
});

export const write = async (record: QueueRecord): Promise<void> => {
  await dynamodb.send(new UpdateItemCommand(buildCounterUpdate(record)));
};

export async function publish(record: QueueRecord, client = sns): Promise<void> {
  const id = parseEventId(record);
  const { MessageGroupId } = record.attributes;
  await client.send(
    new PublishCommand({
      TopicArn: process.env.TOPIC_ARN,
      Message: id,
      ...(MessageGroupId === undefined ? {} : { MessageGroupId, MessageDeduplicationId: id }),
    }),
  );
}

/**
 * Creates a handler that processes one message at a time and returns the failed ones. On FIFO it
 * stops at the first failure and also returns all later messages, as AWS advises.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-errorhandling.html
 */
export const createSequentialHandler =
  (processRecord: (record: QueueRecord) => Promise<void>) =>
  async ({ Records }: Batch): Promise<BatchAnswer> => {
    const failed: QueueRecord[] = [];
    for (const record of Records) {
      const isBlocked = failed.length > 0 && record.attributes.MessageGroupId !== undefined;
      if (isBlocked) failed.push(record);
      else await processRecord(record).catch(() => failed.push(record));
    }
    return { batchItemFailures: failed.map(({ messageId }) => ({ itemIdentifier: messageId })) };
  };
