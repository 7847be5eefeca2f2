import { ScanCommand } from "@aws-sdk/client-dynamodb";
import type { TableHandle } from "../dynamodb/handle.ts";
import { toInput } from "../dynamodb/requests.ts";
import { Inbox } from "./entity.ts";
import type { IndexEntry } from "./indexes.ts";
import { allShards, stoppedPartition } from "./row.ts";

/**
 * Reads the whole pending index with one call, in place of a query for each of its 32 partitions.
 * The index is sparse, so it is nearly empty while the publishing works.
 *
 * @returns undefined if the caller must query: there may be more entries, or the call has failed.
 *   An app's own role may lack the permission to scan. Any other error shows in the queries.
 */
export async function readFewUnsent(
  { dynamodb, tables }: TableHandle<"ProcessedEvents">,
  limit: number,
): Promise<Record<"pending" | "parked", IndexEntry[]> | undefined> {
  const { index, pk, sk } = Inbox.schema.indexes.pending;
  const scan = toInput(Inbox.scan, tables.ProcessedEvents);
  const page = await dynamodb
    .send(new ScanCommand({ ...scan, IndexName: index, Limit: limit }))
    .catch(() => undefined);
  if (!page || page.LastEvaluatedKey) return undefined;
  const selectEntries = (partitions: readonly string[]) =>
    (page.Items ?? [])
      .filter((key) => partitions.includes(key[pk.field]?.S ?? ""))
      .map((key) => ({ id: key.event_id?.S ?? "", time: key[sk.field]?.S ?? "" }));
  return {
    pending: selectEntries(allShards()),
    parked: selectEntries(allShards().map(stoppedPartition)),
  };
}
