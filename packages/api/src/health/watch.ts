import { flags } from "@todoke/core/ops/kinds";
import { getOpsRow, opsItem, putOpsItem } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { judge, type Limits, type Memory, observe, type Sample } from "./progress.ts";

/** An older memory could have missed some progress. */
const MEMORY_MILLISECONDS = 5 * 60_000;
const TIMEOUT_MILLISECONDS = 1_000;

type Memories = Readonly<Record<string, Memory>>;

/** The samples of one request or one run. */
export interface Watch {
  /** @param part any name that stays the same */
  judge(part: string, sample: Sample, limits: Limits, finishedPerMinute?: number): c.Progress;
  /** It never throws. */
  save(): Promise<void>;
}

export type Watcher = () => Promise<Watch>;

/**
 * Remembers the samples of the pipeline in one row of Ops. The sweeper adds one every minute, and an
 * open page every few seconds, so a page that is opened during a stall knows of it at once. When two
 * processes write at the same time, one sample is lost. That only delays a verdict.
 *
 * @param savesIdle the sweeper also saves the samples of an idle pipeline, for the rates
 */
export function createWatcher(context: OperationsContext, { savesIdle = false } = {}): Watcher {
  const { clock } = context;
  /** It is the only memory while DynamoDB refuses writes. */
  let own: Memories = {};
  return async () => {
    const flag = await getOpsRow(flags.watch, context);
    const stored: Memories = JSON.parse(flag?.stages ?? "{}");
    const now = clock();
    const memories: Record<string, Memory> = {};
    for (const [part, memory] of [...Object.entries(own), ...Object.entries(stored)]) {
      // A reset of the sandbox moves the clock back.
      const isCurrent = now - memory.at < MEMORY_MILLISECONDS && memory.at - now < 5_000;
      if (isCurrent && memory.at >= (memories[part]?.at ?? 0)) memories[part] = memory;
    }
    let hasNews = savesIdle;
    return {
      judge(part, sample, limits, finishedPerMinute) {
        const memory = observe(memories[part], sample, limits, clock(), finishedPerMinute);
        hasNews ||= sample.waiting > 0 || Boolean(stored[part]?.waiting);
        memories[part] = memory;
        return judge(memory, sample, limits, finishedPerMinute);
      },
      async save() {
        own = memories;
        if (!hasNews) return;
        const item = opsItem(flags.watch, { stages: JSON.stringify(memories) }, now);
        const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
        await putOpsItem(item, context, { abortSignal }).catch(() => {});
      },
    };
  };
}
