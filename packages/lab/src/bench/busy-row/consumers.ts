// The handlers that the model of a busy row compares. They are the real ones, with simulated
// clients and a virtual clock.
import { limits } from "@todoke/core/base/limits";
import type { Random } from "@todoke/core/base/time";
import { createRegistry } from "@todoke/core/definition/event";
import { localTableNames } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublisher } from "@todoke/core/wiring/publisher";
import { defineCounter } from "../../contestants/bench-mergeable-event.ts";
import { createPatternHandler } from "../../contestants/published.ts";
import type { Clients } from "./aws.ts";
import type { VirtualClock } from "./clock.ts";

export type Contestant = "mergeable" | "not mergeable" | "by hand";

/** @returns the ids of the messages that SQS must deliver again */
export type Handler = (records: readonly QueueRecord[]) => Promise<readonly string[]>;

/** One instance of the function, with the component's default timeout and retries. */
export function createHandler(
  contestant: Contestant,
  clients: Clients,
  { now, sleep }: VirtualClock,
  random: Random,
): Handler {
  if (contestant === "by hand") {
    const handler = createPatternHandler(clients);
    return async (Records) =>
      (await handler({ Records })).batchItemFailures.map(({ itemIdentifier }) => itemIdentifier);
  }
  const topicArn = "arn:aws:sns:ap-northeast-1:000000000000:notifications";
  const consumer = wireConsumer({
    ...wirePublisher({ ...clients, topicArn, tables: localTableNames, clock: now, sleep, random }),
    registry: createRegistry([defineCounter({ isMarked: contestant === "mergeable" })], {}),
    component: "lab",
    tableKeys: { Things: ["id"] },
    queues: { deadLetters: "dead-letters" },
    retryPolicy: {
      isQuick: true,
      pauseSeconds: limits.visibilitySeconds,
      maxAttempts: limits.maxReceives,
    },
  });
  return async (records) => {
    const deadline = now() + limits.consumerTimeoutSeconds * 1_000;
    return (await consumer.handle(records, () => deadline - now())).failedMessageIds;
  };
}
