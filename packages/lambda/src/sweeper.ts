import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { readProbe } from "@todoke/core/telemetry/probe";
import { runChecks } from "@todoke/operations/health/checks";
import { checkTimersNow } from "@todoke/operations/health/timer-check";
import { createSweeper } from "@todoke/sweeper/run";
import type { Handler } from "aws-lambda";
import { operations } from "./operations.ts";
import { reachAsSweeper } from "./reach-sweeper.ts";
import { clockAhead } from "./settings.ts";
import { sweeperOptions } from "./sweeper-wiring.ts";

// Once for each process, because tasks keep state between runs.
const runSweeper = createSweeper(sweeperOptions);

/** Runs every minute. packages/sweeper/src/run.ts shows what a run does. */
export const handler: Handler<unknown> = async (event, context) => {
  const timeLeft = () => context.getRemainingTimeInMillis();
  return readProbe(event) ? answerProbe(timeLeft) : runSweeper(timeLeft);
};

/** For `todoke check`. It runs the checks of the System page here, because a stage may have no API. */
async function answerProbe(timeLeft: TimeLeft) {
  const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
  const [reach, checks, timers] = await Promise.all([
    reachAsSweeper(),
    runChecks({ ...operations, settings }, clockAhead()),
    // The command waits a minute for the answer, which includes a cold start.
    checkTimersNow(() => timeLeft() - 5_000, operations).catch((error: unknown) => ({
      error: errorText(error),
    })),
  ]);
  return { reach, checks, timers };
}
