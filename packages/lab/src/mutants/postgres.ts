import type { RecordOutcome } from "@todoke/core/recording/record";
import type { Database } from "@todoke/postgres/database";
import type { Failure } from "@todoke/postgres/failure";
import type { Receipt } from "@todoke/postgres/receipts";
import type { PostgresWrite } from "@todoke/postgres/recorder";
import { recordChanged } from "../decorators.ts";
import type { Decorators, System } from "../wiring.ts";
import { type Bug, bug } from "./bug.ts";

const OUTAGES = "outages are not the event's fault";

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
const mapExisting = (change: (existing: Found, incoming: Found, system: System) => Found) =>
  onDatabase(
    (real, system) => (request, work) =>
      real.transact(request, (existing, run) =>
        work(change(existing, request.receipt, system), run),
      ),
  );

const takesFailure = (kind: Failure["kind"], instead: Failure | undefined) =>
  onDatabase((real) => async (...given) => {
    const failure = await real.transact(...given);
    return failure?.kind === kind ? instead : failure;
  });

const REFUSED: Failure = { kind: "refused", reason: "write_refused", error: "Postgres failed" };

/** The ids of the receipts that each invocation found in Postgres. */
const foundBy = new WeakMap<System, Set<string>>();

export const postgresBugs: readonly Bug[] = [
  // After a crash between the two commits, only Postgres knows the event. It must still be published.
  bug("skips every event whose Postgres receipt exists", "no loss", "postgres", {
    ...mapExisting((existing, _, system) => {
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
    "ignores the fingerprint of a Postgres receipt",
    "atomic",
    "postgres, different content",
    mapExisting((existing, incoming) => existing && incoming),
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
    "takes a lost answer of Postgres for a commit",
    "atomic",
    "postgres",
    takesFailure("unavailable", undefined),
  ),
  bug(
    "takes a Postgres lock timeout for a duplicate",
    "atomic",
    "postgres",
    takesFailure("conflict", undefined),
  ),
  bug(
    "dead-letters events while Postgres is down",
    OUTAGES,
    "hours without Postgres",
    takesFailure("unavailable", REFUSED),
  ),
  bug(
    "dead-letters an event after a Postgres deadlock",
    OUTAGES,
    "postgres, sent again",
    takesFailure("conflict", REFUSED),
  ),
  bug(
    "dead-letters an event before its Postgres migration",
    OUTAGES,
    "postgres, sent again",
    takesFailure("waiting", REFUSED),
  ),
  bug(
    "refuses a whole Postgres batch for one invalid event",
    "valid events are accepted",
    "refused by Postgres",
    onDatabase((real) => {
      let last: Failure | undefined;
      return async (...given) => {
        if (last?.kind !== "refused") last = await real.transact(...given);
        return last;
      };
    }),
  ),
];
