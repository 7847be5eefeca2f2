import {
  type AttributeValue,
  BatchExecuteStatementCommand,
  type BatchStatementRequest,
  QueryCommand,
  type QueryCommandInput,
} from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorText } from "../base/errors.ts";
import { daysToSeconds, limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import {
  abortBefore,
  backoffMilliseconds,
  type Clock,
  isoTime,
  type TimeLeft,
} from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { getItems, type TableClient } from "../dynamodb/get-items.ts";
import { type InboxRow, readRow, type Sender, shardOf, stoppedPartition } from "../inbox/row.ts";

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

/** A range of due times in ISO 8601. Give at most one bound. */
export interface DueTimes {
  readonly until?: string;
  readonly after?: string;
}

/** A row that is reserved for one publish attempt. Other runs leave it alone until `nextDueAt`. */
export interface Claim {
  readonly row: InboxRow;
  /** ISO 8601. */
  readonly nextDueAt: string;
}

/** A notification that SNS has acknowledged. */
export interface Mark {
  readonly eventId: string;
  /** The id that SNS returned for this entry. */
  readonly messageId: string;
  readonly sentBy: Sender;
  /** Publish attempts so far, including this one. */
  readonly attempts: number;
  /** The inbox row gets no TTL. */
  readonly keep: boolean;
}

export type Change =
  | { readonly kind: "done" }
  /** The row is not in the expected state. Nothing was changed. */
  | { readonly kind: "condition-failed" }
  | { readonly kind: "failed"; readonly error: string };

/**
 * The pending rows of the inbox. Reads may throw. Changes never throw: they return one result per
 * row, in the order given.
 */
export interface Backlog {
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
   * It removes `last_error`, and a failed attempt stores a new one. So a row that is due again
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
  /**
   * Marks pending rows as sent and sets their TTL. Call it only for what SNS has acknowledged.
   * `condition-failed`: the row was already marked.
   */
  markSent(marks: readonly Mark[], timeLeft: TimeLeft): Promise<readonly Change[]>;
}

export interface BacklogOptions extends TableClient {
  readonly clock: Clock;
  /** Days from sending until an inbox row expires. The default is `limits.defaultRetentionDays`. */
  readonly retentionDays?: number | undefined;
}

const RETRY = { baseMilliseconds: 50, capMilliseconds: 500 };
const TRIES = 3;
const RESERVE_MILLISECONDS = 500;
const ERROR_LENGTH = 300;

export function createBacklog(options: BacklogOptions): Backlog {
  const {
    dynamodb,
    tableName,
    clock,
    sleep,
    random,
    retentionDays = limits.defaultRetentionDays,
  } = options;
  const pause = (attempt: number) => sleep(backoffMilliseconds(RETRY, attempt, random));
  const abort = (timeLeft: TimeLeft) => ({
    abortSignal: abortBefore(timeLeft, RESERVE_MILLISECONDS),
  });

  const query = (
    partition: string,
    { until, after }: DueTimes,
    page: Partial<QueryCommandInput>,
    timeLeft: TimeLeft,
  ) => {
    const bound = until ?? after;
    const times = until === undefined ? " AND due_at > :bound" : " AND due_at <= :bound";
    const command = new QueryCommand({
      ...page,
      TableName: tableName,
      IndexName: "pending",
      KeyConditionExpression: `pending_shard = :partition${bound === undefined ? "" : times}`,
      ExpressionAttributeValues: {
        ":partition": { S: partition },
        ...(bound === undefined ? {} : { ":bound": { S: bound } }),
      },
    });
    return dynamodb.send(command, abort(timeLeft));
  };

  const count = async (partition: string, times: DueTimes, timeLeft: TimeLeft, from?: Item) => {
    const page = { Select: "COUNT", ExclusiveStartKey: from } as const;
    return (await query(partition, times, page, timeLeft)).Count ?? 0;
  };

  /**
   * Executes independent single-row statements, 25 per call. DynamoDB answers 200 even if
   * statements failed, so every result is read. Transient failures are retried twice, if there is
   * time.
   *
   * Each attribute has its own SET or REMOVE clause, which is the only form that DynamoDB
   * documents.
   * https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/ql-reference.update.html
   */
  const change = async (
    statements: readonly BatchStatementRequest[],
    timeLeft: TimeLeft,
  ): Promise<readonly Change[]> => {
    const chunks = inBatches(statements, { maxEntries: limits.partiqlStatements });
    const executeChunk = async (chunk: readonly BatchStatementRequest[]) => {
      const outcomes = await execute(chunk, timeLeft);
      for (let attempt = 1; attempt < TRIES; attempt++) {
        const failed = [...outcomes.keys()].filter((index) => outcomes[index]?.kind === "failed");
        if (failed.length === 0) break;
        await pause(attempt);
        if (timeLeft() < limits.stopStartingMilliseconds) break;
        const again = failed.flatMap((index) => chunk[index] ?? []);
        for (const [position, outcome] of (await execute(again, timeLeft)).entries()) {
          outcomes[failed[position] ?? 0] = outcome;
        }
      }
      return outcomes;
    };
    return (await pMap(chunks, executeChunk, { concurrency: limits.concurrency })).flat();
  };

  async function execute(
    statements: readonly BatchStatementRequest[],
    timeLeft: TimeLeft,
  ): Promise<Change[]> {
    try {
      const command = new BatchExecuteStatementCommand({ Statements: [...statements] });
      const { Responses = [] } = await dynamodb.send(command, abort(timeLeft));
      return statements.map((_, index): Change => {
        const response = Responses[index];
        if (response === undefined) return { kind: "failed", error: "DynamoDB gave no result" };
        const error = response.Error;
        if (error === undefined) return { kind: "done" };
        if (error.Code === "ConditionalCheckFailed") return { kind: "condition-failed" };
        return { kind: "failed", error: `${error.Code}: ${error.Message ?? ""}` };
      });
    } catch (error) {
      return statements.map(() => ({ kind: "failed", error: errorText(error) }));
    }
  }

  /** An update that applies only if the row is still pending and still has this `due_at`. */
  const ifUnchanged = (
    clauses: string,
    values: readonly AttributeValue[],
    eventId: string,
    dueAt: string,
  ): BatchStatementRequest => ({
    Statement: `UPDATE "${tableName}" ${clauses} WHERE event_id=? AND "status"='pending' AND due_at=?`,
    Parameters: [...values, { S: eventId }, { S: dueAt }],
  });

  const dueAtOf = ({ due_at = "" }: InboxRow) => due_at;
  const errorValue = (error: string) => ({ S: printable(error, ERROR_LENGTH) });

  return {
    async due(shard, times, limit, timeLeft, from) {
      const page = { Limit: limit, ExclusiveStartKey: from };
      const { Items = [], LastEvaluatedKey } = await query(shard, times, page, timeLeft);
      const keys = Items.map((item) => ({
        eventId: item.event_id?.S ?? "",
        dueAt: item.due_at?.S ?? "",
        shard,
      }));
      return { keys, next: LastEvaluatedKey };
    },
    countDue: count,
    countStopped: (shard, timeLeft) => count(stoppedPartition(shard), {}, timeLeft),

    async load(keys, timeLeft) {
      // The index lists a row twice if its due time changed between two pages.
      const shards = new Map(keys.map(({ eventId, shard }) => [eventId, shard]));
      const items = await getItems(options, [...shards.keys()], timeLeft);
      return [...shards].flatMap(([eventId, shard]) => {
        const item = items.get(eventId);
        const row = item && readRow(item);
        return row?.status === "pending" && row.pending_shard === shard ? row : [];
      });
    },

    claim: (claims, timeLeft) =>
      change(
        claims.map(({ row, nextDueAt }) => {
          const values = [{ N: String(row.attempts + 1) }, { S: nextDueAt }];
          const clauses = "SET attempts=? SET due_at=? REMOVE last_error";
          return ifUnchanged(clauses, values, row.event_id, dueAtOf(row));
        }),
        timeLeft,
      ),

    release: (claims, error, timeLeft) =>
      change(
        claims.map(({ row, nextDueAt }) => {
          const values = [{ N: String(row.attempts) }, { S: dueAtOf(row) }, errorValue(error)];
          const clauses = "SET attempts=? SET due_at=? SET last_error=?";
          return ifUnchanged(clauses, values, row.event_id, nextDueAt);
        }),
        timeLeft,
      ),

    fail: (claims, error, timeLeft) =>
      change(
        claims.map((claim) => {
          const values = [errorValue(error(claim))];
          return ifUnchanged("SET last_error=?", values, claim.row.event_id, claim.nextDueAt);
        }),
        timeLeft,
      ),

    stop: (rows, reason, timeLeft) =>
      change(
        rows.map((row) => {
          const partition = stoppedPartition(shardOf(row.event_id));
          const values = [{ S: partition }, { S: isoTime(clock()) }, errorValue(reason(row))];
          const clauses = "SET pending_shard=? SET parked_at=? SET last_error=?";
          return ifUnchanged(clauses, values, row.event_id, dueAtOf(row));
        }),
        timeLeft,
      ),

    // The condition prevents any change to a row that is already sent.
    markSent: (marks, timeLeft) =>
      change(
        marks.map(({ eventId, messageId, sentBy, attempts, keep }) => {
          const now = clock();
          const ttl = Math.floor(now / 1_000) + daysToSeconds(retentionDays);
          return {
            Statement:
              `UPDATE "${tableName}" SET "status"='sent' SET sent_at=? SET sent_by=? ` +
              `SET message_id=? SET attempts=? ${keep ? "" : 'SET "ttl"=? '}` +
              `REMOVE due_at REMOVE pending_shard REMOVE parked_at ` +
              `WHERE event_id=? AND "status"='pending'`,
            Parameters: [
              { S: isoTime(now) },
              { S: sentBy },
              { S: messageId },
              { N: String(attempts) },
              ...(keep ? [] : [{ N: String(ttl) }]),
              { S: eventId },
            ],
          };
        }),
        timeLeft,
      ),
  };
}
