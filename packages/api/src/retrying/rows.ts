// Reads the rows of the events that a function retries, for the list and for the overview.
// Their keys are message ids, which have no useful order. An index by time would make each attempt
// pay twice. So all rows are read, and both share the read of a long list.
import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { OpsKind, QueueReader } from "@todoke/core/ops/kinds";
import { opsQuery, readOpsItem, type Stored } from "@todoke/core/ops/store";
import { isCurrent, isWait, retryKinds } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";

const COLUMNS = [
  "id",
  "message_id",
  "event_id",
  "event_type",
  "message_group_id",
  "reason",
  "dependency",
  "error",
  "waits_for",
  "attempts",
  "sent_at",
  "first_at",
  "failing_since",
  "last_at",
  "deadline",
  "expires_at",
] as const;
export type Retry = Pick<Stored<RetryColumns>, (typeof COLUMNS)[number]>;

export interface Retries {
  readonly rows: readonly Retry[];
  /** There are more rows. These are a random sample, because their ids are. */
  readonly isCapped: boolean;
  /** With the rows that no longer count. */
  readonly storedCount: number;
  /** Epoch milliseconds. */
  readonly readAt: number;
}

export const NO_RETRIES: Retries = { rows: [], isCapped: false, storedCount: 0, readAt: 0 };

/** Per shard, of every request. */
const FIRST_ROWS = 50;
/** Per shard. All are read, so that thousands of waits cannot hide a few failures. */
const MOST_ROWS = 3_000;
/** A cached read is used this long per row, so that it reads 500 rows a second at most. */
const MILLISECONDS_PER_ROW = 2;

/** @param cache for a long list. A short one is always read again. */
export async function readRetries(
  reader: QueueReader,
  cache: Cache,
  context: OperationsContext,
): Promise<Retries> {
  const read = async (most: number) => {
    const readAt = context.clock();
    const shards = await Promise.all(
      retryKinds(reader).map((kind) => readShard(kind, most, context)),
    );
    const stored = shards.flatMap(({ rows }) => rows);
    return {
      rows: stored.filter((row) => isRetrying(row, readAt)),
      isCapped: shards.some(({ isCapped }) => isCapped),
      readAt,
      storedCount: stored.length,
    };
  };
  const first = await read(FIRST_ROWS);
  if (!first.isCapped) return first;
  return cache(
    `retries ${JSON.stringify(reader)}`,
    () => read(MOST_ROWS),
    ({ storedCount }) => storedCount * MILLISECONDS_PER_ROW,
  );
}

export const isRetrying = (row: Retry, now: number): boolean =>
  isCurrent(row, now) && !isGivenUp(row, now);

/** SQS has moved its message, and no attempt is left to delete the row. A wait ends with an attempt. */
const isGivenUp = ({ reason, deadline }: Retry, now: number): boolean =>
  !isWait(reason) && Date.parse(deadline) < now;

async function readShard(kind: OpsKind<RetryColumns>, most: number, context: OperationsContext) {
  const rows: Retry[] = [];
  let ExclusiveStartKey: Item | undefined;
  do {
    const query = new QueryCommand({
      ...opsQuery(kind, context),
      ConsistentRead: false,
      ProjectionExpression: COLUMNS.map((name) => `#${name}`).join(", "),
      ExpressionAttributeNames: Object.fromEntries(COLUMNS.map((name) => [`#${name}`, name])),
      Limit: most - rows.length,
      ExclusiveStartKey,
    });
    const { Items = [], LastEvaluatedKey } = await context.dynamodb.send(query);
    rows.push(...Items.map((item) => readOpsItem(kind, inColumnOrder(item))));
    ExclusiveStartKey = LastEvaluatedKey;
  } while (ExclusiveStartKey && rows.length < most);
  return { rows, isCapped: ExclusiveStartKey !== undefined };
}

/**
 * DynamoDB promises no order of attributes, and the local engine shuffles them for each item. V8 then
 * gives each row a shape of its own, which makes every pass over thousands of rows much slower.
 */
function inColumnOrder(item: Item): Item {
  const ordered: Item = {};
  for (const name of COLUMNS) if (item[name]) ordered[name] = item[name];
  return ordered;
}
