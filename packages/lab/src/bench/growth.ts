// Shows that work grows in line with the input: one message with some events, then one with ten times as many.
import { randomUUID } from "node:crypto";
import { pass } from "@todoke/local/faults/gateway";
import { createWorker, type Worker } from "@todoke/local/lambda/lambda";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { bundleProcesses } from "../bundles.ts";
import { type Services, startServices } from "../services.ts";
import { type BenchSettings, median, type ResultTable } from "./measure.ts";

const CONTESTANT = "bench-growth-todoke";

interface Workload {
  readonly name: string;
  /** A definition of the contestant. */
  readonly type: "added" | "counted" | "fetched";
  readonly fails?: (position: number, events: number) => boolean;
  readonly isOneRow?: true;
  readonly isFifo?: true;
  /** The events are in `Records`, where each can read all others. By default they are an array. */
  readonly isRecords?: true;
  /** The smaller message has at most so many events. */
  readonly maxEvents?: number;
}

const workloads: readonly Workload[] = [
  { name: "array: DynamoDB refuses each write", type: "added", fails: () => true },
  { name: "Records: each load fails once", type: "fetched", fails: () => true, isRecords: true },
  { name: "one row", type: "added", isOneRow: true },
  { name: "one row, with load", type: "counted", isOneRow: true },
  {
    name: "one row, FIFO, 1 in 10 refused",
    type: "added",
    fails: (position) => position % 10 === 5,
    isOneRow: true,
    isFifo: true,
  },
  {
    name: "FIFO array: 10 loads fail once",
    type: "fetched",
    fails: (position, events) => position % (events / 10) === 0,
    isFifo: true,
  },
  // Here the deliveries grow too, and each reads the whole message.
  {
    name: "FIFO array: 1 load in 15 fails once",
    type: "fetched",
    fails: (position) => position % 15 === 7,
    isFifo: true,
    maxEvents: 30,
  },
];

interface Cost {
  readonly cpuMilliseconds: number;
  readonly calls: number;
}

/** Measures the consumer's CPU time and calls until SQS could delete a message. */
export async function* measureGrowth({
  rounds,
  batches,
  folder,
}: BenchSettings): AsyncIterable<ResultTable> {
  const bundle = (await bundleProcesses([CONTESTANT], folder)).get(CONTESTANT) ?? "";
  const figures = [];
  for (const workload of workloads) {
    // A message holds at most 2,000 events.
    const events = Math.min(10 * batches, workload.maxEvents ?? 200);
    const pairs: (readonly [Cost, Cost])[] = [];
    for (let round = 0; round < rounds; round++)
      pairs.push(await measurePair(workload, events, bundle));
    const buildColumns = (key: keyof Cost) => ({
      [`${key}OfSmall`]: Math.round(median(pairs.map(([small]) => small[key]))),
      [`${key}OfLarge`]: Math.round(median(pairs.map(([, large]) => large[key]))),
      [`${key}Ratio`]: median(pairs.map(([small, large]) => large[key] / small[key])),
    });
    const { name } = workload;
    figures.push({ name, events, ...buildColumns("cpuMilliseconds"), ...buildColumns("calls") });
  }
  yield {
    title: "ten times the events",
    headings: ["events", "CPU ms", "with 10 times", "ratio", "calls", "with 10 times", "ratio"],
    figures,
  };
}

/** Each pair has a new process, because a process limits the retry rows that it writes in a minute. */
async function measurePair(workload: Workload, events: number, bundle: string) {
  await using cleanup = new AsyncDisposableStack();
  const services = cleanup.use(await startServices(workload.isFifo));
  const environment = {
    ...services.environmentFor(CONTESTANT),
    TODOKE_TABLE_KEYS: JSON.stringify({ Things: ["id"] }),
  };
  // Lambda's longest timeout, so that no delivery runs out of time.
  const worker = createWorker({
    name: CONTESTANT,
    bundle,
    environment,
    timeoutMilliseconds: 900_000,
  });
  cleanup.defer(() => worker.stop());
  await worker.start();
  const measure = (count: number) => measureCost(workload, count, worker, services);
  // Two runs to warm up. Otherwise the time of the JIT compiler would make the small message look
  // expensive.
  await measure(events);
  await measure(events);
  return [await measure(events), await measure(10 * events)] as const;
}

async function measureCost(
  workload: Workload,
  events: number,
  worker: Worker,
  { gateway }: Services,
): Promise<Cost> {
  const messageId = randomUUID();
  const body = buildBody(workload, events, messageId);
  let [calls, cpuMilliseconds] = [0, 0];
  const stopCounting = gateway.onCall(({ phase }) => {
    if (phase === "request") calls += 1;
    return pass;
  });
  // Each event fails at most once.
  for (let receiveCount = 1; receiveCount <= events + 1; receiveCount++) {
    const options = { messageId, receiveCount, ...(workload.isFifo && { groupId: "group" }) };
    const outcome = await worker.invoke({ Records: [createQueueRecord(body, options)] });
    if (outcome.kind !== "returned") throw new Error(`The consumer ${outcome.kind}`);
    cpuMilliseconds += outcome.cpuMicroseconds / 1_000;
    // The response names the message if SQS must deliver it again.
    if (JSON.stringify(outcome.value).includes(messageId)) continue;
    stopCounting();
    return { calls, cpuMilliseconds };
  }
  throw new Error(`${workload.name}: the message is still not finished`);
}

function buildBody({ type, fails, isOneRow, isRecords }: Workload, events: number, run: string) {
  const payloads = Array.from({ length: events }, (_, position) => ({
    id: `${run}-${position}`,
    row: isOneRow ? run : `${run}-${position}`,
    fails: fails?.(position, events) ?? false,
    name: `Customer ${position}`,
    email: `c${position}@example.com`,
  }));
  return isRecords
    ? { Records: payloads.map((payload) => ({ ...payload, eventSource: type })) }
    : payloads.map((data) => ({ type, data }));
}
