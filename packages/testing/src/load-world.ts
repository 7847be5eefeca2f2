import { randomUUID } from "node:crypto";
import type { Outcome } from "@todoke/core/consumer/result";
import { createRegistry, type EventType } from "@todoke/core/definition/event";
import { formatWarning } from "@todoke/core/diagnostics/warnings";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { now } from "./domain.ts";
import { createQueueRecord, type RecordOptions } from "./queue-record.ts";
import { startWorld, type WorldOptions } from "./world.ts";

const tables = {
  Rows: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } },
} as const;

/**
 * Starts a test world (core on local engines, see `world.ts`) for tests that bring their own event
 * definitions. The definitions write to the table `Rows`.
 */
export async function startLoadWorld(options: WorldOptions = {}) {
  const world = await startWorld({ ...options, tables });
  const time = { now };
  const warnings: string[] = [];
  /** One function instance. It has half a minute for each batch, less the time that it sleeps. */
  function consumer(
    events: readonly EventType[],
    { retentionDays = 30, milliseconds = 30_000, dynamodb = world.host.dynamodb } = {},
  ) {
    let slept = 0;
    const processor = wireConsumer({
      ...world.host,
      registry: createRegistry(events),
      retentionDays,
      dynamodb,
      clock: () => time.now,
      random: Math.random,
      sleep: async (pause) => {
        slept += pause;
      },
      warn: (warning) => warnings.push(formatWarning(warning)),
    });
    /** A payload without `type` is for the first definition. */
    async function deliver(payloads: readonly object[], options: RecordOptions = {}) {
      slept = 0;
      const records = payloads.map((payload) =>
        createQueueRecord(
          { type: events[0]?.type, ...payload },
          { messageId: randomUUID(), ...options },
        ),
      );
      const result = await processor.process(records, () => milliseconds - slept);
      return result.events.map(({ outcome }) => outcome);
    }
    return Object.assign(deliver, { processor });
  }
  return {
    ...world,
    time,
    warnings,
    consumer,
    row: (pk: string) => world.rows.get("Rows", { pk }),
    put: (Item: Record<string, unknown>) => world.rows.put("Rows", Item),
    bodies: async () => (await world.published()).map(({ body }) => JSON.parse(body)),
    async reset() {
      time.now = now;
      warnings.length = 0;
      await world.reset();
    },
  };
}

/** The reason of each dead letter or retry, and otherwise the outcome. */
export const summarizeOutcomes = (outcomes: readonly Outcome[]): string[] =>
  outcomes.map((outcome) =>
    "reason" in outcome ? outcome.reason : "why" in outcome ? outcome.why : outcome.kind,
  );
