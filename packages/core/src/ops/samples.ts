// Samples of the pipeline: the latest ones for the overview, and one of each run for the charts.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { CallOptions } from "../dynamodb/requests.ts";
import type { WaitingColumns } from "./columns.ts";
import { flags, kinds } from "./kinds.ts";
import {
  buildOpsRangeQuery,
  getOpsRow,
  parseOpsItem,
  putFlag,
  putOpsItem,
  toOpsItem,
} from "./store.ts";
import type { OpsTable, TimeRange } from "./table.ts";

export const readLatestSamples = (table: OpsTable): Promise<{ stages: string } | undefined> =>
  getOpsRow(flags.watch, table);

export const saveLatestSamples = (
  samples: { stages: string },
  table: OpsTable,
  options?: CallOptions,
): Promise<void> => putFlag(flags.watch, samples, table, options);

export async function addWaitingSample(
  sample: WaitingColumns,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await putOpsItem(
    toOpsItem(kinds.waiting.row(sample.at), sample, Date.parse(sample.at)),
    table,
    options,
  );
}

/** The last `limit` samples of a range, oldest first. It makes one call. */
export async function listWaitingSamples(
  { from, to }: TimeRange,
  limit: number,
  table: OpsTable,
): Promise<WaitingColumns[]> {
  const query = {
    ...buildOpsRangeQuery(kinds.waiting, from, to, table),
    ScanIndexForward: false,
    Limit: limit,
  };
  const { Items = [] } = await table.dynamodb.send(new QueryCommand(query));
  return Items.map((item) => parseOpsItem(kinds.waiting, item)).toReversed();
}
