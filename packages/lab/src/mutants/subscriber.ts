import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { intercept, mapSubscriberUpdates, onTransaction, onUpdate } from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

const onSend = intercept("sqs", SendMessageBatchCommand);

/** Planted bugs in a subscriber's `once`, `remember` and `send`. */
export const subscriberBugs: readonly Bug[] = [
  defineBug(
    "erases the remembered result with a new claim",
    "one effect",
    "label",
    onUpdate((input, send) =>
      send({
        ...input,
        UpdateExpression: input.UpdateExpression?.replace("REMOVE #ttl", "$&, remembered"),
        // The old item would still give this attempt the result.
        ReturnValues: input.ReturnValues && "ALL_NEW",
      }),
    ),
  ),
  defineBug(
    "keeps the remembered result only in memory",
    "one effect",
    "label without SQS",
    onUpdate(async (input, send) =>
      input.UpdateExpression?.includes("remembered =") ? {} : send(input),
    ),
  ),
  defineBug(
    "goes on although the remembered result is not stored",
    "one effect",
    "label on FIFO",
    onUpdate((input, send) =>
      input.UpdateExpression?.startsWith("SET remembered")
        ? send(input).catch(() => ({}))
        : send(input),
    ),
  ),
  defineBug(
    "leaves the remembered result in the receipt",
    "payloads expire",
    "label",
    mapSubscriberUpdates(({ UpdateExpression }) => ({
      UpdateExpression: UpdateExpression?.replace(", remembered", ""),
    })),
  ),
  defineBug(
    "writes the receipt without waiting for send",
    "no loss",
    "label",
    onSend(async (input, send) => {
      send(input).catch(() => undefined);
      return { Successful: input.Entries?.map(({ Id }) => ({ Id, MessageId: "assumed" })) };
    }),
  ),
  defineBug(
    "writes the receipt with the rows, although the handler goes on",
    "steps of a subscriber",
    "email after once",
    mapSubscriberUpdates(({ UpdateExpression }) => ({
      UpdateExpression: UpdateExpression?.includes("once_committed =")
        ? UpdateExpression.replace("SET ", "SET done_at = :claim, ")
        : UpdateExpression,
    })),
  ),
  defineBug(
    "forgets the commit of once with a new claim",
    "steps of a subscriber",
    "email after once",
    onUpdate((input, send) =>
      send({
        ...input,
        UpdateExpression: input.UpdateExpression?.replace("REMOVE #ttl", "$&, once_committed"),
        // The old item would still tell this attempt of the commit.
        ReturnValues: input.ReturnValues && "ALL_NEW",
      }),
    ),
  ),
  defineBug(
    "notes the commit of once before it writes the rows",
    "steps of a subscriber",
    "email after once",
    onTransaction(async (input, send) => {
      const [note, ...rows] = input.TransactItems ?? [];
      if (note?.Update?.TableName !== "SubscriberInbox") return send(input);
      await send({ TransactItems: [note] });
      return send({ TransactItems: rows });
    }),
  ),
];
