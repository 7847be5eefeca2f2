import { randomUUID } from "node:crypto";
import { asObject } from "@todoke/core/base/object";
import { flags } from "@todoke/core/ops/kinds";
import { pass } from "@todoke/local/faults/gateway";
import { asRecords, type Call } from "@todoke/local/faults/wire";
import { buildComponentLink } from "@todoke/local/lambda/environment";
import { createWorker } from "@todoke/local/lambda/lambda";
import { startRelay } from "@todoke/testing/postgres/relay";
import { startPostgres } from "@todoke/testing/postgres/server";
import { bundleProcesses } from "../bundles.ts";
import type { Order } from "../contestants/bench-send-producer.ts";
import { startServices } from "../services.ts";
import {
  type BenchSettings,
  createCounterMessage,
  type ResultTable,
  timeBatch,
} from "./measure.ts";

const WAYS: Readonly<Record<string, Omit<Order, "events">>> = {
  "commit, then send": { sends: "after the commit", end: "commit" },
  "send with tx": { sends: "with tx", end: "commit" },
  "send with tx, rolled back": { sends: "with tx", end: "rollback" },
};

/** Counts the round trips of `send` with `tx` and of a `send` after the commit, on both sides of SQS. */
export async function* measureSendWithTx({
  folder,
}: Pick<BenchSettings, "folder">): AsyncIterable<ResultTable> {
  await using cleanup = new AsyncDisposableStack();
  const stopAtEnd = <T extends { stop(): Promise<void> | void }>(resource: T) =>
    cleanup.adopt(resource, () => resource.stop());
  const services = cleanup.use(await startServices());
  const postgres = stopAtEnd(await startPostgres());
  await postgres.query("create table entries (id text primary key)");
  const relay = stopAtEnd(await startRelay(postgres.url));
  const bundles = await bundleProcesses(["bench-send-producer", "bench-send-consumer"], folder);
  async function startWorker(name: string) {
    const environment = {
      ...services.environmentFor(name),
      ...buildComponentLink(services.messaging, {}),
      DATABASE_URL: relay.url,
    };
    const bundle = bundles.get(name) ?? "";
    const worker = stopAtEnd(
      createWorker({ name, bundle, environment, timeoutMilliseconds: 60_000 }),
    );
    await worker.start();
    return worker;
  }
  const producer = await startWorker("bench-send-producer");
  const consumer = await startWorker("bench-send-consumer");

  async function countRoundTrips(work: () => Promise<unknown>) {
    const calls: Call[] = [];
    const stop = services.gateway.onCall((call) => {
      if (call.phase === "request") calls.push(call);
      return pass;
    });
    relay.sent.length = 0;
    await work().finally(stop);
    return { sql: relay.sent.length, calls };
  }

  /** Measures one transaction of the producer, and then the consumer's batch with its events. */
  async function measure(order: Order) {
    const sent = await countRoundTrips(async () => {
      const outcome = await producer.invoke(order);
      if (outcome.kind !== "returned")
        throw new Error(`The producer has failed: ${JSON.stringify(outcome)}`);
    });
    const records = sent.calls
      .flatMap(({ parsed }) => asRecords(parsed.Entries))
      .map(({ MessageBody }) => ({
        ...createCounterMessage(randomUUID()),
        body: String(MessageBody),
      }));
    const received = await countRoundTrips(() => timeBatch(consumer, records));
    return {
      producerSql: sent.sql,
      producerAws: sent.calls.length,
      consumerSql: received.sql,
      consumerAws: received.calls.filter(({ parsed }) => parsed.TableName !== "Ops").length,
    };
  }

  const startedAt = performance.now();
  let commitWrites = 0;
  // Counts the writes with which the consumer notes in Ops that it has found a commit. See core's
  // telemetry/rollbacks.ts.
  services.gateway.onCall(({ phase, parsed }) => {
    // A batch with only rollbacks updates the same row, and adds its stamps.
    const isCommitWrite =
      asObject(asObject(parsed.Key).id).S === flags.rollbacks.id &&
      !(":stamps" in asObject(parsed.ExpressionAttributeValues));
    if (phase === "request" && isCommitWrite) commitWrites += 1;
    return pass;
  });
  // The first transaction also opens the connections.
  await measure({ sends: "with tx", end: "commit", events: 1 });
  for (const events of [1, 10]) {
    const figures = [];
    for (const [name, way] of Object.entries(WAYS))
      figures.push({ name, ...(await measure({ ...way, events })) });
    yield {
      title: `A transaction that sends ${events}`,
      headings: ["producer: SQL", "AWS", "consumer: SQL", "AWS"],
      figures,
    };
  }
  const seconds = Math.ceil((performance.now() - startedAt) / 1_000);
  yield {
    title: "The consumer notes that it finds commits",
    headings: ["writes to Ops", "in seconds"],
    figures: [{ name: "3 batches with a commit", writes: commitWrites, seconds }],
  };
}
