import type { Call } from "@todoke/local/faults/wire";

/** The rows and index entries that DynamoDB has read for a call, if this is its response. */
export function countRowsRead(call: Call): number {
  if (call.phase !== "response" || call.service !== "dynamodb") return 0;
  const { ScannedCount = 0, Responses = {}, Item } = JSON.parse(call.responseBody.toString());
  return ScannedCount + Object.values(Responses).flat().length + (Item ? 1 : 0);
}
