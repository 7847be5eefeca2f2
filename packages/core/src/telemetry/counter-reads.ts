// Reads the rows that counters.ts writes.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import { kinds } from "../ops/kinds.ts";
import { buildOpsRangeQuery, queryOpsRows } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { STEPS, type Step } from "./counters.ts";

export interface CounterQuery {
  readonly step: Step;
  /** A period or a row's id. Both ends are included. */
  readonly from: string;
  readonly to: string;
  readonly isNewestFirst?: boolean;
  /** A page has up to 1 MB, and costs up to 128 read units. @default all */
  readonly mostPages?: number;
  /** @default as many as fit */
  readonly rowsPerPage?: number;
}

/**
 * Returns the items as they are stored, because their columns vary. The read is eventually
 * consistent.
 */
export async function readCounterItems(
  { step, from, to, isNewestFirst, mostPages = Infinity, rowsPerPage }: CounterQuery,
  table: OpsTable,
): Promise<{ readonly items: readonly Item[]; readonly isCapped: boolean }> {
  const items: Item[] = [];
  // DynamoDB refuses a reversed range. The query adds `~` to its end, which sorts after all ids of
  // that period.
  if (from > `${to}~`) return { items, isCapped: false };
  let ExclusiveStartKey: Item | undefined;
  let pages = 0;
  do {
    const query = new QueryCommand({
      ...buildOpsRangeQuery(kinds[step], from, to, table),
      ScanIndexForward: !isNewestFirst,
      Limit: rowsPerPage,
      ExclusiveStartKey,
    });
    const { Items = [], LastEvaluatedKey } = await table.dynamodb.send(query);
    items.push(...Items);
    ExclusiveStartKey = LastEvaluatedKey;
    pages += 1;
  } while (ExclusiveStartKey && pages < mostPages);
  return { items, isCapped: ExclusiveStartKey !== undefined };
}

/** The newest period that has a row, such as `2026-05-20T17` for an hour. */
export async function findLastCountedPeriod(
  step: Step,
  table: OpsTable,
): Promise<string | undefined> {
  const { rows } = await queryOpsRows(kinds[step], table, { limit: 1, isDescending: true });
  return rows[0]?.id.slice(0, STEPS[step].idLength);
}
