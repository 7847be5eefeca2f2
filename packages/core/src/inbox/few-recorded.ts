import { ScanCommand } from "@aws-sdk/client-dynamodb";
import type { TableHandle } from "../dynamodb/handle.ts";
import { toInput } from "../dynamodb/requests.ts";
import { Inbox } from "./entity.ts";
import type { IndexEntry } from "./indexes.ts";
import { allShards } from "./row.ts";

/**
 * Reads the whole `timeline` index of a small inbox with one call, in place of a query for each
 * shard.
 *
 * @returns `many` if it has more than `maxEntries` entries. Undefined if the caller must query:
 *   DynamoDB has ended the page early, or the call has failed. An app's own role may lack the
 *   permission to scan. Any other error shows in the queries.
 */
export async function readFewRecorded(
  { dynamodb, tables }: TableHandle<"ProcessedEvents">,
  maxEntries: number,
): Promise<readonly IndexEntry[] | "many" | undefined> {
  const { index, pk, sk } = Inbox.schema.indexes.timeline;
  const scan = toInput(Inbox.scan, tables.ProcessedEvents);
  const page = await dynamodb
    .send(new ScanCommand({ ...scan, IndexName: index, Limit: maxEntries + 1 }))
    .catch(() => undefined);
  if (page === undefined) return undefined;
  const shards: readonly string[] = allShards();
  const entries = (page.Items ?? [])
    .filter((key) => shards.includes(key[pk.field]?.S ?? ""))
    .map((key) => ({ id: key.event_id?.S ?? "", time: key[sk.field]?.S ?? "" }));
  if (entries.length > maxEntries) return "many";
  return page.LastEvaluatedKey ? undefined : entries;
}
