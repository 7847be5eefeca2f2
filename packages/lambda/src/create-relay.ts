import { InvokeCommand, type LambdaClient } from "@aws-sdk/client-lambda";
import { asObject } from "@todoke/core/base/object";
import type { Clock } from "@todoke/core/base/time";
import { isDevStubResponse } from "@todoke/operations/base/dev-stub";
import type { SQSEvent } from "aws-lambda";

/**
 * Waiting for SST's stub costs money. So after the stub has reported that `sst dev` is not running,
 * retries fail at once for this long. It is shorter than the time between two receives, so a single
 * batch is tried every time.
 */
const SKIP_MILLISECONDS = 180_000;

/**
 * Creates a handler that passes each batch to a live function. When `sst dev` is not running, that
 * function's stub reports a success, and Lambda would delete the batch. This handler fails instead.
 *
 * @param target the name of the live function
 */
export function createRelay(
  lambda: LambdaClient,
  target: string,
  clock: Clock,
): (event: Partial<SQSEvent>) => Promise<unknown> {
  let skipUntil = 0;
  return async (event) => {
    // A new message is always tried: it may be the first after `sst dev` was started again.
    if (clock() < skipUntil && hasOnlyRetries(event)) throw new SstDevNotRunning();
    const { FunctionError, Payload } = await lambda.send(
      new InvokeCommand({ FunctionName: target, Payload: JSON.stringify(event) }),
    );
    const response: unknown = JSON.parse(Payload?.transformToString() || "null");
    if (isDevStubResponse(response)) {
      skipUntil = clock() + SKIP_MILLISECONDS;
      throw new SstDevNotRunning();
    }
    skipUntil = 0;
    if (!FunctionError) return response;
    const { errorType = "Error", errorMessage = "" } = asObject(response);
    throw Object.assign(new Error(String(errorMessage)), { name: errorType });
  };
}

const hasOnlyRetries = ({ Records = [] }: Partial<SQSEvent>): boolean =>
  Records.length > 0 &&
  Records.every(({ attributes }) => Number(attributes?.ApproximateReceiveCount) > 1);

class SstDevNotRunning extends Error {
  override readonly name = "SstDevNotRunning";
  constructor() {
    super("sst dev is not running. The messages stay in the queue.");
  }
}
