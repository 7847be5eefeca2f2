import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { setTimeout as wait } from "node:timers/promises";
import { SendMessageBatchCommand, type SQSClient } from "@aws-sdk/client-sqs";
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { messageBytes, toSdkAttributes } from "@todoke/core/messages/attributes";
import type { SendBody, SentEvents } from "@todoke/operations/contract";
import type { Message } from "../base/app.ts";
import type { System } from "./system.ts";

/**
 * On FIFO each message gets its own deduplication id, so that duplicates reach the consumer.
 *
 * @returns the ids that SQS gave the messages
 * @throws Error if SQS refuses one
 */
export async function sendMessages(
  sqs: SQSClient,
  QueueUrl: string,
  messages: readonly Message[],
  onSent: (count: number) => void = () => {},
): Promise<string[]> {
  const messageIds: string[] = [];
  const fifo = QueueUrl.endsWith(".fifo");
  const batches = inBatches(messages, {
    maxEntries: limits.queueBatchEntries,
    maxBytes: limits.queueMessageBytes,
    bytesOf: (message) => messageBytes({ messageAttributes: {}, ...message }),
  });
  for (const batch of batches) {
    const Entries = batch.map(({ body, group, messageAttributes }, index) => ({
      Id: String(index),
      MessageBody: body,
      MessageAttributes: messageAttributes && toSdkAttributes(messageAttributes),
      ...(fifo ? { MessageGroupId: group, MessageDeduplicationId: randomUUID() } : {}),
    }));
    const { Failed = [], Successful = [] } = await sqs.send(
      new SendMessageBatchCommand({ QueueUrl, Entries }),
    );
    if (Failed[0]) throw new Error(`SQS refused a message: ${Failed[0].Code} ${Failed[0].Message}`);
    messageIds.push(...Successful.flatMap(({ MessageId }) => MessageId ?? []));
    onSent(batch.length);
  }
  return messageIds;
}

/** The real message groups are unknown, so all messages share one and keep their order. */
export const toMessage = (body: string): Message => ({ body, group: "all" });

/** Keeps the items in order, and puts the copies of each at random places after it. */
export function withCopies<T>(items: readonly T[], deliveries: number): T[] {
  const placed = items.flatMap((item, index) =>
    Array.from({ length: deliveries }, (_, copy) => {
      return { item, place: copy === 0 ? index : index + Math.random() * (items.length - index) };
    }),
  );
  return placed.toSorted((a, b) => a.place - b.place).map(({ item }) => item);
}

function shuffle<T>(items: readonly T[]): T[] {
  const placed = items.map((item) => ({ item, place: Math.random() }));
  return placed.toSorted((a, b) => a.place - b.place).map(({ item }) => item);
}

/** Sends an app's demo messages, continuously and on demand. */
export interface Demo {
  /** Whether messages are sent continuously. */
  on: boolean;
  /** @returns the number of messages sent, and of duplicates and invalid ones among them */
  send(wanted: SendBody): Promise<SentEvents>;
  /** Sends one valid message. @returns its id in SQS */
  sendOne(): Promise<string | undefined>;
  stop(): Promise<void>;
}

/** The continuous messages include no invalid ones, so that a new system shows no warning. */
const PACE = { pauseMilliseconds: 600, duplicate_share: 0.15 };

/** @returns undefined if the component has no demo messages */
export function startDemo({
  component,
  clients,
  messaging,
  clock,
  sweeper,
}: System): Demo | undefined {
  const source = component.demo;
  if (source === undefined) return undefined;
  const stopping = new AbortController();
  let number = 0;
  const generate = (): Message => {
    number += 1;
    return source.message(number, clock.now(), Math.random);
  };
  const demo: Demo = {
    on: true,
    async send({ count, duplicate_share, malformed_share }) {
      const generated = Array.from({ length: count }, generate);
      const malformedCount = Math.round(count * malformed_share);
      const duplicates = Math.min(Math.round(count * duplicate_share), count - malformedCount);
      const messages = [
        ...generated
          .slice(0, malformedCount)
          .map((message) => source.malformed(message, Math.random)),
        ...generated.slice(malformedCount),
        ...generated.slice(malformedCount, malformedCount + duplicates),
      ];
      await sendMessages(clients.sqs, messaging.events.url, shuffle(messages));
      return { messages: messages.length, duplicates, malformed: malformedCount };
    },
    sendOne: async () => (await sendMessages(clients.sqs, messaging.events.url, [generate()]))[0],
    async stop() {
      stopping.abort();
      await sendingLoop;
    },
  };
  const stopped = once(stopping.signal, "abort");
  const run = async () => {
    for (;;) {
      const pause = PACE.pauseMilliseconds * (0.5 + Math.random());
      await wait(pause, undefined, { signal: stopping.signal }).catch(() => {});
      // Wait for the sweeper before the first message. A subscriber's rate can be compared with the
      // topic's only if a run of the sweeper has seen its earlier total.
      if (number === 0) await Promise.race([sweeper.idle(), stopped]);
      if (stopping.signal.aborted) return;
      const duplicate_share = Math.random() < PACE.duplicate_share ? 1 : 0;
      // A demo message that cannot be sent is dropped.
      if (demo.on)
        await demo.send({ count: 1, duplicate_share, malformed_share: 0 }).catch(() => {});
    }
  };
  const sendingLoop = run();
  return demo;
}
