import { createRequire } from "node:module";
import { pass } from "@todoke/local/faults/gateway";
import { type Call, publishEntries } from "@todoke/local/faults/wire";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { handlerEnvironment } from "@todoke/local/lambda/environment";
import { createPool, createWorker, type InvocationOutcome } from "@todoke/local/lambda/lambda";
import { scratchDirectory } from "../../../local/test/engines/dynamodb-engines.ts";
import { dueAt } from "./rows.ts";
import type { SweepWorld } from "./sweep-world.ts";

/** The bundled sweeper in its own process, so that it can be killed. */
export interface Victim {
  run(): Promise<InvocationOutcome>;
  /**
   * Runs once and kills the process at the first matching call: before the engine executes a
   * request, or before a response arrives.
   *
   * @returns how the invocation ended
   */
  killedAt(matches: (call: Call) => boolean): Promise<InvocationOutcome["kind"]>;
  /** Makes all claimed rows due again. */
  endLeases(): Promise<void>;
  stop(): Promise<void>;
}

/** @param isRelevant the calls at which it can be killed */
export async function startVictim(world: SweepWorld, isRelevant = isOfSweep): Promise<Victim> {
  const directory = await scratchDirectory();
  const entry = createRequire(import.meta.url).resolve("@todoke/functions/sweeper");
  const { file: bundle } = await bundleHandler({ entry, outDirectory: directory.path });
  const name = "sweeper";
  const environment = handlerEnvironment(world.messaging, world.gateway.endpointFor(name));
  const create = () => createWorker({ name, bundle, environment, timeoutMilliseconds: 50_000 });
  const pool = createPool({ size: 1, create });
  const run = () => pool.invoke({ source: "todoke.schedule" });
  return {
    run,
    killedAt: async (matches) => {
      const end = world.gateway.onCall((call) => {
        if (call.caller !== name || !isRelevant(call) || !matches(call)) return pass;
        for (const worker of pool.workers) worker.kill();
        return { kind: "dropConnection" };
      });
      const { kind } = await run();
      end();
      return kind;
    },
    endLeases: async () => {
      for (const { status, event_id } of await world.tables.events()) {
        if (status === "pending") await world.tables.set(String(event_id), "due_at", dueAt);
      }
    },
    stop: async () => {
      await pool.stop();
      await directory.remove();
    },
  };
}

/** The function runs other tasks beside the sweep. Their calls come in no fixed order. */
const isOfSweep = ({ operation, parsed, body }: Call): boolean =>
  operation === "PublishBatch" ||
  operation === "BatchExecuteStatement" ||
  parsed.IndexName === "pending" ||
  /"S":"(run|sweeper)"/.test(body.toString()) ||
  (operation === "BatchGetItem" && body.includes("ProcessedEvents"));

/** Matches the request that would publish this event. */
export const publishes = (eventId: string) => (call: Call) =>
  call.phase === "request" &&
  publishEntries(call).some(({ attributes }) => attributes.event_id === eventId);
