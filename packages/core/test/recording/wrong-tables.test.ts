// DynamoDB's own errors name neither the table nor its key.
import { defineEvent, type Get, type WriteInput } from "@todoke/core";
import { processBatch } from "@todoke/core/consumer/process";
import { createRegistry } from "@todoke/core/definition/event";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { createJsonResponse } from "@todoke/local/faults/wire";
import { buildMessage } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";

const Seats = {
  fields: { hall: "string", seat: "string" },
  primaryIndex: { hashKey: "hall", rangeKey: "seat" },
} as const;
const Guests = { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } as const;
const world = useWorld(() => startWorld({ tables: { Inbox: subscriberInbox, Seats, Guests } }));
const tableKeys = { Seats: ["hall", "seat"] };
const secret = "Zebulon";
let count = 0;

async function inConsumer(definition: object) {
  const eventId = `e-${++count}`;
  const event = defineEvent({ type: "e", schema: z.any(), eventId: () => eventId, ...definition });
  const inbox = { ...world.host, tableName: "ProcessedEvents", tableKeys };
  const { events } = await processBatch(
    [buildMessage({ type: "e", data: { secret } })],
    () => 60_000,
    {
      ...world.processor,
      registry: createRegistry([event]),
      recorder: withSql(createRecorder(inbox), inbox),
      tableKeys,
    },
  );
  return events[0]?.outcome;
}

function inSubscriber(tableName: string, writes: readonly WriteInput[] = []) {
  const inbox = { ...world.host, tableName, tableKeys };
  return handleNotification(
    { eventId: `e-${++count}`, eventType: "e", subject: undefined, body: { secret } },
    (_, { once }) => once(writes),
    () => 10_000,
    { ...inbox, name: "mail", recorder: withSql(createRecorder(inbox), inbox) },
  );
}

test.each([
  ["does not exist", "Inbx", "Check that the subscriber's inbox Inbx exists"],
  ["has another key", "Seats", "inbox Seats exists, is linked, and has only the key event_id"],
])("an inbox that %s is named", async (_, inbox, text) => {
  expect(await inSubscriber(inbox)).toEqual({
    kind: "given-back",
    why: "unavailable",
    error: expect.stringContaining(text),
  });
});

test("a write to a table that does not exist names it", async () => {
  const writes = [{ Put: { TableName: "Saets", Item: { hall: secret } } }];
  const retried = { why: "unavailable", error: expect.stringContaining("Saets") };
  expect(await inConsumer({ write: () => writes })).toMatchObject(retried);
  expect(await inSubscriber("Inbox", writes)).toMatchObject(retried);
});

const guest = { Put: { TableName: "Guests", Item: { id: secret } } };
const wrongKey = { Delete: { TableName: "Seats", Key: { hal: secret, seat: "1" } } };

test.each<[string, WriteInput]>([
  ["(table Seats, whose key is hall and seat)", wrongKey],
  [
    "(table Seats, whose key is hall and seat)",
    { Put: { TableName: "Seats", Item: { hall: secret } } },
  ],
  ["(table Seats)", { Delete: { TableName: "Seats", Key: { hall: secret, seat: 1 } } }],
  ["(table Guests)", { Delete: { TableName: "Guests", Key: { pk: secret } } }],
])("a write with a wrong key names only its own table: %s", async (text, write) => {
  const named = expect.stringContaining(text);
  const outcomes = [
    await inConsumer({ write: () => [guest, write] }),
    await inSubscriber("Inbox", [guest, write]),
  ];
  expect(outcomes).toMatchObject([
    { reason: "write_refused", detail: named },
    { kind: "given-up", error: named },
  ]);
  expect(JSON.stringify(outcomes)).not.toContain(secret);
});

test("if DynamoDB refuses the whole request, each of the app's tables is named", async () => {
  const answer = createJsonResponse(400, { __type: "ValidationException", message: "Wrong key" });
  onTestFinished(
    world.gateway.onCall(({ phase, operation, body }) =>
      phase === "request" && operation === "TransactWriteItems" && body.includes('"hal"')
        ? { kind: "answer", answer }
        : { kind: "pass" },
    ),
  );
  expect(await inConsumer({ write: () => [guest, wrongKey] })).toMatchObject({
    reason: "write_refused",
    detail:
      "ValidationException: Wrong key (table Guests, or table Seats, whose key is hall and seat)",
  });
});

test.each([
  ["Saets", { why: "unavailable", error: expect.stringContaining("Check that Saets exists") }],
  [
    "Seats",
    {
      reason: "definition_failed",
      detail: expect.stringContaining("get() on Seats, whose key is hall and seat."),
    },
  ],
])("a get() that fails on %s names the table", async (table, expected) => {
  const load = (_: unknown, { get }: { get: Get }) => get(table, { hal: secret }, z.any());
  expect(await inConsumer({ load })).toMatchObject(expected);
});
