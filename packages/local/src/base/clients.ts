import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import { SQSClient } from "@aws-sdk/client-sqs";
import { withCachedMiddleware } from "@todoke/functions/cached-client";

/** The region of the engines, and of an app whose configuration names none. */
export const localRegion = "ap-northeast-1";

/** The SDK requires credentials. No local engine checks them. */
export const localCredentials = { accessKeyId: "local", secretAccessKey: "local" } as const;

/** SDK clients of the local system itself. Handlers create their own. */
export type Clients = ReturnType<typeof createClients>;

/** @param maxAttempts of each call, the first included */
export function clientConfig(endpoint: string, maxAttempts = 3) {
  return { endpoint, region: localRegion, credentials: localCredentials, maxAttempts };
}

export function createClients(endpoint: string, maxAttempts?: number) {
  const account = clientConfig(endpoint, maxAttempts);
  const dynamodb = new DynamoDBClient(account);
  const sqs = new SQSClient({ ...account, useQueueUrlAsEndpoint: false });
  const sns = new SNSClient(account);
  return {
    dynamodb,
    sqs,
    sns,
    destroy: () => {
      for (const client of [dynamodb, sqs, sns]) client.destroy();
    },
  };
}

/** Clients for Todoke's own code, set up like the deployed ones. A document client refuses them. */
export function createFunctionClients(endpoint: string, maxAttempts?: number) {
  const account = clientConfig(endpoint, maxAttempts);
  return {
    dynamodb: withCachedMiddleware(new DynamoDBClient({ ...account, cacheMiddleware: true })),
    sns: withCachedMiddleware(new SNSClient({ ...account, cacheMiddleware: true })),
    sqs: new SQSClient({ ...account, useQueueUrlAsEndpoint: false }),
  };
}
