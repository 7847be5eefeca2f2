import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { receiptOf } from "@todoke/core/inbox/receipt";
import { expect, test } from "vitest";
import { findMissing } from "./missing.ts";

/** Answers from these tables. Each was created after the one before it. */
function clientOf(tables: Record<string, Record<string, unknown>[]>) {
  const itemsOf = (name: string) => (tables[name] ?? []).map((row) => toItem(row, name));
  return Object.assign(new DynamoDBClient(), {
    send: async ({ input: { TableName = "" } }) => ({
      Table: {
        KeySchema: [{ AttributeName: "event_id" }],
        CreationDateTime: Object.keys(tables).indexOf(TableName),
      },
      Items: itemsOf(TableName),
      Responses: { Restored: itemsOf("Restored") },
    }),
  });
}

const row = (event_id: string, second: number) => ({
  event_id,
  event_type: "order.placed",
  status: "sent",
  recorded_at: `2026-05-20T00:00:0${second}.000Z`,
});

test("an event is missing if the restored inbox has neither its receipt nor its row", async () => {
  const [expired, early, noRoom, usual] = [
    row("expired", 1),
    row("early", 2),
    row("no-room", 3),
    row("usual", 4),
  ];
  const dynamodb = clientOf({
    Old: [usual, receiptOf(usual), noRoom, early, receiptOf(early), expired],
    Restored: [early, receiptOf(expired)],
  });
  expect(await findMissing(dynamodb, "Old", "Restored")).toEqual({
    ids: ["no-room", "usual"],
    markedCount: 0,
  });
});

test("a subscriber's notification is missing if the restored inbox shows less of its work", async () => {
  const states = {
    nothing: undefined,
    claimed: { claimed_until: 0 },
    started: { held_until: 1, sql_call: 1 },
    sql: { held_until: 0, sql_call: 1, sql_committed: true },
    rows: { held_until: 1, once_committed: true },
    done: { done_at: 7 },
  };
  const pairs = Object.entries(states).flatMap(([before, restored]) =>
    Object.entries(states).map(([after, old]) => ({ id: `${before} > ${after}`, restored, old })),
  );
  const toTable = (side: "old" | "restored") =>
    pairs.flatMap((pair) => (pair[side] ? { event_id: `mail/${pair.id}`, ...pair[side] } : []));
  const dynamodb = clientOf({ Old: toTable("old"), Restored: toTable("restored") });
  expect((await findMissing(dynamodb, "Old", "Restored")).ids).toEqual([
    ...["nothing > done", "claimed > done", "started > done", "sql > done", "rows > done"],
    ...["nothing > started", "nothing > sql", "nothing > rows"],
    ...["claimed > started", "claimed > sql", "claimed > rows"],
    ...["started > sql", "started > rows"],
  ]);
});
