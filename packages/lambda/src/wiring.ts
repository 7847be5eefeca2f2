// Creates the DynamoDB and SNS clients and the publisher from SST's links, once for each process.
// The consumer, the sweeper and the API use them.
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import { sleep } from "@todoke/core/base/time";
import { wirePublisher } from "@todoke/core/wiring/publisher";
import { Resource } from "sst";
import { withCachedMiddleware } from "./cached-client.ts";
import { withIdleLimit } from "./idle-connections.ts";
import { toRegionConfig } from "./region.ts";
import { retentionDays } from "./settings.ts";
import type { OwnLinks } from "./variables.ts";

// The SST component links its resources under these names.
declare module "sst" {
  export interface Resource extends OwnLinks {
    OpsTokens: { type: "sst.sst.Secret"; value: string };
  }
}

const missingLink = { name: "", url: "", arn: "" };
/**
 * The linked resources. Another function may import an entity from the consumer's module without
 * having these links, and must still load. The consumer reports a missing link when it is invoked.
 */
export const links =
  "ProcessedEvents" in Resource
    ? Resource
    : {
        ProcessedEvents: missingLink,
        Ops: missingLink,
        TodokeDeadLetters: missingLink,
        DeadLetterQueue: missingLink,
        Notifications: missingLink,
      };

/** Region, credentials and endpoints come from variables, which Lambda or the local system sets. */
export const publishing = wirePublisher({
  dynamodb: withCachedMiddleware(withIdleLimit(new DynamoDBClient({ cacheMiddleware: true }))),
  sns: withCachedMiddleware(
    withIdleLimit(
      new SNSClient({ ...toRegionConfig(links.Notifications.arn), cacheMiddleware: true }),
    ),
  ),
  topicArn: links.Notifications.arn,
  tables: {
    ProcessedEvents: links.ProcessedEvents.name,
    Ops: links.Ops.name,
    TodokeDeadLetters: links.TodokeDeadLetters.name,
  },
  clock: Date.now,
  sleep,
  random: Math.random,
  retentionDays,
});

/** @throws SST's own error, which says what to do, if the function is not linked to the component */
export function assertLinked(): void {
  if (links !== Resource) throw new Error(`Not linked: ${Resource.ProcessedEvents.name}`);
}
