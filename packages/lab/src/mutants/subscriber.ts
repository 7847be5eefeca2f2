import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { intercept, mapItems } from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

const onUpdate = intercept("dynamodb", UpdateItemCommand);
const onSend = intercept("sqs", SendMessageBatchCommand);

/** Planted bugs in a subscriber's `remember` and `send`. */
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
    mapItems(({ Update, ...other }) =>
      Update
        ? {
            Update: {
              ...Update,
              UpdateExpression: Update.UpdateExpression?.replace(", remembered", ""),
            },
          }
        : other,
    ),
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
];
