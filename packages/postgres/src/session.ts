// The app's function, which it passes to `transaction()`, can change settings of the session with
// `SET`. This file keeps them away from Todoke's statements and from the next event. RESET ALL
// would be simpler, but it would also remove what the app sets when it connects.
import type { Query } from "./database.ts";
import type { Gate } from "./gate.ts";
import { parseFirstValue, type Settings, toSqlLiteral } from "./receipts.ts";

/** These settings decide whether Todoke can reach its table. */
const ACCESS_SETTINGS = ["role", "search_path"];

/**
 * To restore a setting, Todoke needs its old value. So every transaction reads these at its start.
 * If a function changes any other setting, its old value is unknown. Todoke then adds the name to
 * those that it reads, rolls back, and runs the function again.
 *
 * `datestyle` is listed because Prisma 8 sets it in each transaction.
 */
export const KNOWN_SETTINGS = [...ACCESS_SETTINGS, "datestyle"];

const toKeyValueRowsSql = (settings: Settings, names: Iterable<string>): string => {
  const chosen = Object.fromEntries([...names].map((name) => [name, settings[name]]));
  return `json_each_text(${toSqlLiteral(JSON.stringify(chosen))}::json)`;
};

/** Runs a statement with the role and the search path from before the function. */
export async function withOriginalAccess(
  query: Query,
  original: Settings,
  text: string,
): Promise<void> {
  /**
   * Sets the role and the search path for the rest of the transaction.
   *
   * @returns the previous values of those that changed, or null
   */
  const switchTo = async (settings: Settings): Promise<Settings | null> =>
    parseFirstValue(
      await query(`with changed as (
  select key, current_setting(key) as before, set_config(key, value, true)
  from ${toKeyValueRowsSql(settings, ACCESS_SETTINGS)} where value <> current_setting(key)
) select json_object_agg(key, before)::text as changed from changed`),
    );
  const changed = await switchTo(original);
  await query(text);
  // Deferred triggers run at COMMIT, and need the function's settings.
  if (changed) await switchTo(changed);
}

/**
 * A cursor, a deferred constraint or another role can prevent the drop. The event must still
 * commit, so those errors are ignored.
 */
const dropTemporary = (table: string): string => `do $$ begin
  execute ${toSqlLiteral(`drop table pg_temp.${table} cascade`)};
exception when undefined_table or invalid_schema_name or object_in_use or insufficient_privilege then null;
end $$`;

/**
 * Makes what the function has changed for the session end with the transaction.
 *
 * @param original the values from before the function
 * @returns whether it had changed something. A setting that it has set to its old value does not
 * count.
 */
export async function restoreSession(
  query: Query,
  original: Settings,
  { settings, temporaryTables }: Gate,
): Promise<boolean> {
  for (const table of temporaryTables) await query(dropTemporary(table));
  if (settings.size === 0) return temporaryTables.size > 0;
  // The session gets its old value. The transaction keeps the new one, for deferred triggers. In
  // the SQL, `value` is the old value and `own` the function's. The last argument of `set_config`
  // is false for the session, and true for the transaction.
  const rows = await query(`with restored as (
  select key, value, current_setting(key, true) as own, set_config(key, value, false)
  from ${toKeyValueRowsSql(original, settings)}
) select json_agg(json_build_array(value, set_config(key, own, true)))::text as pairs from restored`);
  const pairs = parseFirstValue<readonly [before: string | null, own: string][]>(rows);
  return temporaryTables.size > 0 || pairs.some(([before, own]) => before !== own);
}
