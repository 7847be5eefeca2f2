// biome-ignore-start lint/style/noRestrictedImports: the lab compares Todoke with these packages
import {
  BatchProcessor,
  EventType,
  processPartialResponse,
  SqsFifoPartialProcessorAsync,
} from "@aws-lambda-powertools/batch";
import { IdempotencyConfig, makeIdempotent } from "@aws-lambda-powertools/idempotency";
import { DynamoDBPersistenceLayer } from "@aws-lambda-powertools/idempotency/dynamodb";
// biome-ignore-end lint/style/noRestrictedImports: the lab compares Todoke with these packages
import type { QueueRecord } from "@todoke/core/messages/message";
import { dynamodb } from "./contestant.ts";

type Handler = (
  event: Parameters<typeof processPartialResponse>[0],
  context: Parameters<IdempotencyConfig["registerLambdaContext"]>[0],
) => Promise<unknown>;

/** With the event's id as idempotency key, Powertools also recognises a producer's resend. */
export const EVENT_ID = "powertools_json(body).id";

/**
 * Combines Powertools' idempotency and batch utilities as its documentation does. Messages are
 * processed one after another, as in the pattern written by hand.
 *
 * @see https://docs.aws.amazon.com/powertools/typescript/latest/features/idempotency/#batch-integration
 */
export function createPowertoolsHandler(
  eventKeyJmesPath: string,
  processRecord: (record: QueueRecord) => Promise<void>,
): Handler {
  const persistenceStore = new DynamoDBPersistenceLayer({
    tableName: "Idempotency",
    awsSdkV3Client: dynamodb,
  });
  const config = new IdempotencyConfig({ eventKeyJmesPath, throwOnNoIdempotencyKey: true });
  const processOnce = makeIdempotent(processRecord, { persistenceStore, config });
  const isFifo = process.env.TOPIC_ARN?.endsWith(".fifo") ?? false;
  return (event, context) => {
    config.registerLambdaContext(context);
    // With `context` in the options, Powertools would treat `processOnce` as a Lambda handler.
    return isFifo
      ? processPartialResponse(event, processOnce, new SqsFifoPartialProcessorAsync())
      : processPartialResponse(event, processOnce, new BatchProcessor(EventType.SQS), {
          processInParallel: false,
        });
  };
}
