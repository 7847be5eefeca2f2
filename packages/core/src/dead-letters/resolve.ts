import { DeleteItemCommand, PutItemCommand, QueryCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { toItem, toPlain } from "../dynamodb/attribute-value.ts";
import { isDenied } from "../upgrades/old-role.ts";
import { bodiesOf } from "./items.ts";
import { closed, currentBody, type DeadLetterRow, type Resolution, withResult } from "./row.ts";
import { type DeadLetterTable, type Decide, updateDeadLetters } from "./table.ts";

/** What became of a redriven dead letter that the consumer has finished. */
export interface RedriveResult {
  readonly row_id: string;
  /** SHA-256 of the body that was processed. */
  readonly hash: string;
  readonly action: Resolution;
  readonly at: string;
  /** Undefined if the app has redriven it with SQS. */
  readonly job_id?: string | undefined;
  readonly event_count?: number;
  /** Set if the message held one event. */
  readonly event_id?: string | undefined;
}

/** Results wait in Ops under this kind if the consumer's role may not use the table of dead letters. */
const KIND = "redrive_result";

const keyOf = ({ row_id, at, hash }: RedriveResult) =>
  toItem({ kind: KIND, id: `${at} ${row_id} ${hash}` }, "Ops");

/**
 * Resolves the dead letters of these results. Doing so twice changes nothing.
 *
 * @throws if DynamoDB is unavailable or the time runs out
 */
export async function resolveDeadLetters(
  results: readonly RedriveResult[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<void> {
  const byRow = Map.groupBy(results, ({ row_id }) => row_id);
  const decide: Decide = (row, id) => {
    if (row === undefined || row.status === "resolved") return undefined;
    const result = byRow.get(id)?.find((one) => resolves(one, row));
    if (result === undefined) return undefined;
    const { at, action, job_id, event_id } = result;
    const named = event_id === undefined ? row : { ...row, event_id, event_id_guessed: false };
    return { after: withResult(closed(named, { at, action, job_id }), action) };
  };
  await updateDeadLetters([...byRow.keys()], decide, timeLeft, table);
}

function resolves({ hash, action, job_id, event_id }: RedriveResult, row: DeadLetterRow): boolean {
  // If the message failed as a whole, its new failure has already given the job that result.
  const isAwaited = row.job?.outcome === "moved" && row.job.id === job_id;
  if (action === "split" && !isAwaited) return false;
  if (hash === currentBody(row).hash) return true;
  // An operator has corrected the body since: the result of the correction decides.
  if (job_id !== undefined || bodiesOf(row).some((body) => body.hash === hash)) return false;
  // The app has edited the copy. That is a correction, unless it is another event now.
  return event_id !== undefined && (row.event_id_guessed || event_id === row.event_id);
}

/** As {@link resolveDeadLetters}. Without the permission, it leaves the results to the sweeper. */
export async function reportResults(
  results: readonly RedriveResult[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<void> {
  const { dynamodb, tables, clock } = table;
  const save = (result: RedriveResult) => {
    const ttl = Math.floor(clock() / 1_000) + daysToSeconds(limits.queueRetentionDays);
    const Item = { ...keyOf(result), ...toItem({ result, ttl }, "Ops") };
    const abortSignal = abortBefore(timeLeft, 1_000);
    return dynamodb.send(new PutItemCommand({ TableName: tables.Ops, Item }), { abortSignal });
  };
  try {
    await resolveDeadLetters(results, timeLeft, table);
  } catch (error) {
    if (!isDenied(error)) throw error;
    // If its only event has failed again, the copy brings that result.
    const final = results.filter(
      ({ action, event_count }) => action !== "split" || event_count !== 1,
    );
    await pMap(final, save, { concurrency: limits.concurrency });
  }
}

const WAITING_PER_QUERY = 100;

/**
 * Applies the results that {@link reportResults} has left in Ops.
 *
 * @throws if DynamoDB is unavailable or the time runs out
 */
export async function applyWaitingResults(
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<void> {
  const { dynamodb, tables } = table;
  const { Items = [], LastEvaluatedKey } = await dynamodb.send(
    new QueryCommand({
      TableName: tables.Ops,
      KeyConditionExpression: "kind = :kind",
      ExpressionAttributeValues: { ":kind": { S: KIND } },
      ConsistentRead: true,
      Limit: WAITING_PER_QUERY,
    }),
  );
  // Only `reportResults` writes these items.
  const results = Items.map((item) => toPlain(item).result as RedriveResult);
  await resolveDeadLetters(results, timeLeft, table);
  const remove = (result: RedriveResult) =>
    dynamodb.send(new DeleteItemCommand({ TableName: tables.Ops, Key: keyOf(result) }));
  await pMap(results, remove, { concurrency: limits.concurrency });
  if (LastEvaluatedKey !== undefined) await applyWaitingResults(timeLeft, table);
}
