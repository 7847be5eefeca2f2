// A subscriber claims a notification in its inbox while it handles it, and a killed process leaves
// its claim behind. On AWS, SQS redelivers the message after six timeouts, when every such claim
// has expired. Locally it does so after a second, and the message would use up its attempts against
// the claim. So the local system ends the claims of dead processes itself.

import { type DynamoDBClient, paginateScan, UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { ignoreFailedCondition } from "@todoke/core/dynamodb/conditions";

/** A claim has its end in one of these. `once` moves it to the second. */
const LEASE_COLUMNS = ["claimed_until", "held_until"];

/**
 * Lets the claims of a subscriber expire that no running process owns.
 *
 * @param TableName the subscriber's inbox
 * @param runningHaveEnded waits for the invocations that run when it is called
 */
export async function releaseOrphanedClaims(
  dynamodb: DynamoDBClient,
  TableName: string,
  runningHaveEnded: () => Promise<unknown> = async () => {},
): Promise<void> {
  // Not 0: that means released, and the subscriber would not know of the crash.
  const expired = { ":expired": { N: "1" } };
  const scan = {
    TableName,
    ConsistentRead: true,
    FilterExpression: LEASE_COLUMNS.map((column) => `${column} > :expired`).join(" OR "),
    ExpressionAttributeValues: expired,
  };
  const pages = await Array.fromAsync(paginateScan({ client: dynamodb }, scan));
  // A claim does not name its process. A claim that is still there after this wait has no owner.
  await runningHaveEnded();
  for (const { event_id, claim } of pages.flatMap(({ Items = [] }) => Items)) {
    if (event_id === undefined || claim === undefined) continue;
    // The process may have called `once` after the scan, so both columns are tried.
    for (const column of LEASE_COLUMNS) {
      const release = new UpdateItemCommand({
        TableName,
        Key: { event_id },
        UpdateExpression: `SET ${column} = :expired`,
        ConditionExpression: `claim = :claim AND ${column} > :expired`,
        ExpressionAttributeValues: { ...expired, ":claim": claim },
      });
      await dynamodb.send(release).catch(ignoreFailedCondition);
    }
  }
}
