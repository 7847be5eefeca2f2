import { setTimeout as wait } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import { DEFAULT_RETRY_POLICY, formatRetryPolicy } from "@todoke/core/retrying/policy";
import { startEventSource } from "@todoke/local/lambda/event-source";
import { createPool, createWorker } from "@todoke/local/lambda/lambda";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import { bundleProcesses } from "../bundles.ts";
import { startServices } from "../services.ts";
import {
  type BenchSettings,
  contestants,
  createCounterMessage,
  median,
  type ResultTable,
} from "./measure.ts";

/** One event arrives in each of these seconds. */
const FAULT_SECONDS = 5;

/**
 * Measures how long events wait after a short outage of DynamoDB has ended. The pauses are those of
 * AWS, so the pattern by hand takes more than three minutes.
 *
 * @param names files in `contestants/`. They run at the same time, each with its own engines.
 */
export async function* measureRecovery(
  { folder, latencyMilliseconds }: BenchSettings,
  names: readonly string[] = ["todoke", "published"],
): AsyncIterable<ResultTable> {
  const bundles = await bundleProcesses(names, folder);
  const rows = names.map(async (name) => {
    const seconds = await measureSecondsAfterFault(
      name,
      bundles.get(name) ?? "",
      latencyMilliseconds,
    );
    return {
      name: contestants.get(name) ?? name,
      events: seconds.length,
      medianSeconds: median(seconds),
      slowestSeconds: Number(Math.max(...seconds).toFixed(2)),
    };
  });
  yield {
    title: `after a fault of ${FAULT_SECONDS} s`,
    headings: ["events", "s until published: median", "slowest"],
    figures: await Promise.all(rows),
  };
}

/** @returns for each event, the time from the end of the fault until SNS has its notification */
async function measureSecondsAfterFault(
  name: string,
  bundle: string,
  latencyMilliseconds: number,
): Promise<number[]> {
  await using cleanup = new AsyncDisposableStack();
  const services = cleanup.use(await startServices(false, limits.visibilitySeconds));
  const { clients, messaging, faults, published } = services;
  // What a deploy sets. Only Todoke reads it.
  const TODOKE_RETRIES = formatRetryPolicy({ ...DEFAULT_RETRY_POLICY, isQuick: true });
  const environment = { ...services.environmentFor(name), TODOKE_RETRIES };
  const timeoutMilliseconds = limits.consumerTimeoutSeconds * 1_000;
  // Lambda starts another instance while one is busy, so no event waits behind a failing one.
  const pool = createPool({
    size: FAULT_SECONDS,
    create: () => createWorker({ name, bundle, environment, timeoutMilliseconds }),
  });
  const source = startEventSource({
    sqs: clients.sqs,
    queueUrl: messaging.events.url,
    queueArn: messaging.events.arn,
    batchSize: limits.batchSize,
    batchWindowSeconds: limits.batchWindowSeconds,
    pool,
    onProblem: (problem) => void process.stderr.write(`${problem}\n`),
  });
  cleanup.defer(() => messaging.withShortPolls(source.stop()));
  await pool.warm();

  const fault = faults.add({ service: "dynamodb", fault: { kind: "unavailable" } });
  faults.add({ fault: { kind: "delay", milliseconds: latencyMilliseconds } });
  const ids = Array.from({ length: FAULT_SECONDS }, (_, second) => `event-${second}`);
  for (const id of ids) {
    const message = toMessage(createCounterMessage(id).body);
    await Promise.all([sendMessages(clients.sqs, messaging.events.url, [message]), wait(1_000)]);
  }
  fault.remove();
  const endedAt = performance.now();
  const seconds = () => (performance.now() - endedAt) / 1_000;
  // Without `await`, the engines would be stopped before the events are delivered again.
  return await Promise.all(
    ids.map(async (id) => {
      while (!published.includes(id)) {
        if (seconds() > 2 * limits.visibilitySeconds)
          throw new Error(`${name} has not published ${id}`);
        await wait(20);
      }
      return seconds();
    }),
  );
}
