import type { QueueRecord } from "./message.ts";

export const isFifo = (record: Pick<QueueRecord, "eventSourceARN">): boolean =>
  record.eventSourceARN.endsWith(".fifo");

/** The group in which a message keeps its order. A standard queue keeps none, even with a group id. */
export const messageGroupOf = (record: QueueRecord): string | undefined =>
  isFifo(record) ? (record.attributes.MessageGroupId ?? "") : undefined;

/** The members of a group before the first one that matches; all of them if none does. */
export function before<Member>(
  group: readonly Member[],
  matches: (member: Member) => boolean,
): readonly Member[] {
  const index = group.findIndex(matches);
  return index === -1 ? group : group.slice(0, index);
}
