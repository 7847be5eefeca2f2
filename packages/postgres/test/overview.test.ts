import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { expect, onTestFinished, test } from "vitest";
import { app } from "../../local/test/app/app.ts";
import { startWhole } from "../../local/test/app/whole.ts";
import { receiptsTable } from "../src/receipts.ts";
import { startRelay } from "./relay.ts";
import { startPostgres } from "./server.ts";

test("the overview names an outage and a missing table, and sees the recovery before SQS retries", async () => {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  const relay = await startRelay(postgres.url);
  onTestFinished(() => relay.stop());
  const consumer = {
    module: join(import.meta.dirname, "overview-consumer.ts"),
    environment: { DATABASE_URL: relay.url },
  };
  // As on AWS, no message is retried while this test runs.
  const { system, web, stop } = await startWhole({
    app: { ...app, consumer },
    concurrency: 1,
    onProblem: () => undefined,
    redeliverySeconds: 200,
    sweepIntervalSeconds: 600,
  });
  onTestFinished(stop);
  const overviewAfter11Seconds = async () => {
    system.clock.advance(11_000);
    return (await fetch(`${web.url}/api/v1/overview`)).json();
  };
  const failing = { code: "not_recording", source: "postgres", event_types: ["invoice.paid"] };

  relay.isDown = true;
  const failed = new Promise((resolve) => system.onOutcome(resolve));
  const body = JSON.stringify({ type: "invoice.paid", data: { invoiceId: "i-1" } });
  await sendMessages(system.clients.sqs, system.messaging.events.url, [toMessage(body)]);
  await failed;
  expect(await overviewAfter11Seconds()).toMatchObject({ causes: [failing] });

  await postgres.query("drop table todoke_receipts");
  relay.isDown = false;
  expect(await overviewAfter11Seconds()).toMatchObject({
    causes: [{ ...failing, error: expect.stringContaining("todoke sql") }],
  });

  await postgres.query(receiptsTable);
  expect(await overviewAfter11Seconds()).toMatchObject({
    causes: [{ code: "awaiting_retry", severity: "info" }],
    event_queue: { in_flight: 1 },
  });
});
