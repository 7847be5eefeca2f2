// The steps ("turns") from which the explorer's scenarios are built.
import { BatchExecuteStatementCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { Payload } from "../domain.ts";
import type { StampTable } from "../wiring.ts";
import {
  startConsumer,
  startMigration,
  startOperator,
  startProducer,
  startSubscriber,
  startSweeper,
  startTimers,
} from "./actors.ts";
import { TIMER_SECONDS, toSentEvent } from "./messages.ts";
import type { Message } from "./queue.ts";
import { type Action, type InitialState, NORMAL, type ProcessOptions } from "./state.ts";
import type { World } from "./world.ts";

/** One planned step of a scenario. The scheduler may start it before earlier processes have ended. */
export type Turn = (world: World) => Promise<void> | void;

export interface Scenario extends InitialState {
  readonly turns: readonly Turn[];
  /** The most crashes in one history. @default 2 */
  readonly crashes?: number;
  /** The most failed calls in one history. @default 3 */
  readonly faults?: number;
}

/**
 * Starts a consumer. A standard queue may also deliver messages that are in flight or deleted. A
 * FIFO queue delivers only visible messages, in order.
 */
export const deliver =
  (options: ProcessOptions = {}, select: (message: Message) => boolean = () => true): Turn =>
  (world) => {
    const { queue, now } = world;
    const messages = queue.fifo ? queue.visible(now) : queue.messages;
    return startConsumer(world, messages.filter(select).slice(0, limits.batchSize), options);
  };

export const deliverFirst = (options: ProcessOptions = {}): Turn =>
  deliver(options, ({ sequence }) => sequence === 1);

/** Delivers the messages at these positions of the queue, from 1. */
export const deliverOnly = (...positions: readonly number[]): Turn =>
  deliver({}, ({ sequence }) => positions.includes(sequence));

/** Starts a producer that sends this event with `tx`. */
export const produce =
  (payload: Payload, end: "commit" | "rollback" = "commit", table: StampTable = "shared"): Turn =>
  (world) =>
    startProducer(world, toSentEvent(payload), end, table);

export const sweep =
  (options: ProcessOptions = {}): Turn =>
  (world) =>
    startSweeper(world, options);

export const sendTimers =
  (options: ProcessOptions = {}): Turn =>
  (world) =>
    startTimers(world, options);

/** Runs a sweeper until it has read its rows and is about to claim them. */
export const sweepUntilClaim: Turn = async (world) => {
  await startSweeper(world);
  const calls = world.processes.at(-1)?.calls ?? [];
  while (calls[0] && !(calls[0].command instanceof BatchExecuteStatementCommand))
    await world.answer(calls[0], NORMAL);
};

export const operate =
  (action: Action): Turn =>
  (world) =>
    startOperator(world, action);

/**
 * Delivers the latest notification to the subscriber. It prefers that of a parcel, for which the
 * handler does more: it buys a label, and sends an event.
 */
export const notify =
  (options: ProcessOptions = {}): Turn =>
  async (world) => {
    const { notifications, judge } = world;
    const latest =
      notifications.findLast(({ eventId }) => judge.isParcel(eventId)) ?? notifications.at(-1);
    if (latest) await startSubscriber(world, latest.eventId, options);
  };

/** Starts two processes at once. A race between them then takes only one surprise. */
export const startTogether =
  (first: Turn, second: Turn): Turn =>
  async (world) => {
    await first(world);
    await second(world);
  };

export const startTwice = (turn: Turn): Turn => startTogether(turn, turn);

export const wait =
  (seconds: number, why: string): Turn =>
  (world) =>
    world.pass(seconds, why);

export const rowsBecomeDue = wait(limits.sweepGraceSeconds + 1, "pending rows become due");
export const leasesEnd = wait(limits.sweepLeaseSeconds * 1.25 + 1, "leases end");
export const timersBecomeDue = wait(TIMER_SECONDS, "timers become due");
export const quickPausesEnd = wait(7, "the first quick pauses end");
export const visibilityEnds = wait(limits.visibilitySeconds + 1, "visibility timeouts end");

export const startOutage =
  (service: "sns" | "sqs" | "dynamodb" | "postgres" | "mail"): Turn =>
  (world) => {
    world.log("world", () => `${service} is down`);
    world.down.add(service);
  };

export const endOutages: Turn = (world) => {
  world.log("world", () => "all services are up");
  world.down.clear();
};

/**
 * Days pass, and TTL deletes the expired rows. The migration, which writes the receipts that old
 * rows lack, does not run, as before an upgrade.
 */
export const expire =
  (days: number): Turn =>
  async (world) => {
    await world.pass(daysToSeconds(days), `${days} days`);
    world.deleteExpired();
  };

/**
 * Days pass, and TTL deletes the expired rows. The sweeper function runs every minute, so one
 * migration of receipts without faults is assumed.
 */
export const passDays =
  (days: number): Turn =>
  async (world) => {
    await endOutages(world);
    await world.pass(daysToSeconds(days / 2), `${days / 2} days`);
    await startMigration(world);
    await world.finish();
    await expire(days / 2)(world);
  };

export const sendAgain: Turn = (world) => {
  world.log("producer", () => "sends all messages again");
  for (const { id, originId, body, events, group } of [...world.queue.messages]) {
    if (id === originId) world.queue.send({ body, events, group }, world.now);
  }
};
