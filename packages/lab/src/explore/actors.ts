import { isJsonObject } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import type { EventResult } from "@todoke/core/consumer/result";
import type { EventType, Registry } from "@todoke/core/definition/event";
import type { NotificationContent } from "@todoke/core/definition/notification";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { sendEvents } from "@todoke/core/sending/send";
import { createBatchHandler } from "@todoke/core/subscriber/batch";
import type { Handler } from "@todoke/core/subscriber/dispatch";
import type { HandlerContext } from "@todoke/core/subscriber/subscriber";
import { type SweepReport, sweep } from "@todoke/core/sweeper/sweep";
import { sendDueTimers } from "@todoke/core/sweeper/timers";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { ApiProblem } from "@todoke/operations/base/problem";
import { JobBody } from "@todoke/operations/contract";
import { republish, unpark } from "@todoke/operations/events/actions";
import { setSweeperPause } from "@todoke/operations/health/sweeper";
import { createJob } from "@todoke/operations/jobs/jobs";
import { createSqlWrite } from "@todoke/postgres/write";
import { importQueues } from "@todoke/sweeper/tasks/dead-letters/import";
import { runJobs } from "@todoke/sweeper/tasks/jobs";
import { withoutReceipts, withSubscriberTtl } from "../decorators.ts";
import { createLabRegistry, deriveStampKey, thingCreated } from "../domain.ts";
import { Thing } from "../things.ts";
import type { StampTable } from "../wiring.ts";
import {
  createLabSubscriber,
  type Decorators,
  type System,
  wireWithDecorators,
} from "../wiring.ts";
import { checkAnswer } from "./judge/audit.ts";
import { checkBatch } from "./judge/messages.ts";
import { checkFinished, toLabelEventId } from "./judge/subscriber.ts";
import { type Message, type SentEvent, toReceiptHandle } from "./queue.ts";
import type { Action, Process, ProcessKind, ProcessOptions } from "./state.ts";
import type { World } from "./world.ts";

// Starts Todoke's real code as processes of the simulated world.

/** An event with this note crashes the process that parses it, as if it ran out of memory. */
export const CRASHING = "crashing";

/** The time limit of `send` in a transaction. One call without a response uses it up. */
const SEND_MILLISECONDS = 8_000;

/**
 * Makes a process store the rows that the migration of receipts is for: no receipt, no digest, and
 * a TTL in subscribers' inboxes.
 */
const VERSION_0_1: Decorators = {
  ...withSubscriberTtl,
  recorder: (real, system) => ({
    ...withoutReceipts.recorder?.(real, system),
    plan: ({ digest: _, ...row }, ...rest) => real.plan(row, ...rest),
  }),
};

/**
 * Wraps the definitions so that they can crash the process, and add its version to each
 * notification.
 */
function adaptRegistry(process: Process, registry: Registry): Registry {
  const attributes = { version: process.version ?? "current" };
  const withVersion = <Content extends NotificationContent | null>(content: Content) =>
    content && { ...content, attributes };
  const adapt = (definition: EventType): EventType => ({
    ...definition,
    read(payload, message) {
      const parsed = definition.read(payload, message);
      if (parsed.kind !== "read") return parsed;
      if (isJsonObject(payload) && payload.note === CRASHING) process.isCrashing = true;
      const { notify, notifyAfter } = parsed;
      return {
        ...parsed,
        notify: (context) => withVersion(notify(context)),
        notifyAfter: notifyAfter && ((...args) => withVersion(notifyAfter(...args))),
      };
    },
  });
  return {
    ...registry,
    find(type) {
      const definition = registry.find(type);
      return definition && adapt(definition);
    },
  };
}

/** Starts a process that runs `body` on Todoke's parts, with the planted bug if there is one. */
function start(
  world: World,
  kind: ProcessKind,
  description: string,
  options: ProcessOptions,
  body: (system: System, process: Process, registry: Registry) => Promise<unknown>,
): Promise<void> {
  return world.start(kind, description, options, (ports, database, process) => {
    const registry = createLabRegistry(
      (writeRows) => createSqlWrite(database, writeRows),
      () => world.step,
    );
    const decorators = options.version === "0.1" ? VERSION_0_1 : world.bug;
    return body(
      wireWithDecorators(ports, adaptRegistry(process, registry), decorators),
      process,
      registry,
    );
  });
}

/**
 * Sends an event with `tx`. The producer is careless on purpose: it ignores an error of `send`, and
 * continues.
 */
export const startProducer = (
  world: World,
  event: SentEvent,
  end: "commit" | "rollback",
  table: StampTable,
): Promise<void> =>
  start(
    world,
    "producer",
    `plans a ${end} with ${event.eventId}${table === "other" ? ", in another table" : ""}`,
    {},
    async (system, producer, registry) => {
      world.judge.sendings.set(event, { by: producer, table });
      const { type, ...data } = event.payload;
      const definition = registry.find(type);
      if (definition === undefined) throw new TypeError(`${type} is not registered`);
      const tx = system.database.begin(table);
      await system.producer
        .send(
          tx,
          deriveStampKey(producer.name),
          () => toOutgoingEvents(definition, data, { group: "g1" }),
          (events) => {
            const until = system.clock() + SEND_MILLISECONDS;
            const queueUrl = system.queues.events;
            return sendEvents(events, () => until - system.clock(), { ...system, queueUrl });
          },
        )
        .catch((error: unknown) => {
          // Without a failed call, the error is a bug.
          if (producer.lastFaultAt === 0) throw error;
        });
      await tx.end(end);
    },
  );

/** Delivers a batch. After the consumer's answer, Lambda deletes the messages that did not fail. */
export async function startConsumer(
  world: World,
  messages: readonly Message[],
  options: ProcessOptions = {},
): Promise<void> {
  if (messages.length === 0) return;
  world.queue.take(messages, world.now, limits.visibilitySeconds);
  const records = messages.map((message) => toRecord(message, world.queue.fifo));
  const description = `receives ${messages.map(({ id, receives }) => `${id} (receive ${receives})`).join(", ")}`;
  await start(world, "consumer", description, options, async (system, process) => {
    const result = await system.handler.process(records);
    if (process.isCrashing) return;
    world.log(process.name, () => result.events.map(describeResult).join(", "));
    checkBatch(world.judge, process, messages, result);
    const done = messages.map(({ id }) => id).filter((id) => !result.failedMessageIds.includes(id));
    // If the deletion fails, SQS redelivers the messages.
    await world.call(process, "acknowledge", done).catch(() => undefined);
  });
}

/**
 * Delivers a notification to a subscriber, which counts it in the table `Handled`. For an event
 * `parcel.packed`, it first buys a shipping label from the simulated shop, and sends an event with
 * it. For `parcel.returned`, it counts first, and then sends an email and buys the label.
 */
export const startSubscriber = (
  world: World,
  eventId: string,
  options: ProcessOptions = {},
): Promise<void> =>
  start(
    world,
    "subscriber",
    `receives the notification of ${eventId}`,
    options,
    async (system, process) => {
      const countWrite = {
        params: () => Thing.update({ id: eventId }).add({ total: 1 }).params({ table: "Handled" }),
      };
      const sendLabel = async ({ remember, send }: HandlerContext) => {
        const label = await remember(() => world.call(process, "shop", eventId));
        await send(thingCreated, { id: toLabelEventId(eventId), note: String(label) });
      };
      const onPacked: Handler = async (_, context) => {
        await sendLabel(context);
        await context.once([countWrite]);
      };
      const onReturned: Handler = async (_, context) => {
        await context.once([countWrite]);
        await world.call(process, "mail", eventId);
        await sendLabel(context);
      };
      // It returns the promise of `once`, so the receipt is in the transaction of the row.
      const onOther: Handler = (_, { once }) => once([countWrite]);
      const onParcel = world.judge.isReturned(eventId) ? onReturned : onPacked;
      const on = world.judge.isParcel(eventId) ? onParcel : onOther;
      let outcomeKind = "nothing";
      const handle = createBatchHandler({
        ...createLabSubscriber(system, system.queues.events),
        on,
        log({ outcome }) {
          outcomeKind = outcome.kind;
        },
        sqs: system.sqs,
        opsTable: system.tables.Ops,
        retryPolicy: undefined,
      });
      const receives = world.processes.filter((other) => other.kind === "subscriber").length;
      const { failed } = await handle([toNotificationRecord(eventId, receives)], system);
      // After this answer, SQS would delete the message. At the end of a history, drain.ts delivers
      // the notification again, which would hide the loss. So it is checked here.
      if (failed.length === 0) checkFinished(world.judge, eventId, outcomeKind);
    },
  );

export const startSweeper = (
  world: World,
  options: ProcessOptions = {},
  onReport: (report: SweepReport) => void = () => {},
): Promise<void> =>
  start(world, "sweeper", "starts", options, async (system) => {
    onReport(await sweep(system, system.timeLeft, { trigger: "schedule" }));
  });

export const startJobs = (world: World): Promise<void> =>
  start(world, "jobs", "starts", {}, (system, process) =>
    runJobs(system, system.timeLeft).catch((error: unknown) => {
      // After a failed call, the error is expected: the sweeper function logs the error of an AWS
      // service.
      if (process.lastFaultAt === 0) throw error;
    }),
  );

export const startImport = (world: World): Promise<void> =>
  start(world, "import", "starts", {}, (system) => importQueues(system, system.timeLeft));

export const startMigration = (world: World): Promise<void> =>
  start(world, "migration", "starts", {}, (system) => migrateReceipts(system, system.timeLeft));

export const startTimers = (world: World, options: ProcessOptions = {}): Promise<void> =>
  start(world, "timers", "starts", options, (system) => sendDueTimers(system, system.timeLeft));

/** Calls the function behind an API route. A job may still be running when it returns. */
export const startOperator = (world: World, action: Action): Promise<void> =>
  start(world, "operator", `requests ${JSON.stringify(action)}`, {}, async (system, process) => {
    world.judge.actions.set(process, action);
    const answer = await act(action, system).catch((error: unknown) => {
      if (error instanceof ApiProblem) return error.code;
      // If a call of the process has failed, this is the API's answer to any error of an AWS
      // service.
      if (process.lastFaultAt > 0) return "unavailable";
      throw error;
    });
    world.log(process.name, () => `gets the answer ${answer}`);
    checkAnswer(world.judge, process, action, answer);
  });

async function act(action: Action, system: System): Promise<string> {
  const { timeLeft } = system;
  const by = { name: "ann", reason: "a test", key: action.key };
  switch (action.kind) {
    case "republish":
      return (await republish(action.eventId, { ...by, force: action.force }, timeLeft, system))
        .outcome;
    case "unpark":
      await unpark(action.eventId, by, timeLeft, system);
      return "done";
    case "pause":
    case "resume":
      await setSweeperPause(action.kind === "pause" ? {} : undefined, by, timeLeft, system);
      return "done";
    default: {
      const letters = action.ids ? { message_ids: [...action.ids] } : {};
      const job = JobBody.parse({
        action: `dead_letters.${action.kind}`,
        letters,
        reason: by.reason,
        rate_per_second: 100,
      });
      await createJob(job, { name: by.name, role: "admin" }, by.key, timeLeft, system);
      return "done";
    }
  }
}

const toRecord = (message: Message, fifo: boolean): QueueRecord => ({
  messageId: message.id,
  receiptHandle: toReceiptHandle(message),
  body: message.body,
  eventSourceARN: `arn:aws:sqs:ap-northeast-1:000000000000:events${fifo ? ".fifo" : ""}`,
  attributes: {
    ApproximateReceiveCount: String(message.receives),
    MessageGroupId: message.group,
    SequenceNumber: fifo ? String(message.sequence).padStart(20, "0") : undefined,
  },
  messageAttributes: toQueueAttributes(message.attributes),
});

const toNotificationRecord = (eventId: string, receives: number): QueueRecord => ({
  messageId: `notification of ${eventId}`,
  body: "{}",
  eventSourceARN: "arn:aws:sqs:ap-northeast-1:000000000000:subscriber",
  attributes: { ApproximateReceiveCount: String(receives) },
  messageAttributes: {
    event_id: { dataType: "String", stringValue: encodeURIComponent(eventId) },
    event_type: { dataType: "String", stringValue: "any" },
  },
});

const describeResult = ({ messageId, eventId, outcome }: EventResult): string =>
  `${messageId}/${eventId} ${outcome.kind}${"why" in outcome ? ` (${outcome.why})` : ""}`;
