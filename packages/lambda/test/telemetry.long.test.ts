import { join } from "node:path";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { flags } from "@todoke/core/ops/kinds";
import { getOpsRow, putOpsItem, toOpsKey } from "@todoke/core/ops/store";
import { toOpsTable } from "@todoke/core/ops/table";
import { createDefinitionsReporter } from "@todoke/core/telemetry/definitions";
import { probeEvent } from "@todoke/core/telemetry/probe";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { pass } from "@todoke/local/faults/gateway";
import { buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { createWorker } from "@todoke/local/lambda/lambda";
import { noCache } from "@todoke/operations/base/cache";
import { readFigures } from "@todoke/operations/health/metrics";
import { readTypeFigures } from "@todoke/operations/stats/by-type";
import { app, giftsApp } from "@todoke/testing/app/app";
import { cachedBundler } from "@todoke/testing/app/bundles";
import { buildMessage, buildOrder } from "@todoke/testing/domain";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterAll, expect, onTestFinished, test } from "vitest";

// The bundled consumer in a process of its own. Nothing invokes it after a test's last event, so
// what it has not saved by then stays unsaved, as on Lambda.

const world = useWorld(() => startWorld());
const directory = await createScratchDirectory();
afterAll(directory.remove);
const bundles = await cachedBundler(
  { consumer: app.consumer, gifts: giftsApp.consumer },
  join(directory.path, "out"),
);

let days = 0;

async function startConsumer(variables: Record<string, string> = {}, name = "consumer") {
  // Each consumer counts on a day of its own.
  days += 1;
  const ahead = days * 86_400_000;
  const log: string[] = [];
  const worker = createWorker({
    name: "consumer",
    bundle: bundles[name]?.file ?? "",
    handler: name === "gifts" ? giftsApp.consumer.export : undefined,
    environment: {
      ...buildHandlerEnvironment(world.messaging, world.gateway.endpointFor("consumer")),
      SST_RESOURCE_Orders: JSON.stringify({ name: "Orders" }),
      ...variables,
    },
    timeoutMilliseconds: 30_000,
    aheadMilliseconds: () => ahead,
    onLog: (line) => log.push(line),
  });
  onTestFinished(() => worker.stop());
  await worker.start();
  return {
    log,
    async process(...bodies: readonly (string | object)[]) {
      const outcome = await worker.invoke({ Records: bodies.map((body) => buildMessage(body)) });
      expect(outcome).toMatchObject({ value: { batchItemFailures: [] } });
    },
    probe: (types: string[]) => worker.invoke(probeEvent({ types }, false)),
    async types() {
      const clock = () => Date.now() + ahead;
      const context = wirePublishing({ ...world.host, dynamodb: world.direct, clock });
      const { items } = await readTypeFigures(
        { range: "hour" },
        { name: "test", role: "viewer" },
        noCache,
        context,
      );
      // Without the quiet types of earlier tests.
      return items.filter(({ recorded }) => recorded > 0);
    },
    figures: () =>
      readFigures("minute", Date.now() + ahead - 600_000, Date.now() + ahead, {
        ...world.host,
        dynamodb: world.direct,
      }),
  };
}

test("eight single events show as eight, and a duplicate as one", async () => {
  const consumer = await startConsumer();
  for (let index = 0; index < 8; index++) await consumer.process(buildOrder(`single-${index}`));
  await consumer.process(buildOrder("single-0"));
  expect(await consumer.figures()).toMatchObject({
    total: { recorded: 8, sent_consumer: 8, duplicates: 1 },
    latency: { count: 8 },
  });
});

test("an event makes three calls, and the mark saves its counts", async () => {
  const consumer = await startConsumer();
  await consumer.process(buildOrder("warm"));
  const calls: string[] = [];
  const stop = world.gateway.onCall(({ phase, operation }) => {
    if (phase === "request") calls.push(operation);
    return pass;
  });
  onTestFinished(stop);
  await consumer.process(buildOrder("counted"));
  expect(calls).toEqual(["TransactWriteItems", "PublishBatch", "BatchExecuteStatement"]);
  expect((await consumer.figures()).total).toMatchObject({ recorded: 2, sent_consumer: 2 });
});

test("an event that was published but not marked is counted once", async () => {
  const consumer = await startConsumer();
  const fault = world.faults.add({ operation: "BatchExecuteStatement", fault: { kind: "refuse" } });
  await consumer.process(buildOrder("unmarked"));
  fault.remove();
  expect((await consumer.figures()).total).toMatchObject({ recorded: 1, left_pending: 1 });
  expect(await consumer.types()).toMatchObject([{ event_type: "order.placed", recorded: 1 }]);
});

test("a batch that publishes nothing saves the figures of all its types with one call", async () => {
  const consumer = await startConsumer({}, "gifts");
  const planned = (id: string) => ({ type: "season.planned", data: { id } });
  const opened = (id: string) => ({ type: "season.opened", data: { id } });
  await consumer.process(planned("spring"), opened("spring"));
  await consumer.process(opened("summer"), planned("spring"));
  const calls: string[] = [];
  const stop = world.gateway.onCall(({ phase, operation }) => {
    if (phase === "request") calls.push(operation);
    return pass;
  });
  onTestFinished(stop);
  await consumer.process(opened("autumn"), opened("winter"));
  expect(calls).toEqual(["TransactWriteItems", "PutItem"]);
  await consumer.process(planned("summer"));
  expect(await consumer.types()).toMatchObject([
    { event_type: "season.opened", recorded: 4, duplicates: 0 },
    { event_type: "season.planned", recorded: 2, duplicates: 1 },
  ]);
});

test.each(["WARN", "ERROR", "FATAL"])("metrics arrive at Lambda's log level %s", async (level) => {
  const consumer = await startConsumer({ AWS_LAMBDA_LOG_LEVEL: level });
  await consumer.process(buildOrder(`quiet-${level}`));
  await expect
    .poll(() => consumer.log.map((line) => JSON.parse(line)))
    .toMatchObject([{ _aws: { CloudWatchMetrics: [{ Namespace: "Todoke" }] }, Recorded: 1 }]);
});

const ops = () => toOpsTable(world.direct, world.host.tables.Ops);
const storedTypes = async () => (await getOpsRow(flags.definitions, ops()))?.types;

test("the first batch replaces the stored definitions, and an unchanged one keeps its time", async () => {
  const since = "2020-01-01T00:00:00.000Z";
  const kept = { type: "season.planned", aliases: [], has_notification: true, since };
  // As version 0.6 stores them.
  const columns = { deployed_at: since, types: [kept, { ...kept, type: "removed" }] };
  await putOpsItem({ ...toOpsKey(flags.definitions), ...toItem(columns, "Ops") }, ops());
  const consumer = await startConsumer({}, "gifts");
  await consumer.process({ type: "season.opened", data: { id: "defined" } });
  const types = await storedTypes();
  expect(types?.filter((one) => one.since === since)).toEqual([kept]);
  expect(types?.map(({ type }) => type)).toContain("season.opened");
  const { reported_at } = Object(await getOpsRow(flags.definitions, ops()));
  expect(reported_at).toBe(types?.find(({ type }) => type === "season.opened")?.since);
});

test("the definitions of old code that has reported late are replaced after a minute", async () => {
  let time = Date.now();
  const table = { ...toOpsTable(world.direct, world.host.tables.Ops), clock: () => time };
  function processWith(type: string) {
    const report = createDefinitionsReporter(table, [
      { type, aliases: [], has_notification: true },
    ]);
    return () => report(() => 30_000).then(storedTypes);
  }
  const batchOfNewCode = processWith("new");
  await batchOfNewCode();
  await processWith("old")();
  time += 59_000;
  expect(await batchOfNewCode()).toMatchObject([{ type: "old" }]);
  time += 1_000;
  expect(await batchOfNewCode()).toMatchObject([{ type: "new" }]);
});

test("a probe stores the definitions too, and a consumer on a shared topic removes them", async () => {
  await (await startConsumer()).probe([]);
  expect((await storedTypes())?.map(({ type }) => type)).toContain("order.placed");
  await (await startConsumer({ TODOKE_TOPIC_USE: "shared" })).process(buildOrder("shared"));
  expect(await storedTypes()).toBeUndefined();
});

test("a batch succeeds if the definitions cannot be stored", async () => {
  const fault = world.faults.add({ operation: "UpdateItem", fault: { kind: "refuse" } });
  onTestFinished(() => fault.remove());
  await (await startConsumer()).process(buildOrder("without-ops"));
});

test("a probe learns which types are not left to a wildcard", async () => {
  const consumer = await startConsumer({}, "gifts");
  expect(await consumer.probe(["season.opened", "ping", "line.follow"])).toMatchObject({
    value: { handledTypes: ["season.opened", "ping"] },
  });
});
