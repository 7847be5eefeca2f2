import type { TimeLeft } from "../base/time.ts";
import { createCrashes } from "../consumer/crashes.ts";
import { createMissingRows } from "../consumer/missing-rows.ts";
import { type Processor, processBatch } from "../consumer/process.ts";
import { trackRedrives } from "../consumer/redrives.ts";
import type { BatchResult } from "../consumer/result.ts";
import { createSqlCommits } from "../consumer/sql-commits.ts";
import { createDeadLetters, type LazySqs } from "../dead-letters/send.ts";
import type { QueueRecord } from "../messages/message.ts";
import { createRecorder } from "../recording/record.ts";
import { type SqlOptions, type SqlRecorder, withSql } from "../recording/sql.ts";
import type { Decorate, Publishing } from "./publishing.ts";

export interface ConsumerHost
  extends Publishing,
    Pick<Processor, "registry" | "warn">,
    Pick<SqlOptions, "component" | "tableKeys"> {
  readonly sqs: LazySqs;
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
  const { sqs, queues, tables, clock } = host;
  const inbox = { ...host, tableName: tables.ProcessedEvents };
  const ops = { ...host, tableName: tables.Ops };
  const recorder = decorate("recorder", withSql(createRecorder(inbox), inbox));
  const consumer: Consumer = {
    ...host,
    recorder,
    recheckDatabases: recorder.recheckDatabases,
    deleteOldNotifications: recorder.deleteOldNotifications,
    deadLetters: createDeadLetters(sqs, queues.deadLetters, host),
    crashes: decorate("crashes", createCrashes(ops, clock)),
    missingRows: createMissingRows(ops, clock),
    openSqlCommits: (timeLeft) => createSqlCommits(ops, clock, timeLeft),
    process: (received, timeLeft) =>
      trackRedrives(received, timeLeft, host, (records) =>
        processBatch(records, timeLeft, consumer),
      ),
  };
  return consumer;
}
