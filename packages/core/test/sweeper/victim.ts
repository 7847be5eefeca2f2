import { createRequire } from "node:module";
import { join } from "node:path";
import { pass } from "@todoke/local/faults/gateway";
import { type Call, parsePublishEntries } from "@todoke/local/faults/wire";
import { buildHandlerEnvironment } from "@todoke/local/lambda/environment";
import { createPool, createWorker } from "@todoke/local/lambda/lambda";
import { cachedBundler } from "@todoke/testing/app/bundles";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { dueAt } from "./rows.ts";
import type { SweepWorld } from "./sweep-world.ts";

/**
 * The bundled sweeper in its own process, so that it can be killed.
 *
 * @param isRelevant the calls at which it can be killed
 */
export async function startVictim(world: SweepWorld, isRelevant = isOfSweep) {
  const directory = await createScratchDirectory();
  const entry = createRequire(import.meta.url).resolve("@todoke/lambda/sweeper");
  const bundle =
    (await cachedBundler({ entry: { module: entry } }, directory.path)).entry?.file ?? "";
  const name = "sweeper";
  const environment = {
    ...buildHandlerEnvironment(world.messaging, world.gateway.endpointFor(name)),
    NODE_COMPILE_CACHE: join(directory.path, "compiled"),
  };
  const create = () => createWorker({ name, bundle, environment, timeoutMilliseconds: 50_000 });
  const pool = createPool({ size: 1, create });
  const run = () => pool.invoke({ source: "todoke.schedule" });
  return {
    run,
    /** Runs once, and kills the process at the first matching request or response. */
    killedAt: async (matches: (call: Call) => boolean) => {
      const end = world.gateway.onCall((call) => {
        if (call.caller !== name || !isRelevant(call) || !matches(call)) return pass;
        for (const worker of pool.workers) worker.kill();
        return { kind: "dropConnection" };
      });
      const { kind } = await run();
      end();
      return kind;
    },
    /** Makes all claimed rows due again. */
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
  parsePublishEntries(call).some(({ attributes }) => attributes.event_id === eventId);
