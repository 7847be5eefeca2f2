// On AWS a message returns after six timeouts, when every claim that stopped it has ended. Locally
// it returns after a second. So that it does not use up its attempts, the local system ends the
// claims of dead processes itself.
import {
  ConditionalCheckFailedException,
  type DynamoDBClient,
  paginateScan,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";

/**
 * Releases the claims of a subscriber that no running process owns.
 *
 * @param TableName the subscriber's inbox
 * @param runningHaveEnded waits for the invocations that run when it is called
 */
export async function releaseOrphanedClaims(
  dynamodb: DynamoDBClient,
  TableName: string,
  runningHaveEnded: () => Promise<unknown> = async () => {},
): Promise<void> {
  const none = { ":none": { N: "0" } };
  const scan = {
    TableName,
    ConsistentRead: true,
    FilterExpression: "claimed_until > :none",
    ExpressionAttributeValues: none,
  };
  const pages = await Array.fromAsync(paginateScan({ client: dynamodb }, scan));
  // A claim does not name its process. One that is still there after this wait has no owner.
  await runningHaveEnded();
  for (const { event_id, claim } of pages.flatMap(({ Items = [] }) => Items)) {
    if (event_id === undefined || claim === undefined) continue;
    const release = new UpdateItemCommand({
      TableName,
      Key: { event_id },
      UpdateExpression: "SET claimed_until = :none",
      ConditionExpression: "claim = :claim",
      ExpressionAttributeValues: { ...none, ":claim": claim },
    });
    await dynamodb.send(release).catch((error: unknown) => {
      if (!(error instanceof ConditionalCheckFailedException)) throw error;
    });
  }
}
