import type { TimeLeft } from "../base/time.ts";
import { createCrashes } from "../consumer/crashes.ts";
import { type Processor, processBatch } from "../consumer/process.ts";
import { trackRedrives } from "../consumer/redrives.ts";
import type { BatchResult } from "../consumer/result.ts";
import { endOfBatch } from "../consumer/retrying.ts";
import { createSqlCommits } from "../consumer/sql-commits.ts";
import { createWaits } from "../consumer/waits.ts";
import { createDeadLetters } from "../dead-letters/send.ts";
import type { QueueRecord } from "../messages/message.ts";
import { createRecorder } from "../recording/record.ts";
import { type SqlOptions, type SqlRecorder, withSql } from "../recording/sql.ts";
import type { LazySqs } from "../retrying/client.ts";
import { DEFAULT_RETRY_POLICY, type RetryPolicy } from "../retrying/policy.ts";
import { retryLater } from "../retrying/retry-later.ts";
import { createRetryRows } from "../retrying/rows.ts";
import type { Decorate, Publishing } from "./publishing.ts";

export interface ConsumerHost
  extends Publishing,
    Pick<Processor, "registry" | "warn" | "database">,
    Pick<SqlOptions, "component" | "tableKeys"> {
  readonly sqs: LazySqs;
  /** @default no quick retries */
  readonly retryPolicy?: RetryPolicy | undefined;
  /** How far the local sandbox has moved `clock`, in milliseconds. @default 0 */
  readonly clockAhead?: () => number;
  /** URLs. */
  readonly queues: { readonly deadLetters: string };
}

export interface Consumer extends Processor, Omit<SqlRecorder, "commitSql"> {
  process(records: readonly QueueRecord[], timeLeft: TimeLeft): Promise<BatchResult>;
}

/** Builds one instance of the consumer. */
export function wireConsumer(
  host: ConsumerHost,
  decorate: Decorate<"recorder" | "crashes"> = (_, real) => real,
): Consumer {
  const { sqs, queues, tables, clock, retryPolicy = DEFAULT_RETRY_POLICY } = host;
  const inbox = { ...host, tableName: tables.ProcessedEvents };
  const ops = { ...host, tableName: tables.Ops };
  const recorder = decorate("recorder", withSql(createRecorder(inbox), inbox));
  const retrying = { ...host, retryPolicy, retryRows: createRetryRows(ops) };
  const consumer: Consumer = {
    ...host,
    recorder,
    ops,
    recheckDatabases: recorder.recheckDatabases,
    deleteOldNotifications: recorder.deleteOldNotifications,
    deadLetters: createDeadLetters(sqs, queues.deadLetters, host),
    crashes: decorate("crashes", createCrashes(ops, clock)),
    waits: createWaits(ops, retryPolicy, host.clockAhead),
    openSqlCommits: (timeLeft) => createSqlCommits(ops, clock, timeLeft),
    async process(received, timeLeft) {
      const receivedAt = clock();
      const result = await trackRedrives(received, timeLeft, host, (records) =>
        processBatch(records, timeLeft, consumer),
      );
      await retryLater(endOfBatch(received, result, receivedAt), timeLeft, retrying);
      return result;
    },
  };
  return consumer;
}
