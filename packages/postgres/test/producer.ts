// `send` with `tx` and its consumer, on real engines. Only the event queue is a list in memory.
import { randomUUID } from "node:crypto";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import { createRegistry, defineEvent, type RegistryOptions } from "@todoke/core/definition/event";
import type { QueueRecord } from "@todoke/core/messages/message";
import { sendInTransaction } from "@todoke/core/sending/in-transaction";
import { toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { z } from "zod";
import { createSenderTransaction } from "../src/sender.ts";
import { type SqlWorld, summarizeOutcomes } from "./world.ts";

export const invoiceSent = defineEvent({
  type: "invoice.sent",
  schema: z.object({ id: z.string(), yen: z.number() }),
  eventId: ({ id }) => id,
  notify: ({ yen }) => ({ body: { yen } }),
});

interface Options {
  readonly groupId?: string;
  /** SQS has the messages, and `send` fails all the same. */
  readonly losesAnswer?: boolean;
}

export function createQueue(world: SqlWorld) {
  const records: QueueRecord[] = [];
  const time = { ahead: 0 };
  return {
    records,
    time,
    send: async (tx: unknown, payloads: unknown, { losesAnswer, ...options }: Options = {}) =>
      sendInTransaction(
        createSenderTransaction(tx),
        randomUUID(),
        () => toOutgoingEvents(invoiceSent, payloads),
        async (events) => {
          for (const { body } of events)
            records.push(createQueueRecord(body, { messageId: randomUUID(), ...options }));
          if (losesAnswer) throw new Error("SQS did not answer");
        },
      ),
    /** Delivers all messages, and deletes those that the consumer has finished. */
    async deliver(database: SenderDatabase | undefined, options?: RegistryOptions) {
      const registry = createRegistry([invoiceSent], options);
      const clock = () => world.aws.host.clock() + time.ahead;
      const consumer = wireConsumer({
        ...world.aws.host,
        ...world.inbox,
        registry,
        database,
        clock,
      });
      const batch = records.splice(0);
      const { events, failedMessageIds } = await consumer.process(batch, () => 30_000);
      for (const record of batch.filter(({ messageId }) => failedMessageIds.includes(messageId))) {
        const ApproximateReceiveCount = String(+record.attributes.ApproximateReceiveCount + 1);
        records.push({ ...record, attributes: { ...record.attributes, ApproximateReceiveCount } });
      }
      const outcomes = events.map(({ outcome }) => outcome);
      return { events, outcomes, summary: summarizeOutcomes(outcomes) };
    },
  };
}

export const ROLL_BACK = new Error("Roll back");

export const rolledBack = (transaction: Promise<unknown>) =>
  transaction.catch((error: unknown) => {
    if (error !== ROLL_BACK) throw error;
  });
