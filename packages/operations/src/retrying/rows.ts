// Reads the rows of the events that a function retries, for the list and for the overview.
// Their keys are message ids, which have no useful order, so all rows are read. For a long list,
// recent.ts reads far fewer.
import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { OpsKind, QueueReader } from "@todoke/core/ops/kinds";
import { opsQuery, readOpsItem } from "@todoke/core/ops/store";
import type { Stored } from "@todoke/core/ops/table";
import { isCurrent, isWait, retryKinds } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";

export const COLUMNS = [
  "id",
  "message_id",
  "event_id",
  "event_type",
  "message_group_id",
  "redriven",
  "reason",
  "dependency",
  "error",
  "error_facts",
  "waits_for",
  "attempts",
  "sent_at",
  "first_at",
  "waiting_since",
  "failing_since",
  "last_at",
  "next_at",
  "paused_until",
  "deadline",
  "expires_at",
] as const;
type StoredRetry = Pick<Stored<RetryColumns>, (typeof COLUMNS)[number]>;

export interface RetryRow extends Omit<StoredRetry, "expires_at"> {
  /** It has no event id and no texts, and its group has another name. */
  readonly isFromSnapshot?: true;
}

export interface Retries {
  readonly rows: readonly RetryRow[];
  /** There are more rows. These are a random sample, because their ids are. */
  readonly isCapped: boolean;
  /** How many rows were read, with those that no longer count. */
  readonly scanned: number;
  /** Epoch milliseconds. */
  readonly readAt: number;
  /** A short list is always from the table. */
  readonly source: "table" | "cache" | "snapshot";
  /** The read has failed, so the empty `rows` say nothing. */
  readonly isUnread?: true;
}

export const NO_RETRIES: Retries = {
  rows: [],
  isCapped: false,
  scanned: 0,
  readAt: 0,
  source: "table",
};

/** Per shard, of every request. */
export const FIRST_ROWS = 50;
/** Per shard. All are read, so that thousands of waits cannot hide a few failures. */
const MOST_ROWS = 3_000;
/** A cached read is used this long per row, so that it reads 500 rows a second at most. */
const MILLISECONDS_PER_ROW = 2;

/** @param cache for a long list. A short one is always read again. */
export async function readAllRetries(
  reader: QueueReader,
  cache: Cache,
  context: OperationsContext,
): Promise<Retries> {
  const first = await readFirstRetries(reader, FIRST_ROWS, context);
  if (!first.isCapped) return first;
  const all = await cache(
    `retries ${JSON.stringify(reader)}`,
    () => readFirstRetries(reader, MOST_ROWS, context),
    ({ scanned }) => scanned * MILLISECONDS_PER_ROW,
  );
  return { ...all, source: "cache" };
}

export async function readFirstRetries(
  reader: QueueReader,
  perShard: number,
  context: OperationsContext,
): Promise<Retries> {
  const readAt = context.clock();
  const shards = await Promise.all(
    retryKinds(reader).map((kind) => readShard(kind, perShard, context)),
  );
  const stored = shards.flatMap(({ rows }) => rows);
  return {
    rows: stored.filter((row) => isRetrying(row, readAt)),
    isCapped: shards.some(({ isCapped }) => isCapped),
    scanned: stored.length,
    readAt,
    source: "table",
  };
}

export const isRetrying = (row: StoredRetry, now: number): boolean =>
  isCurrent(row, now) && !isGivenUp(row, now);

/** SQS has moved its message, and no attempt is left to delete the row. A wait ends with an attempt. */
const isGivenUp = ({ reason, deadline }: RetryRow, now: number): boolean =>
  !isWait(reason) && Date.parse(deadline) < now;

async function readShard(kind: OpsKind<RetryColumns>, most: number, context: OperationsContext) {
  const rows: StoredRetry[] = [];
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
