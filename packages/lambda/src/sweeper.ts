import { limits } from "@todoke/core/base/limits";
import { readProbe } from "@todoke/core/telemetry/probe";
import { runChecks } from "@todoke/operations/health/checks";
import { createSweeper } from "@todoke/sweeper/run";
import type { Handler } from "aws-lambda";
import { operations } from "./operations.ts";
import { reachAsSweeper } from "./reach-sweeper.ts";
import { sweeperOptions } from "./sweeper-wiring.ts";

// Once for each process, because tasks keep state between runs.
const runSweeper = createSweeper(sweeperOptions);

/** Runs every minute. packages/sweeper/src/run.ts shows what a run does. */
export const handler: Handler<unknown> = async (event, context) =>
  readProbe(event) ? answerProbe() : runSweeper(() => context.getRemainingTimeInMillis());

/** For `todoke check`. It runs the checks of the System page here, because a stage may have no API. */
async function answerProbe() {
  const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
  const [reach, checks] = await Promise.all([
    reachAsSweeper(),
    runChecks({ ...operations, settings }),
  ]);
  return { reach, checks };
}
