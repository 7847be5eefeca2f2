import { join } from "node:path";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { app } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { startRelay } from "@todoke/testing/postgres/relay";
import { startPostgres } from "@todoke/testing/postgres/server";
import { expect, onTestFinished, test } from "vitest";
import { receiptsTable } from "../src/receipts.ts";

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
  let failures = 0;
  system.onOutcome(() => failures++);
  const bodies = ["i-1", "i-2"].map((invoiceId) =>
    JSON.stringify({ type: "invoice.paid", data: { invoiceId } }),
  );
  await sendMessages(system.clients.sqs, system.messaging.events.url, bodies.map(toMessage));
  await expect.poll(() => failures).toBe(2);
  expect(await overviewAfter11Seconds()).toMatchObject({ causes: [failing] });

  await postgres.query("drop table todoke_receipts");
  relay.isDown = false;
  expect(await overviewAfter11Seconds()).toMatchObject({
    causes: [{ ...failing, error: expect.stringContaining("todoke sql") }],
  });

  await postgres.query(receiptsTable);
  // The consumer is stalled by now, and the probe explains that.
  system.clock.advance(20_000);
  expect(await overviewAfter11Seconds()).toMatchObject({
    causes: [{ code: "awaiting_retry", severity: "info" }],
    pipeline: { consumer: { state: "stalled", waiting: 2 } },
  });
});
