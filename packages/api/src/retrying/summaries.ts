import { QueryCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { OpsKind } from "@todoke/core/ops/kinds";
import { opsQuery } from "@todoke/core/ops/store";
import { retryKinds } from "@todoke/core/retrying/rows";
import type { OperationsContext } from "../base/context.ts";
import type { Reader } from "./readers.ts";

// The keys of retry rows are message ids, which have no useful order. An index by time would make
// each attempt pay twice. So the list reads a few columns of all rows, and sorts them itself.

/** The columns by which the list filters and sorts. */
export interface Summary {
  readonly id: string;
  readonly first_at: string;
  readonly reason: string;
  readonly event_id: string | undefined;
  readonly event_type: string | undefined;
  readonly message_group_id: string | undefined;
}

export interface Summaries {
  /** Without expired rows. */
  readonly rows: readonly Summary[];
  /** With expired rows. */
  readonly scanned: number;
  readonly capped: boolean;
}

/** A query reads one megabyte. A reader's 12 megabytes hold about 20,000 rows with short errors. */
const QUERIES_PER_SHARD = 3;

export async function readSummaries(
  reader: Reader,
  context: OperationsContext,
): Promise<Summaries> {
  const shards = await Promise.all(retryKinds(reader.key).map((kind) => readShard(kind, context)));
  return {
    rows: shards.flatMap(({ rows }) => rows),
    scanned: shards.reduce((sum, { scanned }) => sum + scanned, 0),
    capped: shards.some(({ capped }) => capped),
  };
}

async function readShard(kind: OpsKind, context: OperationsContext): Promise<Summaries> {
  const all = opsQuery(kind, context);
  const query = {
    ...all,
    ConsistentRead: false,
    ProjectionExpression: "id, first_at, reason, event_id, event_type, message_group_id",
    FilterExpression: "expires_at > :now",
    ExpressionAttributeValues: {
      ...all.ExpressionAttributeValues,
      ":now": { S: isoTime(context.clock()) },
    },
  };
  const rows: Summary[] = [];
  let scanned = 0;
  let ExclusiveStartKey: Item | undefined;
  for (let count = 0; count < QUERIES_PER_SHARD; count++) {
    const page = await context.dynamodb.send(new QueryCommand({ ...query, ExclusiveStartKey }));
    rows.push(...(page.Items ?? []).map(toSummary));
    scanned += page.ScannedCount ?? 0;
    ExclusiveStartKey = page.LastEvaluatedKey;
    if (ExclusiveStartKey === undefined) break;
  }
  return { rows, scanned, capped: ExclusiveStartKey !== undefined };
}

const toSummary = (item: Item): Summary => ({
  id: item.id?.S ?? "",
  first_at: item.first_at?.S ?? "",
  reason: item.reason?.S ?? "",
  event_id: item.event_id?.S,
  event_type: item.event_type?.S,
  message_group_id: item.message_group_id?.S,
});
