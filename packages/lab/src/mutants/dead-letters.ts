import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { intercept, mapItems, toTtlAttribute } from "../decorators.ts";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, defineBug } from "./bug.ts";

const onSendMessages = intercept("sqs", SendMessageBatchCommand);

/** Overrides columns of the items that transactions put. */
const mapPuts = (change: (item: Item, system: System) => Item | false): Decorators =>
  mapItems((item, system) =>
    item.Put?.Item
      ? { Put: { ...item.Put, Item: { ...item.Put.Item, ...change(item.Put.Item, system) } } }
      : item,
  );

/** Planted bugs in storing and redriving dead letters, and in counting crashes. */
export const deadLetterBugs: readonly Bug[] = [
  defineBug(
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
  defineBug(
    "lets an open dead letter expire",
    "no loss",
    "dead letters",
    mapPuts(({ status }, system) => status?.S === "open" && { ttl: toTtlAttribute(14, system) }),
  ),
  defineBug(
    "writes a dead letter without a condition",
    "no loss",
    "dead letters",
    mapItems((item) =>
      item.Put?.TableName === "TodokeDeadLetters"
        ? { Put: { ...item.Put, ConditionExpression: undefined } }
        : item,
    ),
  ),
  defineBug(
    "resolves a dead letter before it is sent",
    "no loss",
    "redriven",
    mapPuts(({ job }) => job?.M?.outcome?.S === "moved" && { status: { S: "resolved" } }),
  ),
  defineBug(
    "discards dead letters that were not selected",
    "no loss",
    "discarded",
    mapPuts(({ letters }) => letters !== undefined && { letters: { M: {} } }),
  ),
  defineBug(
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
  defineBug(
    "forgets an unfinished job",
    "no loss",
    "redriven",
    mapItems((item) => (item.Update?.Key?.id?.S === "jobs" ? [] : item)),
  ),
  defineBug("never counts a crash", "isolation", "crashing message", {
    crashes: () => ({ markInProgress: async () => {} }),
  }),
  defineBug(
    "never clears a crash count",
    "outages are not the event's fault",
    "hours without Postgres",
    {
      crashes: () => ({ clear: async () => {} }),
    },
  ),
  defineBug(
    "clears a crash count before SQS deletes the message",
    "isolation",
    "two crashing messages",
    {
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
    },
  ),
];
