import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { getItems } from "@todoke/core/dynamodb/get-items";
import { getReceipts } from "@todoke/core/inbox/receipt";
import type { SqlOptions } from "@todoke/core/recording/sql";
import type { Database } from "./database.ts";

const ROWS_PER_RUN = 500;
/**
 * A run reads only a part of a large table. If it finds this many old rows, more are likely, and the next
 * batch runs again. So deleting keeps up with any rate of events.
 */
const ROWS_OF_A_BACKLOG = 50;
const INTERVAL_MILLISECONDS = 60_000;
const RUN_MILLISECONDS = 3_000;

/**
 * Deletes the rows of `todoke_notifications` that are no longer needed. That table keeps a
 * notification that was committed with its event's rows, until the event is recorded in DynamoDB.
 * The cleaner runs in the consumer, because only a consumer can reach those rows.
 */
export interface Cleaner {
  /** Notes that a notification was stored in this database. */
  add(database: Database): void;
  /**
   * Does nothing for a database without new rows, so an idle one is never woken.
   *
   * @returns the text of the error, if the cleaning has failed
   */
  run(timeLeft: TimeLeft): Promise<string | undefined>;
}

export function createCleaner(options: SqlOptions): Cleaner {
  const withNewRows = new Set<Database>();
  const dueAt = new Map<Database, number>();

  /**
   * Finds rows that are older than an hour, and deletes those whose event is recorded in DynamoDB.
   */
  async function clean(database: Database, timeLeft: TimeLeft): Promise<string | undefined> {
    dueAt.set(database, performance.now() + INTERVAL_MILLISECONDS);
    const request = {
      component: options.component,
      receipt: undefined,
      milliseconds: RUN_MILLISECONDS,
    };
    let oldEventIds: readonly string[] = [];
    let failure = await database.transact(request, async (_existing, _run, notifications) => {
      oldEventIds = await notifications.takeOld(ROWS_PER_RUN);
      return undefined;
    });
    if (failure || oldEventIds.length === 0) return failure && errorText(failure.error);
    // Until the event is recorded in DynamoDB, this row is the only copy of the notification.
    const timeToRead = () => timeLeft() - RUN_MILLISECONDS;
    const receipts = await getReceipts(options, oldEventIds, timeToRead);
    // An event whose transaction had no room for a receipt has only its inbox row.
    const withoutReceipt = oldEventIds.filter((id) => !receipts.has(id));
    const inboxRows = await getItems(options, withoutReceipt, timeToRead);
    failure = await database.transact(request, async (_existing, _run, notifications) => {
      await notifications.delete([...receipts.keys(), ...inboxRows.keys()]);
      return undefined;
    });
    // Without its due time, the database is cleaned again at once: in the next batch that adds a
    // row.
    if (!failure && oldEventIds.length >= ROWS_OF_A_BACKLOG) dueAt.delete(database);
    return failure && errorText(failure.error);
  }

  return {
    add: (database) => void withNewRows.add(database),
    async run(timeLeft) {
      const database = [...withNewRows].find(
        (candidate) => (dueAt.get(candidate) ?? 0) <= performance.now(),
      );
      withNewRows.clear();
      const hasTime = timeLeft() > 2 * RUN_MILLISECONDS + limits.stopStartingMilliseconds;
      return database && hasTime ? clean(database, timeLeft).catch(errorText) : undefined;
    },
  };
}
