import { LambdaClient } from "@aws-sdk/client-lambda";
import type { ConsumerFunction } from "@todoke/operations/base/context";
import { Resource } from "sst";

/** For the API and the sweeper. Not in wiring.ts, so that the consumer loads no Lambda client. */
export const consumer: ConsumerFunction | undefined =
  "TodokeConsumer" in Resource
    ? { ...Resource.TodokeConsumer, lambda: new LambdaClient() }
    : undefined;
