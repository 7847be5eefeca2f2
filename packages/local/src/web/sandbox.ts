import { setTimeout as wait } from "node:timers/promises";
import type { OperationsContext, Sandbox } from "@todoke/api/base/context";
import { ApiProblem } from "@todoke/api/base/problem";
import type { SandboxSettings } from "@todoke/api/contract";
import { getRow } from "@todoke/api/events/events";
import { readRow } from "@todoke/core/inbox/row";
import { PROBE_EVENT_ID } from "@todoke/core/telemetry/probe";
import type { Rule } from "../faults/faults.ts";
import type { Call } from "../faults/wire.ts";
import type { EventOutcome } from "../lambda/function-log.ts";
import { isConsumer } from "../lambda/functions.ts";
import { type Demo, sendMessages, toMessage } from "../system/producer.ts";
import type { System } from "../system/system.ts";

const healthy: Omit<SandboxSettings, "demo_events"> = {
  sns_refuses: false,
  dynamodb_refuses: false,
  slow_publish_ms: 0,
  crash_share: 0,
  conflict_share: 0,
};

/** What the dashboard's Sandbox page controls. */
export function createSandbox(
  system: System,
  demo: Demo | undefined,
  context: OperationsContext,
): Sandbox {
  const { clock, faults } = system;
  let settings = healthy;
  const made = () => {
    if (demo === undefined) throw new ApiProblem("not_found");
    return demo;
  };
  const clockAhead = () => Math.round(clock.aheadMilliseconds / 1_000);
  const read = () => ({
    ...settings,
    has_demo: demo !== undefined,
    demo_events: demo?.on ?? false,
    clock_ahead_seconds: clockAhead(),
    processes_killed: system.killed,
  });
  return {
    read,
    async change({ demo_events, ...change }) {
      if (demo && demo_events !== undefined) demo.on = demo_events;
      // Settings that are left out keep their value.
      const given = Object.entries(change).filter(([, value]) => value !== undefined);
      settings = { ...settings, ...Object.fromEntries(given) };
      faults.clear();
      for (const rule of rulesOf(settings, system)) faults.add(rule);
      return read();
    },
    send: (body) => made().send(body),
    async sendMessages(bodies) {
      const { clients, messaging } = system;
      await sendMessages(clients.sqs, messaging.events.url, bodies.map(toMessage));
    },
    async moveClock(seconds) {
      system.moveClock(seconds);
      // Without a run, the sweeper would look late.
      await Promise.race([system.sweeper.run().catch(() => {}), wait(5_000)]);
      const rows_deleted = await system.expire();
      return { clock_ahead_seconds: clockAhead(), rows_deleted };
    },
    async stopEvent() {
      // The real consumer records the event, and SNS refuses it.
      const operation = "PublishBatch";
      const refusal = { kind: "fail-entries", entries: () => true } as const;
      const rule = faults.add({ operation, caller: isConsumer, fault: refusal });
      const left = Promise.withResolvers<EventOutcome>();
      const forget = system.onOutcome((one) => one.outcome === "left-pending" && left.resolve(one));
      try {
        await made().send({ count: 1, duplicate_share: 0, malformed_share: 0 });
        const { event_id = "" } = await Promise.race([left.promise, tooLate()]);
        const row = readRow((await getRow(event_id, context)) ?? {});
        await context.backlog.stop(
          [row],
          () => "Stopped in the sandbox",
          () => 10_000,
        );
        return event_id;
      } finally {
        forget();
        rule.remove();
      }
    },
    async reset() {
      settings = healthy;
      await system.reset();
      return read();
    },
  };
}

async function tooLate(): Promise<never> {
  await wait(10_000, undefined, { ref: false });
  throw new Error("No event was recorded within 10 s");
}

/** The faults to inject. The first rule that applies decides, so a refusal is not delayed. */
function rulesOf(settings: typeof healthy, { kill }: System): readonly Rule[] {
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
