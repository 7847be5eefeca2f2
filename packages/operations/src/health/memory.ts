// Stores the overview's memory: what earlier samples have shown about each part of the pipeline.
// The rules need it to tell how long work has waited without progress.
import { saveLatestSamples } from "@todoke/core/ops/samples";
import type { OperationsContext } from "../base/context.ts";
import type { PartMemory } from "./rules/part-memory.ts";
import type { Memory } from "./rules/parts.ts";

/** A part's memory is dropped at this age, because it could have missed some progress. */
const MEMORY_MILLISECONDS = 5 * 60_000;
const TIMEOUT_MILLISECONDS = 1_000;

/**
 * Opens the memory for one request or one run.
 *
 * @param flag the stored row, from `readLatestSamples`. `stages` is the memory of all parts, as
 * JSON.
 */
export type OverviewMemory = (flag: { readonly stages?: string } | undefined) => {
  readonly memory: Memory;
  /** Never throws. @param hasWork some part has unfinished work */
  save(next: Memory, hasWork: boolean): Promise<void>;
};

/**
 * Remembers the samples of the pipeline in one row of Ops. The sweeper adds one every minute, and an
 * open page more often, so a page that is opened during a stall knows of it at once. When two
 * processes write at the same time, one sample is lost. That only delays a verdict.
 *
 * @param savesIdle the sweeper also saves the samples of an idle pipeline, for the rates
 */
export function createOverviewMemory(
  context: OperationsContext,
  { savesIdle = false } = {},
): OverviewMemory {
  /** This process's copy. It is the only memory while DynamoDB refuses writes. */
  let localMemory: Memory = {};
  return (flag) => {
    const stored: Memory = JSON.parse(flag?.stages ?? "{}");
    const now = context.clock();
    const memory: Record<string, PartMemory> = {};
    // For each part, the newer of this process's copy and the stored one is used.
    for (const [key, part] of [...Object.entries(localMemory), ...Object.entries(stored)]) {
      // A reset of the sandbox moves the clock back.
      const isCurrent = now - part.at < MEMORY_MILLISECONDS && part.at - now < 5_000;
      if (isCurrent && part.at >= (memory[key]?.at ?? 0)) memory[key] = part;
    }
    return {
      memory,
      async save(next, hasWork) {
        localMemory = next;
        const sampledKeys = Object.keys(next).filter((key) => next[key] !== memory[key]);
        // The first idle sample after work is saved too. Otherwise the stored memory would still
        // show that work.
        const hadWork = sampledKeys.some((key) => stored[key]?.waiting);
        if (!savesIdle && !hasWork && !hadWork) return;
        const samples = { stages: JSON.stringify(next) };
        const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
        await saveLatestSamples(samples, context, { abortSignal }).catch(() => {});
      },
    };
  };
}
