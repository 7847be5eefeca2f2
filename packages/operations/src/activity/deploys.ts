import { GetFunctionConfigurationCommand } from "@aws-sdk/client-lambda";
import { isoTime } from "@todoke/core/base/time";
import { listDeploys, saveDeploy } from "@todoke/core/ops/deploys";
import { type Cache, noCache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

/** After a deploy, Lambda can run the old code for a few more seconds. */
export const ROLLOUT_MILLISECONDS = 10_000;

const TIMEOUT_MILLISECONDS = 3_000;
const withTimeout = () => ({ abortSignal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });

/**
 * How long the overview uses a response of Lambda's control plane. An account may make 15 such
 * calls a second, and deploys need them too. With the page's polling, a change shows within 30
 * seconds.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html#api-requests
 */
export const CONTROL_PLANE_MILLISECONDS = 20_000;

/** The deploy that was running at a time (ISO 8601). */
export const findDeployBefore = (
  deploys: readonly c.Deploy[],
  time: string,
): c.Deploy | undefined => deploys.find(({ at }) => at <= time);

/**
 * The recorded deploys, and the last one if only Lambda knows it yet.
 *
 * @returns the deploys, newest first
 * @throws if Lambda or Ops cannot be read
 */
export async function readDeploys(context: OperationsContext, cache: Cache): Promise<c.Deploy[]> {
  const { recorded, unrecorded } = await compareWithLambda(context, cache);
  return unrecorded ? [unrecorded, ...recorded] : recorded;
}

/**
 * Records the last deploy, if it is new. The consumer cannot do this itself: after a bad deploy it may
 * not start. Lambda knows only the last change, so two deploys within a minute can appear as one.
 *
 * @throws if Lambda or Ops does not answer
 */
export async function recordDeploy(context: OperationsContext): Promise<void> {
  const { unrecorded } = await compareWithLambda(context, noCache);
  if (unrecorded === undefined) return;
  await saveDeploy(unrecorded, context.clock(), context, withTimeout());
}

/** Asks Lambda when the consumer's code or configuration last changed. */
async function compareWithLambda(context: OperationsContext, cache: Cache) {
  const { consumer } = context;
  const [recorded, current] = await Promise.all([
    listDeploys(context),
    consumer &&
      cache(
        "function",
        () =>
          consumer.lambda.send(
            new GetFunctionConfigurationCommand({ FunctionName: consumer.name }),
            withTimeout(),
          ),
        () => CONTROL_PLANE_MILLISECONDS,
      ),
  ]);
  if (!current?.LastModified) return { recorded };
  const at = isoTime(Date.parse(current.LastModified));
  if (recorded.some((deploy) => deploy.at === at)) return { recorded };
  return { recorded, unrecorded: { at, code_sha256: current.CodeSha256 ?? "" } };
}
