import {
  type DynamoDBClient,
  TransactionCanceledException,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { errorText } from "../base/errors.ts";

// The API invokes the consumer with a probe to learn what no signal can say: that the consumer
// cannot start, that DynamoDB refuses every write, or that an outage is over before SQS retries.

/** An empty batch, so that a wrapper around the handler, or an older consumer, accepts it too. */
export const PROBE_EVENT = { Records: [], todokeProbe: true } as const;

export const isProbe = (event: object): boolean => "todokeProbe" in event;

/** Without `error`, the database works. */
export interface DatabaseProbe {
  readonly error?: string | undefined;
}

/** A database that was not tried is left out. */
export interface ProbeAnswer {
  readonly dynamodb?: DatabaseProbe | undefined;
  readonly postgres?: DatabaseProbe | undefined;
}

export const PROBE_EVENT_ID = "todoke probe";
export const PROBE_TIMEOUT_MILLISECONDS = 3_000;

/** Sends the inbox a transaction whose condition is never true, so it writes nothing. */
export async function probeDynamoDb(
  dynamodb: DynamoDBClient,
  inboxName: string,
): Promise<DatabaseProbe> {
  const Put = {
    TableName: inboxName,
    Item: { event_id: { S: PROBE_EVENT_ID } },
    ConditionExpression: "attribute_exists(event_id) AND attribute_not_exists(event_id)",
  };
  const abortSignal = AbortSignal.timeout(PROBE_TIMEOUT_MILLISECONDS);
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems: [{ Put }] }), {
      abortSignal,
    });
    return {};
  } catch (error) {
    if (abortSignal.aborted) return { error: "TimeoutError: DynamoDB did not answer" };
    if (!(error instanceof TransactionCanceledException)) return { error: errorText(error) };
    const { Code, Message } = error.CancellationReasons?.[0] ?? {};
    // A conflict is another probe at the same moment.
    const isExpected = Code === "ConditionalCheckFailed" || Code === "TransactionConflict";
    return isExpected ? {} : { error: `${Code}: ${Message}` };
  }
}
