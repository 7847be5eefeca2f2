import { isoTime } from "@todoke/core/base/time";
import { type Item, toItem } from "@todoke/core/dynamodb/attribute-value";
import { batchGet, KeysUnread, type TableClient } from "@todoke/core/dynamodb/get-items";
import type { OperationsContext } from "./context.ts";
import { ApiProblem } from "./problem.ts";

/**
 * A URL-safe id that sorts by time: the time and ten random characters. Two ids of the same
 * millisecond collide once in 10^15.
 */
export const newId = ({ clock, random }: Pick<OperationsContext, "clock" | "random">): string =>
  `${isoTime(clock())}-${Array.from({ length: 10 }, () => Math.floor(random() * 36).toString(36)).join("")}`;

/** Reads any number of items by key, with consistent reads. @returns those that exist, in no order */
export function readItems(
  context: OperationsContext,
  tableName: string,
  keys: readonly Item[],
  columns?: readonly string[],
): Promise<Item[]> {
  return batchGet({ ...context, tableName }, keys, { columns }).catch(unreadAsUnavailable);
}

/** For the `catch` of a batch read. */
export function unreadAsUnavailable(error: unknown): never {
  throw error instanceof KeysUnread ? new ApiProblem("unavailable") : error;
}

/** For the functions of `@todoke/core/inbox`. @param tableName by default the consumer's inbox */
export const inboxOf = (
  context: OperationsContext,
  tableName = context.tables.ProcessedEvents,
): TableClient => ({ ...context, tableName });

/**
 * Builds an update that sets the given columns. Undefined values are skipped.
 *
 * @param values used by the update's condition, such as `:now`
 */
export function setColumns(columns: object, values: Readonly<Record<string, unknown>> = {}) {
  const given = Object.entries(columns).filter(([, value]) => value !== undefined);
  return {
    UpdateExpression: `SET ${given.map(([name]) => `#${name} = :${name}`).join(", ")}`,
    ExpressionAttributeNames: Object.fromEntries(given.map(([name]) => [`#${name}`, name])),
    ExpressionAttributeValues: toItem(
      { ...Object.fromEntries(given.map(([name, value]) => [`:${name}`, value])), ...values },
      "row",
    ),
  };
}
