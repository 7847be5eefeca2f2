// Asks Postgres whether the transactions that called `send` with `tx` have committed.
//
// One query finds the rows that are committed (`findCommitted`). For the stamps that this leaves
// undecided, `waitForEnd` tells an open transaction from one that was rolled back.
//
// Postgres can still lose a commit after its event was handled: with `synchronous_commit = off`, in
// a failover to an asynchronous replica, or in a restore.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { SenderDatabase } from "@todoke/core/consumer/commits";
import type { TransactionState } from "@todoke/core/consumer/result";
import type { Stamp } from "@todoke/core/messages/stamp";
import type { Database, Query } from "./database.ts";
import { TABLE_MISSING } from "./failure.ts";
import { parseFirstValue, toSqlLiteral } from "./receipts.ts";
import { hashTableIdentity, NOW, SENT, TABLE_IDENTITY } from "./stamps.ts";

export type { SenderDatabase };

/**
 * How long to wait for all open transactions of a batch together. Most commit a few milliseconds
 * after `send`.
 */
const WAIT_MILLISECONDS = 1_000;

export const createSenderDatabase = (database: Database): SenderDatabase => ({
  async readStates(stamps, milliseconds) {
    const states = new Map<string, TransactionState>();
    // With a stricter level, the insert fails if the producer commits while it waits.
    const isolationLevel = "read committed";
    const failure = await database.transact(
      { component: SENT, receipt: undefined, milliseconds, isolationLevel },
      async (_existing, _run, _notifications, query) => {
        const stampRows = await findCommitted(stamps, query);
        for (const stamp of stamps) {
          const state = classifyStamp(stamp, stampRows);
          if (state !== undefined) states.set(stamp.key, state);
        }
        const missing = stamps.map(({ key }) => key).filter((key) => !states.has(key));
        if (missing.length === 0) return undefined;
        for (const [key, state] of await waitForEnd(missing, query)) states.set(key, state);
        return undefined;
      },
    );
    return failure === undefined ? states : { error: addAdvice(String(failure.error)) };
  },
});

/** 25006 is a write in a read-only transaction, and 42501 is a missing privilege. */
function addAdvice(error: string): string {
  if (error === TABLE_MISSING) return ANOTHER_DATABASE;
  if (error.startsWith("Postgres 25006")) return `${error}. ${PRIMARY}`;
  if (error.includes("row-level security")) return `${error}. ${POLICY}`;
  return error.startsWith("Postgres 42501") ? `${error}. ${GRANT}` : error;
}

/** The usual advice is to create the table. That would not show the consumer the producer's commits. */
const ANOTHER_DATABASE =
  "Postgres 42P01: the producer has the table todoke_receipts, and the consumer does not. " +
  "So it is connected to another database, or has another search_path. Fix its option database. Do not create the table there.";

const GRANT = "To check commits, run: grant select, insert on todoke_receipts to ROLE";
const POLICY = "To check commits, the role needs a policy for select and insert on todoke_receipts";
const PRIMARY =
  "To check commits, the option database must be the primary server, and not read-only";

/** The stamps that the consumer has found in its table, and that table's identity. */
interface StampRows {
  readonly keys: ReadonlySet<string>;
  readonly table: string;
  /** By the server's clock, which also gave each stamp its time. In epoch milliseconds. */
  readonly now: number;
}

async function findCommitted(stamps: readonly Stamp[], query: Query): Promise<StampRows> {
  const [keys, identity, now] = parseFirstValue<[string[], string, string]>(
    await query(`select json_build_array(coalesce(json_agg(event_id), '[]'), ${TABLE_IDENTITY}, ${NOW})::text as found
from todoke_receipts where component = '${SENT}' and event_id in (${stamps.map(({ key }) => toSqlLiteral(key))})`),
  );
  return { keys: new Set(keys), table: hashTableIdentity(identity), now: Date.parse(now) };
}

/**
 * Decides what happened to the transaction of a stamp. A row proves a commit, also if it was copied
 * from another table. A missing row proves nothing if the stamp was written to another table, or is
 * so old that its row may have been deleted.
 *
 * @returns undefined if the transaction is open or rolled back
 */
export function classifyStamp(
  { key, origin }: Stamp,
  stampRows: StampRows,
): TransactionState | undefined {
  if (stampRows.keys.has(key)) return "committed";
  if (origin === undefined) return undefined;
  if (origin.table !== stampRows.table) return "other_table";
  const ageSeconds = (stampRows.now - Date.parse(origin.at)) / 1_000;
  return ageSeconds < daysToSeconds(limits.stampDays) ? undefined : "too_old";
}

/**
 * A missing row proves nothing: its transaction may still be open. But an insert of the same key waits
 * for that transaction. It then finds a conflict after a commit, and succeeds after a rollback or a crash.
 *
 * A row that stayed would look like a commit. So the block undoes each insert with an exception of
 * its own, whatever the client does next.
 */
async function waitForEnd(
  keys: readonly string[],
  query: Query,
): Promise<[string, TransactionState][]> {
  await query(`do $$ declare stamp text; state text; states jsonb := '{}'; begin
  perform set_config('lock_timeout', '${Math.ceil(WAIT_MILLISECONDS / keys.length)}', true);
  foreach stamp in array array[${keys.map(toSqlLiteral)}] loop
    begin
      insert into todoke_receipts (component, event_id, event_type, fingerprint)
      values ('${SENT}', stamp, '', '') on conflict do nothing;
      state := case when found then 'rolled_back' else 'committed' end;
      raise sqlstate 'TD000';
    exception
      when sqlstate 'TD000' then null;
      when lock_not_available then state := 'open';
    end;
    states := states || jsonb_build_object(stamp, state);
  end loop;
  perform set_config('todoke.states', states::text, true);
end $$`);
  const rows = await query("select current_setting('todoke.states') as states");
  return Object.entries(parseFirstValue<Record<string, TransactionState>>(rows));
}
