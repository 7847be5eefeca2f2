// All that core knows about Postgres. The implementation is in @todoke/postgres and arrives with
// the value that transaction() returns, so apps without Postgres do not bundle it.

import { DefinitionFault } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import type { BusinessWrite } from "../definition/business-write.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { noteTransactionUsed } from "../hooks/unused-transactions.ts";
import type { NotRecorded, Recordable, Recorder, RecorderOptions } from "./record.ts";

/** The single write that `transaction()` returns. */
export interface SqlWrite extends BusinessWrite {
  /** Wraps the recorder, so that it commits SQL transactions before it records their events. */
  readonly createSqlRecorder: (inbox: Omit<Recorder, "plan">, options: SqlOptions) => SqlRecorder;
}

export interface SqlEvent extends Recordable {
  readonly sql?: {
    readonly write: SqlWrite;
    /** The text of an error, without the event's payload. */
    readonly describeError: (error: unknown) => string;
    /** Sets the event's digest: to the stored one, or to what the transaction's function has read. */
    readonly updateDigest?: (stored?: string) => void;
    readonly warn?: Warn;
    /**
     * Call it after a rollback, with what the transaction's function threw. If Todoke's watching of
     * `message.body` caused the error, it replaces the event's `sql`.
     *
     * @returns true if the event must be tried again, with its new `sql`
     */
    readonly rebuildAfter?: (error: unknown) => boolean;
    /** Call it before the function runs again: it may have changed its payload. It replaces `sql`. */
    readonly rebuild?: () => void;
    /** A subscriber cannot rebuild. If this is true, only a redelivery may run the function again. */
    readonly hasChangedInput?: () => boolean;
    readonly notification?: SqlNotification | undefined;
  };
}

/**
 * A notification that the payload alone does not determine. It is stored in the SQL transaction,
 * because a delivery after a crash could not build the same one. Both methods make it the event's
 * notification.
 */
export interface SqlNotification {
  /**
   * @param result what the transaction's function returned
   * @returns the text to store, or why the transaction must be rolled back
   */
  build(result: unknown): Promise<string | NotRecorded>;
  /** @returns why the event cannot be recorded, if so */
  restore(stored: string): NotRecorded | undefined;
}

export interface SqlOptions extends RecorderOptions {
  /** Part of the key of each receipt in Postgres. It must never change. */
  readonly component: string;
  /** True in subscribers: their claim has already shown that DynamoDB does not know the event. */
  readonly claimed?: boolean;
}

export interface SqlRecorder extends Pick<Recorder, "record"> {
  /**
   * Tests each database whose last transaction in this process failed with an outage.
   *
   * @returns undefined if there is no such database, so an idle database is never woken
   */
  recheckDatabases(timeLeft: TimeLeft): Promise<{ readonly error?: string } | undefined>;
  /**
   * Deletes old {@link SqlNotification}s whose events DynamoDB has. It only calls databases in which
   * this process has just stored one.
   *
   * @returns why that failed, if it did. A later call tries again.
   */
  deleteOldNotifications(timeLeft: TimeLeft): Promise<string | undefined>;
}

/**
 * Separates what `write()` returned into DynamoDB writes and the `sql` of a {@link SqlEvent}.
 *
 * @throws DefinitionFault if a `transaction()` is combined with other writes
 */
export function splitWrites(
  writes: readonly BusinessWrite[],
  describeError: (error: unknown) => string,
): { readonly business: readonly BusinessWrite[] } & Pick<SqlEvent, "sql"> {
  const write = writes.find((one): one is SqlWrite => "createSqlRecorder" in Object(one));
  if (write === undefined) return { business: writes };
  noteTransactionUsed(write);
  if (writes.length === 1) return { business: [], sql: { write, describeError } };
  throw new DefinitionFault(
    "transaction() cannot commit together with other writes. Return only the transaction",
  );
}

/** Lets a recorder accept events with `sql`. */
export function withSql(inbox: Recorder, options: SqlOptions): Recorder & SqlRecorder {
  let recorder: SqlRecorder | undefined;
  return {
    ...inbox,
    record(groups: readonly (readonly SqlEvent[])[], timeLeft) {
      for (const { sql } of groups.flat())
        recorder ??= sql?.write.createSqlRecorder(inbox, options);
      return (recorder ?? inbox).record(groups, timeLeft);
    },
    recheckDatabases: async (timeLeft) => recorder?.recheckDatabases(timeLeft),
    deleteOldNotifications: async (timeLeft) => recorder?.deleteOldNotifications(timeLeft),
  };
}
