// Measures the sweeper function while many timers wait, and when they are all due at once.
import { join } from "node:path";
import { paginateScan } from "@aws-sdk/client-dynamodb";
import { ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import { isTimerKey, TIMER_PARTITIONS } from "@todoke/core/inbox/timer";
import { pass } from "@todoke/local/faults/gateway";
import type { System } from "@todoke/local/system/system";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { bundleProcesses } from "../bundles.ts";
import { tables } from "../things.ts";
import { Usage } from "./cold.ts";
import { startCountedSystem } from "./counting.ts";
import { type BenchSettings, median, type ResultTable } from "./measure.ts";

const TIMERS_PER_EVENT = 50;
const MAX_RUNS = 10;
const COLUMNS = ["runs", "calls", "milliseconds", "cpuMilliseconds", "peakMegabytes"] as const;

type Measured = Awaited<ReturnType<typeof measureTimerCount>>;

/** Each round measures some timers, and then ten times as many. */
export async function* measureTimers(settings: BenchSettings): AsyncIterable<ResultTable> {
  const [sweeper = ""] = (await bundleProcesses(["sweeper"], settings.folder)).values();
  const count = TIMERS_PER_EVENT * settings.batches;
  const pairs: { readonly few: Measured; readonly many: Measured }[] = [];
  for (let round = 0; round < settings.rounds; round++) {
    const few = await measureTimerCount(count, sweeper, settings);
    pairs.push({ few, many: await measureTimerCount(10 * count, sweeper, settings) });
  }
  type Pair = (typeof pairs)[number];
  /** Each figure is the median of the rounds. */
  const buildRow = <Column extends string>(
    name: string,
    columns: readonly Column[],
    read: (pair: Pair, column: Column) => number,
  ) => ({
    name,
    ...Object.fromEntries(
      columns.map((column) => [column, median(pairs.map((pair) => read(pair, column)))]),
    ),
  });
  yield {
    title: "due timers",
    headings: ["runs", "calls", "ms", "CPU ms", "peak MB"],
    figures: [
      buildRow(`${count} timers`, COLUMNS, ({ few }, column) => few.due[column]),
      buildRow(`${10 * count} timers`, COLUMNS, ({ many }, column) => many.due[column]),
      buildRow("ratio", COLUMNS, ({ few, many }, column) => many.due[column] / few.due[column]),
    ],
  };
  const idle = ["timerQueries", "calls", "cpuMilliseconds", "peakMegabytes"] as const;
  yield {
    title: "a run with no timer due",
    headings: ["calls for timers", "all calls", "CPU ms", "peak MB"],
    figures: [
      buildRow("no timers", idle, ({ few }, column) => few.empty[column]),
      buildRow(`${count} timers wait`, idle, ({ few }, column) => few.waiting[column]),
      buildRow(`${10 * count} timers wait`, idle, ({ many }, column) => many.waiting[column]),
    ],
  };
}

/**
 * Starts a new system, so that the peak of the sweeper's memory belongs to this count.
 *
 * @throws Error unless the queue has the event of each timer once, and all timers are deleted
 */
async function measureTimerCount(count: number, sweeperBundle: string, settings: BenchSettings) {
  await using cleanup = new AsyncDisposableStack();
  const system = await startCountedSystem("bench-timers-todoke", settings.folder, tables, {
    module: join(import.meta.dirname, "usage-probe.mjs"),
    environment: { CONTESTANT_BUNDLE: sweeperBundle },
  });
  cleanup.defer(system.stop);
  // The due events stay in the queue, so that the consumer does not share the cores with the sweeper.
  await system.messaging.withShortPolls(system.consumer.pause());
  const delay = { kind: "delay", milliseconds: settings.latencyMilliseconds } as const;
  system.faults.add({ caller: (name) => name === "sweeper", fault: delay });
  // A process's first runs, and the first run of an hour, make more calls. See costs.ts.
  system.moveClock((70 - new Date().getUTCMinutes()) * 60);
  for (let run = 0; run < 2; run++) await measureRun(system);
  const empty = await measureRun(system);

  const ids = Array.from({ length: count }, (_, index) => `hold-${index}`);
  const waitSeconds = 600;
  await setTimers(system, ids, new Date(system.clock.now() + waitSeconds * 1_000));
  const waiting = await measureRun(system);
  const stored = await countTimers(system);
  if (stored !== count) throw new Error(`${stored} of ${count} timers wait before they are due`);

  system.moveClock(waitSeconds);
  const due = { runs: 0, calls: 0, milliseconds: 0, cpuMilliseconds: 0, peakMegabytes: 0 };
  while ((await countTimers(system)) > 0) {
    if (++due.runs > MAX_RUNS) throw new Error(`Timers are left after ${MAX_RUNS} runs`);
    const run = await measureRun(system);
    due.calls += run.calls;
    due.milliseconds += run.milliseconds;
    due.cpuMilliseconds += run.cpuMilliseconds;
    due.peakMegabytes = run.peakMegabytes;
  }
  const queued = await receiveHoldIds(system);
  if (queued.toSorted().join() !== ids.toSorted().join())
    throw new Error(`The ${queued.length} events in the queue are not those of ${count} timers`);
  return { empty, waiting, due };
}

/** Runs the sweeper a minute later. The figures are for the whole run, with all its tasks. */
async function measureRun({ gateway, sweeper, moveClock }: System) {
  moveClock(limits.sweepIntervalSeconds);
  let [calls, timerQueries] = [0, 0];
  const stopCounting = gateway.onCall(({ caller, phase, parsed }) => {
    if (caller !== "sweeper" || phase !== "request") return pass;
    calls += 1;
    const values = JSON.stringify(parsed.ExpressionAttributeValues ?? {});
    if (TIMER_PARTITIONS.some((partition) => values.includes(`"${partition}"`))) timerQueries += 1;
    return pass;
  });
  const startedAt = performance.now();
  const outcome = await sweeper.run().finally(stopCounting);
  const milliseconds = Math.round(performance.now() - startedAt);
  if (outcome.kind !== "returned") throw new Error(`The sweeper ${outcome.kind}`);
  const usage = await sweeper.pool.invoke("usage");
  const { peakMemoryMegabytes } = Usage.parse(usage.kind === "returned" ? usage.value : usage);
  const cpuMilliseconds = Math.round(outcome.cpuMicroseconds / 1_000);
  const peakMegabytes = Math.round(peakMemoryMegabytes);
  return { calls, timerQueries, milliseconds, cpuMilliseconds, peakMegabytes };
}

async function setTimers({ consumer }: System, allIds: readonly string[], until: Date) {
  for (let start = 0; start < allIds.length; start += TIMERS_PER_EVENT) {
    const ids = allIds.slice(start, start + TIMERS_PER_EVENT);
    const record = createQueueRecord({ type: "holds.placed", data: { ids, until } });
    const outcome = await consumer.pool.invoke({ Records: [record] });
    if (outcome.kind !== "returned") throw new Error(`The consumer ${outcome.kind}`);
  }
}

/** Reads the table and not its index, so it also counts a timer that has only left the index. */
async function countTimers({ clients, names }: System): Promise<number> {
  const scan = { TableName: names.tables.ProcessedEvents, ProjectionExpression: "event_id" };
  const pages = await Array.fromAsync(
    paginateScan({ client: clients.dynamodb }, { ...scan, ConsistentRead: true }),
  );
  const items = pages.flatMap(({ Items = [] }) => Items);
  return items.filter(({ event_id }) => isTimerKey(event_id?.S ?? "")).length;
}

async function receiveHoldIds({ clients, messaging }: System): Promise<string[]> {
  const receive = { QueueUrl: messaging.events.url, MaxNumberOfMessages: 10, WaitTimeSeconds: 0 };
  const ids: string[] = [];
  for (;;) {
    const { Messages = [] } = await clients.sqs.send(new ReceiveMessageCommand(receive));
    if (Messages.length === 0) return ids;
    ids.push(...Messages.map(({ Body = "" }) => JSON.parse(Body).data.id));
  }
}
