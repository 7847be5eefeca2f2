// The sweeper looks for notifications that a subscriber has missed, by comparing events with the
// subscriber's receipts. One row for each subscriber says how far that check has come. An event
// counts as missed only if the subscriber was meant to get it. So the row also says since when each
// event type has had a handler. missed/wanted.ts of operations uses these times. Times are epoch
// milliseconds.

import { DeleteItemCommand } from "@aws-sdk/client-dynamodb";
import { CustomAttributeType, Entity, type EntityItem } from "electrodb";
import { queryAll } from "../dynamodb/pages.ts";
import { toInput } from "../dynamodb/requests.ts";
import { keyOfKind, type Row, sendPut, withoutUndefined } from "./entities.ts";
import { toRow } from "./store.ts";
import type { OpsTable, Stored } from "./table.ts";

/**
 * What the check knows about one event type. The "filter" is the option `types` of `subscribe`,
 * with which SNS delivers only some types. A type is "wanted" if it has a handler, and no filter
 * drops it.
 */
export interface CheckedType {
  readonly type: string;
  /** The time of the first event of this type that was recorded before the subscriber had a handler. */
  readonly first_at?: number | undefined;
  /**
   * When the filter got the type, if no handler was reported by then. A subscriber reports its
   * handlers only with a batch, so an idle one reports no new handler. The handler has probably
   * come with the same deploy as the filter. 0 if a later batch has shown that it did not.
   */
  readonly listed_at?: number | undefined;
  /** The earliest time at which the handler is known to have been deployed. */
  readonly since?: number;
  /**
   * The subscriber had a filter when the handler came, or just before. SNS can apply an old filter
   * for 15 more minutes, and so may have dropped the type.
   */
  readonly is_behind_filter?: boolean;
  /** Whether the type is wanted now. Missing if it never was. */
  readonly is_wanted?: boolean;
  /**
   * The first event that the subscriber has skipped while the type was not wanted. If the handler
   * comes or returns soon, the check goes back to this time.
   */
  readonly skipped_from?: number | undefined;
  /** When the type last became wanted again. */
  readonly back_at?: number;
}

type Hold = "pending" | "queue" | "behind" | "too_many" | "failed" | "own_filter" | "filter_denied";

export const MissedCheckEntity = new Entity({
  model: { service: "todoke", entity: "missed_check", version: "1" },
  attributes: {
    id: { type: "string", required: true },
    inbox: { type: "string", required: true },
    started_at: { type: "number", required: true },
    /** The events that were recorded before this time are checked. */
    checked_to: { type: "number", required: true },
    /** Why the last run has stopped at `checked_to`. The API's `MissedCheck` explains the values. */
    hold: { type: CustomAttributeType<Hold>("string") },
    filter_read_at: { type: "number" },
    has_filter: { type: "boolean" },
    types: { type: CustomAttributeType<readonly CheckedType[]>("any"), required: true },
    /**
     * Since when one function has handled all types, without a filter. It is the `since` of each
     * type that `types` does not list.
     */
    all_since: { type: "number" },
    /** What was sent until this time has left the subscriber's queue. */
    clear_to: { type: "number" },
    /**
     * Two looks at the queue must agree before `clear_to` advances, because one can miss a message.
     * This is the first look: `to` becomes the next `clear_to` if the look at `due_at` confirms it.
     */
    look: { type: CustomAttributeType<{ readonly to: number; readonly due_at: number }>("any") },
    /** The undelivered notifications that were sent again until this time are checked. */
    resent_to: { type: "number", required: true },
    /** The next `resent_to`, and the position of the last row that was read for it. */
    resend: {
      type: CustomAttributeType<{ readonly to: number; readonly cursor?: string | undefined }>(
        "any",
      ),
    },
  },
  indexes: { byId: keyOfKind("missed_check") },
});

export type MissedCheck = Omit<Row<EntityItem<typeof MissedCheckEntity>>, "id">;

/** A restored inbox has another name, and so gets a new check. */
export const missedCheckId = (subscriber: string, inbox: string): string =>
  `${subscriber} ${inbox}`;

/** @returns all checks, by {@link missedCheckId} */
export async function readMissedChecks({
  dynamodb,
  tables,
}: OpsTable): Promise<ReadonlyMap<string, MissedCheck>> {
  const query = toInput(MissedCheckEntity.query.byId({}), tables.Ops);
  const { items } = await queryAll({ ...query, ConsistentRead: true }, dynamodb);
  return new Map(items.map(toRow<Stored<MissedCheck>>).map(({ id, ...check }) => [id, check]));
}

export function saveMissedCheck(
  subscriber: string,
  check: MissedCheck,
  table: OpsTable,
): Promise<void> {
  const id = missedCheckId(subscriber, check.inbox);
  return sendPut(MissedCheckEntity.put(withoutUndefined({ ...check, id })), table);
}

export async function deleteMissedCheck(id: string, { dynamodb, tables }: OpsTable): Promise<void> {
  await dynamodb.send(new DeleteItemCommand(toInput(MissedCheckEntity.delete({ id }), tables.Ops)));
}
