import { settle } from "@todoke/core/recording/order";
import type { Database } from "@todoke/postgres/database";
import type { Notifications } from "@todoke/postgres/notifications";
import type { SqlReceipt } from "@todoke/postgres/receipts";
import type { PostgresWrite } from "@todoke/postgres/recorder";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, defineBug } from "./bug.ts";

/**
 * Wraps `transact` of the one database that the lab's events use. `transact` inserts the event's
 * receipt. It then calls `work`, whose first argument is the receipt that existed already, if any.
 */
const onDatabase = (
  wrap: (real: Database, system: System) => Database["transact"],
): Decorators => ({
  recorder: (real, system) => {
    let database: Database | undefined;
    return {
      commitSql(groups, timeLeft) {
        for (const { prepared } of groups.flat()) {
          // `transaction()` creates every SQL write.
          const write = prepared.sql?.write as PostgresWrite | undefined;
          if (write === undefined) continue;
          database ??= { transact: wrap(write.database, system()) };
          // The write is changed in place, so that the attempts that follow from this one have the
          // same database.
          Object.assign(write, { database });
        }
        return real.commitSql(groups, timeLeft);
      },
    };
  },
});

type ExistingReceipt = SqlReceipt | undefined;

/** Changes which receipt the recorder sees as existing. */
const mapExisting = (change: (existing: ExistingReceipt, system: System) => ExistingReceipt) =>
  onDatabase(
    (real, system) => (request, work) =>
      real.transact(request, (existing, ...rest) => work(change(existing, system), ...rest)),
  );

/** Replaces methods of the object that reads and writes the table `todoke_notifications`. */
const onNotifications = (change: (real: Notifications) => Partial<Notifications>) =>
  onDatabase(
    (real) => (request, work) =>
      real.transact(request, (existing, run, table, query) =>
        work(existing, run, { ...table, ...change(table) }, query),
      ),
  );

/**
 * Treats each event as finished if Postgres has its receipt. The Postgres step (`commitSql`) runs
 * first, and collects the ids of those events. The DynamoDB step (`record`) then skips them.
 */
const skipExisting: Decorators = {
  recorder(real, system) {
    const existingIds = new Set<string | undefined>();
    const collectExistingIds = mapExisting((existing) => {
      if (existing) existingIds.add(existing.eventId);
      return existing;
    });
    return {
      ...collectExistingIds.recorder?.(real, system),
      async record(groups, timeLeft) {
        const skipped = groups.flat().filter(({ eventId }) => existingIds.has(eventId));
        settle(skipped, { kind: "already-applied" });
        await real.record(groups, timeLeft);
      },
    };
  },
};

/** Planted bugs in recording events whose business rows are in Postgres. */
export const postgresBugs: readonly Bug[] = [
  // After a crash between the two commits, only Postgres knows the event. It must still be published.
  defineBug("skips every event whose Postgres receipt exists", "no loss", "postgres", skipExisting),
  defineBug(
    "writes to Postgres although the receipt exists",
    "one effect",
    "postgres",
    mapExisting(() => undefined),
  ),
  defineBug(
    "commits Postgres rows without their receipts",
    "atomic",
    "postgres",
    onDatabase(
      (real) => (request, work) => real.transact({ ...request, receipt: undefined }, work),
    ),
  ),
  defineBug("records in DynamoDB before Postgres commits", "atomic", "postgres", {
    recorder: (real) => ({
      async commitSql(groups, timeLeft) {
        const copies = groups.map((group) => group.map((slot) => ({ ...slot })));
        await real.record(copies, timeLeft);
        return real.commitSql(groups, timeLeft);
      },
    }),
  }),
  defineBug(
    "builds the notification again instead of restoring it",
    "identical notifications",
    "generated number",
    {
      recorder: (real) => ({
        async commitSql(groups, timeLeft) {
          for (const slot of groups.flat()) {
            const { sql } = slot.prepared;
            // After an earlier commit, `resume` restores the stored notification. This bug builds a
            // new one instead. The app's function does not run again, so 0 stands for its result.
            const built = sql?.storesNotification && (await sql.finish?.(0));
            if (built) slot.prepared = { ...slot.prepared, sql: { ...sql, resume: () => built } };
          }
          return real.commitSql(groups, timeLeft);
        },
      }),
    },
  ),
  defineBug(
    "takes a missing row of todoke_notifications for no notification",
    "no loss",
    "generated number",
    onNotifications((real) => ({
      save: async () => undefined,
      // An event without a notification is stored as the JSON text "null".
      read: async (eventId) => (await real.read(eventId)) ?? "null",
    })),
  ),
  defineBug(
    "deletes old notifications that DynamoDB does not have",
    "valid events are accepted",
    "old notifications",
    onNotifications((real) => ({
      async takeOld(limit) {
        await real.delete(await real.takeOld(limit));
        return [];
      },
    })),
  ),
];
