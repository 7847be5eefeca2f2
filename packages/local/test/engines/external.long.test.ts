import { ListTablesCommand } from "@aws-sdk/client-dynamodb";
import {
  GetQueueUrlCommand,
  ReceiveMessageCommand,
  SendMessageCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import { createDynamoDbClient } from "@todoke/testing/dynamodb-engines";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";
import { clientConfig } from "../../src/base/clients.ts";
import { startAws } from "../../src/engines/aws.ts";
import { checkEngine } from "../../src/engines/engine-check.ts";
import { pass } from "../../src/faults/gateway.ts";
import { createErrorResponse, createJsonResponse } from "../../src/faults/wire.ts";
import { start, stateDirectory } from "../system/command.ts";

// A gateway simulates the user's own engine by removing features from a real one.

const aws = useWorld(() => startAws({ fifo: false, visibilitySeconds: 30, maxReceives: 5 }));

const unknown = createErrorResponse("dynamodb", {
  status: 400,
  code: "UnknownOperationException",
  message: "Unknown operation",
});

function engineWithout(operation: string, answer = unknown): string {
  onTestFinished(
    aws.gateway.onCall((call) =>
      call.operation === operation ? { kind: "answer", answer } : pass,
    ),
  );
  return aws.gateway.endpointFor("user");
}

test.each([
  ["ListTables", "does not answer", unknown],
  ["UpdateTimeToLive", "lacks tables with a global index and TTL", unknown],
  ["TransactWriteItems", "lacks TransactWriteItems", unknown],
  ["TransactWriteItems", "lacks ReturnValuesOnConditionCheckFailure", createJsonResponse(200, {})],
  [
    "BatchExecuteStatement",
    "lacks conditional PartiQL",
    createJsonResponse(200, { Responses: [{}] }),
  ],
])(
  "with a faulty %s the check says that it %s, and leaves no table",
  async (operation, text, answer) => {
    await expect(checkEngine(engineWithout(operation, answer))).rejects.toThrow(text);
    const { TableNames } = await createDynamoDbClient(aws.dynamodb.url).send(
      new ListTablesCommand(),
    );
    expect(TableNames?.filter((name) => name.startsWith("todoke-check"))).toEqual([]);
  },
);

test("the start refuses an engine without PartiQL in one line, and runs on a complete one", async () => {
  const state = await stateDirectory();
  const startOn = (url: string) =>
    start("--once --fresh --no-subscribers", state, { AWS_ENDPOINT_URL_DYNAMODB: url });
  const refused = startOn(engineWithout("BatchExecuteStatement"));
  expect(await refused.ended()).toBe(2);
  expect(refused.output()).toMatch(/^The DynamoDB at .* which mark events as sent\. Unset .*\n$/);

  const complete = startOn(aws.dynamodb.url);
  expect(await complete.ended(), complete.output()).toBe(0);
  expect(complete.output()).toMatch(/published +100 events/);
});

test.each(["ap-northeast-1", "eu-central-1"])("a client in %s finds the queue", async (region) => {
  const sqs = new SQSClient({ ...clientConfig(aws.gateway.endpointFor("user")), region });
  const { QueueUrl } = await sqs.send(new GetQueueUrlCommand({ QueueName: "todoke-events" }));
  await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody: region }));
  const receive = new ReceiveMessageCommand({ QueueUrl: aws.messaging.events.url });
  expect((await aws.clients.sqs.send(receive)).Messages).toMatchObject([{ Body: region }]);
});
