import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import * as z from "zod";
import { defineEvent } from "../index.ts";
import { tryEvent } from "./try-event.ts";
import { trySubscriber } from "./try-subscriber.ts";

const tables = {
  Books: {
    fields: { id: "string", shelf: "string", title: "string" },
    primaryIndex: { hashKey: "id" },
    globalIndexes: { byTitle: { hashKey: "shelf", rangeKey: "title" } },
  },
} as const;

const listed = defineEvent({
  type: "listed",
  schema: z.object({ id: z.string(), title: z.string(), at: z.int().nullable() }),
  eventId: ({ id }) => id,
  write: ({ id, title, at }) => [
    {
      Update: {
        TableName: "Books",
        Key: { id },
        UpdateExpression: "SET shelf = :shelf, title = :title",
        ConditionExpression: "attribute_not_exists(listedAt) OR listedAt <= :at",
        ExpressionAttributeValues: { ":shelf": "a", ":title": title, ":at": at },
      },
    },
  ],
});

test("a key of 1,024 bytes and a comparison with a number are recorded", async () => {
  const payload = { id: "1", title: "x".repeat(1_024), at: 1 };
  expect(await tryEvent(listed, payload, { tables })).toMatchObject({ outcome: "recorded" });
});

test.each([
  [{ at: null }, "operand type: NULL"],
  [{ title: "あ".repeat(342) }, "Index Key title Actual Size: 1026 bytes"],
])("an event is refused as DynamoDB would refuse its write: %#", async (change, detail) => {
  const trial = tryEvent(listed, { id: "1", title: "a", at: 1, ...change }, { tables });
  await expect(trial).rejects.toMatchObject({
    name: "EventRefused",
    detail: expect.stringContaining(detail),
    rows: [],
  });
});

test("the app's own client gets DynamoDB's errors", async () => {
  const client = new DynamoDB({});
  const errors: string[] = [];
  const note = ({ name, message }: Error) => errors.push(`${name}: ${message}`);
  const on = async () => {
    const Item = { id: { S: "1" }, shelf: { S: "x".repeat(2_049) }, title: { S: "a" } };
    await client.putItem({ TableName: "Books", Item }).catch(note);
    await client.scan({ TableName: "Undeclared", FilterExpression: "_a = b" }).catch(note);
  };
  const notification = { eventId: "1", eventType: "a", body: {} };
  await trySubscriber({ on }, notification, { clients: [client], tables });
  expect(errors).toEqual([
    "ValidationException: One or more parameter values were invalid: Size limit exceeded for Index Key shelf Actual Size: 2049 bytes Max Size: 2048 bytes IndexName: byTitle",
    'ValidationException: Invalid FilterExpression: Syntax error; token: "_", near: "_a"',
  ]);
});
