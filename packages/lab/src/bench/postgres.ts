import { randomUUID } from "node:crypto";
import { parsePublishEntries } from "@todoke/local/faults/wire";
import { createWorker, type Worker } from "@todoke/local/lambda/lambda";
import { startRelay } from "@todoke/testing/postgres/relay";
import { startPostgres } from "@todoke/testing/postgres/server";
import { bundleProcesses } from "../bundles.ts";
import { startServices } from "../services.ts";
import {
  type BenchSettings,
  createCounterMessage,
  interleave,
  median,
  type ResultTable,
  timeBatch,
} from "./measure.ts";

const contestants = new Map([
  ["bench-postgres-todoke", "Todoke"],
  ["bench-postgres-pattern", "The pattern by hand"],
]);

interface Workload {
  readonly title: string;
  readonly batchSize: number;
  readonly consumers: number;
  /** How many different rows the events update. */
  readonly rows: number;
}

const single: Workload = { title: "batches of 1", batchSize: 1, consumers: 1, rows: 100 };
const workloads: readonly Workload[] = [
  single,
  { title: "batches of 10", batchSize: 10, consumers: 1, rows: 100 },
  { title: "4 consumers on 3 rows", batchSize: 10, consumers: 4, rows: 3 },
];

const TABLES = `
  create table inbox (id text primary key, sent boolean);
  create table entries (id text primary key);
  create table counters (id text primary key, total int);
  insert into counters select n::text, 0 from generate_series(0, 99) n`;

/** Measures events with two writes in Postgres. Every statement and AWS call gets the same delay. */
export async function* measurePostgresBatches(settings: BenchSettings): AsyncIterable<ResultTable> {
  const { rounds, batches, latencyMilliseconds, folder } = settings;
  await using cleanup = new AsyncDisposableStack();
  const stopAtEnd = <T extends { stop(): Promise<void> | void }>(resource: T) =>
    cleanup.adopt(resource, () => resource.stop());
  const services = cleanup.use(await startServices());
  const postgres = stopAtEnd(await startPostgres());
  await postgres.query(TABLES);
  const relay = stopAtEnd(await startRelay(postgres.url));
  let awsCalls = 0;
  let published = 0;
  services.gateway.onCall((call) => {
    const { phase, parsed, operation } = call;
    if (phase === "request")
      published += operation === "Publish" ? 1 : parsePublishEntries(call).length;
    if (phase === "request" && parsed.TableName !== "Ops") awsCalls += 1;
    return { kind: "pass" };
  });

  const teams = new Map<string, Worker[]>();
  for (const [name, bundle] of await bundleProcesses(contestants.keys(), folder)) {
    const environment = { ...services.environmentFor(name), DATABASE_URL: relay.url };
    const workers = Array.from({ length: 4 }, () =>
      stopAtEnd(createWorker({ name, bundle, environment, timeoutMilliseconds: 60_000 })),
    );
    for (const worker of workers) {
      await worker.start();
      await runRound([worker], single, 5 * batches);
    }
    teams.set(name, workers);
  }
  services.faults.add({ fault: { kind: "delay", milliseconds: latencyMilliseconds } });
  relay.delayMilliseconds = latencyMilliseconds;

  for (const workload of workloads) {
    const samples: { key: string; trips: number; milliseconds: number }[] = [];
    for (const [key, workers] of interleave([...teams], rounds)) {
      awsCalls = 0;
      relay.sent.length = 0;
      const milliseconds = await runRound(workers, workload, batches);
      samples.push({
        key,
        milliseconds,
        trips: (awsCalls + relay.sent.length) / batches / workload.consumers,
      });
    }
    yield {
      title: `${postgres.isReal ? "Postgres" : "PGlite (install Postgres for real figures)"}, ${workload.title}`,
      headings: ["round trips per batch", "ms per event"],
      figures: [...contestants].map(([key, name]) => {
        const ownSamples = samples.filter((sample) => sample.key === key);
        return {
          name,
          callsPerBatch: median(ownSamples.map(({ trips }) => trips)),
          millisecondsPerEvent: median(ownSamples.map(({ milliseconds }) => milliseconds)),
        };
      }),
    };
  }
  const [{ total } = {}] = await postgres.query("select sum(total)::int as total from counters");
  if (total !== published)
    throw new Error(`${published} events were published, but ${total} were applied`);
}

/** @returns the elapsed milliseconds per event */
async function runRound(
  workers: readonly Worker[],
  { batchSize, consumers, rows }: Workload,
  batches: number,
): Promise<number> {
  const startedAt = performance.now();
  const createMessage = () =>
    createCounterMessage(randomUUID(), String(Math.floor(Math.random() * rows)));
  await Promise.all(
    workers.slice(0, consumers).map(async (worker) => {
      for (let batch = 0; batch < batches; batch++)
        await timeBatch(worker, Array.from({ length: batchSize }, createMessage));
    }),
  );
  return (performance.now() - startedAt) / (batches * batchSize * consumers);
}
