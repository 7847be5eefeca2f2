// The rows of the events that a function retries, as the overview reads them.
import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { OpsKind, QueueReader } from "@todoke/core/ops/kinds";
import { opsQuery, readOpsItem } from "@todoke/core/ops/store";
import { isCurrent, isWait, retryKinds } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";

const COLUMNS = [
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
export type Retry = Pick<RetryColumns, (typeof COLUMNS)[number]>;

export interface Retries {
  readonly rows: readonly Retry[];
  /** There are more rows. These are a random sample, because their ids are. */
  readonly isCapped: boolean;
  /** Epoch milliseconds. */
  readonly readAt: number;
}

export const NO_RETRIES: Retries = { rows: [], isCapped: false, readAt: 0 };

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
      rows: stored.filter((row) => isCurrent(row, readAt) && !isGivenUp(row, readAt)),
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
    rows.push(...Items.map((item) => readOpsItem(kind, item)));
    ExclusiveStartKey = LastEvaluatedKey;
  } while (ExclusiveStartKey && rows.length < most);
  return { rows, isCapped: ExclusiveStartKey !== undefined };
}

export type Failure = Retry & { readonly failing_since: string };

/** The rows whose last attempt has failed. A conflict is a failure too. */
export const failuresOf = (rows: readonly Retry[]): Failure[] =>
  rows.filter((row): row is Failure => row.failing_since !== undefined);

/** The rows that wait on purpose, and those behind one in its message or its FIFO group. */
export function waitsOf(rows: readonly Retry[]): Retry[] {
  const groupOf = (row: Retry) => row.message_group_id ?? row.message_id;
  const held = new Set(rows.filter(({ reason }) => isWait(reason)).map(groupOf));
  return rows.filter((row) => row.failing_since === undefined && held.has(groupOf(row)));
}

/** SQS counts messages, and one message can hold several events. */
export const countMessagesOf = (rows: readonly Retry[]): number =>
  new Set(rows.map(({ message_id }) => message_id)).size;

/** An attempt has failed although the event had been failing for too long already. */
export const isOverdue = ({ failing_since, last_at }: Failure, behindSeconds: number): boolean =>
  Date.parse(last_at) - Date.parse(failing_since) >= behindSeconds * 1_000;

/** Since when some events have failed, and their last error. Times are ISO 8601. */
export interface Failing {
  readonly since: string;
  readonly failed_at: string;
  readonly error: string;
}

/** @param failures at least one */
export function failingOf(failures: readonly Failure[]): Failing {
  const first = failures.reduce((a, b) => (a.failing_since <= b.failing_since ? a : b));
  const last = failures.reduce((a, b) => (a.last_at >= b.last_at ? a : b));
  return { since: first.failing_since, failed_at: last.last_at, error: last.error ?? last.reason };
}
