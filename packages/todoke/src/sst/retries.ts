import { limits } from "@todoke/core/base/limits";
import { formatRetryPolicy } from "@todoke/core/retrying/policy";

/** SQS's default. */
const VISIBILITY_SECONDS = 30;

/**
 * The variable `TODOKE_RETRIES` for the function that reads a queue. It is made from the deployed
 * queue, because the app may have supplied or transformed it.
 *
 * @param isQuick gets the receives that the queue allows
 */
export function retriesOf(
  queue: sst.aws.Queue,
  isQuick: (receives: number) => boolean,
): $util.Output<string> {
  const { visibilityTimeoutSeconds, redrivePolicy } = queue.nodes.queue;
  return $output({ visibilityTimeoutSeconds, redrivePolicy }).apply((deployed) => {
    const { maxReceiveCount = limits.maxReceives } = JSON.parse(deployed.redrivePolicy || "{}");
    // SQS accepts the count as a number or as a text.
    const maxAttempts = Number(maxReceiveCount);
    return formatRetryPolicy({
      isQuick: isQuick(maxAttempts),
      pauseSeconds: deployed.visibilityTimeoutSeconds ?? VISIBILITY_SECONDS,
      maxAttempts,
    });
  });
}
