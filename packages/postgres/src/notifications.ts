// The table `todoke_notifications` holds notifications that cannot be built again from the payload
// alone. Receipts are permanent and hold no payload, so these notifications have their own table.
import { buildRevoke } from "./grants.ts";
import { buildKeyCondition, parseFirstValue, toSqlLiteral } from "./receipts.ts";

/** `npx todoke sql notifications` prints this text. */
export const notificationsTable = `-- Notifications that were committed with their event's rows. Todoke deletes each row when it is no longer needed.
create table if not exists todoke_notifications (
  component text not null,
  event_id text not null,
  notification text not null,
  checked_at timestamptz not null default now(),
  primary key (component, event_id)
);
${buildRevoke("todoke_notifications")}`;

/** The rows of one component in that table, inside one transaction. */
export interface Notifications {
  /** @returns undefined if the event has no row */
  read(eventId: string): Promise<string | undefined>;
  save(eventId: string, notification: string): Promise<void>;
  /**
   * Finds rows that were stored or last returned more than an hour ago. In a large table it finds
   * only some of them. A row that must stay is then left out for another hour, so such rows cannot
   * hide the others.
   *
   * @returns their event ids
   */
  takeOld(limit: number): Promise<readonly string[]>;
  delete(eventIds: readonly string[]): Promise<void>;
}

const PAGES_PER_SEARCH = 100;

/**
 * No index finds old rows, and adding one would need a migration. So each search reads random pages,
 * or all of a small table. A search in the order of the key would need a stored position: an instance
 * that lives for one batch would otherwise always read the same rows.
 *
 * @see https://www.postgresql.org/docs/current/sql-select.html#SQL-FROM
 */
const RANDOM_PAGES = `tablesample system (least(100, 100.0 * ${PAGES_PER_SEARCH}
      * current_setting('block_size')::int / greatest(pg_relation_size('todoke_notifications'), 1)))`;

type Query = (text: string) => PromiseLike<readonly unknown[]>;

/** @param afterFunction sends a statement after the app's function, which may have changed the role */
export const createNotificationStore = (
  component: string,
  query: Query,
  afterFunction: (text: string) => Promise<void>,
): Notifications => ({
  async read(eventId) {
    const text = `select coalesce(json_agg(notification), '[]')::text as found
from todoke_notifications where ${buildKeyCondition(component, eventId)}`;
    return parseFirstValue<string[]>(await query(text))[0];
  },
  // A row can outlive its receipt, if `todoke_receipts` was emptied.
  save: (eventId, notification) =>
    afterFunction(`insert into todoke_notifications (component, event_id, notification)
values (${[component, eventId, notification].map(toSqlLiteral)})
on conflict (component, event_id) do update set notification = excluded.notification`),
  async takeOld(limit) {
    // With `in (select …)`, the planner could choose a join that reads the whole table.
    const text = `with old as (
  update todoke_notifications set checked_at = now()
  where component = ${toSqlLiteral(component)} and event_id = any (array(
    select event_id from todoke_notifications ${RANDOM_PAGES}
    where component = ${toSqlLiteral(component)} and checked_at < now() - interval '1 hour'
    limit ${limit} for update skip locked
  )) returning event_id
) select coalesce(json_agg(event_id), '[]')::text as found from old`;
    return parseFirstValue<string[]>(await query(text));
  },
  async delete(eventIds) {
    if (eventIds.length === 0) return;
    await query(`delete from todoke_notifications
where component = ${toSqlLiteral(component)} and event_id in (${eventIds.map(toSqlLiteral)})`);
  },
});
