import type { BatchGetItemCommand } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import { createCrashes } from "../consumer/crashes.ts";
import { batchGet, getItems, KeysUnread } from "./get-items.ts";

/** A table whose answers hold these numbers of items. Later answers are complete. */
function answering(...counts: number[]) {
  const requests: unknown[] = [];
  const pauses: number[] = [];
  const send = async ({ input }: BatchGetItemCommand) => {
    requests.push(input.RequestItems?.T);
    const Keys = [...(input.RequestItems?.T?.Keys ?? [])];
    const T = Keys.splice(0, counts.shift() ?? 100).map((key) => ({
      ...key,
      crashes: { N: "2" },
      receives: { N: "2" },
    }));
    return {
      ...(T.length > 0 && { Responses: { T } }),
      ...(Keys.length > 0 && { UnprocessedKeys: { T: { Keys } } }),
    };
  };
  const sleep = async (milliseconds: number) => void pauses.push(milliseconds);
  return { dynamodb: { send } as never, tableName: "T", sleep, random: () => 1, requests, pauses };
}
const timeLeft = () => 30_000;

test("unprocessed keys are read again, after a pause if none was read", async () => {
  const table = answering(1, 0, 1, 0);
  expect([...(await getItems(table, ["a", "b", "c"], timeLeft)).keys()]).toEqual(["a", "b", "c"]);
  expect(table.pauses).toEqual([50, 100]);
  await expect(getItems(answering(0, 0, 0), ["a"], timeLeft)).rejects.toThrow(KeysUnread);
});

test("a request is strongly consistent, and has at most 100 different keys", async () => {
  const table = answering();
  const keys = Array.from({ length: 101 }, (_, index) => ({ id: { N: String(index) } }));
  expect(await batchGet(table, [...keys, ...keys], { columns: ["id", "ttl"] })).toHaveLength(101);
  expect(table.requests[1]).toEqual({
    Keys: [{ id: { N: "100" } }],
    ConsistentRead: true,
    ProjectionExpression: "#id, #ttl",
    ExpressionAttributeNames: { "#id": "id", "#ttl": "ttl" },
  });
});

test("an unprocessed key does not restart the count of crashes", async () => {
  expect(
    await createCrashes({ ...answering(0), tables: { Ops: "T" }, clock: Date.now }).countCrashes(
      ["m"],
      timeLeft,
    ),
  ).toEqual(new Map([["m", 2]]));
});
