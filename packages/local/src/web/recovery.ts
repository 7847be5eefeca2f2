// The overview's recovery demo: SNS refuses one notification, and the real sweeper sends it.
import { unescape as percentDecode } from "node:querystring";
import { limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import { type InboxRow, readRow } from "@todoke/core/inbox/row";
import type { Actor } from "@todoke/operations/activity/activity";
import type { OperationsContext } from "@todoke/operations/base/context";
import { ApiProblem } from "@todoke/operations/base/problem";
import { republish } from "@todoke/operations/events/actions";
import { listRows, readStoredRow } from "@todoke/operations/events/events";
import { pass } from "../faults/gateway.ts";
import { type BatchEntry, parseTransactItems } from "../faults/wire.ts";
import { isConsumer } from "../lambda/functions.ts";
import type { Demo } from "../system/producer.ts";
import type { System } from "../system/system.ts";

/** The longest wait for the consumer or a republish. A request has 25 seconds in all. */
const WAIT_MILLISECONDS = 10_000;
/** For all steps of the clock together. The sweeper's first run starts a process, and can take most of it. */
const SWEEP_MILLISECONDS = 20_000;

const timeLeft = () => WAIT_MILLISECONDS;
const resolveAfter = (milliseconds: number) =>
  new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), milliseconds).unref());

/** The attribute has `%` and characters such as 𠮷 percent-encoded. */
const eventIdOf = ({ attributes }: BatchEntry): string => percentDecode(attributes.event_id ?? "");

/** @throws ApiProblem if the event has no inbox row */
export async function readEvent(eventId: string, context: OperationsContext): Promise<InboxRow> {
  const item = await readStoredRow(eventId, context);
  if (item === undefined) throw new ApiProblem("not_found");
  return readRow(item);
}

/**
 * Sends one demo event, and leaves it pending. Other events are not affected, although they can be
 * in the same batch. No fault remains afterwards.
 *
 * @returns its id, or undefined if the consumer recorded none in time
 */
export async function refuseDemoEvent(
  demo: Demo,
  by: Actor,
  system: System,
  context: OperationsContext,
): Promise<string | undefined> {
  const { fifo } = system.component;
  // Only the consumer knows an event's id. Its transaction has that id beside the message's, and
  // comes before the notification.
  const eventIds = new Map<unknown, unknown>();
  using cleanup = new DisposableStack();
  cleanup.defer(
    system.gateway.onCall((call) => {
      for (const { values } of parseTransactItems(call)) {
        const source = asObject(asObject(values.source).M);
        if (source.message_id)
          eventIds.set(asObject(source.message_id).S, asObject(values.event_id).S);
      }
      return pass;
    }),
  );
  // SQS runs in this process, so its response is here long before the consumer can publish.
  const messageId = await demo.sendOne();
  const finished = Promise.withResolvers<string | undefined>();
  cleanup.defer(
    system.onOutcome(({ message_id, outcome, event_id }) => {
      if (message_id === messageId && outcome === (fifo ? "sent" : "left-pending"))
        finished.resolve(event_id);
    }),
  );
  // On FIFO the consumer leaves nothing to the sweeper: SQS redelivers the message at once. There
  // the event is sent first, and then made pending again.
  if (!fifo) {
    const entries = (entry: BatchEntry) => eventIdOf(entry) === eventIds.get(messageId);
    const fault = { kind: "fail-entries", entries } as const;
    cleanup.defer(
      system.faults.add({ operation: "PublishBatch", caller: isConsumer, fault }).remove,
    );
  }
  const eventId = await Promise.race([finished.promise, resolveAfter(WAIT_MILLISECONDS)]);
  if (fifo && eventId !== undefined) await refuseSentEvent(eventId, by, system, context);
  return eventId;
}

/**
 * Makes a sent event pending again: an operator republishes it, and SNS refuses that. No business
 * row is written.
 */
export async function refuseSentEvent(
  eventId: string,
  by: Actor,
  { faults, functionNames }: System,
  context: OperationsContext,
): Promise<void> {
  const rule = faults.add({
    operation: "PublishBatch",
    caller: functionNames.api,
    fault: { kind: "fail-entries", entries: (entry) => eventIdOf(entry) === eventId },
  });
  await republish(eventId, { ...by, force: true }, timeLeft, context).finally(rule.remove);
}

/** @returns the id of the newest sent event that still has its notification */
export async function findSentEvent(context: OperationsContext): Promise<string | undefined> {
  let cursor: string | undefined;
  do {
    const page = await listRows({ state: "sent" }, { limit: 20, cursor }, context.clock(), context);
    const row = page.rows.find(({ erased_at }) => erased_at === undefined);
    if (row) return row.event_id;
    cursor = page.next_cursor;
  } while (cursor !== undefined);
  return undefined;
}

/**
 * The longest move of the clock in one step. After a longer move, an event that the consumer is
 * publishing would be due too, and the overview would report the sweeper as late.
 */
const STEP_SECONDS = limits.sweepGraceSeconds - 5;

/**
 * Moves the clock until the row is due, and runs the sweeper after each step.
 *
 * The clock moves only while no batch is running. A move would end a subscriber's claim, so the copy
 * that the sweeper sends would repeat its call. The overview would also report the function as stalled.
 *
 * @returns "busy" if a function was still running when the time was over
 */
export async function sweepWhenDue(
  { due_at, parked_at }: InboxRow,
  system: System,
): Promise<"busy" | undefined> {
  if (due_at === undefined || parked_at !== undefined) return undefined;
  const secondsLeft = () => Math.ceil((Date.parse(due_at) - system.clock.now()) / 1_000);
  const queueReaders = system.components.flatMap((component) => [
    component.consumer,
    ...Object.values(component.subscribers),
  ]);
  const otherComponents = system.components.filter((component) => component !== system);
  const timeout = resolveAfter(SWEEP_MILLISECONDS).then(() => "late" as const);
  for (;;) {
    while (secondsLeft() > 0 && queueReaders.some(({ underWay }) => underWay > 0)) {
      if ((await Promise.race([resolveAfter(20), timeout])) === "late") return "busy";
    }
    if (secondsLeft() > 0) system.moveClock(Math.min(secondsLeft(), STEP_SECONDS));
    const isDue = secondsLeft() <= 0;
    // The other components share the clock, so without a run their sweepers would look late.
    for (const { sweeper } of otherComponents) sweeper.run().catch(() => {});
    // A failed run leaves the row pending, and the API's response shows that.
    const run = await Promise.race([system.sweeper.run().catch(() => undefined), timeout]);
    if (isDue || run === "late" || run?.kind !== "returned") return undefined;
  }
}
