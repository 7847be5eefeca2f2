// In a stage of `sst dev`, a live function runs on the developer's machine, and Lambda has only a
// stub. The stub reports a success when `sst dev` is not running, which would delete the messages.
// So a second function, the relay, reads the queue, invokes the stub, and turns that answer into a
// failure.
// When `sst dev` runs again, the waiting messages continue within about six minutes.
import { createFunction } from "./create-function.ts";
import { onLambda, ownCode, resolveOwnHandler } from "./functions.ts";
import { buildReaderPermissions } from "./permissions.ts";
import { reserveName } from "./reserved-names.ts";

/** Lambda's minimum. Relay and stub only wait, and waiting is paid for by memory. */
const MEMORY_MB = 128;
const MAX_TIMEOUT_SECONDS = 900;

/**
 * The default of `maximumConcurrency`. Each batch takes two executions, and a new account has ten.
 * It also limits what a stopped stage costs while messages wait.
 */
export const LIVE_CONCURRENCY = 2;

/**
 * Whether `sst dev` runs the function on the developer's machine. The result can be wrongly true if
 * `dev` is an output, or is set by `$transform`. A needless relay does no harm.
 */
export const isLive = ({ dev, live }: sst.aws.FunctionArgs): boolean =>
  $dev && dev !== false && live !== false;

/**
 * Gives a stub, whose handler is `bootstrap`, the least memory. That has no effect on the code,
 * which runs on the developer's machine.
 */
export function shrinkStub(lambda: aws.lambda.FunctionArgs): undefined {
  const { handler, memorySize = MEMORY_MB } = lambda;
  lambda.memorySize = $output({ handler, memorySize }).apply((deployed) =>
    deployed.handler === "bootstrap" ? MEMORY_MB : deployed.memorySize,
  );
}

export function createRelay(
  name: string,
  live: sst.aws.Function,
  queue: sst.aws.Queue,
  opts: $util.ComponentResourceOptions,
): sst.aws.Function {
  // An app may have both "Mail" and "MailRelay".
  const relay = `${name}TodokeRelay`;
  reserveName(relay, live);
  // The relay's timeout is longer than the live function's, so that the relay sees that function
  // answer or time out. Lambda allows no more than the queue's visibility timeout.
  const timeout = $output([
    live.nodes.function.timeout,
    queue.nodes.queue.visibilityTimeoutSeconds,
  ]).apply(([seconds = 0, visibilitySeconds = 30]) =>
    Math.min(seconds + 5, visibilitySeconds, MAX_TIMEOUT_SECONDS),
  );
  return createFunction(
    relay,
    {
      ...onLambda,
      handler: resolveOwnHandler("relay"),
      memory: `${MEMORY_MB} MB`,
      timeout: timeout.apply((seconds) => `${seconds} seconds` as const),
    },
    opts,
    {
      ...ownCode,
      ownLinks: [],
      environment: { TODOKE_RELAY_TO: live.name },
      permissions: $output(buildReaderPermissions(queue, [])).apply((reading) => [
        ...reading,
        { actions: ["lambda:InvokeFunction"], resources: [live.arn] },
      ]),
      complete: (lambda) => ({ ...lambda, timeout }),
    },
  );
}
