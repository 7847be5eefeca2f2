import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { type InvokeCommand, LambdaClient } from "@aws-sdk/client-lambda";
import { SNSClient } from "@aws-sdk/client-sns";
import { SQSClient } from "@aws-sdk/client-sqs";
import { asObject } from "@todoke/core/base/object";
import type { Variables } from "@todoke/local/base/state";

/** The AWS clients of `todoke check`. They have the user's credentials. */
export interface Clients {
  readonly dynamodb: DynamoDBClient;
  readonly sqs: SQSClient;
  readonly sns: SNSClient;
  readonly lambda: LambdaClient;
  destroy(): void;
}

/** The time limit of one call with its retries, unless the call has its own. */
const TIMEOUT_MILLISECONDS = 20_000;

/** Each call has a time limit. A failed call's error has the IAM action as `action`. */
export function createClients(variables: Variables, region: string): Clients {
  const buildConfig = (service: string) => {
    const endpoint = variables[`AWS_ENDPOINT_URL_${service}`] ?? variables.AWS_ENDPOINT_URL;
    const credentials = {
      accessKeyId: variables.AWS_ACCESS_KEY_ID ?? "",
      secretAccessKey: variables.AWS_SECRET_ACCESS_KEY ?? "",
      ...(variables.AWS_SESSION_TOKEN && { sessionToken: variables.AWS_SESSION_TOKEN }),
    };
    // An account may make 15 calls a second to Lambda's control plane, so throttling is normal.
    return { region, credentials, maxAttempts: 6, ...(endpoint && { endpoint }) };
  };
  const clients = {
    dynamodb: new DynamoDBClient(buildConfig("DYNAMODB")),
    sqs: new SQSClient({ ...buildConfig("SQS"), useQueueUrlAsEndpoint: false }),
    sns: new SNSClient(buildConfig("SNS")),
    lambda: new LambdaClient(buildConfig("LAMBDA")),
  };
  for (const [service, client] of Object.entries(clients)) {
    // `send` is wrapped, because a middleware cannot abort a call.
    // The cast is safe: all clients extend one base class. They differ in the types of their
    // commands, which are not read here.
    const send = (client as LambdaClient).send.bind(client);
    const sendWithTimeout = (command: InvokeCommand, options?: object) =>
      send(command, { abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS), ...options }).catch(
        (error: unknown) => {
          const name = command.constructor.name.replace(/Command$/, "");
          const action = `${service}:${name === "Invoke" ? "InvokeFunction" : name}`;
          throw Object.assign(asObject(error), { action });
        },
      );
    Object.assign(client, { send: sendWithTimeout });
  }
  return {
    ...clients,
    destroy() {
      for (const client of Object.values(clients)) client.destroy();
    },
  };
}
