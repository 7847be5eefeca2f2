import type { RecordOutcome } from "@todoke/core/recording/record";
import type { Database } from "@todoke/postgres/database";
import type { Receipt } from "@todoke/postgres/receipts";
import type { PostgresWrite } from "@todoke/postgres/recorder";
import { recordChanged } from "../decorators.ts";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

/** Wraps the one database that the lab's events use. */
const onDatabase = (
  wrap: (real: Database, system: System) => Database["transact"],
): Decorators => ({
  sqlRecorder: (real, system) => {
    let database: Database | undefined;
    return {
      record: (groups, timeLeft) =>
        recordChanged(real, groups, timeLeft, (event) => {
          if (event.sql === undefined) return event;
          // `transaction()` creates every SQL write.
          const original = event.sql.write as PostgresWrite;
          database ??= { transact: wrap(original.database, system()) };
          const write: PostgresWrite = { ...original, database };
          return { ...event, sql: { ...event.sql, write } };
        }),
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
];
