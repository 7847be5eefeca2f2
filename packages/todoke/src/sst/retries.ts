import { limits } from "@todoke/core/base/limits";
import type { RetryPolicy } from "@todoke/core/retrying/policy";

/** SQS's default. */
const VISIBILITY_SECONDS = 30;

/**
 * How SQS retries the messages of a queue. It is read from the deployed queue,
 * because the app may have supplied or transformed it.
 *
 * @param isQuick decides whether there are quick retries, from the number of receives that the
 * queue allows
 */
export function deriveRetryPolicy(
  queue: sst.aws.Queue,
  isQuick: (receives: number) => boolean,
): $util.Output<RetryPolicy> {
  const { visibilityTimeoutSeconds, redrivePolicy } = queue.nodes.queue;
  return $output({ visibilityTimeoutSeconds, redrivePolicy }).apply((deployed) => {
    const { maxReceiveCount = limits.maxReceives } = JSON.parse(deployed.redrivePolicy || "{}");
    // SQS accepts the count as a number or as a text.
    const maxAttempts = Number(maxReceiveCount);
    return {
      isQuick: isQuick(maxAttempts),
      pauseSeconds: deployed.visibilityTimeoutSeconds ?? VISIBILITY_SECONDS,
      maxAttempts,
    };
  });
}
