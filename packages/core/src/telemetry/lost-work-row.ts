// The row in Ops for one problem of lost work. Several processes add their warnings to it, in any
// order.

import type { TransactWriteItem, UpdateItemOutput as Updated } from "@aws-sdk/client-dynamodb";
import { errorName } from "../base/errors.ts";
import { daysToSeconds, limits } from "../base/limits.ts";
import { isoTime } from "../base/time.ts";
import { isFailedCondition } from "../dynamodb/conditions.ts";
import { queryAll } from "../dynamodb/pages.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import type { LostWorkColumns } from "../ops/columns.ts";
import { kinds, type OpsRow } from "../ops/kinds.ts";
import { buildOpsQuery, computeOpsTtl, getOpsRow, parseOpsItem, toOpsKey } from "../ops/store.ts";
import type { OpsTable, Stored } from "../ops/table.ts";
import { updateReport } from "./reporting.ts";

/**
 * No event shows that the app's code is fixed. So a problem ends when an operator marks it as
 * fixed, or else this long before the row's `ttl`.
 *
 * The end is computed from the `ttl`, because a stored row can have a shorter one. Its problem
 * keeps its end, and does not become open again.
 */
const EXPIRY_MARGIN_SECONDS = daysToSeconds(1);
/** A warning after a longer gap gets a new alert, and fires the alarm again. */
export const QUIET_MILLISECONDS = 3_600_000;

export interface LostWorkRow extends LostWorkColumns {
  /** Epoch seconds. */
  readonly ttl: number;
}

/** When the problem ends if no operator marks it as fixed, in epoch milliseconds. */
export const computeLostWorkEnd = ({ ttl }: LostWorkRow): number =>
  (ttl - EXPIRY_MARGIN_SECONDS) * 1_000;

export const isMarkedFixed = ({ last_at, fixed_up_to = "" }: LostWorkColumns): boolean =>
  last_at <= fixed_up_to;

/**
 * Whether the overview shows the problem.
 *
 * @param now epoch milliseconds
 */
export const isLostWorkOpen = (row: LostWorkRow, now: number): boolean =>
  !isMarkedFixed(row) && computeLostWorkEnd(row) > now;

/** Limits for `event_ids`. Each poll of the overview reads the row, so it must stay small. */
export const MOST_IDS = 100;
/** A longer event id is not listed. */
export const ID_BYTES = 200;

export type NewWarnings = LostWorkColumns &
  Required<Pick<LostWorkColumns, "count" | "first_sent_at" | "event_ids">>;

/** {@link isLostWorkOpen} as a condition of DynamoDB. */
const IS_OPEN = "#ttl > :ended AND (attribute_not_exists(fixed_up_to) OR fixed_up_to < #last_at)";

/**
 * Adds warnings to their row, with the first of three updates whose condition holds:
 *
 * - `extend`: there is no row yet, or its problem is open and has no newer warning. The `first_`
 *   columns stay, so the problem keeps its first event.
 * - `beginAnew`: the problem has ended, and these warnings are later. They begin a new one.
 * - `onlyCount`: the row already has a warning that is at least as new.
 *
 * This usually takes one call, and a second for a subscriber's first events. It throws the error of
 * DynamoDB.
 */
export async function addWarnings(
  row: OpsRow<LostWorkColumns>,
  { event_ids, ...warnings }: NewWarnings,
  table: OpsTable,
  abortSignal: AbortSignal,
): Promise<void> {
  const now = table.clock();
  const { count, first_sent_at } = warnings;
  const columns = { ...warnings, first_saved_at: isoTime(now), ttl: computeOpsTtl(row, now) };
  const definedColumns = Object.entries(columns).filter(([, value]) => value);

  /** @returns undefined if its condition fails */
  const update = (input: Parameters<typeof updateReport>[2]): Promise<Updated | undefined> =>
    updateReport(table, row, { ...input, ReturnValues: "ALL_NEW" }, abortSignal).catch((error) => {
      if (isFailedCondition(error)) return undefined;
      // An operator's "mark as fixed" is a transaction on this row, and the SDK does not retry
      // after a conflict with it.
      if (errorName(error) === "TransactionConflictException") return update(input);
      throw error;
    });
  const sharedInput = {
    ExpressionAttributeNames: Object.fromEntries(
      definedColumns.map(([name]) => [`#${name}`, name]),
    ),
    values: {
      ...Object.fromEntries(definedColumns.map(([name, value]) => [`:${name}`, value])),
      ":ended": Math.floor(now / 1_000) + EXPIRY_MARGIN_SECONDS,
    },
  };
  const names = definedColumns.map(([name]) => name);
  const toSetClause = (name: string) => `#${name} = :${name}`;
  const clausesKeepingFirst = names
    .filter((name) => name !== "count")
    .map((name) =>
      name.startsWith("first_")
        ? `#${name} = if_not_exists(#${name}, :${name})`
        : toSetClause(name),
    );
  const extend = {
    ...sharedInput,
    UpdateExpression: `SET ${clausesKeepingFirst.join(", ")} ADD #count :count`,
    ConditionExpression: `attribute_not_exists(id) OR (${IS_OPEN} AND #last_at <= :last_at)`,
  };
  const beginAnew = {
    ...sharedInput,
    UpdateExpression: `SET ${names.map(toSetClause).join(", ")} REMOVE event_ids`,
    ConditionExpression: `NOT (${IS_OPEN}) AND #last_at < :last_at`,
  };
  const onlyCount = {
    UpdateExpression: "ADD #count :count",
    ConditionExpression: "last_at >= :last_at",
    ExpressionAttributeNames: { "#count": "count" },
    values: { ":count": count, ":last_at": warnings.last_at },
  };

  let saved: Updated | undefined;
  // One of the three conditions is always true. All fail only if the row changes between the calls,
  // and `abortSignal` limits the loop.
  while (saved === undefined)
    saved = (await update(extend)) ?? (await update(beginAnew)) ?? (await update(onlyCount));
  // The row keeps the earliest `first_sent_at`, whichever process saves first.
  if ((saved.Attributes?.first_sent_at?.S ?? "") > first_sent_at) {
    await update({
      UpdateExpression: "SET first_sent_at = :sent",
      ConditionExpression: "first_sent_at > :sent",
      values: { ":sent": first_sent_at },
    });
  }
  // Ids are added while the row's count before these warnings was below the limit.
  if (event_ids.length > 0 && Number(saved.Attributes?.count?.N) - count < MOST_IDS) {
    await update({
      UpdateExpression: "SET event_ids = list_append(if_not_exists(event_ids, :none), :ids)",
      ConditionExpression: "attribute_exists(id)",
      values: { ":none": [], ":ids": event_ids },
    });
  }
}

/** All rows, also those that are not open. It is eventually consistent. */
export async function readLostWork(table: OpsTable): Promise<LostWorkRow[]> {
  const query = { ...buildOpsQuery(kinds.lostWork, table), ConsistentRead: false };
  const { items } = await queryAll(query, table.dynamodb);
  return items.map((item) => ({ ...parseOpsItem(kinds.lostWork, item), ttl: Number(item.ttl?.N) }));
}

export async function findLostWork(
  {
    subscriber,
    code,
    event_type = "",
  }: Pick<LostWorkColumns, "subscriber" | "code" | "event_type">,
  table: OpsTable,
): Promise<Stored<LostWorkColumns> | undefined> {
  const row = kinds.lostWork.row(subscriber, code, event_type);
  // DynamoDB refuses a longer key.
  return Buffer.byteLength(row.id) > limits.sortKeyBytes ? undefined : getOpsRow(row, table);
}

/** The write for the audit entry's transaction. It fails if the warnings up to that time are already marked. */
export const markLostWorkFixed = (
  tables: TableNames<"Ops">,
  { id }: Stored<LostWorkColumns>,
  upTo: string,
): TransactWriteItem => ({
  Update: {
    TableName: tables.Ops,
    Key: toOpsKey({ ...kinds.lostWork, id }),
    UpdateExpression: "SET fixed_up_to = :time",
    ConditionExpression:
      "attribute_exists(id) AND (attribute_not_exists(fixed_up_to) OR fixed_up_to < :time)",
    ExpressionAttributeValues: { ":time": { S: upTo } },
  },
});
