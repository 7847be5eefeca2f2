import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { SNSClient } from "@aws-sdk/client-sns";
import { SQSClient } from "@aws-sdk/client-sqs";
import { withCachedMiddleware } from "@todoke/lambda/cached-client";

/**
 * The region of the local engines (DynamoDB, SQS and SNS), and of an app whose configuration names
 * none. A client of any region reaches the engines, but their ARNs always name this one.
 */
export const localRegion = "ap-northeast-1";

/** The SDK requires credentials. No local engine checks them. */
export const localCredentials = { accessKeyId: "local", secretAccessKey: "local" } as const;

/** SDK clients of the local system itself. Handlers create their own. */
export type Clients = ReturnType<typeof createClients>;

/** @param maxAttempts of each call, the first included */
export function clientConfig(endpoint: string, maxAttempts = 3) {
  return { endpoint, region: localRegion, credentials: localCredentials, maxAttempts };
}

/**
 * The local engines read the scope of a signature, but none verifies the signature. So this signer
 * does not compute it.
 */
function createUnsignedConfig(service: string, endpoint: string, maxAttempts?: number) {
  const sign = async <Request extends { headers: object }>(request: Request) => {
    const time = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
    const scope = `local/${time.slice(0, 8)}/${localRegion}/${service}/aws4_request`;
    const authorization = `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host, Signature=0`;
    Object.assign(request.headers, { authorization, "x-amz-date": time });
    return request;
  };
  return { ...clientConfig(endpoint, maxAttempts), signer: { sign } };
}

export function createClients(endpoint: string, maxAttempts?: number) {
  const configFor = (service: string) => createUnsignedConfig(service, endpoint, maxAttempts);
  const dynamodb = new DynamoDBClient(configFor("dynamodb"));
  const sqs = new SQSClient({ ...configFor("sqs"), useQueueUrlAsEndpoint: false });
  const sns = new SNSClient(configFor("sns"));
  const destroy = () => {
    for (const client of [dynamodb, sqs, sns]) client.destroy();
  };
  return { dynamodb, sqs, sns, destroy };
}

/** Clients for Todoke's own code, set up like the deployed ones. A document client refuses them. */
export function createFunctionClients(endpoint: string, maxAttempts?: number) {
  const configFor = (service: string) => createUnsignedConfig(service, endpoint, maxAttempts);
  const cacheMiddleware = true;
  return {
    dynamodb: withCachedMiddleware(
      new DynamoDBClient({ ...configFor("dynamodb"), cacheMiddleware }),
    ),
    sns: withCachedMiddleware(new SNSClient({ ...configFor("sns"), cacheMiddleware })),
    sqs: new SQSClient({ ...configFor("sqs"), useQueueUrlAsEndpoint: false }),
  };
}

/**
 * A client for code that runs inside an app's tests. `mockClient(DynamoDBClient)` and spies replace
 * `send` for all clients of that class. This one keeps the method of the SDK's base class.
 */
export function createUnmockedDynamoDb(endpoint: string, maxAttempts?: number): DynamoDBClient {
  const client = new DynamoDBClient(clientConfig(endpoint, maxAttempts));
  client.send = Object.getPrototypeOf(DynamoDBClient.prototype).send;
  return client;
}
