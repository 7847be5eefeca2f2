// The sweeper uses this file to find the due inbox rows, claim them, and store the result of each
// attempt.

import type { AttributeValue, BatchStatementRequest } from "@aws-sdk/client-dynamodb";
import { printable } from "../base/text.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { pickTable } from "../dynamodb/handle.ts";
import { type DueTimes, type PageOptions, queryIndex } from "../inbox/indexes.ts";
import { createReadOptions, findItems } from "../inbox/reads.ts";
import { type InboxRow, readRow, shardOf, stoppedPartition } from "../inbox/row.ts";
import {
  type BacklogOptions,
  type Change,
  createAbortOptions,
  createMarks,
  createStatementRunner,
  type Mark,
  type Marks,
} from "./marks.ts";

export type { BacklogOptions, Change, DueTimes, Mark };

/** An entry of the `pending` index. */
export interface DueKey {
  readonly eventId: string;
  readonly shard: string;
  /** ISO 8601. */
  readonly dueAt: string;
}

export interface DuePage {
  readonly keys: readonly DueKey[];
  /** Pass it to read the next page. Undefined after the last page. */
  readonly next: Item | undefined;
}

/** A row that is reserved for one publish attempt. Other runs leave it alone until `nextDueAt`. */
export interface Claim {
  readonly row: InboxRow;
  /** ISO 8601. */
  readonly nextDueAt: string;
}

/**
 * The pending rows of the inbox. Reads may throw. Changes never throw: they return one result per
 * row, in the order given.
 */
export interface Backlog extends Marks {
  /** One page of a shard's pending rows, those due earliest first. */
  due(
    shard: string,
    times: DueTimes,
    limit: number,
    timeLeft: TimeLeft,
    from?: DuePage["next"],
  ): Promise<DuePage>;
  /** @returns the number of rows after `from`; a lower bound if DynamoDB stopped at 1 MB */
  countDue(
    shard: string,
    times: DueTimes,
    timeLeft: TimeLeft,
    from?: DuePage["next"],
  ): Promise<number>;
  /** @returns the number of stopped rows; a lower bound if DynamoDB stopped at 1 MB */
  countStopped(shard: string, timeLeft: TimeLeft): Promise<number>;
  /**
   * Reads rows strongly consistent, because the index may be out of date. Rows that are sent,
   * stopped or deleted are left out.
   *
   * @throws Error if DynamoDB leaves rows unread. If they were left out, later rows of their
   *   message group would overtake them.
   */
  load(keys: readonly DueKey[], timeLeft: TimeLeft): Promise<readonly InboxRow[]>;
  /**
   * Claims rows that are unchanged since they were read. `condition-failed`: another process has
   * claimed or sent the row.
   *
   * A claim removes `last_error`, and a failed attempt stores a new one. So a row that is due again
   * without an error may have crashed the run that claimed it.
   */
  claim(claims: readonly Claim[], timeLeft: TimeLeft): Promise<readonly Change[]>;
  /** Undoes claims and stores the error. The attempt does not count. */
  release(claims: readonly Claim[], error: string, timeLeft: TimeLeft): Promise<readonly Change[]>;
  /** Stores why the attempt failed. The row is retried at its `nextDueAt`. */
  fail(
    claims: readonly Claim[],
    error: (claim: Claim) => string,
    timeLeft: TimeLeft,
  ): Promise<readonly Change[]>;
  /** Stops rows and stores the reason. The sweeper ignores them until an operator acts. */
  stop(
    rows: readonly InboxRow[],
    reason: (row: InboxRow) => string,
    timeLeft: TimeLeft,
  ): Promise<readonly Change[]>;
}

const ERROR_LENGTH = 300;

export function createBacklog(options: BacklogOptions): Backlog {
  const { tables, clock } = options;
  const runStatements = createStatementRunner(options);

  const query = (partition: string, due: DueTimes, page: PageOptions, timeLeft: TimeLeft) =>
    queryIndex(options, { index: "pending", partition, due }, page, createAbortOptions(timeLeft));

  const count = async (partition: string, times: DueTimes, timeLeft: TimeLeft, from?: Item) =>
    (await query(partition, times, { isCount: true, startKey: from }, timeLeft)).count;

  /** An update that applies only if the row is still pending and still has this `due_at`. */
  const buildUpdateIfUnchanged = (
    clauses: string,
    values: readonly AttributeValue[],
    eventId: string,
    dueAt: string,
  ): BatchStatementRequest => ({
    Statement: `UPDATE "${tables.ProcessedEvents}" ${clauses} WHERE event_id=? AND "status"='pending' AND due_at=?`,
    Parameters: [...values, { S: eventId }, { S: dueAt }],
  });

  const dueAtOf = ({ due_at = "" }: InboxRow) => due_at;
  const toErrorValue = (error: string) => ({ S: printable(error, ERROR_LENGTH) });

  return {
    ...createMarks(options),

    async due(shard, times, limit, timeLeft, from) {
      const { entries, lastKey } = await query(shard, times, { limit, startKey: from }, timeLeft);
      const keys = entries.map(({ id, time }) => ({ eventId: id, dueAt: time, shard }));
      return { keys, next: lastKey };
    },
    countDue: count,
    countStopped: (shard, timeLeft) => count(stoppedPartition(shard), {}, timeLeft),

    async load(keys, timeLeft) {
      // The index lists a row twice if its due time changed between two pages.
      const shards = new Map(keys.map(({ eventId, shard }) => [eventId, shard]));
      const inbox = pickTable(options, "ProcessedEvents");
      const items = await findItems(inbox, [...shards.keys()], createReadOptions(timeLeft));
      return [...shards].flatMap(([eventId, shard]) => {
        const item = items.get(eventId);
        const row = item && readRow(item);
        return row?.status === "pending" && row.pending_shard === shard ? row : [];
      });
    },

    claim: (claims, timeLeft) =>
      runStatements(
        claims.map(({ row, nextDueAt }) => {
          const values = [{ N: String(row.attempts + 1) }, { S: nextDueAt }];
          const clauses = "SET attempts=? SET due_at=? REMOVE last_error";
          return buildUpdateIfUnchanged(clauses, values, row.event_id, dueAtOf(row));
        }),
        timeLeft,
      ),

    release: (claims, error, timeLeft) =>
      runStatements(
        claims.map(({ row, nextDueAt }) => {
          const values = [{ N: String(row.attempts) }, { S: dueAtOf(row) }, toErrorValue(error)];
          const clauses = "SET attempts=? SET due_at=? SET last_error=?";
          return buildUpdateIfUnchanged(clauses, values, row.event_id, nextDueAt);
        }),
        timeLeft,
      ),

    fail: (claims, error, timeLeft) =>
      runStatements(
        claims.map((claim) => {
          const values = [toErrorValue(error(claim))];
          return buildUpdateIfUnchanged(
            "SET last_error=?",
            values,
            claim.row.event_id,
            claim.nextDueAt,
          );
        }),
        timeLeft,
      ),

    stop: (rows, reason, timeLeft) =>
      runStatements(
        rows.map((row) => {
          const partition = stoppedPartition(shardOf(row.event_id));
          const values = [{ S: partition }, { S: isoTime(clock()) }, toErrorValue(reason(row))];
          const clauses = "SET pending_shard=? SET parked_at=? SET last_error=?";
          return buildUpdateIfUnchanged(clauses, values, row.event_id, dueAtOf(row));
        }),
        timeLeft,
      ),
  };
}
