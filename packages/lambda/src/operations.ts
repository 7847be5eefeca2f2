import { wirePublishing } from "@todoke/core/wiring/publishing";
import type { OperationsContext } from "@todoke/operations/base/context";
import { Resource } from "sst";
import { consumer } from "./consumer-function.ts";
import { sqs } from "./sqs.ts";
import { publishing } from "./wiring.ts";

/** What manual actions and jobs need, in the API function and in the sweeper function. */
export const operations: OperationsContext = {
  ...wirePublishing(publishing),
  sqs,
  queues: {
    events: Resource.EventQueue.url,
    deadLetters: Resource.DeadLetterQueue.url,
    deadLettersSupplied: Resource.DeadLetterQueue.supplied,
    undelivered: Resource.SubscriptionDeadLetters.url,
  },
  consumer,
};
