// Chooses the isolation level for a function whose app has chosen none. No level suits all code:
//
// - At "read committed", a function that reads a row and then changes it can lose an update.
// - At "repeatable read", it gets a conflict instead. But the snapshot begins with the receipt, so a
//   function that waits for a lock would not see what the holder of that lock has written.
//
// So a transaction that has run at the wrong level is rolled back and repeated. The recorder
// remembers the level for each event type. See docs/adr/0033-isolation-level.md.
import type { Query, TransactionRequest } from "./database.ts";
import type { TransactionFailure } from "./failure.ts";
import { readLocks } from "./locks.ts";
import { wrongSetups } from "./messages.ts";
import type { Effects } from "./sql-text.ts";

/** What the texts of the function's queries show about its reads and locks. */
export class Access {
  /** Only the server knows whether the change is to a table that was read. */
  hasChangedAfterRead = false;
  hasChanged = false;
  /** It has read through another connection, whose tables the server does not report. */
  hasReadOutside = false;
  keepsLevel = false;
  readonly calledNames = new Set<string>();
  queryCount = 0;
  #hasRead = false;

  note({ steps, keepsLevel, calledNames }: Effects): void {
    this.queryCount += 1;
    for (const step of steps) {
      if (step === "read") this.#hasRead = true;
      else this.hasChangedAfterRead ||= this.#hasRead;
    }
    this.hasChanged ||= steps.includes("change");
    this.keepsLevel ||= keepsLevel;
    for (const name of calledNames) this.calledNames.add(name);
  }
}

const repeatAt = (
  level: TransactionRequest["ownLevel"],
  { queryCount }: Access,
): TransactionFailure => ({
  kind: "other-level",
  error: "Postgres needs another isolation level for this function",
  level,
  queryCount,
});

const LEVEL_IGNORED: TransactionFailure = { kind: "waiting", error: wrongSetups.levelIgnored };

/** The function may have used up an iterator of its handler. A redelivery runs the handler again. */
const FEWER_QUERIES: TransactionFailure = {
  kind: "waiting",
  error:
    "Todoke has rolled the function back and run it again, and it sent fewer queries. It runs after the redelivery. It must not change a variable of the handler, such as an iterator",
};

/**
 * Call it after the function has returned.
 *
 * @param level that of the running transaction
 * @returns undefined if the transaction may commit
 */
export async function checkLevel(
  { ownLevel, isolationLevel, leastQueries = 0 }: TransactionRequest,
  level: string,
  access: Access,
  query: Query,
): Promise<TransactionFailure | undefined> {
  if (isolationLevel !== undefined) return level === isolationLevel ? undefined : LEVEL_IGNORED;
  if (access.queryCount < leastQueries) return FEWER_QUERIES;
  const ifLocked = ownLevel && repeatAt(undefined, access);
  if (access.keepsLevel) return ifLocked;
  const usesOutsideRead = access.hasReadOutside && access.hasChanged;
  // The database's default can be stricter than "read committed" and "read uncommitted".
  const mayLoseUpdate =
    (access.hasChangedAfterRead || usesOutsideRead) && level.startsWith("read ");
  if (!ownLevel && !mayLoseUpdate) return undefined;
  const report = await readLocks(query, access.calledNames);
  if (report.mayHaveLocked || report.mayHideConflict) return ifLocked;
  if (!mayLoseUpdate || !(report.hasWrittenWhatItRead || usesOutsideRead)) return undefined;
  return ownLevel ? LEVEL_IGNORED : repeatAt("repeatable read", access);
}

/**
 * The function may have failed only because of Todoke's level: it has waited for a lock, and then
 * read old rows. An aborted transaction cannot report its locks. So only a refusal at the database's
 * level counts.
 */
export function reconsiderFailure(
  failure: TransactionFailure,
  { ownLevel }: TransactionRequest,
  access: Access,
): TransactionFailure {
  const isDoubtful =
    failure.kind === "refused" || (failure.kind === "conflict" && access.keepsLevel);
  return ownLevel && isDoubtful ? repeatAt(undefined, access) : failure;
}
