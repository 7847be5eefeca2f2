import assert from "node:assert/strict";
import { type AppClient, tryConsumer, tryEvent, trySubscriber } from "todoke/test";
import { DynamoDBClient, GetItemCommand } from "@aws-sdk/client-dynamodb";
import { defineEvent } from "todoke";
import { Booking, reminderDue, reminderSet } from "./bookings.ts";
import { shapeOf } from "./shapes.ts";

// A timer is among the rows, and its payload goes to a second trial.

const set = await tryEvent(reminderSet, { bookingId: "B-1", revision: 1, remindAt: "2050-04-01T09:00:00+09:00" });
const timer = set.rows.find((row) => row.type === "reminder.due");
assert.equal(timer?.at, "2050-04-01T00:00:00.000Z");
const remind = (revision: number) => tryEvent(reminderDue, JSON.parse(String(timer?.json)), { rows: [Booking.put({ bookingId: "B-1", revision })] });
assert.partialDeepStrictEqual(JSON.parse((await remind(1)).notification?.body ?? "{}"), { booking_id: "B-1", revision: 1 });
assert.equal((await remind(2)).notification, null);

// The app's own client reads the rows of a trial.

const client = new DynamoDBClient();
const clients: AppClient[] = [client];
const options = {
  clients,
  tables: { Rows: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } },
  rows: [{ Put: { TableName: "Rows", Item: { pk: "price", yen: 500 } } }],
} as const;

const prices: unknown[] = [];
async function readPrice() {
  const { Item } = await client.send(new GetItemCommand({ TableName: "Rows", Key: { pk: { S: "price" } } }));
  prices.push(Item?.yen?.N);
}

const quoteAsked = defineEvent({ ...shapeOf("quote.asked"), load: readPrice, notify: () => ({ body: {} }) });
const trials = [
  () => tryEvent(quoteAsked, { id: "Q-1" }, options),
  () => tryConsumer({ events: [quoteAsked] }, [{ body: { type: "quote.asked", data: { id: "Q-1" } } }], options),
  () => trySubscriber({ on: readPrice }, { eventId: "Q-1", eventType: "quote.asked", body: {} }, options),
];
for (const trial of trials) {
  await trial();
  assert.deepEqual(new Set(prices.splice(0)), new Set(["500"]));
}
