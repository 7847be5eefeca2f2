import { setTimeout as wait } from "node:timers/promises";
import type { Sandbox } from "@todoke/api/context";
import { PROBE_EVENT_ID } from "@todoke/core/telemetry/probe";
import type { OperationsContext } from "@todoke/operations/base/context";
import { ApiProblem } from "@todoke/operations/base/problem";
import type { SandboxSettings } from "@todoke/operations/contract";
import { toEvent } from "@todoke/operations/events/view";
import type { Rule } from "../faults/faults.ts";
import type { Call } from "../faults/wire.ts";
import { isConsumer } from "../lambda/functions.ts";
import { moveClockThroughPauses } from "../system/long-pauses.ts";
import { passThroughTime } from "../system/passing-time.ts";
import { type Demo, sendMessages, toMessage } from "../system/producer.ts";
import type { System } from "../system/system.ts";
import {
  findSentEvent,
  readEvent,
  refuseDemoEvent,
  refuseSentEvent,
  sweepWhenDue,
} from "./recovery.ts";

const healthy: Omit<SandboxSettings, "demo_events"> = {
  sns_refuses: false,
  dynamodb_refuses: false,
  slow_publish_ms: 0,
  crash_share: 0,
  conflict_share: 0,
  failing_subscriber: "",
};

/**
 * What the dashboard's Sandbox page controls. Its faults reach one component. The clock and the
 * reset reach all.
 *
 * @param demo the producer of demo events, if the app has any
 * @param crashShare the share of batches in which the consumer or a subscriber is killed
 */
export function createSandbox(
  system: System,
  demo: Demo | undefined,
  context: OperationsContext,
  crashShare = 0,
): Sandbox {
  const { clock, faults } = system;
  let settings = { ...healthy, crash_share: crashShare };
  /** By the name that the dashboard shows. */
  const subscribers = new Map(
    Object.entries(system.component.subscribers).map(([name, { shownAs = name }]) => [
      shownAs,
      name,
    ]),
  );
  function addFaults(): void {
    for (const rule of buildFaultRules(settings, system)) faults.add(rule);
    const failing = subscribers.get(settings.failing_subscriber);
    system.subscriberFaults.set({ crashShare: settings.crash_share, failing });
  }
  addFaults();
  const requireDemo = () => {
    if (demo) return demo;
    const detail = "This app has no demo events. Send your own with POST /sandbox/messages.";
    throw new ApiProblem("not_found", { detail });
  };
  const readEventView = async (eventId: string) =>
    toEvent(await readEvent(eventId, context), clock.now());
  /** What would keep the sweeper from sending, or SNS from refusing only one notification. */
  const findObstacle = async () => {
    if (buildFaultRules(settings, system).length > 0) return "faults";
    const { paused } = await context.runs.readFlags(() => 10_000, clock.now());
    return paused ? "sweeper_paused" : undefined;
  };
  const clockAheadSeconds = () => Math.round(clock.aheadMilliseconds / 1_000);
  const read = () => ({
    ...settings,
    subscribers: [...subscribers.keys()],
    has_demo: demo !== undefined,
    refuse_republishes: demo === undefined || system.component.fifo === true,
    demo_events: demo?.on ?? false,
    clock_ahead_seconds: clockAheadSeconds(),
    processes_killed: system.killed,
  });
  return {
    read,
    async change({ demo_events, ...change }) {
      if (change.failing_subscriber && !subscribers.has(change.failing_subscriber)) {
        const issues = [{ path: "failing_subscriber", message: "No such subscriber is running" }];
        throw new ApiProblem("invalid_request", { issues });
      }
      if (demo && demo_events !== undefined) demo.on = demo_events;
      // Settings that are left out keep their value.
      const changedEntries = Object.entries(change).filter(([, value]) => value !== undefined);
      settings = { ...settings, ...Object.fromEntries(changedEntries) };
      faults.clear();
      addFaults();
      return read();
    },
    send: (body) => requireDemo().send(body),
    async sendMessages(bodies) {
      const { clients, messaging } = system;
      await sendMessages(clients.sqs, messaging.events.url, bodies.map(toMessage));
    },
    async moveClock({ seconds, mode }) {
      const left = await (mode === "pass" ? passThroughTime : jump)(system, seconds);
      const rows_deleted = await system.expire();
      const moved = { clock_ahead_seconds: clockAheadSeconds(), rows_deleted };
      return left > 0 ? { ...moved, seconds_left: left } : moved;
    },
    /** Leaves a new demo event pending, and stops its retries. */
    async stopEvent(actor) {
      const by = { name: actor, reason: "Create a stopped event in the sandbox" };
      const eventId = await refuseDemoEvent(requireDemo(), by, system, context);
      if (eventId === undefined) {
        const detail =
          "The consumer has not recorded the new event in time, so none was stopped. Clear all faults, and resume the consumer if it is paused.";
        throw new ApiProblem("unavailable", { detail });
      }
      await context.backlog.stop(
        [await readEvent(eventId, context)],
        () => "Stopped in the sandbox",
        () => 10_000,
      );
      return eventId;
    },
    /**
     * The first step of the recovery demo: SNS refuses one notification, so its event is pending.
     * Without demo events, a sent event is republished for that.
     */
    async refuse(name) {
      const obstacle = await findObstacle();
      if (obstacle) return { obstacle };
      const by = { name, reason: "Recovery demo" };
      if (demo) {
        if (system.lambdaApi.isPaused) return { obstacle: "consumer_paused" };
        const eventId = await refuseDemoEvent(demo, by, system, context);
        return eventId ? { event: await readEventView(eventId) } : { obstacle: "not_recorded" };
      }
      const eventId = await findSentEvent(context);
      if (eventId === undefined) return { obstacle: "no_event" };
      await refuseSentEvent(eventId, by, system, context);
      return { event: await readEventView(eventId) };
    },
    /** The second step of the recovery demo: the sweeper publishes that notification. */
    async recover(eventId) {
      const row = await readEvent(eventId, context);
      const settingsObstacle = row.status === "pending" ? await findObstacle() : undefined;
      const obstacle = settingsObstacle ?? (await sweepWhenDue(row, system));
      return { event: await readEventView(eventId), obstacle };
    },
    async reset() {
      settings = healthy;
      await system.reset();
      return read();
    },
  };
}

/** @returns the seconds that are left, which are none */
async function jump(system: System, seconds: number): Promise<number> {
  await moveClockThroughPauses(system, seconds);
  // Without a run, the sweeper would look late.
  const runs = system.components.map(({ sweeper }) => sweeper.run());
  await Promise.race([Promise.allSettled(runs), wait(5_000)]);
  return 0;
}

/** The faults to inject. The first rule that applies decides, so a refusal is not delayed. */
function buildFaultRules(settings: typeof healthy, { kill }: System): readonly Rule[] {
  const { slow_publish_ms: milliseconds, conflict_share, crash_share } = settings;
  const publish = { operation: "PublishBatch" };
  const transact = { operation: "TransactWriteItems", caller: isConsumer };
  const rules: readonly (readonly [boolean, Rule])[] = [
    [settings.sns_refuses, { ...publish, fault: { kind: "unavailable" } }],
    [milliseconds > 0, { ...publish, fault: { kind: "delay", milliseconds } }],
    [settings.dynamodb_refuses, { ...transact, fault: { kind: "throttle" } }],
    [
      conflict_share > 0,
      { ...transact, probability: conflict_share, fault: { kind: "transaction-conflict" } },
    ],
    [
      crash_share > 0,
      {
        ...transact,
        match: ({ body }: Call) => !body.includes(PROBE_EVENT_ID),
        probability: crash_share,
        fault: { kind: "drop-response" },
        onHit: ({ caller }) => kill(caller),
      },
    ],
  ];
  return rules.flatMap(([isOn, rule]) => (isOn ? [rule] : []));
}
