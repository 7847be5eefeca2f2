// Supabase grants each new table to `anon` and `authenticated`, the roles behind its public API.
// They could delete receipts and read notifications, so Todoke's tables must be closed to them.
//
// Row-level security would close them too, but it locks out a consumer that does not own the table,
// and it breaks `pg_dump` for a backup role. So Todoke revokes, and only accepts it.

const PUBLIC_ROLES = "array[to_regrole('anon'), to_regrole('authenticated')]::oid[]";

/** The part of `npx todoke sql` that closes a table. */
export const buildRevoke = (table: string): string => `
-- Closes the table to the roles of a public API, as on Supabase.
do $$ begin
  if to_regrole('anon') is not null then revoke all on ${table} from anon; end if;
  if to_regrole('authenticated') is not null then revoke all on ${table} from authenticated; end if;
end $$;
`;

/**
 * Each pair of a table of Todoke and a public role that can use it. With row-level security, the
 * table counts as open only if a policy gives that role every row.
 */
const OPEN_TABLES = `from pg_class, unnest(${PUBLIC_ROLES}) as public_role
  where pg_class.oid in (to_regclass('todoke_receipts'), to_regclass('todoke_notifications'))
    and has_schema_privilege(public_role, relnamespace, 'usage')
    and (has_any_column_privilege(public_role, pg_class.oid, 'select, insert, update')
      or has_table_privilege(public_role, pg_class.oid, 'delete, truncate'))
    and (not relrowsecurity or exists (
      select from pg_policy where polrelid = pg_class.oid and polpermissive
        and polroles && array[0, public_role] and pg_get_expr(coalesce(polqual, polwithcheck), polrelid) = 'true'))`;

/** An expression for the first statement of each transaction. */
export const HAS_OPEN_TABLE = `exists (select ${OPEN_TABLES})`;

/** A public role can also have its privileges from PUBLIC, whose id is 0, or from a role that it is in. */
export const FIND_REVOKES = `select coalesce(json_agg(statement order by statement), '[]')::text as found from (
  select format('revoke all on %s from %s', name, string_agg(distinct grantee, ', ' order by grantee)) as statement
  from (
    select regexp_replace((pg_identify_object('pg_class'::regclass, pg_class.oid, 0)).identity, '^public[.]', '') as name,
      relacl, public_role
    ${OPEN_TABLES}
  ) as open, lateral (
    select public_role::regrole::text as grantee
    union select case grantee when 0 then 'public' else grantee::regrole::text end from aclexplode(relacl)
    where case grantee when 0 then true else pg_has_role(public_role, grantee, 'usage') end
  ) as grantees group by name
) as statements`;

/** @param revokes the result of {@link FIND_REVOKES} */
export const describeOpenTables = (revokes: readonly string[]): string =>
  "A table of Todoke is open to anon or authenticated, the roles of a public API, so events wait in the queue. " +
  `As its owner, run: ${revokes.join("; ")}`;
