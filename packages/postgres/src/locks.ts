// Asks the server what the app's function has done in its transaction. The server also knows what
// the text of a query does not show: the tables behind a view or a model of Prisma, and the locks of
// a trigger or a stored function.
import type { Query } from "./database.ts";
import { parseFirstValue, toSqlLiteral } from "./receipts.ts";

export interface LockReport {
  /** It has read a table without a lock, and has written to that table. */
  readonly hasWrittenWhatItRead: boolean;
  /** It has taken a lock, or that cannot be ruled out. */
  readonly mayHaveLocked: boolean;
  /** A stored function could catch a serialization failure, and go on without its write. */
  readonly mayHideConflict: boolean;
}

const CALL = String.raw`([^\s(."]+)"?\s*\(`;
const LOCK = String.raw`\mfor\s+(no\s+key\s+|key\s+)?(update|share)\M|\mpg_(try_)?advisory|(;|\mbegin|\mthen|\melse|\mloop|')\s*lock\s+(?!:=)`;
const CATCH = String.raw`\mexception\s+when\M.*(\mothers\M|serialization_failure|transaction_rollback|'4000[01]')`;
const CHANGE = String.raw`\mupdate\s+(\S+\s+){1,4}set\M|\mdelete\s+from|\mon\s+conflict|\mmerge\s+into`;

/** Comments and the texts of RAISE. Any other text is matched as the first group, and can be dynamic SQL. */
const PROSE = String.raw`\mraise\s+(?:\w+\s+)?'[^']*'|('[^']*')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/`;

/**
 * One step of the search: the stored functions that the last step's texts call, and that are new.
 * Each step is one row, and `limit 1` tells the planner so. With a higher estimate, Postgres would
 * compile the statement (JIT), which takes 30 times as long as running it.
 */
const NEXT_STEP = `select seen || ids, definitions from (select * from search limit 1) as last, lateral (
    select array_agg(oid) as ids, array_agg(pg_get_functiondef(oid)) as definitions from pg_proc
    where prokind in ('f', 'p') and pronamespace <> 'pg_catalog'::regnamespace and oid <> all (seen)
      and proname = any (array(
        select unnest(array[called[1], lower(called[1])])::name
        from regexp_matches(array_to_string(texts, ' '), ${toSqlLiteral(CALL)}, 'g') as called))
  ) as found where ids is not null`;

const matchesSource = (pattern: string): string =>
  `exists (select from sources where source ~* ${toSqlLiteral(pattern)})`;

/**
 * A plain read holds `AccessShareLock` on its table, a write `RowExclusiveLock`, and a row lock
 * `RowShareLock`. But the check of a foreign key holds that one too, and a deferred trigger has not
 * run yet. So the statement also searches the source of each view and stored function that can have run.
 *
 * @param calledNames each name that stands before a parenthesis in the function's queries
 * @see https://www.postgresql.org/docs/current/explicit-locking.html
 */
export async function readLocks(query: Query, calledNames: Iterable<string>): Promise<LockReport> {
  const calls = [...calledNames].map((name) => `${name}(`).join(" ");
  const rows = await query(`with recursive held as (
  select locktype, relation, mode from pg_locks where pid = pg_backend_pid()
), tables as (
  select relation, array_agg(mode) as modes from held
  where (select relkind in ('r', 'p') and relpersistence <> 't' and relnamespace <> 'pg_catalog'::regnamespace
    and relname not in ('todoke_receipts', 'todoke_notifications') from pg_class where oid = relation)
  group by relation
), search (seen, texts) as (
  select '{}'::oid[], array(
    select ${toSqlLiteral(calls)}::text collate "default"
    union select pg_get_viewdef(relation) from held where locktype = 'relation'
    union select pg_get_functiondef(tgfoid) from pg_trigger where not tgisinternal
      and tgrelid = any (array(select relation from tables where 'RowExclusiveLock' = any (modes))))
  union all ${NEXT_STEP}
), sources as (
  select regexp_replace(unnest(texts), ${toSqlLiteral(PROSE)}, ${toSqlLiteral("\\1 ")}, 'gi') as source from search
)
select json_build_object(
  'hasWrittenWhatItRead', exists (select from tables where modes @> '{AccessShareLock, RowExclusiveLock}'),
  'mayHaveLocked', exists (select from held where locktype = 'advisory') or ${matchesSource(LOCK)}
    or exists (select from tables where modes && '{ShareLock, ShareRowExclusiveLock, ExclusiveLock, AccessExclusiveLock}'
      or 'RowShareLock' = any (modes)
        and not exists (select from pg_constraint where contype = 'f' and relation in (conrelid, confrelid))),
  'mayHideConflict', ${matchesSource(CATCH)} and ${matchesSource(CHANGE)})::text as report`);
  return parseFirstValue(rows);
}
