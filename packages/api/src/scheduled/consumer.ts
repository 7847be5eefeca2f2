import type { TimeLeft } from "@todoke/core/base/time";
import { recordDeploy } from "../activity/deploys.ts";
import type { OperationsContext } from "../base/context.ts";
import { applyWaitingRequest } from "../health/consumer.ts";

/**
 * Applies a waiting request to pause or resume the consumer, and records a deploy.
 *
 * @returns Lambda's error, if it has refused the request
 */
export async function watchConsumer(
  context: OperationsContext,
  timeLeft: TimeLeft,
): Promise<string | undefined> {
  if (context.consumer === undefined) return undefined;
  const error = await applyWaitingRequest(timeLeft, context);
  await recordDeploy(context);
  return error;
}
