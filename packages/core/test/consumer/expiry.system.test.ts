import { hash } from "node:crypto";
import { join } from "node:path";
import { DynamoDBDocumentClient, ScanCommand } from "@aws-sdk/lib-dynamodb";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { createDirectRows } from "@todoke/testing/world";
import { expect, onTestFinished, test } from "vitest";
import { sentRow } from "../sweeper/rows.ts";

const DAY_SECONDS = 86_400;

test("events that are sent again after 35 and 400 days change nothing and publish nothing", async () => {
  const { system, stop } = await startWhole({
    app: {
      ...app,
      consumer: { module: join(import.meta.dirname, "expiring-app.ts") },
      tables: { Rows: { fields: { id: "string" }, primaryIndex: { hashKey: "id" } } },
      retentionDays: 10,
    },
  });
  onTestFinished(stop);
  const { clients, clock, gateway, messaging } = system;
  const rows = createDirectRows(clients.dynamodb);
  const scan = async (TableName: string) =>
    (await DynamoDBDocumentClient.from(clients.dynamodb).send(new ScanCommand({ TableName })))
      .Items ?? [];
  const send = async (id: string, yen: number, type = "price.set") => {
    const { promise, resolve } = Promise.withResolvers<string>();
    system.onOutcome(({ outcome }) => resolve(outcome));
    await sendMessages(clients.sqs, messaging.events.url, [
      toMessage(JSON.stringify({ type, data: { id, yen } })),
    ]);
    return promise;
  };

  // As version 0.1 stored it: with a TTL and without a receipt.
  await rows.putInbox({
    ...sentRow("old"),
    event_type: "price.set",
    fingerprint: hash("sha256", '{"id":"old","yen":300}'),
    recorded_at: new Date(clock.now()).toISOString(),
    ttl: Math.floor(clock.now() / 1_000) + 30 * DAY_SECONDS,
  });
  expect(await send("kept", 100, "price.kept")).toBe("sent");
  expect(await send("first", 500)).toBe("sent");
  expect(await send("second", 700)).toBe("sent");
  const { sent_at, ttl } = (await rows.inbox("first")) ?? {};
  expect(ttl).toBe(Math.floor(Date.parse(String(sent_at)) / 1_000) + 10 * DAY_SECONDS);
  const businessRows = await scan("Rows");
  expect(businessRows).toHaveLength(5);
  expect(await rows.get("Rows", { id: "price" })).toMatchObject({ yen: 700 });

  for (const days of [35, 365]) {
    clock.advance(days * DAY_SECONDS * 1_000);
    await system.expire();
    expect(await send("old", 300)).toBe("skipped");
    expect(await send("first", 500)).toBe("skipped");
    expect(await send("kept", 100, "price.kept")).toBe("skipped");
    expect(await send("old", 301)).toBe("dead-lettered");
    expect(await scan("Rows")).toEqual(businessRows);
    expect(gateway.counts().PublishBatch).toBe(3);
    const withNotification = (await scan("ProcessedEvents")).filter((row) => row.notification);
    expect(withNotification).toMatchObject([{ event_id: "kept" }]);
  }
});
