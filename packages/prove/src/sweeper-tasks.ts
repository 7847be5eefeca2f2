// A task of the sweeper can fail in every run, although every event of `npm run prove` finishes. So
// the proof judges these failures separately.

import type { FailedTask } from "@todoke/core/ops/sweeper-state";
import type { Component } from "./plan.ts";
import type { Waits } from "./waits.ts";

/** A task that has failed when it last ran. */
export interface TaskFailure extends FailedTask {
  readonly component: Component;
  readonly name: string;
}

/**
 * Not the overview's verdict: the overview waits five minutes, so it would miss a task that begins
 * to fail late in the proof.
 */
export const keepsFailing = ({ since, failed_at }: TaskFailure, waits: Waits): boolean =>
  Date.parse(failed_at) - Date.parse(since) >= waits.taskFailingSeconds * 1_000;
