import { LambdaClient } from "@aws-sdk/client-lambda";
import type { ConsumerFunction } from "@todoke/operations/base/context";
import { Resource } from "sst";
import { withIdleLimit } from "./idle-connections.ts";

/**
 * The consumer's Lambda function, and a client with which the API and the sweeper call it. It is
 * not in wiring.ts, so that the consumer itself loads no Lambda client.
 */
export const consumer: ConsumerFunction | undefined =
  "TodokeConsumer" in Resource
    ? { ...Resource.TodokeConsumer, lambda: withIdleLimit(new LambdaClient()) }
    : undefined;
