import { BatchWriteCommand, PutCommand, UpdateCommand } from "@aws-sdk/lib-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import type { Rows } from "@todoke/testing/world";
import pMap from "p-map";
import type { Row } from "./rows.ts";

const EVENTS = "ProcessedEvents";
const OPS = "Ops";

/** The inbox and Ops, without the gateway. */
export function tablesBehind({ documents, all, listed, clear, inbox }: Rows) {
  const write = async (table: string, requests: readonly object[]) => {
    const chunks = inBatches(requests, { maxEntries: 25 });
    await pMap(
      chunks,
      async (chunk) => {
        const { UnprocessedItems } = await documents.send(
          new BatchWriteCommand({ RequestItems: { [table]: chunk } }),
        );
        if (Object.keys(UnprocessedItems ?? {}).length > 0) throw new Error("rows left unwritten");
      },
      { concurrency: 4 },
    );
  };
  return {
    put: (rows: readonly Row[]) =>
      write(
        EVENTS,
        rows.map((Item) => ({ PutRequest: { Item } })),
      ),
    putOps: (Item: Row) => documents.send(new PutCommand({ TableName: OPS, Item })),
    events: () => all(EVENTS),
    row: inbox,
    /** The saved runs, oldest first. */
    async runs(): Promise<Row[]> {
      const rows = (await all(OPS)).filter((row) => row.kind === "run");
      return rows.toSorted((a, b) => String(a.id).localeCompare(String(b.id)));
    },
    /** Ids listed in one partition of the index `pending`. */
    listed: async (partition: string) =>
      (await listed("pending", partition)).map(({ event_id }) => event_id),
    /** One attribute, changed by hand. */
    set: (eventId: string, name: string, value: string) =>
      documents.send(
        new UpdateCommand({
          TableName: EVENTS,
          Key: { event_id: eventId },
          UpdateExpression: "SET #name = :value",
          ExpressionAttributeNames: { "#name": name },
          ExpressionAttributeValues: { ":value": value },
        }),
      ),
    clear: () => clear(EVENTS, OPS),
  };
}
