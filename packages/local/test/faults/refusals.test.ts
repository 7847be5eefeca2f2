import { DynamoDB, type QueryCommandInput } from "@aws-sdk/client-dynamodb";
import { DynamoDBDocument } from "@aws-sdk/lib-dynamodb";
import { useWorld } from "@todoke/testing/use-world";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clientConfig } from "../../src/base/clients.ts";
import { startAws } from "../../src/engines/aws.ts";
import { createTables } from "../../src/engines/tables.ts";

const aws = useWorld(() => startAws({ fifo: false, visibilitySeconds: 30, maxReceives: 5 }));
let client: DynamoDB;
let documents: DynamoDBDocument;
beforeAll(async () => {
  client = new DynamoDB(clientConfig(aws.gateway.endpointFor("tester"), 1));
  documents = DynamoDBDocument.from(client);
  await createTables(client, {
    Books: {
      fields: { id: "string", shelf: "string", title: "string", hash: "binary", yen: "number" },
      primaryIndex: { hashKey: "id" },
      globalIndexes: {
        byTitle: { hashKey: "shelf", rangeKey: "title" },
        byHash: { hashKey: "hash" },
        byPrice: { hashKey: "shelf", rangeKey: "yen" },
      },
    },
    Loans: {
      fields: { id: "string", member: "string" },
      primaryIndex: { hashKey: "id" },
      globalIndexes: { byMember: { hashKey: "member", rangeKey: "id" } },
    },
  });
});
afterAll(() => client.destroy());

const TableName = "Books";
const ACCEPTED = /^accepted$/;
const answerTo = (call: Promise<unknown>) =>
  call.then(
    () => "accepted",
    (error: Error) => `${error.name}: ${error.message}`,
  );

describe("a condition after a true OR", () => {
  test.each<[string, Record<string, unknown>, RegExp]>([
    ["a <= :v", { ":v": null }, /function: <=, operand type: NULL$/],
    [":v>a", { ":v": true }, /function: >, operand type: BOOL$/],
    ["NOT (a.b[0]\n<\t:v)", { ":v": [1] }, /function: <, operand type: L$/],
    ["a >= :v", { ":v": new Set(["a"]) }, /function: >=, operand type: SS$/],
    ["a BETWEEN :v AND :n", { ":v": false, ":n": 1 }, /function: BETWEEN, operand type: BOOL$/],
    ["(a between size(b) and :v)", { ":v": null }, /function: BETWEEN, operand type: NULL$/],
    ["a = :v OR b = :w", { ":v": 1 }, /not defined; attribute value: :w$/],
    ["a.#b = :v", { ":v": 1 }, /not defined; attribute name: #b$/],
    ["_version = :v", { ":v": 1 }, /Syntax error; token: "_", near: "_version"$/],
    ["a <> :v OR :v<>b OR a = :v OR a IN (:v, b)", { ":v": null }, ACCEPTED],
    ["a = :v AND size(b) < :n AND :v = c", { ":v": true, ":n": 1 }, ACCEPTED],
    ["a BETWEEN :n AND :n AND :v = b", { ":v": null, ":n": 1 }, ACCEPTED],
    ["contains(a, :v) and b > c and d < :s", { ":v": true, ":s": "" }, ACCEPTED],
    ["a < :v1 AND b = :v", { ":v": null, ":v1": new Uint8Array([1]) }, ACCEPTED],
    ["a_b.c_ = :_x AND #_a < :0", { ":_x": null, ":0": 1 }, ACCEPTED],
  ])("%j with %j", async (condition, ExpressionAttributeValues, expected) => {
    const expression = `attribute_not_exists(id) OR ${condition}`;
    const shared = {
      TableName,
      ExpressionAttributeValues,
      ...(condition.includes("#_a") && { ExpressionAttributeNames: { "#_a": "_a" } }),
    };
    const Delete = { ...shared, Key: { id: "none" }, ConditionExpression: expression };
    const answers = [
      await answerTo(documents.delete(Delete)),
      await answerTo(documents.transactWrite({ TransactItems: [{ Delete }] })),
      await answerTo(documents.scan({ ...shared, FilterExpression: expression })),
    ];
    for (const answer of answers) {
      expect(answer).toMatch(expected);
      expect(answer).toMatch(
        /^accepted|^ValidationException: Invalid (Condition|Filter)Expression/,
      );
    }
  });
});

test("an update and a projection cannot begin a name with an underscore", async () => {
  const row = { TableName, Key: { id: "none" } };
  expect([
    await answerTo(documents.update({ ...row, UpdateExpression: "REMOVE _a" })),
    await answerTo(documents.get({ ...row, ProjectionExpression: "id,_a" })),
  ]).toEqual([
    'ValidationException: Invalid UpdateExpression: Syntax error; token: "_", near: "_a"',
    'ValidationException: Invalid ProjectionExpression: Syntax error; token: "_", near: "_a"',
  ]);
});

describe("the key of a global index", () => {
  const long = "x".repeat(1_025);

  test.each<[string, object, RegExp]>([
    ["both at their limits", { shelf: "x".repeat(2_048), title: "x".repeat(1_024) }, ACCEPTED],
    [
      "a long partition key",
      { shelf: "x".repeat(2_049), title: "a" },
      /^ValidationException: .* Key shelf Actual Size: 2049 bytes Max Size: 2048 bytes IndexName: byTitle$/,
    ],
    ["342 characters of 3 bytes", { shelf: "a", title: "あ".repeat(342) }, /title .* 1026 bytes/],
    ["a binary key at its limit", { hash: new Uint8Array(2_048) }, ACCEPTED],
    ["a long binary key", { hash: new Uint8Array(2_049) }, /hash Actual Size: 2049 bytes/],
    ["a long value that is no key", { shelf: "a", title: "a", text: long }, ACCEPTED],
    ["a row that is not in the index", { title: long }, ACCEPTED],
  ])("a Put with %s", async (id, attributes, expected) => {
    const Item = { id, ...attributes };
    expect(await answerTo(documents.put({ TableName, Item }))).toMatch(expected);
    const RequestItems = { Books: [{ PutRequest: { Item } }] };
    expect(await answerTo(documents.batchWrite({ RequestItems }))).toMatch(expected);
    const stored = await documents.get({ TableName, Key: { id } });
    expect(stored.Item !== undefined).toBe(expected === ACCEPTED);
  });

  const TOO_LONG = /^ValidationException: .* Key title Actual Size: 1025 bytes Max Size: 1024 /;
  test.each<[string, object, RegExp]>([
    ["SET title = :v", { shelf: "a" }, TOO_LONG],
    ["set shelf=:v,#t=:v", {}, TOO_LONG],
    ["SET title = if_not_exists(#t, :v)", { shelf: "a" }, TOO_LONG],
    ["SET title = if_not_exists(#t, :v)", { shelf: "a", title: "a" }, ACCEPTED],
    ["SET title = :v", {}, ACCEPTED],
    ["SET title = :v REMOVE shelf", { shelf: "a" }, ACCEPTED],
    [
      "SET subtitle = :v, cover.title = :v, cover.x.#t = :v",
      { shelf: "a", cover: { x: {} } },
      ACCEPTED,
    ],
  ])("the update %j of the row %j", async (UpdateExpression, stored, expected) => {
    const Key = { id: "updated" };
    await documents.put({ TableName, Item: { ...Key, ...stored } });
    const update = documents.update({
      TableName,
      Key,
      UpdateExpression,
      ExpressionAttributeValues: { ":v": long },
      ...(UpdateExpression.includes("#t") && { ExpressionAttributeNames: { "#t": "title" } }),
    });
    expect(await answerTo(update)).toMatch(expected);
  });

  test("a transaction is cancelled, with a reason for each write at fault", async () => {
    const transaction = documents.transactWrite({
      TransactItems: [
        { Delete: { TableName, Key: { id: "none" } } },
        { Put: { TableName, Item: { id: "refused", shelf: "a", title: long } } },
        { Put: { TableName, Item: { id: "valid", text: long } } },
        {
          // The table's partition key is the index's sort key.
          Update: {
            TableName: "Loans",
            Key: { id: long },
            UpdateExpression: "SET #m = :m",
            ExpressionAttributeNames: { "#m": "member" },
            ExpressionAttributeValues: { ":m": "a" },
          },
        },
      ],
    });
    await expect(transaction).rejects.toMatchObject({
      name: "TransactionCanceledException",
      CancellationReasons: [
        { Code: "None" },
        { Code: "ValidationError", Message: expect.stringContaining("IndexName: byTitle") },
        { Code: "None" },
        { Code: "ValidationError", Message: expect.stringContaining("IndexName: byMember") },
      ],
    });
    expect((await documents.get({ TableName, Key: { id: "valid" } })).Item).toBeUndefined();
  });
});

describe("the start key of a query", () => {
  const OUTSIDE = /^ValidationException: The provided starting key does not match the range key/;
  const query = (input: Omit<QueryCommandInput, "TableName">) =>
    answerTo(client.query({ TableName, ...input }));

  test.each<[string, string, RegExp]>([
    ["title BETWEEN :c AND :f", "b", OUTSIDE],
    ["(title between :c and :f)", "g", OUTSIDE],
    ["title BETWEEN :c AND :f", "c", ACCEPTED],
    ["title BETWEEN :c AND :f", "f", ACCEPTED],
    ["title > :c", "c", OUTSIDE],
    ["title<:c", "c", OUTSIDE],
    ["title >= :c", "c", ACCEPTED],
    ["begins_with(title, :c)", "ac", OUTSIDE],
    ["begins_with(title, :c)", "ca", ACCEPTED],
    // JavaScript sorts these two the other way round.
    ["title > :wide", "𠮷", ACCEPTED],
  ])("%j from %j", async (condition, title, expected) => {
    const bounds = Object.entries({ ":c": { S: "c" }, ":f": { S: "f" }, ":wide": { S: "～" } });
    const answer = await query({
      IndexName: "byTitle",
      KeyConditionExpression: `#s = :s AND ${condition}`,
      ExpressionAttributeNames: { "#s": "shelf" },
      ExpressionAttributeValues: {
        ":s": { S: "a" },
        ...Object.fromEntries(bounds.filter(([name]) => condition.includes(name))),
      },
      ExclusiveStartKey: { id: { S: "1" }, shelf: { S: "a" }, title: { S: title } },
    });
    expect(answer).toMatch(expected);
  });

  test.each([
    ["a", "9", "10", ACCEPTED],
    ["a", "10", "9", OUTSIDE],
    ["a", "9007199254740992", "9007199254740993", ACCEPTED],
    ["b", "9", "10", /outside query boundaries/],
  ])("in the partition %s, above %s, from %s", async (shelf, bound, yen, expected) => {
    const answer = await query({
      IndexName: "byPrice",
      KeyConditionExpression: "shelf = :s AND yen > :n",
      ExpressionAttributeValues: { ":s": { S: "a" }, ":n": { N: bound } },
      ExclusiveStartKey: { id: { S: "1" }, shelf: { S: shelf }, yen: { N: yen } },
    });
    expect(answer).toMatch(expected);
  });
});
