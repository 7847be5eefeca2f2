import { createRequire } from "node:module";
import { join } from "node:path";
import { limits } from "@todoke/core/base/limits";
import { metrics } from "@todoke/core/telemetry/metrics";
import { pass } from "@todoke/local/faults/gateway";
import { recordsIn } from "@todoke/local/faults/wire";
import { type System, startSystem } from "@todoke/local/system/system";
import { startWeb } from "@todoke/local/web/web";
import { tables } from "../things.ts";
import { type BenchSettings, counterMessage, type ResultTable } from "./measure.ts";
import { POLLS } from "./polls.ts";
import { dollarsOf, monthlyPrices, type Usage } from "./prices.ts";

const MINUTES_A_MONTH = 730 * 60;

/** Lambda's time cannot be counted on this machine. These are estimates. */
const SECONDS = { sweep: 0.3, request: 0.1, single: 0.03, batch: 0.05 };

/**
 * Lambda keeps five long polls of 20 seconds open on an empty queue, and may reduce them to two.
 * https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-scaling.html
 */
const EMPTY_RECEIVES_A_MINUTE = 15;

/** Of a component with a dashboard. The runbook has a section for each. */
export const ALARMS = 12;

type Counted = Required<Pick<Usage, "readUnits" | "writeUnits" | "sqsCalls" | "snsCalls">> & {
  calls: number;
};

/** Counts calls and capacity units on the local system, and multiplies them by AWS's prices. */
export async function* costs({
  folder,
}: Pick<BenchSettings, "folder">): AsyncIterable<ResultTable> {
  await using cleanup = new AsyncDisposableStack();
  const system = await startSystem({
    app: {
      consumer: { module: join(import.meta.dirname, "../contestants/todoke.ts") },
      sweeper: { module: createRequire(import.meta.url).resolve("@todoke/functions/sweeper") },
      subscribers: {},
      tables,
    },
    stateDirectory: join(folder, "state"),
    engineCacheDirectory: join(folder, "engines"),
    fresh: true,
    fifo: false,
    concurrency: 1,
    quickRetries: false,
    redeliverySeconds: 1,
    sweepIntervalSeconds: 3_600,
    onProblem: (problem) => void process.stderr.write(`${problem}\n`),
  });
  cleanup.defer(system.stop);
  const page = new Promise<string>(() => {});
  const web = await startWeb({ system, demo: undefined, auth: "none", ports: [0], page });
  cleanup.defer(web.stop);

  // The first run also does what is due once an hour.
  await system.sweeper.run();
  const sweep = await count(system, () => system.sweeper.run());
  const idle = { ...invoked(1, SECONDS.sweep, 3), schedules: 1, sqsCalls: EMPTY_RECEIVES_A_MINUTE };

  let events = 0;
  const consume = async (size: number) => {
    const Records = Array.from({ length: size }, () => counterMessage(`event-${++events}`));
    const outcome = await system.consumer.pool.invoke({ Records });
    if (outcome.kind !== "returned") throw new Error(`The consumer ${outcome.kind}`);
  };
  const perMillion = async (name: string, size: number, seconds: number) =>
    rowOf(name, await count(system, () => consume(size)), 1e6 / size, {
      ...invoked(1, seconds, size + 1),
      // The producer sends, and Lambda receives and deletes. Later the sweeper reads each receipt.
      sqsCalls: 3,
      readUnits: size,
    });
  await consume(1);
  const single = await perMillion("one event", 1, SECONDS.single);
  const batch = await perMillion("ten events", limits.batchSize, SECONDS.batch);
  yield tableOf("one invocation", "dollars per million events", [batch, single]);

  // A list reads more until its page is full.
  await consume(100);
  const poll = async (name: string, polls: Readonly<Record<string, number>>) => {
    const total = nothing();
    for (const [path, times] of Object.entries(polls)) {
      const request = async () => {
        const response = await fetch(`${web.url}/api/v1${path}`);
        if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
      };
      // The first request fills the API's caches.
      await request();
      await count(system, request, times, total);
    }
    const requests = Object.values(polls).reduce((sum, times) => sum + times);
    const others = { ...invoked(requests, SECONDS.request, 1), cloudFrontRequests: requests };
    return rowOf(name, total, MINUTES_A_MONTH, others);
  };
  yield tableOf("one minute", "dollars a month", [
    rowOf("an idle stage", sweep, MINUTES_A_MONTH, idle),
    await poll("the overview, visible", POLLS.overview),
    await poll("the Events page, visible", POLLS.events),
  ]);

  const monthly = (name: string, number: number, price: number) => ({
    name,
    number,
    dollars: (number * price).toFixed(2),
  });
  yield {
    title: "CloudWatch",
    headings: ["number", "dollars a month"],
    figures: [
      monthly(
        "the sweeper's metrics",
        // Without SubscriberStalled, which is written only during a stall.
        Object.keys(metrics.sweeper).length - 1,
        monthlyPrices.customMetric,
      ),
      // Recorded and MostReceives. The others are written only when their case occurs.
      monthly("the consumer's usual metrics", 2, monthlyPrices.customMetric),
      monthly("alarms, with `onCall`", ALARMS, monthlyPrices.alarm),
      monthly("their CloudWatch dashboard, with `onCall`", 1, monthlyPrices.dashboard),
    ],
  };
}

/** Lambda adds two log lines of its own to each invocation. */
const invoked = (invocations: number, seconds: number, logLines: number): Usage => ({
  invocations,
  lambdaSeconds: invocations * seconds,
  logLines: invocations * (logLines + 2),
});

const nothing = (): Counted => ({
  calls: 0,
  readUnits: 0,
  writeUnits: 0,
  sqsCalls: 0,
  snsCalls: 0,
});

/** Adds the calls of `work` to `total`. The DynamoDB engine reports the units, as AWS does. */
async function count(
  { gateway }: System,
  work: () => Promise<unknown>,
  times = 1,
  total = nothing(),
): Promise<Counted> {
  const stop = gateway.onCall((call) => {
    // The local system's own calls stand in for Lambda's pollers.
    if (!/^(api|sweeper|consumer-\d+)$/.test(call.caller)) return pass;
    if (call.phase === "request") {
      total.calls += times;
      if (call.service === "dynamodb") {
        const body = JSON.stringify({ ...call.parsed, ReturnConsumedCapacity: "TOTAL" });
        return { kind: "change", body: Buffer.from(body), mapAnswer: (answer) => answer };
      }
      total[`${call.service}Calls`] += times;
    } else if (call.service === "dynamodb") {
      const unit = /Get|Query|Scan/.test(call.operation) ? "readUnits" : "writeUnits";
      const consumed = recordsIn(
        [JSON.parse(call.responseBody.toString()).ConsumedCapacity].flat(),
      );
      for (const { CapacityUnits } of consumed) total[unit] += times * Number(CapacityUnits);
    }
    return pass;
  });
  await work().finally(stop);
  return total;
}

/** @param others what the gateway cannot see */
function rowOf(name: string, counted: Counted, times: number, others: Usage) {
  const { calls, readUnits, writeUnits } = counted;
  const dollars = (times * (dollarsOf(counted) + dollarsOf(others))).toFixed(2);
  return { name, calls, readUnits, writeUnits, dollars };
}

const tableOf = (title: string, dollars: string, figures: ResultTable["figures"]): ResultTable => ({
  title,
  headings: ["calls", "read units", "write units", dollars],
  figures,
});
