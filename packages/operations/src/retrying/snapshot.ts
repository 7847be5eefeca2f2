// Saves and reads the snapshot: a long list of retrying events, as the sweeper last read it. The
// snapshot has each row's reason, type and times, so the overview's rules need no second form of
// them. It has nothing that a viewer may not see, and nothing to erase: no event id, no text, and
// no group's name.
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import type { QueueReader } from "@todoke/core/ops/kinds";
import {
  listSnapshotParts,
  readSnapshotPart,
  saveSnapshotPart,
} from "@todoke/core/retrying/snapshots";
import type { OperationsContext } from "../base/context.ts";
import type { Retries, RetryRow } from "./rows.ts";

/** A shorter list is cheap enough to read whole. */
const LEAST_ROWS = 1_000;
const TIMEOUT_MILLISECONDS = 3_000;

/** @throws the error of DynamoDB */
export async function saveRetrySnapshot(
  reader: QueueReader,
  { rows, isCapped, readAt }: Retries,
  context: OperationsContext,
): Promise<void> {
  if (rows.length < LEAST_ROWS) return;
  const parts = listSnapshotParts(reader);
  const strippedRows = withoutTexts(rows);
  const size = Math.ceil(strippedRows.length / parts.length);
  const saves = parts.map(async (part, index) => {
    const json = JSON.stringify(strippedRows.slice(index * size, (index + 1) * size));
    const columns = { read_at: readAt, capped: isCapped, rows: await promisify(gzip)(json) };
    const abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS);
    await saveSnapshotPart(part, columns, context, { abortSignal });
  });
  await Promise.all(saves);
}

/** Names each column, so that a new one is not stored by accident. */
function withoutTexts(rows: readonly RetryRow[]): RetryRow[] {
  // A group is named after one of its rows.
  const groupNames = new Map(rows.map(({ message_group_id, id }) => [message_group_id, id]));
  return rows.map((row) => ({
    id: row.id,
    message_id: row.message_id,
    message_group_id: row.message_group_id && groupNames.get(row.message_group_id),
    isFromSnapshot: true,
    ...(row.redriven && { redriven: row.redriven }),
    event_type: row.event_type,
    reason: row.reason,
    dependency: row.dependency,
    attempts: row.attempts,
    sent_at: row.sent_at,
    first_at: row.first_at,
    ...(row.waiting_since && { waiting_since: row.waiting_since }),
    failing_since: row.failing_since,
    last_at: row.last_at,
    next_at: row.next_at,
    paused_until: row.paused_until,
    ...(row.granted_until && { granted_until: row.granted_until }),
    deadline: row.deadline,
  }));
}

/**
 * @param isCurrent by the time of the sweeper's read, in epoch milliseconds
 * @returns undefined if there is no current snapshot, or if its parts are from different runs
 */
export async function readRetrySnapshot(
  reader: QueueReader,
  isCurrent: (readAt: number) => boolean,
  context: OperationsContext,
): Promise<Retries | undefined> {
  const [firstPart, ...otherParts] = listSnapshotParts(reader);
  const first = firstPart && (await readSnapshotPart(firstPart, context));
  if (first === undefined || !isCurrent(first.read_at)) return undefined;
  const parts = [
    first,
    ...(await Promise.all(otherParts.map((part) => readSnapshotPart(part, context)))),
  ];
  const rows: RetryRow[][] = [];
  for (const part of parts) {
    if (part?.read_at !== first.read_at) return undefined;
    rows.push(JSON.parse(String(await promisify(gunzip)(part.rows))));
  }
  const { capped: isCapped, read_at: readAt } = first;
  return { rows: rows.flat(), isCapped, readAt, scanned: parts.length, source: "snapshot" };
}
