import { createRegistry, type EventType } from "@todoke/core/definition/event";
import { handleNotification } from "@todoke/core/subscriber/subscriber";
import { sweep } from "@todoke/core/sweeper/sweep";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { operations } from "@todoke/lambda/operations";
import type { JobBody } from "@todoke/operations/contract";
import { importQueues } from "@todoke/sweeper/tasks/dead-letters/import";
import { runJobs } from "@todoke/sweeper/tasks/jobs";
import { bugs } from "../mutants/bugs.ts";
import { createLabSubscriber, type System, wireWithDecorators } from "../wiring.ts";
import {
  type Batch,
  type BatchAnswer,
  type Context,
  createSequentialHandler,
  parseEventId,
} from "./contestant.ts";
import { startJob } from "./operator.ts";
import { counterRaised as inDynamoDb } from "./todoke.ts";
import { counterRaised as withLoad } from "./todoke-load.ts";
import { buyLabel } from "./todoke-remember.ts";
import { counterRaised as inPostgres } from "./todoke-sql.ts";
import { counterRaised as withNotifyAfter } from "./todoke-sql-after.ts";

// Todoke's functions with the bug that PLANTED_BUG names, for `matrix --bug`.

const decorators = bugs.find(({ name }) => name === process.env.PLANTED_BUG)?.decorators ?? {};
const definitions = new Map<string | undefined, EventType>([
  ["todoke-sql", inPostgres],
  ["todoke-load", withLoad],
  ["todoke-sql-after", withNotifyAfter],
]);
const registry = createRegistry([definitions.get(process.env.PLANTED_IN) ?? inDynamoDb]);

const wireSystem = (context: Context): System =>
  wireWithDecorators(
    { ...operations, timeLeft: () => context.getRemainingTimeInMillis() },
    registry,
    decorators,
  );

export async function consumer({ Records }: Batch, context: Context): Promise<BatchAnswer> {
  const { failedMessageIds } = await wireSystem(context).handler.process(Records);
  return { batchItemFailures: failedMessageIds.map((itemIdentifier) => ({ itemIdentifier })) };
}

export function subscriber(batch: Batch, context: Context): Promise<BatchAnswer> {
  const system = wireSystem(context);
  const subscriberHost = createLabSubscriber(system, process.env.TODOKE_QUEUE_URL ?? "");
  return createSequentialHandler(async (record) => {
    const notification = {
      eventId: parseEventId(record),
      eventType: "any",
      subject: undefined,
      body: {},
    };
    const outcome = await handleNotification(
      notification,
      buyLabel,
      system.timeLeft,
      subscriberHost,
    );
    if (outcome.kind === "given-back") throw new Error(outcome.error);
  })(batch);
}

export async function sweeper(_: unknown, context: Context): Promise<void> {
  const system = wireSystem(context);
  const { timeLeft } = system;
  await Promise.allSettled([
    sweep(system, timeLeft, { trigger: "schedule" }),
    runJobs(system, timeLeft),
    importQueues(system, timeLeft),
    migrateReceipts(system, timeLeft),
  ]);
}

export async function operator(job: JobBody, context: Context): Promise<void> {
  const system = wireSystem(context);
  await startJob(job, system, system.timeLeft);
}
