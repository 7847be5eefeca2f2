import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import type { SQSClient } from "@aws-sdk/client-sqs";
import { sleep } from "@todoke/core/base/time";
import { createBacklog } from "@todoke/core/publishing/backlog";
import { createPublisher } from "@todoke/core/publishing/publisher";
import { createTopic } from "@todoke/core/publishing/topic";
import { createCounters } from "@todoke/core/telemetry/counters";
import { Resource } from "sst";
import { withCachedMiddleware } from "./cached-client.ts";
import { retentionDays, tableKeys } from "./settings.ts";

// The SST component links its resources under these names.
declare module "sst" {
  export interface Resource {
    ProcessedEvents: { name: string };
    Ops: { name: string };
    TodokeDeadLetters: { name: string };
    EventQueue: { url: string };
    DeadLetterQueue: { url: string; supplied?: boolean };
    SubscriptionDeadLetters: { url: string };
    Notifications: { arn: string };
    ApiSettings: { settings: string };
    OpsTokens: { type: "sst.sst.Secret"; value: string };
  }
}

const none = { name: "", url: "", arn: "" };
/**
 * The linked resources. Another function may import an entity from the consumer's module without
 * having these links, and must still load. The consumer reports a missing link when it is invoked.
 */
export const links =
  "ProcessedEvents" in Resource
    ? Resource
    : {
        ProcessedEvents: none,
        Ops: none,
        TodokeDeadLetters: none,
        DeadLetterQueue: none,
        Notifications: none,
      };

// Region, credentials and endpoints come from the SDK's variables, which Lambda or the local system
// sets.

export const dynamodb = withCachedMiddleware(new DynamoDBClient({ cacheMiddleware: true }));
export const sns = withCachedMiddleware(new SNSClient({ cacheMiddleware: true }));
/** The consumer needs SQS only for dead letters, so a cold start does not load its client. */
export const loadSqs = async (): Promise<SQSClient> => (await import("./sqs.ts")).sqs;

export const inbox = {
  dynamodb,
  tableName: links.ProcessedEvents.name,
  clock: Date.now,
  sleep,
  random: Math.random,
  retentionDays,
  tableKeys,
};

export const deadLetterTable = {
  dynamodb,
  tables: { TodokeDeadLetters: links.TodokeDeadLetters.name, Ops: links.Ops.name },
  clock: Date.now,
  sleep,
  random: Math.random,
};

export const backlog = createBacklog(inbox);

/** Collected over several invocations. No guarantee depends on them. */
export const counters = createCounters({
  dynamodb,
  tableName: links.Ops.name,
  clock: Date.now,
});

export const publisher = createPublisher({
  topic: createTopic(sns, links.Notifications.arn),
  backlog,
  onAcknowledged: counters.addLatency,
});
