// Each manual action has one audit entry. The functions here return their writes instead of sending
// them, because the writes share the transaction of the action.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { CustomAttributeType, Entity, type EntityItem } from "electrodb";
import { limits } from "../base/limits.ts";
import { type CallOptions, toPut } from "../dynamodb/requests.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import type { InboxRow } from "../inbox/row.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import {
  countAll,
  keyOfKind,
  queryNewest,
  type Row,
  sendUpdate,
  withoutUndefined,
} from "./entities.ts";
import { kinds } from "./kinds.ts";
import { computeTtl, getOpsRow, putIfNew, toOpsItem } from "./store.ts";
import type { OpsTable, Page, Paging } from "./table.ts";

export const AuditEntity = new Entity({
  model: { service: "todoke", entity: "audit", version: "1" },
  attributes: {
    /** The time and a random suffix. */
    id: { type: "string", required: true },
    /** ISO 8601. */
    at: { type: "string", required: true },
    action: { type: "string", required: true },
    actor: { type: "string", required: true },
    reason: { type: "string" },
    event_id: { type: "string" },
    job_id: { type: "string" },
    /** The id of what was erased, or of a job's only dead letter. An event has only `event_id`. */
    target: { type: "string" },
    /** The last warning that was marked as fixed. */
    up_to: { type: "string" },
    /** When a pause of the sweeper ends by itself. */
    until: { type: "string" },
    /** Send again has left the event pending. */
    publishing_failed: { type: "boolean" },
    /** Columns of the event's row that the action has overwritten. Never a payload. */
    before: { type: CustomAttributeType<Partial<InboxRow>>("any") },
    ttl: { type: "number" },
  },
  indexes: { byId: keyOfKind("audit") },
});

export type AuditEntry = Row<EntityItem<typeof AuditEntity>>;

const withTtl = (entry: AuditEntry) =>
  withoutUndefined({ ...entry, ttl: computeTtl(limits.auditTtlDays, Date.parse(entry.at)) });

/**
 * A write that fails if the entry exists. That failure shows that an earlier attempt has succeeded,
 * although its response was lost.
 */
export const addAuditEntry = (tables: TableNames<"Ops">, entry: AuditEntry): TransactWriteItem => ({
  Put: toPut(AuditEntity.create(withTtl(entry)), tables.Ops),
});

/** {@link addAuditEntry} without its condition, for a transaction that may be repeated. */
export const putAuditEntry = (tables: TableNames<"Ops">, entry: AuditEntry): TransactWriteItem => ({
  Put: toPut(AuditEntity.put(withTtl(entry)), tables.Ops),
});

export const notePublishingFailed = (
  { id }: Pick<AuditEntry, "id">,
  table: OpsTable,
  options: CallOptions,
): Promise<void> =>
  sendUpdate(AuditEntity.patch({ id }).set({ publishing_failed: true }), table, options);

const toRequestRow = (actor: string, key: string) =>
  kinds.request.row(sha256Hex(JSON.stringify([actor, key])));

/**
 * A write that fails if this caller has used the key before.
 *
 * @param now epoch milliseconds
 */
export function useIdempotencyKey(
  tables: TableNames<"Ops">,
  actor: string,
  key: string,
  now: number,
): TransactWriteItem {
  return putIfNew(tables, toOpsItem(toRequestRow(actor, key), {}, now));
}

export const isIdempotencyKeyUsed = async (
  actor: string,
  key: string,
  table: OpsTable,
): Promise<boolean> => (await getOpsRow(toRequestRow(actor, key), table)) !== undefined;

/** Newest first. */
export const listAuditEntries = (paging: Paging, table: OpsTable): Promise<Page<AuditEntry>> =>
  queryNewest(AuditEntity, paging, table);

export const countAuditEntries = (table: OpsTable): Promise<number> => countAll(AuditEntity, table);
