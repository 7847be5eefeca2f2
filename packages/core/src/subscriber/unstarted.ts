// A notification can wait behind a failure, or for a batch with more time, and never get a claim.
// If a deploy removes its handler meanwhile, the subscriber would skip it like any type without a
// handler. So it gets a released claim here, from which removed-handler.ts sees that it is
// unfinished.
//
// Its retry row is not enough: a subscriber may have no access to Ops, and a notification that an
// operator sends again has a new message id.

import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import type { TimeLeft } from "../base/time.ts";
import { isFailedCondition } from "../dynamodb/conditions.ts";
import { writeEach } from "../retrying/rows.ts";
import { buildSubscriberKeys, type EventName, isOfType } from "./key.ts";
import type { Subscriber } from "./subscriber.ts";

/** Creates a released claim for each event. It changes no item that exists, and never throws. */
export const noteUnstarted = (
  events: readonly EventName[],
  timeLeft: TimeLeft,
  { name, dynamodb, tableName }: Subscriber,
): Promise<void> =>
  writeEach(events, timeLeft, async (event, abortSignal) => {
    for (const key of buildSubscriberKeys(name, event)) {
      const command = new UpdateItemCommand({
        TableName: tableName,
        Key: { event_id: { S: key } },
        UpdateExpression:
          "SET claimed_until = :zero, attempts = :zero, event_type = :type, stage_uuid = :true",
        ConditionExpression: "attribute_not_exists(event_id)",
        ExpressionAttributeValues: {
          ":zero": { N: "0" },
          ":type": { S: event.eventType },
          ":true": { BOOL: true },
        },
        ReturnValuesOnConditionCheckFailure: "ALL_OLD",
      });
      try {
        await dynamodb.send(command, { abortSignal });
        return;
      } catch (error) {
        if (!isFailedCondition(error)) throw error;
        if (isOfType(error.Item ?? {}, event.eventType)) return;
      }
    }
  });
