// The sweeper's summaries of the counters: which types are recorded, and which are now ignored.

import type { CallOptions } from "../dynamodb/requests.ts";
import type { IgnoredColumns, KnownTypesColumns } from "./columns.ts";
import { flags } from "./kinds.ts";
import { getOpsRow, putFlag } from "./store.ts";
import type { GetOptions, OpsTable } from "./table.ts";

export const readTypeSummary = (
  table: OpsTable,
  options?: GetOptions,
): Promise<KnownTypesColumns | undefined> => getOpsRow(flags.knownTypes, table, options);

export const saveTypeSummary = (summary: KnownTypesColumns, table: OpsTable): Promise<void> =>
  putFlag(flags.knownTypes, summary, table);

/** overview-flags.ts reads this row. */
export const saveIgnoredTypes = (
  ignored: IgnoredColumns,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> => putFlag(flags.ignoredTypes, ignored, table, options);
