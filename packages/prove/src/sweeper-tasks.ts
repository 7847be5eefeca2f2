// A task of the sweeper can fail in every run, although every event of the proof finishes.

import type { FailedTask } from "@todoke/core/ops/sweeper-state";
import type { Component } from "./plan.ts";
import type { Waits } from "./waits.ts";

/** A task that has failed when it last ran. */
export interface TaskFailure extends FailedTask {
  readonly component: Component;
  readonly name: string;
}

/** The overview waits five minutes. A task that begins to fail late in the proof would not show there. */
export const keepsFailing = ({ since, failed_at }: TaskFailure, waits: Waits): boolean =>
  Date.parse(failed_at) - Date.parse(since) >= waits.taskFailingSeconds * 1_000;
