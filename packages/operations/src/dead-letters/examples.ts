import { QueryCommand } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { type GroupCounter, groupShard } from "@todoke/core/dead-letters/items";
import { type DeadLetterTable, readDeadLetters } from "@todoke/core/dead-letters/table";
import { withoutAdvice } from "@todoke/core/dead-letters/text";
import { readFacts } from "@todoke/core/upgrades/stored-errors";
import pMap from "p-map";
import { type EarlierAttempt, toEarlierAttempt } from "../contract/error-facts.ts";
import { messageIdOf } from "./query.ts";

interface Example extends EarlierAttempt {
  readonly example: string | undefined;
}

/**
 * The error of one open dead letter per group. It is read from the row each time and is not
 * cached, so that it disappears with that row.
 *
 * @param counters the latest counter of each group
 * @returns the errors by group
 */
export async function readExamples(
  counters: readonly GroupCounter[],
  table: DeadLetterTable,
): Promise<ReadonlyMap<string, Example>> {
  async function read(messageIds: readonly string[]) {
    const rows = [...(await readDeadLetters(messageIds, table)).values()];
    return rows.filter(({ status }) => status === "open");
  }
  const latest = await read(counters.map(({ latest }) => latest.message_id));
  // A counter still names its latest dead letter after that one has left the group.
  const without = counters.filter(({ group }) => !latest.some((row) => row.group === group));
  const ids = await pMap(without, (counter) => newestOf(counter, table), {
    concurrency: limits.concurrency,
  });
  const rows = [...latest, ...(await read(ids.flat()))];
  return new Map(
    rows.map((row) => {
      const example = row.detail && withoutAdvice(row.reason, row.detail);
      return [row.group, { example, ...toEarlierAttempt(readFacts(row, row.detail)) }];
    }),
  );
}

async function newestOf(counter: GroupCounter, table: DeadLetterTable): Promise<string[]> {
  const { Items = [] } = await table.dynamodb.send(
    new QueryCommand({
      TableName: table.tables.TodokeDeadLetters,
      IndexName: "by_group",
      KeyConditionExpression: "group_shard = :shard",
      ExpressionAttributeValues: { ":shard": { S: groupShard(counter) } },
      ScanIndexForward: false,
      Limit: 1,
    }),
  );
  return Items.map(messageIdOf);
}
