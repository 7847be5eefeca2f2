import type { ReceiveMessageRequest, ReceiveMessageResult } from "@aws-sdk/client-sqs";
import { isCrossSite } from "@todoke/api/local-origin";
import { buildApp } from "fauxqs";
import { createClients, localRegion } from "../base/clients.ts";
import { addSystemAttributes, openStores, requestTrace, withSentMessages } from "./fauxqs.ts";
import { findHiddenMessage, listHiddenMessages, shortenDelays } from "./hidden-messages.ts";
import { createQueues, type Queue, type QueueOptions } from "./queues.ts";
import { deleteExpiredMessages, getRetentionMilliseconds } from "./retention.ts";

export interface MessagingOptions extends QueueOptions {
  /** Further components. @default none */
  readonly others?: readonly QueueOptions[] | undefined;
  /** Where messages are kept over restarts; without it, in memory. */
  readonly directory?: string | undefined;
}

/**
 * Starts SQS and SNS in this process.
 *
 * With a directory, messages and their receive counts survive a restart or a SIGKILL. FIFO
 * deduplication ids do not.
 */
export async function startMessaging(options: MessagingOptions) {
  const stores = await openStores(options.directory);
  // fauxqs's own start function listens on every interface and accepts requests from web pages.
  const app = buildApp({ logger: false, defaultRegion: localRegion, stores });
  app.addHook("onRequest", async ({ headers }, reply) => {
    if (isCrossSite(headers)) await reply.code(403).send();
  });
  app.addHook("preHandler", ({ headers, body }, _, done) =>
    requestTrace.run(headers["x-amzn-trace-id"]?.toString(), () => withSentMessages(body, done)),
  );
  app.addHook("preSerialization", async ({ headers, body }, _, response: ReceiveMessageResult) => {
    // The header says which request the body is.
    const isReceive = headers["x-amz-target"] === "AmazonSQS.ReceiveMessage";
    if (isReceive) addSystemAttributes(stores, body as ReceiveMessageRequest, response);
    return response;
  });
  app.addHook("onClose", async () => stores.close());
  const address = await app.listen({ port: 0, host: "127.0.0.1" });
  const inspectMessages = ({ name }: Pick<Queue, "name">) =>
    stores.sqsStore.inspectQueue(name)?.messages ?? { ready: [], delayed: [], inflight: [] };
  const getEngineQueue = ({ name }: Queue) => {
    const queue = stores.sqsStore.getQueueByName(name);
    if (queue === undefined) throw new Error(`The queue ${name} does not exist`);
    return queue;
  };
  const clients = createClients(address);
  const [messaging, ...others] = await createQueues(clients, [options, ...(options.others ?? [])])
    .catch(async (error: unknown) => {
      await app.close();
      throw error;
    })
    .finally(() => clients.destroy());
  return {
    ...messaging,
    /** The queues of the components after the first, in the order of the option `others`. */
    others,
    /** The names of all queues, also of those that only earlier runs have used. */
    queueNames: (): string[] => [...stores.sqsStore.allQueues()].map(({ name }) => name),
    /** Where SQS and SNS listen, e.g. `http://127.0.0.1:4566`. */
    address,
    stop: (): Promise<void> => app.close(),
    /** Ends long polls early until `work` is done. A poller stops only between two polls. */
    withShortPolls(work: Promise<void>): Promise<void> {
      const timer = setInterval(() => {
        for (const queue of stores.sqsStore.allQueues()) queue.cancelWaiters();
      }, 50);
      return work.finally(() => clearInterval(timer));
    },
    /** Counts the messages by state, without receiving any. */
    inspect(queue: Pick<Queue, "name">) {
      const { ready, delayed, inflight } = inspectMessages(queue);
      // fauxqs moves messages between these lists only on a receive, so compare with the clock.
      const now = Date.now();
      const stillDelayed = delayed.filter(({ delayUntil = 0 }) => delayUntil > now).length;
      const stillInflight = inflight.filter((entry) => entry.visibilityDeadline > now).length;
      const total = ready.length + delayed.length + inflight.length;
      return {
        ready: total - stillDelayed - stillInflight,
        delayed: stillDelayed,
        inflight: stillInflight,
      };
    },
    /** A FIFO queue drops a message whose deduplication id it has seen, also after a purge. */
    forgetSentIds: (queue: Queue) => getEngineQueue(queue).deduplicationCache.clear(),
    hiddenIn: (queue: Queue) => listHiddenMessages(getEngineQueue(queue)),
    findHidden: (queue: Queue, receiptHandle: string) =>
      findHiddenMessage(getEngineQueue(queue), receiptHandle),
    shortenDelays: (queue: Queue, milliseconds: number) =>
      shortenDelays(getEngineQueue(queue), milliseconds),
    /** How long the queue keeps a message, in milliseconds. */
    retentionOf: (queue: Queue): number => getRetentionMilliseconds(getEngineQueue(queue)),
    deleteExpired: (queue: Queue, ageOf: (sentAt: number) => number) =>
      deleteExpiredMessages(getEngineQueue(queue), ageOf),
    /** When the first delayed message becomes visible, in epoch milliseconds. Infinity without one. */
    firstDelayEnd: (queue: Queue): number =>
      inspectMessages(queue).delayed.reduce(
        (first, { delayUntil = 0 }) => Math.min(first, delayUntil),
        Infinity,
      ),
    /**
     * When the oldest message was sent, in epoch milliseconds. On AWS, CloudWatch reports its age.
     *
     * @param mostReceives messages that were received more often are left out
     */
    oldestIn(queue: Pick<Queue, "name">, mostReceives = Infinity): number | undefined {
      const { ready, delayed, inflight } = inspectMessages(queue);
      const messages = [...ready, ...delayed, ...inflight.map(({ message }) => message)].filter(
        ({ approximateReceiveCount }) => approximateReceiveCount <= mostReceives,
      );
      return messages.length === 0
        ? undefined
        : messages.reduce((oldest, message) => Math.min(oldest, message.sentTimestamp), Infinity);
    },
  };
}
