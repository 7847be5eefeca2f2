import { buildMessagingNames, PLAIN_PREFIX } from "../base/names.ts";
import { type CallListener, pass } from "../faults/gateway.ts";
import type { Messaging } from "./queues.ts";

/**
 * Scripts send to `todoke-events`. If that is the queue of a component that does not run, for example
 * after a rename, their calls go to the first running component with the same kind of queue
 * (standard or FIFO).
 */
export function keepPlainQueueName(
  gateway: { onCall(listener: CallListener): unknown },
  running: readonly Messaging[],
): void {
  for (const fifo of [false, true]) {
    const plainName = buildMessagingNames(PLAIN_PREFIX, fifo).events;
    const names = running.map(({ events }) => events.name);
    const replacement = names.find((name) => name.endsWith(".fifo") === fifo);
    if (replacement === undefined || names.includes(plainName)) continue;
    gateway.onCall(({ phase, service, parsed }) => {
      const key = "QueueUrl" in parsed ? "QueueUrl" : "QueueName";
      const urlOrName = String(parsed[key]);
      if (phase !== "request" || service !== "sqs" || urlOrName.split("/").at(-1) !== plainName)
        return pass;
      const changed = { ...parsed, [key]: urlOrName.slice(0, -plainName.length) + replacement };
      return {
        kind: "change",
        body: Buffer.from(JSON.stringify(changed)),
        mapAnswer: (response) => response,
      };
    });
  }
}
