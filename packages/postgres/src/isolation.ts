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
import type { Effects } from "./sql-text.ts";

/** What the texts of the function's queries show about its reads and locks. */
export class Access {
  /** Only the server knows whether the change is to a table that was read. */
  hasChangedAfterRead = false;
  keepsLevel = false;
  readonly calledNames = new Set<string>();
  #hasRead = false;

  note({ reads, changes, keepsLevel, calledNames }: Effects): void {
    this.#hasRead ||= reads;
    this.hasChangedAfterRead ||= this.#hasRead && changes;
    this.keepsLevel ||= keepsLevel;
    for (const name of calledNames) this.calledNames.add(name);
  }
}

const error = "Postgres needs another isolation level for this function";
const RAISE: TransactionFailure = { kind: "other-level", error, level: "repeatable read" };
const LOWER: TransactionFailure = { kind: "other-level", error, level: undefined };

/**
 * Call it after the function has returned.
 *
 * @param level that of the running transaction
 * @returns undefined if the transaction may commit
 */
export async function checkLevel(
  { ownLevel, isolationLevel }: TransactionRequest,
  level: string,
  access: Access,
  query: Query,
): Promise<TransactionFailure | undefined> {
  if (isolationLevel !== undefined) return undefined;
  if (access.keepsLevel) return ownLevel && LOWER;
  // The database's default can be stricter than "read committed" and "read uncommitted".
  if (!ownLevel && !(access.hasChangedAfterRead && level.startsWith("read "))) return undefined;
  const report = await readLocks(query, access.calledNames);
  if (report.mayHaveLocked || report.mayHideConflict) return ownLevel && LOWER;
  return !ownLevel && report.hasWrittenWhatItRead ? RAISE : undefined;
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
  return ownLevel && isDoubtful ? LOWER : failure;
}
