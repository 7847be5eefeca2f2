import { messagingNames, PLAIN_PREFIX } from "../base/names.ts";
import { type CallListener, pass } from "../faults/gateway.ts";
import type { Messaging } from "./queues.ts";

/**
 * Scripts send to `todoke-events`. If that is the queue of a component that does not run, for example
 * after a rename, their calls go to the first component of its kind that does.
 */
export function keepPlainQueueName(
  gateway: { onCall(listener: CallListener): unknown },
  running: readonly Messaging[],
): void {
  for (const fifo of [false, true]) {
    const plain = messagingNames(PLAIN_PREFIX, fifo).events;
    const names = running.map(({ events }) => events.name);
    const instead = names.find((name) => name.endsWith(".fifo") === fifo);
    if (instead === undefined || names.includes(plain)) continue;
    gateway.onCall(({ phase, service, parsed }) => {
      const key = "QueueUrl" in parsed ? "QueueUrl" : "QueueName";
      const given = String(parsed[key]);
      if (phase !== "request" || service !== "sqs" || given.split("/").at(-1) !== plain)
        return pass;
      const changed = { ...parsed, [key]: given.slice(0, -plain.length) + instead };
      return {
        kind: "change",
        body: Buffer.from(JSON.stringify(changed)),
        mapAnswer: (one) => one,
      };
    });
  }
}
