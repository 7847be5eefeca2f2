import type { JobBody } from "@todoke/api/contract";
import { importQueues } from "@todoke/api/scheduled/import";
import { runJobs } from "@todoke/api/scheduled/jobs";
import { createRegistry } from "@todoke/core/definition/event";
import { sweep } from "@todoke/core/sweeper/sweep";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { operations } from "@todoke/functions/operations";
import { bugs } from "../mutants/bugs.ts";
import { type System, wire } from "../wiring.ts";
import type { Batch, BatchAnswer, Context } from "./contestant.ts";
import { startJob } from "./operator.ts";
import { counterRaised as inDynamoDb } from "./todoke.ts";
import { counterRaised as inPostgres } from "./todoke-sql.ts";

// Todoke's functions with the bug that PLANTED_BUG names, for `matrix --bug`.

const decorators = bugs.find(({ name }) => name === process.env.PLANTED_BUG)?.decorators ?? {};
const registry = createRegistry([process.env.DATABASE_URL ? inPostgres : inDynamoDb]);

const systemOf = (context: Context): System =>
  wire({ ...operations, timeLeft: () => context.getRemainingTimeInMillis() }, registry, decorators);

export async function consumer({ Records }: Batch, context: Context): Promise<BatchAnswer> {
  const { failedMessageIds } = await systemOf(context).handler.process(Records);
  return { batchItemFailures: failedMessageIds.map((itemIdentifier) => ({ itemIdentifier })) };
}

export async function sweeper(_: unknown, context: Context): Promise<void> {
  const system = systemOf(context);
  const { timeLeft, tables } = system;
  await Promise.allSettled([
    sweep(system, timeLeft, { trigger: "schedule" }),
    runJobs(system, timeLeft),
    importQueues(system, timeLeft),
    migrateReceipts({ ...system, inbox: tables.ProcessedEvents, ops: tables.Ops }, timeLeft),
  ]);
}

export async function operator(job: JobBody, context: Context): Promise<void> {
  const system = systemOf(context);
  await startJob(job, system, system.timeLeft);
}
