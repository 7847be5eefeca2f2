// Runs the real check for missed notifications once a minute, on a virtual clock.

import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import { readMissedChecks } from "@todoke/core/ops/missed-checks";
import { toNameSet } from "@todoke/core/telemetry/subscriber-names";
import { findMissedNotifications, type Reading } from "@todoke/operations/missed/check";
import type { Run } from "@todoke/operations/missed/report";
import type { QueueFacts, SubscriptionFacts } from "@todoke/operations/retrying/queue-facts";
import { NO_RETRIES } from "@todoke/operations/retrying/rows";
import { createVirtualClock } from "../busy-row/clock.ts";
import { createModelledDynamoDb, EVENT_TYPE, readCpuMilliseconds } from "./dynamodb.ts";

/** The check leaves out events that are newer than this. */
const MISSED_AFTER_MILLISECONDS = limits.missedAfterSeconds * 1_000;
/**
 * The sweeper has SST's default memory, and a function gets a whole vCPU at 1,769 MB.
 * https://docs.aws.amazon.com/lambda/latest/dg/configuration-memory.html
 */
const VCPU_SHARE = 1_024 / 1_769;
/** An assumption: the sweep and the overview have taken this long when the check starts. */
const SWEEP_SECONDS = 5;

export interface Traffic {
  readonly subscribers: number;
  readonly eventsPerSecond: number;
  /** The check has not run for this long. */
  readonly behindMinutes: number;
  readonly runs: number;
}

export interface Figures {
  readonly events: number;
  readonly calls: number;
  readonly readUnits: number;
  readonly writeUnits: number;
  readonly lambdaSeconds: number;
  /** On this machine. */
  readonly cpuSeconds: number;
  readonly behindMinutes: number;
}

/** @throws Error if the check has passed an event without reading its receipts */
export async function playMissedCheck(traffic: Traffic): Promise<Figures[]> {
  const clock = createVirtualClock();
  const start = clock.now();
  const { client, used, eventsBefore } = createModelledDynamoDb(traffic.eventsPerSecond, clock);
  const host = {
    dynamodb: client,
    tables: localTableNames,
    clock: clock.now,
    sleep: clock.sleep,
    random: Math.random,
  };
  /** The CPU time of this process, without that of the modelled DynamoDB. */
  const readCpuOfCheck = () => readCpuMilliseconds() - used().ownCpuMilliseconds;

  async function runAt(startedAt: number): Promise<Figures> {
    await clock.sleep(startedAt - clock.now());
    const [before, cpuBefore] = [used(), readCpuOfCheck()];
    // On Lambda, the process also computes while it waits. So the sum is the worst case.
    const elapsed = () => clock.now() - startedAt + (readCpuOfCheck() - cpuBefore) / VCPU_SHARE;
    const timeLeft = () => (limits.sweeperTimeoutSeconds - SWEEP_SECONDS) * 1_000 - elapsed();
    const run: Partial<Run> = { ...host, startedAt, timeLeft };
    // While nothing is missed, the check needs only DynamoDB.
    await findMissedNotifications(buildHealthyReading(traffic, startedAt), run as Run);
    const [after, cpuAfter, milliseconds] = [used(), readCpuOfCheck(), elapsed()];

    const checkedTo = [...(await readMissedChecks(host)).values()].map((check) => check.checked_to);
    const passed = checkedTo.reduce((sum, at) => sum + eventsBefore(at), 0);
    if (after.receipts !== passed)
      throw new Error(`The check has read ${after.receipts} receipts for ${passed} notifications`);
    return {
      events: (after.receipts - before.receipts) / traffic.subscribers,
      calls: after.calls - before.calls,
      readUnits: after.readUnits - before.readUnits,
      writeUnits: after.writeUnits - before.writeUnits,
      lambdaSeconds: milliseconds / 1_000,
      cpuSeconds: (cpuAfter - cpuBefore) / 1_000,
      behindMinutes:
        Math.max(0, startedAt - MISSED_AFTER_MILLISECONDS - Math.min(...checkedTo)) /
        MINUTE_MILLISECONDS,
    };
  }

  const figures: Figures[] = [];
  async function runAll(): Promise<void> {
    // This run only starts each subscriber's check.
    await runAt(start);
    for (let run = 1; run <= traffic.runs; run++)
      figures.push(
        await runAt(
          start + MISSED_AFTER_MILLISECONDS + (traffic.behindMinutes + run) * MINUTE_MILLISECONDS,
        ),
      );
  }
  await clock.run(runAll());
  return figures;
}

/** What the overview finds in a healthy stage. The sweeper reads it also without the check. */
function buildHealthyReading({ subscribers, eventsPerSecond }: Traffic, now: number): Reading {
  const names = Array.from({ length: subscribers }, (_, index) => `Subscriber${index}`);
  const toInboxName = (name: string) => `${name}Inbox`;
  const subscriptions = names.map(
    (name): Partial<SubscriptionFacts> => ({ name, queueArn: name, inbox: toInboxName(name) }),
  );
  const queues = names.map(
    (name): Partial<QueueFacts> => ({
      subscriber: { name, queueArn: name },
      report: {
        handlers: [EVENT_TYPE],
        handlers_at: now,
        finished_at: now,
        names: toNameSet({ name, inbox: toInboxName(name) }),
        names_as_of: now,
      },
      content: {
        readAt: now,
        waiting: 0,
        delayed: 0,
        in_flight: 0,
        oldest: undefined,
        retries: NO_RETRIES,
      },
    }),
  );
  const reading: unknown = {
    overview: { pipeline: { last_event_at: eventsPerSecond > 0 ? isoTime(now) : undefined } },
    facts: {
      topic: { subscriptions, inboxes: names.map(toInboxName) },
      queues,
      sweeper: { runs: [{ started_at: isoTime(now - MINUTE_MILLISECONDS) }] },
    },
  };
  // The check reads no other field.
  return reading as Reading;
}
