import { errorText } from "@todoke/core/base/errors";
import type { TimeLeft } from "@todoke/core/base/time";
import { recordDeploy } from "../activity/deploys.ts";
import type { OperationsContext } from "../base/context.ts";
import { applyWaitingRequest } from "../health/consumer.ts";

/**
 * Applies a waiting request to pause or resume the consumer, and records a deploy.
 *
 * @returns the error, if something failed; it never throws
 */
export async function watchConsumer(
  context: OperationsContext,
  timeLeft: TimeLeft,
): Promise<string | undefined> {
  if (context.consumer === undefined) return undefined;
  try {
    const error = await applyWaitingRequest(timeLeft, context);
    await recordDeploy(context);
    return error;
  } catch (error) {
    return errorText(error);
  }
}
