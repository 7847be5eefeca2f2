import {
  DeleteMessageBatchCommand,
  ReceiveMessageCommand,
  type ReceiveMessageRequest,
  type ReceiveMessageResult,
} from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { deletesMessagesIf, inDays, intercept, mapItems, onSendMessages } from "../decorators.ts";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const OUTAGES = "outages are not the event's fault";

/** Overrides columns of the items that transactions put. */
const mapPuts = (change: (item: Item, system: System) => Item | false): Decorators =>
  mapItems((item, system) =>
    item.Put?.Item
      ? { Put: { ...item.Put, Item: { ...item.Put.Item, ...change(item.Put.Item, system) } } }
      : item,
  );

const takesAllForSent = (isStored: (reason: string) => boolean): Decorators => ({
  deadLetters: (real) => ({
    async send(all, timeLeft) {
      await real.send(
        all.filter(({ reason }) => isStored(reason)),
        timeLeft,
      );
      return all.map(() => ({ kind: "sent" }));
    },
  }),
});

/** Bugs in storing and redriving dead letters, and in counting crashes. */
export const deadLetterBugs: readonly Bug[] = [
  bug(
    "deletes a message whose dead letter was not stored",
    "no loss",
    "dead letters",
    takesAllForSent(() => true),
  ),
  bug(
    "takes different content under one id for a copy",
    "no loss",
    "different content",
    takesAllForSent((reason) => reason !== "payload_mismatch"),
  ),
  bug(
    "deletes the copy of an event that was not recorded",
    "no loss",
    "random",
    deletesMessagesIf(
      (event, all) => all.find(({ eventId }) => eventId === event.eventId) !== event,
    ),
  ),
  bug(
    "stores a redelivered dead letter twice",
    "one effect",
    "dead letters",
    mapPuts(({ pk, message_id }, { clock }) => {
      if (!pk?.S?.startsWith("message")) return false;
      return {
        pk: { S: `${pk.S} ${clock()}` },
        ...(message_id && { message_id: { S: `${message_id.S} ${clock()}` } }),
      };
    }),
  ),
  bug(
    "stores a dead letter without its body",
    "no loss",
    "dead letters",
    mapItems((item) => (item.Put?.Item?.chunk ? [] : item)),
  ),
  bug(
    "lets an open dead letter expire",
    "no loss",
    "dead letters",
    mapPuts(({ status }, system) => status?.S === "open" && { ttl: inDays(14, system) }),
  ),
  bug(
    "keeps the TTL of a restored dead letter's body",
    "no loss",
    "discarded",
    mapItems((item) =>
      item.Update?.TableName === "TodokeDeadLetters" && !item.Update.ExpressionAttributeValues
        ? []
        : item,
    ),
  ),
  bug(
    "writes a dead letter without a condition",
    "no loss",
    "dead letters",
    mapItems((item) =>
      item.Put?.TableName === "TodokeDeadLetters"
        ? { Put: { ...item.Put, ConditionExpression: undefined } }
        : item,
    ),
  ),
  bug(
    "deletes a message of the dead-letter queue before it is a row",
    "no loss",
    "redriven",
    intercept<ReceiveMessageRequest, ReceiveMessageResult>(
      "sqs",
      ReceiveMessageCommand,
    )(async (input, send, { sqs }) => {
      const { Messages = [] } = await send(input);
      const Entries = Messages.map(({ MessageId, ReceiptHandle }) => ({
        Id: MessageId,
        ReceiptHandle,
      }));
      await sqs.send(new DeleteMessageBatchCommand({ QueueUrl: input.QueueUrl, Entries }));
      return { Messages };
    }),
  ),
  bug(
    "resolves a dead letter before it is sent",
    "no loss",
    "redriven",
    mapPuts(({ job }) => job?.M?.outcome?.S === "moved" && { status: { S: "resolved" } }),
  ),
  bug(
    "ignores a redrive that SQS refused",
    "no loss",
    "redriven",
    onSendMessages(async (input, send) => {
      await send(input).catch(() => undefined);
      return {
        Failed: [],
        Successful: input.Entries?.map(({ Id }) => ({ Id, MessageId: Id, MD5OfMessageBody: "" })),
      };
    }),
  ),
  bug(
    "discards dead letters that were not selected",
    "no loss",
    "discarded",
    mapPuts(({ letters }) => letters !== undefined && { letters: { M: {} } }),
  ),
  bug(
    "redrives a message group with one deduplication id",
    "no loss",
    "redriven on FIFO",
    onSendMessages((input, send) =>
      send({
        ...input,
        Entries: input.Entries?.map((entry) => ({
          ...entry,
          MessageDeduplicationId: entry.MessageGroupId,
        })),
      }),
    ),
  ),
  bug(
    "forgets an unfinished job",
    "no loss",
    "redriven",
    mapItems((item) => (item.Update?.Key?.id?.S === "jobs" ? [] : item)),
  ),
  bug("never counts a crash", "isolation", "crashing message", {
    crashes: () => ({ markInProgress: async () => {} }),
  }),
  bug("never clears a crash count", OUTAGES, "hours without Postgres", {
    crashes: () => ({ clear: async () => {} }),
  }),
  bug("counts receives for crashes", OUTAGES, "hours without Postgres", {
    handler: (real, system) => ({
      async process(records) {
        const receives = records.map(
          ({ messageId, attributes }) =>
            [messageId, Number(attributes.ApproximateReceiveCount) - 2] as const,
        );
        await system().crashes.markInProgress(new Map(receives), system().timeLeft);
        return real.process(records);
      },
    }),
  }),
  bug("counts a crash against the whole batch", OUTAGES, "crashing message", {
    crashes: (real) => ({
      async countCrashes(ids, timeLeft) {
        const most = Math.max(0, ...(await real.countCrashes(ids, timeLeft)).values());
        return new Map(ids.map((id) => [id, most]));
      },
    }),
  }),
  bug("clears a crash count before SQS deletes the message", "isolation", "two crashing messages", {
    crashes: (real) => ({
      async countCrashes(ids, timeLeft) {
        const counts = await real.countCrashes(ids, timeLeft);
        await real.clear(
          ids.filter((id) => (counts.get(id) ?? 0) >= limits.maxCrashes),
          timeLeft,
        );
        return counts;
      },
    }),
  }),
];
