import { LambdaClient } from "@aws-sdk/client-lambda";
import { createRelay } from "./create-relay.ts";
import { withIdleLimit } from "./idle-connections.ts";

// SQS retries the batch, so the SDK must not start the function a second time.
const lambda = withIdleLimit(new LambdaClient({ maxAttempts: 1 }));

/**
 * In a stage of `sst dev`, this function reads a queue in place of the consumer or a subscriber,
 * and passes each batch on. create-relay.ts says why.
 */
export const handler = createRelay(lambda, process.env.TODOKE_RELAY_TO ?? "", Date.now);
