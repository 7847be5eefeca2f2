// Answers a delivery that comes before the end of a delay. See delay.ts.
import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { abortBefore, isoTime, type TimeLeft } from "../base/time.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import type { Inbox } from "./claim.ts";
import type { Early } from "./delay.ts";
import type { Carrier, SubscriberOutcome } from "./outcome.ts";

/**
 * Gives the message back, without a call of the handler. The delay is checked again, because this
 * message may be another copy, or may have used up receives. It never throws.
 */
export async function answerEarlyDelivery(
  { key, item }: Early,
  carrier: Carrier | undefined,
  timeLeft: TimeLeft,
  { dynamodb, tableName }: Inbox,
  warn: Warn,
): Promise<SubscriberOutcome> {
  // This message is listed as undelivered already.
  if (carrier && item.given_up?.SS?.includes(carrier.messageId)) return { kind: "skipped" };
  const not_before = isoTime(Number(item.not_before?.N));
  const error = await carrier?.delaying?.check(not_before);
  if (carrier === undefined || error === undefined)
    return { kind: "given-back", why: "delayed", not_before };

  const notMoved = await carrier.moveToUndelivered(error, "subscriber_gave_up");
  if (notMoved) warn({ code: "give_up_failed", cause: notMoved.cause });
  const addGivenUp = new UpdateItemCommand({
    TableName: tableName,
    Key: { event_id: { S: key } },
    UpdateExpression: "ADD given_up :ids",
    ConditionExpression: "attribute_exists(event_id)",
    ExpressionAttributeValues: { ":ids": { SS: [carrier.messageId] } },
  });
  const isGivenUp =
    notMoved === undefined &&
    (await dynamodb
      .send(addGivenUp, { abortSignal: abortBefore(timeLeft, 500) })
      .then(Boolean, () => false));
  return isGivenUp
    ? { kind: "given-up", error }
    : { kind: "given-back", why: "handler_failed", error };
}
