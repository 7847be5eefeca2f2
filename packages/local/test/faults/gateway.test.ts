import { BatchExecuteStatementCommand, TransactWriteItemsCommand } from "@aws-sdk/client-dynamodb";
import { PublishBatchCommand } from "@aws-sdk/client-sns";
import {
  ChangeMessageVisibilityBatchCommand,
  GetQueueAttributesCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Clients, clientConfig, createClients } from "../../src/base/clients.ts";
import { startAws } from "../../src/engines/aws.ts";
import { createTables } from "../../src/engines/tables.ts";
import type { Fault } from "../../src/faults/faults.ts";
import { startGateway } from "../../src/faults/gateway.ts";
import { toCommaClauses } from "../../src/faults/strict.ts";
import type { Call } from "../../src/faults/wire.ts";

// Real clients over real sockets, with real engines behind the gateway.

const aws = useWorld(() => startAws({ fifo: false, visibilitySeconds: 30, maxReceives: 5 }));
let clients: Clients;
beforeAll(async () => {
  clients = createClients(aws.gateway.endpointFor("tester"), 1);
  const orders = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
  await createTables(clients.dynamodb, { Orders: orders });
});
afterEach(() => aws.faults.clear());
afterAll(() => clients.destroy());

const put = (...ids: string[]) =>
  new TransactWriteItemsCommand({
    TransactItems: ids.map((id) => ({ Put: { TableName: "Orders", Item: { id: { S: id } } } })),
  });
const publish = (...entries: { Message: string; filter?: string }[]) =>
  new PublishBatchCommand({
    TopicArn: aws.messaging.topicArn,
    PublishBatchRequestEntries: entries.map(({ Message, filter }, index) => ({
      Id: String(index),
      Message,
      ...(filter === undefined
        ? {}
        : { MessageAttributes: { filter: { DataType: "String", StringValue: filter } } }),
    })),
  });
const statement = (id: string) => ({
  Statement: `UPDATE "Orders" SET a=? SET "b"=' SET c' REMOVE d REMOVE e WHERE id=?`,
  Parameters: [{ S: "x" }, { S: id }],
});

/** Collects the calls of this test. */
function listen(): Call[] {
  const calls: Call[] = [];
  onTestFinished(
    aws.gateway.onCall((call) => {
      calls.push(call);
      return { kind: "pass" };
    }),
  );
  return calls;
}

describe("a call", () => {
  test("reaches listeners as request and as response, with its caller", async () => {
    const calls = listen();
    aws.gateway.resetCounts();
    await clients.dynamodb.send(put("seen"));
    expect(calls).toMatchObject([
      { phase: "request", caller: "tester", service: "dynamodb", operation: "TransactWriteItems" },
      { phase: "response", caller: "tester", status: 200 },
    ]);
    expect(aws.gateway.counts("tester")).toEqual({ TransactWriteItems: 1 });
    expect(aws.gateway.counts("another caller")).toEqual({});
  });

  test("can be lost on its way, or after the engine has acted", async () => {
    const calls = listen();
    const lose = async (kind: "refuse" | "drop-response") => {
      aws.faults.clear();
      aws.faults.add({ times: 1, fault: { kind } });
      await expect(clients.dynamodb.send(put(kind))).rejects.toThrow("socket hang up");
    };
    await lose("refuse");
    expect(calls.filter(({ phase }) => phase === "response")).toEqual([]);
    await lose("drop-response");
    expect(calls.at(-1)).toMatchObject({ phase: "response", status: 200 });
  });

  test.each<[Fault, string]>([
    [{ kind: "unavailable" }, "ServiceUnavailable"],
    [{ kind: "throttle" }, "TransactionCanceledException"],
    [{ kind: "transaction-conflict" }, "TransactionCanceledException"],
  ])("can be refused with the service's own error: $kind", async (fault, name) => {
    aws.faults.add({ caller: "tester", operation: "TransactWriteItems", fault });
    await expect(clients.dynamodb.send(put("refused"))).rejects.toMatchObject({ name });
  });
});

describe("a batch with a failed entry", () => {
  test("processes the other entries: PublishBatch", async () => {
    const isBad = ({ message }: { message: string }) => message === "bad";
    aws.faults.add({ fault: { kind: "fail-entries", entries: isBad } });
    const answer = await clients.sns.send(publish({ Message: "good" }, { Message: "bad" }));
    expect(answer.Successful).toMatchObject([{ Id: "0", MessageId: expect.any(String) }]);
    expect(answer.Failed).toEqual([
      {
        Id: "1",
        Code: "InternalError",
        Message: "An internal error occurred.",
        SenderFault: false,
      },
    ]);
    const all = await clients.sns.send(publish({ Message: "bad" }));
    expect(all).toMatchObject({ Successful: [], Failed: [{ Id: "0" }] });
  });

  test("processes the other entries: SendMessageBatch", async () => {
    aws.faults.add({ fault: { kind: "fail-entries", entries: ({ id }) => id === "1" } });
    const Entries = ["0", "1", "2"].map((Id) => ({ Id, MessageBody: Id }));
    const command = new SendMessageBatchCommand({
      QueueUrl: aws.messaging.deadLetters.url,
      Entries,
    });
    const { Successful = [], Failed = [] } = await clients.sqs.send(command);
    expect([Successful.map(({ Id }) => Id), Failed.map(({ Id }) => Id)]).toEqual([
      ["0", "2"],
      ["1"],
    ]);
  });

  test("processes the other entries: ChangeMessageVisibilityBatch", async () => {
    const queue = aws.messaging.undelivered;
    const QueueUrl = queue.url;
    const sent = ["0", "1"].map((Id) => ({ Id, MessageBody: Id }));
    await clients.sqs.send(new SendMessageBatchCommand({ QueueUrl, Entries: sent }));
    const receive = new ReceiveMessageCommand({ QueueUrl, MaxNumberOfMessages: 2 });
    const { Messages = [] } = await clients.sqs.send(receive);
    const Entries = Messages.map(({ Body, ReceiptHandle }) => ({
      Id: Body,
      ReceiptHandle,
      VisibilityTimeout: 0,
    }));
    aws.faults.add({ fault: { kind: "fail-entries", entries: ({ id }) => id === "1" } });
    const answer = await clients.sqs.send(
      new ChangeMessageVisibilityBatchCommand({ QueueUrl, Entries }),
    );
    expect(answer).toMatchObject({ Successful: [{ Id: "0" }], Failed: [{ Id: "1" }] });
    expect(aws.messaging.inspect(queue)).toMatchObject({ ready: 1, inflight: 1 });
  });

  test("processes the other entries: BatchExecuteStatement, each answer at its place", async () => {
    await clients.dynamodb.send(put("one", "two", "three"));
    aws.faults.add({ fault: { kind: "fail-statements", statements: ({ index }) => index === 1 } });
    const Statements = ["one", "two", "three"].map(statement);
    const command = new BatchExecuteStatementCommand({ Statements });
    const { Responses = [] } = await clients.dynamodb.send(command);
    expect(Responses.map((one) => one.Error?.Code)).toEqual([
      undefined,
      "ThrottlingError",
      undefined,
    ]);
  });
});

describe("as strict as AWS:", () => {
  test("of two transactions at once the later one is cancelled, for the item they share", async () => {
    const calls = listen();
    const others = createClients(aws.gateway.endpointFor("other"), 1);
    onTestFinished(others.destroy);
    // Repeated, because on a busy machine the transactions do not always overlap.
    let refused: { readonly CancellationReasons?: unknown }[] = [];
    for (let burst = 0; burst < 50 && refused.length === 0; burst += 1) {
      calls.length = 0;
      const results = await Promise.allSettled(
        Array.from({ length: 20 }, (_, index) =>
          (index % 2 ? others : clients).dynamodb.send(put(`own-${index}`, "shared")),
        ),
      );
      refused = results.flatMap((one) => (one.status === "rejected" ? [one.reason] : []));
    }
    expect(refused.length).toBeGreaterThan(0);
    expect(refused.length).toBeLessThan(20);
    for (const error of refused) {
      expect(error.CancellationReasons).toMatchObject([
        { Code: "None" },
        { Code: "TransactionConflict" },
      ]);
    }
    expect(calls.filter(({ phase }) => phase === "response")).toHaveLength(20);
    await clients.dynamodb.send(put("shared"));
  });

  const repeat = (count: number, text: string, separator: string) =>
    Array.from({ length: count }, (_, index) => text.replace("$", `a${index}`)).join(separator);

  test.each<[string, object, string | undefined]>([
    ["300 operators", { ConditionExpression: `NOT ${repeat(150, "$ = :v", " OR ")}` }, undefined],
    ["301 operators", { ConditionExpression: repeat(151, "$ <> :v", " AND ") }, "count: 301"],
    ["300 additions", { UpdateExpression: `SET ${repeat(300, "$=:v+:v", ",")}` }, undefined],
    [
      "301 additions and functions",
      { UpdateExpression: `SET b=if_not_exists(c,:v),${repeat(300, "$=:v+:v", ",")}` },
      "count: 301",
    ],
    [
      "100 operands of IN",
      { ConditionExpression: `NOT a IN (${repeat(100, ":v", ",")})` },
      undefined,
    ],
    ["101 operands of IN", { ConditionExpression: `NOT a IN (${repeat(101, ":v", ",")})` }, "IN"],
    ["an empty map of names", { ExpressionAttributeNames: {} }, "must not be empty"],
    [
      "a new value for its key",
      { UpdateExpression: "SET #set = :v", ExpressionAttributeNames: { "#set": "id" } },
      "Cannot update attribute id",
    ],
    ["one path twice", { UpdateExpression: "SET a = :v ADD a :v" }, "overlap"],
    ["a path inside another", { UpdateExpression: "SET a[0].b = :v REMOVE a[0]" }, "overlap"],
    [
      "paths that it only reads twice",
      { UpdateExpression: "SET b = if_not_exists(c, :v), d = if_not_exists(c, id) REMOVE bb" },
      undefined,
    ],
  ])("DynamoDB's answer to an update with %s", async (id, parameters, error) => {
    const Update = {
      TableName: "Orders",
      Key: { id: { S: id } },
      UpdateExpression: "SET z = :v",
      ExpressionAttributeValues: { ":v": { N: "1" } },
      ...parameters,
    };
    const answer = clients.dynamodb.send(
      new TransactWriteItemsCommand({ TransactItems: [{ Update }] }),
    );
    if (error) await expect(answer).rejects.toThrow(error);
    else await expect(answer).resolves.toBeDefined();
  });

  test("SNS accepts 𠮷 in a body, and refuses a whole request for it in an attribute", async () => {
    await clients.sns.send(publish({ Message: "𠮷", filter: "吉" }));
    const mixed = publish({ Message: "fine", filter: "a" }, { Message: "b", filter: "𠮷" });
    await expect(clients.sns.send(mixed)).rejects.toMatchObject({
      name: "InvalidParameterException",
      message: expect.stringMatching(/^Invalid parameter: /),
      $metadata: { httpStatusCode: 400 },
    });
  });
});

test("PartiQL is documented with a clause for each path, and dynoxide gets one with commas", () => {
  expect(toCommaClauses(statement("1").Statement)).toBe(
    `UPDATE "Orders" SET a=?, "b"=' SET c' REMOVE d, e WHERE id=?`,
  );
  expect(toCommaClauses(`SELECT * FROM "Orders" WHERE id=' SET ' AND a=?`)).toBe(
    `SELECT * FROM "Orders" WHERE id=' SET ' AND a=?`,
  );
});

test("for a deploy's resources, a queue's URL works only from its own region", async () => {
  const { address } = aws.messaging;
  const engines = { dynamodb: aws.dynamodb.url, sqs: address, sns: address };
  const gateway = await startGateway({ engines, hasRegions: true });
  onTestFinished(() => gateway.stop());
  const QueueUrl = "https://sqs.ap-northeast-1.amazonaws.com/000000000000/todoke-events";
  const askFrom = (region: string) => {
    const sqs = new SQSClient({ ...clientConfig(gateway.endpointFor("user")), region });
    return sqs.send(new GetQueueAttributesCommand({ QueueUrl })).finally(() => sqs.destroy());
  };
  await askFrom("ap-northeast-1");
  await expect(askFrom("us-east-1")).rejects.toMatchObject({ name: "QueueDoesNotExist" });
});
