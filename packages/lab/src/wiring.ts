import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { SNSClient } from "@aws-sdk/client-sns";
import type { SQSClient } from "@aws-sdk/client-sqs";
import type { OperationsContext } from "@todoke/api/base/context";
import type { Clock, Random, Sleep, TimeLeft } from "@todoke/core/base/time";
import { type Crashes, createCrashes } from "@todoke/core/consumer/crashes";
import { createMissingRows, type MissingRows } from "@todoke/core/consumer/missing-rows";
import { type BatchResult, processBatch } from "@todoke/core/consumer/process";
import { trackRedrives } from "@todoke/core/consumer/redrives";
import { createDeadLetters, type DeadLetters } from "@todoke/core/dead-letters/send";
import type { Registry } from "@todoke/core/definition/event";
import type { QueueRecord } from "@todoke/core/messages/message";
import { type Backlog, createBacklog } from "@todoke/core/publishing/backlog";
import { createPublisher, type Publisher } from "@todoke/core/publishing/publisher";
import { createTopic, type Topic } from "@todoke/core/publishing/topic";
import { createRecorder, type Recorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { createSweepRuns, type SweepRuns } from "@todoke/core/sweeper/runs";
import type { Sweeper } from "@todoke/core/sweeper/sweep";

/** What one invocation gets from outside: simulated in the explorer, real in the crash matrix. */
export interface Ports {
  readonly dynamodb: DynamoDBClient;
  readonly sns: SNSClient;
  readonly sqs: SQSClient;
  readonly clock: Clock;
  readonly sleep: Sleep;
  readonly random: Random;
  readonly timeLeft: TimeLeft;
  readonly topicArn: string;
  readonly queues: OperationsContext["queues"];
}

/** The interfaces that a decorator can wrap. */
export interface Components extends Pick<Ports, "dynamodb" | "sns" | "sqs"> {
  readonly registry: Registry;
  /** Records in DynamoDB. */
  readonly recorder: Recorder;
  /** Commits in Postgres, then calls `recorder`. */
  readonly sqlRecorder: Recorder;
  readonly topic: Topic;
  readonly backlog: Backlog;
  readonly publisher: Publisher;
  readonly deadLetters: DeadLetters;
  readonly crashes: Crashes;
  readonly missingRows: MissingRows;
  readonly runs: SweepRuns;
  readonly sweeper: Sweeper;
  /** The consumer as a whole. */
  readonly handler: { process(records: readonly QueueRecord[]): Promise<BatchResult> };
}

export type System = Ports & Components & OperationsContext;

/**
 * Changes Todoke's behaviour from outside. A decorator gets the real component and returns the
 * members that it replaces. These members may call `system()` to reach other components.
 */
export type Decorators = {
  readonly [Name in keyof Components]?: (
    real: Components[Name],
    system: () => System,
  ) => Partial<Components[Name]>;
};

const tables = {
  ProcessedEvents: "ProcessedEvents",
  Ops: "Ops",
  TodokeDeadLetters: "TodokeDeadLetters",
};

/** Connects Todoke's components as `packages/functions` does, with decorators around them. */
export function wire(given: Ports, events: Registry, layers: readonly Decorators[]): System {
  function decorate<Name extends keyof Components>(name: Name, real: Components[Name]) {
    let component = real;
    for (const layer of layers) {
      const replaced = layer[name]?.(component, () => system);
      if (replaced) component = { ...component, ...replaced };
    }
    return component;
  }
  const { clock, timeLeft, topicArn, queues } = given;
  const dynamodb = decorate("dynamodb", given.dynamodb);
  const sns = decorate("sns", given.sns);
  const sqs = decorate("sqs", given.sqs);
  const ports = { ...given, dynamodb, sns, sqs, tables, tableName: tables.ProcessedEvents };
  const recorder = decorate("recorder", createRecorder(ports));
  const sqlRecorder = decorate("sqlRecorder", withSql(recorder, { ...ports, component: "lab" }));
  const topic = decorate("topic", createTopic(sns, topicArn, clock));
  const backlog = decorate("backlog", createBacklog(ports));
  const publisher = decorate("publisher", createPublisher({ topic, backlog }));
  const runs = decorate("runs", createSweepRuns(dynamodb, tables.Ops));
  const fifo = topicArn.endsWith(".fifo");
  const system: System = {
    ...ports,
    ...{ recorder, sqlRecorder, topic, backlog, publisher, runs },
    registry: decorate("registry", events),
    deadLetters: decorate("deadLetters", createDeadLetters(sqs, queues.deadLetters, ports)),
    crashes: decorate("crashes", createCrashes(dynamodb, tables.Ops, clock)),
    missingRows: decorate("missingRows", createMissingRows(dynamodb, tables.Ops, clock)),
    sweeper: decorate("sweeper", { ...ports, backlog, publisher, runs, fifo }),
    handler: decorate("handler", {
      process: (received) =>
        trackRedrives(received, timeLeft, ports, (records) =>
          processBatch(records, timeLeft, { ...system, recorder: sqlRecorder }),
        ),
    }),
    // No guarantee depends on the dashboard's counters.
    counters: { add: () => {}, addLatency: () => {}, flushIfDue: async () => undefined },
  };
  return system;
}
