import { createCrashes } from "@todoke/core/consumer/crashes";
import { dryRun, isDryRun } from "@todoke/core/consumer/dry-run";
import { createMissingRows } from "@todoke/core/consumer/missing-rows";
import { type Processor, processBatch } from "@todoke/core/consumer/process";
import { trackRedrives } from "@todoke/core/consumer/redrives";
import { createDeadLetters } from "@todoke/core/dead-letters/send";
import {
  createRegistry,
  type EventType,
  type RegistryOptions,
} from "@todoke/core/definition/event";
import { assertTextBodies } from "@todoke/core/messages/message";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { isProbe, type ProbeAnswer, probeDynamoDb } from "@todoke/core/telemetry/probe";
import { createConsumerSignals } from "@todoke/core/telemetry/signals";
import type { SQSHandler } from "aws-lambda";
import { Resource } from "sst";
import { logWarnings } from "./log.ts";
import { countBatch, failuresOf, reportBatch } from "./report.ts";
import { component } from "./settings.ts";
import { counters, deadLetterTable, dynamodb, inbox, links, loadSqs, publisher } from "./wiring.ts";

export interface ConsumerOptions extends RegistryOptions {
  readonly events: readonly EventType[];
}

/**
 * Creates the Lambda handler that records and publishes the events of the queue.
 *
 * @throws TypeError if a type is defined twice, or is both defined and ignored
 */
export function createConsumer({ events, ...options }: ConsumerOptions): SQSHandler {
  const recorder = withSql(createRecorder(inbox), { ...inbox, component });
  const processor: Processor = {
    registry: createRegistry(events, options),
    recorder,
    publisher,
    deadLetters: createDeadLetters(loadSqs, links.DeadLetterQueue.url, deadLetterTable),
    crashes: createCrashes(dynamodb, links.Ops.name, Date.now),
    missingRows: createMissingRows(dynamodb, links.Ops.name, Date.now),
    clock: Date.now,
    warn: logWarnings("consumer"),
  };
  const saveSignals = createConsumerSignals({ ...inbox, tableName: links.Ops.name });
  return async (event, context) => {
    if (isDryRun(event)) return { batchItemFailures: [], ...dryRun(event, Date.now(), processor) };
    // The default test event of Lambda's console has no records.
    if (!Array.isArray(event?.Records)) throw new NotFromQueue();
    assertTextBodies(event.Records.map(({ body }) => body));
    // `Resource` throws for a missing link, and its message says what to do.
    if (links !== Resource) throw new Error(`Not linked: ${Resource.ProcessedEvents.name}`);
    const begun = performance.now();
    const timeLeft = () => context.getRemainingTimeInMillis();
    if (isProbe(event)) {
      const [table, postgres] = await Promise.all([
        probeDynamoDb(dynamodb, inbox.tableName),
        recorder.recheckDatabases(timeLeft),
        counters.flushIfDue(timeLeft),
      ]);
      const answer: ProbeAnswer = { dynamodb: table, postgres };
      return { batchItemFailures: [], ...answer };
    }
    const result = await trackRedrives(event.Records, timeLeft, deadLetterTable, (records) =>
      processBatch(records, timeLeft, processor),
    );
    counters.add(countBatch(result));
    await Promise.all([counters.flushIfDue(timeLeft), saveSignals(failuresOf(result), timeLeft)]);
    reportBatch(result, context.awsRequestId, performance.now() - begun);
    return {
      batchItemFailures: result.failedMessageIds.map((itemIdentifier) => ({ itemIdentifier })),
    };
  };
}

class NotFromQueue extends TypeError {
  override readonly name = "NotFromQueue";
  constructor() {
    super(
      "This function takes batches of messages from SQS, and this event holds none. To try it, " +
        "send a message to the event queue, or choose the console's template for SQS.",
    );
  }
}
