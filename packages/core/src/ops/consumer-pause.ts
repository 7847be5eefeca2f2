// The last request to pause or resume the consumer.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { Entity, type EntityItem } from "electrodb";
import { isWritten } from "../dynamodb/conditions.ts";
import { type CallOptions, toPut } from "../dynamodb/requests.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { keyOfFlag, type Row, sendUpdate, toKey, withoutUndefined } from "./entities.ts";
import { getRowByKey } from "./store.ts";
import type { OpsTable } from "./table.ts";

export const ConsumerPauseEntity = new Entity({
  model: { service: "todoke", entity: "consumer_pause", version: "1" },
  attributes: {
    audit_id: { type: "string", required: true },
    paused: { type: "boolean", required: true },
    by: { type: "string", required: true },
    at: { type: "string", required: true },
    reason: { type: "string", required: true },
    /**
     * Lambda has accepted the request. From then on the state of the event source mapping counts,
     * even if it is changed by hand.
     */
    applied: { type: "boolean", required: true },
    /** Why Lambda last refused the request. */
    error: { type: "string" },
  },
  indexes: { byId: keyOfFlag("consumer") },
});

export type ConsumerPause = Row<EntityItem<typeof ConsumerPauseEntity>>;

export const readConsumerPause = (table: OpsTable): Promise<ConsumerPause | undefined> =>
  getRowByKey(toKey(ConsumerPauseEntity.get({})), table);

/** The write that replaces the last request, for the audit entry's transaction. */
export const requestConsumerPause = (
  tables: TableNames<"Ops">,
  request: ConsumerPause,
): TransactWriteItem => ({
  Put: toPut(ConsumerPauseEntity.put(withoutUndefined(request)), tables.Ops),
});

/**
 * Saves whether Lambda has accepted a request.
 *
 * @param error why Lambda has refused it
 * @returns false if a newer request has replaced it
 */
export function savePauseResult(
  request: ConsumerPause,
  error: string | undefined,
  table: OpsTable,
  options?: CallOptions,
): Promise<boolean> {
  const update = ConsumerPauseEntity.update({})
    .set(error === undefined ? { applied: true } : { applied: false, error })
    .where(({ audit_id }, { eq }) => eq(audit_id, request.audit_id));
  return isWritten(sendUpdate(update, table, options));
}
