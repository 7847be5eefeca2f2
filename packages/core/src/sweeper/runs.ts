import {
  type AttributeValue,
  ConditionalCheckFailedException,
  type DynamoDBClient,
  GetItemCommand,
  PutItemCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { marshall } from "@aws-sdk/util-dynamodb";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type Clock, isoTime, type TimeLeft } from "../base/time.ts";
import type { InboxRow } from "../inbox/row.ts";
import type { DueKey } from "../publishing/backlog.ts";

/** One run of the sweeper, as it is stored in Ops. All counts are numbers of rows. */
export interface SweepRun {
  /** The start in ISO 8601 and a random suffix, so ids sort by time. */
  readonly id: string;
  readonly trigger: "schedule" | "operator";
  /** `running` with an old `started_at`: the run was killed, and these are its counts so far. */
  readonly status: "running" | SweepEnd;
  readonly started_at: string;
  readonly duration_ms: number;
  /** Due rows that were read. */
  readonly scanned: number;
  readonly claimed: number;
  readonly sent: number;
  /** Attempts that failed. These rows are retried. */
  readonly failed: number;
  /** Rows that this run stopped. */
  readonly parked: number;
  /** Due rows that are left. It is a lower bound if there was no time to count them. */
  readonly remaining: number;
  /** Age in seconds of the oldest row that this run leaves pending; 0 when it leaves none. */
  readonly oldest_pending_seconds: number;
  /** All rows that are stopped at the end of the run. Missing if they were not counted. */
  readonly parked_now?: number;
  /** Why the run ended early, or the last error of a row. */
  readonly error?: string;
}

/**
 * - `done`: every due row was tried.
 * - `out_of_time`: the next run continues.
 * - `topic_fault`: nothing can be published.
 * - `paused`: an operator paused the sweeper.
 * - `failed`: a table did not answer.
 */
export type SweepEnd = "done" | "out_of_time" | "topic_fault" | "paused" | "failed";

export interface SweeperFlags {
  readonly paused: boolean;
  /** A row was stopped after the last count that found none. */
  readonly mayHaveStopped: boolean;
  /** When `mayHaveStopped` was last set, in ISO 8601. */
  readonly stoppedNotedAt: string | undefined;
}

/** The sweeper's runs and flags in the Ops table. */
export interface SweepRuns {
  readFlags(timeLeft: TimeLeft, now: number): Promise<SweeperFlags>;
  /** Sets `mayHaveStopped`. Call it before stopping a row, so that a crash cannot hide the row. */
  setStoppedFlag(timeLeft: TimeLeft, now: number): Promise<void>;
  /** Clears `mayHaveStopped`, unless another run has set it since the flags were read. */
  clearStoppedFlag(seen: SweeperFlags, timeLeft: TimeLeft): Promise<void>;
  /** Writes a run, or overwrites it with its progress. */
  write(run: SweepRun, timeLeft: TimeLeft, now: number): Promise<void>;
}

export const FLAGS_KEY = { kind: "flag", id: "sweeper" } as const;
const RESERVE_MILLISECONDS = 500;

export function createSweepRuns(dynamodb: DynamoDBClient, tableName: string): SweepRuns {
  const abort = (timeLeft: TimeLeft) => ({
    abortSignal: abortBefore(timeLeft, RESERVE_MILLISECONDS),
  });
  const flags = { TableName: tableName, Key: marshall(FLAGS_KEY) };
  return {
    async readFlags(timeLeft, now) {
      const read = new GetItemCommand({ ...flags, ConsistentRead: true });
      return toFlags((await dynamodb.send(read, abort(timeLeft))).Item, now);
    },

    async setStoppedFlag(timeLeft, now) {
      const update = new UpdateItemCommand({
        ...flags,
        UpdateExpression: "SET may_have_parked = :true, parked_noted_at = :now",
        ExpressionAttributeValues: { ":true": { BOOL: true }, ":now": { S: isoTime(now) } },
      });
      await dynamodb.send(update, abort(timeLeft));
    },

    async clearStoppedFlag({ stoppedNotedAt }, timeLeft) {
      const seen = stoppedNotedAt === undefined ? {} : { ":seen": { S: stoppedNotedAt } };
      const update = new UpdateItemCommand({
        ...flags,
        UpdateExpression: "SET may_have_parked = :false",
        ConditionExpression:
          stoppedNotedAt === undefined
            ? "attribute_not_exists(parked_noted_at)"
            : "parked_noted_at = :seen",
        ExpressionAttributeValues: { ":false": { BOOL: false }, ...seen },
      });
      await dynamodb.send(update, abort(timeLeft)).catch(ignoreNewerFlag);
    },

    async write(run, timeLeft, now) {
      const ttl = Math.floor(now / 1_000) + daysToSeconds(limits.sweepRunTtlDays);
      const Item = marshall({ kind: "run", ...run, ttl }, { removeUndefinedValues: true });
      await dynamodb.send(new PutItemCommand({ TableName: tableName, Item }), abort(timeLeft));
    },
  };
}

const toFlags = (item: Record<string, AttributeValue> | undefined, now: number): SweeperFlags => ({
  // A pause can have an end time.
  paused:
    item?.paused?.BOOL === true && !(item.paused_until?.S && item.paused_until.S <= isoTime(now)),
  mayHaveStopped: item?.may_have_parked?.BOOL === true,
  stoppedNotedAt: item?.parked_noted_at?.S,
});

function ignoreNewerFlag(error: unknown): void {
  if (!(error instanceof ConditionalCheckFailedException)) throw error;
}

export type Tally = ReturnType<typeof createTally>;

/**
 * The counts of a run. `open` holds the due rows that are not finished, with their recording times.
 */
export function createTally(clock: Clock) {
  const open = new Map<string, number>();
  const totals = { scanned: 0, claimed: 0, sent: 0, failed: 0, parked: 0 };
  let unseen = 0;
  let error: string | undefined;
  const close = (eventIds: readonly string[]) => {
    for (const eventId of eventIds) open.delete(eventId);
  };
  return {
    /** Due rows were read from the index. */
    seen(keys: readonly DueKey[]) {
      totals.scanned += keys.length;
      for (const { eventId, dueAt } of keys) {
        // An estimate until the row is read: an unclaimed row is due one grace period after it was
        // recorded.
        const due = Date.parse(dueAt);
        open.set(eventId, Number.isNaN(due) ? clock() : due - limits.sweepGraceSeconds * 1_000);
      }
    },
    loaded(rows: readonly InboxRow[]) {
      for (const { event_id, recorded_at = "" } of rows) {
        const at = Date.parse(recorded_at);
        if (!Number.isNaN(at)) open.set(event_id, at);
      }
    },
    claimed(count: number) {
      totals.claimed += count;
    },
    failed(count: number, why: string) {
      totals.failed += count;
      if (count > 0) error = why;
    },
    stopped(eventIds: readonly string[], why: string) {
      totals.parked += eventIds.length;
      if (eventIds.length > 0) error = why;
      close(eventIds);
    },
    /** Another process has claimed or sent these rows. */
    settled: close,
    sent(eventIds: readonly string[]) {
      totals.sent += eventIds.length;
      close(eventIds);
    },
    /** Due rows that the run did not read. */
    unseen(count: number) {
      unseen += count;
    },
    counts() {
      let oldest = clock();
      for (const recordedAt of open.values()) oldest = Math.min(oldest, recordedAt);
      return {
        ...totals,
        remaining: open.size + unseen,
        oldest_pending_seconds: Math.round((clock() - oldest) / 1_000),
        ...(error === undefined ? {} : { error }),
      };
    },
  };
}
