import { pgTable, primaryKey, text, timestamp } from "drizzle-orm/pg-core";

// The types are written out, so that the app's own Drizzle computes them. Inferred types would be
// published in the form of one version, and those of 0.x do not compile with 1.0.
type Table<
  Name extends string,
  Columns extends Record<string, Text<string> | Time<string>>,
> = ReturnType<typeof pgTable<Name, Columns>>;
type Named<Name> = { _: { name: Name } };
type Text<Name> = ReturnType<typeof text> & Named<Name>;
type RequiredText<Name> = ReturnType<Text<Name>["notNull"]>;
type Time<Name> = ReturnType<typeof timestamp> & Named<Name>;
type TimeWithDefault<Name> = ReturnType<ReturnType<Time<Name>["notNull"]>["defaultNow"]>;

/**
 * Todoke's table, as `npx todoke sql` prints it. Export it from your Drizzle schema, so that
 * drizzle-kit creates it and never drops it. If the table exists already, change the generated
 * `CREATE TABLE` to `CREATE TABLE IF NOT EXISTS`.
 *
 * If your config has a `tablesFilter`, add `"todoke_receipts"` to it. `"!todoke_receipts"` matches
 * every other table, so `drizzle-kit push` could drop the tables of other apps.
 *
 * @example
 * export { todokeReceipts } from "todoke/drizzle";
 */
export const todokeReceipts: Table<
  "todoke_receipts",
  {
    component: RequiredText<"component">;
    eventId: RequiredText<"event_id">;
    eventType: RequiredText<"event_type">;
    fingerprint: RequiredText<"fingerprint">;
    digest: Text<"digest">;
    recordedAt: TimeWithDefault<"recorded_at">;
  }
> = pgTable(
  "todoke_receipts",
  {
    component: text("component").notNull(),
    eventId: text("event_id").notNull(),
    eventType: text("event_type").notNull(),
    fingerprint: text("fingerprint").notNull(),
    digest: text("digest"),
    recordedAt: timestamp("recorded_at", { withTimezone: true }).notNull().defaultNow(),
  },
  ({ component, eventId }) => [
    primaryKey({ name: "todoke_receipts_pkey", columns: [component, eventId] }),
  ],
);

/**
 * The table for `notifyAfter`, and for notifications that use `loaded`, as `npx todoke sql notifications`
 * prints it. Export it from your Drizzle schema. The consumer needs `SELECT`, `INSERT`, `UPDATE` and
 * `DELETE` on it.
 */
export const todokeNotifications: Table<
  "todoke_notifications",
  {
    component: RequiredText<"component">;
    eventId: RequiredText<"event_id">;
    notification: RequiredText<"notification">;
    checkedAt: TimeWithDefault<"checked_at">;
  }
> = pgTable(
  "todoke_notifications",
  {
    component: text("component").notNull(),
    eventId: text("event_id").notNull(),
    notification: text("notification").notNull(),
    checkedAt: timestamp("checked_at", { withTimezone: true }).notNull().defaultNow(),
  },
  ({ component, eventId }) => [
    primaryKey({ name: "todoke_notifications_pkey", columns: [component, eventId] }),
  ],
);
