import { createHash } from "node:crypto";
import { DynamoDBClient, TransactWriteItemsCommand } from "@aws-sdk/client-dynamodb";
import { expect, test } from "vitest";
import type { Item } from "../dynamodb/attribute-value.ts";
import { type FailedMessage, storeFailures } from "./store.ts";

const COUNT = 5_000;

test("5,000 dead letters of one cause in a minute are spread over keys", async () => {
  // No local engine throttles, so the writes are counted instead of being sent.
  const written: Item[] = [];
  const send = async (command: object) => {
    const writes = command instanceof TransactWriteItemsCommand ? command.input.TransactItems : [];
    for (const { Put, Update } of writes ?? []) written.push(Put?.Item ?? Update?.Key ?? {});
    return {};
  };
  const table = {
    dynamodb: Object.assign(new DynamoDBClient(), { send }),
    tables: { TodokeDeadLetters: "TodokeDeadLetters", Ops: "Ops" },
    clock: () => 0,
    sleep: async () => {},
    random: () => createHash("sha256").update(`${written.length}`).digest().readUInt8() / 256,
  };
  // The worst case: each comes in a batch of its own.
  for (let index = 0; index < COUNT; index++) {
    const failure: FailedMessage = {
      id: `m-${index}`,
      sourceMessageId: `m-${index}`,
      at: (index * 60_000) / COUNT,
      kind: "dead_letter",
      reason: "schema_failed",
      receiveCount: 1,
      message: { body: "{}", messageAttributes: {} },
    };
    await storeFailures([failure], () => 60_000, table);
  }

  /** Writes per second to the busiest key. */
  function peakOf(...columns: readonly string[]): number {
    const keyed = written.filter((item) => columns.every((name) => name in item));
    expect(keyed.length).toBeGreaterThanOrEqual(COUNT);
    const byKey = Map.groupBy(keyed, (item) => columns.map((name) => item[name]?.S).join());
    return Math.max(...Array.from(byKey.values(), ({ length }) => length)) / 60;
  }
  // A partition takes 1,000 write units per second, and a counter's transaction costs two.
  expect(peakOf("pk")).toBeLessThan(100);
  expect(peakOf("time_shard")).toBeLessThan(12);
  expect(peakOf("group_shard")).toBeLessThan(12);
  // Transactions that write one item at the same moment cancel each other.
  expect(peakOf("pk", "sk")).toBeLessThan(12);
}, 60_000);
