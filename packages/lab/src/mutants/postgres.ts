import type { RecordOutcome } from "@todoke/core/recording/record";
import type { SqlEvent } from "@todoke/core/recording/sql";
import type { Database } from "@todoke/postgres/database";
import type { Notifications } from "@todoke/postgres/notifications";
import type { Receipt } from "@todoke/postgres/receipts";
import type { PostgresWrite } from "@todoke/postgres/recorder";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

/** Wraps the one database that the lab's events use. */
const onDatabase = (
  wrap: (real: Database, system: System) => Database["transact"],
): Decorators => ({
  sqlRecorder: (real, system) => {
    let database: Database | undefined;
    return {
      record(groups: readonly (readonly SqlEvent[])[], timeLeft) {
        // In place: `notifyAfter` changes the event later, and a copy would miss that.
        for (const { sql } of groups.flat()) {
          if (sql === undefined) continue;
          // `transaction()` creates every SQL write.
          database ??= { transact: wrap((sql.write as PostgresWrite).database, system()) };
          Object.assign(sql.write, { database });
        }
        return real.record(groups, timeLeft);
      },
    };
  },
});

type Found = Receipt | undefined;

/** Changes which receipt the recorder sees as existing. */
const mapExisting = (change: (existing: Found, system: System) => Found) =>
  onDatabase(
    (real, system) => (request, work) =>
      real.transact(request, (existing, ...rest) => work(change(existing, system), ...rest)),
  );

/** Replaces members of the table `todoke_notifications`. */
const onNotifications = (change: (real: Notifications) => Partial<Notifications>) =>
  onDatabase(
    (real) => (request, work) =>
      real.transact(request, (existing, run, table) =>
        work(existing, run, { ...table, ...change(table) }),
      ),
  );

/** The ids of the receipts that each invocation found in Postgres. */
const foundBy = new WeakMap<System, Set<string>>();

export const postgresBugs: readonly Bug[] = [
  // After a crash between the two commits, only Postgres knows the event. It must still be published.
  bug("skips every event whose Postgres receipt exists", "no loss", "postgres", {
    ...mapExisting((existing, system) => {
      if (existing) foundBy.set(system, new Set(foundBy.get(system)).add(existing.eventId));
      return existing;
    }),
    recorder: (real, system) => ({
      async record(groups, timeLeft) {
        const fresh = groups.map((group) =>
          group.filter(({ eventId }) => !foundBy.get(system())?.has(eventId)),
        );
        const outcomes = await real.record(fresh, timeLeft);
        const skipped: RecordOutcome = { kind: "already-applied" };
        return new Map(groups.flat().map((event) => [event, outcomes.get(event) ?? skipped]));
      },
    }),
  }),
  bug(
    "writes to Postgres although the receipt exists",
    "one effect",
    "postgres",
    mapExisting(() => undefined),
  ),
  bug(
    "commits Postgres rows without their receipts",
    "atomic",
    "postgres",
    onDatabase(
      (real) => (request, work) => real.transact({ ...request, receipt: undefined }, work),
    ),
  ),
  bug("records in DynamoDB before Postgres commits", "atomic", "postgres", {
    sqlRecorder: (real, system) => ({
      async record(...given) {
        await system().recorder.record(...given);
        return real.record(...given);
      },
    }),
  }),
  bug(
    "builds the notification again instead of restoring it",
    "identical notifications",
    "generated number",
    {
      sqlRecorder: (real) => ({
        record(groups: readonly (readonly SqlEvent[])[], timeLeft) {
          for (const { sql } of groups.flat()) {
            const notification = sql?.notification;
            // The function does not run again, so there is no result.
            if (notification) notification.restore = () => void notification.build(0);
          }
          return real.record(groups, timeLeft);
        },
      }),
    },
  ),
  bug(
    "takes a missing row of todoke_notifications for no notification",
    "no loss",
    "generated number",
    onNotifications((real) => ({
      save: async () => undefined,
      read: async (eventId) => (await real.read(eventId)) ?? "null",
    })),
  ),
  bug(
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
