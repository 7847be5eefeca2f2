import type { QueueRecord } from "./message.ts";

export const isFifo = (record: Pick<QueueRecord, "eventSourceARN">): boolean =>
  record.eventSourceARN.endsWith(".fifo");

/** The group in which a message keeps its order. A standard queue keeps none, even with a group id. */
export const messageGroupOf = (record: QueueRecord): string | undefined =>
  isFifo(record) ? (record.attributes.MessageGroupId ?? "") : undefined;
